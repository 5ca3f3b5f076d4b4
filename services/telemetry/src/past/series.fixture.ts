/** Runs the store of one machine in virtual time, with its files in memory. */
import { bucketLabel } from '@starling/contract';
import { MemoryBlocks } from '../feature/block-storage.fixture.ts';
import type { BlockStorage } from '../feature/block-storage.ts';
import type { SeriesReading } from './series.ts';
import { SeriesRecorder } from './store/series-recorder.ts';
import { Losses } from './store/losses.ts';
import { SeriesStore } from './store/series-store.ts';

export const startMs = Date.UTC(2027, 0, 1);
export const minuteMs = 60_000;

export function usage(service: string, value: number, source: string = 'services'): SeriesReading {
  return {
    metric: { name: 'memory', attributes: { service }, unit: 'By', type: 'gauge' },
    value,
    source,
  };
}

/** Returns the buckets of the histogram `wait_seconds`, with their totals by their names. */
export function waits(totals: Record<string, number>, labels: Record<string, string> = {}): SeriesReading[] {
  return Object.entries(totals).map(([bucket, value]) => ({
    metric: {
      name: 'wait_seconds_bucket',
      attributes: { ...labels, [bucketLabel]: bucket },
      unit: '1',
      type: 'counter',
    },
    value,
    source: `buckets of ${labels['service']}`,
  }));
}

export class VirtualStore {
  readonly disk = new MemoryBlocks();
  wallMs = startMs;
  monotonicMs = 0;
  readonly #losses: Losses;
  store!: SeriesStore;
  #recorder = new SeriesRecorder();

  constructor(saveLosses?: () => unknown) {
    this.#losses = new Losses(null, saveLosses);
  }

  /** Starts on the same disk. Without an earlier `store.close()`, this is a power cut. */
  async start(limit?: number, storage: BlockStorage = this.disk): Promise<this> {
    this.store = new SeriesStore(storage, limit, this.#losses);
    this.#recorder = new SeriesRecorder();
    await this.store.opened;
    return this;
  }

  /** Measures at the end of every step. */
  async run(minutes: number, read: () => readonly SeriesReading[], stepMs: number = 30_000): Promise<void> {
    for (let passedMs = 0; passedMs < minutes * minuteMs; passedMs += stepMs) {
      this.wallMs += stepMs;
      this.monotonicMs += stepMs;
      this.store.record(this.#recorder.measure(read(), this.monotonicMs, true), true, this, this.#recorder.gaps);
      await this.store.settled();
    }
  }

  /** Lets time pass without a measurement. */
  wait(seconds: number): void {
    this.wallMs += 1_000 * seconds;
    this.monotonicMs += 1_000 * seconds;
  }

  /** Returns the values of each service from `startMs` on, with null for a missing value. */
  async values(
    stepMinutes: number,
    steps: number,
    statistic: 'mean' | 'max' = 'mean',
  ): Promise<Record<string, (number | null)[]>> {
    const found: Record<string, (number | null)[]> = {};
    const range = { fromMs: startMs, stepMs: stepMinutes * minuteMs, steps };
    await this.store.read([...this.store.series], range, statistic, ({ entry }, { values }) => {
      found[entry.attributes['service'] ?? ''] = Array.from(values, (value) =>
        Number.isNaN(value) ? null : Number(value.toPrecision(3)),
      );
    });
    return found;
  }
}
