/**
 * Feeds the timeline of each site (timeline.ts) from the verdict on its probes, which includes the presence of its machines,
 * and from the counts of its real requests. The uptime, the bars, the charts of an incident and the way back read the result.
 *
 * A counter that is not named after one site, such as the counter of a backend or of a shared log, also has a timeline under its own name.
 */
import { groupBy } from '@starling/contract';
import { BoundedMap, type Now } from '@starling/gossip';
import type { SiteSpan } from '@starling/monitor/api';
import type { PassSeries } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { median } from '../../core/verdicts/attempts.ts';
import type { Verdict } from '../../core/verdicts/verdict.ts';
import { derived } from '../../platform/derived.ts';
import {
  alarmsIn,
  type PlacedCounter,
  placedCounters,
  requestSubjectPrefix,
  sumOf,
} from '../../records/request-counts.ts';
import { type Side, sideOf } from '../../records/side.ts';
import type { Availability } from './availability.ts';
import { CountedHarm, type GoodTimes } from './counted-harm.ts';
import { isLineTestOver, isOutside, lineTestMs } from './own-line.ts';
import { confirmedSpans, type Evidence, filled, type Period, type Span, Timeline, within } from './timeline.ts';
import { type CheckPlace, type CheckVerdict, localVerdictOf } from './verdicts.ts';

export type SpansBySite = ReadonlyMap<string, readonly Span[]>;

type View = Pick<FinderView, 'asOf' | 'nodes' | 'record' | 'localTime'>;

/** A longer time between two verdicts is a pause of this node, about which nothing is known. */
const maxStepMs = 300_000;
/** While no evidence changes, the time is counted in steps of at least this length. */
const minStepMs = 10_000;
const maxCounterTimelines = 300;
const maxUnlistedSites = 2_000;
const noCounters: readonly PlacedCounter[] = [];

const countersByTimeline = derived((view: View): ReadonlyMap<string, readonly PlacedCounter[]> => {
  const entries = placedCounters(view).flatMap((counter) => {
    const { sites, name } = counter;
    return (sites.join() === name ? sites : [...sites, requestSubjectPrefix + name]).map((site) => ({ site, counter }));
  });
  const groups = groupBy(entries, ({ site }) => site);
  return new Map([...groups].map(([site, group]) => [site, group.map(({ counter }) => counter)]));
});

export class SiteTimelines {
  readonly #availability: Availability;
  #sites = new Map<string, Site>();
  /** The spans of the sites that this node does not list yet, or has stopped listing, as while their probers are replaced. */
  readonly #unlisted = new BoundedMap<string, readonly Span[]>(maxUnlistedSites);
  /** The time between the last two boots, by site. Each period begins at the last save, up to a minute before the stop. */
  #timesOff: ReadonlyMap<string, Period> = new Map();
  #previous: { readonly verdicts: readonly CheckVerdict[]; readonly alarms: string; readonly atMs: number } | undefined;
  /** The timelines end at this time on the monotonic clock. */
  #countedUntilMs: number | undefined;

  constructor(availability: Availability) {
    this.#availability = availability;
  }

  /** Extends the timelines, and so the uptimes, to the present. The last evidence holds for the added time. */
  countUntil({ monotonicMs, wallMs }: Now): void {
    const elapsedMs = monotonicMs - (this.#countedUntilMs ?? monotonicMs);
    this.#countedUntilMs = monotonicMs;
    if (elapsedMs <= 0 || elapsedMs > maxStepMs) return;
    for (const [name, site] of this.#sites) {
      site.timeline.append({ fromMs: wallMs - elapsedMs, untilMs: wallMs }, site.present);
      this.#availability.noteOwnSite(name, site.isOwn ? wallMs : null);
    }
  }

  /** Shows and counts the time between two boots as down for each site that only this machine serves. Returns true if any was. */
  countTimeOff(bootAtMs: number, nowMs: number): boolean {
    this.#timesOff = this.#availability.countTimeOff(bootAtMs);
    const periods = [...this.#timesOff];
    this.adopt(
      [new Map(periods.map(([name, period]) => [name, [{ ...period, probedShare: 1, harms: new Map() }]]))],
      nowMs,
    );
    return periods.length > 0;
  }

  /**
   * Counts the time since the previous call for the previous evidence, and then applies the present evidence.
   * @param isOwn returns true if only the machine of this node serves a site
   */
  update(verdicts: readonly CheckVerdict[], view: View, now: Now, isOwn?: (verdict: CheckVerdict) => boolean): void {
    const { monotonicMs, wallMs } = now;
    const previous = this.#previous;
    const side = sideOf(view);
    const alarms = `${describeAlarms(view)} ${side?.line}`;
    const elapsedMs = monotonicMs - (previous?.atMs ?? monotonicMs);
    if (previous?.alarms === alarms && elapsedMs < minStepMs && haveSameStates(verdicts, previous.verdicts)) return;
    this.#previous = { verdicts, alarms, atMs: monotonicMs };
    this.countUntil(now);
    const known = this.#sites;
    const counters = countersByTimeline(view);
    const verdictsByName = new Map(verdicts.map((verdict) => [verdict.check.name, verdict]));
    const ofCounters = [...counters.keys()].filter((name) => name.startsWith(requestSubjectPrefix));
    this.#sites = new Map();
    for (const name of [...verdictsByName.keys(), ...ofCounters.slice(0, maxCounterTimelines)]) {
      const verdict = verdictsByName.get(name);
      const site = known.get(name) ?? new Site(name, verdict && this.#availability);
      this.#sites.set(name, site);
      // A counter without a site is published only from its alarm on, and the alarm describes the minutes before.
      if (verdict === undefined && !known.has(name))
        site.timeline.append({ fromMs: wallMs - maxStepMs, untilMs: wallMs }, site.present);
      this.#restore(name, site, wallMs);
      site.isOwn = verdict !== undefined && isOwn?.(verdict) === true;
      if (verdict !== undefined) site.applyVerdict(verdict, wallMs, side);
      site.counted.apply(counters.get(name) ?? noCounters, view, wallMs);
    }
    this.#keepUnlisted(known);
  }

  get allSpans(): SpansBySite {
    return new Map([
      ...this.#unlisted,
      ...[...this.#sites].map(([name, site]) => [name, site.timeline.spans] as const),
    ]);
  }

  /**
   * Fills the time about which this node knows nothing from the copies of its peers, or from its own file.
   * @param quorum the number of copies that overrule this node
   */
  adopt(copies: readonly SpansBySite[], nowMs: number, quorum = 2): void {
    for (const name of new Set(copies.flatMap((copy) => [...copy.keys()]))) {
      const ofSite = copies.map((copy) => copy.get(name) ?? []);
      // A lone witness is believed about the time in which this node knew the site, and nobody else saw it.
      const watched = { fromMs: this.#availability.histories.get(name)?.sinceMs ?? nowMs, untilMs: nowMs };
      const confirmed = confirmedSpans(ofSite, nowMs);
      const spans = ofSite.reduce(
        (known, copy) => filled(known, confirmedSpans([copy.flatMap((span) => within(span, watched))], nowMs)),
        confirmed,
      );
      const site = this.#sites.get(name);
      if (copies.length >= quorum) {
        site?.yieldTo(confirmed);
        this.#correctTimeOff(name, confirmed);
      }
      if (site !== undefined) site.timeline.inherit(spans);
      else if (spans.length > 0) this.#unlisted.set(name, filled(this.#unlisted.get(name) ?? [], spans));
    }
  }

  /** This node has only inferred its time off, so the observations of its peers replace that inference. */
  #correctTimeOff(name: string, confirmed: readonly Span[]): void {
    const period = this.#timesOff.get(name);
    if (period === undefined) return;
    const observed = confirmed.flatMap((span) => within(span, period));
    const site = this.#sites.get(name);
    if (site !== undefined) site.timeline.overrule(observed);
    else this.#unlisted.set(name, filled(observed, this.#unlisted.get(name) ?? []));
  }

  #restore(name: string, site: Site, nowMs: number): void {
    const spans = this.#unlisted.get(name);
    if (spans === undefined) return;
    site.timeline.inherit(confirmedSpans([spans], nowMs));
    this.#unlisted.delete(name);
  }

  #keepUnlisted(former: ReadonlyMap<string, Site>): void {
    for (const [name, { timeline }] of former) {
      if (this.#sites.has(name) || name.startsWith(requestSubjectPrefix)) continue;
      this.#unlisted.set(name, timeline.spans);
      this.#availability.noteOwnSite(name, null);
    }
  }

  spansOf(name: string, nowMs: number): SiteSpan[] {
    const site = this.#sites.get(name);
    return site?.timeline.describe(site.present, nowMs) ?? [];
  }

  /** Returns when a site was seen to be good before its present harm. @param ofProbes the passes of its failing probes */
  passesOf(name: string, ofProbes: readonly PassSeries[]): readonly PassSeries[] {
    return this.#sites.get(name)?.counted.passesBeforeHarm(ofProbes) ?? ofProbes;
  }
}

class Site {
  readonly timeline: Timeline;
  readonly counted: CountedHarm;
  /** True if only the machine of this node serves the site. */
  isOwn = false;
  #probedShare: number | null = null;
  #downCount = 0;
  /** The last outage that this node has counted without hearing the other side of a split. */
  #oneSidedOutage: Period = { fromMs: 0, untilMs: 0 };
  /** The duration of the latest passing probes. */
  #durationMs = 0;

  constructor(name: string, availability: Availability | undefined) {
    this.timeline = new Timeline((period, before, after) =>
      availability?.count(name, period, { before, after, durationMs: this.#durationMs }),
    );
    const unsaved: GoodTimes = {};
    this.counted = new CountedHarm(this.timeline, () => availability?.goodTimesOf(name) ?? unsaved);
  }

  get present(): Evidence {
    return { probedShare: this.#probedShare, harms: this.counted.present };
  }

  /** Takes the time of a one-sided outage back, as far as the confirmed spans of peers show that the site worked. */
  yieldTo(confirmed: readonly Span[]): void {
    const good = confirmed.filter(({ probedShare }) => probedShare === 0);
    this.timeline.overrule(good.flatMap((span) => within(span, this.#oneSidedOutage)));
  }

  /** An outage counts from its first failed probe. A check that each node runs for itself has an equal part for each node. */
  applyVerdict(verdict: CheckVerdict, nowMs: number, side: Side | null): void {
    const { check, places, state, sinceMs } = verdict;
    if (side !== null && isBeyondLine(verdict, side, nowMs)) {
      const period = { fromMs: Math.max(side.lostAtMs, nowMs - lineTestMs), untilMs: nowMs };
      this.timeline.correct(period, () => ({ probedShare: null }));
      this.#probedShare = null;
      this.#downCount = 0;
      return;
    }
    if (state === 'down' && (side !== null || places.every(({ isHostAbsent }) => isHostAbsent)))
      this.#oneSidedOutage = { fromMs: sinceMs ?? nowMs, untilMs: nowMs };
    const parts = (check.isOnEachNode ? places.map(localVerdictOf) : [verdict]).filter(
      ({ state }) => state !== 'unknown',
    );
    this.#probedShare = parts.length === 0 ? null : sumOf(parts, failingShareOf) / parts.length;
    const durationsMs = places.flatMap(({ state, vote }) => (state === 'up' && vote ? vote.durationMs : []));
    if (durationsMs.length > 0) this.#durationMs = median(durationsMs);
    const startsMs = parts
      .flatMap(({ state, sinceMs }) => (state === 'down' ? (sinceMs ?? nowMs) : []))
      .sort((a, b) => a - b);
    for (const [index, fromMs] of [...startsMs.entries()].slice(this.#downCount))
      this.timeline.correct({ fromMs, untilMs: nowMs }, ({ probedShare }) => ({
        probedShare: Math.max(probedShare ?? 0, (index + 1) / parts.length),
      }));
    this.#downCount = startsMs.length;
  }
}

/** Returns true if a side leaves the time to the other side: its line is down, or it is a cluster that cannot test its line. */
function isBeyondLine({ check, state }: CheckVerdict, side: Side, nowMs: number): boolean {
  const { entrance } = check;
  if (side.line === 'down') return entrance !== undefined || (state === 'unknown' && isOutside(check));
  const passesInside = entrance?.isOfCluster === true && !entrance.isLost && state !== 'down';
  return passesInside && side.line !== 'works' && isLineTestOver(side, nowMs);
}

function failingShareOf({ state, affected }: Verdict<CheckPlace>): number {
  if (state === 'unreliable') return median(affected.map(({ quality }) => quality.unreliable?.share ?? 0));
  return Number(state === 'down');
}

/** Returns a text that changes when an alarm begins or ends. */
const describeAlarms = derived((view: View): string =>
  placedCounters(view, alarmsIn)
    .map(({ name }) => name)
    .join(),
);

function haveSameStates(verdicts: readonly CheckVerdict[], others: readonly CheckVerdict[]): boolean {
  const isSame = ({ check, state, affected }: CheckVerdict, other: CheckVerdict | undefined): boolean =>
    other?.check.id === check.id && other.state === state && other.affected.length === affected.length;
  return verdicts.length === others.length && verdicts.every((verdict, index) => isSame(verdict, others[index]));
}
