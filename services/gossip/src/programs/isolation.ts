/**
 * Reports the gaps of a member that has no peers (PROTOCOL 7.18). Such a member considers nobody failed, and its peers keep
 * events only for a limited time, so waiting for its return would leave a cache stale.
 */
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { EventLog } from './event-log.ts';

export class Isolation {
  readonly #context: Context;
  readonly #log: EventLog;
  /** When this member lost its last peer, if other members were still running `eventLogMs` later. Otherwise infinite. */
  #cutOffAtMs = Number.POSITIVE_INFINITY;

  constructor(context: Context, log: EventLog) {
    this.#context = context;
    this.#log = log;
  }

  onLastPeerDown(): void {
    this.#context.timers.set('isolation', this.#context.nowMs + limits.eventLogMs);
  }

  onFirstPeer(): void {
    const { timers, nowMs } = this.#context;
    timers.set('isolation', Number.POSITIVE_INFINITY);
    this.onAbsence(nowMs - this.#cutOffAtMs);
    this.#cutOffAtMs = Number.POSITIVE_INFINITY;
  }

  /** After a longer absence, the peers no longer know which programs have come and gone. The gap then names this member. */
  onAbsence(milliseconds: number): void {
    if (milliseconds > limits.retentionMs - limits.eventLogMs)
      this.#context.emit({ type: 'events-missed', origin: this.#context.config.self });
  }

  /** Call this method when the timer `isolation` is due. */
  review(): void {
    const { origins, nowMs } = this.#context;
    const unreachable = origins.all().filter(({ isPresent, isSelf }) => isPresent && !isSelf);
    if (unreachable.length > 0) this.#cutOffAtMs = nowMs - limits.eventLogMs;
    for (const origin of unreachable) this.#log.onSilent(origin);
  }
}
