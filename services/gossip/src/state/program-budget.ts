/**
 * The budget that the events and changed values of all programs share (PROTOCOL 5.15).
 *
 * The budget works like one processor that all senders share. Each bundle adds its cost, in milliseconds of that processor,
 * to the backlog of its origin, and all backlogs shrink at the same rate. So a lone sender is fast, 1,000 senders get a
 * thousandth each, and a slow sender leaves the rest of its share to the others. Every member sees the same bundles, and so
 * computes about the same backlogs: a sender waits until its own backlog is gone, and a relay refuses a backlog that is too long.
 */
import { limits } from '../limits.ts';

/** What one origin has used. Only an origin that has published as a program has an account. */
export class ProgramAccount {
  /** The value of `ProgramBudget.#servedMs` at which the backlog of this origin is gone. */
  finishMs = 0;
  /** When the debt of this origin's other bundles is gone, on the monotonic clock (PROTOCOL 5.16). */
  allowanceDebtUntilMs = 0;
  /** The start and the latest moment of the time in which the origin has kept pushing against a limit. */
  pressedSinceMs = 0;
  pressedAtMs = Number.NEGATIVE_INFINITY;
}

/** Returns the milliseconds of the whole budget that a bundle takes, by its count or by its size. */
export function costMsOf(bundleBytes: number): number {
  return 1_000 * Math.max(1 / limits.programBundlesPerSecond, bundleBytes / limits.programBytesPerSecond);
}

/** The backlog that is accepted even if other origins have filled the buffer. */
const ownBufferMs = 2 * costMsOf(limits.maxBundleBytes);

export class ProgramBudget {
  /** The number of bundles that were charged so far. */
  bundleCount = 0;
  /** How much of its backlog an origin would have lost if it had always had a backlog. */
  #servedMs = 0;
  #servedAtMs = 0;
  /** The `finishMs` of every account with a backlog, in increasing order. */
  readonly #finishesMs: number[] = [];
  #totalBacklogMs = 0;

  charge(account: ProgramAccount, costMs: number, nowMs: number): void {
    const finishes = this.#finishesMs;
    if (this.#backlogMs(account, nowMs) > 0) finishes.splice(this.#indexOf(account.finishMs), 1);
    account.finishMs = Math.max(account.finishMs, this.#servedMs) + costMs;
    finishes.splice(this.#indexOf(account.finishMs), 0, account.finishMs);
    this.#totalBacklogMs += costMs;
    this.bundleCount += 1;
  }

  /** Returns the time until the backlog of the account is gone, if the number of senders stays the same. */
  waitMs(account: ProgramAccount, nowMs: number): number {
    return this.#backlogMs(account, nowMs) * this.#shares;
  }

  /**
   * Returns the backlog as a share of the longest accepted backlog. That limit shrinks as the common buffer fills, so origins
   * that send too much always leave a part of the buffer to the others (Choudhury and Hahne, "Dynamic queue length thresholds").
   */
  usage(account: ProgramAccount, nowMs: number): number {
    const backlogMs = this.#backlogMs(account, nowMs);
    return backlogMs / (ownBufferMs + Math.max(0, limits.programBufferMs - this.#totalBacklogMs));
  }

  get #shares(): number {
    return Math.max(limits.minProgramShares, this.#finishesMs.length);
  }

  #backlogMs(account: ProgramAccount, nowMs: number): number {
    this.#serve(nowMs - this.#servedAtMs);
    this.#servedAtMs = nowMs;
    return Math.max(0, account.finishMs - this.#servedMs);
  }

  #serve(elapsedMs: number): void {
    const finishes = this.#finishesMs;
    let leftMs = elapsedMs;
    for (let first = finishes[0]; first !== undefined && leftMs > 0; first = finishes[0]) {
      const shares = this.#shares;
      const servedMs = Math.min(first, this.#servedMs + leftMs / shares);
      this.#totalBacklogMs -= (servedMs - this.#servedMs) * finishes.length;
      leftMs = servedMs < first ? 0 : leftMs - (servedMs - this.#servedMs) * shares;
      this.#servedMs = servedMs;
      while ((finishes[0] ?? Number.POSITIVE_INFINITY) <= servedMs) finishes.shift();
    }
    if (finishes.length === 0) this.#totalBacklogMs = 0;
  }

  /** Returns the index of the first finish that is not below `finishMs`. */
  #indexOf(finishMs: number): number {
    let low = 0;
    let high = this.#finishesMs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#finishesMs[middle] as number) < finishMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
