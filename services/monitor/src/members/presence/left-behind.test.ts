import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf, type NetworkSnapshot } from '../../core/findings/finder.ts';
import { noOutages } from './flapping.ts';
import { leftBehindFindings } from './left-behind.ts';

/** Returns the findings of a new node whose other members list one machine under these names. */
function findingsWith(namesByMember: Record<string, string[]>) {
  const nodes = ['new', ...Object.keys(namesByMember)].map((id) => ({ id, name: id, state: 'alive' })) as NodeStatus[];
  const record = (_: unknown, member: string) => ({
    ...noOutages,
    leftBehind: (namesByMember[member] ?? []).map((name) => ({ node: 'ab', name, hasShutDown: false, sinceMs: 1 })),
  });
  const asOf = { node: 'new', name: 'new', time: '2027-01-01T00:00:00Z' };
  const view = finderViewOf({ asOf, nodes, record } as NetworkSnapshot);
  return leftBehindFindings(view, () => undefined).map(({ name, quietReasons = [] }) => [name, ...quietReasons]);
}

it.each([
  ['the only other member lists it', { a: ['db'] }],
  ['two members list it', { a: ['db'], b: ['db'], c: [] }],
  ['two members list it, whatever other members call it', { a: ['web'], b: ['db'], c: ['db'], d: ['mail'] }],
])('a machine under an old root is an alert if %s', (_, namesByMember) => {
  expect(findingsWith(namesByMember)).toEqual([['db']]);
});

it.each([
  ['once', ['db']],
  ['twice', ['db', 'db']],
])('a machine that only one of two other members lists %s is no alert', (_, names) => {
  expect(findingsWith({ a: names, b: [] })).toEqual([['db', 'one-reporter']]);
});
