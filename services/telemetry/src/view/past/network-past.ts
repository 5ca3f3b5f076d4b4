/** Answers queries about the past of the network, from the history that each node has published about itself. */
import {
  type HistorySeries,
  mainMetrics,
  type NodeSummary,
  selectMetrics,
  type TimelineEvent,
} from '@starling/contract';
import type { Incident } from '../../history/format/recap.js';
import type { NodeId, Now } from '@starling/gossip';
import { flatMapInSlices } from '@starling/runtime';
import type { EventSelection, HistorySelection, IncidentMapper, TimeRange } from '../network-reader.js';
import type { NodeRecord } from '../node-record.js';
import type { NodeTable } from '../node-table.js';
import { isLongRange, longMetricsOf, type LongRecapReader } from './long-past.js';
import { isDuringOutage, isNearOutage, lifecycleEvents } from './lifecycle-events.js';
import { NodeHistory } from './node-history.js';
import { RecentSamples } from './recent-samples.js';
import { maxCalmGapMs } from './resample.js';

/**
 * To find a metric's value at a past moment, look at most this many publishing intervals further back. A running node
 * publishes each of its metrics at least once in so many intervals.
 */
const sampleMargin = 12;

/** Maximum number of events in one response. The newest events are kept. */
const maxEvents = 5_000;

/** Neither the incident log nor a published history has these events. Only this node's stream has them. */
const unrecordedTypes: ReadonlySet<TimelineEvent['type']> = new Set([
  'forgotten',
  'absence',
  'refused',
  'certificate',
  'peer-up',
  'peer-down',
]);

export class NetworkPast {
  readonly recent = new RecentSamples();
  /** Reads this machine's own month and year of history; undefined until the history feature has started. */
  ownLongRecap: LongRecapReader | undefined;
  readonly #table: NodeTable;

  constructor(table: NodeTable) {
    this.#table = table;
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
    return flatMapInSlices([...this.#table.nodes.values()], (node) => {
      const summary = this.#historyOf(node).at(atMs, now, metrics, recent.get(node.id));
      return summary === null ? [] : [summary];
    });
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
    const isUnrecorded = ({ type, node, time }: TimelineEvent): boolean => {
      if (type !== 'joined' && type !== 'left') return hasAll && unrecordedTypes.has(type);
      // At startup, every other node appears to join. Drop that event if the node's recap has its real start time.
      const known = this.#table.nodes.get(node ?? '');
      if (type === 'joined' && known !== undefined && this.#historyOf(known).recap(now) !== null) return false;
      return !isNearOutage(outagesByNode.get(node) ?? [], Date.parse(time));
    };
    return [...more, ...stopsAndStarts, ...seen.filter(isUnrecorded)]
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
    return new NodeHistory(node, this.#table.metrics, isSelf ? this.ownLongRecap : undefined);
  }
}
