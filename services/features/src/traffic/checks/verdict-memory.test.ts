import { expect, it } from 'vitest';
import { VerdictMemory } from './verdict-memory.js';
import type { CheckVerdict } from './verdicts.js';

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
