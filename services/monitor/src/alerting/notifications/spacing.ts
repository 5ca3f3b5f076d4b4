/**
 * Spaces the messages about one incident more and more widely, so that no incident can flood a chat. The next message
 * describes the incident as it is then, and so tells together what has happened in between. A victim that moves to another
 * cause takes its spacing along. All times are on the monotonic clock.
 */

export const spacingLimits = {
  /** An alert, its deeper cause and its new harm often come within a minute, so this many messages do not wait. */
  freeMessages: 3,
  /** The first pause, which doubles with each further message. */
  firstPauseMs: 60_000,
  maxPauseMs: 30 * 60_000,
  /** Urgent news waits at most this long after the previous message, which leaves 30 s of two minutes for the turns. */
  maxUrgentPauseMs: 90_000,
  /** The count begins anew after a calm of twice the pause, and of at least this time. */
  minCalmMs: 10 * 60_000,
} as const;

export class Spacing {
  #messages = 0;
  #lastAtMs = Number.NEGATIVE_INFINITY;

  /** An incident continues the spacing of the member whose next message must wait longest. Returns that spacing. */
  static widest(first: Spacing, others: readonly Spacing[]): Spacing {
    return others.reduce((a, b) => (b.readyAtMs(false) > a.readyAtMs(false) ? b : a), first);
  }

  /** Counts a message of any sender. */
  onMessage(atMs: number): void {
    if (atMs <= this.#lastAtMs) return;
    const wasCalm = atMs - this.#lastAtMs >= Math.max(spacingLimits.minCalmMs, 2 * this.#pauseMs);
    this.#messages = wasCalm ? 1 : this.#messages + 1;
    this.#lastAtMs = atMs;
  }

  /**
   * Returns the time from which the next message may be sent.
   * @param extraTurnMs by how much slow senders lengthen the turns. The pause before urgent news is that much shorter.
   */
  readyAtMs(isUrgent: boolean, extraTurnMs = 0): number {
    return this.#lastAtMs + Math.min(this.#pauseMs, isUrgent ? spacingLimits.maxUrgentPauseMs - extraTurnMs : Infinity);
  }

  get #pauseMs(): number {
    const { freeMessages, firstPauseMs, maxPauseMs } = spacingLimits;
    if (this.#messages < freeMessages) return 0;
    return Math.min(maxPauseMs, firstPauseMs * 2 ** (this.#messages - freeMessages));
  }
}
