import { expect, it } from 'vitest';
import { lagLevelOf, LagWindow } from './lag-window.ts';

/** Returns the measured event loop lag after a calm minute and then 15 s of timers that are late by the given times. */
function lagAfter(latenessMs: readonly number[], utilization: number): number {
  const window = new LagWindow(30_000);
  let [nowMs, activeMs] = [0, 0];
  while (nowMs < 60_000) window.add(1, activeMs, (nowMs += 1_000));
  for (let i = 0; nowMs < 75_000; i++) {
    const lateMs = latenessMs[i % latenessMs.length] ?? 0;
    nowMs += 1_000 + lateMs;
    activeMs += utilization * (1_000 + lateMs);
    window.add(lateMs, activeMs, nowMs);
  }
  return window.lagMs;
}

it('a process that is starved has a lag within half a window, although few of its ticks ran', () => {
  expect(lagAfter([2_500], 0.5)).toBe(2_500);
});

it('a process that is only sometimes late has none', () => {
  expect(lagAfter([300, 1], 0.3)).toBe(1);
});

it('a process that is always busy has the longest, even if its timers are on time', () => {
  expect(lagAfter([1], 0.95)).toBe(60_000);
});

it('a small lag is news only while a link is under suspicion, and a large lag is always news', () => {
  expect([1, 20, 60, 500].map((lagMs) => lagLevelOf(lagMs, true))).toEqual([0, 0, 3, 5]);
  expect([1, 20, 60, 500].map((lagMs) => lagLevelOf(lagMs, false))).toEqual([0, 1, 3, 5]);
});
