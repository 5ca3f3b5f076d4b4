/**
 * Measures this machine and this process, and reads the metrics of users. Collectors return readings, the node publishes
 * the readings as samples, and the rules of `core/rules` turn the readings into findings.
 */
export { askMountHelper } from './mount-helper.js';
export { askOwnMounts } from './own-mounts.js';
export type { RankedReading } from './reading.js';
export { selectionKeyOf, selectSeries } from './selection.js';
export { openTelemetry, readCollectorNames, type Telemetry } from './telemetry.js';
export { type UserMetricSources, userMetricCollector } from './user-metrics.js';
export { watchTextFiles, withoutQuery } from './user-sources.js';
