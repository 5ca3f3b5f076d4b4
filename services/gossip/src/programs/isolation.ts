/**
 * Reports a gap when this member cannot prove that it has missed no event (PROTOCOL 7.18). The proof is the announcement of
 * all recent runs by a member that was there. A job can come and go unannounced while this member has no peer, or in another
 * part of a split network. The job is then unknown here, so the gap names this member.
 */
import type { NodeId } from '../format/bytes.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { EventLog } from './event-log.ts';

export class Isolation {
  readonly #context: Context;
  readonly #log: EventLog;
  /** The members that have gone without a farewell. Each is dead, or runs in another part of the network. */
  readonly #outOfReach = new BoundedMap<NodeId, { incarnation: number; heardAtMs: number }>(limits.maxTombstones);
  /** When this member lost its last peer, if other members were still running `eventLogMs` later. Otherwise infinite. */
  #cutOffAtMs = Number.POSITIVE_INFINITY;
  /** The time of this member's start, or of its last gap. No earlier event is owed to a listener. */
  #settledAtMs = 0;

  constructor(context: Context, log: EventLog) {
    this.#context = context;
    this.#log = log;
  }

  start(): void {
    this.#settledAtMs = this.#context.nowMs;
  }

  onLastPeerDown(): void {
    this.#context.timers.set('isolation', this.#context.nowMs + limits.eventLogMs);
  }

  onFirstPeer(): void {
    const { timers, nowMs } = this.#context;
    timers.set('isolation', Number.POSITIVE_INFINITY);
    this.onOwnAbsence(nowMs - this.#cutOffAtMs);
    this.#cutOffAtMs = Number.POSITIVE_INFINITY;
  }

  /** An event may have lived and ended during a long stall or cut, and each member that knew of it may have restarted. */
  onOwnAbsence(milliseconds: number): void {
    if (milliseconds >= limits.eventLogMs) this.#reportGap();
  }

  onOutOfReach({ id, incarnation, heartbeatCreatedAtMs }: Origin): void {
    this.#outOfReach.set(id, { incarnation, heardAtMs: heartbeatCreatedAtMs });
  }

  /** A member that returns without a restart was not dead. It announces only the runs of the last `retentionMs`. */
  onStateReported(origin: Origin): void {
    if (origin.state === 'failed') return this.onOutOfReach(origin);
    const last = this.#outOfReach.get(origin.id);
    this.#outOfReach.delete(origin.id);
    if (last?.incarnation !== origin.incarnation) return;
    const absentMs = origin.heartbeatCreatedAtMs - Math.max(last.heardAtMs, this.#settledAtMs);
    if (absentMs > limits.retentionMs - limits.eventLogMs) this.#reportGap();
  }

  /** Call this method when the timer `isolation` is due. A member without peers considers nobody failed. */
  review(): void {
    const { origins, nowMs } = this.#context;
    const unreachable = origins.all().filter(({ isPresent, isSelf }) => isPresent && !isSelf);
    if (unreachable.length > 0) this.#cutOffAtMs = nowMs - limits.eventLogMs;
    for (const origin of unreachable) this.#log.onSilent(origin);
  }

  #reportGap(): void {
    this.#settledAtMs = this.#context.nowMs;
    this.#context.emit({ type: 'events-missed', origin: this.#context.config.self });
  }
}
