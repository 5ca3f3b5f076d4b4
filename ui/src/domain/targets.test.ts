import { expect, it } from 'vitest';
import { viewOfSnapshot } from './network-view.ts';
import { listTargets, alternatives } from './targets.ts';
import { nodeOf, snapshotOf } from './sample-network.fixture.ts';

const names = ['node-0', 'node-1', 'node-2', 'node-3', 'node-4', 'elsewhere'];
const view = viewOfSnapshot(
  snapshotOf([
    nodeOf(0),
    nodeOf(1, { state: 'failed' }),
    nodeOf(2, { state: 'suspect' }),
    nodeOf(3, { state: 'left' }),
    nodeOf(4),
    nodeOf(5, { name: 'node-4', state: 'failed' }),
    nodeOf(6),
  ]),
  0,
);

it('lists the targets with the state of the node of that name', () => {
  expect(listTargets(names, view).map(({ name, state }) => [name, state])).toEqual([
    ['node-0', 'alive'],
    ['node-1', 'failed'],
    ['node-2', 'suspect'],
    ['node-3', 'left'],
    ['node-4', 'alive'],
    ['elsewhere', null],
  ]);
  expect(listTargets(['node-0'], null)).toEqual([{ name: 'node-0', state: null }]);
});

it('suggests nodes that are down only when there are no others', () => {
  const alternativesTo = (current: string, offered = names) =>
    alternatives(listTargets(offered, view), current).map(({ name }) => name);
  expect(alternativesTo('node-0')).toEqual(['node-2', 'node-4', 'elsewhere']);
  expect(alternativesTo('node-0', ['node-0', 'node-1', 'node-3'])).toEqual(['node-1', 'node-3']);
  expect(
    alternativesTo(
      'node-0',
      Array.from({ length: 9 }, (_, i) => `other-${i}`),
    ),
  ).toHaveLength(4);
});
