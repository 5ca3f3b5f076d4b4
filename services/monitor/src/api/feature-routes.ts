/**
 * The routes that have a file of their own, one line for each file. Such a file declares path, schema and types together.
 * It exports only types and routes, and the name of a route is its operation id.
 */
export * from './routes/expectations.ts';
export * from './routes/coverage.ts';
export * from './routes/incidents.ts';
export * from './routes/changes.ts';
export * from './routes/summary.ts';
export * from './routes/checks.ts';
export * from './routes/trial.ts';
export * from './routes/policy.ts';
export * from './routes/page.ts';
export * from './routes/graph.ts';
export * from './routes/services.ts';
export * from './routes/on-call.ts';
export * from './routes/kubernetes.ts';
export * from './routes/reports.ts';
