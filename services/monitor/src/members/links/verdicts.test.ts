import { expect, it } from 'vitest';
import type { Verdict } from './blame.ts';
import { Verdicts } from './verdicts.ts';

it('blames a pair for the MTU only after the other peers have had time to probe, however short the window is', () => {
  const pair: Verdict = { fault: 'mtu', place: { type: 'pair', names: ['a', 'b'] }, evidence: [] };
  const verdicts = new Verdicts(10_000);
  const settledAt = (ms: number) => {
    verdicts.update([pair], { monotonicMs: ms, wallMs: ms });
    return verdicts.settled.length;
  };
  expect([0, 10_000, 29_000, 30_000].map(settledAt)).toEqual([0, 0, 0, 1]);
});
