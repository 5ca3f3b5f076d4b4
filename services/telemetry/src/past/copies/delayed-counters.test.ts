import { kinds } from '@starling/gossip';
import { expect, it } from 'vitest';
import { DelayedCounters } from './delayed-counters.ts';

it('a slow sample follows a break after a restart, even if it is added before the sample of its bundle', () => {
  const counters = new DelayedCounters();
  const breaks: unknown[] = [];
  const add = (kind: number, incarnation: number, timeMs: number): void =>
    counters.add(kind, { incarnation, timeMs, lifetimeMs: 60_000 }, timeMs, ({ isAfterBreak }) =>
      kind === kinds.slowSample ? breaks.push(isAfterBreak) : 0,
    );
  for (const timeMs of [0, 15_000]) for (const kind of [kinds.sample, kinds.slowSample]) add(kind, 1, timeMs);
  add(kinds.slowSample, 2, 30_000);
  expect(breaks).toEqual([true, false, true]);
});
