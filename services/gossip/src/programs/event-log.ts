/**
 * Passes on the events of each origin once and in order, or reports a gap (PROTOCOL 7.16 to 7.18).
 *
 * A batch of events is an ordinary record, so the broadcast trees carry it. The next batch
 * supersedes it. Therefore every member keeps the recent batches in a log, and answers a graft with them. A member that sees
 * batch 7 after batch 5 grafts its peers in turn until one sends batch 6. Anti-entropy brings a missing last batch.
 */
import { isTooBusyForRepair } from '../admission/program-limits.ts';
import type { Outbox } from '../dissemination/outbox.ts';
import type { ProgramQueue } from '../dissemination/program-queue.ts';
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { type BatchHeader, batchHeaderOf, eventsKind } from '../format/events.ts';
import { batchCountOf } from '../format/farewell.ts';
import type { BundleId } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import { type Batch, EventRun } from './event-run.ts';

interface LoggedBatch extends Batch {
  readonly run: EventRun;
  readonly untilMs: number;
}

/** Batches leave the log up to this much later than they could, so that they share a wake-up. */
const expiryStepMs = 5_000;

export class EventLog {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #queue: ProgramQueue;
  /** A run outlasts its origin, which may be forgotten during a partition and must not repeat its events afterwards. */
  readonly #runs = new BoundedMap<NodeId, EventRun>(limits.maxOrigins);
  /** The runs with a missing batch, and when to request that batch next. */
  readonly #requestAtMs = new Map<EventRun, number>();
  /** In the order of their arrival. */
  readonly #log: LoggedBatch[] = [];
  #logBytes = 0;
  #startedAtMs = 0;

  constructor(context: Context, outbox: Outbox, queue: ProgramQueue) {
    this.#context = context;
    this.#outbox = outbox;
    this.#queue = queue;
  }

  start(): void {
    this.#startedAtMs = this.#context.nowMs;
  }

  /** Whether the bundle has a batch that this member still waits for, although a newer batch has superseded it. */
  lacks(bundle: DecodedBundle): boolean {
    const header = batchHeaderOf(bundle);
    if (header === null) return false;
    const run = this.#runs.get(bundle.origin);
    return run?.incarnation === bundle.incarnation && run.lacks(header.number);
  }

  /** Call this method for every admitted bundle. */
  onAdmitted(stored: StoredBundle, isRestored: boolean): void {
    const { bundle } = stored;
    const known = this.#runs.get(bundle.origin);
    const header = batchHeaderOf(bundle);
    const finalCount = batchCountOf(bundle);
    if (known === undefined && header === null && finalCount === 0) return;
    const run = known !== undefined && known.incarnation >= bundle.incarnation ? known : this.#beginRun(bundle, known);
    if (run.incarnation !== bundle.incarnation) return;
    const isOld = isRestored || (!run.hasPassedAny && stored.createdAtMs < this.#startedAtMs);
    if (isOld && !isRestored) this.#reportLateSkip(run, header?.number ?? finalCount);
    if (header !== null && isOld) run.skip(header.number, bundle.sequence);
    else if (header !== null) this.#add(run, header, stored);
    if (header !== null && !isRestored) run.isAnchored = true;
    if (bundle.has(kinds.farewell)) {
      run.hasFarewell = true;
      if (isOld) run.skip(finalCount, bundle.sequence);
      else run.expect(finalCount);
    }
    this.#planRequest(run);
  }

  /** A failed or removed origin may have sent further events that have not reached this member. */
  onGone({ id }: Origin): void {
    const run = this.#runs.get(id);
    if (run !== undefined) this.#end(run, run.isAnchored && !run.hasFarewell);
  }

  /** Sends the logged batches that follow the stated bundles (PROTOCOL 7.17). */
  onGraft(peer: PeerConnection, wanted: readonly BundleId[]): void {
    const { origins, capabilities, nowMs } = this.#context;
    if (this.#log.length === 0 || !capabilities.peerHas(peer, eventsKind)) return;
    for (const { prefix, incarnation, sequence } of wanted) {
      const origin = origins.findByPrefix(prefix);
      const run = origin?.isTrusted === true ? this.#runs.get(origin.id) : undefined;
      let leftBytes: number = limits.maxEventRepairBytes;
      for (const stored of run?.incarnation === incarnation ? run.following(sequence) : []) {
        // Anti-entropy answers with the current batch.
        if (stored.currentKinds.length > 0) continue;
        leftBytes -= stored.bundle.bytes.length;
        if (leftBytes < 0 || !peer.quota.eventRepairBytes.tryTake(stored.bundle.bytes.length, nowMs)) break;
        this.#queue.add(peer, stored, 'graft');
      }
    }
  }

  /** Call this method when the timer `events` is due. */
  review(): void {
    const { nowMs, timers } = this.#context;
    this.#trim();
    for (const [run, atMs] of this.#requestAtMs) {
      if (run.hasHole && atMs <= nowMs) this.#request(run);
      if (run.hasHole) timers.setNoLaterThan('events', this.#requestAtMs.get(run) ?? nowMs);
      else this.#requestAtMs.delete(run);
    }
  }

  #beginRun({ origin, incarnation }: DecodedBundle, previous: EventRun | undefined): EventRun {
    const isFollowed = previous?.isAnchored === true;
    if (previous !== undefined)
      this.#end(previous, isFollowed && (!previous.hasFarewell || incarnation > previous.incarnation + 1));
    const run = new EventRun(origin, incarnation, isFollowed, (event) => this.#context.emit(event));
    this.#runs.set(origin, run);
    return run;
  }

  /** Old batches arrive soon after this member's start. Later, a batch's age may be the lie of a relay. */
  #reportLateSkip(run: EventRun, lastNumber: number): void {
    if (this.#context.nowMs > this.#startedAtMs + limits.eventLogMs && run.lacks(lastNumber)) run.reportGap();
  }

  #end(run: EventRun, mayLackEnd: boolean): void {
    run.giveUp();
    if (mayLackEnd) run.reportGap();
  }

  #add(run: EventRun, { number, sinceFirstMs }: BatchHeader, stored: StoredBundle): void {
    const { hasJoined, nowMs } = this.#context;
    // A member that joins in the middle of a run begins with the first batch that it gets.
    const isUnderWay = stored.createdAtMs - sinceFirstMs < this.#startedAtMs;
    if (!run.isAnchored && !hasJoined && isUnderWay) run.skip(number - 1, 0);
    if (!run.lacks(number)) return;
    const batch = {
      number,
      stored,
      previousSequence: Number.POSITIVE_INFINITY,
      run,
      untilMs: nowMs + limits.eventLogMs,
    };
    run.add(batch);
    this.#log.push(batch);
    this.#logBytes += stored.bundle.bytes.length;
    this.#trim();
  }

  #trim(): void {
    const { nowMs, timers } = this.#context;
    for (let oldest = this.#log[0]; oldest !== undefined; oldest = this.#log[0]) {
      if (oldest.untilMs > nowMs && this.#logBytes <= limits.maxEventLogBytes)
        return timers.setNoLaterThan('events', oldest.untilMs + expiryStepMs);
      this.#log.shift();
      this.#logBytes -= oldest.stored.bundle.bytes.length;
      oldest.run.remove(oldest);
    }
  }

  /** A missing batch has often only been overtaken, so the first request waits a moment. */
  #planRequest(run: EventRun): void {
    if (!run.hasHole) return void this.#requestAtMs.delete(run);
    if (this.#requestAtMs.has(run)) return;
    const atMs = this.#context.nowMs + limits.eventReorderMs;
    this.#requestAtMs.set(run, atMs);
    this.#context.timers.setNoLaterThan('events', atMs);
  }

  #request(run: EventRun): void {
    const { origins, slowdown, nowMs } = this.#context;
    const origin = origins.get(run.origin);
    if (origin === undefined || run.requests >= limits.maxEventRequests) return run.giveUp();
    this.#requestAtMs.set(run, nowMs + slowdown.factor * limits.graftDelayMs * (1 + run.requests / 2));
    if (isTooBusyForRepair(origin, this.#context)) return;
    const peer = this.#peerToAsk(origin, run.requests++);
    // Sequence 0 would also bring the credential and the descriptor.
    const wanted = [{ prefix: origin.prefix, incarnation: run.incarnation, sequence: Math.max(1, run.passedSequence) }];
    if (peer !== undefined) this.#outbox.send(peer, { type: 'graft', wanted });
  }

  /** Returns the parent for every second request, because the parent is nearer to the origin, and otherwise each peer in turn. */
  #peerToAsk({ parent }: Origin, request: number): PeerConnection | undefined {
    const { peers, capabilities } = this.#context;
    const able = peers.connected().filter((peer) => capabilities.peerHas(peer, eventsKind));
    return request % 2 === 0 && parent !== null && able.includes(parent) ? parent : able[(request >> 1) % able.length];
  }
}
