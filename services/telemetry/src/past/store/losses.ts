/**
 * Remembers when stored values are too low: a limit has left out series, or a restart has lost the last events of a program.
 * It also remembers when the store began, so that an outage before the first saved row differs from a later start.
 */
import { BoundedMap } from '@starling/gossip';
import { type StateDeclaration, stored } from '../../feature/state.ts';
import { endOfRange } from '../query/query-time.ts';
import { minuteMs, type SeriesDefinition, storedSourceOf } from './layout.ts';
import { histogramKeyOf } from './room.ts';
import type { StepRange } from './step-totals.ts';

/** Consecutive minutes in which the counters of a source lack events. The times are Unix times. */
interface Interruption {
  readonly source: string;
  readonly fromMs: number;
  toMs: number;
}

/** The Unix times between which limits have cost a metric series. */
export interface Cut {
  /** The name of a metric, or the key of a histogram that has lost a bucket. */
  readonly metric: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface SavedLosses {
  readonly cuts: readonly Cut[];
  readonly interruptions: readonly Interruption[];
  readonly beganAtMs?: number;
}

export const lossesFile: StateDeclaration<SavedLosses> = {
  name: 'series-losses.json',
  maxBytes: 1_048_576,
  content: 'times in which series are incomplete',
  hasMeasurements: true,
  schema: stored.object(
    {
      cuts: stored.list(stored.object({ metric: stored.text, fromMs: stored.time, untilMs: stored.time })),
      interruptions: stored.list(stored.object({ source: stored.text, fromMs: stored.time, toMs: stored.time })),
    },
    { beganAtMs: stored.time },
  ),
};

const maxCutMetrics = 2_000;
const maxInterruptions = 500;
/** An interrupted minute lacks at most half of its events, so a step with this share of such minutes is within 5 %. */
const negligibleShare = 0.1;

export class Losses {
  readonly #cuts = new BoundedMap<string, Cut>(maxCutMetrics);
  readonly #interruptions: Interruption[];
  readonly #save: () => unknown;
  #hasNewLoss = false;
  #beganAtMs: number | undefined;

  /** @param save puts the losses on the disk at once */
  constructor(saved: SavedLosses | null = null, save: () => unknown = () => undefined) {
    this.#save = save;
    this.#beganAtMs = saved?.beganAtMs;
    for (const cut of saved?.cuts ?? []) this.#cuts.set(cut.metric, cut);
    this.#interruptions = [...(saved?.interruptions ?? [])];
  }

  get saved(): SavedLosses {
    const beganAtMs = this.#beganAtMs;
    return {
      cuts: [...this.#cuts.values()],
      interruptions: this.#interruptions,
      ...(beganAtMs !== undefined && { beganAtMs }),
    };
  }

  /** The Unix time of the store's first measurement; undefined for a store that release 0.9.0 has created. */
  get beganAtMs(): number | undefined {
    return this.#beganAtMs;
  }

  noteBeginning(atMs: number): void {
    this.#beganAtMs = Math.round(atMs);
    this.#save();
  }

  cutOf(metric: string): Cut | undefined {
    return this.#cuts.get(metric);
  }

  /** By default, a cut covers the minute before its measurement. */
  noteCut(metric: string, untilMs: number, fromMs: number = untilMs - minuteMs): void {
    const known = this.#cuts.get(metric) ?? { fromMs, untilMs };
    this.#cuts.set(metric, {
      metric,
      fromMs: Math.round(Math.min(fromMs, known.fromMs)),
      untilMs: Math.round(Math.max(untilMs, known.untilMs)),
    });
  }

  /** Call it when a bucket has lost its slot. The other buckets of its histogram would give a wrong quantile. */
  noteLostBucket(bucket: SeriesDefinition, endedAtMs: number): void {
    this.noteCut(histogramKeyOf(bucket), endedAtMs, 0);
    this.#hasNewLoss = true;
  }

  /** Returns the Unix time until which the histogram of this series lacks a bucket; 0 if it lacks none. */
  partialUntilMs(series: SeriesDefinition): number {
    return this.#cuts.get(histogramKeyOf(series))?.untilMs ?? 0;
  }

  /** Call it when a minute is saved. Otherwise a crash could leave a rate that is too low without its mark. */
  saveInterruptions(): void {
    if (this.#hasNewLoss) this.#save();
    this.#hasNewLoss = false;
  }

  /** @param fromMs the Unix time at which the interrupted minute begins */
  noteInterruption(wholeSource: string, fromMs: number): void {
    this.#hasNewLoss = true;
    const source = storedSourceOf(wholeSource);
    const toMs = fromMs + minuteMs;
    const last = this.#interruptions.filter((interruption) => interruption.source === source).at(-1);
    if (last?.toMs === fromMs || last?.toMs === toMs) last.toMs = toMs;
    else this.#interruptions.push({ source, fromMs, toMs });
    if (this.#interruptions.length > maxInterruptions) this.#interruptions.shift();
  }

  /**
   * Sets a 1 in `unmeasured` for each step in which the counters of these sources lack events.
   * @param coveredMsOf returns the time for which the value of a step stands
   */
  markInterruptions(
    unmeasured: Uint8Array,
    sources: ReadonlySet<string>,
    range: StepRange,
    coveredMsOf: (step: number) => number,
  ): void {
    const interruptions = this.#interruptions.filter(({ source }) => sources.has(source));
    for (let step = 0; step < range.steps; step++) {
      const startMs = range.fromMs + step * range.stepMs;
      const endMs = Math.min(startMs + range.stepMs, endOfRange(range));
      let interruptedMs = 0;
      for (const { fromMs, toMs } of interruptions)
        interruptedMs += Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, startMs));
      if (interruptedMs > negligibleShare * coveredMsOf(step)) unmeasured[step] = 1;
    }
  }
}
