import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { balanced, closed, database, down, failing, group, learned } from './cases.fixture.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';

const sites = graphOf({ 'check//shop': [database], 'check//blog': [database], 'port/app/80': [database] });
const riskOfFirst = (findings: Finding[], nowMinute = 0.2, graph = sites) =>
  group(findings, graph, nowMinute).find(({ key }) => key === findings[0]?.key)?.atRisk;

it('a fault that has taken one check down puts the other checks at risk for longer', () => {
  expect(riskOfFirst([closed(database), down()], 1)).toEqual(['blog']);
  expect(riskOfFirst([closed(database), closed('port/app/80')], 1)).toBeUndefined();
});

it('a suspicion puts checks at risk only if it has done harm', () => {
  const suspicion = closed(database, 0, { suspicion: 'early' });
  expect(riskOfFirst([suspicion, down()])).toEqual(['blog']);
  expect(riskOfFirst([suspicion, closed('port/app/80')])).toBeUndefined();
});

it('a check that is only suspected to fail is at risk, unless its failure began before the fault', () => {
  const suspected = (minute: number) => findingAbout('check//blog', 'check-down', minute, { suspicion: 'early' });
  expect(riskOfFirst([closed(database), suspected(0)])).toEqual(['blog', 'shop']);
  expect(riskOfFirst([closed(database), suspected(-10)])).toEqual(['shop']);
});

it('a server that was stopped on request may have a successor, until its client is seen to fail', () => {
  const crash = closed('port/b/80');
  const stop = closed('port/a/80', -0.3, { suspicion: 'planned', evidence: { ended: 'on-request' } });
  expect(riskOfFirst([crash, closed('port/a/80', -0.3)], 0.2, balanced())).toEqual(['shop']);
  expect(riskOfFirst([crash, stop], 0.2, balanced())).toBeUndefined();
  expect(riskOfFirst([crash, stop], 0.2, balanced(failing(0)))).toEqual(['shop']);
});

it('an old fault puts nothing at risk when another fault begins', () => {
  expect(riskOfFirst([closed(database, -10), closed('port/mail/25')])).toBeUndefined();
});

it('a slow service, a guessed edge and the failed probe of another check put nothing at risk', () => {
  const slow = findingAbout('check//api', 'check-slow');
  expect(riskOfFirst([slow], 0.2, graphOf({ 'check//shop': ['check//api'] }))).toBeUndefined();
  const guessed = graphOf({ 'check//shop': [learned(database, { isGuess: true, ...failing(0) })] });
  expect(riskOfFirst([closed(database)], 0.2, guessed)).toBeUndefined();
  const probed = graphOf({ 'check//shop': [{ subject: 'check//api', isTarget: true }], 'check//api': [] });
  expect(riskOfFirst([down()], 0.2, probed)).toBeUndefined();
});

it('a message names at most eight checks at risk', () => {
  const graph = graphOf(Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`check//${i}`, [database]])));
  expect(riskOfFirst([closed(database)], 0.2, graph)).toHaveLength(8);
});

it('a check is at risk through another check that has not been probed since the fault', () => {
  const graph = graphOf({ 'check//shop': ['check//app'], 'check//app': [database] }, { 'check//app': Infinity });
  expect(riskOfFirst([closed(database)], 0.2, graph)).toEqual(['app', 'shop']);
});

it('a unit that was killed for lack of memory leads its kill, and puts the checks above the unit at risk', () => {
  const graph = graphOf({ 'check//shop': ['unit/db/redis.service'] });
  const unit = findingAbout('unit/db/redis.service', 'unit-failed', 0, { evidence: { unit: 'redis.service' } });
  const killOf = (culprit: string) => findingAbout('memory/db/', 'out-of-memory', 0, { evidence: { culprit } });
  expect(group([killOf('redis.service'), unit], graph, 0.2)).toMatchObject([
    { causeKey: unit.key },
    { atRisk: ['shop'] },
  ]);
  expect(riskOfFirst([killOf('backup.service'), unit], 0.2, graph)).toBeUndefined();
});

it('only a newly and critically full disk below a check awaits the probes of that check', () => {
  const graph = graphOf({ 'check//shop': [database] });
  const awaits = (about: string, minute: number, severity: Finding['severity'] = 'critical') =>
    group([findingAbout(about, 'filesystem-full', minute, { severity })], graph, 0.2)[0]?.awaitsCause;
  expect(awaits('disk/db//srv', 0)).toBe(true);
  expect(awaits('disk/db//srv', -1)).toBeUndefined();
  expect(awaits('disk/db//srv', 0, 'warning')).toBeUndefined();
  expect(awaits('disk/mail//srv', 0)).toBeUndefined();
});
