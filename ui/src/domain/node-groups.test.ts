import { expect, it } from 'vitest';
import { viewOfSnapshot, type ShownNode } from './network-view.ts';
import { groupNodes, usefulLabels } from './node-groups.ts';
import { idOf, nodeOf, snapshotOf } from './sample-network.fixture.ts';

const zones = ['a', 'a', 'a', 'b', 'b', 'b'];
const viewOf = (fields: (i: number) => Partial<ShownNode>) =>
  viewOfSnapshot(snapshotOf(zones.map((zone, i) => nodeOf(i, { labels: { zone, host: `${i}` }, ...fields(i) }))), 0);
const needy = new Set([idOf(3), idOf(4)]);

it('prefers the label that separates the nodes in trouble from the others, and none that names single nodes', () => {
  const view = viewOf((i) => ({ version: i % 2 === 0 ? '1' : '2' }));
  expect(usefulLabels(view, needy)).toEqual(['zone', 'version']);
  expect(
    usefulLabels(
      viewOf(() => ({ version: '1' })),
      new Set(),
    ),
  ).toEqual(['zone']);
});

it('keeps the present label unless another one is clearly better', () => {
  const view = viewOf((i) => ({ labels: { zone: zones[i] ?? '', rack: i < 2 ? 'x' : 'y' } }));
  expect(usefulLabels(view, needy)[0]).toBe('zone');
  expect(usefulLabels(view, needy, 'rack')[0]).toBe('zone');
  const alike = viewOf((i) => ({ labels: { zone: zones[i] ?? '', rack: zones[i] ?? '' } }));
  expect(usefulLabels(alike, needy, 'rack')[0]).toBe('rack');
  expect(usefulLabels(alike, needy, 'zone')[0]).toBe('zone');
});

it('puts groups and nodes in trouble first, and nodes that left last', () => {
  const groups = groupNodes(
    viewOf((i) => (i === 0 ? { state: 'left' } : {})),
    'zone',
    needy,
  );
  expect(groups.map(({ name, nodes, needy: count }) => [name, nodes.map((node) => node.name), count])).toEqual([
    ['b', ['node-3', 'node-4', 'node-5'], 2],
    ['a', ['node-1', 'node-2', 'node-0'], 0],
  ]);
  expect(
    groupNodes(
      viewOf(() => ({})),
      null,
      needy,
    ),
  ).toHaveLength(1);
});
