/** The connections of this node and the state of each. */
import type { Channel, ConnectionId, Input } from '../input.ts';
import type { NodeId } from '../format/bytes.ts';
import type { CredentialFacts } from '../format/credential.ts';
import type { Address, Hello } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from './bounded-map.ts';
import type { StoredBundle } from './stored-bundle.ts';
import { PeerQuota } from './peer-quota.ts';

/** Progress of the comparison of the whole store with a new peer (PROTOCOL 9.6). */
export interface CatchUp {
  /** The random prefix at which it began. */
  readonly start: Uint8Array;
  /** Where the next digest begins. */
  next: Uint8Array;
  /** The comparison has passed the end of the id space and returns to `start`. */
  wrapped: boolean;
  /** Times since the last round that it resumed where the peer had stopped. */
  continued: number;
  /** Whether the peer had more to send than fits in one answer. */
  hasBacklog: boolean;
}

export class PeerConnection {
  readonly connection: ConnectionId;
  readonly direction: 'dialled' | 'accepted';
  /** Empty once the connection has closed. */
  address: Address;
  readonly localFingerprint: Uint8Array;
  readonly peerFingerprint: Uint8Array;
  readonly maxDatagramBytes: number;
  readonly openedAtMs: number;

  // Written by connection-manager.ts.
  phase: 'awaiting-hello' | 'awaiting-proof' | 'connected' | 'closed' = 'awaiting-hello';
  /** Claimed by its hello; proven once `isAuthenticated`. */
  id: NodeId | null = null;
  /** Ours, for its proof. */
  readonly nonce: Uint8Array;
  hello: Hello | null = null;
  /** A proof that arrived before the hello. */
  earlyProof: Uint8Array | null = null;
  proofSeen = false;
  proofVerified = false;
  /** The facts of the peer's credential, once the credential was admitted. */
  credentialFacts: CredentialFacts | null = null;
  /** Messages that arrived before the end of the handshake, in order. */
  readonly earlyMessages: Uint8Array[] = [];
  earlyBytes = 0;

  // Written by ways-out.ts and branches.ts.
  /** Whether this node is behind a router, and the peer is outside (PROTOCOL 6.17). */
  isWayOut = false;
  /** Whether the peer is behind a router, and this node is outside (PROTOCOL 6.18). */
  isBranchHost = false;

  // Written by outbox.ts.
  /** Bundles to push, by origin, without superseded ones. */
  readonly queuedBundles = new Map<NodeId, StoredBundle[]>();
  queuedBytes = 0;
  /** Messages that wait because too many are outstanding. */
  readonly queuedMessages: { readonly channel: Channel; readonly bytes: Uint8Array }[] = [];
  /** Messages that the transport has not sent yet. */
  outstanding = 0;
  flushedAtMs = Number.NEGATIVE_INFINITY;

  // Written by background-window.ts.
  /** The sizes of the last messages of low priority, newest first. */
  backgroundSizes: readonly number[] = [];

  // Written by broadcast-tree.ts.
  /** Origins for which this link is eager. */
  eagerOrigins = 0;
  /** Missing origins that it announced by IHAVE. */
  pendingIHaves = 0;

  // Written by anti-entropy.ts.
  /** Null once the whole store was compared. */
  catchUp: CatchUp | null = null;
  /** The range of the digest that it has not answered yet. */
  pendingDigest: { readonly from: Uint8Array; readonly to: Uint8Array; readonly atMs: number } | null = null;
  /** Bundles that it sent in answer to that digest. */
  bundlesReceived = 0;

  /** As measured by the transport. */
  roundTripMs = 0;
  /** The quota of this connection. Once connected, it is the quota of the peer's node. */
  quota: PeerQuota;

  constructor(opened: Extract<Input, { type: 'connection-opened' }>, nonce: Uint8Array, nowMs: number) {
    this.connection = opened.connection;
    this.direction = opened.direction;
    this.address = opened.address;
    this.localFingerprint = opened.localFingerprint;
    this.peerFingerprint = opened.peer.fingerprint;
    this.maxDatagramBytes = opened.maxDatagramBytes;
    this.openedAtMs = nowMs;
    this.nonce = nonce;
    this.quota = new PeerQuota(nowMs);
  }

  /** Whether both its credential and its proof were accepted: only then is it the node that it claims to be. */
  get isAuthenticated(): boolean {
    return this.credentialFacts !== null && this.proofVerified;
  }
}

export class PeerTable {
  readonly #byConnection = new Map<ConnectionId, PeerConnection>();
  /** An array because every push iterates over it; replaced, never changed. */
  #connected: readonly PeerConnection[] = [];
  /** Quotas of nodes whose connection ended, for when they reconnect. */
  readonly #disconnectedQuotas = new BoundedMap<NodeId, PeerQuota>(limits.maxDisconnectedNodes);

  get size(): number {
    return this.#byConnection.size;
  }

  get(connection: ConnectionId): PeerConnection | undefined {
    return this.#byConnection.get(connection);
  }

  add(peer: PeerConnection): void {
    this.#byConnection.set(peer.connection, peer);
  }

  remove(peer: PeerConnection): void {
    this.#byConnection.delete(peer.connection);
    if (peer.id === null || !this.#connected.includes(peer)) return;
    this.#connected = this.#connected.filter((other) => other !== peer);
    this.#disconnectedQuotas.set(peer.id, peer.quota);
  }

  /** Ends the handshake. The peer gets the quota that its node had before (PROTOCOL 11.3). */
  markConnected(peer: PeerConnection, id: NodeId): void {
    peer.phase = 'connected';
    peer.quota = this.#disconnectedQuotas.get(id) ?? peer.quota;
    this.#disconnectedQuotas.delete(id);
    this.#connected = [...this.#connected, peer];
  }

  /** Whether this node broke the protocol within the last `banMs` (PROTOCOL 7.2). */
  isBanned(id: NodeId, nowMs: number): boolean {
    return nowMs < (this.#disconnectedQuotas.get(id)?.bannedUntilMs ?? Number.NEGATIVE_INFINITY);
  }

  onTrustChanged(nowMs: number): void {
    for (const { quota } of this.#connected) quota.onTrustChanged(nowMs);
    for (const quota of this.#disconnectedQuotas.values()) quota.onTrustChanged(nowMs);
  }

  /** Returns the connections that have completed the handshake. */
  connected(): readonly PeerConnection[] {
    return this.#connected;
  }

  findConnected(id: NodeId): PeerConnection | undefined {
    return this.#connected.find((peer) => peer.id === id);
  }

  all(): IterableIterator<PeerConnection> {
    return this.#byConnection.values();
  }
}
