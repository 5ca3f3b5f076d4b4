/** Answers queries about the past of the network, from the history that each node has published about itself. */
import {
  type HistorySeries,
  mainMetrics,
  type NodeSummary,
  qualifiedNameOf,
  selectMetrics,
  type TimelineEvent,
} from '@starling/contract';
import type { Incident } from '../format/recap.ts';
import type { NodeId, Now } from '@starling/gossip';
import { flatMapInSlices } from '@starling/runtime';
import type { EventSelection, HistorySelection, IncidentMapper, TimeRange } from '../../view/network-reader.ts';
import type { NodeRecord } from '../../view/node-record.ts';
import type { NodeTable } from '../../view/node-table.ts';
import { type FormerNode, FormerNodes, maxFormerNodes } from './former-nodes.ts';
import { isLongRange, longMetricsOf, type LongRecapReader } from './long-past.ts';
import { forgettingEvent, isDuringOutage, isNearOutage, lifecycleEvents } from './lifecycle-events.ts';
import { NodeHistory } from './node-history.ts';
import { sampledValues } from './node-past.ts';
import { rangeOfCopy, type RecentCopy, valuesInCopies } from './recent-copy.ts';
import { RecentSamples } from './recent-samples.ts';
import { maxCalmGapMs, type PastValues, resample, valueAt } from './resample.ts';

/**
 * To find a metric's value at a past moment, look at most this many publishing intervals further back. A running node
 * publishes each of its metrics at least once in so many intervals.
 */
const sampleMargin = 12;

/** Maximum number of events in one response. The newest events are kept. */
const maxEvents = 5_000;

/** A copy for a peer says of this many restarted or absent nodes when they were last heard. */
const maxLastHeard = 1_000;

/** Neither the incident log nor a published history has these events. Only this node's stream has them. */
const unrecordedTypes: ReadonlySet<TimelineEvent['type']> = new Set([
  'forgotten',
  'absence',
  'refused',
  'certificate',
  'peer-up',
  'peer-down',
]);

export type SharedPast = Pick<NetworkPast, 'former' | 'onStop' | 'recentCopy' | 'inherit'>;

export class NetworkPast {
  readonly recent = new RecentSamples();
  readonly former = new FormerNodes();
  /** Reads this machine's own month and year of history; undefined until the history feature has started. */
  ownLongRecap: LongRecapReader | undefined;
  readonly #table: NodeTable;
  /** The recent values that the peers have handed on, by node and metric. */
  #inherited: ReadonlyMap<NodeId, ReadonlyMap<string, PastValues>> = new Map();
  /** This node has no recent values from before this time of the monotonic clock. */
  #knownSinceMs: number;
  /** When this node last heard the previous run of each node that has restarted, on the monotonic clock. */
  readonly #lastHeardMs = new Map<NodeId, number>();

  constructor(table: NodeTable) {
    this.#table = table;
    this.#knownSinceMs = table.options.clock.now().monotonicMs;
  }

  /** Call it before the first record of a node's new run is merged. `ageMs` is the age of that record. */
  onRestart(node: NodeRecord, ageMs: number, now: Now): void {
    const endMs = node.endOfRunMs(now.monotonicMs - ageMs);
    this.#lastHeardMs.delete(node.id);
    this.#lastHeardMs.set(node.id, endMs);
    if (node.hasPublishedHistory) return;
    // Only the other members can remember the earlier runs of a member that publishes no history.
    const untilMs = Math.max(0, Math.round(now.wallMs - ageMs));
    const sinceMs = Math.max(0, Math.min(untilMs, Math.round(now.wallMs - now.monotonicMs + endMs)));
    const outage = { type: node.state === 'left' ? 'stopped' : 'lost', sinceMs, untilMs } as const;
    const outline = this.#historyOf(node).outline(now);
    const outages = node.state === 'alive' ? [] : [outage];
    this.former.append({ ...outline, forgottenAtMs: untilMs, wasStillMember: true, outages }, now.wallMs);
  }

  /** Keeps the outlines of the members that publish no history, because such a member may be gone at the next start. */
  onStop(now: Now): void {
    const { nodes, options } = this.#table;
    const members = nodes.values().filter(({ id, hasPublishedHistory }) => !hasPublishedHistory && id !== options.self);
    for (const node of members.filter(({ id }) => !this.former.forgottenOutlineOf(id)).take(maxFormerNodes))
      this.former.append({ ...this.#historyOf(node).outline(now), wasStillMember: true }, now.wallMs);
  }

  /** Call it before the node is deleted from the table. */
  onForgotten(node: NodeRecord, isRevoked: boolean, now: Now): void {
    this.#lastHeardMs.delete(node.id);
    if (!this.former.hasRoomAt(now.wallMs)) return;
    // The old records of a forgotten node can return for a moment, and must not prolong its membership.
    if ((this.former.forgottenOutlineOf(node.id)?.incarnation ?? -1) >= node.incarnation) return;
    this.former.append({ ...this.#historyOf(node).outline(now), ...(isRevoked && { isRevoked }) }, now.wallMs);
  }

  /** @param errorMs how far the clock of this node is ahead of most clocks */
  async recentCopy(errorMs: number): Promise<RecentCopy> {
    const { nodes, metrics: registry, options } = this.#table;
    const now = options.clock.now();
    const offsetMs = now.wallMs - now.monotonicMs;
    const knownMs = now.monotonicMs - this.#knownSinceMs;
    const range = rangeOfCopy(now.wallMs - errorMs, knownMs, nodes.size);
    const ownRange = { ...range, fromMs: range.fromMs + errorMs };
    const ids = range.steps === 0 ? [] : [...nodes.keys()];
    const recent =
      ids.length === 0 ? undefined : await this.recent.read(ownRange.fromMs - offsetMs, new Set(mainMetrics));
    const meansOf = (id: NodeId): Record<string, (number | null)[]> => {
      const lists = [...(recent?.get(id) ?? [])].map(([metric, samples]) => {
        const own = sampledValues(samples, registry.definition(metric), offsetMs);
        return [metric, resample(ownRange, [own, this.#inherited.get(id)?.get(metric) ?? []].flat()).means] as const;
      });
      return Object.fromEntries(lists);
    };
    // A node can ask before the first record of its new run has arrived here, and must not get the date of an earlier crash.
    const absent = [...nodes.values()].filter(({ state }) => state === 'suspect' || state === 'failed');
    const heard = [
      ...this.former.forgotten.flatMap((outline) =>
        outline.isRetired ? [] : [[outline.id, lastHeardMsOf(outline)] as const],
      ),
      ...[...this.#lastHeardMs].map(([id, atMs]) => [id, atMs + offsetMs] as const),
      ...absent.map(({ id, lastSeenAtMs }) => [id, lastSeenAtMs + offsetMs] as const),
    ]
      .slice(-maxLastHeard)
      .map(([id, atMs]) => [id, Math.max(0, Math.round(atMs - errorMs))] as const);
    return {
      fromMs: range.fromMs,
      stepMs: range.stepMs,
      means: Object.fromEntries(await flatMapInSlices(ids, (id) => [[id, meansOf(id)] as const])),
      lastHeardMs: Object.fromEntries(heard),
    };
  }

  /** Takes the recent values from the copies of the peers, for the times in which this node has no samples. */
  inherit(copies: readonly RecentCopy[], errorMs: number): void {
    const ids = [...this.#table.nodes.keys()].filter((id) => copies.some(({ means }) => Object.hasOwn(means, id)));
    if (ids.length === 0) return;
    this.#inherited = new Map(ids.map((id) => [id, valuesInCopies(copies, id, errorMs)]));
    const { wallMs, monotonicMs } = this.#table.options.clock.now();
    const startsMs = copies.map(({ fromMs }) => fromMs + errorMs - wallMs + monotonicMs);
    this.#knownSinceMs = Math.min(this.#knownSinceMs, ...startsMs);
  }

  /** Returns the history of the main metrics, such as CPU and memory, or of the metrics that `selection` names. */
  async history(range: TimeRange, selection: HistorySelection = {}): Promise<HistorySeries[]> {
    return flatMapInSlices(await this.historyByNode(range, selection), (series) => series);
  }

  /**
   * Returns the history of metrics, grouped by node. Each node's history is decoded only when the iterator reaches that
   * node.
   */
  async historyByNode(range: TimeRange, { node, metric }: HistorySelection = {}): Promise<Iterable<HistorySeries[]>> {
    const now = this.#table.options.clock.now();
    const longIds = (): string[] => (isLongRange(range, now.wallMs) ? this.#longIdsOf(node, now) : []);
    // If the query names no metric, return the main metrics, such as CPU and memory. If the query is for a single node,
    // add the few series that have a long-term history.
    const metrics = new Set<string>(
      metric === undefined
        ? [...mainMetrics, ...(node === undefined ? [] : longIds())]
        : selectMetrics(metric, [...new Set([...this.#idsOf(node, now), ...longIds()])]),
    );
    // A query for all nodes skips samples to save CPU. It decodes only about four samples for each point of the chart.
    const intervalMs = node === undefined ? range.stepMs / 4 : 0;
    const recent = await this.recent.read(range.fromMs - now.wallMs + now.monotonicMs, metrics, { node, intervalMs });
    const nodes = node === undefined ? [...this.#table.nodes.values()] : [this.#table.nodes.get(node)];
    const read = (one: NodeRecord): HistorySeries[] =>
      this.#historyOf(one).history(range, now, metrics, recent.get(one.id));
    function* eachNode(): Generator<HistorySeries[]> {
      for (const one of nodes) if (one !== undefined) yield read(one);
    }
    return eachNode();
  }

  /** Returns the nodes as they were at a past Unix time. */
  async nodesAt(atMs: number): Promise<NodeSummary[]> {
    const { clock, sampleIntervalMs } = this.#table.options;
    const now = clock.now();
    const metrics = new Set<string>(mainMetrics);
    const marginMs = sampleMargin * Math.max(sampleIntervalMs(), maxCalmGapMs);
    const recent = await this.recent.read(atMs - now.wallMs + now.monotonicMs - marginMs, metrics);
    const members = await flatMapInSlices([...this.#table.nodes.values()], (node) => {
      const summary = this.#historyOf(node).at(atMs, now, metrics, recent.get(node.id));
      return summary === null || this.#wasOffTheList(summary, atMs) ? [] : [summary];
    });
    // A successor continues the history of the node that it has replaced, and so already stands for that machine.
    const names = new Set(members.map(qualifiedNameOf));
    const former = this.former.at(atMs).filter((node) => !names.has(qualifiedNameOf(node)));
    const withValues = (node: NodeSummary): NodeSummary => {
      const values = [...(node.state === 'alive' ? (recent.get(node.id) ?? []) : [])].map(([id, samples]) => {
        const past = sampledValues(samples, this.#table.metrics.definition(id), now.wallMs - now.monotonicMs);
        return [id, valueAt([past], atMs) ?? null] as const;
      });
      return { ...node, values: Object.fromEntries(values) };
    };
    return [...members, ...former.map(withValues)];
  }

  /** A machine that returns after it was forgotten lists its whole absence, although it was no member in the later part. */
  #wasOffTheList({ id, missingSince, leftSince = missingSince }: NodeSummary, atMs: number): boolean {
    const forgottenAtMs = this.former.forgottenOutlineOf(id)?.forgottenAtMs ?? Number.POSITIVE_INFINITY;
    return leftSince !== undefined && Date.parse(leftSince) <= forgottenAtMs && forgottenAtMs <= atMs;
  }

  conditionStartMs(id: NodeId, conditionId: string): number | undefined {
    const node = this.#table.nodes.get(id);
    return node && this.#historyOf(node).conditionStartMs(conditionId, this.#table.options.clock.now());
  }

  mapSignedIncidents<Result>(map: IncidentMapper<Result>, only?: NodeId): Promise<Result[]> {
    const now = this.#table.options.clock.now();
    return flatMapInSlices(this.#select(only), (node) => map(node, this.#historyOf(node).incidents(now)));
  }

  /** Returns the stops, starts and other selected events since the Unix time `fromMs`, oldest first. */
  async events(fromMs: number, { node: only, hasAll = false, moreEvents }: EventSelection): Promise<TimelineEvent[]> {
    const now = this.#table.options.clock.now();
    const seen = this.#table.timeline.events.filter(({ node }) => only === undefined || node === only);
    const outagesByNode = new Map<NodeId | null, readonly Incident[]>();
    const stopsAndStarts = await flatMapInSlices(this.#select(only), (node) => {
      const history = this.#historyOf(node);
      const outages = history.incidents(now).filter(({ type }) => type === 'lost' || type === 'stopped');
      outagesByNode.set(node.id, outages);
      return lifecycleEvents(node, outages, history.restarts(now));
    });
    const more = (await moreEvents?.((node, atMs) => isDuringOutage(outagesByNode.get(node) ?? [], atMs))) ?? [];
    const forgotten = this.former.forgotten.filter(({ id }) => hasAll && (only === undefined || id === only));
    const isUnrecorded = ({ type, node, time }: TimelineEvent): boolean => {
      const outline = type === 'forgotten' ? this.former.forgottenOutlineOf(node ?? '') : undefined;
      // The outline outlasts a restart, so it replaces the event. An event from before the outline is another removal.
      if (outline !== undefined && Date.parse(time) >= outline.forgottenAtMs - 1_000) return false;
      if (type !== 'joined' && type !== 'left') return hasAll && unrecordedTypes.has(type);
      // At startup, every other node appears to join. Drop that event if the node's recap has its real start time.
      const known = this.#table.nodes.get(node ?? '');
      if (type === 'joined' && known !== undefined && this.#historyOf(known).recap(now) !== null) return false;
      return !isNearOutage(outagesByNode.get(node) ?? [], Date.parse(time));
    };
    return [...more, ...stopsAndStarts, ...forgotten.map(forgettingEvent), ...seen.filter(isUnrecorded)]
      .map((event) => ({ event, atMs: Date.parse(event.time) }))
      .filter(({ atMs }) => atMs >= fromMs)
      .sort((a, b) => a.atMs - b.atMs)
      .slice(-maxEvents)
      .map(({ event }) => event);
  }

  /** Returns the ids of the metrics that may have past values, for one node or for all nodes. */
  #idsOf(id: NodeId | undefined, now: Now): string[] {
    const node = id === undefined ? undefined : this.#table.nodes.get(id);
    if (node === undefined) return [...new Set([...mainMetrics, ...Object.keys(this.#table.metrics.definitions())])];
    const published = this.#historyOf(node).recap(now)?.series ?? [];
    return [...new Set([...Object.keys(node.metrics.values().values), ...published.map(({ metric }) => metric)])];
  }

  /** Returns the ids of the metrics that have a month or a year of history, on one node or on any node. */
  #longIdsOf(id: NodeId | undefined, now: Now): string[] {
    const nodes = [...this.#table.nodes.values()].filter((node) => id === undefined || node.id === id);
    return nodes.flatMap((node) => longMetricsOf((span) => this.#historyOf(node).longRecap(span, now)));
  }

  #select(only: NodeId | undefined): NodeRecord[] {
    return [...this.#table.nodes.values()].filter(({ id }) => only === undefined || id === only);
  }

  #historyOf(node: NodeRecord): NodeHistory {
    const isSelf = node.id === this.#table.options.self;
    return new NodeHistory(node, this.#table.metrics, {
      ownLongRecap: isSelf ? this.ownLongRecap : undefined,
      inherited: this.#inherited.get(node.id),
      lastHeardMs: this.#previousRunHeardMs(node.id),
    });
  }

  /** Returns the Unix time at which this node last heard the previous run of a node. */
  #previousRunHeardMs(id: NodeId): number | undefined {
    const { wallMs, monotonicMs } = this.#table.options.clock.now();
    const heardMs = this.#lastHeardMs.get(id);
    if (heardMs !== undefined) return heardMs + wallMs - monotonicMs;
    const outline = this.former.forgottenOutlineOf(id);
    return outline && lastHeardMsOf(outline);
  }
}

/** A node is forgotten only while it is absent, so its last outage begins when it was last heard. */
function lastHeardMsOf({ outages, forgottenAtMs }: FormerNode): number {
  return outages.at(-1)?.sinceMs ?? forgottenAtMs;
}
