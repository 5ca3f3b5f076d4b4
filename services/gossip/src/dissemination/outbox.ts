/**
 * Send queues with back-pressure, one for each peer (PROTOCOL 7.4): control messages first, then bundles, at most
 * `maxOutstandingMessages` at a time. Bundles wait by origin and are dropped once superseded, so a slow peer costs bounded
 * memory and gets fresh records.
 */
import { decodeBundle, kinds } from '../format/bundle.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import { encodeMessage, pushOverheadBytes, relayedBundleOverheadBytes } from '../format/codec.ts';
import { compressMessage, looksIncompressible } from '../format/compression.ts';
import { isProgramData } from '../format/events.ts';
import type { Message, Push, RelayedBundle } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { type StoredBundle, totalBytes } from '../state/stored-bundle.ts';
import type { PeerConnection } from '../state/peers.ts';
import { forgetSentBackground } from './background-window.ts';

export class Outbox {
  readonly #context: Context;
  /** Peers with queued bundles, and when they may be flushed. */
  readonly #dirty = new Map<PeerConnection, number>();
  /** Peers whose next bundles go on streams. In an idle network, no later bundle would soon replace a lost one. */
  readonly #reliable = new Set<PeerConnection>();
  /** When the first of them may be flushed. */
  #nextFlushMs = Number.POSITIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  /** `best-effort` sends a datagram if the message fits in one; otherwise it is a stream. */
  send(peer: PeerConnection, message: Message, delivery: 'reliable' | 'best-effort' = 'reliable'): void {
    const encoded = encodeMessage(message, this.#context.allocator);
    const channel = delivery === 'best-effort' && encoded.length <= peer.maxDatagramBytes ? 'datagram' : 'stream';
    if (peer.queuedMessages.length >= limits.maxWaitingMessages)
      return this.#context.reportLimitReached('maxWaitingMessages');
    const bytes = this.#compressIfLarge(peer, message, encoded);
    peer.queuedMessages.push({ channel, bytes });
    this.#context.emit({
      type: 'message-counted',
      direction: 'sent',
      kind: message.type,
      bytes: bytes.length,
      bundles: message.type === 'push' ? message.bundles.length : 0,
    });
    this.#drain(peer);
  }

  #compressIfLarge(peer: PeerConnection, message: Message, encoded: Uint8Array): Uint8Array {
    const { config, capabilities, isIdle } = this.#context;
    if (config.compression === undefined || message.type !== 'push') return encoded;
    // Leave repairs uncompressed in a large network, which is never idle, because CPU time limits a join there.
    if (message.path !== 'eager' && !isIdle) return encoded;
    const mayShrink = message.bundles.some(isWorthCompressing);
    if (!mayShrink || !capabilities.peerHas(peer, protocolCapabilities.deflate)) return encoded;
    return compressMessage(encoded, config.compression);
  }

  /** Queues a bundle, and drops queued ones that it supersedes. */
  queueBundle(peer: PeerConnection, origin: Origin, stored: StoredBundle): void {
    const queued = peer.queuedBundles.get(origin.id);
    if (queued === undefined) {
      peer.queuedBundles.set(origin.id, [stored]);
    } else {
      const rest = queued.filter((other) => other.currentKinds.length > 0 && other !== stored);
      peer.queuedBytes -= totalBytes(queued) - totalBytes(rest);
      rest.push(stored);
      peer.queuedBundles.set(origin.id, rest);
    }
    peer.queuedBytes += stored.bundle.bytes.length;
    const { config, sampleIntervalMs, isSavingWork, maySaveWork } = this.#context;
    const hasSample = stored.bundle.has(kinds.sample);
    if (isSavingWork || (maySaveWork && !hasSample)) this.#reliable.add(peer);
    const canWait = sampleIntervalMs > config.sampleIntervalMs && hasSample;
    this.#markDirty(peer, canWait ? this.#context.rest.delayFactor * limits.sampleBatchMs : limits.batchMs);
  }

  /** The transport has sent `count` messages. */
  onSent(peer: PeerConnection, count: number): void {
    peer.outstanding = Math.max(0, peer.outstanding - count);
    forgetSentBackground(peer);
    if (peer.queuedMessages.length > 0) this.#drain(peer);
    if (peer.queuedBundles.size > 0 && !this.#dirty.has(peer)) this.#markDirty(peer, limits.batchMs);
  }

  /** `batchMs` counts from the last flush of this peer. */
  #markDirty(peer: PeerConnection, batchMs: number): void {
    const dueMs = Math.min(this.#dirty.get(peer) ?? Number.POSITIVE_INFINITY, peer.flushedAtMs + batchMs);
    this.#dirty.set(peer, dueMs);
    this.#nextFlushMs = Math.min(this.#nextFlushMs, dueMs);
  }

  forget(peer: PeerConnection): void {
    this.#dirty.delete(peer);
    this.#reliable.delete(peer);
    peer.queuedBundles.clear();
    peer.queuedMessages.length = 0;
  }

  /** Called at the end of each step. Each peer is flushed at most once in `batchMs`, so that bundles share messages under load. */
  flush(): void {
    const { nowMs, timers } = this.#context;
    if (nowMs >= this.#nextFlushMs) {
      this.#nextFlushMs = Number.POSITIVE_INFINITY;
      for (const [peer, dueMs] of this.#dirty) {
        if (nowMs < dueMs) {
          this.#nextFlushMs = Math.min(this.#nextFlushMs, dueMs);
          continue;
        }
        this.#dirty.delete(peer);
        this.#flushPeer(peer);
      }
    }
    if (this.#nextFlushMs !== Number.POSITIVE_INFINITY) timers.setNoLaterThan('flush', this.#nextFlushMs);
  }

  /** Whether the transport has sent everything for this peer. */
  isEmpty(peer: PeerConnection): boolean {
    return peer.queuedMessages.length === 0 && peer.queuedBundles.size === 0 && peer.outstanding === 0;
  }

  #drain(peer: PeerConnection): void {
    const count = Math.min(peer.queuedMessages.length, limits.maxOutstandingMessages - peer.outstanding);
    if (count <= 0) return;
    peer.outstanding += count;
    for (const { channel, bytes } of peer.queuedMessages.splice(0, count))
      this.#context.emit({ type: 'send', connection: peer.connection, channel, bytes });
  }

  #flushPeer(peer: PeerConnection): void {
    peer.flushedAtMs = this.#context.nowMs;
    const isReliable = this.#reliable.delete(peer);
    while (
      peer.queuedBundles.size > 0 &&
      peer.queuedMessages.length === 0 &&
      peer.outstanding < limits.maxOutstandingMessages
    ) {
      const usesStream = isReliable || peer.queuedBytes > limits.datagramBacklogBytes;
      const bundles = this.#takeBundles(peer, usesStream ? limits.streamBatchBytes : peer.maxDatagramBytes);
      if (bundles.length > 0)
        this.send(peer, { type: 'push', path: 'eager', bundles }, usesStream ? 'reliable' : 'best-effort');
    }
  }

  /** Takes bundles that fit in a message of `maxBytes`; a bundle that is too large goes alone. */
  #takeBundles(peer: PeerConnection, maxBytes: number): RelayedBundle[] {
    const relayed: RelayedBundle[] = [];
    let bytes = pushOverheadBytes;
    for (const [origin, queued] of peer.queuedBundles) {
      for (let stored = queued[0]; stored !== undefined; stored = queued[0]) {
        const cost = stored.bundle.bytes.length + relayedBundleOverheadBytes;
        if (relayed.length > 0 && bytes + cost > maxBytes) return relayed;
        queued.shift();
        peer.queuedBytes -= stored.bundle.bytes.length;
        if (stored.currentKinds.length === 0) continue;
        relayed.push(this.#toRelayedBundle(peer, stored));
        bytes += cost;
      }
      peer.queuedBundles.delete(origin);
      if (bytes > maxBytes) break;
    }
    return relayed;
  }

  /** Adds the time since the bundle arrived and half a round trip to its age (PROTOCOL 7.6). */
  #toRelayedBundle(peer: PeerConnection, { hops, createdAtMs, cutAgeMs = 0, bundle }: StoredBundle): RelayedBundle {
    return {
      hops: Math.min(hops + 1, limits.maxHops),
      ageMs: this.#context.nowMs - createdAtMs + cutAgeMs + peer.roundTripMs / 2,
      bytes: bundle.bytes,
    };
  }

  /** Sends bundles outside the broadcast tree, on streams of at most `streamBatchBytes`. Returns their bytes. */
  sendBundles(peer: PeerConnection, path: Push['path'], bundles: readonly StoredBundle[]): number {
    let relayed: RelayedBundle[] = [];
    let bytes = 0;
    let total = 0;
    for (const [i, stored] of bundles.entries()) {
      const cost = stored.bundle.bytes.length + relayedBundleOverheadBytes;
      relayed.push(this.#toRelayedBundle(peer, stored));
      bytes += cost;
      total += cost;
      const next = bundles[i + 1];
      if (
        next !== undefined &&
        bytes + next.bundle.bytes.length + relayedBundleOverheadBytes <= limits.streamBatchBytes
      )
        continue;
      this.send(peer, { type: 'push', path, bundles: relayed });
      relayed = [];
      bytes = 0;
    }
    return total;
  }
}

/** Snapshots are compressed already, and so are the events of some programs. Every relay would try again for each peer. */
function isWorthCompressing({ bytes }: RelayedBundle): boolean {
  if (bytes.length < limits.minCompressedBundleBytes) return false;
  const decoded = decodeBundle(bytes);
  return !(decoded.ok && isProgramData(decoded.value) && looksIncompressible(bytes));
}
