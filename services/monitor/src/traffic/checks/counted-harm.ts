/** Enters the published counts of a site's real requests into the site's timeline, and remembers when they were good. */
import type { PassSeries } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { type Alarm, type PlacedCounter, stepMs, sumOf } from '../../records/request-counts.ts';
import type { Evidence, RequestHarm, Timeline } from './timeline.ts';

/** The part of an open alarm that the timeline has. The times are Unix times by this node's clock. */
interface Entered {
  readonly alarm: Alarm;
  readonly harm: RequestHarm;
  readonly fromMs: number;
  readonly untilMs: number;
}

type Clock = Pick<FinderView, 'localTime'>;

/** The state `usual` describes the last two steps. */
const usualMs = 2 * stepMs;
const maxGoodTimes = 8;

export interface GoodTimes {
  /** The latest spans of Unix time in which visitors got their usual answers. These spans outlast the router's machine. */
  served?: [firstMs: number, lastMs: number][];
}

/** Adds a span, and joins the spans that overlap it. */
export function noteGoodTime(times: GoodTimes, firstMs: number, lastMs: number): void {
  const { served = [] } = times;
  const overlapping = served.filter(([fromMs, untilMs]) => fromMs <= lastMs && untilMs >= firstMs);
  const endsMs = [firstMs, lastMs, ...overlapping.flat()].map((timeMs) => Math.max(0, Math.round(timeMs)));
  const others = served.filter((span) => !overlapping.includes(span));
  others.push([Math.min(...endsMs), Math.max(...endsMs)]);
  times.served = others.sort((a, b) => a[1] - b[1]).slice(-maxGoodTimes);
}

export class CountedHarm {
  present: Evidence['harms'] = new Map();
  readonly #timeline: Timeline;
  #entered = new Map<string, Entered>();
  readonly #goodTimes: () => GoodTimes;

  constructor(timeline: Timeline, goodTimes: () => GoodTimes) {
    this.#timeline = timeline;
    this.#goodTimes = goodTimes;
  }

  apply(counters: readonly PlacedCounter[], view: Clock, nowMs: number): void {
    if (counters.length + this.#entered.size === 0) return;
    const previous = this.#entered;
    const totalRate = sumOf(counters, rateOf);
    this.#entered = new Map();
    for (const counter of counters.filter(({ state }) => state !== 'missing')) {
      const { node, name, alarm, harmUntilMs, atMs } = counter;
      const key = `${node} ${name}`;
      // One router may have two counters of one name, and lists a counter with an alarm first.
      if (this.#entered.has(key)) continue;
      const untilMs = harmUntilMs === undefined ? atMs : view.localTime(node, harmUntilMs);
      this.#notePasses(counter, view);
      if (alarm === null) {
        if (previous.has(key)) this.#setHarm(key, undefined, untilMs, nowMs);
        continue;
      }
      let entered = continuedBy(alarm, previous.get(key));
      if (entered === undefined || alarm.requests > entered.alarm.requests) {
        // The new counts describe the time since the entered part, and stand for the present until further counts arrive.
        const fromMs = view.localTime(node, alarm.sinceMs) - stepMs;
        const harm = harmOf(counter, alarm, entered?.alarm, rateOf(counter) / totalRate || 1);
        this.#setHarm(key, harm, entered?.untilMs ?? fromMs, nowMs);
        entered = { alarm, harm, fromMs, untilMs };
      }
      this.#entered.set(key, entered);
    }
    this.present = new Map([...this.#entered].map(([key, { harm }]) => [key, harm]));
  }

  /**
   * The probes know the last good state more exactly than the counts. But a probe that passed while a path was already
   * broken proves nothing, and the probes of such a site may not fail at all.
   */
  passesBeforeHarm(ofProbes: readonly PassSeries[]): readonly PassSeries[] {
    const alarms = [...this.#entered.values()].filter(({ harm }) => !harm.isShared || ofProbes.length === 0);
    const harmMs = Math.min(...alarms.map(({ fromMs }) => fromMs));
    if (alarms.length === 0 || ofProbes.some(({ lastMs }) => lastMs < harmMs + usualMs)) return ofProbes;
    const { served = [] } = this.#goodTimes();
    const ofRequests = served.map(([firstMs, lastMs]) => ({
      firstMs,
      lastMs,
      maxPauseMs: usualMs,
      isOfRequests: true,
    }));
    return [...ofRequests, ...ofProbes]
      .map((series) => ({ ...series, lastMs: Math.min(series.lastMs, harmMs) }))
      .filter(({ firstMs, lastMs }) => firstMs < lastMs);
  }

  #setHarm(key: string, harm: RequestHarm | undefined, fromMs: number, untilMs: number): void {
    this.#timeline.correct({ fromMs, untilMs }, (evidence) => {
      const harms = new Map(evidence.harms);
      if (harm === undefined) harms.delete(key);
      else harms.set(key, harm);
      return { harms };
    });
  }

  #notePasses({ node, state, atMs, servedSinceMs, servedUntilMs = 0 }: PlacedCounter, { localTime }: Clock): void {
    if (state === 'usual') noteGoodTime(this.#goodTimes(), atMs - usualMs, atMs);
    if (servedSinceMs !== undefined)
      noteGoodTime(this.#goodTimes(), localTime(node, servedSinceMs), localTime(node, servedUntilMs));
  }
}

/** @param weight the counter's part of all requests to the site */
function harmOf({ usual, sites }: PlacedCounter, alarm: Alarm, before: Alarm | undefined, weight: number): RequestHarm {
  const badShare = (alarm.bad - (before?.bad ?? 0)) / Math.max(1, alarm.requests - (before?.requests ?? 0));
  const usualShare = usual[alarm.sign];
  const share = badShare <= usualShare ? 0 : Math.min(1, (badShare - usualShare) / (1 - usualShare));
  return { share: weight * share, isSlow: alarm.sign === 'slow', isShared: sites.length > 1 };
}

/** Returns the entered part if the alarm continues that part. */
function continuedBy(alarm: Alarm, entered: Entered | undefined): Entered | undefined {
  return entered?.alarm.sinceMs === alarm.sinceMs && entered.alarm.sign === alarm.sign ? entered : undefined;
}

function rateOf({ state, requests, seconds }: PlacedCounter): number {
  return state === 'missing' ? 0 : requests / Math.max(1, seconds);
}
