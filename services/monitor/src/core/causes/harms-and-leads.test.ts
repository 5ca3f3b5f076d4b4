/** Which finding is a witnessed cause, which victim stands for the harm, and which leads an incident gets. */
import { describeFinding, type Finding, type Lead } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { portFaults } from '../../records/served-ports.ts';
import { closed, database, down, quiet, undated, withoutSubject } from './cases.fixture.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { hasOnlyScatteredHarm, isWitnessedCause, leadOf, rankLeads, withHarmsAndLeads } from './leads.ts';

const crash = closed(database);
const errors = findingAbout(database, 'service-errors');
const scattered: Finding = { ...findingAbout('check//shop', 'check-unreliable'), certainty: 'probable' };
const failedJob = findingAbout('job/a/orders', 'job-failed');
const change: Lead = { type: 'change', title: 'change', text: 'change' };
const workloadDown = (reason: string): Finding =>
  findingAbout('workload//shop/app', 'workload-down', 0, { evidence: { reason } });

function incidentOf(leading: Finding, victims: Finding[] = [], others: Finding[] = []): Finding | undefined {
  const affected = victims.map((victim) => ({ ...victim, causeKey: leading.key }));
  return withHarmsAndLeads([leading, ...affected, ...others], graphOf({}))[0];
}

it.each([
  ['a stop below an unreliable site', crash, [scattered], true],
  ['a stop with further victims that tell of no harm', crash, [scattered, closed('port/a/80'), quiet(down())], true],
  ['a stop without victims', crash, [], false],
  ['a stop that is the certain cause', crash, [{ ...scattered, certainty: 'certain' as const }], false],
  ['a shortage', findingAbout('memory/db/', 'memory-pressure'), [scattered], false],
])('%s has only scattered harm, or not', (_title, finding, victims, isScattered) => {
  expect(hasOnlyScatteredHarm(finding, victims)).toBe(isScattered);
});

it.each([
  ['a failed unit', findingAbout('unit/a/app', 'unit-failed'), true],
  ['a broken route', findingAbout('check//shop', 'route-broken'), true],
  ['a stalled port', findingAbout(database, 'port-stalled'), false],
  ['a port that has moved', findingAbout(database, 'port-stalled', 0, { text: portFaults.rebound ?? '' }), true],
  [
    'a port that keeps reopening',
    findingAbout(database, 'port-stalled', 0, { text: portFaults.restarting ?? '' }),
    true,
  ],
  ['a failed job', failedJob, false],
  ['a failed connection of a check', findingAbout('check//shop', 'service-unreachable'), false],
])('%s is a witnessed cause, or not', (_title, finding, isWitnessed) => {
  expect(isWitnessedCause(finding)).toBe(isWitnessed);
});

it.each([
  ['a full disk', findingAbout('disk/db//srv', 'filesystem-full'), 'possible', 'lead'],
  ['a read-only disk', findingAbout('disk/db//srv', 'filesystem-read-only'), 'possible', 'lead'],
  ['a kill of an unknown process', findingAbout('memory/db/', 'out-of-memory'), 'possible', 'lead'],
  ['a workload that is not ready', workloadDown('readiness'), 'certain', 'lead'],
  ['a workload that crashes', workloadDown('crash'), 'probable', 'probable-cause'],
] as const)('%s is a cause only if its link to the harm was seen', (_title, finding, certainty, link) => {
  const incident = incidentOf(finding, [
    { ...findingAbout('check//shop', 'check-down', 0, { evidence: { check: 'shop' } }), certainty },
  ]);
  expect(incident?.harm?.link).toBe(link);
  expect(incident && isWitnessedCause(incident)).toBe(link !== 'lead');
});

it('a stop with only scattered harm is a lead, also for a later reader who lacks its victims', () => {
  const incident = incidentOf(crash, [scattered]);
  expect(incident?.harm?.link).toBe('lead');
  expect(incident && isWitnessedCause(incident)).toBe(false);
});

it('a lead has the subject and the start of its finding, if the finding has them', () => {
  expect(leadOf(crash)).toMatchObject({ about: database, time: crash.since });
  expect(Object.keys(leadOf(undated(withoutSubject(crash))))).toEqual(['type', 'title', 'text']);
});

describe('the harm', () => {
  const check = (about: string) => findingAbout(about, 'check-down', 0, { evidence: { check: about } });

  it('is a check before a job, and a site before the check of one machine', () => {
    const local = check('check/a/app');
    expect(incidentOf(crash, [failedJob, local])?.harm?.key).toBe(local.key);
    const site = check('check//shop');
    const graph = graphOf({ 'check//shop': ['check//api'] });
    for (const other of [local, check('check/z/app')]) {
      const victims = [other, site].map((victim) => ({ ...victim, causeKey: crash.key }));
      expect(withHarmsAndLeads([crash, ...victims], graph)[0]?.harm?.key).toBe(site.key);
    }
  });

  it('of a victim without a statement has no statement either', () => {
    const { statement: _, ...victim } = down();
    expect(incidentOf(crash, [victim])?.harm).not.toHaveProperty('statement');
  });

  it('is no victim that tells of no harm', () => {
    expect(incidentOf(crash, [closed('port/a/80')])).not.toHaveProperty('harm');
  });

  it('is not repeated if the leading finding says it best', () => {
    expect(incidentOf(down(), [scattered])).not.toHaveProperty('harm');
    expect(incidentOf(findingAbout('zone//', 'uplink-down'), [down()])).not.toHaveProperty('harm');
  });

  it('is the check of the failed service itself only if that failure is a mere lead', () => {
    const evidence = { service: 'shop' };
    expect(incidentOf({ ...crash, evidence }, [down()])).not.toHaveProperty('harm');
    expect(incidentOf(findingAbout(database, 'port-stalled', 0, { evidence }), [down()])?.harm?.name).toBe('shop');
  });
});

describe('the leads', () => {
  it('keep their order if the leading finding is among the first three', () => {
    const own = leadOf(errors);
    const nearby: Lead = { ...change, type: 'nearby' };
    expect(rankLeads([nearby, own, change], own)).toEqual([change, own, nearby]);
  });

  it('of a finding without victims are kept only if that finding is unexplained harm', () => {
    expect(incidentOf({ ...down(), leads: [change] })?.leads).toEqual([change]);
    expect(incidentOf({ ...crash, leads: [change] })).toStrictEqual(crash);
    expect(incidentOf({ ...down(), leads: [] })).toStrictEqual(down());
  });

  it('have the leading finding once, at its rank', () => {
    const own: Lead = { type: 'errors', title: 'observed', text: 'observed', about: database };
    expect(incidentOf({ ...errors, leads: [change, own] }, [down()])?.leads).toEqual([change, own]);
  });

  it('have each possibly related fault with its own subject', () => {
    const others = [closed('port/a/80'), crash];
    const notBlamed = others.map(({ key, sentence }) => ({ key, sentence, rule: 'guess', reason: '' }));
    const outage = { ...down(), notBlamed, possiblyRelated: [describeFinding(crash)] };
    expect(incidentOf(outage, [], others)?.leads).toMatchObject([{ type: 'fault', about: database }]);
  });
});
