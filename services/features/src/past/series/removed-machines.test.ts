import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { type RemovedMachine, RemovedMachines } from './removed-machines.js';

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
});
