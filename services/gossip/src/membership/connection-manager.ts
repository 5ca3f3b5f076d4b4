/**
 * Manages peer connections: the handshake of hello and proof on a connection that TLS has authenticated, one connection per
 * node, bans of nodes that broke the protocol, and close codes (PROTOCOL 7.2, 7.3). A credential alone admits nobody, since
 * anybody can copy it: the peer also proves that it has the node key (PROTOCOL 3.5).
 */
import { equalBytes, type NodeId, toHex } from '../format/bytes.ts';
import type { CredentialFacts, CredentialVerdict } from '../format/credential.ts';
import type { Address, Hello, Message, Proof } from '../format/message.ts';
import { signingInput } from '../format/signature.ts';
import { parseSpiffeId } from '../format/spiffe-id.ts';
import type { Input, PeerCertificate, PeerLoss } from '../input.ts';
import { limits } from '../limits.ts';
import type { Outbox } from '../dissemination/outbox.ts';
import type { Context } from '../state/context.ts';
import { PeerConnection } from '../state/peers.ts';
import { randomBytes } from '../state/random.ts';

/** Application error codes with which connections are closed (PROTOCOL 7.3). */
export const peerCloseCodes = { refused: 2, surplus: 3, replaced: 4, late: 5 } as const;

const nonceBytes = 32;
const ownIdentity = 'own identity';

export interface ConnectionManagerListener {
  /** Nothing is verified yet. */
  onHello(address: Address, nodeId: NodeId, incarnation: number): void;
  onPeerUp(peer: PeerConnection): void;
  /** The peer is no longer in the table. `loss` is null if either end has closed the connection on purpose. */
  onPeerDown(peer: PeerConnection, loss: PeerLoss | null): void;
  /** Returns whether the leaf already belongs to another node (PROTOCOL 3.4). */
  reportLeafReuse(facts: CredentialFacts): boolean;
  /** A connection whose credential was admitted has ended. */
  onDisconnected(facts: CredentialFacts): void;
  /** This address leads to this node itself. */
  onDialledSelf(address: Address): void;
}

export class ConnectionManager {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #listener: ConnectionManagerListener;

  constructor(context: Context, outbox: Outbox, listener: ConnectionManagerListener) {
    this.#context = context;
    this.#outbox = outbox;
    this.#listener = listener;
  }

  onOpened(opened: Extract<Input, { type: 'connection-opened' }>): void {
    const { peers, timers, nowMs, config, selfBytes, incarnation, credential } = this.#context;
    const limit = this.#reachedLimitFor(opened.peer);
    if (limit !== null) {
      this.#context.reportLimitReached(limit);
      const reason = 'no room for another connection';
      this.#context.emit({ type: 'close', connection: opened.connection, code: peerCloseCodes.surplus, reason });
      return;
    }
    const peer = new PeerConnection(opened, randomBytes(config.random, nonceBytes), nowMs);
    peers.add(peer);
    this.#outbox.send(peer, {
      type: 'hello',
      clusterTag: config.clusterTag,
      nodeId: selfBytes,
      incarnation,
      nonce: peer.nonce,
      peers: peers.connected().length,
      credential,
    });
    timers.setNoLaterThan('handshake', nowMs + limits.handshakeDeadlineMs);
  }

  /** The limit that another connection with this certificate would exceed. */
  #reachedLimitFor({ fingerprint, uri }: PeerCertificate): 'maxConnections' | 'maxHandshakesPerLeaf' | null {
    const { peers } = this.#context;
    if (peers.size >= limits.maxConnections) return 'maxConnections';
    if (parseSpiffeId(uri)?.form === 'shared') return null;
    let handshakes = 0;
    for (const peer of peers.all())
      if (peer.phase !== 'connected' && equalBytes(peer.peerFingerprint, fingerprint)) handshakes += 1;
    return handshakes >= limits.maxHandshakesPerLeaf ? 'maxHandshakesPerLeaf' : null;
  }

  /** Handles a message of a peer that is not connected yet. Other messages than hello and proof wait until it is. */
  onHandshakeMessage(peer: PeerConnection, message: Message, bytes: Uint8Array): void {
    if (message.type === 'hello') return this.#onHello(peer, message);
    if (message.type === 'proof') return this.#onProof(peer, message);
    peer.earlyBytes += bytes.length;
    if (peer.earlyMessages.length < limits.maxEarlyMessages && peer.earlyBytes <= limits.maxEarlyBytes) {
      peer.earlyMessages.push(bytes);
      return;
    }
    this.#context.reportLimitReached(peer.earlyBytes > limits.maxEarlyBytes ? 'maxEarlyBytes' : 'maxEarlyMessages');
    this.refuse(peer, 'messages before the handshake');
  }

  #onHello(peer: PeerConnection, hello: Hello): void {
    const { config, selfBytes, peers, nowMs, requests } = this.#context;
    if (peer.hello !== null) return this.refuse(peer, 'a second hello');
    if (!equalBytes(hello.clusterTag, config.clusterTag)) return this.refuse(peer, 'wrong cluster');
    if (equalBytes(hello.nodeId, selfBytes)) {
      if (peer.direction === 'dialled') this.#listener.onDialledSelf(peer.address);
      return this.refuse(peer, ownIdentity);
    }
    const id = toHex(hello.nodeId);
    this.#listener.onHello(peer.address, id, hello.incarnation);
    if (peers.isBanned(id, nowMs)) return this.refuse(peer, 'banned after a protocol violation');
    peer.hello = hello;
    peer.id = id;
    peer.phase = 'awaiting-proof';
    requests.verifyCredential(hello.credential, this.#context.now.wallMs, (verdict) =>
      this.#onCredentialVerified(peer, verdict),
    );
    requests.sign(this.#proofMessage(peer, hello, peer.direction), (signature) => {
      if (peer.phase !== 'closed') this.#outbox.send(peer, { type: 'proof', signature });
    });
    if (peer.earlyProof !== null) this.#verifyProof(peer, hello, peer.earlyProof);
  }

  #onProof(peer: PeerConnection, { signature }: Proof): void {
    if (peer.proofSeen) return this.refuse(peer, 'a second proof');
    peer.proofSeen = true;
    if (peer.hello === null) peer.earlyProof = signature;
    else this.#verifyProof(peer, peer.hello, signature);
  }

  #verifyProof(peer: PeerConnection, hello: Hello, signature: Uint8Array): void {
    const message = this.#proofMessage(peer, hello, peer.direction === 'dialled' ? 'accepted' : 'dialled');
    this.#context.requests.verifySignature({ publicKey: hello.nodeId, message, signature }, (valid) => {
      if (peer.phase === 'closed') return;
      if (!valid) return this.refuse(peer, 'its proof is not signed by the key that it names');
      peer.proofVerified = true;
      this.#completeIfAuthenticated(peer);
    });
  }

  /** What the end that `dialled` or `accepted` signs. It names both ends of this connection, so that it is worth nothing on another. */
  #proofMessage(peer: PeerConnection, hello: Hello, signer: 'dialled' | 'accepted'): Uint8Array {
    const ours = [peer.localFingerprint, peer.nonce, this.#context.selfBytes];
    const theirs = [peer.peerFingerprint, hello.nonce, hello.nodeId];
    const [dialler, acceptor] = peer.direction === 'dialled' ? [ours, theirs] : [theirs, ours];
    const parts = dialler.flatMap((part, i) => [...part, ...(acceptor[i] as Uint8Array)]);
    return signingInput('starling/proof/1', Uint8Array.of(signer === 'dialled' ? 0 : 1, ...parts));
  }

  #onCredentialVerified(peer: PeerConnection, verdict: CredentialVerdict): void {
    if (peer.phase === 'closed') return;
    if (!verdict.ok) return this.refuse(peer, `credential ${verdict.reason}`);
    const facts = verdict.value;
    if (facts.nodeId !== peer.id) return this.refuse(peer, 'credential of another node');
    if (!equalBytes(facts.leafFingerprint, peer.peerFingerprint))
      return this.refuse(peer, 'credential of another certificate than the one presented');
    if (this.#context.revoked.has(facts.nodeId, facts)) return this.refuse(peer, 'revoked');
    if (this.#listener.reportLeafReuse(facts)) return this.refuse(peer, 'its certificate belongs to another node');
    peer.credentialFacts = facts;
    this.#completeIfAuthenticated(peer);
  }

  #completeIfAuthenticated(peer: PeerConnection): void {
    if (!peer.isAuthenticated || peer.id === null) return;
    const { connection, id, direction, address } = peer;
    const existing = this.#context.peers.findConnected(id);
    if (existing !== undefined) {
      const duplicate = this.#selectSurvivor(existing, peer) === peer ? existing : peer;
      this.close(duplicate, peerCloseCodes.replaced, 'another connection to this node is kept');
      if (duplicate === peer) return;
    }
    this.#context.peers.markConnected(peer, id);
    this.#context.emit({ type: 'peer-up', connection, peer: id, direction, address });
    this.#listener.onPeerUp(peer);
  }

  /** If both ends dialled at the same time, both keep what the smaller id dialled; otherwise, as after a restart, the newer one. */
  #selectSurvivor(older: PeerConnection, newer: PeerConnection): PeerConnection {
    if (older.hello?.incarnation !== newer.hello?.incarnation || older.direction === newer.direction) return newer;
    const surviving = this.#context.config.self < (newer.id as NodeId) ? 'dialled' : 'accepted';
    return newer.direction === surviving ? newer : older;
  }

  /**
   * Closes the connection of a peer that broke the protocol. An authenticated node is banned for `banMs` and loses all its
   * connections, since a false signature may be found only after the node has reconnected (PROTOCOL 7.2).
   */
  refuse(peer: PeerConnection, reason: string): void {
    if (!peer.isAuthenticated) return this.#refuseConnection(peer, reason);
    peer.quota.bannedUntilMs = this.#context.nowMs + limits.banMs;
    for (const other of [...this.#context.peers.all()]) if (other.id === peer.id) this.#refuseConnection(other, reason);
  }

  #refuseConnection(peer: PeerConnection, reason: string): void {
    this.#context.emit({ type: 'peer-refused', connection: peer.connection, peer: peer.id, reason });
    this.close(peer, peerCloseCodes.refused, reason);
  }

  close(peer: PeerConnection, code: number, reason: string): void {
    if (peer.phase === 'closed') return;
    this.#context.emit({ type: 'close', connection: peer.connection, code, reason });
    this.#remove(peer, reason);
  }

  /** The transport has closed the connection. */
  onClosed({ connection, reason, cause }: Extract<Input, { type: 'connection-closed' }>): void {
    const peer = this.#context.peers.get(connection);
    if (peer === undefined) return;
    if (cause === 'violation') return this.refuse(peer, reason);
    this.#remove(peer, reason, cause);
  }

  #remove(peer: PeerConnection, reason: string, loss: PeerLoss | null = null): void {
    const wasConnected = peer.phase === 'connected';
    peer.phase = 'closed';
    this.#context.peers.remove(peer);
    this.#outbox.forget(peer);
    if (peer.credentialFacts !== null) this.#listener.onDisconnected(peer.credentialFacts);
    if (!wasConnected) return this.#reportFailedHandshake(peer, reason);
    this.#context.emit({
      type: 'peer-down',
      connection: peer.connection,
      peer: peer.id ?? '',
      reason,
      ...(loss !== null && { isLost: true }),
    });
    this.#listener.onPeerDown(peer, loss);
    // Origins may refer to a closed connection for a long time, and must not keep its address in memory.
    peer.address = '';
  }

  /** A node without peers must be able to say why it has none. A seed that is this node itself is no failure. */
  #reportFailedHandshake({ direction, address }: PeerConnection, reason: string): void {
    if (direction !== 'dialled' || this.#context.peers.connected().length > 0 || reason.endsWith(ownIdentity)) return;
    this.#context.emit({ type: 'dial-failed', address, reason });
  }

  closeExpiredHandshakes(): void {
    const { peers, nowMs, timers } = this.#context;
    for (const peer of [...peers.all()]) {
      if (peer.phase === 'connected') continue;
      const dueMs = peer.openedAtMs + limits.handshakeDeadlineMs;
      if (dueMs <= nowMs) this.close(peer, peerCloseCodes.late, 'the handshake took too long');
      else timers.setNoLaterThan('handshake', dueMs);
    }
  }
}
