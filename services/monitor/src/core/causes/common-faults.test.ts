/** The two ways in which the same fault of many machines becomes one finding. */
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { finderViewOf } from '../findings/finder.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { closed, down, quiet, undated } from './cases.fixture.ts';
import { withCommonFaults } from './everywhere.ts';
import { findingAbout, startMs } from './graph.fixture.ts';
import { isOfMostMachines, withFaultsOfMostMachines } from './most-machines.ts';

describe('DNS that fails on most machines', () => {
  const nodes = Array.from('abcde', (id) => ({ id, name: id, state: id < 'd' ? 'alive' : 'dead', labels: {} }));
  const asOf = { node: 'a', name: 'a', time: new Date(startMs).toISOString() };
  const view = finderViewOf({ asOf, nodes: nodes as NodeStatus[] });
  const dns = (node: string, more = {}) =>
    findingAbout(`resolver/${node}/`, 'dns-failing', 0, { severity: 'warning', ...more });
  const commonOf = (...findings: Finding[]) => withCommonFaults(findings, view)[findings.length];

  it('counts only living machines, and no finding about the network', () => {
    expect(commonOf(dns('a'), dns('b'))?.text).toBe('DNS fails on 2 of 3 machines');
    expect(commonOf(dns('a'), dns(''))).toBeUndefined();
  });

  it('is a suspicion until most machines have confirmed it', () => {
    expect(commonOf(dns('a'), dns('b', { suspicion: 'early' }))?.suspicion).toBe('early');
    expect(commonOf(dns('a'), dns('b'))?.suspicion).toBeUndefined();
  });

  it('is critical only if DNS is critical on a machine', () => {
    expect(commonOf(dns('a'), dns('b'), closed('port/a/80'))?.severity).toBe('warning');
    expect(commonOf(dns('a'), dns('b', { severity: 'critical' }))?.severity).toBe('critical');
  });
});

describe('a fault of most machines', () => {
  const failed = (node: string): Finding => findingAbout(`unit/${node}/app`, 'unit-failed', 0, { severity: 'warning' });
  const [a, b, c] = [failed('a'), failed('b'), failed('c')];
  const regroup = (findings: Finding[], wasListed = false) =>
    withFaultsOfMostMachines(findings, { kindOf, machines: 3, wasListed: () => wasListed });
  const commonOf = (findings: Finding[], wasListed = false) => regroup(findings, wasListed).find(isOfMostMachines);

  it.each([
    ['a finding about the network', [a, b, failed('')]],
    ['a victim', [a, b, { ...c, causeKey: 'other' }]],
    ['a suspicion', [a, b, { ...c, suspicion: 'early' as const }]],
    ['a note', [a, b, quiet(c)]],
    ['absences', Array.from('abc', (node) => findingAbout(`machine/${node}/`, 'missing'))],
    ['DNS', Array.from('abc', (node) => findingAbout(`resolver/${node}/`, 'dns-failing'))],
  ])('does not count %s', (_title, findings) => {
    expect(commonOf(findings)).toBeUndefined();
  });

  it('is found although a further machine has the fault without a start', () => {
    expect(commonOf([a, b, undated(failed('bb')), c, undated(failed('d'))])?.evidence['affected']).toBe(3);
    expect(commonOf([a, undated(failed('aa')), undated(failed('ab')), b, c])?.evidence['affected']).toBe(3);
  });

  it('ends when only one machine is left of the machines that failed together', () => {
    expect(commonOf([a, findingAbout('unit/b/app', 'unit-failed', 600)], true)).toBeUndefined();
  });

  it('is critical, or awaits its cause, only if the fault of a machine does', () => {
    expect(commonOf([a, b, c])).toMatchObject({ severity: 'warning' });
    expect(commonOf([a, b, c])).not.toHaveProperty('awaitsCause');
    const urgent = commonOf([a, b, { ...c, severity: 'critical', awaitsCause: true }]);
    expect(urgent).toMatchObject({ severity: 'critical', awaitsCause: true });
  });

  it('is possibly related to another incident once', () => {
    const mentioned = { alsoOpen: [], possiblyRelated: [a, b] };
    const site = { ...down(), possiblyRelated: [a.sentence, b.sentence], mentioned };
    const other = regroup([a, b, c, site]).at(-1);
    expect(other?.possiblyRelated).toEqual([expect.stringMatching(/^most machines/)]);
  });

  it('is not mistaken for a machine of that name, or for a check', () => {
    expect([{ ...a, name: 'most machines' }, down()].map(isOfMostMachines)).toEqual([false, false]);
  });
});
