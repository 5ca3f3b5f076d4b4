import { describe, expect, it } from 'vitest';
import { SourceRateLimiter } from './source-rate-limiter.ts';
import { transportLimits } from './transport-limits.ts';

describe('SourceRateLimiter', () => {
  it('limits the rate of each source, whichever addresses of its prefix it uses', () => {
    const limiter = new SourceRateLimiter(10, 1_000, 0);
    const allowed = (host: (i: number) => string, nowMs: number) =>
      Array.from({ length: 30 }, (_, i) => limiter.take(host(i), nowMs)).filter((taken) => taken).length;
    expect(allowed((i) => `2001:db8::${i.toString(16)}`, 0)).toBe(10);
    expect(allowed((i) => `2001:db8:0:${(i + 1).toString(16)}::1`, 0)).toBe(30);
    expect(allowed((i) => `192.0.2.${i}`, 0)).toBe(30);
    expect(allowed(() => '192.0.2.1', 0)).toBe(9);
    expect(allowed((i) => `2001:db8::${i.toString(16)}`, 500)).toBe(5);
  });

  it('limits the rate of all sources together', () => {
    const limiter = new SourceRateLimiter(10, 20, 0);
    expect(Array.from({ length: 50 }, (_, i) => limiter.take(`192.0.2.${i}`, 0)).filter((taken) => taken)).toHaveLength(
      20,
    );
  });

  it('evicts the least recently used source when there are too many', () => {
    const limiter = new SourceRateLimiter(1, 1_000_000, 0);
    const host = (i: number) => `10.0.${i >> 8}.${i & 255}`;
    for (let i = 0; i < transportLimits.maxSources; i++) limiter.take(host(i), 0);
    expect(limiter.take(host(0), 0)).toBe(false);
    limiter.take(host(transportLimits.maxSources), 0);
    expect([limiter.take(host(0), 0), limiter.take(host(1), 0)]).toEqual([false, true]);
  });
});
