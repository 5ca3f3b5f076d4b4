/** Notices that this node has returned from a restart, a stall or a time without peers, and says when it may evaluate. */
import type { Now } from '@starling/gossip';
import type { OwnAbsence } from '../../core/incidents/own-absence.ts';
import type { Return } from './reconcile.ts';

/** A shorter stall moves no date by more than the time that a node needs to notice a fault. */
const minStallMs = 30_000;
/** A node that gets no answer evaluates after this time, which is longer than it needs to find itself cut off. */
const maxWaitMs = 15_000;
/** Absences with a shorter pause count as one, because the node has not yet finished asking about the first absence. */
const askingMs = 150_000;

export class ReturnWatch {
  readonly #onStall: (stall: OwnAbsence) => void;
  #lastReturn: Return;
  /** When the node last ran, on the monotonic clock. */
  #ranAtMs: number;
  /** When the node began to wait for its peers; null once it has asked them. */
  #waitingSince: Now | null;
  readonly #connections = new Set<number>();
  /** The Unix time at which the node lost its last peer. */
  #aloneSinceMs: number;

  /** @param lastLoggedMs the latest time in the restored incident log; null in the first run of a node */
  constructor(start: Now, lastLoggedMs: number | null, onStall: (stall: OwnAbsence) => void) {
    this.#lastReturn = { absence: { fromMs: start.wallMs, untilMs: start.wallMs }, earliestMs: lastLoggedMs ?? 0 };
    this.#ranAtMs = start.monotonicMs;
    this.#aloneSinceMs = start.wallMs;
    this.#waitingSince = lastLoggedMs === null ? null : start;
    this.#onStall = onStall;
  }

  get lastReturn(): Return {
    return this.#lastReturn;
  }

  /** Returns since when the node has waited for its peers, or null if it may evaluate. Call this at least with each tick. */
  waitingSince(now: Now): Now | null {
    const stalledMs = now.monotonicMs - this.#ranAtMs;
    if (stalledMs >= minStallMs) {
      // A node that keeps stalling must still evaluate, so a stall during the wait ends that wait.
      this.#waitingSince = this.#isWaiting(this.#ranAtMs) ? null : now;
      const stall = { fromMs: now.wallMs - stalledMs, untilMs: now.wallMs };
      this.#addAbsence(stall);
      this.#onStall(stall);
    }
    this.#ranAtMs = now.monotonicMs;
    return this.#isWaiting(now.monotonicMs) ? this.#waitingSince : null;
  }

  onPeerUp(connection: number, now: Now): void {
    if (this.#connections.add(connection).size > 1) return;
    this.#addAbsence({ fromMs: this.#aloneSinceMs, untilMs: now.wallMs });
    // A node that has given up waiting still knows the other machines only from its memory.
    if (this.#waitingSince !== null && !this.#isWaiting(now.monotonicMs)) this.#waitingSince = now;
  }

  onPeerDown(connection: number, now: Now): void {
    if (this.#connections.delete(connection) && this.#connections.size === 0) this.#aloneSinceMs = now.wallMs;
  }

  onAsked(): void {
    this.#waitingSince = null;
  }

  #addAbsence({ fromMs, untilMs }: OwnAbsence): void {
    const { absence, earliestMs } = this.#lastReturn;
    this.#lastReturn =
      fromMs - absence.untilMs < askingMs
        ? { absence: { fromMs: absence.fromMs, untilMs }, earliestMs }
        : { absence: { fromMs, untilMs }, earliestMs: fromMs };
  }

  #isWaiting(atMs: number): boolean {
    return this.#waitingSince !== null && atMs - this.#waitingSince.monotonicMs < maxWaitMs;
  }
}
