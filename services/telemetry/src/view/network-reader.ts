/** The view that this node has of the network, as the HTTP API and the exposition for Prometheus read it. */
import type {
  Agreement,
  AsOf,
  Counts,
  HistorySeries,
  NodeStatus,
  NodeSummary,
  MetricInfo,
  MetricResponse,
  NodeDetail,
  Peer,
  RecordResponse,
  TimelineEvent,
} from '@starling/contract';
import type { RecordKind } from '../records/record-kind.ts';
import type { NodeId } from '@starling/gossip';
import type { Incident } from '../past/format/recap.ts';
import type { TimeRange } from '../past/query/query-time.ts';

export type { TimeRange };

/** All if absent. */
export interface HistorySelection {
  readonly node?: NodeId | undefined;
  readonly metric?: string | undefined;
}

export interface EventSelection {
  readonly node?: NodeId | undefined;
  /** True to include what only this node has seen, such as its connections and rejections. */
  readonly hasAll?: boolean;
  /** Returns further events, such as the events of the monitor's incidents. */
  readonly moreEvents?: (wasDown: WasDown) => Promise<readonly TimelineEvent[]>;
}

/** Returns true if a node has published an outage that covers this Unix time. The view has the events of such an outage. */
export type WasDown = (node: NodeId, atMs: number) => boolean;

/** Gets the conditions and outages in a node's signed history, with times by this node's clock. */
export type IncidentMapper<Result> = (
  node: Pick<NodeStatus, 'id' | 'name'>,
  incidents: readonly Incident[],
) => Result[];

export interface NetworkReader {
  /** Returns a function that ends the subscription. */
  subscribe(listener: Partial<ChangeListener>): () => void;
  asOf(): AsOf;
  sampleIntervalSeconds(): number;
  counts(): Counts;
  agreement(): Agreement;
  /** Records rejected since the start, by reason. */
  refused(): Readonly<Record<string, number>>;
  /** This node. Available even before its first record. */
  self(): NodeDetail;
  nodes(): NodeSummary[];
  /** Yields the nodes, and reads each node when its turn comes, so that the caller can pause in between. */
  eachNode(): Iterable<NodeSummary>;
  ids(): NodeId[];
  /** The nodes without their values, which costs much less. A later call may return the same objects with newer ages. */
  statuses(): NodeStatus[];
  /** The newest value of one metric on each node that reports it; null if none does. */
  metric(id: string): Pick<MetricResponse, 'metric' | 'nodes'> | null;
  /** The past of the main metrics of all nodes, or of one node or metric. */
  history(range: TimeRange, only?: HistorySelection): Promise<HistorySeries[]>;
  /** The past of the main metrics of all nodes. Each node is read when its turn comes. */
  historyByNode(range: TimeRange): Promise<Iterable<HistorySeries[]>>;
  /** The nodes at a past moment (Unix time), with the values of the main metrics. */
  nodesAt(atMs: number): Promise<NodeSummary[]>;
  /** The stops and starts of nodes since a Unix time, and the other selected events, oldest first. */
  events(fromMs: number, selection?: EventSelection): Promise<TimelineEvent[]>;
  /** Calls `map` for each node, or for one node, and joins the results. Other work runs in between. */
  mapSignedIncidents<Result>(map: IncidentMapper<Result>, node?: NodeId): Promise<Result[]>;
  /** The definitions of the metrics of these nodes, or of all, by the ids in their `values`. */
  metrics(nodes?: readonly NodeId[]): Record<string, MetricInfo>;
  /** The id of the key in each node's certificate; null if many nodes share that certificate. */
  ownKeys(): Record<NodeId, string | null>;
  /** The id of the node with this id or name; null if there is none. @throws ProblemError if several nodes have the name */
  findId(idOrName: string): NodeId | null;
  /** Null for an unknown node, as are `detail` and `proof`. `metrics` selects among the values. */
  node(id: NodeId, metrics?: ReadonlySet<string>): NodeSummary | null;
  detail(id: NodeId): NodeDetail | null;
  /** What a third party needs to verify the records of the node. */
  proof(id: NodeId): NodeProof | null;
  /** The current record of a node; undefined if it has published none since it started, or it is unreadable. */
  record<Value>(kind: RecordKind<Value>, id: NodeId): Value | undefined;
  /** True if the node has a current record of this kind, even an unreadable record. */
  hasRecord(kind: number, id: NodeId): boolean;
  peers(): Peer[];
  /** Recent events, oldest first. */
  timeline(): TimelineEvent[];
}

export type NodeProof = Pick<RecordResponse, 'bundles' | 'credential' | 'equivocation'>;

/** What may have changed: only the newest record, also the state or conditions, or also version, labels and metrics. */
export type NodeChange = 'record' | 'state' | 'description';

/** Called while an event is applied to the view, so it must be fast and must not throw. */
export interface ChangeListener {
  onNodeChanged(id: NodeId, change: NodeChange): void;
  onNodeForgotten(id: NodeId): void;
  /** A connection was opened, closed, or changed its role in the broadcast tree. */
  onPeersChanged(): void;
  onTimelineEvent(event: TimelineEvent): void;
  /** A record was rejected (`refused`), or the views were compared. */
  onStatisticsChanged(change: { readonly refused: boolean }): void;
}
