/** Keeps a judge for each counter of this machine's routers, and decides which counters are published and when. */
import { groupBy } from '@starling/contract';
import {
  type CountedRequests,
  maxListedCounters,
  type PlacedCounter,
  type RequestCounts,
} from '../../records/request-counts.ts';
import type { Successes } from '../entrances/dead-ends.ts';
import type { Attribution, KnownSites } from './attribution.ts';
import { CounterJudge } from './counter-judge.ts';
import { addCounts, type Counter, noCounts, stepMs } from './counts.ts';
import { OwnFailures } from './own-failures.ts';
import type { Router } from './router.ts';
import type { SavedCounter } from './saved-counters.ts';
import { nextServedSpan, type ServedSpan } from './served-span.ts';
import { combineSuccesses } from './successes.ts';
import type { UsualOf } from './usual-shares.ts';

export interface OwnCounter extends Attribution, ServedSpan {
  readonly unit: string;
  readonly slowAfterMs: number;
  readonly judge: CounterJudge;
}

/** The counters that one router has given in a step. */
export interface RouterCounts {
  readonly router: Router;
  readonly counters: readonly Counter[];
  readonly seconds: number;
}

export interface CountingStep {
  readonly nowMs: number;
  readonly sites: KnownSites;
  readonly criticalShare: number;
  /** Returns the counters of the other machines. */
  readonly others: () => readonly PlacedCounter[];
  readonly usualOf?: UsualOf | undefined;
}

export const maxCounters = 5_000;
/** An alarm without counts ends after this time, and the other nodes then call its finding unmeasured. */
const unmeasuredAfterMs = 60 * 60_000;
const forgottenAfterMs = 7 * 86_400_000;
/** The list of entrances may lack a site for a moment, as after a start. */
const removalSteps = 3;

export class OwnCounters {
  /** True if the last step had more counters than a node keeps. */
  isOverfull = false;
  /** The counters without a site that can open no alarm, because they may have the requests of a probed site. */
  heldNames: string[] = [];
  readonly #counters = new Map<string, OwnCounter>();
  readonly #stepsWithoutSites = new Map<string, number>();
  /** By the name of the router. */
  readonly #ownFailures = new Map<string, OwnFailures>();

  constructor(saved: readonly SavedCounter[]) {
    for (const { key, memory, ...counter } of saved)
      this.#counters.set(key, { ...counter, judge: new CounterJudge(memory) });
  }

  get all(): OwnCounter[] {
    return [...this.#counters.values()];
  }

  get saved(): SavedCounter[] {
    return [...this.#counters].map(([key, { judge, ...counter }]) => ({ key, ...counter, memory: judge.memory }));
  }

  successesOf(site: string, nowMs: number): Successes {
    return combineSuccesses(
      this.all.flatMap(({ sites, judge }) => (sites.includes(site) ? judge.successes.at(nowMs) : [])),
    );
  }

  step(readings: readonly RouterCounts[], step: CountingStep): void {
    let othersByName: ReadonlyMap<string, readonly PlacedCounter[]> | undefined;
    const othersOf = (name: string): readonly PlacedCounter[] =>
      (othersByName ??= groupBy(step.others(), (counter) => counter.name)).get(name) ?? [];
    const read = readings.flatMap(({ router, counters, seconds }) =>
      this.#withExcusedFailures(router, counters, step.sites).map((counter) => ({ router, counter, seconds })),
    );
    const routers = readings.map(({ router }) => router);
    let hasUncountedSite: boolean | undefined;
    // Routers keep changing the names of their counters, so a counter without a site may belong to any uncounted site.
    const mustHold = (router: Router, { isOfRouter }: Counter, sites: readonly string[]): boolean =>
      router.isPod && !isOfRouter && sites.length === 0 && (hasUncountedSite ??= this.#hasUncountedSite(router, step));
    this.heldNames = [];
    this.isOverfull = false;
    for (const [key, ofKey] of groupBy(read, ({ router, counter }) => `${router.name} ${counter.key}`)) {
      const [{ router, counter, seconds }] = ofKey;
      const namesakes = routers.filter(
        ({ name }) => name !== router.name && this.#counters.has(`${name} ${counter.key}`),
      );
      const attribution = step.sites.attribute(router, counter, namesakes);
      if (attribution === null) continue;
      const known = this.#counters.get(key);
      if (known === undefined && this.#counters.size >= maxCounters) {
        this.isOverfull = true;
        continue;
      }
      const inherited = router.isPod ? step.usualOf?.(attribution.name) : undefined;
      const judge = known?.judge ?? (inherited ? CounterJudge.inheriting(inherited.usual) : new CounterJudge());
      if (inherited !== undefined) judge.rejections.inherit(inherited.usual);
      const { name, sites } = known !== undefined && keepsSites(known, attribution, step.sites) ? known : attribution;
      this.#inheritFromSite(judge, known, sites, step.nowMs);
      const isHeld = mustHold(router, counter, sites);
      if (isHeld) this.heldNames.push(name);
      judge.step({
        counts: ofKey.reduce((sum, one) => addCounts(sum, one.counter.counts), noCounts()),
        earlier: counter.earlier,
        seconds,
        nowMs: step.nowMs,
        isProbeFailing: sites.some((site) => step.sites.isFailing(site)),
        isClosed: isHeld || sites.some((site) => step.sites.isClosed(site)),
        isUnproven: sites.length > 0 && sites.every((site) => step.sites.isUnproven(site)),
        criticalShare: step.criticalShare,
      });
      const served = nextServedSpan(known ?? {}, judge.describe(step.nowMs).state, step.nowMs);
      this.#counters.set(key, {
        ...attribution,
        ...served,
        name,
        sites,
        unit: router.unit,
        slowAfterMs: counter.slowAfterMs,
        judge,
      });
    }
    for (const [key, counter] of this.#counters)
      if (this.#isObsolete(key, counter, step, othersOf)) {
        this.#counters.delete(key);
        this.#stepsWithoutSites.delete(key);
      }
  }

  /** A new or idle backend, or the route of a new path, takes over the visitors of a site, and must not learn a fault as usual. */
  #inheritFromSite(judge: CounterJudge, known: OwnCounter | undefined, sites: readonly string[], nowMs: number): void {
    const isNew = judge.totals.requests === 0 || known?.sites.length === 0;
    if (!isNew || sites.length === 0 || judge.rejections.usualShares !== undefined) return;
    const isTakenOver = (former: string): boolean => sites.some((site) => `${site}/`.startsWith(`${former}/`));
    const judges = this.all.flatMap((other) => (other.sites.some(isTakenOver) ? other.judge : []));
    const [busiest] = judges.sort((a, b) => b.totals.requests - a.totals.requests);
    if (busiest?.describe(nowMs).state !== 'learning') judge.rejections.inherit(busiest?.rejections.usualShares ?? {});
  }

  #hasUncountedSite(router: Router, { sites, others }: CountingStep): boolean {
    const counted = new Set([...this.all, ...others()].flatMap((counter) => counter.sites));
    return [...sites.pagesAt(router), ...sites.failingOrClosed].some((site) => !counted.has(site));
  }

  #withExcusedFailures(router: Router, counters: readonly Counter[], sites: KnownSites): readonly Counter[] {
    if (!counters.some(({ isOfRouter }) => isOfRouter)) return counters;
    const ownFailures = this.#ownFailures.get(router.name) ?? new OwnFailures();
    this.#ownFailures.set(router.name, ownFailures);
    const failedAgain = ownFailures.step(router, counters, sites);
    return counters.map((counter) =>
      counter.isOfRouter === true ? { ...counter, counts: { ...counter.counts, failedAgain } } : counter,
    );
  }

  /** Lists the alarms first, then the rises and the alarms that have just ended, and then the busiest counters that have a site. */
  describe(nowMs: number): RequestCounts {
    const ranked = this.all.flatMap(({ judge, servedSinceMs = 0, servedUntilMs = 0, ...counter }) => {
      const rank = judge.alarm !== null ? 0 : judge.hasJustEnded(nowMs) || judge.rejections.riseAt(nowMs) ? 1 : 2;
      // The next pod of a controller inherits the usual shares of the router's own answers.
      const isNeeded = counter.sites.length > 0 || (counter.isOfRouter === true && counter.unit === '');
      if (rank === 2 && (!isNeeded || nowMs - judge.countedAtMs > unmeasuredAfterMs)) return [];
      const served = rank === 0 && servedSinceMs > 0 && { servedSinceMs, servedUntilMs };
      return { rank, counter: { ...counter, ...served, ...judge.describe(nowMs) } satisfies CountedRequests };
    });
    // An alarm that left a full list would seem to have ended, so the oldest alarms keep their places.
    const orderOf = ({ alarm, requests }: CountedRequests): number => alarm?.sinceMs ?? -requests;
    ranked.sort((a, b) => a.rank - b.rank || orderOf(a.counter) - orderOf(b.counter));
    return { atMs: Math.round(nowMs), counters: ranked.slice(0, maxListedCounters).map(({ counter }) => counter) };
  }

  #isObsolete(
    key: string,
    { name, sites, judge }: OwnCounter,
    step: CountingStep,
    othersOf: (name: string) => readonly PlacedCounter[],
  ): boolean {
    const isRemoved = sites.length > 0 && !sites.some((site) => step.sites.has(site) || isDormant(site, step.sites));
    const count = isRemoved ? (this.#stepsWithoutSites.get(key) ?? 0) + 1 : 0;
    this.#stepsWithoutSites.set(key, count);
    const silentMs = step.nowMs - judge.countedAtMs;
    if (count >= removalSteps || silentMs > (judge.hasFinding ? unmeasuredAfterMs : forgottenAfterMs)) return true;
    // The router's pod has left this machine, and its successor sees good answers.
    const hasMoved = judge.hasFinding && silentMs > 4 * stepMs;
    return hasMoved && othersOf(name).some(({ state, atMs }) => state === 'usual' && atMs > judge.countedAtMs);
  }
}

/**
 * The name is the id of the finding, so an alarm keeps the name and the sites with which it began. A closed site may be no
 * entrance for a while, and keeps its counter too.
 */
function keepsSites(known: OwnCounter, present: Attribution, sites: KnownSites): boolean {
  return known.judge.hasFinding || (present.sites.length === 0 && known.sites.some((site) => isDormant(site, sites)));
}

function isDormant(site: string, sites: KnownSites): boolean {
  return sites.isClosed(site) || sites.isUnproven(site);
}
