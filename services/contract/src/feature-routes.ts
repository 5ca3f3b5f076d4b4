/**
 * The routes that have a file of their own, one line for each file. Such a file declares path, schema and types together.
 * It exports only types and routes, and the name of a route is its operation id.
 */
export * from './routes/peers.ts';
export * from './routes/seeds.ts';
export * from './routes/trace.ts';
export * from './routes/series.ts';
export * from './routes/sign-outs.ts';
