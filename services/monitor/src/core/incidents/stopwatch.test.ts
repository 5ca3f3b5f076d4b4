import { expect, it } from 'vitest';
import { Stopwatch } from './stopwatch.ts';

const epochMs = Date.UTC(2027, 0, 1);
const stepMs = 7_200_000;

it.each([
  ['is right if the other nodes show that the clock is ahead', stepMs, stepMs, 134_000],
  ['is right if the other nodes show that the clock is behind', -stepMs, -stepMs, 134_000],
  ['is unknown if the machine may have been suspended', stepMs, 0, null],
])('the duration of a problem across a step of the clock %s', (_, lengthMs, errorMs, durationMs) => {
  const stopwatch = new Stopwatch({ monotonicMs: 0, wallMs: epochMs });
  const start = stopwatch.start(epochMs);
  stopwatch.update({ monotonicMs: 100_000, wallMs: epochMs + 100_000 + lengthMs }, errorMs);
  expect(stopwatch.durationMs(stopwatch.start(epochMs, start), 134_000)).toBe(durationMs);
});

it('a start that was dated before a step, and is first seen after the step, gives no duration', () => {
  const stopwatch = new Stopwatch({ monotonicMs: 0, wallMs: epochMs });
  stopwatch.update({ monotonicMs: 10_000, wallMs: epochMs + 10_000 + stepMs }, stepMs);
  expect(stopwatch.durationMs(stopwatch.start(epochMs), 60_000)).toBeNull();
  expect(stopwatch.durationMs(stopwatch.start(epochMs + stepMs), 60_000)).toBe(60_000);
});
