import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it, vi } from 'vitest';
import { closed, database, learned, withoutSubject } from './cases.fixture.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { Graph, isAssumedSharedNeed } from './graph.ts';
import { listGraph } from './listing.ts';
import { anyDiskOf } from './subject.ts';

const resources = ['machine/a/', 'disk/a/', 'memory/a/', 'cpu/a/'];

it.each([
  ['machine/a/', ['zone//north']],
  ['machine/b/', []],
  ['unit/a/proxy/udp', resources],
  ['port/a/53', [...resources, 'route/a/quality']],
  ['port/a/53/udp', [...resources, 'route/a/quality', 'port/a/53']],
  ['port//53', []],
  ['job/a/backup', [...resources, 'resolver/a/']],
  ['job//backup', []],
  ['resolver//', ['port//53']],
])('%s needs %j without any feature', (id, needs) => {
  const graph = graphOf({}, {}, [{ id: 'a', name: 'a', labels: { zone: 'north' } } as unknown as NodeStatus]);
  expect(graph.needsOf(id).map(({ subject }) => subject)).toEqual(needs);
});

it('a subject never needs itself', () => {
  expect(graphOf({ 'check//shop': ['check//shop'] }).needsOf('check//shop')).toEqual([]);
});

it('only a port has units behind it, and a unit that the port calls is none of them', () => {
  const graph = graphOf({ 'check//shop': ['port/a/80'], 'port/a/80': ['unit/a/app', learned('unit/a/cache')] });
  expect([graph.unitsBehind('port/a/80'), graph.unitsBehind('check//shop')]).toEqual([['unit/a/app'], []]);
});

it('the graph answers each question about a subject once', () => {
  const part = { needsOf: vi.fn(() => []), workedAtMs: vi.fn(() => undefined) };
  const graph = new Graph({ nodes: [] }, [part]);
  for (let i = 0; i < 2; i++)
    expect([graph.needsOf(database).length, graph.workedAtMs(database)]).toEqual([5, undefined]);
  expect([part.needsOf.mock.calls.length, part.workedAtMs.mock.calls.length]).toEqual([1, 1]);
  expect(graph.unitsBehind(database)).toBe(graph.unitsBehind(database));
});

it('only an assumed edge to DNS or to a cluster is shared by all sites', () => {
  const needs = [
    { subject: 'resolver/a/', isAssumed: true },
    { subject: 'resolver/a/' },
    { subject: database, isAssumed: true },
  ];
  expect(needs.map(isAssumedSharedNeed)).toEqual([true, false, false]);
});

it('only a named disk is one of the disks of its machine', () => {
  expect(['disk/a//srv', 'disk/a/', 'unit/a/app'].map(anyDiskOf)).toEqual(['disk/a/', undefined, undefined]);
});

describe('the listing', () => {
  const view = { asOf: { node: 'a', name: 'a', time: '' }, nameOf: (id: string): string => `host-${id}` };
  const list = (findings: Finding[]) =>
    listGraph(graphOf({ 'check//shop': [learned(database, { state: 'waiting' })] }), findings, view);
  const checks = (count: number) => Array.from({ length: count }, (_, i) => `check//${i}`);

  it('has a resource of a machine only while that resource has a finding', () => {
    const { subjects, edges, isTruncated } = list([
      findingAbout('cpu/db/', 'cpu-busy'),
      withoutSubject(closed(database)),
    ]);
    expect(subjects.map(({ id }) => id)).toEqual(['cpu/db/', 'check//shop', 'machine/db/', database]);
    expect(subjects.map(({ text }) => text)).toEqual(expect.arrayContaining(['shop', 'port 5432 on host-db']));
    expect(edges.filter(({ from }) => from === database).map(({ to }) => to)).toEqual(['machine/db/', 'cpu/db/']);
    expect(isTruncated).toBe(false);
  });

  it('calls an edge failing on which the client waits, but no edge to a finding that harms nobody', () => {
    const { edges } = list([findingAbout('cpu/db/', 'cpu-busy')]);
    expect(edges.filter(({ state }) => state === 'failing').map(({ to }) => to)).toEqual([database]);
  });

  it('of one machine in a large network begins at that machine and at its clients', () => {
    const clients: Record<string, string[]> = { 'machine/db/': [database], [database]: ['workload//shop'] };
    const graph = new Graph({ nodes: [] }, [
      {
        subjects: () => [...checks(2_500), 'unit/db/backup'],
        clientsOf: ({ id }) => clients[id] ?? [],
        needsOf: ({ type }) => (type === 'workload' ? [{ subject: database }] : []),
      },
    ]);
    const { subjects, isTruncated } = listGraph(graph, [], view, 'db');
    expect(subjects.map(({ id }) => id)).toEqual(expect.arrayContaining(['unit/db/backup', 'workload//shop']));
    expect(isTruncated).toBe(true);
  });

  it.each([
    ['more subjects than it lists', 5_000, undefined],
    ['more subjects than it walks', 10_000, 'db'],
  ])('says that it is cut if the graph has %s', (_title, count, machine) => {
    const needs = checks(count).map((subject) => ({ subject }));
    const part = { subjects: () => ['zone//a'], needsOf: ({ id }: { id: string }) => (id === 'zone//a' ? needs : []) };
    expect(listGraph(new Graph({ nodes: [] }, [part]), [], view, machine).isTruncated).toBe(true);
  });
});
