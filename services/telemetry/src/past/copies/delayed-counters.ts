/**
 * Gives Prometheus the counters of one node as they stood 75 s ago, interpolated between two samples.
 *
 * A snapshot would serve them sooner, but would cost every machine a second stream of records.
 *
 * The newest sample would give uneven rates, since it arrives just before one scrape and just after the next. The result
 * here depends only on the published samples and on the time. So all nodes serve the same value, and a counter does not
 * fall when a balancer sends the next scrape to another node. A node that may lack a sample serves no value instead.
 */
import { type Bundle, fromMultiple, kinds, pickMultiples } from '@starling/gossip';
import type { MetricList } from '../../view/metric-registry.ts';
import type { LinkedSample, RecentSamples, SampleContext } from './recent-samples.ts';
import { maxCalmGapMs } from './resample.ts';

/** The time within which a published sample reaches every node. */
const arrivalMarginMs = 3_000;
/** The longest time between two samples of a calm node, and the way of the second sample. */
export const counterDelayMs = maxCalmGapMs + arrivalMarginMs;

/** The samples or the slow samples of a node, each linked to the previous one. */
interface Chain {
  /** The position of the newest sample in `RecentSamples`. */
  newest: number | undefined;
  /** True if the node has restarted, or a sample may be missing, since the newest sample. */
  isBroken: boolean;
}

/** Two consecutive samples, and the share of the way from the first to the second. */
interface Step {
  readonly before: LinkedSample;
  readonly after: LinkedSample;
  readonly share: number;
}

/** The counters of a metric list, and their positions in that list. */
interface Counters {
  readonly counters: MetricList;
  readonly indexes: readonly number[];
}

type SampleBundle = Pick<Bundle, 'incarnation' | 'timeMs' | 'lifetimeMs'>;
type MetricLists = Readonly<Record<'metrics' | 'slowMetrics', MetricList>>;
type Values = Record<string, number | null>;

export class DelayedCounters {
  readonly #fast: Chain = { newest: undefined, isBroken: true };
  readonly #slow: Chain = { newest: undefined, isBroken: true };
  #incarnation = 0;
  /** When the next sample is overdue, on the monotonic clock. */
  #overdueAtMs = Number.NEGATIVE_INFINITY;
  /** The time of the newest sample by the monotonic clock, minus its time by the clock of its origin. */
  #clockOffsetMs = 0;

  /**
   * Links a published sample or slow sample to the previous one.
   * @param store stores the sample with the link, and returns its position
   */
  add(kind: number, bundle: SampleBundle, atMs: number, store: (link: SampleContext) => number | undefined): void {
    if (kind === kinds.sample) this.#checkContinuity(bundle, atMs);
    const chain = kind === kinds.sample ? this.#fast : this.#slow;
    // A slow sample may be added before the sample that shows the break.
    const isAfterBreak = chain.isBroken || this.#followsBreak(bundle, atMs);
    chain.newest = store({ previous: chain.newest, isAfterBreak });
    chain.isBroken = false;
  }

  /**
   * Replaces the newest values of the node's counters by their delayed values, or by null.
   * @param hasLeft true after a farewell, when no sample follows, so the counters stay at their last values
   */
  delay(values: Values, lists: MetricLists, samples: RecentSamples, nowMs: number, hasLeft = false): void {
    delayCounters(values, lists.metrics, this.#stepAt(this.#fast, samples, nowMs, hasLeft));
    delayCounters(values, lists.slowMetrics, this.#stepAt(this.#slow, samples, nowMs, hasLeft));
  }

  #followsBreak({ incarnation }: SampleBundle, atMs: number): boolean {
    return incarnation !== this.#incarnation || atMs > this.#overdueAtMs;
  }

  /** Breaks both chains after a restart, a missing sample, or a wrong arrival time caused by a stall of this node. */
  #checkContinuity(bundle: SampleBundle, atMs: number): void {
    const { incarnation, timeMs, lifetimeMs } = bundle;
    const isMisdated = Math.abs(atMs - timeMs - this.#clockOffsetMs) > arrivalMarginMs;
    if (this.#followsBreak(bundle, atMs) || isMisdated) {
      this.#fast.isBroken = true;
      this.#slow.isBroken = true;
    }
    this.#incarnation = incarnation;
    this.#overdueAtMs = atMs + lifetimeMs + arrivalMarginMs;
    this.#clockOffsetMs = atMs - timeMs;
  }

  /**
   * Returns the two samples between which the counters move now, and how far the counters have come. Samples that are
   * further apart than the delay, as in very large networks, take effect when the later sample has reached every node.
   */
  #stepAt(chain: Chain, samples: RecentSamples, nowMs: number, hasLeft: boolean): Step | undefined {
    for (let after = samples.at(chain.newest); after !== undefined;) {
      const before = samples.at(after.previous);
      if (before === undefined) break;
      const dueMs = before.measuredAtMs + counterDelayMs;
      const startMs = after.isAfterBreak ? dueMs : Math.max(dueMs, after.atMs + arrivalMarginMs);
      if (startMs <= nowMs) {
        const share = (nowMs - startMs) / Math.max(1, after.measuredAtMs - before.measuredAtMs);
        const isOverdue = !hasLeft && nowMs > this.#overdueAtMs;
        const mayLackNext = after.position === chain.newest && (chain.isBroken || isOverdue);
        const isUnknown = after.isAfterBreak || (share > 1 && mayLackNext);
        return isUnknown ? undefined : { before, after, share: Math.min(1, share) };
      }
      after = before;
    }
    return undefined;
  }
}

function delayCounters(values: Values, metrics: MetricList, step: Step | undefined): void {
  const { counters } = countersOf(metrics);
  const before = step && readCounters(step.before, counters);
  const after = step && readCounters(step.after, counters);
  counters.forEach((counter, i) => {
    if (typeof values[counter.id] === 'number')
      values[counter.id] = interpolate(before?.[i], after?.[i], step?.share ?? 0, counter);
  });
}

/** Similar machines share one metric list, so a scrape searches few lists for their counters. */
const countersByList = new WeakMap<MetricList, Counters>();

function countersOf(metrics: MetricList): Counters {
  const known = countersByList.get(metrics);
  if (known !== undefined) return known;
  const counters = metrics.filter(({ isCounter }) => isCounter);
  const indexes = metrics.flatMap(({ isCounter }, index) => (isCounter ? index : []));
  countersByList.set(metrics, { counters, indexes });
  return { counters, indexes };
}

/** Returns the values of the wanted counters in a sample, which may have been written for an earlier metric list. */
function readCounters(sample: LinkedSample, wanted: MetricList): (number | undefined)[] {
  const { counters, indexes } = countersOf(sample.metrics);
  const multiples = pickMultiples(sample.values(), indexes);
  const values = counters.map((counter, i) => {
    const multiple = multiples[i];
    return multiple === undefined ? undefined : fromMultiple(multiple, counter);
  });
  if (counters === wanted) return values;
  const byId = new Map(counters.map(({ id }, i) => [id, values[i]]));
  return wanted.map(({ id }) => byId.get(id));
}

/** Rounds as a sample does, so that a count stays a whole number. */
function interpolate(
  before: number | undefined,
  after: number | undefined,
  share: number,
  counter: MetricList[number],
): number | null {
  if (before === undefined || after === undefined) return null;
  // A user's counter that has fallen was reset, and no value between the two samples is known.
  if (after <= before) return before;
  const multiple = Math.round((before + (after - before) * share) / fromMultiple(1, counter));
  return Math.min(after, Math.max(before, fromMultiple(multiple, counter)));
}
