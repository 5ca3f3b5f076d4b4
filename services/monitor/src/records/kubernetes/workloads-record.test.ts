import { expect, it } from 'vitest';
import { type ChangeFacts, noDetails } from './declared-change.ts';
import type { BlockedMachine, CronJobFailure, ServiceFault, WorkloadProblem } from './workload-types.ts';
import {
  readClusterState,
  readHistory,
  readNamespaceLists,
  reportOf,
  type WorkloadReport,
  workloadsKind,
  workloadStates,
} from './workloads-record.ts';

const atMs = 1_795_521_600_000;
const fault = { isOverdue: true, sinceMs: atMs, reason: 'words' };
const outage: WorkloadProblem = { ...fault, type: 'outage', name: 'shop/pay', obstacle: 'crash', desiredPods: 2 };
const failedStart: WorkloadProblem = { ...fault, type: 'failed-start', name: 'shop/new' };
const stuck: WorkloadProblem = { ...fault, type: 'stuck-rollout', name: 'shop/web' };
const failure: CronJobFailure = { ...fault, type: 'failed-runs', name: 'shop/backup' };
const blocked: BlockedMachine = { ...fault, type: 'blocked-machine', name: 'n2', obstacle: 'no-address' };
const unready: ServiceFault = { ...fault, type: 'no-ready-pod', name: 'shop/api', isScaledToZero: false };
const unserved: ServiceFault = { ...fault, type: 'no-server', name: 'shop/db', isScaledToZero: true };
const awaited = { service: 'shop/db', caller: 'shop/pay', sinceMs: atMs };
const targets = [
  { check: 'orders', type: 'service', name: 'shop/db' },
  { check: 'payments', type: 'workload', name: 'shop/pay' },
] as const;
const events = [
  { type: 'rollout', name: 'shop/pay', atMs, detail: '' },
  { type: 'stopped', name: 'shop/pay', atMs: atMs + 1_000, detail: '' },
  { type: 'scaled', name: 'shop/pay', atMs: atMs + 2_000, detail: 'from 0 to 2' },
] as const;
const change: ChangeFacts = { ...noDetails, type: 'rollout', kind: 'Deployment', undo: '', argument: '', manager: '' };
const revision = { id: '5f1c 3', sinceMs: atMs - 60_000, untilMs: atMs, difference: change };

function overTheWire(reports: readonly WorkloadReport[]): readonly WorkloadReport[] {
  return workloadsKind.decode(workloadsKind.encode({ scope: 'a', isNotifying: true, reports }))?.reports ?? [];
}

const reports = overTheWire([
  reportOf.namespaceList('shop,team-*'),
  reportOf.access('listed'),
  reportOf.applicationNotifications(),
  reportOf.problem(stuck),
  reportOf.cronJobFailure(failure),
  reportOf.blockedMachine(blocked),
  ...[outage, failedStart].map(reportOf.problem),
  ...[unready, unserved].map(reportOf.serviceFault),
  reportOf.awaitedService(awaited),
  ...targets.map(reportOf.checkTarget),
  reportOf.serviceWorkload('shop/api', 'shop/pay'),
  reportOf.finishingWorkload('shop/pay'),
  reportOf.placement('shop/pay', 'n2'),
  reportOf.podDetail('shop/pay', 'restarts', 3),
  reportOf.podDetail('shop/pay', 'workload', 'other/web'),
  reportOf.label('shop', 'team', 'pay'),
  ...events.map(reportOf.event),
  reportOf.completeRollout('shop/pay', atMs + 3_000),
  reportOf.change('shop/pay', change, 'words', atMs),
  ...reportOf.revision('shop/pay', revision),
]);

it('every state of the record has a typed writer', () => {
  const written = [...reports, reportOf.access('no-right')].map(({ state }) => state);
  expect(new Set(written)).toEqual(new Set(workloadStates));
});

it('a node reads the faults that a watcher has written, in the order of the record', () => {
  expect(readClusterState(reports)).toMatchObject({
    faults: [stuck, failure, blocked, outage, failedStart],
    problems: [stuck, outage, failedStart],
    blockedMachines: [blocked],
    serviceFaults: [unready, unserved],
    awaitedServices: [awaited],
    checkTargets: targets,
  });
});

it('a node reads each workload and Service whole, and ignores unknown facts of a pod', () => {
  const { workloads, services, labels } = readClusterState(reports);
  expect(workloads.get('shop/pay')).toEqual({
    problems: [outage],
    isFinishing: true,
    checks: ['payments'],
    machines: ['n2'],
    podDetails: { restarts: '3' },
    rolledOutAtMs: atMs,
    stoppedAtMs: atMs + 1_000,
  });
  expect([...services]).toEqual([
    ['shop/api', { faults: [unready], workloads: ['shop/pay'] }],
    ['shop/db', { faults: [unserved], workloads: [] }],
  ]);
  expect([...labels]).toEqual([['shop', ['team=pay']]]);
});

it('a node reads what the watchers may see, and what they are set to do', () => {
  expect(readNamespaceLists(reports)).toEqual(['shop,team-*']);
  expect([reports, [reportOf.access('no-right')], []].map(readClusterState)).toMatchObject([
    { access: 'listed', notifiesAboutApplications: true },
    { access: 'no-right', notifiesAboutApplications: false },
    { access: 'no-answer', notifiesAboutApplications: false },
  ]);
});

it('a node reads the history of a workload', () => {
  expect(readHistory(reports.filter(({ name }) => name === 'shop/pay'))).toMatchObject({
    name: 'shop/pay',
    events,
    changes: [{ atMs, change }],
    settledAtMs: atMs + 3_000,
    revisions: [revision],
  });
});
