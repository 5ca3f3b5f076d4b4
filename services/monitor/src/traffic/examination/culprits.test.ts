import { expect, it } from 'vitest';
import { graphOf } from '../../core/causes/graph.fixture.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { healthyReport, type ServiceReport, serviceReportsKind } from '../common/service-reports.ts';
import { CulpritSearch } from './culprits.ts';

const holdAt = (port: number) => [{ port, longestMs: 9_000, sinceMs: 0, isStuck: false }];
const graph = graphOf({
  'check//shop': [{ subject: 'port/web/80', isTarget: true }],
  'port/web/80': ['unit/web/app'],
  'unit/web/app': [{ subject: 'port/pool/6432', origin: 'learned' }],
  'port/pool/6432': ['unit/pool/pgbouncer'],
  'unit/pool/pgbouncer': [{ subject: 'port/db/5432', origin: 'learned' }],
});

it.each([
  ['holds clients and has lost its server', { holds: holdAt(6_432), lostPorts: [5_432] }, ['port/pool/6432']],
  ['has lost its server, and may hold logins unseen', { lostPorts: [5_432] }, []],
  ['shows no sign', {}, ['port/web/80']],
])('an application holds its clients above a pool that %s', (_, pool, culprits) => {
  const reports: Record<string, ServiceReport[]> = {
    web: [{ ...healthyReport, unit: 'app', holds: holdAt(80) }],
    pool: [{ ...healthyReport, unit: 'pgbouncer', ...pool }],
  };
  const view = {
    record: (kind: unknown, node: string) => (kind === serviceReportsKind ? reports[node] : undefined),
    localTime: (_node: string, timeMs: number) => timeMs,
  } as unknown as FinderView;

  expect(new CulpritSearch(graph, view).ofSymptom('check//shop').map(({ subject }) => subject)).toEqual(culprits);
});
