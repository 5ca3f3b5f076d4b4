import { expect, it } from 'vitest';
import { VerdictMemory } from './verdict-memory.ts';
import type { CheckVerdict } from './verdicts.ts';

function undecided(...strips: (string | undefined)[]): CheckVerdict {
  const places = strips.map((strip) => ({ vote: strip === undefined ? undefined : { outcome: 'pending', strip } }));
  return { check: { name: 'shop', timeoutMs: 5_000 }, state: 'unknown', places } as unknown as CheckVerdict;
}

it.each([
  ['0003', false],
  ['0001', true],
  ['0000', true],
])('the first strip %s decides whether a check is starting, even if the strip arrives late', (strip, isStarting) => {
  const memory = new VerdictMemory();
  memory.update([undecided()], 0);
  memory.update([undecided(undefined)], 500);
  memory.update([undecided(strip)], 1_000);
  expect(memory.isStarting(undecided(strip))).toBe(isStarting);
});

it('an outage whose failing prober has gone ends only with a new pass, or after the others have probed again', () => {
  const verdictOf = (state: string, votes: Record<string, string>): CheckVerdict =>
    ({
      check: { name: 'shop', intervalMs: 30_000, timeoutMs: 5_000 },
      state,
      isDisputed: false,
      places: Object.entries(votes).map(([id, vote]) => ({ node: { id }, state: vote })),
    }) as unknown as CheckVerdict;
  const memory = new VerdictMemory();
  memory.update([verdictOf('down', { a: 'down', b: 'down', c: 'up' })], 0);
  const tie = verdictOf('up', { b: 'down', c: 'up' });
  memory.update([tie], 10_000);
  expect(memory.isUnproven(tie)).toBe(true);
  expect(memory.isStarting({ ...tie, state: 'unknown' })).toBe(false);
  expect(memory.isUnproven(verdictOf('up', { b: 'up', c: 'up' }))).toBe(false);
  memory.update([tie], 120_000);
  expect(memory.isUnproven(tie)).toBe(false);
});
