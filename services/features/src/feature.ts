/** What a feature gets from the node, and what it gives back. docs/extending.md has an example. */
import type { AsOf, Finding, NodeStatus, RouteHandlers } from '@starling/contract';
import type { EngineEvent, MetricDefinition, NodeId, Now, Random, RevokedIds } from '@starling/gossip';
import type { Log, SettingDefinition, ValidSettingValues } from '@starling/runtime';
import type { Registry } from '@starling/runtime/http';
import type { ApiServerProbe } from './cluster-health/api-server.js';
import type { Rule } from './conditions/rules.js';
import type { Finder, FinderView } from './finder.js';
import type { Recap } from './history/record.js';
import type { LongRecap, LongSpan } from './long-history/record.js';
import type { Cluster } from './machines/cluster.js';
import type { Links } from './mesh/links.js';
import type { PolicyInForce } from './policy/policy.js';
import type { RecordKind } from './record-kind.js';

export type SettingTable = Readonly<Record<string, SettingDefinition<unknown>>>;

export interface Feature<Table extends SettingTable = SettingTable> {
  /**
   * Settings that are added to the node's settings. Values are logged as JSON, so a value must hide a secret in a
   * closure.
   */
  readonly settings?: Table;
  /** Runs before the node connects to its peers. @throws FeatureStartError */
  start(context: FeatureContext<ValidSettingValues<Table>>): RunningFeature | Promise<RunningFeature>;
}

export interface FeatureContext<Settings = unknown> {
  readonly settings: Settings;
  readonly self: OwnNode;
  readonly machine: OwnMachine;
  readonly network: KnownNetwork;
  /**
   * Whether somebody looks at this node, or the network is so small that every node publishes in full (PROTOCOL 8.1).
   */
  readonly isWatched: () => boolean;
  /**
   * Whether the node is in idle mode, in which periodic work should be rare. An urgent record ends idle mode (PROTOCOL
   * 8.15).
   */
  readonly isQuiet: () => boolean;
  /** The present findings of all features. Do not call it from a finder. */
  readonly findings: () => readonly Finding[];
  /** Adds the present silences to findings that are no longer among `findings()`. */
  readonly withSilences: (findings: readonly Finding[]) => readonly Finding[];
  /** Replaces this node's record of this kind. The record is sent with the next sample, or at once if it is urgent. */
  readonly publish: <Value>(kind: RecordKind<Value>, value: Value, options?: { readonly isUrgent?: boolean }) => void;
  /** The members that have not announced a kind of record or a capability of the protocol, because they are too old. */
  readonly nodesWithout: (kindOrCapability: number | string) => readonly NodeId[];
  /**
   * Returns the rule in force, or undefined if it is switched off. Call this function at each use, since rules are
   * reloaded.
   */
  readonly rule: (name: string) => Rule | undefined;
  /**
   * Returns the policy in force, or null. The object is replaced when the policy changes, so call this function at each
   * use.
   */
  readonly policy: () => PolicyInForce | null;
  /** What the features add to the text of a condition. */
  readonly explanations: (rule: string, metric: MetricDefinition) => readonly string[];
  /**
   * Makes every node forget these absent nodes. A node is absent if it has failed or left, or if it is silent while
   * this node is cut off.
   */
  readonly retire: (nodes: readonly NodeId[]) => void;
  /**
   * Marks the farewell of this process as final, so that other nodes do not expect it back. It does not stop the node.
   */
  readonly retireSelf: () => void;
  /**
   * Whether a node or key is revoked, so that its signatures and requests must be ignored. The answer can change at any
   * time.
   */
  readonly isRevoked: (nodeOrKeyId: string) => boolean;
  /** Replaces the nodes and keys that the engine, the transport and the API reject. */
  readonly setRevoked: (revoked: RevokedIds) => void;
  /** Measurements of the connections of this node, and probes of the paths to its peers. */
  readonly links: Links;
  /** Runs the work of a timer, a listener or a promise. An error becomes a finding, and does not end the node. */
  readonly guard: (work: () => unknown) => void;
  readonly storage: (file: StoredFileOptions) => StoredFile;
  /** The Prometheus metrics of this process. */
  readonly registry: Registry;
  readonly clock: { now(): Now };
  readonly random: Random;
  readonly log: Log;
}

export interface OwnNode {
  readonly id: NodeId;
  readonly name: string;
  readonly cluster: string;
  readonly version: string;
  /** Returns the present labels. On Kubernetes, the zone and the pool may arrive after the start. */
  readonly labels: () => NodeStatus['labels'];
  /** The bytes that stand for the cluster in everything that is signed. */
  readonly clusterTag: Uint8Array;
  /** Signs with the key of this node. The message must come from `signingInput`, so that it has no second meaning. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** The validity of the present certificate, Unix time. */
  readonly certificate: () => { readonly notBeforeMs: number; readonly notAfterMs: number };
  /** Returns the component that has not answered the request for a new certificate, or null. */
  readonly renewalObstacle?: () => 'cert-manager' | 'the API server' | null;
}

export interface OwnMachine {
  /** Prepended to every path of the machine; empty outside of containers. */
  readonly root: string;
  /** Access to the Kubernetes API for the DaemonSet `namespace/name`. Null outside Kubernetes. */
  readonly cluster: (daemonSet: string) => Cluster | null;
  /** Absent for a node that does not use the Kubernetes API. */
  readonly apiServer?: ApiServerProbe | undefined;
}

/** The network as this node sees it. This node is one of the nodes. */
export interface KnownNetwork {
  asOf(): AsOf;
  statuses(): NodeStatus[];
  /** Returns the length of `statuses()` without building the list. */
  nodeCount(): number;
  /** The current record of a node; undefined if it has published none since it started, or it is unreadable. */
  record<Value>(kind: RecordKind<Value>, node: NodeId): Value | undefined;
  /** Calls `listener` with each new readable record of this kind. */
  onRecord<Value>(kind: RecordKind<Value>, listener: (node: NodeId, value: Value) => void): void;
  /** Lets the API show the long history of this machine, which the node does not publish in a large network. */
  provideOwnLongHistory(read: (span: LongSpan) => LongRecap): void;
  /**
   * Returns the last recap of the node that this node replaces, with times on this node's clock; null if none is known.
   */
  predecessor(): { readonly nodeId: NodeId; readonly recap: Recap } | null;
}

export interface StoredFileOptions {
  /** The name of the file in the data directory. Its format is a promise to all later releases. */
  readonly name: string;
  readonly maxBytes: number;
  /** A description of the content for log messages, such as `history of this machine`. */
  readonly content: string;
}

/** Neither method rejects: errors are logged. */
export interface StoredFile {
  /** Resolves to null if there is no file. If `parse` throws, the file is renamed so that it is not overwritten. */
  read<T>(parse: (text: string) => T): Promise<T | null>;
  /** Replaces the content atomically. */
  write(text: string): Promise<void>;
}

/** One value of this machine. */
export interface Reading {
  readonly metric: MetricDefinition;
  /** The measured value; undefined while the metric cannot be measured. */
  readonly value: number | undefined;
  /** Why the source of this series has failed, which the rule `source-failed` reports. */
  readonly reason?: string | undefined;
  /** What the series is read from, such as `file backup.prom`: `kind` and `source` of `starling.source.failed`. */
  readonly sources?: readonly string[] | undefined;
  /** Names what is measured, if its attributes may change. A condition then continues under the new attributes. */
  readonly identity?: string | undefined;
  /**
   * True if the subject exists but cannot be measured. Such a reading keeps an existing series, but starts no new
   * series.
   */
  readonly isUnmeasurable?: boolean;
}

/**
 * The `review` hooks run in this order. Hooks of one stage must not depend on each other.
 * 1. `filter` drops findings that are expected or cannot be trusted.
 * 2. `merge` replaces several findings by their common cause. The node then applies `replaces` of the table of causes,
 *    and fixes `since` to the start of the incident.
 * 3. `annotate` adds facts to the remaining findings.
 * 4. `policy` changes the severity of findings, or makes them non-alerting.
 * 5. `silence` marks the silenced findings.
 */
export const reviewStages = ['filter', 'merge', 'annotate', 'policy', 'silence'] as const;

export type ReviewStage = (typeof reviewStages)[number];

/**
 * The hooks of a feature, all optional. If a hook other than `stop` or `handlers` throws, the error is logged and
 * becomes a finding, and the node continues.
 */
export interface RunningFeature {
  readonly findings?: Finder;
  /** Changes the findings of all features, for example to replace several by their common cause. A pure function. */
  readonly review?: (findings: readonly Finding[], view: FinderView) => readonly Finding[];
  /** When `review` runs; by default `merge`. */
  readonly reviewStage?: ReviewStage;
  /** The routes of `apiRoutes` that this feature serves. */
  readonly handlers?: Partial<RouteHandlers>;
  /** Called with each measurement of this machine. `isComplete` is true if the readings include the slow metrics. */
  readonly onReadings?: (readings: readonly Reading[], isComplete: boolean) => void;
  /**
   * Returns values to add to the slow metrics of this machine. Rules evaluate these values, and the node publishes
   * them.
   */
  readonly readings?: () => readonly Reading[];
  /** Words that follow the text of a condition of this machine, after a semicolon, such as its cause. */
  readonly explainCondition?: (rule: string, metric: MetricDefinition) => string | undefined;
  /** Implements `context.rule` for all features. */
  readonly rule?: FeatureContext['rule'];
  /** Implements `context.policy` for all features. */
  readonly policy?: FeatureContext['policy'];
  /** Implements `context.withSilences` for all features. */
  readonly withSilences?: FeatureContext['withSilences'];
  /**
   * Called for every event of the engine, after the view has applied it. `views-compared` comes with each measurement.
   */
  readonly onEvent?: (event: EngineEvent, now: Now) => void;
  /** Called after the node has left the network. */
  readonly stop?: () => void | Promise<void>;
}

/** Thrown by `start` to abort the node's startup. The node shows the message to the operator. */
export class FeatureStartError extends Error {
  override readonly name = 'FeatureStartError';
}
