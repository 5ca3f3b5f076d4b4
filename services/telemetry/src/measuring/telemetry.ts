/** Measures this machine and this process, and reads the metrics of users. */
import { type Files, openFiles } from '../machine/files.ts';
import { metricId, type Result } from '@starling/gossip';
import { type Log, readList } from '@starling/runtime';
import { openCgroup } from './cgroup.ts';
import { type Collector, collectorLimits, CollectorRunner, type MountAccess } from './collector.ts';
import * as collectorsByName from './collectors/index.ts';
import { type Measurement, type RankedReading, unmeasurable } from './reading.ts';
import { type SourceState, SourceStates } from './source-states.ts';
import type { SourceReport, TimeLimits } from './source.ts';
import type { UserMetrics } from './user-metrics.ts';

export const collectors: readonly Collector[] = Object.values(collectorsByName);

/** Reads the setting that switches collectors off. */
export function readCollectorNames(text: string): Result<readonly string[]> {
  const names = readList(text);
  const known = collectors.map(({ name }) => name);
  const unknown = names.ok ? names.value.find((name) => !known.includes(name)) : undefined;
  return unknown === undefined ? names : { ok: false, reason: `"${unknown}" is not one of ${known.join(', ')}` };
}

export interface Telemetry {
  /** Values that change each second: CPU, memory, disk and network I/O, pressure. */
  read(): readonly RankedReading[];
  /** The present values of the metrics of `read`, except for the means since the previous `read`. */
  peek(): readonly RankedReading[];
  /** File systems, temperature, limits, users' metrics, states of sources. Resolves within seconds, even if a source hangs. */
  readSlow(): Promise<readonly RankedReading[]>;
  /** As of the last slow reading. */
  sources(): readonly SourceState[];
  /** Cancels requests to exporters and mounts. */
  close(): void;
}

export interface TelemetryOptions {
  /** Names of collectors that do not run. */
  readonly collectorsOff?: readonly string[];
  readonly log?: Pick<Log, 'info' | 'warn'>;
  readonly mounts?: MountAccess;
  readonly readUserMetrics?: ((closing: AbortSignal) => Promise<UserMetrics>) | undefined;
  readonly collectors?: readonly Collector[];
  readonly limits?: TimeLimits;
}

const noUserMetrics: UserMetrics = { measurements: [], reports: [] };

export function openTelemetry(machine: Files, options: TelemetryOptions = {}): Telemetry {
  const { collectorsOff = [], limits = collectorLimits, readUserMetrics, mounts } = options;
  const monotonicMs = (): number => machine.clock.now().monotonicMs;
  const wallMs = (): number => machine.clock.now().wallMs;
  const ownProcess = openFiles({ ...machine, root: '' });
  const files = { ...machine, ownProcess, readCgroup: openCgroup(ownProcess.read), mounts };
  const closing = new AbortController();
  const runners = (options.collectors ?? collectors)
    .filter(({ name }) => !collectorsOff.includes(name))
    .map((collector) => new CollectorRunner(collector, files, closing.signal, limits));
  const fast = runners.filter(({ collector }) => collector.speed === 'fast');
  const slow = runners.filter(({ collector }) => collector.speed === 'slow');
  const switchedOff = collectorsOff.map((name): SourceReport => ({
    kind: 'collector',
    name,
    state: 'unmeasured',
    reason: 'it is switched off',
  }));
  const states = new SourceStates(options.log);
  const [selectFast, selectSlow] = [selectAvailable(), selectAvailable()];
  // The start of the first CPU utilization, and of the counters of devices.
  for (const runner of fast) runner.runSync(monotonicMs);
  return {
    read: () => {
      for (const runner of fast) runner.runSync(monotonicMs);
      return selectFast(fast.flatMap((runner) => runner.measurements()));
    },
    peek: () =>
      fast.flatMap((runner) => runner.peek()).map(({ metric, value }) => ({ metric, value: value ?? undefined })),
    readSlow: async () => {
      const [user] = await Promise.all([
        readUserMetrics?.(closing.signal) ?? noUserMetrics,
        ...slow.map((runner) => runner.runAsync()),
      ]);
      if (closing.signal.aborted) return [];
      states.update([...runners.flatMap((runner) => runner.reports()), ...switchedOff, ...user.reports], wallMs());
      const measurements = [...slow.flatMap((runner) => runner.measurements()), ...user.measurements];
      return [...selectSlow(measurements), ...states.readings(wallMs())];
    },
    sources: () => states.list(wallMs()),
    close: () => closing.abort(),
  };
}

/**
 * Selects the metrics that this machine has: the metrics with a value, now or since the device appeared. A source that
 * has failed since the start may have had others, with conditions.
 */
function selectAvailable(): (measurements: readonly Measurement[]) => readonly RankedReading[] {
  let available: ReadonlySet<string> = new Set();
  return (measurements) => {
    const selected = measurements.flatMap((one) => {
      if (one.value !== undefined || available.has(metricId(one.metric))) return one;
      return one.reason === undefined ? [] : { ...one, ...unmeasurable(one.metric, one.reason) };
    });
    available = new Set(selected.filter((one) => one.isUnmeasurable !== true).map(({ metric }) => metricId(metric)));
    return selected.map((measurement) => ({ ...measurement, value: measurement.value ?? undefined }));
  };
}
