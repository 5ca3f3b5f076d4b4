import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { isEndingUnknown, isScaledToZeroIn, podFactsOf, portFaultOf } from './earlier-texts.ts';
import { agreeOnReports } from './kubernetes/agreement.ts';
import type { ReportFacts } from './kubernetes/report-facts.ts';
import { describeProblem } from './kubernetes/report-texts.ts';
import { fact, type WorkloadReport, workloadsKind } from './kubernetes/workloads-record.ts';

it.each<[string, ReportFacts]>([
  ['0 of 2 pods are ready', { desiredPods: 2 }],
  ['0 of 1,200 pods are ready: a quota forbids more pods', { obstacle: 'quota', desiredPods: 1_200 }],
  ['its only pod is not ready: the readiness probe fails', { obstacle: 'readiness', desiredPods: 1 }],
  ['its pods keep failing: the containers crash', { obstacle: 'crash', isRecurring: true }],
])('the reason "%s" of release 0.6.0 is still written and understood', (reason, facts) => {
  expect(describeProblem(false, facts)).toBe(reason);
  expect(podFactsOf(fact('shop/web', 'died', reason))).toEqual(facts);
  expect(podFactsOf(fact('shop/web', 'died', `${reason} (last known)`))).toEqual(facts);
});

it('the words of a report that has facts decide nothing', () => {
  expect(podFactsOf({ ...fact('shop/web', 'died', 'the containers crash'), facts: {} })).toEqual({});
  expect(isScaledToZeroIn({ ...fact('shop/web', 'unserved', 'was scaled to zero'), facts: {} })).toBe(false);
  expect(isScaledToZeroIn(fact('shop/web', 'unserved', 'was scaled to zero'))).toBe(true);
});

it('the facts follow the bytes that release 0.6.0 reads', () => {
  const record = workloadsKind.examples.at(-1)!;
  const plain = { ...record, reports: record.reports.map(({ facts: _, ...report }) => report) };
  const released = workloadsKind.encode(plain).subarray(0, -1);
  expect(workloadsKind.encode(record).subarray(0, released.length)).toEqual(released);
  expect(workloadsKind.decode(released)).toEqual(plain);
});

const ofEarlier = fact('shop/web', 'died', '0 of 2 pods are ready: the image cannot be pulled');
const honest: WorkloadReport = { ...ofEarlier, facts: { obstacle: 'image', desiredPods: 2 } };
const lying: WorkloadReport = { ...ofEarlier, facts: { obstacle: 'crash', desiredPods: 2 } };

it.each([
  ['two new watchers and an earlier watcher', [honest, honest, ofEarlier], 'image'],
  ['one new watcher and two earlier watchers', [ofEarlier, ofEarlier, honest], 'image-absent'],
  ['a liar and two new watchers', [honest, honest, lying], 'image'],
  ['a liar, a new watcher and an earlier watcher', [honest, ofEarlier, lying], 'image-absent'],
])('among %s, facts count only if two watchers give them', (_watchers, votes, obstacle) => {
  const members = votes.map((vote, i) => ({
    node: { id: String(i), state: 'alive' as const, ageSeconds: 0 },
    isStarting: false,
    reports: [vote],
  }));
  expect(
    agreeOnReports(workloadsKind, members, (unixMs) => unixMs <= 0).reports.map(
      (report) => podFactsOf(report).obstacle,
    ),
  ).toEqual([obstacle]);
});

it('the faults of a port come from its facts, or from the text of release 0.6.0', () => {
  const findingOf = (text: string, evidence = {}): Finding => ({ text, evidence }) as Finding;
  const findings = [
    findingOf('port 80 is broken', { portFault: 'restarting' }),
    findingOf('port 80 now listens only on the loopback address, so its clients on other machines are refused'),
    findingOf('port 80 keeps closing and reopening, as if its service crashed again and again'),
    findingOf('port 80 has stopped listening; systemd cannot be asked whether it was stopped'),
    findingOf('port 80 is closed', { ending: 'unknown' }),
  ];
  expect(findings.map(portFaultOf)).toEqual(['restarting', 'rebound', 'restarting', undefined, undefined]);
  expect(findings.map(isEndingUnknown)).toEqual([false, false, false, true, true]);
});
