import type { Absence } from '@starling/contract';
import type { ConnectionId, NodeId, Now, StoredBundle } from '@starling/gossip';
import type { ConnectionStatistics } from '@starling/network';
import type { KeyUse } from './shared-keys.ts';
import type { KnownKind } from '../records/record-kind.ts';

export interface NetworkStateOptions {
  readonly self: NodeId;
  /** The name to show for this node until it has published its own name. */
  readonly name: string;
  readonly isTelemetryOnly?: boolean;
  /** The kinds of records that features publish. The view ignores the records of other kinds. */
  readonly kinds: readonly KnownKind[];
  /** Returns the absent nodes that this node replaces, the most recently active node first. */
  readonly predecessors?: () => readonly NodeId[];
  readonly clock: { now(): Now };
  /** Returns the current time between two published measurements. The interval grows with the size of the network. */
  readonly sampleIntervalMs: () => number;
  /** Returns a node's current signed messages (bundles) from the gossip engine, newest first. */
  readonly bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** Returns a connection's statistics, or null if the transport has closed the connection. */
  readonly peerStatistics: (connection: ConnectionId) => ConnectionStatistics | null;
  /** Returns true if seed nodes are configured, but none of their names resolves to an address. */
  readonly areSeedsUnresolved?: () => boolean;
  /** Returns true if seed nodes are configured, but none of them is a running member. This node itself counts as one. */
  readonly lacksRunningSeed?: () => boolean;
  /** True in Kubernetes, whose DNS lists the running pods as seeds. A seed of a host may not have been installed yet. */
  readonly areSeedsRunningNodes?: boolean;
  /** Returns Kubernetes' reason why the pod with this uid is gone, or null if that is unknown. */
  readonly absenceOf?: (podUid: string) => KnownAbsence | null;
  /**
   * Called when a node's clock is found to be wrong, or to be correct again. `offsetSeconds` is how far the clock is
   * ahead, and is 0 for a correct clock.
   */
  readonly onClockChanged?: (node: NodeId, offsetSeconds: number) => void;
  /** Returns true if the node is known to have retired or to be dismissed, although that record may be gone. */
  readonly hasDeparted?: (node: NodeId) => boolean;
  /** Called when two processes begin or stop using the same node key. */
  readonly onKeyUseChanged?: (node: NodeId, use: KeyUse) => void;
}

interface KnownAbsence {
  readonly reason: Absence['reason'];
  /** When the pod became absent, Unix time. */
  readonly sinceMs: number;
}
