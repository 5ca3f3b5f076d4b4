/**
 * Decides when a node publishes a full snapshot of its 24-hour history (a "recap"), and when only the values since that
 * snapshot (an "increment"). See PROTOCOL 4.11.
 *
 * @clause 4.11 Schedule of recaps and increments
 * With P members, the budget of an origin is min(14.5, 5,600 / P) bytes per second. It publishes
 *
 * - a recap at the start if it has a past, otherwise after 30 s, and then as often as two fifths of the budget allow,
 *   but at intervals of 30 minutes to 20 hours. Above 2,000 members, such a later recap has 10 values of `hour`;
 * - an increment as often as the rest allows, at intervals of 60 to 600 s, for which it lowers h and d, down to 2; and
 *   one at once when a condition begins;
 * - a recap sooner when it has a new series or its incidents have changed, but 600 s after the last at the earliest
 *   (less in its first 10 minutes), and after a delay of up to 30 s for each 500 members, at most 600 s.
 *
 * After a recap that was not on schedule, the next recap and increment come after a fraction of their intervals. The
 * node id determines that fraction, and the delay.
 */
import { baseOf, type IncrementBase, incrementKind, makeIncrement, maxIncrementSteps } from '../format/increment.ts';
import { recapDetailKind, recapDetailOf } from '../format/recap-detail.ts';
import { encodeRecap, type Recap, recapKind, recapSteps } from '../format/recap.ts';
import type { FeatureContext } from '../../feature/feature.ts';

/** The history traffic budget in bytes per second: for one node, and for all nodes together. */
const budget = { node: 14.5, network: 5_600 } as const;
/** The fraction of the history traffic budget for full snapshots. The rest is for incremental updates. */
const recapShare = 0.4;
/** The shortest and longest time between two scheduled full snapshots of the history, in units of 30 seconds. */
const recapPeriod = { min: 60, max: 2_400 } as const;
/**
 * The shortest and longest time between two incremental updates of the published history, in units of 30 seconds. Other
 * nodes fill the time since the last update with live measurements, which they keep for only 15 minutes. Rarer updates
 * would leave gaps in their charts.
 */
const incrementPeriod = { min: 2, max: 20 } as const;
/**
 * Minimum time between two full snapshots of the history, in units of 30 seconds. Just after a node starts, it may
 * publish snapshots more often, so that other nodes soon have some history of it.
 */
const minRecapGap = 20;
/**
 * In a network with more nodes than this, each node publishes the history of only its essential series, because every
 * node stores every history.
 */
export const maxNodesForAllSeries = 2_000;
/**
 * In a very large network, a history snapshot has only this many values at 30-second resolution, instead of a full
 * hour. They are enough to cover the time since the newest value at 5-minute resolution.
 */
const shortHour = 10;
/** Encoding overhead of an incremental history update: once for the record, and once for each series. */
const overheadBytes = { increment: 21, series: 5 } as const;

export interface PublisherOptions {
  readonly publish: FeatureContext['publish'];
  /**
   * A number from 0 to 1 that differs between nodes, and delays this node's publications. Nodes that start or fail at
   * the same moment thus publish their histories at different times.
   */
  readonly phase: number;
}

export interface PublisherInput {
  /** The number of complete 30-second intervals since this node began to record its metric history. */
  readonly step: number;
  /** The machine's whole 24-hour history, up to now. */
  readonly recap: Recap;
  /** The series to keep when the history must be trimmed: the main metrics, and series that have fired a condition. */
  readonly essential: ReadonlySet<string>;
  readonly nodeCount: number;
}

interface LastRecap {
  readonly step: number;
  readonly base: IncrementBase;
  readonly bytes: number;
  readonly incidents: string;
  /**
   * The wait before the history is published again, as a fraction of the usual wait. After an unscheduled snapshot,
   * each node uses a different fraction, so that the nodes do not all publish at once.
   */
  readonly share: number;
}

export class HistoryPublisher {
  readonly #options: PublisherOptions;
  #last: LastRecap | null = null;
  #earliestRecapStep = 0;
  /**
   * The number of the 30-second interval in which the published history snapshot became outdated, for example by a new
   * series. Infinite while incremental updates can keep the snapshot current.
   */
  #outdatedAtStep = Number.POSITIVE_INFINITY;
  #incrementStep = 0;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  /**
   * Publishes a full snapshot of the history, or an incremental update, if either is due. Call this every 30 seconds.
   */
  update(input: PublisherInput): void {
    const { step, nodeCount } = input;
    const last = this.#last;
    const recap = publishedPart(input);
    if (last === null || step - last.step > maxIncrementSteps) return this.#publishRecap(step, recap, false);

    const hasNewSeries = recap.series.some(({ metric }) => !last.base.metrics.includes(metric));
    const isOutdated = hasNewSeries || incidentsOf(recap) !== last.incidents;
    this.#outdatedAtStep = isOutdated ? Math.min(this.#outdatedAtStep, step) : Number.POSITIVE_INFINITY;
    // One event can make all nodes need a new history snapshot at once. Delay each node differently to spread the
    // traffic. The longest delay is 30 seconds for every 500 nodes, up to 10 minutes.
    const delay = Math.floor(this.#options.phase * Math.min(nodeCount / 500, minRecapGap));
    const isScheduled = step >= last.step + last.share * periodOfRecap(last.bytes, nodeCount);
    if (step >= this.#earliestRecapStep && step >= this.#outdatedAtStep + delay) this.#publishRecap(step, recap, false);
    else if (step >= this.#earliestRecapStep && isScheduled && !isOutdated)
      this.#publishRecap(step, nodeCount > maxNodesForAllSeries ? withShortHour(recap) : recap, true);
    else this.#publishIncrement(input, false);
  }

  /**
   * Publishes the newest history values at once. This is for a machine in trouble, which may die before its next
   * update.
   */
  flush(input: PublisherInput): void {
    this.#publishIncrement(input, true);
  }

  #publishRecap(step: number, recap: Recap, isScheduled: boolean): void {
    const { publish, phase } = this.#options;
    const detail = recapDetailOf(recap);
    const bytes = encodeRecap(recap).length + (detail.series.length > 0 ? recapDetailKind.encode(detail).length : 0);
    const incidents = incidentsOf(recap);
    this.#last = { step, base: baseOf(recap), bytes, incidents, share: isScheduled ? 1 : phase };
    this.#earliestRecapStep = step + Math.min(Math.max(1, step), minRecapGap);
    this.#outdatedAtStep = Number.POSITIVE_INFINITY;
    this.#incrementStep = step;
    publish(recapKind, recap);
    publish(recapDetailKind, detail);
  }

  #publishIncrement({ step, recap, nodeCount }: PublisherInput, isUrgent: boolean): void {
    const last = this.#last;
    if (last === null || step === this.#incrementStep) return;
    const steps = step - last.step;
    const bytesPerStep = budgetPerStep(nodeCount) - last.bytes / periodOfRecap(last.bytes, nodeCount);
    const maxValues = valuesWithin(incrementPeriod.max * bytesPerStep, last.base.metrics.length);
    const increment = makeIncrement(last.base, recap, steps, maxValues);
    const period = Math.min(incrementKind.encode(increment).length / bytesPerStep, incrementPeriod.max);
    const share = this.#incrementStep === last.step ? last.share : 1;
    if (!isUrgent && step < this.#incrementStep + Math.max(incrementPeriod.min, share * period)) return;
    this.#incrementStep = step;
    this.#options.publish(incrementKind, increment, { isUrgent, isRoutine: !isUrgent });
  }
}

function budgetPerStep(nodeCount: number): number {
  return recapSteps.hour.seconds * Math.min(budget.node, budget.network / nodeCount);
}

function periodOfRecap(bytes: number, nodeCount: number): number {
  return clamp(bytes / (recapShare * budgetPerStep(nodeCount)), recapPeriod.min, recapPeriod.max);
}

/**
 * Returns how many values each list in a history update may have, so that the update fits in `bytes`. Each series has
 * three lists: 30-second means, 5-minute means and 5-minute maxima.
 */
function valuesWithin(bytes: number, series: number): number {
  const bytesOfValues = (bytes - overheadBytes.increment) / Math.max(1, series) - overheadBytes.series;
  return Math.max(2, Math.floor(bytesOfValues / 3));
}

function publishedPart({ recap, essential, nodeCount }: PublisherInput): Recap {
  if (nodeCount <= maxNodesForAllSeries) return recap;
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
