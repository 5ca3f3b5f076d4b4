import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { hostingNodeOf } from './findings.ts';

const nodes = [
  { id: 'short', name: 'DB-1', labels: {} },
  { id: 'east', name: 'web.east.example', labels: {} },
  { id: 'west', name: 'web.west.example', labels: {} },
  { id: 'pod', name: 'starling-x7k2', labels: { machine: 'worker-3' } },
  { id: 'twice', name: 'cache', labels: { machine: 'cache.example' } },
] as unknown as NodeStatus[];

it.each([
  ['db-1.example', 'short'],
  ['db-10', undefined],
  ['web.west', 'west'],
  ['web', undefined],
  ['Worker-3.cluster.local', 'pod'],
  ['cache', 'twice'],
])('a check of the host %s belongs to the node %s', (host, id) => {
  const check = { machine: null, target: { host } } as ServiceCheck;
  expect(hostingNodeOf(check, { nodes } as unknown as FinderView)?.id).toBe(id);
});
