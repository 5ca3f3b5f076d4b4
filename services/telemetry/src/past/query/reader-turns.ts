/**
 * Keeps one reader from starving another. All readers of a node share its quota of questions (PROTOCOL 7.10), so each reader
 * gets a burst below that quota. The readers that have used up their bursts share a rate below the quota, which therefore
 * fills up again beside any number of scripts that loop.
 */
import { BoundedMap, TokenBucket } from '@starling/gossip';

export const readerLimits = {
  burst: 26,
  perSecond: 3,
  /** A question that would wait longer is rejected. Six questions fit in, which is as many as a browser sends at once. */
  maxWaitMs: 2_000,
  /** The pause of a looping reader whose questions have used up the quota of work (own-answers.ts). */
  backOffSeconds: 10,
  maxReaders: 64,
} as const;

export class ReaderTurns {
  readonly #quotas = new BoundedMap<string, TokenBucket>(readerLimits.maxReaders);

  /** Returns how long the reader's next question must wait, or null if the question is rejected. */
  take(reader: string, nowMs: number): number | null {
    const quota = this.#quotas.get(reader) ?? new TokenBucket(readerLimits.perSecond, readerLimits.burst, nowMs);
    this.#quotas.set(reader, quota);
    const waitMs = Math.max(0, Math.ceil((1_000 * (1 - quota.available(nowMs))) / readerLimits.perSecond));
    if (waitMs > readerLimits.maxWaitMs) return null;
    const loopingCount = [...this.#quotas.values()].filter((other) => isLooping(other, nowMs)).length;
    quota.spend(isLooping(quota, nowMs) ? loopingCount : 1, nowMs);
    return waitMs;
  }

  /** Pauses a looping reader, because its question was rejected as too much work. */
  backOff(reader: string, nowMs: number): void {
    const quota = this.#quotas.get(reader);
    if (quota === undefined || !isLooping(quota, nowMs)) return;
    quota.spend(quota.available(nowMs) + readerLimits.backOffSeconds * readerLimits.perSecond, nowMs);
  }
}

function isLooping(quota: TokenBucket, nowMs: number): boolean {
  return quota.available(nowMs) < readerLimits.perSecond;
}
