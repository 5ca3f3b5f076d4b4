import { expect, it, onTestFinished, vi } from 'vitest';
import { TaskGroup, TimerScheduler, withDeadline } from './scheduler.ts';
import { VirtualTime } from '../../telemetry/src/feature/virtual-time.fixture.ts';

it('periodic tasks that begin at different times share their ticks', async () => {
  const time = new VirtualTime();
  const runs: string[] = [];
  time.scheduler.every(15_000, () => runs.push(`short ${time.monotonicMs}`));
  await time.advance(7_000);
  time.scheduler.every(30_000, () => runs.push(`long ${time.monotonicMs}`));
  await time.advance(25_000);
  expect(runs.sort()).toEqual(['long 30000', 'short 15000', 'short 30000']);
});

it('delayed tasks run once, in the order of their times, unless they are cancelled', async () => {
  const time = new VirtualTime();
  const runs: number[] = [];
  const tasks = [300, 100, 200].map((delayMs) => time.scheduler.after(delayMs, () => runs.push(time.monotonicMs)));
  tasks[2]?.cancel();
  await time.advance(10_000);
  expect(runs).toEqual([100, 300]);
});

it('slow work ends its turn, and the remaining work of that tick follows in the next turn', () => {
  let nowMs = 0;
  const turns: (() => void)[] = [];
  const scheduler = new TimerScheduler({ now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) }, (_delayMs, onExpiry) => {
    turns.push(onExpiry);
    return { cancel: () => undefined };
  });
  for (let i = 0; i < 2; i++) scheduler.after(0, () => (nowMs += 200));
  turns.at(-1)?.();
  expect(nowMs).toBe(200);
  turns.at(-1)?.();
  expect(nowMs).toBe(400);
});

it('a cancelled task leaves no timer that would wake the process', () => {
  const timers = new Set<number>();
  const scheduler = new TimerScheduler({ now: () => ({ monotonicMs: 0, wallMs: 0 }) }, (delayMs) => {
    timers.add(delayMs);
    return { cancel: () => void timers.delete(delayMs) };
  });
  scheduler.after(2_500, () => undefined);
  scheduler.after(100, () => undefined).cancel();
  expect([...timers]).toEqual([2_500]);
});

it('a periodic task is skipped while its previous run is pending', async () => {
  const time = new VirtualTime();
  const runs: number[] = [];
  time.scheduler.every(1_000, () => {
    runs.push(time.monotonicMs);
    return new Promise<void>((resolve) => time.scheduler.after(2_500, resolve));
  });
  await time.advance(7_000);
  expect(runs).toEqual([1_000, 4_000, 7_000]);
});

it('a periodic task can change its interval and cancel itself', async () => {
  const time = new VirtualTime();
  const runs: number[] = [];
  const task = time.scheduler.every(
    () => (runs.length < 2 ? 1_000 : 5_000),
    () => runs.push(time.monotonicMs) === 4 && task.cancel(),
  );
  await time.advance(60_000);
  expect(runs).toEqual([1_000, 2_000, 5_000, 10_000]);
});

it('a group reports the errors of its tasks, which keep running until the group is cancelled', async () => {
  const time = new VirtualTime();
  const errors: unknown[] = [];
  const group = new TaskGroup(time.scheduler, (error) => errors.push((error as Error).message));
  group.every(1_000, () => Promise.reject(new Error('rejected')));
  group.after(1_500, () => {
    throw new Error('thrown');
  });
  await time.advance(2_000);
  group.cancelAll();
  await time.advance(5_000);
  expect(errors).toEqual(['rejected', 'thrown', 'rejected']);
});

it('a promise that misses its deadline gives undefined', async () => {
  const time = new VirtualTime();
  const results = [new Promise(() => {}), Promise.resolve(7)].map((work) => withDeadline(time.scheduler, 1_000, work));
  await time.advance(1_000);
  expect(await Promise.all(results)).toEqual([undefined, 7]);
});

it('a group reports a rejection in a program that has replaced the global Promise', async () => {
  const time = new VirtualTime();
  const errors: unknown[] = [];
  vi.stubGlobal('Promise', class extends Promise<unknown> {});
  onTestFinished(() => void vi.unstubAllGlobals());
  new TaskGroup(time.scheduler, (error) => errors.push(error)).after(1, async () => {
    throw new Error('failed');
  });
  await time.advance(1);
  await expect.poll(() => errors).toEqual([new Error('failed')]);
});
