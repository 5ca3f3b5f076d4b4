import { expect, it } from 'vitest';
import { viewOfSnapshot, type NetworkView } from './network-view.ts';
import { defaultSort, foldFine, matcher, problemsOfStates, type RowFacts, rowsOf, type Sort } from './node-rows.ts';
import { idOf, nodeOf, snapshotOf } from './sample-network.fixture.ts';

const cpu = 'system.cpu.utilization';
const view = viewOfSnapshot(
  snapshotOf([
    nodeOf(10),
    nodeOf(2, { state: 'failed', ageSeconds: 40, values: {} }),
    nodeOf(1, { ageSeconds: 3, labels: { zone: 'eu-a' } }),
    nodeOf(3, { state: 'left', values: { [cpu]: 0.9 } }),
    nodeOf(4, { state: 'suspect' }),
  ]),
  0,
);
const factsOf = (shown: NetworkView): RowFacts => ({ problems: problemsOfStates(shown) });
const names = (sort: Sort, search = '', shown = view) =>
  rowsOf(shown, factsOf(shown), search, sort).map((row) => row.known.node.name);

it('sorts nodes that need attention first by default, and compares numbers in names by value', () => {
  expect(names(defaultSort)).toEqual(['node-2', 'node-4', 'node-1', 'node-10', 'node-3']);
  expect(names({ column: 'name', direction: 'ascending' })).toEqual([
    'node-1',
    'node-2',
    'node-3',
    'node-4',
    'node-10',
  ]);
});

it('puts rows without a value last in both directions', () => {
  expect(names({ column: 'cpu', direction: 'ascending' }).at(-1)).toBe('node-2');
  expect(names({ column: 'cpu', direction: 'descending' })).toEqual([
    'node-10',
    'node-3',
    'node-4',
    'node-1',
    'node-2',
  ]);
});

it('folds the nodes without problems if there are many, and others have problems', () => {
  const states = ['failed' as const, 'left' as const, ...Array.from({ length: 12 }, () => 'alive' as const)];
  const shown = viewOfSnapshot(snapshotOf(states.map((state, i) => nodeOf(i, { state }))), 0);
  const rows = rowsOf(shown, factsOf(shown), '', defaultSort);
  expect(foldFine(rows, defaultSort).map((row) => row.name)).toEqual(['node-0', 'node-1']);
  expect(foldFine(rows, { column: 'name', direction: 'ascending' })).toBe(rows);
  expect(foldFine(rows.slice(0, 8), defaultSort)).toHaveLength(8);
  expect(foldFine(rows.slice(1), defaultSort)).toHaveLength(13);
});

it('finds nodes whose name, id, state or labels contain all words', () => {
  expect(names(defaultSort, 'zone=eu-a')).toEqual(['node-1']);
  expect(names(defaultSort, 'MISSING node')).toEqual(['node-2']);
  expect(names(defaultSort, 'node -reporting -shut')).toEqual(['node-2', 'node-4']);
  expect(names(defaultSort, idOf(4).slice(0, 12))).toEqual(['node-4']);
  expect(names(defaultSort, 'nobody')).toEqual([]);
  expect([...view.nodes.values()].every(matcher('  ', new Map()))).toBe(true);
});
