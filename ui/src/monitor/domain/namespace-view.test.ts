import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import type { Graph } from '../../../../services/monitor/src/core/causes/service-graph.ts';
import { graphOfNamespace } from './namespace-view.ts';

const arrows = [
  'check//shop > service//shop/web',
  'service//shop/web > workload//shop/web',
  'workload//shop/web > service//data/pg-rw',
  'service//data/pg-rw > workload//data/pg',
  'workload//data/pg > service//store/s3',
  'workload//blog/web > service//data/pg-rw',
  'workload//shop/web > cluster//dns',
  'cluster//dns > workload//kube-system/coredns',
].map((arrow) => arrow.split(' > '));
const graph = {
  subjects: [...new Set(arrows.flat())].map((id) => ({ id })),
  edges: arrows.map(([from, to]) => ({ from, to })),
} as unknown as Graph;

it('the graph of a namespace has its direct needs and the cause of its incident, but no other caller of these needs', () => {
  const workloadsOf = (findings: Partial<Finding>[]): string[] =>
    graphOfNamespace(graph, 'shop', findings as Finding[]).subjects.flatMap(
      ({ id }) => id.split('workload//')[1] ?? [],
    );
  expect(workloadsOf([])).toEqual(['shop/web', 'data/pg']);
  expect(workloadsOf([{ about: 'workload//kube-system/coredns' }])).toEqual([
    'shop/web',
    'data/pg',
    'kube-system/coredns',
  ]);
});
