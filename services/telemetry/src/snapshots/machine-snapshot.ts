/** Gives the publisher of snapshots the series of this machine's text files and exporters. */
import { metricsOfSeries, sizeOfMetrics, type SnapshotMetric, unitOfName } from '@starling/gossip';
import type { SnapshotSource } from '@starling/network';
import { type Scheduler, withDeadline } from '@starling/runtime';
import type { OriginalSeries } from '../measuring/reading.ts';
import { droppedUserSeries, type UserMetrics } from '../measuring/user-metrics.ts';

export interface MachineSnapshotOptions {
  readonly collect: (closing: AbortSignal) => Promise<UserMetrics>;
  readonly scheduler: Scheduler;
  /** Called when there are more series. An early snapshot with fewer series could hide their last totals from a scrape. */
  readonly onGrown: () => void;
}

/** A node that stops delays its farewell by at most this time for a last reading. */
const lastReadingMs = 1_000;

export class MachineSnapshot implements SnapshotSource {
  readonly #options: MachineSnapshotOptions;
  #series: readonly OriginalSeries[] = [];
  #omitted = { names: new Set<string>(), seriesCount: 0 };

  constructor(options: MachineSnapshotOptions) {
    this.#options = options;
  }

  /** Reads the text files and exporters for the sampler. A snapshot uses the newest such reading, and causes no request. */
  readonly collect = async (closing: AbortSignal): Promise<UserMetrics> => {
    const { measurements, reports } = await this.#options.collect(closing);
    const countBefore = this.#series.length;
    // A series with a reason has an outdated timestamp.
    this.#series = measurements.flatMap(({ original, reason }) => (reason === undefined && original) || []);
    if (this.#series.length > countBefore) this.#options.onGrown();
    const value = this.#omitted.seriesCount;
    return {
      measurements: measurements.map((one) => (one.metric === droppedUserSeries ? { ...one, value } : one)),
      reports,
    };
  };

  async read(isLast: boolean): ReturnType<SnapshotSource['read']> {
    if (isLast) {
      const closing = new AbortController();
      const reading = this.collect(closing.signal).catch(() => undefined);
      await withDeadline(this.#options.scheduler, lastReadingMs, reading);
      closing.abort();
    }
    return this.#series.length === 0 ? null : { metrics: metricsOfSeries(this.#series, unitOfName), unread: [] };
  }

  onOmitted(metrics: readonly SnapshotMetric[]): void {
    this.#omitted = { names: new Set(metrics.map(({ name }) => name)), seriesCount: sizeOfMetrics(metrics).series };
  }

  /** Returns true if the snapshot has no room for the metric of this series. */
  omits({ family }: OriginalSeries): boolean {
    return this.#omitted.names.has(family.name);
  }
}
