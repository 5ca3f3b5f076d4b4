import { expect, it } from 'vitest';
import { Sustained, SustainedSet } from './sustained.ts';

const delays = { forMs: 2, keepMs: 1 };

// Each character is one millisecond: `x` is faulty or firing, `.` is good, and `?` is unknown.
it.each([
  ['a short fault never fires', 'xx.xx.', '......'],
  ['a lasting fault fires and resolves after its delays', 'xxxx...', '..xxx..'],
  ['a relapse keeps the fault firing', 'xxx.x..', '..xxxx.'],
  ['an unknown state does not resolve a fault', 'xxx.??..', '..xxxxx.'],
  ['an unknown state does not count towards the delay', 'x??xxx', '.....x'],
])('%s', (_title, observations, expected) => {
  const fault = new Sustained();
  const states = [...observations].map((mark, nowMs) =>
    fault.update(mark === '?' ? undefined : mark === 'x', nowMs, delays),
  );
  expect(states.map((isFiring) => (isFiring ? 'x' : '.')).join('')).toBe(expected);
});

it('each fault of a set has its own delay, and begins at its first evidence', () => {
  const faults = new SustainedSet<string>();
  const firing = [['a'], ['a', 'b'], ['a', 'b'], ['b'], ['b']].map((faulty, nowMs) =>
    faults.update(faulty, nowMs, delays),
  );
  expect(firing).toEqual([[], [], ['a'], ['a', 'b'], ['b']]);
  expect([faults.sinceMs('a'), faults.sinceMs('b')]).toEqual([null, 1]);
});
