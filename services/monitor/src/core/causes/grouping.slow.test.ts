import type { NodeStatus } from '@starling/contract';
import { describeAffected, type Finding, groupByIncident } from '@starling/monitor/api';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { finderViewOf } from '../findings/finder.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { CauseSearch } from './cause-search.ts';
import { withCommonFaults } from './everywhere.ts';
import { findingAbout, graphOf, startMs } from './graph.fixture.ts';
import { Graph } from './graph.ts';
import { type Grouping, groupFindings as groupWithOptions } from './grouping.ts';
import { listGraph } from './listing.ts';
import type { Need } from './subject.ts';

const groupFindings = (findings: readonly Finding[], graph: Graph): Grouping =>
  groupWithOptions(findings, graph, { kindOf });
const target = (subject: string): Need => ({ subject, isTarget: true });
const learned = (subject: string, more: Partial<Need> = {}): Need => ({ subject, origin: 'learned', ...more });

const shop = {
  'check//shop': [target('port/lb/80')],
  'port/lb/80': [learned('port/a/8080', { pool: 'app' }), learned('port/b/8080', { pool: 'app' })],
  'check/a/app': [target('port/a/8080')],
  'check/b/app': [target('port/b/8080')],
  'port/a/8080': [learned('port/db/6379')],
  'port/b/8080': [learned('port/db/6379')],
  'check//database': [target('port/db/6379')],
  'port/db/6379': ['unit/db/redis'],
  'job/a/orders': [{ subject: 'check//database', origin: 'declared' }],
} as const;

const down = (about: string, minute = 0): Finding => findingAbout(about, 'check-down', minute);
const closed = (about: string, minute = 0): Finding => findingAbout(about, 'port-closed', minute);
const suspected = (about: string): Finding => findingAbout(about, 'port-closed', 0, { suspicion: 'early' });

/** Returns a line for each incident: the subject of its cause, and then the subjects of its victims. */
function incidentsOf(findings: readonly Finding[], graph = graphOf(shop)): string[] {
  return groupByIncident(groupFindings(findings, graph).findings)
    .map(({ cause, affected }) => [cause.about, ...affected.map(({ about }) => about).sort()].join(' '))
    .sort();
}

describe('the cause of an incident', () => {
  it('is the deepest failing subject, also below subjects without a finding', () => {
    const findings = [
      ...['check//shop', 'check/a/app', 'check/b/app', 'check//database'].map((about) => down(about)),
      findingAbout('job/a/orders', 'job-failed', 5),
      closed('port/db/6379', 0.5),
      findingAbout('unit/db/redis', 'unit-failed', 0, { severity: 'warning' }),
    ];
    const [incident, ...others] = groupByIncident(groupFindings(findings, graphOf(shop)).findings);
    expect(others).toEqual([]);
    expect(incident).toMatchObject({ cause: { cause: 'unit-failed', role: 'cause' }, severity: 'critical' });
    expect(describeAffected(incident?.affected ?? [])).toBe(
      'Affected: database, shop, app on 2 machines, the job orders on a, port 6379 on db',
    );
    expect(incident?.affected.find(({ name }) => name === 'shop')?.certainty).toBe('probable');
  });

  it('is the failed check of a service, if nothing below that service has a finding', () => {
    const { findings } = groupFindings([down('check//shop'), down('check//database')], graphOf(shop));
    expect(findings).toMatchObject([{ causeKey: 'network/check-down:database' }, { role: 'cause', awaitsCause: true }]);
  });

  it("is awaited while one machine only suspects its DNS, because the other machines' DNS may fail too", () => {
    const graph = graphOf({ 'check//shop': ['resolver/a/'] });
    const causeWith = (fields: { suspicion?: 'early' }) =>
      groupFindings([findingAbout('resolver/a/', 'dns-failing', 0, fields), down('check//shop')], graph).findings.find(
        ({ role }) => role === 'cause',
      );
    expect(causeWith({ suspicion: 'early' })).toMatchObject({ cause: 'dns-failing', awaitsCause: true });
    expect(causeWith({})).toMatchObject({ cause: 'dns-failing' });
    expect(causeWith({})).not.toHaveProperty('awaitsCause');
  });

  it('is not a shortage of memory that began days before the CPUs became busy', () => {
    const findingsAfter = (minutes: number) => [
      findingAbout('memory/a/', 'memory-pressure'),
      findingAbout('cpu/a/', 'cpu-busy', minutes),
    ];
    expect(incidentsOf(findingsAfter(2))).toEqual(['memory/a/ cpu/a/']);
    expect(incidentsOf(findingsAfter(3 * 24 * 60))).toEqual(['cpu/a/', 'memory/a/']);
  });

  it('is never one of two checks of the same port', () => {
    const graph = graphOf({ 'check//a': [target('port/lb/80')], 'check//b': [target('port/lb/80')] });
    expect(incidentsOf([down('check//a'), down('check//b')], graph)).toEqual(['check//a', 'check//b']);
  });

  it('is found although many checks of one port have failed since', () => {
    const checks = Array.from({ length: 20 }, (_, i) => `check//page${i}`);
    const graph = graphOf(Object.fromEntries(checks.map((check) => [check, [target('port/lb/80')]])));
    const findings = [findingAbout('machine/lb/', 'missing'), ...checks.map((check) => down(check, 1))];
    expect(incidentsOf(findings, graph)).toEqual([['machine/lb/', ...checks.sort()].join(' ')]);
  });

  it.each([
    ['began long before its victim', closed('port/db/6379', -16)],
    ['began long after its victim', closed('port/db/6379', 4)],
    ['is a disk that is merely filling up', findingAbout('disk/db//', 'filesystem-full', 0, { severity: 'warning' })],
    ['is a forecast', findingAbout('disk/db//', 'filesystem-filling')],
    ['has stopped only one of two replicas', closed('port/a/8080')],
  ])('is no fault that %s', (_case, fault) => {
    expect(incidentsOf([down('check//shop'), fault])).toHaveLength(2);
  });

  it('is the forecast of a disk that fills hours later, until the disk is critical', () => {
    const stage = (cause: string, minute: number): Finding =>
      findingAbout('disk/db//', cause, minute, { severity: 'warning' });
    const rolesOf = (...findings: Finding[]): unknown[] =>
      groupFindings(findings, graphOf(shop)).findings.map(({ role }) => role);
    const notice = stage('filesystem-filling', -600);
    const forecast = stage('running-out', -300);
    const full = stage('filesystem-full', 0);
    expect(rolesOf(notice, forecast, full)).toEqual(['affected', 'cause', 'affected']);
    expect(rolesOf(forecast, { ...stage('inodes-used', 0), about: 'inodes/db//' })).toEqual([undefined, undefined]);
    expect(rolesOf(forecast, full, stage('mount-unusable', 60))).toEqual(['cause', 'affected', undefined]);
    expect(rolesOf(notice, full)).toEqual(['affected', 'cause']);
    expect(rolesOf(notice, forecast, { ...full, severity: 'critical' })).toEqual(['affected', 'affected', 'cause']);
  });

  it('is no fault below a subject that is proven to work', () => {
    const findings = [findingAbout('job/a/orders', 'job-failed'), closed('port/db/6379')];
    expect(incidentsOf(findings)).toHaveLength(1);
    expect(incidentsOf(findings, graphOf(shop, { 'check//database': Infinity }))).toHaveLength(2);
  });

  it('is only possible if it is a full disk, and is none if only its own machine claims the edge', () => {
    const certaintyOf = (fault: Finding, graph: Graph): unknown =>
      groupFindings([down('check//database'), fault], graph).findings[0]?.certainty;
    const claimed = graphOf({ 'check//database': [learned('port/liar/1', { isGuess: true, state: 'failing' })] });
    expect(certaintyOf(findingAbout('disk/db//data', 'filesystem-full'), graphOf(shop))).toBe('possible');
    expect(certaintyOf(closed('port/liar/1'), claimed)).toBeUndefined();
    expect(certaintyOf(closed('port/db/6379'), graphOf(shop))).toBe('certain');
  });
});

it('two faults with a common victim stay two incidents', () => {
  const findings = [down('check//shop'), down('check//database'), closed('port/lb/80'), closed('port/db/6379')];
  const graph = graphOf({ 'check//shop': ['port/lb/80', 'check//database'], 'check//database': ['port/db/6379'] });
  expect(incidentsOf(findings, graph)).toEqual(['port/db/6379 check//database check//shop', 'port/lb/80']);
});

it('services that need each other form one incident, under the older fault or under a fault below both', () => {
  const graph = graphOf({ 'check//a': ['check//b'], 'check//b': ['check//a', 'port/db/1'] });
  const cycle = [down('check//a', 1), down('check//b')];
  expect(incidentsOf(cycle, graph)).toEqual(['check//b check//a']);
  expect(incidentsOf([...cycle, closed('port/db/1', 0.5)], graph)).toEqual(['port/db/1 check//a check//b']);
});

describe('a suspicion', () => {
  it('is a finding only while it explains an alerting finding', () => {
    const partial = findingAbout('check//database', 'check-partial', 0, { isQuiet: true });
    expect(incidentsOf([suspected('port/db/6379')])).toEqual([]);
    expect(groupFindings([suspected('port/db/6379'), partial], graphOf(shop)).findings).toEqual([partial]);
    expect(incidentsOf([suspected('port/db/6379'), down('check//shop')])).toEqual(['port/db/6379 check//shop']);
  });

  it('is critical only if one of its victims is', () => {
    const severityWith = (severity: Finding['severity']) => {
      const port = { ...suspected('port/db/6379'), severity: 'critical' } as const;
      const { findings } = groupFindings([port, { ...down('check//shop'), severity }], graphOf(shop));
      return groupByIncident(findings).map((incident) => incident.severity);
    };
    expect([severityWith('warning'), severityWith('critical')]).toEqual([['warning'], ['critical']]);
  });

  it('gives its earlier start to the finding that confirms it', () => {
    const { findings } = groupFindings([closed('port/db/6379', 1.5), suspected('port/db/6379')], graphOf(shop));
    expect(findings).toEqual([closed('port/db/6379', 0)]);
  });

  it('about a port is confirmed together with the suspicion about its unit', () => {
    const unit = (more = {}): Finding => findingAbout('unit/db/redis', 'unit-failed', 0, more);
    expect(incidentsOf([suspected('port/db/6379'), unit()])).toEqual(['unit/db/redis']);
    expect(incidentsOf([suspected('port/db/6379'), unit(), unit({ suspicion: 'early' })])).toEqual([
      'unit/db/redis port/db/6379',
    ]);
  });

  it('about a planned reboot mutes the services of the machine, but not their clients', () => {
    const reboot = findingAbout('machine/db/', 'shut-down', 0, { suspicion: 'planned' });
    const isQuiet = (victims: readonly Finding[]): boolean[] =>
      groupByIncident(groupFindings([reboot, ...victims], graphOf(shop)).findings).map((group) => group.isQuiet);
    expect(isQuiet([down('check//database')])).toEqual([true]);
    expect(isQuiet([down('check//database'), down('check//shop')])).toEqual([false]);
  });
});

describe('a diagnosis', () => {
  const missing = findingAbout('machine/a/', 'missing');

  it('inhibits the other findings of its subject and of its paths, and nothing on other machines', () => {
    const flapping = findingAbout('machine/a/', 'connection-flapping', -60);
    const other = findingAbout('machine/b/', 'missing');
    const loss = findingAbout('path/a/', 'network-loss');
    const { findings, inhibited } = groupFindings([missing, flapping, loss, other], graphOf({}));
    expect(findings).toEqual([flapping, other]);
    expect(inhibited).toEqual([missing, loss].map((finding) => ({ ...finding, causeKey: flapping.key })));
  });

  it('that sends no notification hides no alerting finding', () => {
    const flapping = findingAbout('machine/a/', 'connection-flapping', 0, { isQuiet: true });
    expect(groupFindings([missing, flapping], graphOf({})).inhibited).toEqual([]);
  });
});

it('DNS that fails on most machines is one incident from the first confirmed machine on', () => {
  const nodes = ['a', 'b', 'c', 'd'].map((id) => ({ id, name: id, state: 'alive', labels: {} }) as NodeStatus);
  const view = finderViewOf({ asOf: { node: 'a', name: 'a', time: new Date(startMs).toISOString() }, nodes });
  const sentencesOf = (confirmed: string, suspecting: string): string[] => {
    const own = Array.from(confirmed + suspecting, (node) =>
      findingAbout(`resolver/${node}/`, 'dns-failing', 0, confirmed.includes(node) ? {} : { suspicion: 'early' }),
    );
    const { findings } = groupFindings(withCommonFaults(own, view), graphOf({}));
    return groupByIncident(findings).map(({ cause }) => cause.sentence);
  };
  expect(sentencesOf('', 'abcd')).toEqual([]);
  expect(sentencesOf('a', 'bc')).toEqual(['DNS fails on 3 of 4 machines']);
  expect(sentencesOf('abcd', '')).toEqual(['DNS fails on all machines']);
  expect(sentencesOf('a', 'b')).toEqual(['a: dns-failing']);
});

it('any graph yields the same incidents in any order of findings, and loses no finding', async () => {
  const subjects = Array.from({ length: 12 }, (_, i) => `check//${i}`);
  const subject = fc.constantFrom(...subjects);
  const edges = fc.dictionary(subject, fc.array(subject, { maxLength: 4 }));
  const minutes = fc.dictionary(subject, fc.integer({ min: 0, max: 20 }));
  await fc.assert(
    fc.property(edges, minutes, (needs, starts) => {
      const findings = Object.entries(starts).map(([about, minute]) => down(about, minute));
      const grouped = groupFindings(findings, graphOf(needs)).findings;
      const causes = grouped.filter(({ role }) => role === 'cause').map(({ key }) => key);
      expect(grouped).toHaveLength(findings.length);
      expect(grouped.filter(({ causeKey }) => causeKey !== undefined && !causes.includes(causeKey))).toEqual([]);
      expect(incidentsOf([...findings].reverse(), graphOf(needs))).toEqual(incidentsOf(findings, graphOf(needs)));
    }),
  );
});

it('300 victims above 10,000 replicas ask for the needs of each subject once', () => {
  const replicas = Array.from({ length: 10_000 }, (_, i): Need => ({ subject: `port/m${i}/80`, pool: 'app' }));
  const needsOf = vi.fn(({ id }: { id: string }): readonly Need[] => {
    if (id.startsWith('check/')) return [{ subject: 'port/lb/80' }];
    return id === 'port/lb/80' ? replicas : id.endsWith('/80') ? [{ subject: 'port/db/1' }] : [];
  });
  const victims = Array.from({ length: 300 }, (_, i) => down(`check//${i}`));
  const { findings } = groupFindings([...victims, closed('port/db/1')], new Graph({ nodes: [] }, [{ needsOf }]));
  expect(findings.filter(({ role }) => role === 'affected')).toHaveLength(300);
  expect(needsOf.mock.calls.length).toBe(new Set(needsOf.mock.calls.map(([{ id }]) => id)).size);
});

it('a finding that awaits its cause makes the machines below it look once', () => {
  const lookForCause = vi.fn();
  const search = new CauseSearch(kindOf, lookForCause);
  const { findings } = groupFindings([down('check//database')], graphOf(shop));
  search.update(findings, graphOf(shop), 'db');
  search.update(findings, graphOf(shop), 'db');
  expect(lookForCause.mock.calls).toEqual([
    [expect.arrayContaining([expect.objectContaining({ id: 'port/db/6379' })])],
  ]);
});

it('an unreliable check that goes down makes the machines below it look again', () => {
  const lookForCause = vi.fn();
  const search = new CauseSearch(kindOf, lookForCause);
  const outage = down('check//database');
  for (const finding of [{ ...outage, cause: 'check-unreliable' }, outage])
    search.update([finding], graphOf(shop), 'db');
  expect(lookForCause).toHaveBeenCalledTimes(2);
});

it('the API lists what needs a machine, with the state and origin of each edge', () => {
  const view = { asOf: { node: 'a', name: 'a', time: '' }, nameOf: (id: string): string => id };
  const graph = graphOf({ ...shop, 'check//blog': ['port/other/80'] });
  const { subjects, edges } = listGraph(graph, [closed('port/db/6379')], view, 'db');
  expect(subjects.map(({ text }) => text)).toEqual(expect.arrayContaining(['port 6379 on db', 'shop', 'db']));
  expect(subjects.map(({ text }) => text)).not.toContain('blog');
  expect(edges).toContainEqual({ from: 'port/a/8080', to: 'port/db/6379', origin: 'learned', state: 'failing' });
  expect(edges).toContainEqual({ from: 'port/db/6379', to: 'machine/db/', origin: 'built-in', state: 'working' });
});

it('the listing of one machine among 20,000 walks a bounded part of the graph, which has that machine', () => {
  const units = Array.from({ length: 20_000 }, (_, i) => `unit/m${i}/app`);
  const needsOf = vi.fn(({ type }: { type: string }): Need[] => (type === 'unit' ? [{ subject: 'port/db/1' }] : []));
  const view = { asOf: { node: 'a', name: 'a', time: '' }, nameOf: String };
  const { edges, isTruncated } = listGraph(
    new Graph({ nodes: [] }, [{ needsOf, subjects: () => units }]),
    [],
    view,
    'm19999',
  );
  expect(edges).toContainEqual(expect.objectContaining({ from: 'unit/m19999/app', to: 'port/db/1' }));
  expect([needsOf.mock.calls.length < 11_000, isTruncated]).toEqual([true, true]);
});
