/** The series of the services that this node stores, whether their replicas are scraped or are programs on the library. */
import { applicationSource, type RankedReading } from '@starling/telemetry/machine';
import type { SeriesReading } from '@starling/telemetry/records';
import {
  type CombinedSeries,
  combineSamples,
  heldMs,
  type ReplicaSample,
  type ReplicaSeries,
} from './combined-series.ts';
import type { Scrape } from './replica.ts';
import { scrapeIntervalMs } from './rising-total.ts';
import { cutMarkOf, isMachineName } from './series-names.ts';
import type { Period } from './stated-total.ts';
import type { Obstacle, Target } from './target.ts';
import { familyOf, surplusFamilies } from './whole-metrics.ts';

const limits = { seriesOfOne: 500, seriesOfAll: 5_000, markedNames: 64, markedNameLength: 400 } as const;
/** A container without a health check counts as ready at once, so its program gets this time to start. */
const startupMs = 2 * 60_000;

/** Shares the room between the applications. */
export class Services {
  readonly #byService = new Map<string, Application>();
  /** The monotonic time of the recorder's last measurement. */
  #recordedAtMs = Number.NEGATIVE_INFINITY;
  /** The monotonic time of the last readings for the rules. */
  #readAtMs = Number.NEGATIVE_INFINITY;
  #isFirstRound = true;

  /** The obstacle of each application that has one, by service. */
  get obstacles(): ReadonlyMap<string, Obstacle> {
    return new Map([...this.#byService].flatMap(([service, { obstacle }]) => (obstacle ? [[service, obstacle]] : [])));
  }

  /** Returns the applications that need the results of this round, including those whose last replica has just left. */
  beginRound(services: readonly string[], nowMs: number): { application: Application; share: number }[] {
    const isOlder = this.#isFirstRound;
    this.#isFirstRound = false;
    for (const service of services)
      this.#byService.getOrInsertComputed(service, () => new Application(service, isOlder)).seenAtMs = nowMs;
    for (const [service, { seenAtMs }] of this.#byService)
      if (nowMs - seenAtMs > heldMs) this.#byService.delete(service);
    const share = Math.floor(limits.seriesOfAll / Math.max(1, services.length));
    return Array.from(this.#byService.values(), (application) => ({ application, share }));
  }

  /** Returns the series for the recorder. */
  series(nowMs: number): SeriesReading[] {
    const sinceMs = this.#recordedAtMs;
    this.#recordedAtMs = nowMs;
    return [...this.#byService.values()].flatMap((application) => {
      const { stored, source, state, cutMetrics, olderSeries, interruptedUntilMs, risesUntilMs } = application;
      const isInterrupted = sinceMs < interruptedUntilMs;
      const readings = stored.flatMap((one) => {
        const { metric } = one;
        // The counters of an application that has left stay until the recorder has their last increase.
        if (state === 'left' && (metric.type === 'gauge' || sinceMs >= risesUntilMs)) return [];
        const readAtMs = one.statedAtMs ?? (state === 'left' ? Math.min(nowMs, risesUntilMs) : nowMs);
        const value = state === 'known' || state === 'left' ? one.read('recorder', nowMs) : undefined;
        const isCut = cutMetrics.has(metric.name);
        return { metric, value, readAtMs, source, isCut, isInterrupted, isOlderThanNode: olderSeries.has(one) };
      });
      return [...readings, ...marksOf(application)];
    });
  }

  /** Returns the series for the rules. An unknown value with a reason keeps a condition, and raises no `no-data`. */
  readings(nowMs: number): RankedReading[] {
    const sinceMs = this.#readAtMs;
    this.#readAtMs = nowMs;
    return [...this.#byService.values()].flatMap(({ series, source, state, lostReplicas, interruptedUntilMs }) => {
      const isInterrupted = sinceMs < interruptedUntilMs;
      const sources = [source];
      return series
        .flatMap(({ replicas }) => replicas)
        .map((one): RankedReading => {
          const { metric, replica } = one;
          const value = state === 'known' ? one.read('rules', nowMs) : undefined;
          const isLost = state === 'lost' || lostReplicas.has(replica);
          const reason = value === undefined && !isLost ? 'the application gives no value at present' : undefined;
          return { metric, value, reason, sources, replica, isInterrupted, rank: 'application' };
        });
    });
  }
}

/**
 * `left`: no replica is on this machine. `lost`: a ready replica has failed for longer than any deployment, and no other
 * replica gives values. `unknown`: no replica gave values in the last round, for another reason.
 */
type ApplicationState = 'known' | 'unknown' | 'left' | 'lost';

export interface ReplicaState {
  readonly hasAnswered: boolean;
  /** The monotonic time since which every request has failed although the replica was ready, or null. */
  failingSinceMs: number | null;
  /** True if the last round gave no page of this replica. */
  hasMissedRound: boolean;
}

/** What one round has got of one replica. */
export interface Result extends Scrape {
  readonly target: Pick<Target, 'id' | 'name' | 'isReady'> & { readonly isRunning: boolean };
  readonly replica: ReplicaState;
  /** Set if the replica states the time of its totals. */
  readonly period?: Period;
  /** True if the replica has stopped, and has stated all its events. */
  readonly hasLastTotals?: boolean;
}

export class Application {
  readonly service: string;
  readonly source: string;
  series: readonly CombinedSeries[] = [];
  /** The series of the replicas that the recorder gets. */
  stored: readonly ReplicaSeries[] = [];
  /** The series that the node has found when it first looked. */
  olderSeries: ReadonlySet<ReplicaSeries> = new Set();
  /** The names of the ready replicas that have failed for longer than any deployment. */
  lostReplicas: ReadonlySet<string> = new Set();
  /** The names of the metrics of which some or all series are left out. */
  cutMetrics: ReadonlySet<string> = new Set();
  obstacle: Obstacle | null = null;
  state: ApplicationState = 'unknown';
  seenAtMs = 0;
  /** The monotonic time until which the rates are too low, because a replica has started or ended. */
  interruptedUntilMs = Number.NEGATIVE_INFINITY;
  /** The monotonic time until which the totals rise by the increases of the last pages. */
  risesUntilMs = Number.NEGATIVE_INFINITY;
  /** The ids of the replicas whose counters the last round has followed; null until an older application answers. */
  #followedIds: string | null;
  #isFirstRoundOfNode: boolean;

  /** @param isOlder true if the application has run before the node started */
  constructor(service: string, isOlder: boolean) {
    this.#followedIds = isOlder ? null : '';
    this.#isFirstRoundOfNode = isOlder;
    this.service = service;
    this.source = applicationSource(service);
  }

  /**
   * @param results the results of one round, oldest replica first
   * @param share the number of series that this application may store, for all its replicas together
   */
  take(results: readonly Result[], share: number, nowMs: number): void {
    for (const { replica, samples, obstacle, target } of results) {
      const isFailing = samples === null && obstacle !== null && target.isReady;
      replica.failingSinceMs = isFailing ? (replica.failingSinceMs ?? nowMs) : null;
      replica.hasMissedRound = samples === null;
    }
    this.lostReplicas = namesOf(results.filter(({ replica }) => failedMs(replica, nowMs) >= heldMs));
    this.state = stateOf(results, this.lostReplicas);
    if (this.state === 'left') for (const one of this.series.flatMap(({ replicas }) => replicas)) one.end();
    this.#noteInterruption(results, nowMs);
    const obstacles = results.flatMap(({ obstacle, replica }) =>
      obstacle?.reason === 'app-metrics-unreadable' && failedMs(replica, nowMs) < startupMs ? [] : (obstacle ?? []),
    );
    if (results.some(({ samples }) => samples !== null)) obstacles.push(...this.#takeSamples(results, share, nowMs));
    if (this.#isFirstRoundOfNode) this.olderSeries = new Set(this.stored);
    this.#isFirstRoundOfNode = false;
    // A name that is still absent is harmless, and must not hide another obstacle.
    this.obstacle = obstacles.find(({ reason }) => reason !== 'app-metrics-absent') ?? obstacles[0] ?? null;
  }

  /** The events before the first page of a process, and after its last page, are not counted. */
  #noteInterruption(results: readonly Result[], nowMs: number): void {
    const followed = results.filter(({ replica, target }) => replica.hasAnswered && target.isRunning);
    if (this.#followedIds === null && followed.length === 0) return;
    const ids = followed.map(({ target }) => target.id).join();
    const hasChanged = ids !== (this.#followedIds ?? ids) || results.some(({ lacksEvents }) => lacksEvents === true);
    // The total rises by the increases of this round during the next interval.
    if (hasChanged) this.interruptedUntilMs = nowMs + scrapeIntervalMs;
    this.#followedIds = ids;
  }

  #takeSamples(results: readonly Result[], share: number, nowMs: number): Obstacle[] {
    // During a rollout, the new pod starts beside the old pod. The gauges of a pod that is not ready tell nothing yet.
    const hasReady = results.some(({ samples, target }) => samples !== null && target.isReady);
    const counted = results.flatMap(({ samples, target }): ReplicaSample[] =>
      (samples ?? [])
        .filter(({ metric }) => target.isReady || !hasReady || metric.type === 'counter')
        .map((sample) => ({ ...sample, replica: target.name })),
    );
    const answered = namesOf(results.filter(({ samples }) => samples !== null));
    const failing = namesOf(results.filter(({ replica }) => replica.failingSinceMs !== null));
    const periods = new Map(results.flatMap(({ target, period }) => (period ? [[target.name, period]] : [])));
    const round = { samples: counted, answered, failing, periods, atMs: nowMs };
    const { series, surplus } = combineSamples(this.series, round, share);
    this.series = series;
    this.risesUntilMs = results.every(({ hasLastTotals }) => hasLastTotals) ? nowMs : nowMs + scrapeIntervalMs;
    // The rules get all metrics that fit into the share, although the store has less room for one application.
    const room = Math.min(limits.seriesOfOne, share);
    const beyondRoom = surplus.union(
      surplusFamilies(
        series.filter(({ seenAtMs }) => seenAtMs === nowMs),
        room,
      ),
    );
    const leftOut = beyondRoom.union(this.#chooseStored(beyondRoom, share, nowMs));
    const unstored = counted.flatMap(({ metric }) => (leftOut.has(familyOf(metric)) ? metric.name : []));
    // A replica that has never answered has no series whose unknown values would mark a chart.
    const lacksReplica = results.some(({ replica }) => !replica.hasAnswered && failedMs(replica, nowMs) >= startupMs);
    const cutByPages = lacksReplica
      ? series.map(({ metric }) => metric.name)
      : results.flatMap((result) => result.cutMetrics ?? []);
    this.cutMetrics = new Set([...unstored, ...cutByPages]);
    return describeCut(beyondRoom.size > 0 ? room : share, [...leftOut]);
  }

  /** Returns the metrics that fit for one replica, but not for all replicas together. */
  #chooseStored(surplus: ReadonlySet<string>, share: number, nowMs: number): ReadonlySet<string> {
    const whole = this.series
      .filter(({ metric, isAbsent }) => !isAbsent && !surplus.has(familyOf(metric)))
      .slice(0, limits.seriesOfOne);
    const sampled = whole.flatMap(({ seenAtMs, replicas }) => (seenAtMs === nowMs ? replicas : []));
    const beyondShare = surplusFamilies(sampled, share);
    // The counters at rest come last, and no sum lacks them.
    this.stored = whole
      .flatMap(({ metric, replicas }) => (beyondShare.has(familyOf(metric)) ? [] : replicas))
      .slice(0, share);
    // If the recorder later began such a counter at zero, it would take all events until then for one step.
    const unstored = new Set(this.series.flatMap(({ replicas }) => replicas)).difference(new Set(this.stored));
    for (const one of unstored) one.read('recorder', nowMs);
    return beyondShare;
  }
}

function marksOf({ cutMetrics, stored, source, state }: Application): SeriesReading[] {
  if (cutMetrics.size === 0 || state === 'left') return [];
  return [...cutMetrics.difference(new Set(stored.map(({ metric }) => metric.name)))]
    .filter((name) => name.length <= limits.markedNameLength && !isMachineName(name))
    .slice(0, limits.markedNames)
    .map((name) => cutMarkOf(name, source));
}

function describeCut(keptSeries: number, cutMetrics: readonly string[]): Obstacle[] {
  const [name] = cutMetrics;
  if (name === undefined) return [];
  const others = cutMetrics.length > 1 ? ` and ${cutMetrics.length - 1} more` : '';
  return [
    {
      reason: 'app-metrics-limit',
      text: `only ${keptSeries} of its series are kept, which leaves out ${name}${others}`,
    },
  ];
}

function namesOf(results: readonly Result[]): Set<string> {
  return new Set(results.map(({ target }) => target.name));
}

/** Returns -1 for a replica that is not failing. */
function failedMs({ failingSinceMs }: ReplicaState, nowMs: number): number {
  return failingSinceMs === null ? -1 : nowMs - failingSinceMs;
}

function stateOf(results: readonly Result[], lostReplicas: ReadonlySet<string>): ApplicationState {
  if (results.every(({ target }) => !target.isRunning)) return 'left';
  if (results.some(({ samples }) => samples !== null)) return 'known';
  return lostReplicas.size > 0 ? 'lost' : 'unknown';
}
