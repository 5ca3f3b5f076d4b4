/** Decides when a node publishes its whole past, and when only the values since then (PROTOCOL 4.11). */
import { baseOf, type IncrementBase, incrementKind, makeIncrement, maxIncrementSteps } from './increment.js';
import { recapDetailKind, recapDetailOf } from './recap-detail.js';
import { encodeRecap, type Recap, recapKind, recapSteps } from './record.js';
import type { FeatureContext } from '../feature.js';

/** Bytes per second of one node, and of all together, at rest. */
const budget = { node: 14.5, network: 5_600 } as const;
/** The part of the budget that recaps may use. */
const recapShare = 0.4;
/** These count intervals of 30 seconds. */
const recapPeriod = { min: 60, max: 2_400 } as const;
/** With the wait for the next sample, the longest period stays within the 15 minutes of samples that readers keep. */
const incrementPeriod = { min: 2, max: 20 } as const;
/** Between recaps that are not on schedule. After the start it is shorter, so that a young node has a past too. */
const minRecapGap = 20;
/** Every node stores every recap. In a larger network it has only the essential series, and less of the last hour. */
export const maxNodesForAllSeries = { withIncrements: 2_000, without: 500 } as const;
/** The values of 30 seconds that remain then. Those of 5 minutes end up to 9 of them earlier. */
const shortHour = 10;
/** Of an increment, with its kind and length, and of each series in it beside its values. */
const overheadBytes = { increment: 21, series: 5 } as const;

export interface PublisherOptions {
  readonly publish: FeatureContext['publish'];
  /** From 0 to 1. It keeps nodes that start or fail together from publishing together. */
  readonly phase: number;
  /** The room that the other records of this node leave for the detail of a recap; unlimited if absent. */
  readonly roomBytes?: (() => number) | undefined;
}

export interface PublisherInput {
  /** Complete intervals of 30 seconds since the start. */
  readonly step: number;
  /** The whole past, up to this step. */
  readonly recap: Recap;
  /** The main metrics and those of conditions. */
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
  /** The part of a period after which the next one is due. */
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

  /** Call it once in each step. */
  update(input: PublisherInput): void {
    const { step, nodeCount, hasOldNodes } = input;
    const last = this.#last;
    const recap = publishedPart(input);
    if (last === null || step - last.step > maxIncrementSteps) return this.#publishRecap(step, recap, false);

    const hasNewSeries = recap.series.some(({ metric }) => !last.base.metrics.includes(metric));
    const isOutdated = hasOldNodes || hasNewSeries || incidentsOf(recap) !== last.incidents;
    this.#outdatedAtStep = isOutdated ? Math.min(this.#outdatedAtStep, step) : Number.POSITIVE_INFINITY;
    // When all nodes have the same reason, their recaps arrive within up to 10 minutes: 30 seconds for each 500 nodes.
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

/** How many values of each of its three resolutions a series can have in an increment of this size. */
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
