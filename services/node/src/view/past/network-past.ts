/** The past of the network, from what each node published about itself. */
import {
  type HistorySeries,
  mainMetrics,
  type NodeSummary,
  selectMetrics,
  type TimelineEvent,
} from '@starling/contract';
import type { NodeId, Now } from '@starling/gossip';
import { flatMapInSlices } from '@starling/runtime';
import type { HistorySelection, TimeRange } from '../../network-reader.js';
import { incidentEvents } from './incident-events.js';
import type { NodeRecord } from '../node-record.js';
import type { NodeTable } from '../node-table.js';
import { isLongRange, longMetricsOf, type LongRecapReader } from './long-past.js';
import { NodeHistory } from './node-history.js';
import { RecentSamples } from './recent-samples.js';
import { maxQuietGapMs } from './resample.js';

/** Sample intervals within which a node publishes each metric. */
const sampleMargin = 12;

/** In one answer; the newest are kept. */
const maxEvents = 5_000;

export class NetworkPast {
  readonly recent = new RecentSamples();
  /** Reads the long history of this machine; undefined until its feature has started. */
  ownLongRecap: LongRecapReader | undefined;
  readonly #table: NodeTable;

  constructor(table: NodeTable) {
    this.#table = table;
  }

  /** The main metrics, or those that `metric` selects. */
  async history(range: TimeRange, selection: HistorySelection = {}): Promise<HistorySeries[]> {
    return flatMapInSlices(await this.historyByNode(range, selection), (series) => series);
  }

  /** The same, but each node is read when its turn comes. */
  async historyByNode(range: TimeRange, { node, metric }: HistorySelection = {}): Promise<Iterable<HistorySeries[]>> {
    const now = this.#table.options.clock.now();
    const longIds = (): string[] => (isLongRange(range, now.wallMs) ? this.#longIdsOf(node, now) : []);
    // Without `metric`, the long history of one node is shown whole, since it has few series.
    const metrics = new Set<string>(
      metric === undefined
        ? [...mainMetrics, ...(node === undefined ? [] : longIds())]
        : selectMetrics(metric, [...new Set([...this.#idsOf(node, now), ...longIds()])]),
    );
    // Some samples of each step are enough to compare all nodes.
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

  /** `atMs`: Unix time. */
  async nodesAt(atMs: number): Promise<NodeSummary[]> {
    const { clock, sampleIntervalMs } = this.#table.options;
    const now = clock.now();
    const metrics = new Set<string>(mainMetrics);
    const marginMs = sampleMargin * Math.max(sampleIntervalMs(), maxQuietGapMs);
    const recent = await this.recent.read(atMs - now.wallMs + now.monotonicMs - marginMs, metrics);
    return flatMapInSlices([...this.#table.nodes.values()], (node) => {
      const summary = this.#historyOf(node).at(atMs, now, metrics, recent.get(node.id));
      return summary === null ? [] : [summary];
    });
  }

  /** What happened to the nodes, or to one, since then (Unix time). `seen`: the events of this node's timeline. */
  async events(fromMs: number, seen: readonly TimelineEvent[], only?: NodeId): Promise<TimelineEvent[]> {
    const now = this.#table.options.clock.now();
    const nodes = [...this.#table.nodes.values()].filter(({ id }) => only === undefined || id === only);
    const events = await flatMapInSlices(nodes, (node) => {
      const history = this.#historyOf(node);
      // This node sees all others join when it starts itself. Their recaps have the true times.
      const hasRecap = history.recap(now) !== null;
      const own = seen.filter((event) => event.node === node.id && !(hasRecap && event.type === 'joined'));
      return incidentEvents(node, history.incidents(now), own, history.restarts(now));
    });
    const ofNetwork = seen.filter(
      (event) => event.nodes !== undefined && (only === undefined || event.nodes.includes(only)),
    );
    return [...events, ...ofNetwork]
      .map((event) => ({ event, atMs: Date.parse(event.time) }))
      .filter(({ atMs }) => atMs >= fromMs)
      .sort((a, b) => a.atMs - b.atMs)
      .slice(-maxEvents)
      .map(({ event }) => event);
  }

  /** The metrics that may have a past: of one node, or of all. */
  #idsOf(id: NodeId | undefined, now: Now): string[] {
    const node = id === undefined ? undefined : this.#table.nodes.get(id);
    if (node === undefined) return [...new Set([...mainMetrics, ...Object.keys(this.#table.metrics.definitions())])];
    const published = this.#historyOf(node).recap(now)?.series ?? [];
    return [...new Set([...Object.keys(node.metrics.values().values), ...published.map(({ metric }) => metric)])];
  }

  /** The metrics that have a long history: on one node, or on any node. */
  #longIdsOf(id: NodeId | undefined, now: Now): string[] {
    const nodes = [...this.#table.nodes.values()].filter((node) => id === undefined || node.id === id);
    return nodes.flatMap((node) => longMetricsOf((span) => this.#historyOf(node).longRecap(span, now)));
  }

  #historyOf(node: NodeRecord): NodeHistory {
    const isSelf = node.id === this.#table.options.self;
    return new NodeHistory(node, this.#table.metrics, isSelf ? this.ownLongRecap : undefined);
  }
}
