/** The pages that Prometheus scrapes. */
export { checkExposition, type ExportedCheck } from '../prometheus/check-exposition.ts';
export type { FindingExporter, FindingSeries } from '../prometheus/finding-series.ts';
export {
  clusterLabelOf,
  type ExpositionOptions,
  machineExposition,
  networkExposition,
} from '../prometheus/network-exposition.ts';
export { createMetrics, type Metrics } from '../prometheus/process-metrics.ts';
export { type Labels, toLabels } from '../prometheus/prometheus-names.ts';
export { ScrapeIntervals } from '../prometheus/scrape-intervals.ts';
export { nodeExposition, nodeMetricsPath, scrapeTargets } from '../prometheus/scrape-targets.ts';
export { ServedValues } from '../prometheus/served-values.ts';
