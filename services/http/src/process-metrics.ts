import { type Histogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { Counter, Gauge, Registry, collectDefaultMetrics } from 'prom-client';

export interface ScrapedMetric {
  readonly name: string;
  readonly help: string;
  /** A gauge unless set. */
  readonly type?: 'counter';
  /** For a metric with one series per label value. */
  readonly label?: string;
  /** Returns the value of each label value, or the only value if there is no label. Null: no series. */
  readonly read: () => Readonly<Record<string, number>> | number | null;
}

/** Adds a metric that is read at each scrape, so it cannot deviate from the state that it describes. */
export function addScrapedMetric(registry: Registry, { name, help, type, label, read }: ScrapedMetric): void {
  new (type === 'counter' ? Counter : Gauge)({
    name,
    help,
    labelNames: label === undefined ? [] : [label],
    registers: [registry],
    collect() {
      this.reset();
      // `reset` leaves a metric without labels at 0.
      if (label === undefined) this.remove();
      const values = read();
      if (typeof values === 'number') this.inc(values);
      else
        for (const [value, count] of Object.entries(values ?? {}))
          this.inc(label === undefined ? {} : { [label]: value }, count);
    },
  });
}

/** prom-client measures every 10 ms, so an idle node would wake up more often for this than for its packets. */
const eventLoopDelayIntervalMs = 500;
/** The longest interval of a timer: prom-client never measures. */
const neverMs = 0x7fffffff;

/** Measures the delay of the event loop with a timer of its own. */
export function monitorDelays(registry: Registry, intervalMs: number = eventLoopDelayIntervalMs): void {
  const delays = monitorEventLoopDelay({ resolution: intervalMs });
  delays.enable();
  addEventLoopDelays(registry, delays, intervalMs);
}

/** Replaces prom-client's metrics of the event loop. `intervalMs` is the part of each recorded time that is no delay. */
function addEventLoopDelays(registry: Registry, delays: Histogram, intervalMs: number): void {
  const seconds = (nanoseconds: number) => Math.max(0, nanoseconds / 1e9 - intervalMs / 1_000);
  const statistics: Readonly<Record<string, () => number>> = {
    min: () => seconds(delays.min),
    mean: () => seconds(delays.mean),
    stddev: () => delays.stddev / 1e9,
    p50: () => seconds(delays.percentile(50)),
    p90: () => seconds(delays.percentile(90)),
    p99: () => seconds(delays.percentile(99)),
    max: () => seconds(delays.max),
  };
  for (const [statistic, read] of Object.entries(statistics)) {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    registry.removeSingleMetric(name);
    addScrapedMetric(registry, {
      name,
      help: `How late timers ran since the last scrape: ${statistic}`,
      read: () => {
        const value = delays.count === 0 ? null : read();
        // The maximum is read last, so reset the histogram now.
        if (statistic === 'max') delays.reset();
        return value;
      },
    });
  }
}

export interface ProcessMetricsSources {
  readonly version: string;
  /** Validity of the certificate of this process, Unix time in milliseconds; null without a certificate. */
  readonly certificate: () => { readonly notBeforeMs: number; readonly notAfterMs: number } | null;
  /** Since the start of the process. */
  readonly logLinesDropped: () => number;
}

/**
 * Creates a registry with the metrics that node and gateway have in common. A process that records how late its timers
 * expire passes these `timerDelays`, in nanoseconds.
 */
export function createRegistry(sources: ProcessMetricsSources, timerDelays?: Histogram): Registry {
  const registry = new Registry();
  // These keep their usual names, which common dashboards expect.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: neverMs });
  if (timerDelays === undefined) monitorDelays(registry);
  else addEventLoopDelays(registry, timerDelays, 0);
  const validity = (field: 'notBeforeMs' | 'notAfterMs') => () => {
    const certificate = sources.certificate();
    return certificate === null ? null : certificate[field] / 1_000;
  };
  addScrapedMetric(registry, {
    name: 'starling_build_info',
    help: 'Always 1; the label is the version of this program',
    label: 'version',
    read: () => ({ [sources.version]: 1 }),
  });
  addScrapedMetric(registry, {
    name: 'starling_certificate_not_before_timestamp_seconds',
    help: 'Start of the validity of the certificate, Unix time in seconds; absent without a certificate',
    read: validity('notBeforeMs'),
  });
  addScrapedMetric(registry, {
    name: 'starling_certificate_not_after_timestamp_seconds',
    help: 'Expiry of the certificate, Unix time in seconds; on a node, the earliest expiry in the certificate chain. Absent without a certificate',
    read: validity('notAfterMs'),
  });
  addScrapedMetric(registry, {
    name: 'starling_log_lines_dropped_total',
    help: 'Log lines dropped because the reader of the log stalled or exited',
    type: 'counter',
    read: sources.logLinesDropped,
  });
  return registry;
}
