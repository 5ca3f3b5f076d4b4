/**
 * The routes that have a file of their own, one line for each file. Such a file declares path, schema and types together.
 * It exports only types and routes, and the name of a route is its operation id.
 */
export * from './routes/expectations.js';
export * from './routes/coverage.js';
export * from './routes/incidents.js';
export * from './routes/peers.js';
export * from './routes/changes.js';
export * from './routes/summary.js';
export * from './routes/checks.js';
export * from './routes/trial.js';
export * from './routes/policy.js';
export * from './routes/page.js';
export * from './routes/seeds.js';
export * from './routes/graph.js';
export * from './routes/trace.js';
export * from './routes/services.js';
export * from './routes/on-call.js';
export * from './routes/kubernetes.js';
export * from './routes/reports.js';
export * from './routes/series.js';
export * from './routes/sign-outs.js';
