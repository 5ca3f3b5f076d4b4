import { expect, it } from 'vitest';
import { raisedDelayMs } from './prober.js';

it.each([
  [1_000, false, 1_000],
  [60_000, false, 5_000],
  [3_600_000, false, 300_000],
  [3_600_000, true, 5_000],
])(
  'a check with an interval of %d ms, whose attempt has failed: %s, is repeated after %d ms',
  (intervalMs, hasFailed, delayMs) => {
    expect(raisedDelayMs(intervalMs, hasFailed)).toBe(delayMs);
  },
);
