/**
 * The types of what only some features need. A feature names its needs, as in `Needs<'policy' | 'probes'>`, and gets them
 * from its line in node-features.ts. If a need comes from a feature outside `core/`, the needing feature declares its type.
 */
import type { Finding, HistorySeries, Peer } from '@starling/contract';
import type { MetricDefinition, NodeId, QuestionId, RevokedIds } from '@starling/gossip';
import type { StoredFile, StoredFileOptions } from '@starling/runtime';
import type { Registry } from '@starling/runtime/http';
import type { Probes } from '../platform/probes/probes.js';
import type { BlindSpots } from './blind-spots.js';
import type { BlockStorage } from './block-storage.js';
import type { Graph } from './causes/graph.js';
import type { Subject } from './causes/subject.js';
import type { ExceptionSwitch } from './exceptions.js';
import type { FeatureContext } from './feature.js';
import type { FinderView } from './finder.js';
import type { LoggedIncident } from './incidents/incident.js';
import type { Problems, Removal } from './incidents/problem.js';
import type { Links } from './links.js';
import type { PolicyInForce } from './policy/policy.js';
import type { ReceiverContext, ReceiverTransport } from './receiver-transport.js';
import type { Explanation } from './rules/record.js';
import type { Rule } from './rules/rules.js';
import type { SeedList } from './seed-list.js';
import type { Heir, StateDeclaration } from './state.js';

type Available = FeatureContext & NodeServices & FindingResults & CoreOffers;

/** Selects members of the interfaces below. A part of a feature may also name the members of the context that it uses. */
export type Needs<Name extends keyof Available> = Pick<Available, Name>;

/** What the node gives to a list of features. */
export interface NodeServices {
  /**
   * Returns true if this node publishes its metrics in full detail: because a user is looking at it, or because the
   * network is small (PROTOCOL 8.1).
   */
  readonly isWatched: () => boolean;
  /** Returns the nodes that have not announced the given kind of record or protocol capability. */
  readonly nodesWithout: (kindOrCapability: number | string) => readonly NodeId[];
  /**
   * Makes the whole network forget the given nodes. Running nodes cannot be forgotten: a node must have failed or left.
   * If this node has no peers, a silent node can be forgotten too.
   */
  readonly retire: (nodes: readonly NodeId[]) => void;
  /**
   * Marks this node as leaving for good at its next clean shutdown, so that other nodes do not report it as missing
   * afterwards. The call does not stop the node.
   */
  readonly retireSelf: () => void;
  /** Whether a node or key is revoked, so that its signatures and requests must be ignored. The answer can change. */
  readonly isRevoked: (nodeOrKeyId: string) => boolean;
  /** Returns the decision that has taken a node off the roster, or undefined if this node keeps no such decision. */
  readonly removalOf: (id: NodeId) => Exclude<Removal, 'replaced'> | undefined;
  /** Sets the list of revoked nodes and keys, whose records, connections and API requests are then rejected. */
  readonly setRevoked: (revoked: RevokedIds) => void;
  /** Adds seeds to the seeds of the settings, and retires other seeds. Replaces the effect of an earlier call. */
  readonly setSeeds: (list: SeedList) => void;
  /** Returns the number of hosts behind routers that need their connection to this node. */
  readonly dependentPeers: () => number;
  /**
   * Dials a host once as a peer, at this node's own port. If a member runs there, the event `peer-up` follows. Obey the
   * setting `PROBES`.
   */
  readonly dial: (host: string) => void;
  /** Probes services and name servers. */
  readonly probes: Probes;
  /** Measurements of the connections of this node, and probes of the paths to its peers. */
  readonly links: Links;
  /** Returns the peers of this node, and whether this node is behind a router. */
  readonly connections: () => {
    readonly isBehindRouter: boolean;
    readonly peers: readonly Pick<Peer, 'id' | 'tcpReason'>[];
  };
  /** Opens the HTTP and mail clients through which notifications leave this node. */
  readonly openReceiverTransport: (context: ReceiverContext) => ReceiverTransport;
  /** Opens a file that is no single JSON value. Other files use `state` of the context. */
  readonly storage: (file: StoredFileOptions) => StoredFile;
  /** Opens files of a fixed size, which are read and overwritten in parts. */
  readonly blockStorage: BlockStorage;
  /**
   * Speeds up a loop over about 100,000 values, which an idle node would only interpret. Call the returned function
   * when the loop ends.
   */
  readonly beginLongLoop?: (() => () => void) | undefined;
  /** Asks other members, and answers their questions (PROTOCOL 7.7). The hook `onEvent` gets questions and answers. */
  readonly questions: {
    ask(question: { ticket: number; nodes: readonly NodeId[]; payload: Uint8Array; timeoutMs: number }): void;
    answer(question: QuestionId, payload: Uint8Array): void;
  };
  /** The Prometheus metrics of this process. */
  readonly registry: Registry;
  readonly startBlindSpots: BlindSpots['start'];
  /** Reads one metric from the history that a node has published. */
  readonly history: (
    range: { readonly fromMs: number; readonly stepMs: number; readonly steps: number },
    only: { readonly node: NodeId; readonly metric: string },
  ) => Promise<readonly HistorySeries[]>;
  /** Merges incidents with the incidents in the signed histories of all nodes. This is costly. */
  readonly withSignedIncidents: (logged: readonly LoggedIncident[]) => Promise<readonly LoggedIncident[]>;
  /** Calls the `explainCondition` hooks of all features. */
  readonly explanations: (rule: string, metric: MetricDefinition, hasBegun?: boolean) => readonly Explanation[];
  /** Calls the `lookForCause` hooks of all features, for evidence that is too weak for a finding. */
  readonly lookForCause: (subjects: readonly Subject[]) => void;
}

/** What the node has made of the findings of all features (findings.ts). */
export interface FindingResults {
  /** Computes the findings if they are outdated. During a computation, returns the previous findings. */
  readonly findings: () => readonly Finding[];
  /** Returns the graph of what needs what, which is computed with the findings. */
  readonly graph: () => Graph;
  /** The life of each finding, as the tracker has decided it. */
  readonly problems: Problems;
  /** Returns the findings of the last computation, and causes no computation. */
  readonly lastFindings: () => readonly Finding[];
  /** Returns the graph of the last computation, and causes no computation. */
  readonly lastGraph: () => Graph;
  /** Attaches the present silences to findings that no finder of this node has returned. */
  readonly withSilences: (findings: readonly Finding[], view: FinderView) => readonly Finding[];
  /** Returns the incident log, as of the last computation. */
  readonly loggedIncidents: () => readonly LoggedIncident[];
  /** Adds incidents that have ended, and that other nodes have seen, to the incident log. */
  readonly adoptIncidents: (incidents: readonly LoggedIncident[]) => void;
  /** Pass this switch to each table of exceptions (core/exceptions.ts). */
  readonly exceptions: ExceptionSwitch;
}

/** What the features in `core/` offer to the features that start after them. */
export interface CoreOffers {
  /** Returns the network-wide configuration (the policy), or null. The result changes when a policy is applied. */
  readonly policy: () => PolicyInForce | null;
  /** Reports that a signed setting, such as the seeds, is no longer in force (see `Lapse`). Null ends that finding. */
  readonly noteLapse: (kindName: string, lapse: Lapse | null) => void;
  /** Returns a threshold rule by name, or undefined if it is switched off. The result changes when rules are reloaded. */
  readonly rule: (name: string) => Rule | undefined;
  /** Hands a state on to the nodes that are new or were away, so that the state outlasts every machine. */
  readonly handOver: <Value, Stored>(declaration: StateDeclaration<Value, Stored>, heir: Heir<Value>) => void;
}

/** A stored setting whose operator key this node no longer has, or that a full list has displaced. */
export interface Lapse {
  readonly sinceMs: number;
  readonly text: string;
  readonly type?: 'displaced';
}
