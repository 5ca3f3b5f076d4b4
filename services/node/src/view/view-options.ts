import type { Absence } from '@starling/contract';
import type { ConnectionId, NodeId, Now, StoredBundle } from '@starling/gossip';
import type { PeerStatistics } from './peer-list.js';
import type { KeyUse } from './shared-keys.js';

export interface NetworkStateOptions {
  readonly self: NodeId;
  /** Name of this node until its first record. */
  readonly name: string;
  /** Unix time at which this node first started; by default the start of this process. */
  readonly firstStartedAtMs?: number | null;
  readonly clock: { now(): Now };
  /** The current interval, which grows with the network. */
  readonly sampleIntervalMs: () => number;
  /** The current bundles of a node in the engine, newest first. */
  readonly bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** Returns a connection's statistics, or null if the transport has closed the connection. */
  readonly peerStatistics: (connection: ConnectionId) => PeerStatistics | null;
  /** Whether this node has seeds, but discovery has found no address. */
  readonly areSeedsUnresolved?: () => boolean;
  /** Why the pod with this uid is absent; null if that is unknown. */
  readonly absenceOf?: (podUid: string) => KnownAbsence | null;
  /** Called when a clock is found wrong, by this many seconds ahead of the others, or correct again (0). */
  readonly onClockChanged?: (node: NodeId, offsetSeconds: number) => void;
  /** Called when the number of processes with the key of a node changes. */
  readonly onKeyUseChanged?: (node: NodeId, use: KeyUse) => void;
}

interface KnownAbsence {
  readonly reason: Absence['reason'];
  /** When the pod became absent, Unix time. */
  readonly sinceMs: number;
}
