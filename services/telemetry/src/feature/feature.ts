/**
 * The plug-in interface: the context that every feature gets, and the hooks that a feature returns. See
 * docs/develop/extending.md.
 */
import type { AsOf, MetricInfo, NodeStatus, NodeSummary, RouteHandlers } from '@starling/contract';
import type { EngineEvent, MetricDefinition, NodeId, Now, Random } from '@starling/gossip';
import type { BundleReference } from '@starling/gossip/format';
import type { Log, Scheduler, SettingDefinition, ValidSettingValues } from '@starling/runtime';
import type { Certificates } from '@starling/runtime/certificates';
import type { Recap } from '../past/format/recap.ts';
import type { Publish, RecordKind } from '../records/record-kind.ts';
import type { MeasurementGaps, RecordedValue, SeriesReading } from '../past/series.ts';
import type { ReceivedSnapshot } from '../snapshots/received-snapshots.ts';
import type { PrometheusSeries } from '../measuring/prometheus-text.ts';
import type { Files } from '../machine/files.ts';
import type { State, StateDeclaration } from './state.ts';
import type { NamedFacts } from '../records/conditions.ts';
import type { BlindSpots } from '../records/blind-spots.ts';

export type SettingTable = Readonly<Record<string, SettingDefinition<unknown>>>;

export type NoSettings = Readonly<Record<string, never>>;

/** `Needed` is what the feature needs besides the context (needs.ts). `start` gets both in one object. */
export interface Feature<Table extends SettingTable = NoSettings, Needed = unknown> {
  /**
   * The feature's own settings. Their values are logged as JSON, so keep a secret in a closure, not in a plain field.
   */
  readonly settings?: Table;
  /**
   * Starts the feature, before the node connects to its peers.
   * @throws FeatureStartError
   */
  readonly start: (context: FeatureContext<ValidSettingValues<Table>> & Needed) => Started;
}

/** A feature that offers functions, which its list passes to the node or to the features that start later. */
export interface Provider<Table extends SettingTable, Needed, Offers> extends Feature<Table, Needed> {
  /** If an offered function throws, the provider gets a finding, and the caller gets the result of the fallback. */
  readonly fallbacks: Offers;
  readonly start: (context: FeatureContext<ValidSettingValues<Table>> & Needed) => Started<{ readonly offers: Offers }>;
}

export type Started<Extra = unknown> = (RunningFeature & Extra) | Promise<RunningFeature & Extra>;

/** What every feature gets. A feature cannot reach another feature through this context. */
export interface FeatureContext<Settings = unknown> {
  readonly settings: Settings;
  readonly self: OwnNode;
  readonly machine: Files;
  readonly network: KnownNetwork;
  /**
   * States this node's value of a kind, for all nodes. State the whole value, changed or not, and do not modify it
   * afterwards: the publisher (record-publisher.ts) sends only changes, and shortens a value that is too large.
   */
  readonly publish: Publish;
  /** The record of what this node cannot watch, to which `noteBlindSpot` and `noteRead` add (blind-spots.ts). */
  readonly blindSpots: Omit<BlindSpots, 'start'>;
  readonly clock: {
    now(): Now;
    /** Returns how far the wall clock is ahead of the clocks of most nodes; 0 if that is less than a minute, or unknown. */
    errorMs?(): number;
  };
  /**
   * Runs delayed and periodic work. An error in the work becomes a finding. The node cancels the feature's tasks before it
   * calls `stop`.
   */
  readonly scheduler: Scheduler;
  /**
   * Returns true while the node saves CPU and traffic because nobody is looking (idle mode). Periodic work should then
   * be rare. An urgent record spreads at once in idle mode too (PROTOCOL 8.15).
   */
  readonly isIdle: () => boolean;
  /**
   * Runs a callback from a listener or promise. If the callback throws, the error becomes a finding instead of
   * crashing the node.
   */
  readonly guard: (work: () => unknown) => void;
  /** Loads state that survives a restart. The node saves the state after it has called `stop`. */
  readonly state: <Value, Stored>(declaration: StateDeclaration<Value, Stored>) => Promise<State<Value>>;
  readonly random: Random;
  readonly log: Log;
}

export interface OwnNode {
  readonly id: NodeId;
  readonly name: string;
  readonly cluster: string;
  readonly version: string;
  /** True if no node has used the data directory before this run. */
  readonly isFirstRun?: boolean;
  /** Returns this node's current labels. On Kubernetes, the zone and pool labels may arrive after the start. */
  readonly labels: () => NodeStatus['labels'];
  /**
   * Signs a message with this node's key. Build the message with `signingInput`, whose prefix keeps the signature from
   * being reused for another purpose.
   */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Returns the validity period of this node's current chain, and what its files say about the time afterwards. */
  readonly certificate: () => Pick<Certificates, 'notBeforeMs' | 'notAfterMs'> &
    Partial<Pick<Certificates, 'lastsUntilMs' | 'authorities'>>;
  /** Returns why this node would not return from a restart, with the file and the remedy. Otherwise returns null. */
  readonly startError?: () => string | null;
  /**
   * If the renewal of this node's certificate is stuck, returns the component that does not answer. Otherwise returns
   * null.
   */
  readonly renewalObstacle?: () => 'cert-manager' | 'the API server' | null;
}

/** The network as this node sees it, including this node itself. */
export interface KnownNetwork {
  asOf(): AsOf;
  statuses(): NodeStatus[];
  /** Returns the number of known nodes. This is cheaper than `statuses().length`. */
  nodeCount(): number;
  /** Returns a member with its newest published values, or null if the member is unknown. */
  node(id: NodeId): NodeSummary | null;
  /** Returns the definitions of the metrics that these nodes report, by metric id. `idPrefix` selects among the ids. */
  metrics(nodes: readonly NodeId[], idPrefix?: string): Record<string, MetricInfo>;
  /**
   * Returns the latest record of this kind that a node has published; undefined if there is none, or if it cannot be
   * decoded.
   */
  record<Value>(kind: RecordKind<Value>, node: NodeId): Value | undefined;
  /** Calls `listener` whenever any node publishes a new record of this kind. */
  onRecord<Value>(kind: RecordKind<Value>, listener: (node: NodeId, value: Value) => void): void;
  /** Returns the newest snapshot of a member's series while the snapshot is valid, also after the member has gone. */
  snapshotOf(member: NodeId): ReceivedSnapshot | undefined;
  /** Calls `listener` with each new snapshot of any member. */
  onSnapshot(listener: (snapshot: ReceivedSnapshot) => void): void;
  /** Returns false for a member of a release without snapshots. Only the samples of such a member have its users' series. */
  publishesSnapshots(member: NodeId): boolean;
  /** Returns the present nodes of such a release. While there is any, no node serves snapshots to Prometheus. */
  nodesWithoutSnapshots(): NodeId[];
  /** Returns the peers that a node last reported as lost, each with its newest bundle at that time (PROTOCOL 8.12). */
  lostPeersOf(node: NodeId): readonly BundleReference[];
  /**
   * If this node replaces an earlier node of the same name, returns that node's last 24-hour history, converted to this
   * node's clock. Otherwise returns null.
   */
  predecessor(): { readonly nodeId: NodeId; readonly recap: Recap } | null;
}

/** One measured value of one metric series of this machine. */
export interface Reading {
  readonly metric: MetricDefinition;
  /** The measured value; undefined while the metric cannot be measured. */
  readonly value: number | undefined;
  /** The monotonic time at which a counter had this total, if that is earlier than the measurement. */
  readonly readAtMs?: number;
  /** The monotonic time at which a new counter began. Only the reading after the counter's zero has this time. */
  readonly beganAtMs?: number;
  /** The error text if this series' source has failed. The condition `source-failed` shows the text. */
  readonly reason?: string | undefined;
  /** True if the source or the measured object has not answered in time. Such a fault can be the effect of an overload. */
  readonly isTimeout?: boolean | undefined;
  /** What the statement of a default rule needs beyond the placeholders of the rule's text (`says` in finding-kind.ts). */
  readonly facts?: NamedFacts | undefined;
  /** The sources of this series, such as `file backup.prom`, written as the source's kind followed by its name. */
  readonly sources?: readonly string[] | undefined;
  /**
   * A stable id of the measured object, for a series whose attributes can change. If the attributes change while a
   * condition fires, this id lets the condition continue.
   */
  readonly identity?: string | undefined;
  /** Each set of attributes that the series has under other settings or releases, so that its stored past continues. */
  readonly formerAttributes?: readonly MetricDefinition['attributes'][] | undefined;
  /**
   * True if the measured object still exists but cannot be measured at present. Its series is then not reported as
   * missing.
   */
  readonly isUnmeasurable?: boolean;
  /** The name of the container or pod that has this series. Empty while no replica of the service has the series. */
  readonly replica?: string | undefined;
  /** True if a counter has missed events since its last reading, because a replica has started or ended. */
  readonly isInterrupted?: boolean;
}

/**
 * The hooks of a feature, all optional. If a hook other than `stop` or `handlers` throws, the error is logged and
 * becomes a finding, and the node continues.
 */
export interface RunningFeature {
  /** The handlers for the HTTP API routes that this feature serves. */
  readonly handlers?: Partial<RouteHandlers>;
  /**
   * Called with each measurement of this machine. `isComplete` is true if the rarely measured metrics are included too.
   * A complete measurement also has the `series` of all features.
   */
  readonly onReadings?: (readings: readonly Reading[], isComplete: boolean, series?: readonly SeriesReading[]) => void;
  /**
   * Returns additional metrics for this machine. They are collected with each full measurement, checked by rules and
   * published.
   */
  readonly readings?: () => readonly Reading[];
  /**
   * Returns series of which this node keeps a year, and for which any node can ask. They are not published, but a
   * rule can name them. The hook is called with each full measurement, so it should return values that it already has.
   */
  readonly series?: () => readonly SeriesReading[];
  /** Returns series that only this node's own `/metrics` serves, without the node's labels. Called with each scrape. */
  readonly exportedSeries?: () => readonly Omit<PrometheusSeries, 'line'>[];
  /** Called with what the recorder has made of each measurement. The values are valid only during the call. */
  readonly onRecorded?: (values: readonly RecordedValue[], isComplete: boolean, gaps?: MeasurementGaps) => void;
  /**
   * Called for every event of the gossip engine, after the event was applied to this node's view of the network.
   */
  readonly onEvent?: (event: EngineEvent, now: Now) => void;
  /** Called at shutdown, after the node has left the network. */
  readonly stop?: () => void | Promise<void>;
}

/** Thrown by `start` to abort the node's startup. The node shows the message to the operator. */
export class FeatureStartError extends Error {
  override readonly name = 'FeatureStartError';
}
