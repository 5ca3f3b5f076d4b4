import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { compareLeads, explanationsFromBeside } from './beside.ts';
import { closed, faultOf, quiet, undated } from './cases.fixture.ts';
import { certainties } from './evidence.ts';
import { findingAbout } from './graph.fixture.ts';

function explain(finding: Finding, others: Finding[]): string {
  const victim = faultOf(finding);
  const blames = explanationsFromBeside([victim, ...others.map(faultOf)].sort(compareLeads))(victim);
  return [...new Set(blames.map(({ cause, doubt }) => `${certainties[doubt]} ${cause.finding.cause}`))].join();
}

const busy = findingAbout('cpu/a/', 'cpu-busy');
const pressure = findingAbout('memory/a/', 'memory-pressure');
const full = findingAbout('disk/a//srv', 'filesystem-full');
const unusable = findingAbout('disk/a//srv', 'mount-unusable', 600);

it.each([
  ['memory pressure probably explains busy CPUs', busy, [pressure], 'probable memory-pressure'],
  ['a note covers nothing', busy, [quiet(pressure)], ''],
  ['a fault covers nothing on another machine', busy, [findingAbout('memory/b/', 'memory-pressure')], ''],
  ['a forecast leads critical pressure', pressure, [findingAbout('memory/a/', 'running-out')], 'certain running-out'],
  [
    'a fault that another resource covers still leads its own subject',
    findingAbout('machine/a/', 'network-mtu'),
    [findingAbout('machine/a/', 'overloaded'), pressure],
    'certain overloaded',
  ],
  ['a full disk covers no forecast of another disk', findingAbout('disk/a//var', 'filesystem-filling'), [full], ''],
  ['the forecast of one limit covers no other resource', pressure, [findingAbout('limit/a/files', 'running-out')], ''],
  [
    'two measured faults of one unit are apart if hours lie between them',
    findingAbout('unit/a/app', 'memory-limit'),
    [findingAbout('unit/a/app', 'unit-restarting', 600)],
    '',
  ],
  [
    'a forecast is apart from a fault that it does not cover, if hours lie between them',
    findingAbout('disk/a//srv', 'filesystem-filling'),
    [unusable],
    '',
  ],
  ['a leading fault without a start fits any time', full, [undated(unusable)], 'certain mount-unusable'],
  ['a victim without a start fits any time', undated(full), [unusable], 'certain mount-unusable'],
])('%s', (_title, victim, others, explanation) => {
  expect(explain(victim, others)).toBe(explanation);
});

it.each([
  ['a symptom', closed('port/a/80', 1), findingAbout('unit/a/app', 'unit-failed')],
  ['a note', closed('port/a/80', 1), quiet(closed('port/a/81'))],
  ['a warning', closed('port/a/80', 1), closed('port/a/81', 0, { severity: 'warning' })],
  ['an equal fault with a later key', closed('port/a/80'), closed('port/a/81')],
])('a closed port leads before %s', (_title, first, second) => {
  expect(compareLeads(faultOf(first), faultOf(second))).toBeLessThan(0);
  expect(compareLeads(faultOf(second), faultOf(first))).toBeGreaterThan(0);
});
