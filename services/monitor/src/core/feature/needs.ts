/**
 * The types of what only some features need. A feature names its needs, as in `Needs<'policy' | 'probes'>`, and gets them
 * from its line in node-features.ts. If a need comes from a feature outside `core/`, the needing feature declares its type.
 */
import type { NodeStatus, Peer } from '@starling/contract';
import type { MetricDefinition, NodeId, Now } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import type { ListServices, NodeServices as TelemetryServices } from '@starling/telemetry/feature';
import type { SharedPast } from '@starling/telemetry/view';
import type { Probes } from '../../platform/probes/probes.ts';
import type { Graph } from '../causes/graph.ts';
import type { Subject } from '../causes/subject.ts';
import type { ExceptionSwitch } from '../findings/exceptions.ts';
import type { FeatureContext } from './feature.ts';
import type { FinderView } from '../findings/finder.ts';
import type { LoggedIncident } from '../incidents/incident.ts';
import type { Problems, Removal } from '../incidents/problem.ts';
import type { Links } from './links.ts';
import type { PolicyInForce } from '../policy/policy.ts';
import type { ReceiverContext, ReceiverTransport } from './receiver-transport.ts';
import type { Explanation } from '@starling/telemetry/records';
import type { Rule } from '../rules/rules.ts';

type Available = FeatureContext & NodeServices & FindingResults & CoreOffers & ListServices;

/** Selects members of the interfaces below. A part of a feature may also name the members of the context that it uses. */
export type Needs<Name extends keyof Available> = Pick<Available, Name>;

/** What the node gives to the monitor's list of features. */
export interface NodeServices extends TelemetryServices {
  /**
   * Makes the whole network forget the given nodes. Running nodes cannot be forgotten: a node must have failed or left.
   * If this node has no peers, a silent node can be forgotten too.
   */
  readonly retire: (nodes: readonly NodeId[]) => void;
  /** Returns the decision that has taken a node off the roster, or undefined if this node keeps no such decision. */
  readonly removalOf: (id: NodeId) => Exclude<Removal, 'replaced'> | undefined;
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
  /** Merges incidents with the incidents in the signed histories of all nodes. This is costly. */
  readonly withSignedIncidents: (logged: readonly LoggedIncident[]) => Promise<readonly LoggedIncident[]>;
  /** The recent values and the forgotten nodes in this node's view. */
  readonly networkPast: SharedPast;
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
  /** Adds ended incidents that other nodes have seen to the incident log. An entry with a known id replaces that entry. */
  readonly adoptIncidents: (incidents: readonly LoggedIncident[]) => void;
  /**
   * Suspends the evaluation while `waitingSince` returns a time, unless this node is cut off. The node then counts as
   * catching up. Call the returned function when the wait has ended.
   */
  readonly holdFindings: (waitingSince: () => Now | null) => () => void;
  /** Pass this switch to each table of exceptions (core/findings/exceptions.ts). */
  readonly exceptions: ExceptionSwitch;
}

/** What the features in `core/` offer to the features that start after them. */
export interface CoreOffers {
  /** Returns the network-wide configuration (the policy), or null. The result changes when a policy is applied. */
  readonly policy: () => PolicyInForce | null;
  /** Returns a threshold rule by name, or undefined if it is switched off. The result changes when rules are reloaded. */
  readonly rule: (name: string) => Rule | undefined;
  /** Returns the programs whose rules this node evaluates, and whose past it keeps. */
  readonly adoptedPrograms: () => readonly NodeStatus[];
}
