/**
 * Passes on the events of each program once and in order, or reports a gap (PROTOCOL 7.16, 7.18).
 *
 * A batch of events is an ordinary record, so the broadcast trees carry it, and the next batch supersedes it. Therefore every
 * member keeps the batches of the last 30 s in a log. The log does not depend on the table of origins, so a batch outlives a
 * restart of its sender, and a replica that is forgotten a second after its farewell.
 *
 * event-repair.ts fetches the batches that are known to be missing, and run-announcements.ts finds a missing last batch.
 */
import type { BundleArrival } from '../admission/bundle-checks.ts';
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import { type NodeId, toHex } from '../format/bytes.ts';
import { prefixBytes } from '../format/codec.ts';
import { type BatchHeader, batchHeaderOf } from '../format/events.ts';
import { batchCountOf } from '../format/farewell.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { Batch, EventRun } from './event-run.ts';
import { EventSender } from './event-sender.ts';

interface LoggedBatch extends Batch {
  readonly sender: EventSender;
  readonly run: EventRun;
}

export interface EventLogListener {
  /** The run lacks a batch or its farewell. */
  onIncomplete(sender: EventSender, run: EventRun): void;
  /** The run has a new batch, or has ended. */
  onNews(sender: EventSender, run: EventRun): void;
}

/** Batches leave the log up to this much later than they could, so that they share a wake-up. */
const expiryStepMs = 5_000;

export class EventLog {
  readonly #context: Context;
  readonly #listener: EventLogListener;
  /** A sender outlasts its origin, which may be forgotten during a partition and must not repeat its events afterwards. */
  readonly #senders = new BoundedMap<NodeId, EventSender>(limits.maxOrigins);
  /** An announcement names a sender by its prefix, also after the sender's tombstone is gone. */
  readonly #idsByPrefix = new BoundedMap<string, NodeId>(limits.maxOrigins);
  /** Until when each forgotten origin is kept. The earliest time comes first. */
  readonly #forgottenUntilMs = new BoundedMap<EventSender, number>(limits.maxForgottenSenders, (sender) =>
    this.#release(sender),
  );
  /** In the order of their arrival. */
  readonly #log: LoggedBatch[] = [];
  #logBytes = 0;
  #startedAtMs = 0;
  #isFirstMember = false;

  constructor(context: Context, listener: EventLogListener) {
    this.#context = context;
    this.#listener = listener;
  }

  start(): void {
    this.#startedAtMs = this.#context.nowMs;
  }

  /** The first member of a network has joined, although it has never had a peer. */
  onAloneOnPurpose(): void {
    this.#isFirstMember = true;
  }

  /** Whether peers may still have batches from before this member's start. */
  get isYoung(): boolean {
    return this.#context.nowMs <= this.#startedAtMs + limits.eventLogMs;
  }

  get #hasJoined(): boolean {
    return this.#context.hasJoined || this.#isFirstMember;
  }

  precedesStart(atMs: number): boolean {
    return atMs < this.#startedAtMs;
  }

  senders(): Iterable<EventSender> {
    return this.#senders.values();
  }

  senderOf(id: NodeId): EventSender | undefined {
    return this.#senders.get(id);
  }

  findByPrefix(prefix: Uint8Array): EventSender | undefined {
    return this.#senders.get(this.#idsByPrefix.get(toHex(prefix)) ?? '');
  }

  /** Returns the current and the logged bundles of an incarnation, by their sequence. */
  bundlesOf(id: NodeId, incarnation: number): Map<number, StoredBundle> {
    const origin = this.#context.origins.get(id);
    const run = this.#senders.get(id)?.find(incarnation);
    const current = origin?.incarnation === incarnation ? origin.bundles : [];
    const logged = run?.batches.map(({ stored }) => stored) ?? [];
    return new Map([...current, ...logged].map((stored) => [stored.bundle.sequence, stored]));
  }

  /** Whether the bundle has a batch or a farewell that this member still wants, although the bundle is superseded. */
  lacks(bundle: DecodedBundle): boolean {
    const header = batchHeaderOf(bundle);
    if (header === null && !bundle.has(kinds.farewell)) return false;
    const run = this.#senders.get(bundle.origin)?.find(bundle.incarnation);
    if (run === undefined) return false;
    return header === null ? !run.hasFarewell : this.#wants(run, header.number);
  }

  /** Call this method for every admitted bundle. */
  onAdmitted(origin: Origin, stored: StoredBundle, { via, path }: Pick<BundleArrival, 'via' | 'path'>): void {
    const { bundle } = stored;
    const header = batchHeaderOf(bundle);
    const finalCount = batchCountOf(bundle);
    if (!origin.isProgram && header === null && finalCount === 0 && !this.#senders.has(origin.id)) return;
    const sender = this.#senderFor(origin);
    const run = this.#runFor(sender, bundle.incarnation);
    if (run === undefined) return;
    const isFarewell = bundle.has(kinds.farewell);
    // An earlier life of this member has had its chance to pass on restored batches.
    if (path === 'restored') run.skip(header?.number ?? finalCount, bundle.sequence);
    else if (header !== null) this.#addBatch(sender, run, header, stored);
    else if (isFarewell) this.#skipIfOld(sender, run, finalCount, stored);
    if (isFarewell) run.setFarewell(stored, finalCount);
    if (!this.precedesStart(stored.createdAtMs)) run.isWitnessed = true;
    if (origin.reportedState === 'alive' && origin.incarnation === run.incarnation) run.isWitnessed = true;
    if (path !== 'restored' && (header !== null || finalCount > 0)) this.#noteNews(sender, run, stored, via);
    this.#passOn(sender);
  }

  /** A peer has announced an earlier incarnation of the origin, which may have passed unnoticed (PROTOCOL 7.19). */
  expectEarlierRun(origin: Origin, incarnation: number, lastAtMs: number): void {
    // An announcement is not signed, so it must not make a node a sender, whose death would then be a gap.
    const isNode = !origin.isProgram && origin.currentBundle(kinds.descriptor) !== undefined;
    if (isNode && !this.#senders.has(origin.id)) return;
    const sender = this.#senderFor(origin);
    const run = sender.find(incarnation) === undefined ? sender.open(incarnation) : undefined;
    if (run === undefined || this.precedesStart(lastAtMs)) return;
    run.isWitnessed = true;
    run.close('missing');
    this.#passOn(sender);
  }

  /** Call this method when the failure detector reports a new state of the origin. */
  onStateReported(origin: Origin): void {
    const run = this.#senders.get(origin.id)?.find(origin.incarnation);
    if (run !== undefined && origin.state === 'alive') run.isWitnessed = true;
    if (origin.state === 'failed') this.onSilent(origin);
  }

  /** The origin may have accepted events that have reached nobody. */
  onSilent(origin: Origin): void {
    const sender = this.#senders.get(origin.id);
    const run = sender?.find(origin.incarnation);
    if (sender === undefined || run === undefined) return;
    run.close('lost');
    this.#noteCrash(sender, run);
    this.#passOn(sender);
  }

  onForgotten(origin: Origin): void {
    const { nowMs, timers, revoked } = this.#context;
    const sender = this.#senders.get(origin.id);
    if (sender === undefined) return;
    if (origin.state !== 'failed') this.onSilent(origin);
    const isWanted = sender.runs.some((run) => run.lastSequence > 0 || run.needsRepair);
    if (!isWanted) {
      this.#idsByPrefix.delete(toHex(sender.prefix));
      return void this.#senders.delete(origin.id);
    }
    if (!origin.isTrusted || revoked.has(origin.id, origin.credential.facts)) return this.#release(sender);
    this.#forgottenUntilMs.set(sender, nowMs + limits.retentionMs);
    timers.setNoLaterThan('events', nowMs + limits.retentionMs);
  }

  /** Stops serving the events of forgotten origins that are revoked. */
  onRevocationsChanged(): void {
    for (const sender of this.#forgottenUntilMs.keys())
      if (sender.origin !== null && this.#context.revoked.has(sender.id, sender.origin.credential.facts))
        this.#release(sender);
  }

  /** Verifies each forgotten origin as of its last heartbeat, and stops serving its events if its root is gone. */
  onTrustChanged(): void {
    const { now, nowMs, requests } = this.#context;
    for (const sender of this.#forgottenUntilMs.keys()) {
      const { origin } = sender;
      if (origin === null) continue;
      const atMs = now.wallMs - (nowMs - origin.heartbeatCreatedAtMs);
      requests.verifyCredential(origin.credential.bytes, atMs, ({ ok }) => {
        if (!ok && sender.origin === origin) this.#release(sender);
      });
    }
  }

  /** Call this method when the timer `events` is due. */
  review(): void {
    const { nowMs, timers } = this.#context;
    this.#trim();
    for (const [sender, untilMs] of this.#forgottenUntilMs) {
      if (untilMs > nowMs) return timers.setNoLaterThan('events', untilMs + expiryStepMs);
      this.#release(sender);
    }
  }

  #senderFor(origin: Origin): EventSender {
    const sender = this.#senders.get(origin.id) ?? new EventSender(origin, this.#context);
    // A full map evicts the sender that was set longest ago, and an evicted sender that still runs would repeat its batches.
    this.#senders.set(origin.id, sender);
    this.#idsByPrefix.set(origin.id.slice(0, 2 * prefixBytes), origin.id);
    // A forgotten origin has returned.
    if (sender.origin !== origin) this.#forgottenUntilMs.delete(sender);
    sender.origin = origin;
    return sender;
  }

  /** A new incarnation ends the previous incarnation, and the incarnations that this member has missed in between. */
  #runFor(sender: EventSender, incarnation: number): EventRun | undefined {
    const previous = sender.runs.at(-1);
    if (previous === undefined || incarnation <= previous.incarnation) return sender.open(incarnation);
    previous.close('missing');
    this.#noteCrash(sender, previous);
    if (this.#hasJoined || previous.isWitnessed) {
      const first = Math.max(previous.incarnation + 1, incarnation - limits.maxMissedRuns);
      if (first > previous.incarnation + 1) sender.onGap();
      for (let missed = first; missed < incarnation; missed++) {
        const run = sender.open(missed) as EventRun;
        run.isWitnessed = true;
        run.close('missing');
      }
    }
    return sender.open(incarnation);
  }

  /** A peer that has never seen the incarnation must learn of its crash too, even if no batch has left the sender. */
  #noteCrash(sender: EventSender, run: EventRun): void {
    if (run.hasFarewell || !run.isWitnessed) return;
    run.lastSequence = Math.max(1, run.lastSequence);
    run.lastAtMs = this.#context.nowMs;
    this.#listener.onNews(sender, run);
  }

  #noteNews(sender: EventSender, run: EventRun, stored: StoredBundle, via: PeerConnection | null): void {
    if (stored.bundle.sequence <= run.lastSequence) return;
    run.lastSequence = stored.bundle.sequence;
    run.lastAtMs = stored.createdAtMs;
    run.source = via;
    this.#listener.onNews(sender, run);
  }

  /** A young member keeps skipped batches too, because a peer that has run for longer may need them. */
  #wants(run: EventRun, number: number): boolean {
    return run.awaits(number) || (this.isYoung && number <= run.skipped.number && !run.has(number));
  }

  #skipIfOld(sender: EventSender, run: EventRun, number: number, { bundle, createdAtMs }: StoredBundle): void {
    if (run.hasPassedAny || !this.precedesStart(createdAtMs)) return;
    // Old batches arrive soon after this member's start. Later, a batch's age may be the lie of a relay.
    if (!this.isYoung && run.awaits(number)) sender.onGap();
    run.skip(number, bundle.sequence);
  }

  #addBatch(sender: EventSender, run: EventRun, { number, sinceFirstMs }: BatchHeader, stored: StoredBundle): void {
    this.#skipIfOld(sender, run, number, stored);
    // A member that joins in the middle of a run begins with the first batch that it gets.
    const isUnderWay = this.precedesStart(stored.createdAtMs - sinceFirstMs);
    if (!run.isAnchored && !this.#hasJoined && isUnderWay) run.skip(number - 1, stored.bundle.sequence - 1);
    run.isAnchored = true;
    if (!this.#wants(run, number)) return;
    const batch = { number, stored, sender, run, arrivedAtMs: this.#context.nowMs };
    run.add(batch);
    this.#log.push(batch);
    this.#logBytes += stored.bundle.bytes.length;
    this.#trim();
  }

  #passOn(sender: EventSender): void {
    sender.passOn();
    for (const run of sender.runs) if (run.needsRepair) this.#listener.onIncomplete(sender, run);
  }

  #release(sender: EventSender): void {
    sender.giveUp();
    sender.origin = null;
    this.#forgottenUntilMs.delete(sender);
    for (const run of sender.runs) run.release();
  }

  #trim(): void {
    const { nowMs, timers } = this.#context;
    for (let oldest = this.#log[0]; oldest !== undefined; oldest = this.#log[0]) {
      const untilMs = oldest.arrivedAtMs + limits.eventLogMs;
      if (untilMs > nowMs && this.#logBytes <= limits.maxEventLogBytes)
        return timers.setNoLaterThan('events', untilMs + expiryStepMs);
      const { sender, run, number, stored } = oldest;
      // A batch that still waits is passed on first.
      if (number >= (run.firstWaiting?.number ?? Number.POSITIVE_INFINITY)) sender.giveUp(run);
      this.#log.shift();
      this.#logBytes -= stored.bundle.bytes.length;
      run.remove(oldest);
    }
  }
}
