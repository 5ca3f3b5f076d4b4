import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { balanced, closed, database, group, groupWith, learned } from './cases.fixture.ts';
import { noHistory } from './fault.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import type { Need } from './subject.ts';

const member = (subject: string, more: Partial<Need> = {}): Need =>
  learned(subject, { pool: 'app', state: 'working', ...more });
const pool = [member('port/a/80'), member('port/b/80')];

it.each([
  ['belongs to another pool', [member('port/a/80'), member(database, { pool: 'db' })]],
  ['is not seen to work', [member('port/a/80'), learned('port/b/80', { pool: 'app' })]],
  ['also fails the client', [...pool, learned('port/b/80', { state: 'failing' })]],
])('a crash stays critical if the other server of its client %s', (_title, needs) => {
  expect(group([closed('port/a/80')], graphOf({ 'unit/lb/haproxy': needs }))[0]?.severity).toBe('critical');
});

it('an idle client without another server does not keep a crash critical', () => {
  const graph = graphOf({ 'unit/lb/haproxy': pool, 'unit/c/report': [learned('port/a/80', { state: 'idle' })] });
  expect(group([closed('port/a/80')], graph)[0]?.severity).toBe('warning');
});

it('another server lowers only the end of a port or unit, and only once', () => {
  const workloads = graphOf({ 'unit/lb/haproxy': [member('workload//a'), member('workload//b')] });
  expect(group([findingAbout('workload//a', 'workload-down')], workloads)[0]?.severity).toBe('critical');
  const limit = findingAbout('unit/a/app', 'memory-limit');
  expect(group([limit, closed('port/a/80')], balanced())[0]?.severity).toBe('critical');
  const served = group([closed('port/a/80')], balanced());
  expect(group([...served], balanced())).toEqual(served);
});

it('a served crash is critical again if its exception is switched off and its clients are forgotten', () => {
  const [served] = group([closed('port/a/80')], balanced());
  const options = { history: { ...noHistory, previous: () => served }, exceptions: { allows: () => false } };
  expect(groupWith([closed('port/a/80')], graphOf({}), options)[0]?.severity).toBe('critical');
});

it('a farewell is a warning and an ephemeral machine a note, but neither lowers another finding', () => {
  const graph = graphOf({ 'unit/lb/haproxy': pool, 'port/a/80': ['machine/a/'] });
  const findings = [
    findingAbout('machine/a/', 'shut-down', 0, { evidence: { ended: 'with-farewell' } }),
    findingAbout('machine/c/', 'missing', 0, { evidence: { ended: 'ephemeral' } }),
    findingAbout('machine/d/', 'missing'),
    closed(database, 0, { evidence: { ended: 'by-itself' } }),
  ];
  const levels = group(findings, graph).map(({ severity, isQuiet }) => (isQuiet === true ? 'note' : severity));
  expect(levels).toEqual(['warning', 'note', 'critical', 'critical']);
});

it('the attempts of an unknown client are harmless only at a requested stop below a check that has a result', () => {
  const path = 'path/db/to port 5432';
  const attempts = findingAbout(path, 'dependency-unreachable', 0, { evidence: { clients: 'unknown' } });
  const stop = closed(database, 0, { evidence: { ended: 'on-request' } });
  const edges = { 'check//shop': [learned(path, { isGuess: true })], [path]: [learned(database)] };
  const isQuiet = (others: Finding[], workedAtMinute: number) =>
    group([attempts, ...others], graphOf(edges, { 'check//shop': workedAtMinute }))[0]?.isQuiet === true;
  expect(isQuiet([stop], Infinity)).toBe(true);
  expect(isQuiet([closed(database)], Infinity)).toBe(false);
  expect(isQuiet([stop, findingAbout('check//shop', 'check-slow', 10)], 9)).toBe(false);
});
