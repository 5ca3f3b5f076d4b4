/** The past of one node: its values, its state at a moment, and its incidents. */
import type { ConditionInfo, HistorySeries, NodeSummary } from '@starling/contract';
import { conditionsKind } from '../../records/conditions.ts';
import { continueRecap, incrementKind } from '../format/increment.ts';
import { withCrashDate } from '../format/crash-date.ts';
import { datedCrashId, type Incident, type Recap, recapKind } from '../format/recap.ts';
import { type Restart, restartsKind } from '../../records/restarts.ts';
import { longKinds, type LongRecap, type LongSpan } from '../format/long-recap.ts';
import { recapDetailKind, withDetail } from '../format/recap-detail.ts';
import type { Now, StoredBundle } from '@starling/gossip';
import type { TimeRange } from '../../view/network-reader.ts';
import { decodeFrom } from '../../view/feature-records.ts';
import type { MetricRegistry } from '../../view/metric-registry.ts';
import type { NodeRecord } from '../../view/node-record.ts';
import type { FormerNode } from './former-nodes.ts';
import { isLongRange, type LongRecapReader, longValuesOf } from './long-past.ts';
import { measuredPeriods, sampledValues, valuesOf } from './node-past.ts';
import { absentAt, aliveAt } from './past-status.ts';
import type { SampledValues } from './recent-samples.ts';
import { type PastValues, resample, valueAt } from './resample.ts';

/** The recent samples of one node, by metric id. */
type Samples = ReadonlyMap<string, SampledValues>;

/** A period in which a node did not run; `untilMs` is null while the node is still down. */
type Outage = Pick<Incident, 'type' | 'sinceMs' | 'untilMs'>;

/**
 * A node's history stores one mean for each 30 seconds. A gap in the history can therefore be longer than the node's
 * recorded downtime, by up to this much.
 */
const gapToleranceMs = 60_000;
/**
 * A node's first recorded value can be dated up to this much before the node's start, because timestamps are inexact.
 */
const startToleranceMs = 1_000;

/** What this node knows about another node beyond that node's published history. */
interface OwnKnowledge {
  /** Reads the month and the year from local storage, because they are not always published. Only for the local node. */
  readonly ownLongRecap?: LongRecapReader | undefined;
  /** The recent values that the peers have handed on, by metric id. */
  readonly inherited?: ReadonlyMap<string, PastValues> | undefined;
  /** The Unix time at which this node last heard the previous run of the node. */
  readonly lastHeardMs?: number | undefined;
}

export class NodeHistory {
  readonly #node: NodeRecord;
  readonly #registry: MetricRegistry;
  readonly #ownLongRecap: LongRecapReader | undefined;
  readonly #inherited: ReadonlyMap<string, PastValues> | undefined;
  readonly #lastHeardMs: number | undefined;
  /**
   * Caches the node's decoded 24-hour history. An instance serves a single request, so the cache cannot become stale.
   */
  #recap: Recap | null | undefined;

  constructor(node: NodeRecord, registry: MetricRegistry, { ownLongRecap, inherited, lastHeardMs }: OwnKnowledge = {}) {
    this.#lastHeardMs = lastHeardMs;
    this.#inherited = inherited;
    this.#ownLongRecap = ownLongRecap;
    this.#node = node;
    this.#registry = registry;
  }

  /** Returns the node's history of these metrics. `recent` has its live values of the last minutes. */
  history(range: TimeRange, now: Now, metrics: ReadonlySet<string>, recent: Samples | undefined): HistorySeries[] {
    const past = this.#past(now, metrics, recent);
    if (isLongRange(range, now.wallMs))
      for (const [id, sources] of longValuesOf((span) => this.longRecap(span, now), metrics, this.recap(now)))
        past.set(id, [...(past.get(id) ?? []), ...sources]);
    return [...past].map(([metric, sources]) => ({
      ...{ node: this.#node.id, name: this.#node.name, metric },
      ...resample(range, sources),
    }));
  }

  /** Returns the sources of past values for each metric, finest resolution first. */
  #past(now: Now, metrics: ReadonlySet<string>, recent: Samples = new Map()): Map<string, PastValues[]> {
    const recap = this.recap(now);
    const published = recap === null ? new Map<string, PastValues[]>() : valuesOf(recap, metrics);
    const past = new Map<string, PastValues[]>();
    for (const id of metrics) {
      const samples = recent.get(id);
      const definition = this.#registry.definition(id);
      // Without the definition of an ended series, the totals of a counter would pass for values.
      const sources = [
        ...(samples === undefined || definition === undefined
          ? []
          : [sampledValues(samples, definition, now.wallMs - now.monotonicMs)]),
        ...[this.#inherited?.get(id) ?? []].flat(),
        ...(published.get(id) ?? []),
      ];
      if (sources.length > 0) past.set(id, sources);
    }
    return past;
  }

  /** Returns the node's state and values at a past Unix time, or null if it was not in the network yet. */
  at(atMs: number, now: Now, metrics: ReadonlySet<string>, recent: Samples | undefined): NodeSummary | null {
    const incidents = this.incidents(now);
    const outages = incidents.filter(({ type }) => type === 'stopped' || type === 'lost');
    const outage = outages
      .filter((one) => covers(one, atMs))
      .map((one) => afterLastSample(one, now, recent))
      .find((one) => covers(one, atMs));
    if (outage !== undefined) return this.#absentAt(atMs, outage, now);
    const recap = this.recap(now);
    const newestMs = now.wallMs - now.monotonicMs + this.#node.lastSeenAtMs;
    const periods = recap === null ? [] : measuredPeriods(recap);
    // A member without a history, such as a program, is known to have run since the oldest record of its present run.
    const { fromMs = Math.min(newestMs, this.#runSinceMs(now)) } = periods.pop() ?? {};
    // A node publishes its history only occasionally, so the history ends before the node's newest message. Assume that
    // the node was running between these two times.
    const period = [...periods, { fromMs, toMs: newestMs }].filter((one) => one.fromMs <= atMs).at(-1);
    if (period === undefined) return null;
    const values = [...this.#past(now, metrics, recent)].map(
      ([id, past]) => [id, valueAt(past, atMs) ?? null] as const,
    );
    const isInGap = atMs > period.toMs && period.toMs < newestMs && values.every(([, value]) => value === null);
    // If the node has no values at this time, treat it as down, even if its history lists no outage. The history keeps
    // only the newest incidents, so the outage may have been dropped.
    if (isInGap && !outages.some((one) => covers(one, atMs, gapToleranceMs)))
      return this.#absentAt(atMs, { type: 'lost', sinceMs: period.toMs, untilMs: atMs }, now);
    const conditions = incidents.flatMap((incident) => conditionAt(incident, atMs) ?? []);
    return {
      ...aliveAt(this.#node, atMs, period.fromMs),
      ...(conditions.length > 0 && { conditions }),
      values: Object.fromEntries(values),
    };
  }

  #runSinceMs(now: Now): number {
    return now.wallMs - now.monotonicMs + this.#node.runSinceMs;
  }

  #absentAt(atMs: number, outage: Outage, now: Now): NodeSummary {
    // Use the node's current reason for being absent, such as an expired certificate, only if the outage has not ended.
    // An earlier outage may have had another reason.
    const reason = outage.untilMs === null ? this.#node.status(now, null).stopReason : undefined;
    return absentAt(this.#node, atMs, outage, reason);
  }

  /** Returns what remains of the node if it is forgotten now. */
  outline(now: Now): FormerNode {
    const { id, name, version, labels, incarnation, isRetired, stateSinceMs } = this.#node;
    const whole = (atMs: number): number => Math.max(0, Math.round(atMs));
    const outages = this.incidents(now).flatMap(({ type, sinceMs, untilMs }) =>
      type === 'stopped' || type === 'lost'
        ? { type, sinceMs: whole(sinceMs), untilMs: whole(untilMs ?? now.wallMs) }
        : [],
    );
    const recap = this.recap(now);
    const startsMs = [
      now.wallMs - now.monotonicMs + stateSinceMs,
      this.#runSinceMs(now),
      ...outages.map(({ sinceMs }) => sinceMs),
      ...(recap === null ? [] : measuredPeriods(recap)).map(({ fromMs }) => fromMs),
    ];
    const fromMs = whole(Math.min(...startsMs));
    return { id, name, version, labels, incarnation, isRetired, fromMs, forgottenAtMs: whole(now.wallMs), outages };
  }

  /** Returns the node's incidents of the last week, with times on the local clock. */
  incidents(now: Now): Incident[] {
    const stored = this.#node.storedWith(conditionsKind.number);
    const differenceMs = stored === undefined ? 0 : clockDifference(stored, now);
    const changedMs = (stored?.bundle.timeMs ?? 0) + differenceMs;
    const open = new Map(this.#node.conditions.map((condition) => [condition.id, condition]));
    const incidents = (this.recap(now)?.incidents ?? []).map((incident) => {
      // A node that has crashed publishes its history before it has asked its peers for the time of the crash.
      if (incident.type === 'lost' && incident.id !== datedCrashId) return withCrashDate(incident, this.#lastHeardMs);
      // If the published history shows an alert as firing but the node's newer list of alerts lacks it, the alert has
      // ended.
      if (incident.untilMs !== null || stored === undefined || open.delete(incident.id)) return incident;
      return { ...incident, untilMs: Math.max(incident.sinceMs, changedMs) };
    });
    for (const { id, severity, sinceMs, text } of open.values())
      incidents.push({ type: severity, sinceMs: sinceMs + differenceMs, untilMs: null, id, text });
    if (this.#node.state === 'failed' || this.#node.state === 'left') {
      const sinceMs = now.wallMs - now.monotonicMs + this.#node.lastSeenAtMs;
      incidents.push({
        type: this.#node.state === 'left' ? 'stopped' : 'lost',
        sinceMs,
        untilMs: null,
        id: '',
        text: '',
      });
    }
    // Drop incidents dated in the future. They were recorded before their node's clock was set back.
    const isPast = (atMs: number): boolean => isTime(atMs) && atMs <= now.wallMs + gapToleranceMs;
    return incidents.filter(({ sinceMs, untilMs }) => isPast(sinceMs) && isPast(untilMs ?? 0));
  }

  /** Returns when one of the node's firing alerts began, by the local clock, even if that node's clock is wrong. */
  conditionStartMs(id: string, now: Now): number | undefined {
    const stored = this.#node.storedWith(conditionsKind.number);
    const condition = this.#node.conditions.find((candidate) => candidate.id === id);
    return stored && condition && condition.sinceMs + clockDifference(stored, now);
  }

  /** Returns the node's restarts, with times on the local clock. */
  restarts(now: Now): Restart[] {
    const stored = this.#node.storedWith(restartsKind.number);
    const differenceMs = stored === undefined ? 0 : clockDifference(stored, now);
    const restarts = this.#node.records.read(restartsKind) ?? [];
    return restarts.map((restart) => ({ ...restart, atMs: restart.atMs + differenceMs }));
  }

  /** Returns the node's published history, with times converted to the local clock by the age of the record. */
  recap(now: Now): Recap | null {
    return (this.#recap ??= this.#decodeRecap(now));
  }

  /** Returns the node's month or year of history, with times converted to the local clock. */
  longRecap(span: LongSpan, now: Now): LongRecap | null {
    if (this.#ownLongRecap !== undefined) return this.#ownLongRecap(span);
    const stored = this.#node.storedWith(longKinds[span].number);
    const recap = stored === undefined ? null : decodeFrom(stored.bundle, longKinds[span]);
    if (stored === undefined || recap === null) return null;
    const endMs = recap.endMs + clockDifference(stored, now);
    return isTime(endMs) ? { ...recap, endMs } : null;
  }

  #decodeRecap(now: Now): Recap | null {
    const stored = this.#node.storedWith(recapKind.number);
    const linear = stored === undefined ? null : decodeFrom(stored.bundle, recapKind);
    if (stored === undefined || linear === null) return null;
    const detail = this.#node.storedWith(recapDetailKind.number);
    const recap = withDetail(linear, detail === undefined ? null : decodeFrom(detail.bundle, recapDetailKind));
    const differenceMs = clockDifference(stored, now);
    const incidents = (recap.incidents ?? []).map((incident) => ({
      ...incident,
      sinceMs: incident.sinceMs + differenceMs,
      untilMs: incident.untilMs === null ? null : incident.untilMs + differenceMs,
    }));
    const newer = this.#node.storedWith(incrementKind.number);
    const continued = newer && continueRecap(recap, decodeFrom(newer.bundle, incrementKind));
    const endMs = newer && continued ? continued.endMs + clockDifference(newer, now) : recap.endMs + differenceMs;
    return isTime(endMs) ? { ...(continued ?? recap), endMs, incidents } : null;
  }
}

/**
 * Returns how far the local clock is ahead of the clock of the node that wrote a message. The message's age, which
 * gossip tracks, gives its creation time by the local clock. That time is compared with the message's timestamp.
 */
function clockDifference({ bundle, createdAtMs }: StoredBundle, { wallMs, monotonicMs }: Now): number {
  return Math.round(wallMs - monotonicMs + createdAtMs - bundle.timeMs);
}

/** The largest accepted timestamp: the limit of `Date`, less a day's margin. Another node could send any value. */
const maxTimeMs = 8.64e15 - 8.64e7;

function isTime(milliseconds: number): boolean {
  return Math.abs(milliseconds) <= maxTimeMs;
}

function covers({ sinceMs, untilMs }: Outage, atMs: number, marginMs = 0): boolean {
  return sinceMs - marginMs <= atMs && (untilMs === null || atMs < untilMs + marginMs);
}

/**
 * A node does not know exactly when it crashed. It reports the time at which it last saved its state, which is too
 * early. So move the start of the outage forward to the last measurement that was received from the node.
 */
function afterLastSample(outage: Outage, now: Now, recent: Samples = new Map()): Outage {
  if (outage.type !== 'lost' || outage.untilMs === null) return outage;
  const offsetMs = now.wallMs - now.monotonicMs;
  const startMs = outage.untilMs - startToleranceMs - offsetMs;
  const lastMs = [...recent.values()].flatMap(({ timesMs }) => timesMs.filter((atMs) => atMs < startMs).slice(-1));
  return { ...outage, sinceMs: Math.max(outage.sinceMs, Math.max(...lastMs) + offsetMs) };
}

/**
 * Returns the incident as an alert if the incident is a warning or critical alert that was firing at `atMs`. Otherwise
 * returns null. The result has no measured value, because incidents do not store it.
 */
function conditionAt(incident: Incident, atMs: number): ConditionInfo | null {
  const { type, sinceMs, id, text } = incident;
  if (!covers(incident, atMs) || (type !== 'warning' && type !== 'critical')) return null;
  return { id, severity: type, since: new Date(sinceMs).toISOString(), text };
}
