import { expect, it } from 'vitest';
import { createClock } from './clock.ts';

it('counts the time in which the machine slept, but no change of the wall clock', () => {
  const hourMs = 3_600_000;
  const times = { running: 1_000, wall: hourMs, sinceBoot: 50_000 };
  const clock = createClock({ running: () => times.running, wall: () => times.wall, sinceBoot: () => times.sinceBoot });
  const pass = (milliseconds: number, clocks: readonly (keyof typeof times)[]) => {
    for (const name of clocks) times[name] += milliseconds;
    return clock.now().monotonicMs;
  };
  expect(pass(500, ['running', 'wall', 'sinceBoot'])).toBe(1_500);
  expect(pass(hourMs, ['wall'])).toBe(1_500);
  expect(pass(8 * hourMs, ['wall', 'sinceBoot'])).toBe(1_500 + 8 * hourMs);
  expect(pass(-hourMs, ['wall'])).toBe(1_500 + 8 * hourMs);
  expect(pass(500, ['running', 'wall', 'sinceBoot'])).toBe(2_000 + 8 * hourMs);
});
