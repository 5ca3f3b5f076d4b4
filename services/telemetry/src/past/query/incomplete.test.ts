import { expect, it, vi } from 'vitest';
import { lackingStepsOf } from './incomplete.ts';
import { minuteMs, startMs, usage, VirtualStore } from '../series.fixture.ts';

it('two minutes of a limit do not mark the time before them', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(10, () => [usage('db', 1)]);
  await machine.run(2, () => [{ ...usage('db', 1), isCut: true }]);
  const range = { fromMs: startMs, stepMs: minuteMs, steps: 20 };
  expect(lackingStepsOf(new Uint8Array(20), machine.store.losses.cutOf('memory'), range)).toEqual([
    { reason: 'limit', first: 9, count: 3 },
  ]);
});

async function unmeasuredSteps({ store }: VirtualStore, fromMinute: number, stepMinutes = 5): Promise<number[]> {
  const unmeasured = new Uint8Array(1);
  const range = { fromMs: startMs + fromMinute * minuteMs, stepMs: stepMinutes * minuteMs, steps: 1 };
  await store.read([...store.series], range, 'mean', () => undefined, unmeasured);
  return [...unmeasured];
}

it('an outage is marked in the step that also has the short first minute of a store', async () => {
  const machine = await new VirtualStore().start();
  machine.wait(20);
  await machine.run(3, () => [usage('db', 1)], 10_000);
  await machine.store.close();
  machine.wait(60);
  await (await machine.start()).run(3, () => [usage('db', 1)], 10_000);
  expect(await unmeasuredSteps(machine, 1)).toEqual([1]);
});

it('an outage is marked although its crash has lost the first minute of a store', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(0.5, () => [usage('db', 1)], 10_000);
  machine.wait(150);
  await (await machine.start()).run(3, () => [usage('db', 1)], 10_000);
  expect(await unmeasuredSteps(machine, 0)).toEqual([1]);
});

it('an outage is marked if it takes much of a long step that has just begun', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(3, () => [usage('db', 1)]);
  await machine.store.close();
  machine.wait(150);
  await (await machine.start()).run(5, () => [usage('db', 1)]);
  expect(await unmeasuredSteps(machine, 0, 120)).toEqual([1]);
  await machine.run(100, () => [usage('db', 1)]);
  expect(await unmeasuredSteps(machine, 0, 120)).toEqual([0]);
});

it('a series that has ended just before a restart does not count as unknown after that restart', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(4.5, () => [usage('db', 1), usage('job', 1)], 10_000);
  await machine.run(0.5, () => [usage('db', 1)], 10_000);
  await machine.store.close();
  await (await machine.start()).run(5, () => [usage('db', 1)], 10_000);
  expect(await unmeasuredSteps(machine, 5)).toEqual([0]);
});

it('the mark of an interruption is saved together with its minute', async () => {
  const save = vi.fn();
  const machine = await new VirtualStore(save).start();
  await machine.run(2.5, () => [usage('db', 1)], 10_000);
  save.mockClear();
  await machine.run(0.5, () => [{ ...usage('db', 1), isInterrupted: true }], 10_000);
  await machine.run(3, () => [usage('db', 1)], 10_000);
  expect(save).toHaveBeenCalledOnce();
});
