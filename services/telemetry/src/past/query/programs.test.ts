import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { selectableLabels, shownLabels } from './programs.ts';

const labels = { 'starling.mode': 'library' };
const members = [
  { name: 'orders-7d9c5b6f4-x2k8p', pod: 'shop/orders-7d9c5b6f4-x2k8p', labels },
  { name: 'till-1', labels: { ...labels, service: 'till' } },
  { name: 'web-0', pod: 'shop/web-0', labels },
  { name: 'web-1', pod: 'blog/web-1', labels },
] as unknown as NodeStatus[];

it.each([
  ['a running pod', 'orders-7d9c5b6f4-x2k8p', 'shop/orders'],
  ['an ended pod of a running workload', 'orders-5f6b7c8d9-bbbbb', 'shop/orders'],
  ['a program with the label service', 'till-1', 'till'],
  ['a program that has gone', 'importer', 'importer'],
  ['an ended pod whose workload runs in two namespaces', 'web-2', 'web-2'],
])('the series that release 0.10.0 has stored for %s continue under a service', (_, name, service) => {
  const stored = { attributes: { 'starling.program': name, service: 'own', queue: 'mail' }, source: 'programs' };
  expect(shownLabels(selectableLabels(() => members)(stored))).toEqual({
    service,
    exported_service: 'own',
    queue: 'mail',
  });
});
