/**
 * Tells unusual waits from usual ones. Blocking reads, long polls and one-way streams wait while all is well, so each edge
 * is compared with its own samples of the last two hours (usual-waits.ts).
 */
import { groupBy } from '@starling/contract';
import type { Wait } from '../common/service-reports.ts';
import type { Connection } from './sockets.ts';
import { type EdgeEnd, edgeKeyOf, type Load, type Reading, UsualWaits } from './usual-waits.ts';

export type UnusualWait = EdgeEnd & Wait;

export interface SampleContext {
  /** The present Unix time. */
  readonly nowMs: number;
  /** True if the sample may enter the baseline. */
  readonly isRegular: boolean;
  readonly isExamined: (unit: string) => boolean;
  /** Returns the Unix time at which a present or recent symptom above a unit began, or null if there is no such symptom. */
  readonly symptomAtMsOf: (unit: string) => number | null;
  /** Returns true if the client is known to use the port regularly. */
  readonly isKnownEdge: (end: EdgeEnd) => boolean;
  /** Returns true if the server is a member, whose own report shows whether it still keeps its clients waiting. */
  readonly isMember: (end: EdgeEnd) => boolean;
}

interface Episode {
  readonly end: EdgeEnd;
  readonly sinceMs: number;
  /** True if the edge was in regular use, and never slow, when the episode began. */
  readonly wasPrompt: boolean;
  /** Whether the unit was below a symptom during the episode, and whether the unit still is. */
  symptom: 'none' | 'open' | 'ended';
  longestMs: number;
  sightings: number;
  misses: number;
  seenAtMs: number;
  /** When the edge last had an answer, or else when the episode was first seen. */
  answeredAtMs: number;
  waitingIds: ReadonlySet<string>;
  /** The number of waiting connections that have been closed since `answeredAtMs`. */
  abandoned: number;
}

const slowMs = 1_000;
const maxEdges = 256;
/** Timeouts empty an edge now and then, so an episode ends only after this many samples without an unusual wait. */
const maxMisses = 4;
/** A client with few requests shows no wait in many samples, so it stays stuck at an outside server until `calmMs`. */
const stuck = { afterMs: 45_000, waitMs: 4_000, abandoned: 2, calmMs: 180_000 } as const;

export class WaitJudge {
  /** True while the samples of a fault leave the usual waits of an edge unknown. Every sample then enters the baseline. */
  isRelearning = false;
  readonly #usual: UsualWaits;
  readonly #episodes = new Map<string, Episode>();

  constructor(usual = new UsualWaits()) {
    this.#usual = usual;
  }

  get sampleCount(): number {
    return this.#usual.sampleCount;
  }

  /** Returns true if the usual waits of a unit were known at a Unix time. */
  hadBaselineAt(unit: string, timeMs: number): boolean {
    return this.#usual.wasKnownAt(unit, timeMs);
  }

  /** True if a client may be about to get stuck, or if the waits of an outage are ending. Only frequent samples show that. */
  get needsFollowUp(): boolean {
    return [...this.#episodes.values()].some(({ wasPrompt, symptom }) => wasPrompt || symptom === 'ended');
  }

  /** The units at which the latest sample has shown an unusual wait, whether or not an earlier sample agrees. */
  get unitsWithUnusualWait(): string[] {
    return [...this.#episodes.values()].flatMap(({ misses, end }) => (misses === 0 ? end.unit : []));
  }

  /** Returns true if a connection to a unit waits in most samples, as the connection of a worker to its queue does. */
  hasStandingWait(unit: string, nowMs: number): boolean {
    return [...this.#usual.serverKeysOf(unit)].some((key) => (this.#usual.loadOf(key, nowMs)?.waiting ?? 0) > 0);
  }

  /** Forgets the unusual waits, and keeps the baseline. */
  endEpisodes(): void {
    this.#episodes.clear();
  }

  /** Takes a sample, and returns the waits that have been unusual in at least two samples. */
  update(connections: readonly Connection[], context: SampleContext): UnusualWait[] {
    const { nowMs, isRegular, symptomAtMsOf } = context;
    const edges = groupBy(connections, edgeKeyOf);
    this.#usual.forgetFaults(symptomAtMsOf, nowMs);
    for (const [key, episode] of this.#episodes) {
      if (isOfEarlierSymptom(episode, context)) this.#episodes.delete(key);
      else episode.misses++;
    }
    const readings = this.#judgeEdges(edges, context);
    if (isRegular || this.isRelearning) this.#usual.add(readings, nowMs);
    this.#usual.forgetFaults(symptomAtMsOf, nowMs);
    this.isRelearning = this.#usual.isIncomplete;
    for (const [key, episode] of this.#episodes) {
      followAnswers(episode, edges.get(key) ?? [], nowMs);
      if (context.isExamined(episode.end.unit)) episode.symptom = 'open';
      else if (episode.symptom === 'open') episode.symptom = 'ended';
      if (isOver(episode, context)) this.#episodes.delete(key);
    }
    return [...this.#episodes.values()]
      .filter(({ sightings }) => sightings >= 2)
      .map((episode) => ({
        ...episode.end,
        sinceMs: episode.sinceMs,
        longestMs: episode.longestMs,
        isStuck: isStuck(episode),
      }));
  }

  /** Begins or continues an episode for each edge with an unusual wait, and returns the loads of all edges. */
  #judgeEdges(edges: ReadonlyMap<string, Connection[]>, context: SampleContext): Map<string, Reading> {
    const { nowMs, isExamined, isKnownEdge } = context;
    const readings = new Map<string, Reading>();
    // The examined units come first, so that the limit of edges never cuts off their waits.
    const rankOf = ([, [first]]: [string, Connection[]]): number => Number(!isExamined(first?.unit ?? ''));
    for (const [key, members] of [...edges].sort((a, b) => rankOf(a) - rankOf(b))) {
      const [first] = members;
      const waitsMs = members.flatMap(({ waitMs }) => waitMs ?? []);
      if (first === undefined || waitsMs.length === 0 || readings.size >= maxEdges) continue;
      const end = { unit: first.unit, side: first.side, port: first.port };
      const load = loadOf(waitsMs);
      readings.set(key, { end, load });
      const usual = this.#usual.loadOf(key, nowMs);
      if (usual === null || !isUnusual(waitsMs, usual)) continue;
      const episode = this.#episodes.get(key) ?? {
        end,
        sinceMs: nowMs - load.longestMs,
        wasPrompt: end.side === 'client' && usual.waiting + usual.slow === 0 && isKnownEdge(end),
        symptom: 'none',
        longestMs: 0,
        sightings: 0,
        misses: 0,
        seenAtMs: nowMs,
        answeredAtMs: nowMs,
        waitingIds: new Set(),
        abandoned: 0,
      };
      this.#episodes.set(key, episode);
      episode.longestMs = Math.max(episode.longestMs, load.longestMs);
      episode.sightings++;
      episode.misses = 0;
      episode.seenAtMs = nowMs;
    }
    return readings;
  }
}

/** Returns true if an edge has been calm between the last wait of an episode and a later symptom. */
function isOfEarlierSymptom(episode: Episode, { symptomAtMsOf }: SampleContext): boolean {
  return episode.misses > 0 && !isStuck(episode) && (symptomAtMsOf(episode.end.unit) ?? 0) > episode.seenAtMs;
}

/** After its symptom has ended, an episode ends with the first calm sample, so that the next outage gets its own start. */
function isOver(episode: Episode, { nowMs, isMember }: SampleContext): boolean {
  const isHeld = isStuck(episode) && nowMs - episode.seenAtMs < stuck.calmMs && !isMember(episode.end);
  return !isHeld && episode.misses >= (episode.symptom === 'ended' ? 1 : maxMisses);
}

function isStuck({ wasPrompt, abandoned, longestMs, seenAtMs, answeredAtMs }: Episode): boolean {
  return (
    wasPrompt && abandoned >= stuck.abandoned && longestMs >= stuck.waitMs && seenAtMs - answeredAtMs >= stuck.afterMs
  );
}

function loadOf(waitsMs: readonly number[]): Load {
  return {
    waiting: waitsMs.length,
    slow: waitsMs.filter((waitMs) => waitMs >= slowMs).length,
    longestMs: waitsMs.reduce((a, b) => Math.max(a, b), 0),
  };
}

/**
 * The connections that always wait may wait for any time, as a worker does while its queue is empty. For the other
 * connections, a wait is unusual if it is three times as long as ever, or if twice as many connections as ever are slow.
 */
function isUnusual(waitsMs: readonly number[], usual: Load): boolean {
  const countFrom = (limitMs: number): number => waitsMs.filter((waitMs) => waitMs >= limitMs).length;
  return (
    countFrom(Math.max(slowMs, 3 * usual.longestMs)) > usual.waiting ||
    countFrom(slowMs) > 2 * usual.slow + usual.waiting
  );
}

/** Counts the connections on which the client has given up since the server's last answer. */
function followAnswers(episode: Episode, connections: readonly Connection[], nowMs: number): void {
  const open = new Set(connections.map(({ id }) => id));
  episode.abandoned += [...episode.waitingIds].filter((id) => !open.has(id)).length;
  episode.waitingIds = new Set(connections.flatMap(({ id, waitMs }) => ((waitMs ?? 0) >= slowMs ? id : [])));
  // The data before a request that still waits may be a mere handshake, so only the other connections count.
  const latestAnswerMs = connections.reduce(
    (latest, { waitMs, answeredMs }) => (waitMs === null ? Math.max(latest, nowMs - answeredMs) : latest),
    0,
  );
  if (latestAnswerMs <= episode.answeredAtMs) return;
  episode.answeredAtMs = latestAnswerMs;
  episode.abandoned = 0;
}
