import { expect, it } from 'vitest';
import { VirtualTime } from '../../telemetry/src/feature/virtual-time.fixture.ts';

it('a late timer is lost time, which counts once and even before the timer has run', () => {
  const time = new VirtualTime();
  const { lostTime } = time.scheduler;
  time.scheduler.after(1_000, () => undefined);
  time.monotonicMs = 3_000;
  expect(lostTime.totalMs()).toBe(2_000);
  time.advanceSync(60_000);
  expect(lostTime.totalMs()).toBe(2_000);

  time.scheduler.after(0, () => undefined);
  time.monotonicMs += 700;
  time.advanceSync(60_000);
  expect([lostTime.totalMs(), lostTime.longestStallSince(0), lostTime.longestStallSince(2_000)]).toEqual([
    2_700, 2_000, 700,
  ]);
});

it('a short lag and a time without work are no lost time', () => {
  const time = new VirtualTime();
  time.scheduler.after(1_000, () => undefined);
  time.monotonicMs = 1_400;
  time.advanceSync(60_000);
  time.scheduler.after(1_000, () => undefined).cancel();
  time.advanceSync(60_000);
  expect(time.scheduler.lostTime.totalMs()).toBe(0);
});

it('a process is starved from its second long stall on, until it has run freely for a while', () => {
  const time = new VirtualTime();
  const isStarvedAfter = (stallMs: number): boolean => {
    time.scheduler.after(0, () => undefined);
    time.monotonicMs += stallMs;
    time.advanceSync(1_000);
    return time.scheduler.lostTime.isStarved();
  };
  expect([20_000, 1_500, 60_000, 3_000].map(isStarvedAfter)).toEqual([false, false, false, true]);
  time.advanceSync(90_000);
  expect(time.scheduler.lostTime.isStarved()).toBe(false);
});
