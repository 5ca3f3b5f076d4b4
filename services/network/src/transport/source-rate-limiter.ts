/**
 * Limits how often unauthenticated clients may cause work: a token bucket for each source, and one for all together. Used by
 * address-validation.ts; the rates are in transport-limits.ts.
 */
import { BoundedMap, TokenBucket } from '@starling/gossip';
import { ipPrefixOf } from '@starling/runtime/connections';
import { transportLimits } from './transport-limits.ts';

export class SourceRateLimiter {
  readonly #perSource: number;
  readonly #buckets = new BoundedMap<string, TokenBucket>(transportLimits.maxSources);
  readonly #total: TokenBucket;

  /** Both rates are per second, and allow a burst of the same number. */
  constructor(perSource: number, total: number, nowMs: number) {
    this.#perSource = perSource;
    this.#total = new TokenBucket(total, total, nowMs);
  }

  /** Returns whether one more request of this source is within the limits, and counts it if so. */
  take(host: string, nowMs: number): boolean {
    const name = ipPrefixOf(host);
    const source = this.#buckets.get(name) ?? new TokenBucket(this.#perSource, this.#perSource, nowMs);
    this.#buckets.set(name, source);
    // A source over its own limit must not drain the global bucket.
    return source.available(nowMs) >= 1 && this.#total.tryTake(1, nowMs) && source.tryTake(1, nowMs);
  }
}
