/** What the grouping does with a finding once its cause is known: it mutes, lowers, delays or hides the finding. */
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { kindOf } from '../findings/finding-kinds.ts';
import {
  causeOfFirst,
  closed,
  database,
  down,
  group,
  groupWith,
  quiet,
  recovering,
  shopWith,
  withoutSubject,
} from './cases.fixture.ts';
import { noHistory } from './fault.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { groupFindings } from './grouping.ts';

const app = 'port/app/80';
const shop = shopWith({});
const sites = graphOf({ 'check//shop': [database], 'check//blog': [database] });
const blog = findingAbout('check//blog', 'check-down');
const suspected = (about: string, minute = 0) => closed(about, minute, { suspicion: 'early' });
const onRequest = { evidence: { ended: 'on-request' } };

describe('a victim that is recovering from a planned stop', () => {
  const victimOf = (fault: Finding) => groupWith([down(), fault], shop, { history: recovering })[0];

  it('is taken over by a crash of its own service, but not by a full disk', () => {
    expect(victimOf(closed(app))?.causeKey).toBe(closed(app).key);
    expect(victimOf(findingAbout('disk/app//', 'filesystem-full'))?.causeKey).toBeUndefined();
  });

  it('stays muted during the planned stop of its server', () => {
    expect(victimOf(closed(database, 0, { suspicion: 'planned' }))?.isQuiet).toBe(true);
  });
});

describe('a victim is muted', () => {
  const isMuted = (findings: Finding[], graph = shop) => group(findings, graph)[0]?.isQuiet === true;

  it('by a reboot that is its probable cause, but neither by a crash nor by a possible cause', () => {
    const assumed = graphOf({ 'check//shop': [{ subject: app, isAssumed: true }] });
    expect(isMuted([down(), findingAbout('machine/app/', 'shut-down', 0, { suspicion: 'planned' })], assumed)).toBe(
      true,
    );
    expect(isMuted([down(), closed(app)])).toBe(false);
    expect(isMuted([down(), findingAbout('disk/app//', 'mount-failing', 0, { suspicion: 'planned' })])).toBe(false);
  });

  it('if it was stopped on request itself', () => {
    expect(isMuted([closed(app, 0, onRequest), closed(database)])).toBe(true);
  });
});

it('a requested stop alerts if any of its victims alerts', () => {
  expect(group([closed(database, 0, onRequest), down(), quiet(blog)], sites)[0]?.isQuiet).not.toBe(true);
});

it('a stop without victims says whether it was requested, or only planned', () => {
  const reasonsOf = (stop: Finding) =>
    group([stop, quiet(down())], sites).find(({ key }) => key === stop.key)?.quietReasons;
  expect(reasonsOf(closed(database, 0, onRequest))).toEqual(['stopped-on-request']);
  const reboot = closed(database, 0, { suspicion: 'planned' });
  const grouped = group([reboot, down()], sites).find(({ key }) => key === reboot.key);
  expect(grouped?.quietReasons).toEqual(['planned-stop']);
});

describe('a suspicion', () => {
  it('without victims stays listed only if it is a requested stop that people know of', () => {
    const stop = closed(database, 0, { suspicion: 'planned', ...onRequest });
    const history = { ...noHistory, isAnnounced: () => true };
    expect(groupWith([stop], shop, { history })).toHaveLength(1);
    expect(groupWith([suspected(database)], shop, { history })).toEqual([]);
  });

  it('is critical only with a critical victim that alerts', () => {
    const severityWith = (...victims: Finding[]) => group([...victims, suspected(database)], sites).at(-1)?.severity;
    expect(severityWith(down())).toBe('critical');
    expect(severityWith({ ...down(), severity: 'warning' }, quiet(blog))).toBe('warning');
  });

  it('does not date its finding later', () => {
    expect(group([closed(database), suspected(database, 1)], shop)).toEqual([closed(database)]);
  });

  it('is not confirmed together with the suspicion about another service', () => {
    expect(group([suspected(app), suspected(database), closed(database)], shop)).toHaveLength(1);
  });

  it('that explains only another suspicion takes no note as its victim, whereas a crash does', () => {
    expect(causeOfFirst([quiet(down()), suspected(app), suspected(database)], shop)).toBeUndefined();
    expect(causeOfFirst([quiet(down()), closed(database)], shop)).toBe(closed(database).key);
  });
});

it.each([
  ['a symptom that needs nothing', [down()], graphOf({}), undefined],
  ['a late node without victims', [findingAbout('machine/db/', 'silent')], shop, undefined],
  ['a late node with a victim', [findingAbout('machine/db/', 'silent'), down()], shop, true],
  ['a missing node with a victim', [findingAbout('machine/db/', 'missing'), down()], shop, undefined],
])('only a finding that may get a deeper cause awaits it: %s', (_title, findings, graph, awaitsCause) => {
  expect(group(findings, graph)[0]?.awaitsCause).toBe(awaitsCause);
});

describe('a diagnosis', () => {
  const missing = findingAbout('machine/a/', 'missing');
  const flapping = findingAbout('machine/a/', 'connection-flapping');
  const overload = findingAbout('machine/a/', 'overloaded');
  const inhibitedOf = (findings: Finding[]) =>
    groupFindings(findings, graphOf({ 'machine/a/': ['zone//north'] }), { kindOf }).inhibited.map(({ key }) => key);

  it.each([
    ['of a zone inhibits its missing machine', missing, [findingAbout('zone//north', 'zone-unreachable')]],
    ['that alerts inhibits a finding, although a note precedes it', missing, [quiet(overload), flapping]],
    ['that alerts inhibits a finding, although a note follows it', missing, [flapping, quiet(overload)]],
    ['of a lost machine inhibits a blocked path', findingAbout('path/a/80', 'dependency-unreachable'), [flapping]],
    ['of an overload inhibits a lossy path', findingAbout('path/a/', 'network-loss'), [overload]],
    [
      'of an overload inhibits a failing service of its subject',
      findingAbout('machine/a/', 'cluster-services'),
      [overload],
    ],
    ['that is a note inhibits another note', quiet(missing), [quiet(flapping)]],
  ])('%s', (_title, finding, diagnoses) => {
    expect(inhibitedOf([finding, ...diagnoses])).toEqual([finding.key]);
  });

  it.each<[string, Finding[]]>([
    ['that is only suspected inhibits nothing', [missing, { ...flapping, suspicion: 'early' }]],
    ['without a subject inhibits nothing', [missing, flapping].map(withoutSubject)],
    ['does not list a suspicion as inhibited', [{ ...missing, suspicion: 'early' }, flapping]],
  ])('%s', (_title, findings) => {
    expect(inhibitedOf(findings)).toEqual([]);
  });
});
