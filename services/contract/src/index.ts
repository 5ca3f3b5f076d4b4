export * from '@starling/runtime/basics';
export * as schemas from './schemas.ts';
export { paths } from './paths.ts';
export { queries } from './queries.ts';
export type * from './api-route.ts';
export * from './routes.ts';
export type * from './feature-routes.ts';
export * from './label-filter.ts';
export { learningSeconds } from './learning.ts';
export {
  type CommandInput,
  type EditInstructions,
  helmUpgrade,
  type Installation,
  installations,
  shellLine,
} from './command-steps.ts';
export * from './local-times.ts';
export * from './pod-names.ts';
export * from './presence.ts';
export * from './printed-commands.ts';
export * from './headers.ts';
export { isOwnMetric, mainMetrics, replicaCpuMetric } from './main-metrics.ts';
export * from './names.ts';
export * from './problems.ts';
export * from './quantities.ts';
export * from './replicas.ts';
export * from './tcp-reasons.ts';
export * from './time-span.ts';
export * from './versions.ts';
export * from './places.ts';
export * from './zones.ts';
export { differenceTexts, disagreementText, fallbackText } from './viewpoints.ts';
export { directions, knownTitle } from './metric-titles.ts';
export type * from './types.ts';
export { selectMetrics } from './metric-selection.ts';
export * from './person.ts';
export { csvCell, csvMediaType } from './csv.ts';
export * from './histogram.ts';
export * from './metric-combination.ts';
export * from './series-text.ts';
export * from './service-labels.ts';
