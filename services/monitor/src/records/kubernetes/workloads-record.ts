/**
 * Workloads records (kind 34): what the watchers of a Kubernetes cluster know about its workloads (PROTOCOL 4.17).
 *
 * A record is a list of reports, and the state of a report decides what its other fields mean. Only this file knows the
 * states. It translates between the reports and the types of workload-types.ts: watchers write with `reportOf`, and all
 * nodes read with `readClusterState` and `readHistory`.
 */
import { groupBy } from '@starling/contract';
import { codecOf, field, firstItemsOf } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { changeOfReport, isScaledToZeroIn, podFactsOf } from '../earlier-texts.ts';
import type { ChangeFacts } from './declared-change.ts';
import { reportFactsField } from './report-facts.ts';
import {
  maxRecordBytes,
  maxReports,
  type Report,
  reportField,
  reportIdentity,
  scopeField,
  type WatcherKind,
  type WatcherRecord,
} from './reports.ts';
import type {
  AwaitedService,
  BlockedMachine,
  CheckTarget,
  ClusterState,
  CronJobFailure,
  Fault,
  FormerRevision,
  ObjectHistory,
  ReportedService,
  ReportedWorkload,
  ServiceFault,
  WorkloadAccess,
  WorkloadEvent,
  WorkloadProblem,
} from './workload-types.ts';

/**
 * What a report says about the workload in its `name`:
 * - `died`: the workload was available, and has no ready pod. `down`: the workload has not been available so far.
 * - `stuck`: the rollout has passed its deadline, and pods are still ready.
 * - `finishes`: the containers are restarted because they exit with 0, which is no fault.
 * - `serves`: the workload is behind the Service of the check that `reason` names.
 * - `placed`: the workload needs the machine that `reason` names.
 * - `detail`: `reason` is a fact about a pod of the workload, such as `restarts=3`.
 * - `run-failed`: the runs of this CronJob have failed since `sinceMs`. The report is overdue from the second run on,
 *   or once the pod of a run has been unable to start for five minutes.
 * - `rollout`, `stopped`: the workload was rolled out, or was scaled to zero or deleted, at `sinceMs`.
 * - `scaled`: the workload was scaled at `sinceMs`, as `reason` says.
 * - `changed`: fields of the workload, Service or Ingress changed at `sinceMs`, as `facts.change` says.
 * - `settled`: the latest rollout of the workload was complete at `sinceMs`.
 * - `ran`, `replaced`: all pods had the revision in `reason` from `sinceMs` on, or until `sinceMs`.
 * - `labelled`: the workload, or the namespace in `name`, has the label in `reason`, such as `team=pay`.
 *
 * These states name a Service:
 * - `leads`: the Service leads to the workload in `reason`. The default is the workload of the same name.
 * - `unready`: its workloads have no ready pod. `unserved`: the Service has no server for the reason in `reason`.
 * - `checked`: the check in `reason` probes the Service, which is `unserved`.
 * - `awaited`: the workload in `reason` was using this headless Service when the Service lost its pods by a scale to zero.
 *
 * These states name neither:
 * - `blocked`: pods cannot start on the machine in `name`, or on any machine if `name` is empty.
 * - `watched`, `forbidden`: the watcher has listed the workloads, or lacks the right to do so.
 * - `notifies`: the findings about Services and CronJobs cause notifications.
 * - `selects`: the watcher looks only at the namespaces of the list in `name`, such as `shop,team-*`.
 */
export const workloadStates = [
  'died',
  'down',
  'stuck',
  'finishes',
  'serves',
  'placed',
  'rollout',
  'stopped',
  'blocked',
  'watched',
  'forbidden',
  'leads',
  'unready',
  'unserved',
  'checked',
  'detail',
  'run-failed',
  'notifies',
  'scaled',
  'selects',
  'labelled',
  'awaited',
  'changed',
  'settled',
  'ran',
  'replaced',
] as const;

export type WorkloadState = (typeof workloadStates)[number];
/** Other files may order, store and publish reports, but read only their `name` and `sinceMs`. */
export type WorkloadReport = Report<WorkloadState>;

/** Returns a report in any state. Outside this file, only tests call this function. */
export function fact(name: string, state: WorkloadState, reason = '', sinceMs = 0): WorkloadReport {
  return { name, state, isOverdue: false, sinceMs, reason };
}

const namingStates: readonly WorkloadState[] = [
  'placed',
  'serves',
  'leads',
  'checked',
  'detail',
  'labelled',
  'awaited',
  'changed',
  'ran',
  'replaced',
];

export interface WorkloadsRecord extends WatcherRecord {
  /** Whether dead workloads and pods that cannot start cause notifications. */
  readonly isNotifying: boolean;
  /** Empty unless this node is among the few that watch the Kubernetes API. */
  readonly reports: readonly WorkloadReport[];
}

const recordField = field.mapped(
  field.object({
    scope: scopeField,
    isStarting: field.boolean,
    isNotifying: field.boolean,
    reports: field.extendedList<WorkloadReport, 'facts'>(reportField(workloadStates), maxReports, {
      facts: [reportFactsField, {}],
    }),
  }),
  (record: WorkloadsRecord) => ({ ...record, isStarting: record.isStarting === true }),
  ({ isStarting, ...record }): WorkloadsRecord => (isStarting ? { ...record, isStarting } : record),
);

/**
 * @clause 4.17
 * The record has the same election and the same quorum as kind 30, with `isStarting` and `isOverdue` in the place of
 * `starting` and `overdue`. `isNotifying` counts if most members alive of the scope set it. A reader takes the median
 * of the reports' `sinceMs`. A `reason` never contains the text of an event.
 *
 * The `reason` of `changed` is `type|kind|undo|argument|manager|text`, where `type` and `undo` have the numbers of the
 * layout. `text` never has the value of a variable. The `type` `restarted` is a mere restart, `reconfigured` concerns
 * another object than a workload, and `stopped` is a scale to zero. The `undo` `none` means unknown, `helm` rolls back
 * the Helm release in `argument`, `rollout` undoes the rollout, and `scale` scales to `argument`.
 *
 * The `facts` of `replaced` say how to return to that revision, and `undo` is `none` if a return cannot help. With the
 * `undo` `rollout`, `argument` is the number of the revision while Kubernetes keeps the revision. Otherwise `fields`
 * has the images, if nothing else differs.
 *
 * The reports in the states `died`, `down`, `stuck`, `blocked`, `unserved` and `changed` have `facts`, which say the
 * same as their `reason`. Only the facts name an `undo` for a rollout without a manager. The `obstacle` `rejected`
 * stands for rejected pods, and `image` for a failed pull other than `image-absent`. `liveness`, `startup` and
 * `readiness` are probes. A value is never cut: a value that is too long is hidden.
 *
 * A change of the `kind` `NetworkPolicy` has the policy's name. Its `reads` are the workloads that the policy selects,
 * and an empty list stands for the whole namespace. The policy is new if its first field is `added`.
 *
 * Facts count if two of the members give the same `reason` and the same facts. Otherwise a reader takes the facts from
 * the `reason`. So the words of a `reason` never change, although a long `reason` is cut.
 * @see Report, workloadStates, PodFacts, ReportFacts, ChangeFacts, FieldChange
 */
export const workloadsKind: WatcherKind<WorkloadsRecord, WorkloadState> = {
  name: 'workloads',
  number: kindNumbers.workloads,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: firstItemsOf<WorkloadsRecord>('some workloads and Services', 'reports'),
  summary: 'From a few nodes of a Kubernetes cluster: dead workloads, pods that cannot start, and rollouts.',
  examples: [
    { scope: '5f1c0a9e3b7d2c48', isNotifying: false, reports: [], isStarting: true },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      reports: [
        {
          name: 'shop/pay',
          state: 'died',
          isOverdue: true,
          sinceMs: 1_795_521_600_000,
          reason: '0 of 2 pods are ready',
        },
        { name: 'shop/pay', state: 'rollout', isOverdue: false, sinceMs: 1_795_521_590_000, reason: '' },
      ],
    },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      reports: [
        {
          ...fact('shop/pay', 'died', 'its pods keep failing: the containers crash', 1_795_521_600_000),
          facts: { obstacle: 'crash', desiredPods: 2, isRecurring: true },
        },
        { ...fact('shop/db', 'unserved', 'was scaled to zero'), facts: { isScaledToZero: true } },
        {
          ...fact('shop/pay', 'changed', '0|Deployment|1|shop|helm|the image of app went from pay:1 to pay:2'),
          facts: {
            change: {
              type: 'rollout',
              kind: 'Deployment',
              undo: 'helm',
              argument: 'shop',
              manager: 'helm',
              deleted: '',
              fields: [
                {
                  field: 'the image of app',
                  container: 'app',
                  edit: 'replaced',
                  from: 'ghcr.io/example/pay:1',
                  to: 'ghcr.io/example/pay:2',
                  isMasked: false,
                },
              ],
              reads: [],
              others: 0,
            },
          },
        },
      ],
    },
  ],
  ...codecOf(recordField),
  maxBytes: maxRecordBytes,
  showsFault: ({ reports }) =>
    reports.some(({ state }) => state === 'died' || state === 'blocked' || state === 'unserved'),
  ...reportIdentity(namingStates),
  reportsOf: ({ reports }) => reports,
};

const problemStates = { outage: 'died', 'failed-start': 'down', 'stuck-rollout': 'stuck' } as const;
const problemTypes: Partial<Record<WorkloadState, WorkloadProblem['type']>> = {
  died: 'outage',
  down: 'failed-start',
  stuck: 'stuck-rollout',
};

function faultReport(state: WorkloadState, { name, isOverdue, sinceMs, reason }: Fault): WorkloadReport {
  return { name, state, isOverdue, sinceMs, reason };
}

/** Writes each thing that a watcher can say. Empty `facts` take bytes, and tell a reader not to parse the `reason`. */
export const reportOf = {
  access: (access: Exclude<WorkloadAccess, 'no-answer'>) => fact('', access === 'listed' ? 'watched' : 'forbidden'),
  applicationNotifications: () => fact('', 'notifies'),
  namespaceList: (list: string) => fact(list, 'selects'),
  problem: ({ type, name, isOverdue, sinceMs, reason, ...facts }: WorkloadProblem): WorkloadReport => ({
    ...faultReport(problemStates[type], { name, isOverdue, sinceMs, reason }),
    facts,
  }),
  cronJobFailure: (failure: CronJobFailure) => faultReport('run-failed', failure),
  blockedMachine: ({ obstacle, ...fault }: BlockedMachine): WorkloadReport => ({
    ...faultReport('blocked', fault),
    facts: obstacle === undefined ? {} : { obstacle },
  }),
  serviceFault: ({ type, isScaledToZero, ...fault }: ServiceFault): WorkloadReport =>
    type === 'no-ready-pod'
      ? faultReport('unready', fault)
      : { ...faultReport('unserved', fault), facts: isScaledToZero ? { isScaledToZero } : {} },
  awaitedService: ({ service, caller, sinceMs }: AwaitedService) => fact(service, 'awaited', caller, sinceMs),
  checkTarget: ({ check, type, name }: CheckTarget) => fact(name, type === 'workload' ? 'serves' : 'checked', check),
  serviceWorkload: (service: string, workload: string) => fact(service, 'leads', workload),
  finishingWorkload: (workload: string) => fact(workload, 'finishes'),
  placement: (workload: string, machine: string) => fact(workload, 'placed', machine),
  podDetail: (workload: string, key: string, value: string | number) => fact(workload, 'detail', `${key}=${value}`),
  label: (name: string, key: string, value: string) => fact(name, 'labelled', `${key}=${value}`),
  event: ({ type, name, atMs, detail }: WorkloadEvent) => fact(name, type, detail, atMs),
  completeRollout: (workload: string, atMs: number) => fact(workload, 'settled', '', atMs),
  /** @param words the result of `reasonOfChange` */
  change: (name: string, change: ChangeFacts, words: string, atMs: number): WorkloadReport => ({
    ...fact(name, 'changed', words, atMs),
    facts: { change },
  }),
  revision: (workload: string, { id, sinceMs, untilMs, difference }: FormerRevision): WorkloadReport[] => [
    fact(workload, 'ran', id, sinceMs),
    { ...fact(workload, 'replaced', id, untilMs), facts: { change: difference } },
  ],
} as const;

type Reports = readonly WorkloadReport[];

function inStates(reports: Reports, ...states: readonly WorkloadState[]): WorkloadReport[] {
  return reports.filter(({ state }) => states.includes(state));
}

function reasonsIn(reports: Reports, state: WorkloadState): string[] {
  return inStates(reports, state).map(({ reason }) => reason);
}

function timeOf(reports: Reports, state: WorkloadState): number | undefined {
  return reports.find((report) => report.state === state)?.sinceMs;
}

function byName<Value>(reports: Reports, read: (own: Reports) => Value): Map<string, Value> {
  return new Map(
    Array.from(
      groupBy(reports, ({ name }) => name),
      ([name, own]) => [name, read(own)],
    ),
  );
}

export function readClusterState(reports: Reports): ClusterState {
  const faults = reports.flatMap(readFault);
  const ofWorkloads = inStates(
    reports,
    'died',
    'down',
    'stuck',
    'finishes',
    'serves',
    'placed',
    'detail',
    'rollout',
    'stopped',
  );
  return {
    access: readAccess(reports),
    notifiesAboutApplications: reports.some(({ state }) => state === 'notifies'),
    faults,
    problems: faults.filter((fault) => fault.type !== 'failed-runs' && fault.type !== 'blocked-machine'),
    blockedMachines: faults.filter((fault) => fault.type === 'blocked-machine'),
    serviceFaults: readServiceFaults(reports),
    awaitedServices: inStates(reports, 'awaited').map(({ name, reason, sinceMs }) => ({
      service: name,
      caller: reason,
      sinceMs,
    })),
    checkTargets: inStates(reports, 'serves', 'checked').map(({ name, state, reason }) => ({
      check: reason,
      type: state === 'serves' ? 'workload' : 'service',
      name,
    })),
    workloads: byName(ofWorkloads, readWorkload),
    services: byName(inStates(reports, 'unready', 'unserved', 'leads'), readService),
    labels: byName(inStates(reports, 'labelled'), (own) => reasonsIn(own, 'labelled')),
  };
}

export function readAccess(reports: Reports): WorkloadAccess {
  if (reports.some(({ state }) => state === 'watched')) return 'listed';
  return reports.some(({ state }) => state === 'forbidden') ? 'no-right' : 'no-answer';
}

/** Returns the lists of the namespaces to which a watcher is limited, such as `shop,team-*`. */
export function readNamespaceLists(reports: Reports): string[] {
  return inStates(reports, 'selects').map(({ name }) => name);
}

export function readCronJobFailures(reports: Reports): CronJobFailure[] {
  return inStates(reports, 'run-failed').map((report) => ({ ...faultOf(report), type: 'failed-runs' }));
}

function faultOf({ name, isOverdue, sinceMs, reason }: WorkloadReport): Fault {
  return { name, isOverdue, sinceMs, reason };
}

function readFault(report: WorkloadReport): ClusterState['faults'] {
  if (report.state === 'run-failed') return readCronJobFailures([report]);
  if (report.state === 'blocked') return [{ ...podFactsOf(report), ...faultOf(report), type: 'blocked-machine' }];
  return readProblem(report);
}

function readProblem(report: WorkloadReport): WorkloadProblem[] {
  const type = problemTypes[report.state];
  return type === undefined ? [] : [{ ...podFactsOf(report), ...faultOf(report), type }];
}

const detailPattern = /^(pod|container|initContainer|machine|image|restarts|exitCode|lacking)=(.+)$/;

function readWorkload(reports: Reports): ReportedWorkload {
  const details = reasonsIn(reports, 'detail').flatMap((reason) => {
    const [, key, value = ''] = detailPattern.exec(reason) ?? [];
    return key === undefined ? [] : [[key, value] as const];
  });
  return {
    problems: reports.flatMap(readProblem),
    isFinishing: reports.some(({ state }) => state === 'finishes'),
    checks: reasonsIn(reports, 'serves'),
    machines: reasonsIn(reports, 'placed'),
    podDetails: Object.fromEntries(details),
    rolledOutAtMs: timeOf(reports, 'rollout'),
    stoppedAtMs: timeOf(reports, 'stopped'),
  };
}

function readService(reports: Reports): ReportedService {
  return { faults: readServiceFaults(reports), workloads: reasonsIn(reports, 'leads') };
}

function readServiceFaults(reports: Reports): ServiceFault[] {
  return inStates(reports, 'unready', 'unserved').map((report) => ({
    ...faultOf(report),
    type: report.state === 'unready' ? 'no-ready-pod' : 'no-server',
    isScaledToZero: isScaledToZeroIn(report),
  }));
}

/** @param reports the reports about the objects of one name */
export function readHistory(reports: Reports): ObjectHistory {
  return {
    name: reports[0]?.name ?? '',
    events: reports.flatMap(({ state, name, sinceMs: atMs, reason: detail }) =>
      state === 'rollout' || state === 'stopped' || state === 'scaled' ? { type: state, name, atMs, detail } : [],
    ),
    changes: inStates(reports, 'changed').flatMap((report) => {
      const change = changeOfReport(report);
      return change === null ? [] : { atMs: report.sinceMs, change };
    }),
    settledAtMs: timeOf(reports, 'settled'),
    revisions: readRevisions(reports),
  };
}

/** Returns the former revisions, oldest first, given the reports about one workload. */
export function readRevisions(reports: Reports): FormerRevision[] {
  return inStates(reports, 'replaced')
    .flatMap(({ reason: id, sinceMs: untilMs, facts }) => {
      if (facts?.change === undefined) return [];
      const start = reports.find(({ state, reason }) => state === 'ran' && reason === id);
      return { id, sinceMs: start?.sinceMs ?? untilMs, untilMs, difference: facts.change };
    })
    .sort((a, b) => a.untilMs - b.untilMs);
}

/** Returns true for the report of a `WorkloadEvent`. */
export function isEvent({ state }: WorkloadReport): boolean {
  return state === 'rollout' || state === 'stopped' || state === 'scaled';
}

export function isScaling({ state }: WorkloadReport): boolean {
  return state === 'scaled';
}

/** Returns true for a report of changed fields, or of the end of a rollout. */
export function isChangeDetail({ state }: WorkloadReport): boolean {
  return state === 'changed' || state === 'settled';
}

/** Returns true for a usable half of a `FormerRevision`. The second half has no facts while the watchers disagree. */
export function isOfRevision({ state, facts }: WorkloadReport): boolean {
  return state === 'ran' || (state === 'replaced' && facts?.change !== undefined);
}

/**
 * Returns true if a workload or a Service has just died, or has just got labels. Either may be the cause of a failing check,
 * whose message waits only briefly. That message also needs the labels, to find its receivers.
 */
export function hasUrgentNews(reports: Reports, previous: Reports): boolean {
  return inStates(reports, 'died', 'unserved', 'labelled').some(
    ({ name, state }) => !previous.some((earlier) => earlier.name === name && earlier.state === state),
  );
}
