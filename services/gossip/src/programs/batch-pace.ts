/**
 * Lets the batches of a program grow while the program falls behind (PROTOCOL 7.15). Each batch costs every member a packet
 * and a signature check, whatever its size. So members that lack CPU time deliver more events in fewer batches.
 *
 * A turn that comes late shows that lack. The sender then pauses after each batch, for a time per batch that all senders have
 * sent since its previous batch. So 16 late senders pause for up to 400 ms, but a lone sender for only 25 ms, and either way
 * the network carries 40 batches a second. A sender whose turns are punctual does not pause.
 */
import { eventLimits } from '../format/events.ts';
import { limits } from '../limits.ts';

/** A timer of a process with spare CPU time fires within this time. */
const maxPunctualDelayMs = 10;
/** The time for each batch of the network that the budget demands anyway, and the longest such time. */
const minSpacingMs = 1_000 / limits.programBundlesPerSecond;
const maxSpacingMs = 25;
/** With a quicker return to small batches, the members would keep falling behind anew. */
const spacingHalfLifeMs = 2_000;
const maxPauseMs = 400;

export class BatchPace {
  #lastLateTurn = { atMs: Number.NEGATIVE_INFINITY, spacingMs: 0 };
  /** The number of bundles of all senders between the last two batches of this sender, or 0 if no pause is useful. */
  #bundlesPerRound = 0;
  #bundleCount = 0;

  /** @param delayMs how long ago the timer of the turn was due; negative if it is not due */
  onTimer(delayMs: number, nowMs: number): void {
    if (delayMs <= maxPunctualDelayMs) return;
    const spacingMs = Math.min(maxSpacingMs, 2 * Math.max(minSpacingMs, this.#spacingMs(nowMs)));
    this.#lastLateTurn = { atMs: nowMs, spacingMs };
  }

  /**
   * @param batchBytes the size of the batch that this sender has sent in its turn; 0 for values
   * @param bundleCount the number of bundles with events or values that all senders have sent so far
   */
  onTurnUsed(batchBytes: number, bundleCount: number): void {
    // A pause after a batch that cannot double would only lower the sender's rate.
    const canGrow = batchBytes > 0 && batchBytes <= eventLimits.batchBytes / 2;
    this.#bundlesPerRound = canGrow ? bundleCount - this.#bundleCount : 0;
    this.#bundleCount = bundleCount;
  }

  /** Returns the least time from the last turn to the next turn. */
  pauseMs(nowMs: number): number {
    const spacingMs = this.#spacingMs(nowMs);
    const pauseMs = spacingMs < minSpacingMs ? 0 : Math.min(maxPauseMs, spacingMs * this.#bundlesPerRound);
    return Math.max(limits.minTurnIntervalMs, pauseMs);
  }

  #spacingMs(nowMs: number): number {
    const { atMs, spacingMs } = this.#lastLateTurn;
    return spacingMs * 0.5 ** ((nowMs - atMs) / spacingHalfLifeMs);
  }
}
