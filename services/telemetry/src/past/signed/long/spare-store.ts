/**
 * Records the signed series while the disk has no room for a file of the store. This store ends with the process. So its newest
 * steps, including the open step, are copied into the signed month, whose file is saved every minute.
 */
import type { Now } from '@starling/gossip';
import { blocksInMemory } from '../../../feature/block-storage.ts';
import { longSpans } from '../../format/long-recap.ts';
import type { RecordedValue } from '../../series.ts';
import { SeriesStore, type StoredSeries } from '../../store/series-store.ts';
import { sourceOfStore, type Step } from './excerpt.ts';
import { emptyRings, type SeriesRings } from './step-ring.ts';

const { stepMs } = longSpans.month;

/** The part of a step that an earlier run has measured. */
interface EarlierPart {
  readonly startMs: number;
  /** The Unix time of this run's first measurement in the step. */
  readonly endMs: number;
  /** By the id of the series. */
  readonly steps: ReadonlyMap<string, Step>;
}

export class SpareStore {
  readonly store = new SeriesStore(blocksInMemory, 0);
  /** The Unix time of the last measurement. */
  #wallMs = Number.NaN;
  #earlier: EarlierPart | null = null;

  record(values: readonly RecordedValue[], isComplete: boolean, now: Now, rings: Map<string, SeriesRings>): void {
    const startMs = startOfStep(now.wallMs);
    if (startMs !== startOfStep(this.#wallMs)) this.#enterStep(startMs, now.wallMs, rings);
    this.#wallMs = now.wallMs;
    this.store.record(values, isComplete, now);
  }

  /** Copies the open step and the step before it. */
  async copyInto(
    rings: Map<string, SeriesRings>,
    signed: readonly string[],
    isSigned: (series: StoredSeries) => boolean,
  ): Promise<void> {
    const openStartMs = startOfStep(this.#wallMs);
    const source = await sourceOfStore(this.store, { fromMs: openStartMs - stepMs, stepMs, steps: 2 }, isSigned);
    for (const metric of signed)
      for (const startMs of [openStartMs - stepMs, openStartMs]) {
        const step = source(metric)?.(startMs);
        if (step === undefined) continue;
        rings.getOrInsertComputed(metric, emptyRings).month.set(startMs, this.#withEarlierPart(metric, startMs, step));
      }
  }

  #enterStep(startMs: number, wallMs: number, rings: ReadonlyMap<string, SeriesRings>): void {
    const steps = new Map<string, Step>();
    for (const [metric, { month }] of rings) {
      const step = month.stepAt(startMs);
      if (step !== undefined) steps.set(metric, step);
    }
    if (steps.size > 0) this.#earlier = { startMs, endMs: wallMs, steps };
  }

  /** Weights the mean of each run by its share of the step's time. */
  #withEarlierPart(metric: string, startMs: number, own: Step): Step {
    const earlier = this.#earlier?.startMs === startMs ? this.#earlier.steps.get(metric) : undefined;
    if (this.#earlier === null || earlier === undefined) return own;
    const earlierMs = this.#earlier.endMs - startMs;
    const share = earlierMs / Math.max(1, earlierMs, Math.min(stepMs, this.#wallMs - startMs));
    return { mean: share * earlier.mean + (1 - share) * own.mean, max: Math.max(earlier.max, own.max) };
  }
}

function startOfStep(wallMs: number): number {
  return wallMs - (wallMs % stepMs);
}
