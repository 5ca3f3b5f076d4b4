import type { Change } from '@starling/contract';
import { expect, it } from 'vitest';
import { changesOfService } from './service-changes.js';
import type { Graph } from './service-graph.js';

const graph: Graph = {
  subjects: [],
  edges: [
    { from: 'check/a/blog', to: 'unit/a/container blog/app', origin: 'built-in', state: 'working' },
    { from: 'unit/a/container edge/proxy', to: 'unit/a/container blog/app', origin: 'learned', state: 'working' },
    { from: 'unit/a/container edge/proxy', to: 'unit/a/container shop/app', origin: 'learned', state: 'working' },
    { from: 'unit/a/container blog/app', to: 'unit/b/mysql.service', origin: 'learned', state: 'working' },
    { from: 'unit/a/container blog/app', to: 'machine/a/', origin: 'built-in', state: 'working' },
    { from: 'unit/a/container shop/app', to: 'machine/a/', origin: 'built-in', state: 'working' },
  ],
};

it.each([
  ['a', 'unit/a/container blog/worker', true],
  ['a', 'unit/a/container edge/proxy', true],
  ['b', 'unit/b/mysql.service', true],
  ['a', undefined, true],
  ['a', 'unit/a/container shop/app', false],
  ['a', 'port/a/8443', false],
  ['b', undefined, false],
])('a change on %s with the owner %s is a change of the blog: %s', (node, owner, isShown) => {
  const change = { type: 'restarted', subject: 'x', node, ...(owner && { owners: [owner] }) } as Change;
  expect(changesOfService([change], graph, ['check/a/blog'], ['a'])).toHaveLength(Number(isShown));
});
