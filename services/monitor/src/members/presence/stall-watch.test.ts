import { TaskGroup } from '@starling/runtime';
import { expect, it } from 'vitest';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import type { Stall } from '../../records/stalls.ts';
import { watchStalls } from './stall-watch.ts';

async function start(time: VirtualTime, disk: MemoryDirectory, isSlowed = false) {
  const urgencies: unknown[] = [];
  let published: readonly Stall[] = [];
  const scheduler = new TaskGroup(time.scheduler, (error) => expect.unreachable(String(error)));
  const publish: FeatureContext['publish'] = (_kind, stalls, options) => {
    published = stalls as readonly Stall[];
    urgencies.push(options?.isUrgent);
  };
  await watchStalls(
    { clock: time, scheduler, publish, state: disk.state },
    () => undefined,
    () => isSlowed,
  );
  await time.advance(5_000);
  return {
    urgencies,
    durationsMs: () => published.map(({ durationMs }) => durationMs),
    stall: async (durationMs: number) => {
      scheduler.after(0, () => undefined);
      time.monotonicMs += durationMs;
      await time.advance(2_500);
    },
    stop: async () => {
      scheduler.cancelAll();
      await disk.saveAll();
    },
  };
}

it('a restarted node publishes its recent stalls again, and no old stalls', async () => {
  const time = new VirtualTime();
  const disk = new MemoryDirectory(time);
  const first = await start(time, disk);
  await first.stall(8_000);
  await first.stop();
  expect((await start(time, disk)).durationsMs()).toEqual([8_000]);
  await time.advance(600_000);
  expect((await start(time, disk)).durationsMs()).toEqual([]);
});

it.each([
  ['a node at full speed publishes each stall at once', false, [true, true]],
  ['a slowed node publishes only its first stall at once', true, [true, false]],
])('%s', async (_, isSlowed, urgencies) => {
  const time = new VirtualTime();
  const node = await start(time, new MemoryDirectory(time), isSlowed);
  await node.stall(8_000);
  await node.stall(8_000);
  expect(node.urgencies).toEqual(urgencies);
});

it('short stalls are published as one stall once they add up, and rare short stalls never', async () => {
  const time = new VirtualTime();
  const node = await start(time, new MemoryDirectory(time));
  for (let count = 0; count < 10; count++) {
    await node.stall(2_000);
    await time.advance(30_000);
  }
  await time.advance(60_000);
  expect(node.durationsMs()).toEqual([]);
  for (const durationMs of [1_500, 2_000, 1_500, 1_000, 900]) await node.stall(durationMs);
  expect(node.durationsMs()).toEqual([2_000]);
});

it('the sleep of a machine is no stall', async () => {
  const time = new VirtualTime();
  const node = await start(time, new MemoryDirectory(time));
  await node.stall(3_600_000);
  await node.stall(1_000);
  expect(node.durationsMs()).toEqual([]);
});
