import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { type RemovedMachine, RemovedMachines } from './removed-machines.ts';

it('a machine is saved with its name and the time of its stop, once it is forgotten', () => {
  let saved = (): readonly RemovedMachine[] => [];
  const state = {
    loaded: null,
    track: (current: typeof saved) => void (saved = current),
    save: () => Promise.resolve(),
  };
  const status = { id: 'a', name: 'web-2', leftSince: new Date(1_000).toISOString() } as NodeStatus;
  const removed = new RemovedMachines(state, () => [status]);
  removed.onEvent({ type: 'member-changed', origin: 'a', state: 'left', previous: 'alive', incarnation: 1 }, 2_000);
  expect(removed.list).toEqual([]);
  removed.onEvent({ type: 'member-forgotten', origin: 'a' }, 600_000);
  expect(saved()).toEqual([{ name: 'web-2', untilMs: 1_000 }]);

  Object.assign(status, { name: 'web-3', leftSince: undefined });
  removed.onEvent(
    { type: 'member-changed', origin: 'a', state: 'suspect', previous: 'alive', incarnation: 1 },
    700_000,
  );
  removed.onEvent({ type: 'member-forgotten', origin: 'a' }, 704_000);
  // A peer knows the same removal, and an earlier removal.
  removed.add([
    { name: 'web-3', untilMs: 701_000 },
    { name: 'web-1', untilMs: 500 },
  ]);
  expect(saved().map(({ name }) => name)).toEqual(['web-3', 'web-2', 'web-1']);
});

it('a forgotten program leaves no mark, since it has stored no series', () => {
  const state = { loaded: null, track: () => undefined, save: () => Promise.resolve() };
  const status = { id: 'a', name: 'shop-1', labels: { 'starling.mode': 'library' } } as unknown as NodeStatus;
  const removed = new RemovedMachines(state, () => [status]);
  removed.onEvent({ type: 'member-changed', origin: 'a', state: 'left', previous: 'alive', incarnation: 1 }, 2_000);
  removed.onEvent({ type: 'member-forgotten', origin: 'a' }, 3_000);
  expect(removed.list).toEqual([]);
});
