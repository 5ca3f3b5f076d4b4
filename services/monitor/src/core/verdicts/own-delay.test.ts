import { TimerScheduler } from '@starling/runtime';
import { expect, it } from 'vitest';
import { OwnDelay } from './own-delay.ts';

/** Returns the time of the service for a probe of 2 s, on a machine whose timers fire this much too late. */
async function serviceTimeWith(lateMs: number, isOverloaded = true) {
  let nowMs = 0;
  let timer: { dueAtMs: number; onExpiry: () => void } | undefined;
  const clock = { now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) };
  const scheduler = new TimerScheduler(clock, (delayMs, onExpiry) => {
    timer = { dueAtMs: nowMs + delayMs, onExpiry };
    return { cancel: () => (timer = undefined) };
  });
  const delay = Object.assign(new OwnDelay({ scheduler }), { isOverloaded });
  const [, serviceTimeOf] = await delay.during(async () => {
    for (let next = timer; next !== undefined && nowMs < 1_980; next = timer) {
      nowMs = next.dueAtMs + lateMs;
      next.onExpiry();
    }
  });
  expect(timer).toBeUndefined();
  return serviceTimeOf(2_000);
}

it('a busy prober subtracts its own delay, and gives no duration only if it was stalled most of the time', async () => {
  expect(await serviceTimeWith(15, false)).toBe(2_000);
  expect(await serviceTimeWith(15)).toBe(1_250);
  expect(await serviceTimeWith(200)).toBeNull();
});
