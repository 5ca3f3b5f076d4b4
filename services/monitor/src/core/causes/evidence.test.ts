import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { allExceptions } from '../findings/exceptions.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { closed, database, down, faultOf, minutes, undated, withoutSubject } from './cases.fixture.ts';
import {
  datingLagOf,
  doubtOf,
  doubts,
  harmDeadlineOf,
  isFailing,
  latestStartOf,
  stoppedSubjectsOf,
} from './evidence.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';

const slow = findingAbout('check//shop', 'check-slow');
const workedAt = (minute: number) => ({ graph: graphOf({}, { 'check//shop': minute }), exceptions: allExceptions });

it.each([
  ['an outage begins anew at a probe that has passed since', down(), 5, 5],
  ['an earlier probe does not move the start of an outage', down(), -5, 0],
  ['a proof that the subject works now has no time, and moves no start', down(), Infinity, 0],
  ['a slow check passes its probes, which do not move its start', slow, 5, 0],
])('%s', (_title, finding, workedAtMinute, startMinute) => {
  expect(latestStartOf(faultOf(finding), workedAt(workedAtMinute))).toBe(minutes(startMinute));
});

it('a fault without a start fits harm at any time', () => {
  expect(harmDeadlineOf(faultOf(undated(closed(database))), workedAt(0))).toBe(Infinity);
});

it('a stop is a certain cause, a slow service a probable cause, and a shortage a possible cause', () => {
  const findings = [closed(database), slow, findingAbout('memory/a/', 'memory-pressure')];
  expect(findings.map(faultOf).map(doubtOf)).toEqual([doubts.certain, doubts.probable, doubts.possible]);
});

it('an absence is dated more exactly than an outage, and an outage more exactly than slowness', () => {
  const findings: Finding[] = [findingAbout('machine/a/', 'missing'), down(), slow];
  expect(findings.map(faultOf).map(datingLagOf)).toEqual([30_000, 90_000, 180_000]);
});

it('an edge on which the client waits counts as failing', () => {
  expect(isFailing({ subject: database, state: 'waiting' })).toBe(true);
});

it('neither a slow check nor a finding without a subject is a stopped subject', () => {
  expect([...stoppedSubjectsOf([closed(database), slow, withoutSubject(down())], kindOf)]).toEqual([database]);
});
