import { expect, it } from 'vitest';
import { canDoHarm, faultsWithLateEvidence, isBroad, isWitnessed } from './broad-faults.ts';
import { closed, database, down, faultOf } from './cases.fixture.ts';
import { findingAbout } from './graph.fixture.ts';

const overload = findingAbout('machine/a/', 'overloaded');
const pressure = findingAbout('memory/a/', 'memory-pressure');
const readOnly = findingAbout('disk/a//srv', 'filesystem-read-only');
const timeouts = findingAbout('check//shop', 'check-down', 0, { evidence: { failure: 'timeout' } });

it.each([
  ['an overload', 'timeouts', overload, timeouts],
  ['an overload', 'slow DNS', overload, findingAbout('resolver/a/', 'dns-slow')],
  ['a dead server', 'the overload of a client', closed(database), overload],
  ['a read-only disk', 'timeouts', readOnly, timeouts],
  ['a condition of a part of a cluster', 'timeouts', findingAbout('cluster/a/kubelet', 'machine-condition'), timeouts],
  ['a limit of the kernel', 'errors', findingAbout('limit/a/', 'kernel-refusals'), down()],
  ['a crash loop', 'errors', findingAbout('machine/a/', 'crash-loop'), down()],
  ['a machine that is not ready', 'errors', findingAbout('machine/a/', 'machine-not-ready'), down()],
])('%s can cause %s', (_cause, _harm, cause, victim) => {
  expect(canDoHarm(faultOf(cause), faultOf(victim))).toBe(true);
});

it.each([
  ['memory pressure', 'the busy CPUs of another machine', pressure, findingAbout('cpu/b/', 'cpu-busy')],
  ['an overload', 'memory pressure', overload, pressure],
  ['an overload', 'scattered errors', overload, findingAbout('check//shop', 'check-unreliable')],
  ['a full disk', 'a hang', findingAbout('disk/a//srv', 'filesystem-full'), findingAbout('port/a/80', 'port-stalled')],
])('%s cannot cause %s', (_cause, _harm, cause, victim) => {
  expect(canDoHarm(faultOf(cause), faultOf(victim))).toBe(false);
});

it('a fault of DNS is broad on every edge', () => {
  const cause = faultOf(findingAbout('resolver/a/', 'dns-failing'));
  expect(isBroad({ cause, doubt: 0, isRemote: false, harmDeadlineMs: 0 })).toBe(true);
});

it('a frozen service was seen at the service itself, and the farewell of a machine was not', () => {
  const farewell = findingAbout('machine/a/', 'shut-down', 0, { evidence: { ended: 'with-farewell' } });
  expect([findingAbout('unit/a/app', 'service-frozen'), farewell].map(faultOf).map(isWitnessed)).toEqual([true, false]);
});

it('the stalls of a node blur the time of neither a read-only disk nor full memory', () => {
  const late = faultsWithLateEvidence([overload, readOnly, findingAbout('memory/a/', 'memory-used')].map(faultOf));
  expect([...late].map(({ finding }) => finding)).toEqual([overload]);
});
