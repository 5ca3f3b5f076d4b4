/**
 * Sends the events and changed values of programs with the lowest priority (PROTOCOL 7.14). A bundle leaves in the step in
 * which it is queued, unless the transport is busy. The origins take turns, so a busy program delays only itself.
 */
import type { NodeId } from '../format/bytes.ts';
import { eventsKind } from '../format/events.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import { type StoredBundle, totalBytes } from '../state/stored-bundle.ts';
import { noteBackgroundMessage, unsentBackgroundBytes } from './background-window.ts';
import type { Outbox } from './outbox.ts';

type Path = 'eager' | 'graft';

/** So many bytes of small bundles in one message may overtake a large bundle that has to wait. */
const overtakingBytes = 1_024;
/** The limit of unsent bytes. A largest bundle fits even if all other unsent messages have overtaken it. */
const windowBytes = limits.maxBundleBytes + (limits.maxBackgroundOutstanding - 1) * overtakingBytes;

interface OriginQueue {
  readonly waiting: { readonly stored: StoredBundle; readonly path: Path }[];
  bytes: number;
}

interface PeerQueue {
  /** The origin whose turn is next comes first. */
  readonly origins: Map<NodeId, OriginQueue>;
  bytes: number;
}

export class ProgramQueue {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #peers = new Map<PeerConnection, PeerQueue>();

  constructor(context: Context, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
  }

  get isEmpty(): boolean {
    return this.#peers.size === 0;
  }

  isEmptyFor(peer: PeerConnection): boolean {
    return !this.#peers.has(peer);
  }

  add(peer: PeerConnection, stored: StoredBundle, path: Path): void {
    const { origin, bytes } = stored.bundle;
    const queue = this.#peers.get(peer) ?? { origins: new Map<NodeId, OriginQueue>(), bytes: 0 };
    const own = queue.origins.get(origin) ?? { waiting: [], bytes: 0 };
    if (path === 'graft' && own.waiting.some((other) => other.stored === stored)) return;
    this.#peers.set(peer, queue);
    queue.origins.set(origin, own);
    own.waiting.push({ stored, path });
    own.bytes += bytes.length;
    queue.bytes += bytes.length;
    while (queue.bytes > limits.maxProgramQueueBytes) this.#dropFromLongest(queue);
  }

  /** Call this method at the end of each step, after all other queues. */
  flush(): void {
    for (const [peer, queue] of this.#peers) {
      let hasRoom = peer.phase === 'connected';
      while (hasRoom && queue.origins.size > 0) hasRoom = this.#sendMessage(peer, queue);
      if (peer.phase !== 'connected' || queue.origins.size === 0) this.#peers.delete(peer);
    }
  }

  /** The peer notices the missing batch, and asks for it once it can take more. */
  #dropFromLongest(queue: PeerQueue): void {
    const [origin, longest] = [...queue.origins].reduce((most, other) =>
      other[1].bytes > most[1].bytes ? other : most,
    );
    takeFirst(queue, origin, longest);
    this.#context.reportLimitReached('maxProgramQueueBytes');
  }

  /** Returns false if nothing fits beside the unsent messages. */
  #sendMessage(peer: PeerConnection, queue: PeerQueue): boolean {
    const bundles: StoredBundle[] = [];
    let roomBytes = windowBytes - unsentBackgroundBytes(peer);
    let path: Path | null = null;
    // An origin that still has bundles moves to the end of the map, where this loop meets it again.
    for (const [origin, own] of queue.origins) {
      if (roomBytes <= 0) break;
      const next = own.waiting[0] as OriginQueue['waiting'][number];
      const { bundle, currentKinds } = next.stored;
      if (bundle.bytes.length > roomBytes || next.path !== (path ?? next.path)) {
        roomBytes = Math.min(roomBytes, overtakingBytes);
        continue;
      }
      takeFirst(queue, origin, own);
      // A newer value replaces an older value, but every event counts.
      if (currentKinds.length === 0 && !bundle.has(eventsKind)) continue;
      bundles.push(next.stored);
      path = next.path;
      roomBytes -= bundle.bytes.length;
    }
    if (path === null) return false;
    noteBackgroundMessage(peer, totalBytes(bundles));
    this.#outbox.sendBundles(peer, path, bundles);
    return true;
  }
}

function takeFirst(queue: PeerQueue, origin: NodeId, own: OriginQueue): void {
  const bytes = own.waiting.shift()?.stored.bundle.bytes.length ?? 0;
  own.bytes -= bytes;
  queue.bytes -= bytes;
  queue.origins.delete(origin);
  if (own.waiting.length > 0) queue.origins.set(origin, own);
}
