/**
 * Fetches missing batches of events, and answers such requests from the log (PROTOCOL 7.17). A member that sees batch 7 after
 * batch 5 grafts its peers in turn until one sends batch 6.
 */
import { isTooBusyForRepair } from '../admission/program-limits.ts';
import type { Outbox } from '../dissemination/outbox.ts';
import type { ProgramQueue } from '../dissemination/program-queue.ts';
import { eventsKind } from '../format/events.ts';
import type { BundleId } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pick } from '../state/random.ts';
import { type StoredBundle, totalBytes } from '../state/stored-bundle.ts';
import type { EventLog } from './event-log.ts';
import type { EventRun } from './event-run.ts';
import type { EventSender } from './event-sender.ts';

interface Repair {
  readonly sender: EventSender;
  readonly sinceMs: number;
  requestAtMs: number;
  /** Whether the sender was the only peer at the last request. */
  awaitedOtherPeer: boolean;
}

export class EventRepair {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #queue: ProgramQueue;
  readonly #log: EventLog;
  readonly #repairs = new Map<EventRun, Repair>();

  constructor(context: Context, outbox: Outbox, queue: ProgramQueue, log: EventLog) {
    this.#context = context;
    this.#outbox = outbox;
    this.#queue = queue;
    this.#log = log;
  }

  /** A missing batch has often only been overtaken, so the first request waits a moment. */
  plan(sender: EventSender, run: EventRun): void {
    if (this.#repairs.has(run)) return;
    const { nowMs, timers } = this.#context;
    const requestAtMs = nowMs + limits.eventReorderMs;
    this.#repairs.set(run, { sender, sinceMs: nowMs, requestAtMs, awaitedOtherPeer: false });
    timers.setNoLaterThan('event-repair', requestAtMs);
  }

  /** Call this method when the timer `event-repair` is due. */
  review(): void {
    const { nowMs, timers } = this.#context;
    for (const [run, repair] of this.#repairs) {
      if (run.needsRepair && repair.requestAtMs <= nowMs) this.#request(run, repair);
      if (run.needsRepair) timers.setNoLaterThan('event-repair', repair.requestAtMs);
      else this.#repairs.delete(run);
    }
  }

  /** Sends what follows the stated bundles, and is not among the current records that anti-entropy sends. */
  onGraft(peer: PeerConnection, wanted: readonly BundleId[]): void {
    const { origins, capabilities } = this.#context;
    if (!capabilities.peerHas(peer, eventsKind)) return;
    for (const id of wanted) {
      const sender = this.#log.findByPrefix(id.prefix);
      const run = sender?.find(id.incarnation);
      const origin = sender?.origin;
      if (run === undefined || origin?.isTrusted !== true) continue;
      const isForgotten = origins.get(origin.id) !== origin;
      const ends = [
        ...(isForgotten ? origin.bundles : []),
        ...(run.farewell?.currentKinds.length === 0 ? [run.farewell] : []),
      ];
      const missingEnds = ends.filter(
        ({ bundle }) => bundle.incarnation > id.incarnation || bundle.sequence > id.sequence,
      );
      if (this.#mayRepair(peer, totalBytes(missingEnds))) this.#outbox.sendBundles(peer, 'graft', missingEnds);
      const batches = run.batches.map(({ stored }) => stored);
      this.send(
        peer,
        batches.filter(({ bundle, currentKinds }) => bundle.sequence > id.sequence && currentKinds.length === 0),
      );
      if (id.sequence < run.skipped.sequence) this.#forward(peer, run, id);
    }
  }

  /** Sends the first of these bundles, within the limits of repairs. */
  send(peer: PeerConnection, bundles: readonly StoredBundle[]): void {
    let leftBytes: number = limits.maxEventRepairBytes;
    for (const stored of bundles) {
      const { length } = stored.bundle.bytes;
      leftBytes -= length;
      if (leftBytes < 0 || !this.#mayRepair(peer, length)) return;
      this.#queue.add(peer, stored, 'graft');
    }
  }

  #mayRepair(peer: PeerConnection, bytes: number): boolean {
    return peer.quota.eventRepairBytes.tryTake(bytes, this.#context.nowMs);
  }

  /** A restarted relay has skipped batches that its peer still needs. The relay fetches them for the peer's next request. */
  #forward(asker: PeerConnection, run: EventRun, id: BundleId): void {
    const { nowMs, config } = this.#context;
    if (!this.#log.isYoung || id.sequence === 0 || nowMs < run.forwardedAtMs + limits.graftDelayMs) return;
    run.forwardedAtMs = nowMs;
    const others = this.#ablePeers().filter((peer) => peer !== asker);
    const peer = pick(config.random, others);
    if (peer !== undefined) this.#outbox.send(peer, { type: 'graft', wanted: [id] });
  }

  #request(run: EventRun, repair: Repair): void {
    const { peers, presentCount, slowdown, nowMs } = this.#context;
    const { sender, sinceMs } = repair;
    const { origin } = sender;
    repair.requestAtMs = nowMs + slowdown.factor * limits.graftDelayMs * (1 + run.requests / 2);
    // A member that is cut off keeps its requests for as long as its peers keep the batches.
    if (peers.connected().length === 0 && nowMs < sinceMs + limits.eventLogMs) return;
    // A restarted sender has lost its log, so only another member can have the end of its previous run.
    const awaitsOtherPeer = presentCount > 2 && peers.connected().every(({ id }) => id === sender.id);
    if (repair.awaitedOtherPeer && !awaitsOtherPeer) run.requests = 0;
    repair.awaitedOtherPeer = awaitsOtherPeer;
    const maxRequests = run.hasHole || awaitsOtherPeer ? limits.maxEventRequests : limits.maxFarewellRequests;
    const waiting = run.firstWaiting;
    if (origin === null || run.requests >= maxRequests) run.giveUp();
    else if (run.requests > 0 && waiting !== undefined && waiting.stored.createdAtMs < nowMs - limits.eventLogMs)
      // The batches before such an old batch have left every log.
      run.giveUpTo(waiting.number - 1);
    else return this.#ask(origin, run);
    sender.passOn();
  }

  /** Asks the source of the newest bundle with every second request, and otherwise each peer in turn. */
  #ask(origin: Origin, run: EventRun): void {
    if (isTooBusyForRepair(origin, this.#context)) return;
    const request = run.requests++;
    const able = this.#ablePeers();
    const { source, incarnation, passedSequence } = run;
    const peer =
      request % 2 === 0 && source !== null && able.includes(source) ? source : able[(request >> 1) % able.length];
    // Sequence 0 would also bring the credential and the descriptor.
    const wanted = [{ prefix: origin.prefix, incarnation, sequence: Math.max(1, passedSequence) }];
    if (peer !== undefined) this.#outbox.send(peer, { type: 'graft', wanted });
  }

  #ablePeers(): PeerConnection[] {
    const { peers, capabilities } = this.#context;
    return peers.connected().filter((peer) => capabilities.peerHas(peer, eventsKind));
  }
}
