/**
 * Publishes which peers of this node no longer answer, with the newest bundle known of each (PROTOCOL 8.12), and tells the failure
 * detector what other nodes report. A report is valid until the lost node publishes another bundle.
 */
import { kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { decodeLostPeers, encodeLostPeers, type LostPeer } from '../format/lost-peers.ts';
import type { PeerLoss } from '../input.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';

export interface LostPeersListener {
  publish(payload: Uint8Array): void;
  /** The record of this reporter names the other node. */
  onReported(lost: Origin, reporter: NodeId): void;
  /** A node has lost a peer at this time, and other nodes may have died too: time for a roll call (PROTOCOL 8.16). */
  onLoss(atMs: number): void;
  /** Other nodes may have called this node. */
  onAnswerExpected(): void;
  /** This node has lost its last peer, and can tell nobody. */
  onCutOff(): void;
}

export class LostPeers {
  readonly #context: Context;
  readonly #listener: LostPeersListener;
  /** When and how the connection to each peer ended. Removed when it returns, publishes again, leaves or is archived. */
  readonly #lost = new BoundedMap<NodeId, { readonly atMs: number; readonly loss: PeerLoss }>(limits.maxLostPeers);
  #publishedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context, listener: LostPeersListener) {
    this.#context = context;
    this.#listener = listener;
  }

  /** A peer no longer answers. */
  onLost(peer: NodeId, loss: PeerLoss): void {
    const { nowMs, timers, slowdownDelayMs } = this.#context;
    this.#lost.set(peer, { atMs: nowMs, loss });
    // Machines often fail together, and one record names them all.
    const atMs = Math.max(nowMs + limits.lostPeersDelayMs, this.#publishedAtMs + limits.lostPeersIntervalMs);
    // A slowed node may have caused the loss itself, and its report would make all nodes answer a roll call.
    timers.setNoLaterThan('lost-peers', atMs + slowdownDelayMs);
  }

  /** Publishes the peers that are still lost, if there are any. */
  publish(): void {
    const payload = this.payload();
    if (this.#lost.size === 0) return;
    // Without any peer, this node itself is cut off.
    if (this.#context.peers.connected().length === 0) return this.#listener.onCutOff();
    this.#publishedAtMs = this.#context.nowMs;
    this.#listener.publish(payload);
  }

  /** The record of the peers that are still lost. */
  payload(): Uint8Array {
    const { origins, peers } = this.#context;
    const reported: LostPeer[] = [];
    for (const [id, { atMs, loss }] of this.#lost) {
      const origin = origins.get(id);
      const isGone = origin === undefined || origin.state === 'left' || origin.isArchived;
      // If the lost peer has published since then, only the connection was lost.
      const isAlive = (origin?.heartbeatCreatedAtMs ?? 0) > atMs + limits.lostPeersDelayMs;
      if (isGone || isAlive || peers.findConnected(id) !== undefined) this.#lost.delete(id);
      else
        reported.push({
          nodeId: id,
          incarnation: origin.incarnation,
          sequence: origin.sequence,
          isRefused: loss === 'refused',
        });
    }
    return encodeLostPeers(reported);
  }

  /** Handles the record in a merged bundle of this reporter, if it has one. */
  onMerged(reporter: Origin, { bundle, createdAtMs }: StoredBundle): void {
    if (bundle.sequence === reporter.sequence) reporter.hasCausedRollCall = false;
    if (!bundle.has(kinds.lostPeers)) return;
    const reported = lostPeersOf(reporter).flatMap(({ nodeId }) => this.#context.origins.get(nodeId) ?? []);
    const isRecent = this.#context.nowMs - createdAtMs < limits.lostPeersIntervalMs;
    // All peers of a dead node report it, but one roll call is enough.
    const newlyLost = reported.filter(({ hasCausedRollCall }) => !hasCausedRollCall);
    // Answer an old report too: a peer may have stated a lower age to other nodes, which now wait for the answer.
    if (newlyLost.length > 0) this.#listener.onAnswerExpected();
    if (newlyLost.length > 0 && isRecent) {
      for (const lost of newlyLost) lost.hasCausedRollCall = true;
      this.#listener.onLoss(createdAtMs - limits.lostPeersDelayMs);
    }
    for (const lost of reported) if (lost !== reporter) this.#listener.onReported(lost, reporter.id);
  }
}

/**
 * Compares the bundle that the present record of the reporter names with the newest one of the lost node: 0 if they are equal,
 * negative if the node has published something since, and positive if this bundle has not arrived here. Null if it names none.
 */
export function compareLossReport(reporter: Origin, lost: Origin): number | null {
  const report = lostPeersOf(reporter).find(({ nodeId }) => nodeId === lost.id);
  return report === undefined ? null : report.incarnation - lost.incarnation || report.sequence - lost.sequence;
}

/** Whether the present record of the reporter says that the port was closed after the newest bundle of the lost node. */
export function reportsRefusal(reporter: Origin, lost: Origin): boolean {
  const isRefused = lostPeersOf(reporter).some((peer) => peer.nodeId === lost.id && peer.isRefused);
  return isRefused && reporter.state === 'alive' && compareLossReport(reporter, lost) === 0;
}

export function lostPeersOf(reporter: Origin): readonly LostPeer[] {
  const payload = reporter.currentBundle(kinds.lostPeers)?.bundle.payload(kinds.lostPeers);
  return (payload && decodeLostPeers(payload)) ?? [];
}
