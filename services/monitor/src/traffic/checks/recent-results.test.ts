import { expect, it } from 'vitest';
import { RecentResults } from './recent-results.ts';
import type { CheckVerdict } from './verdicts.ts';

const shop = (...states: string[]) =>
  [
    { check: { name: 'shop' }, places: states.map((state, i) => ({ state, vote: { durationMs: 10 * (i + 1) } })) },
  ] as unknown as CheckVerdict[];

it('a change is kept at once, an unchanged result every 20 s, and an unknown result never', () => {
  const recent = new RecentResults();
  recent.update(shop('unknown'), 0);
  recent.update(shop('up', 'up', 'up'), 1_000);
  recent.update(shop('up', 'up', 'up'), 2_000);
  recent.update(shop('down', 'up', 'unknown'), 3_000);
  recent.update(shop('down', 'up', 'unknown'), 23_000);
  expect(recent.of('shop').map((one) => [Date.parse(one.time), one.failingShare, one.durationSeconds])).toEqual([
    [1_000, 0, 0.02],
    [3_000, 0.5, 0.01],
    [23_000, 0.5, 0.01],
  ]);
});

it('a check has at most 360 results, which are dropped with the check', () => {
  const recent = new RecentResults();
  for (let i = 0; i < 400; i++) recent.update(shop('up'), i * 20_000);
  expect(recent.of('shop')).toHaveLength(360);
  recent.update([], 0);
  expect(recent.of('shop')).toEqual([]);
});
