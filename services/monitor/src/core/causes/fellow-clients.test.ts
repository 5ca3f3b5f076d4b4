import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { kindOf } from '../findings/finding-kinds.ts';
import { group, learned, quiet } from './cases.fixture.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { Graph } from './graph.ts';
import { groupFindings } from './grouping.ts';
import type { Need, Subject } from './subject.ts';

const edges = {
  'check//shop': ['port/web/80'],
  'port/web/80': [learned('port/queue/4222')],
  'unit/jobs/worker': [learned('port/queue/4222'), learned('port/db/5432')],
  'unit/jobs/mailer': [learned('port/db/5432')],
  'check//blog': ['unit/blog/blog'],
  'unit/blog/blog': [learned('port/queue/4222')],
};
const failed = (unit: string, minute = 0): Finding => findingAbout(`unit/${unit}`, 'unit-failed', minute);

function shopBeside(faults: readonly Finding[], workedAtMinute = -0.5): Finding | undefined {
  const graph = graphOf(edges, { 'check//shop': workedAtMinute });
  return groupFindings([findingAbout('check//shop', 'check-down', 0.5), ...faults], graph, { kindOf }).findings[0];
}

it('a failed client of a server that the shop uses is possibly related, and is not blamed', () => {
  const worker = failed('jobs/worker');
  const shop = shopBeside([worker]);
  expect(shop).toMatchObject({ possiblyRelated: [worker.sentence], notBlamed: [{ rule: 'shares-server' }] });
  expect(shop?.causeKey).toBeUndefined();
});

it('the database that has stopped such a client is mentioned in place of the client', () => {
  const database = findingAbout('port/db/5432', 'port-closed');
  expect(shopBeside([database, failed('jobs/worker')])?.possiblyRelated).toEqual([database.sentence]);
});

it.each([
  ['shares no server with the shop', [failed('jobs/mailer')], -0.5],
  ['failed long before the shop', [failed('jobs/worker', -10)], -20],
  ['the shop has outlived', [failed('jobs/worker', -1)], 0],
  ['serves another site', [failed('blog/blog'), findingAbout('check//blog', 'check-down')], -0.5],
])('a client that %s is not mentioned', (_title, faults, workedAtMinute) => {
  expect(shopBeside(faults, workedAtMinute)).not.toHaveProperty('possiblyRelated');
});

describe('the failed worker', () => {
  const queue = 'port/queue/4222';
  const worker = failed('jobs/worker');
  const outage = findingAbout('check//shop', 'check-down', 0.5);
  const isMentioned = (findings: Finding[], more: Record<string, (string | Need)[]> = {}): boolean =>
    group(findings, graphOf({ ...edges, ...more })).some(({ possiblyRelated }) => possiblyRelated !== undefined);
  const sharing = (need: Need) => ({ 'port/web/80': [need], 'unit/jobs/worker': [need] });

  it('is mentioned beside a symptom or a broken route, but not beside a firm cause', () => {
    expect(isMentioned([outage, findingAbout('port/web/80', 'service-errors'), worker])).toBe(true);
    expect(isMentioned([findingAbout('check//shop', 'route-broken'), worker])).toBe(true);
    expect(isMentioned([outage, findingAbout('port/web/80', 'port-closed'), worker])).toBe(false);
  });

  it('is not mentioned if it is only slow, suspected or a note', () => {
    const faults = [
      findingAbout('unit/jobs/worker', 'memory-limit'),
      { ...worker, suspicion: 'early' as const },
      quiet(worker),
    ];
    expect(faults.map((fault) => isMentioned([outage, fault]))).toEqual([false, false, false]);
  });

  it('is mentioned if the shared server is a container with ports', () => {
    expect(isMentioned([outage, worker], sharing(learned('unit/queue/nats', { ports: [4_222] })))).toBe(true);
  });

  it.each<[string, Record<string, Need[]>]>([
    ['the way to the application is only assumed', { 'check//shop': [{ subject: 'port/web/80', isAssumed: true }] }],
    ['the application does not use the queue now', { 'port/web/80': [learned(queue, { state: 'idle' })] }],
    ['its own edge is a guess', { 'unit/jobs/worker': [learned(queue, { isGuess: true })] }],
    ['its own edge was never seen', { 'unit/jobs/worker': [{ subject: queue, origin: 'declared' }] }],
    ['the shared subject is no server', sharing(learned('mount/nas//srv'))],
    [
      'it is itself one of the servers of the shop',
      {
        'port/web/80': [
          learned(queue),
          ...['worker', 'spare'].map((name) => ({ subject: `unit/jobs/${name}`, pool: 'jobs' })),
        ],
      },
    ],
  ])('is not mentioned if %s', (_title, more) => {
    expect(isMentioned([outage, worker], more)).toBe(false);
  });

  it.each([true, false])('is found by its failing call only if it is a watched workload: %s', (isWatched) => {
    const call = findingAbout('path//jobs to db', 'service-unreachable', 0, { evidence: { workload: 'jobs' } });
    const known = graphOf({ ...edges, 'workload//jobs': [learned(queue)] });
    const part = {
      needsOf: ({ id }: Subject) => known.needsOf(id),
      watchedSubjects: () => (isWatched ? ['workload//jobs'] : []),
    };
    const [shop] = group([outage, call], new Graph({ nodes: [] }, [part]));
    expect(shop?.possiblyRelated).toEqual(isWatched ? [call.sentence] : undefined);
  });
});
