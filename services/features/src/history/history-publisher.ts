/**
 * Decides when a node publishes a recap (its whole history), and when an increment (the values since the last recap).
 * See PROTOCOL 4.11.
 */
import { baseOf, type IncrementBase, incrementKind, makeIncrement, maxIncrementSteps } from './increment.js';
import { recapDetailKind, recapDetailOf } from './recap-detail.js';
import { encodeRecap, type Recap, recapKind, recapSteps } from './record.js';
import type { FeatureContext } from '../feature.js';

/** The history traffic budget in bytes per second: for one node, and for all nodes together. */
const budget = { node: 14.5, network: 5_600 } as const;
/** The part of the budget that recaps may use. */
const recapShare = 0.4;
/** The shortest and longest time between scheduled recaps, in steps of 30 seconds. */
const recapPeriod = { min: 60, max: 2_400 } as const;
/**
 * The time between increments, in steps. The maximum, plus the wait for the next sample, stays within the 15 minutes of
 * samples that readers keep.
 */
const incrementPeriod = { min: 2, max: 20 } as const;
/**
 * Minimum number of steps between two recaps. The gap is shorter after a start, so that a new node soon has a history.
 */
const minRecapGap = 20;
/**
 * Above this many nodes, a recap has only the essential series, because every node stores every recap. Above
 * `withIncrements`, a scheduled recap also has less of the last hour.
 */
export const maxNodesForAllSeries = { withIncrements: 2_000, without: 500 } as const;
/** How many 30-second values a shortened recap keeps. The 5-minute values end up to 9 steps before the recap's end. */
const shortHour = 10;
/** Encoding overhead of an increment, including its kind and length, and of each series in the increment. */
const overheadBytes = { increment: 21, series: 5 } as const;

export interface PublisherOptions {
  readonly publish: FeatureContext['publish'];
  /** A per-node offset from 0 to 1, which keeps nodes that start or fail together from publishing together. */
  readonly phase: number;
  /** The room that the other records of this node leave for the detail of a recap; unlimited if absent. */
  readonly roomBytes?: (() => number) | undefined;
}

export interface PublisherInput {
  /** Complete intervals of 30 seconds since the start. */
  readonly step: number;
  /** The whole past, up to this step. */
  readonly recap: Recap;
  /** The ids of the main metrics, and of the metrics that have had a condition. */
  readonly essential: ReadonlySet<string>;
  readonly nodeCount: number;
  /** Whether a member cannot read increments. */
  readonly hasOldNodes: boolean;
}

interface LastRecap {
  readonly step: number;
  readonly base: IncrementBase;
  readonly bytes: number;
  readonly incidents: string;
  /** The fraction of the period after which the next record is due. */
  readonly share: number;
}

export class HistoryPublisher {
  readonly #options: PublisherOptions;
  #last: LastRecap | null = null;
  #earliestRecapStep = 0;
  /** The step since which a new recap is needed; infinite while increments are enough. */
  #outdatedAtStep = Number.POSITIVE_INFINITY;
  #incrementStep = 0;
  #hasPublishedDetail = false;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  /** Publishes a recap or an increment if either is due. Call this method once per step. */
  update(input: PublisherInput): void {
    const { step, nodeCount, hasOldNodes } = input;
    const last = this.#last;
    const recap = publishedPart(input);
    if (last === null || step - last.step > maxIncrementSteps) return this.#publishRecap(step, recap, false);

    const hasNewSeries = recap.series.some(({ metric }) => !last.base.metrics.includes(metric));
    const isOutdated = hasOldNodes || hasNewSeries || incidentsOf(recap) !== last.incidents;
    this.#outdatedAtStep = isOutdated ? Math.min(this.#outdatedAtStep, step) : Number.POSITIVE_INFINITY;
    // Stagger the recaps in case all nodes need one at once: over 30 seconds for each 500 nodes, and at most 10
    // minutes.
    const delay = Math.floor(this.#options.phase * Math.min(nodeCount / 500, minRecapGap));
    const isScheduled = step >= last.step + last.share * periodOfRecap(last.bytes, nodeCount);
    if (step >= this.#earliestRecapStep && step >= this.#outdatedAtStep + delay) this.#publishRecap(step, recap, false);
    else if (step >= this.#earliestRecapStep && isScheduled && !isOutdated)
      this.#publishRecap(step, nodeCount > maxNodesForAllSeries.withIncrements ? withShortHour(recap) : recap, true);
    else this.#publishIncrement(input, false);
  }

  /** Publishes the newest values at once, for a machine that may not live until its next turn. */
  flush(input: PublisherInput): void {
    this.#publishIncrement(input, true);
  }

  #publishRecap(step: number, recap: Recap, isScheduled: boolean): void {
    const { publish, phase, roomBytes } = this.#options;
    const wanted = recapDetailOf(recap);
    const lacksRoom = wanted.series.length > 0 && (roomBytes?.() ?? Infinity) < recapDetailKind.maxBytes;
    const detail = lacksRoom ? { ...wanted, series: [] } : wanted;
    // An empty detail is published once, so that other nodes can drop the previous one.
    const isDetailNeeded = detail.series.length > 0 || this.#hasPublishedDetail;
    this.#hasPublishedDetail = detail.series.length > 0;
    const bytes = encodeRecap(recap).length + (isDetailNeeded ? recapDetailKind.encode(detail).length : 0);
    const incidents = incidentsOf(recap);
    this.#last = { step, base: baseOf(recap), bytes, incidents, share: isScheduled ? 1 : phase };
    this.#earliestRecapStep = step + Math.min(Math.max(1, step), minRecapGap);
    this.#outdatedAtStep = Number.POSITIVE_INFINITY;
    this.#incrementStep = step;
    publish(recapKind, recap);
    if (isDetailNeeded) publish(recapDetailKind, detail);
  }

  #publishIncrement({ step, recap, nodeCount, hasOldNodes }: PublisherInput, isUrgent: boolean): void {
    const last = this.#last;
    if (last === null || hasOldNodes || step === this.#incrementStep) return;
    const steps = step - last.step;
    const bytesPerStep = budgetPerStep(nodeCount) - last.bytes / periodOfRecap(last.bytes, nodeCount);
    const maxValues = valuesWithin(incrementPeriod.max * bytesPerStep, last.base.metrics.length);
    const increment = makeIncrement(last.base, recap, steps, maxValues);
    const period = Math.min(incrementKind.encode(increment).length / bytesPerStep, incrementPeriod.max);
    const share = this.#incrementStep === last.step ? last.share : 1;
    if (!isUrgent && step < this.#incrementStep + Math.max(incrementPeriod.min, share * period)) return;
    this.#incrementStep = step;
    this.#options.publish(incrementKind, increment, { isUrgent });
  }
}

function budgetPerStep(nodeCount: number): number {
  return recapSteps.hour.seconds * Math.min(budget.node, budget.network / nodeCount);
}

function periodOfRecap(bytes: number, nodeCount: number): number {
  return clamp(bytes / (recapShare * budgetPerStep(nodeCount)), recapPeriod.min, recapPeriod.max);
}

/** Returns how many values a series can have in each of `hour`, `day` and `dayMaxima`, in an increment of this size. */
function valuesWithin(bytes: number, series: number): number {
  const bytesOfValues = (bytes - overheadBytes.increment) / Math.max(1, series) - overheadBytes.series;
  return Math.max(2, Math.floor(bytesOfValues / 3));
}

function publishedPart({ recap, essential, nodeCount, hasOldNodes }: PublisherInput): Recap {
  if (nodeCount <= maxNodesForAllSeries[hasOldNodes ? 'without' : 'withIncrements']) return recap;
  return { ...recap, series: recap.series.filter(({ metric }) => essential.has(metric)) };
}

function withShortHour(recap: Recap): Recap {
  return { ...recap, series: recap.series.map((series) => ({ ...series, hour: series.hour.slice(-shortHour) })) };
}

function incidentsOf({ incidents = [] }: Recap): string {
  return JSON.stringify(incidents);
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
