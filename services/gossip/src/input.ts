/** Everything that the driver can report to the engine (docs/develop/architecture.md, "Principles"). */
import type { BundleRecord } from './format/bundle.ts';
import type { NodeId } from './format/bytes.ts';
import type { CredentialVerdict } from './format/credential.ts';
import type { Descriptor } from './format/descriptor.ts';
import type { ProgramEvent } from './format/events.ts';
import type { Address } from './format/message.ts';

/** Unique for the life of the process. */
export type ConnectionId = number;

/** Relates the answer of the driver to a request of the engine. */
export type RequestId = number;

/** Both clocks, read once per step. */
export interface Now {
  /** For timers and order; never goes back, from an arbitrary start. */
  readonly monotonicMs: number;
  /** For timestamps: milliseconds since 1970 UTC; may jump. */
  readonly wallMs: number;
}

/** A `datagram` may be lost. A `stream` carries one message reliably; streams arrive in any order. */
export type Channel = 'datagram' | 'stream';

/** The certificate that TLS has verified. */
export interface PeerCertificate {
  /** SHA-256 of the DER of the leaf, 32 bytes. */
  readonly fingerprint: Uint8Array;
  /** The only URI among its subject alternative names, of a form of PROTOCOL 3.1. */
  readonly uri: string;
}

/** `lost`: the peer no longer answers. `refused`: its machine has also answered that its port is closed (PROTOCOL 2.9). */
export type PeerLoss = 'lost' | 'refused';

/** `violation`: the transport closed the connection because the peer violated the protocol. */
export type ConnectionEndCause = 'violation' | PeerLoss;

export interface SubmittedRecord {
  readonly kind: number;
  readonly payload: Uint8Array;
  /** The record does not wait for the next sample, which may be minutes away in a large network. It costs a bundle. */
  readonly isUrgent?: boolean;
  /** The record shows no change, so a calm node publishes no sample for its sake. The record may wait for a minute. */
  readonly isRoutine?: boolean;
  /**
   * The record goes only to the readers, and nobody stores it (PROTOCOL 8.17). If that is not possible, the record is
   * published like any other. Readers accept only a step of a trace in this way.
   */
  readonly isLive?: boolean;
}

export interface RevokedIds {
  readonly nodes: readonly NodeId[];
  /** As `leafKeyId` of a credential. */
  readonly keys: readonly string[];
}

/** The address of a recent peer (PROTOCOL 6.11). */
export interface RememberedPeer {
  readonly address: Address;
  /** Null for an address from the entry `recent peers` of seed-addresses.json, which names no nodes. */
  readonly nodeId: NodeId | null;
}

/** Identifies a question in the whole network (PROTOCOL 7.7). */
export interface QuestionId {
  readonly asker: NodeId;
  readonly incarnation: number;
  readonly number: number;
}

export type Input =
  /** The first input, given once. */
  | { readonly type: 'started' }
  /** The time of `nextWakeup` has come. */
  | { readonly type: 'wake-up' }
  /** This node was measured: one value for each metric of its descriptor; undefined where none could be read. */
  | {
      readonly type: 'sampled';
      /** The values of the descriptor's `metrics`. */
      readonly values: readonly (number | undefined)[];
      /** The values of `slowMetrics`, given with the first and every tenth sample, and when the descriptor changed. */
      readonly slowValues?: readonly (number | undefined)[];
    }
  /** This node's labels, metrics or name changed. */
  | { readonly type: 'descriptor-changed'; readonly descriptor: Descriptor }
  /** Application reports, trust records or dismissals to publish with the next sample (PROTOCOL 4.5). */
  | { readonly type: 'records-submitted'; readonly records: readonly SubmittedRecord[] }
  /** Bundles of other nodes that an earlier life of this node stored. They never make their origins alive (PROTOCOL 8.14). */
  | {
      readonly type: 'records-restored';
      readonly bundles: readonly { readonly bytes: Uint8Array; readonly ageMs: number }[];
      /** The origins that had failed then, and whose newest bundle is among these. */
      readonly failed?: readonly NodeId[];
    }
  /** What `Engine.rememberedPeers` returned in an earlier life of this node. */
  | { readonly type: 'peers-restored'; readonly peers: readonly RememberedPeer[] }
  /** A person views `node`, which should publish more often. */
  | { readonly type: 'node-watched'; readonly node: NodeId }
  /** A person or a program reads the state of the network, so this node wants live samples of the others. */
  | { readonly type: 'network-watched' }
  /**
   * Prometheus reads the values of other nodes, so this node wants one sample of each node in each `intervalMs`. Without
   * that field, it wants every sample that they measure (PROTOCOL 8.21).
   */
  | { readonly type: 'network-scraped'; readonly intervalMs?: number }
  /** The application asks other members. Events with the same ticket bring their answers, and the end (PROTOCOL 7.10). */
  | {
      readonly type: 'question-submitted';
      readonly ticket: number;
      readonly nodes: readonly NodeId[];
      readonly payload: Uint8Array;
      readonly timeoutMs: number;
    }
  /** The application answers the event `question-received`. */
  | { readonly type: 'answer-submitted'; readonly question: QuestionId; readonly payload: Uint8Array }
  /** This program has events or changed values. The event `turn-granted` follows once the budget allows it (PROTOCOL 7.15). */
  | { readonly type: 'turn-wanted' }
  /** Uses a turn for the records of the program's topics, which are ordered by kind. */
  | { readonly type: 'values-submitted'; readonly records: readonly BundleRecord[] }
  /** Uses a turn for one batch of events, within `eventLimits`. */
  | { readonly type: 'events-submitted'; readonly events: readonly ProgramEvent[] }
  /** This program is about to stop, and waits for `Engine.unconfirmed` to be empty (PROTOCOL 7.21). */
  | { readonly type: 'handover-wanted' }
  /** This program is the only running member, as a first seed is. Its events and values so far need no receipt. */
  | { readonly type: 'alone-on-purpose' }
  /** This node's certificate was renewed. */
  | { readonly type: 'credential-renewed'; readonly credential: Uint8Array }
  /** The trusted roots changed. */
  | { readonly type: 'trust-changed' }
  /** Everything that is revoked now. */
  | { readonly type: 'revocations-changed'; readonly revoked: RevokedIds }
  /** The answer to `discover`. */
  | { readonly type: 'discovered'; readonly addresses: readonly Address[] }
  /** Discovery has other seeds now, so its earlier answers no longer count. */
  | { readonly type: 'seeds-replaced' }
  /** Other nodes reach this node at this address now. */
  | { readonly type: 'address-changed'; readonly address: Address }
  /** The machines behind the router of this machine derive the same id. Null if the router is unknown (PROTOCOL 6.19). */
  | { readonly type: 'lan-identified'; readonly lanId: Uint8Array | null }
  /** A member may run at this address, and this node wants to know which member (PROTOCOL 6.7). */
  | { readonly type: 'dial-wanted'; readonly address: Address }
  /** A `dial` did not lead to a connection. */
  | { readonly type: 'dial-failed'; readonly address: Address; readonly reason: string }
  /** A `dial` has reached this process itself. */
  | { readonly type: 'dialled-self'; readonly address: Address }
  /** TLS has authenticated both ends of a connection; the engine continues with the hello. */
  | {
      readonly type: 'connection-opened';
      readonly connection: ConnectionId;
      readonly direction: 'dialled' | 'accepted';
      /** The address that was dialled, or from which the peer sends. */
      readonly address: Address;
      /** SHA-256 of our own leaf on this connection, 32 bytes. */
      readonly localFingerprint: Uint8Array;
      readonly peer: PeerCertificate;
      readonly maxDatagramBytes: number;
    }
  /** Either end closed the connection, or it was lost. */
  | {
      readonly type: 'connection-closed';
      readonly connection: ConnectionId;
      readonly reason: string;
      readonly cause?: ConnectionEndCause;
    }
  /** The engine does not change `bytes`, but may keep views of them. */
  | {
      readonly type: 'message-received';
      readonly connection: ConnectionId;
      readonly channel: Channel;
      readonly bytes: Uint8Array;
    }
  /** The transport has sent `count` more messages, or dropped them as datagrams. */
  | { readonly type: 'messages-sent'; readonly connection: ConnectionId; readonly count: number }
  /** The current estimate of the transport. */
  | { readonly type: 'round-trip-measured'; readonly connection: ConnectionId; readonly milliseconds: number }
  /** The answer to `sign`. */
  | { readonly type: 'signed'; readonly request: RequestId; readonly signature: Uint8Array }
  /** The answer to `verify-signature`. */
  | { readonly type: 'signature-verified'; readonly request: RequestId; readonly valid: boolean }
  /** The answer to `verify-credential`. */
  | { readonly type: 'credential-verified'; readonly request: RequestId; readonly result: CredentialVerdict }
  /** This process was stalled for this long and received no heartbeats. */
  | { readonly type: 'stalled'; readonly milliseconds: number }
  /** A timer of this process has fired more than `lagMs` late (PROTOCOL 8.19). */
  | { readonly type: 'lagged' }
  /** The process is about to end: publish the farewell. `retires`: the node will not return. */
  | { readonly type: 'leaving'; readonly retires?: boolean };
