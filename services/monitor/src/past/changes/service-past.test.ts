import type { Change } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { Graph } from '../../core/causes/graph.ts';
import { pastOfService } from './service-past.ts';

const edges = [
  ['check//blog', 'port/a/8001', 'built-in'],
  ['port/a/8001', 'unit/a/container blog/proxy', 'built-in'],
  ['unit/a/container blog/proxy', 'unit/a/container blog/app', 'learned'],
  ['unit/a/container blog/app', 'unit/b/mysql.service', 'learned'],
  ['check//shop', 'unit/a/container shop/app', 'built-in'],
  ['workload//wiki/web', 'workload//store/s3', 'learned'],
] as const;
const subjects = [...new Set(edges.map(([from]) => from))];
const graph = new Graph({ nodes: [] }, [
  {
    needsOf: ({ id }) => edges.flatMap(([from, subject, origin]) => (from === id ? { subject, origin } : [])),
    subjects: () => subjects,
    watchedSubjects: () => subjects.filter((id) => id.startsWith('check/')),
  },
]);

it.each([
  ['a', 'unit/a/container blog/worker', 'check//blog', true],
  ['b', 'unit/b/mysql.service', 'check//blog', true],
  ['a', undefined, 'check//blog', true],
  ['a', 'unit/a/container shop/app', 'check//blog', false],
  ['a', 'unit/a/container shop/app', 'check//', true],
  ['a', 'port/a/8443', 'check//blog', false],
  ['c', undefined, 'check//blog', false],
  ['', 'workload//store/s3', 'workload//wiki/web', true],
  ['', 'workload//blog/web', 'workload//wiki/web', false],
  ['', undefined, 'workload//wiki/web', true],
  ['', undefined, 'workload//store/s3', false],
])('a change on "%s" with the owner %s is a change of %s: %s', (node, owner, id, isShown) => {
  const change = { type: 'reconfigured', subject: 'wiki/ingress', node, ...(owner && { owners: [owner] }) } as Change;
  expect(pastOfService(id, graph, [change]).changes).toHaveLength(Number(isShown));
});

it('a site charts all services on its path, and a proxy charts its sites and itself', () => {
  const filtersOf = (id: string): string[] => [
    ...new Set(pastOfService(id, graph, []).series.map(({ filter }) => filter)),
  ];
  const ofSite = ['check="blog"', 'site="blog"'];
  expect(filtersOf('check//blog')).toEqual([...ofSite, 'service="blog/proxy",service="blog/app",service="mysql"']);
  expect(filtersOf('unit/a/container blog/proxy')).toEqual([...ofSite, 'service="blog/proxy"']);
});
