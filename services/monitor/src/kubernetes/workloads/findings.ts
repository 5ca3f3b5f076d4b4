/** Turns the agreed reports about workloads into findings, and into edges of the graph of what needs what. */
import { describePlace } from '@starling/contract';
import { inState, type Statement, unableTo } from '@starling/monitor/api';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { type GraphPart, type Need, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { hangOfCronJob, splitReason } from '../../records/earlier-texts.ts';
import { append } from '../../records/kubernetes/agreement.ts';
import { describeProblem } from '../../records/kubernetes/report-texts.ts';
import {
  clusterViewOf,
  type ReportedCluster,
  reportedClusters,
  reportedWorkload,
} from '../../records/kubernetes/reported-clusters.ts';
import type {
  BlockedMachine,
  CronJobFailure,
  Fault,
  WorkloadProblem,
} from '../../records/kubernetes/workload-types.ts';
import { callFindings, callGraph, notifiesAboutApplications } from './calls.ts';
import { hasFailedAfterStart, hasOwnFault, reasons } from './obstacles.ts';
import { dnsCheck } from './services.ts';
import { quietIf } from '../../core/findings/quiet.ts';

export function workloadFindings(network: FinderView): FindingDraft[] {
  const clusters = reportedClusters(network);
  return clusters.flatMap((cluster) => {
    const view = clusterViewOf(network, cluster.scope);
    const reported = cluster.faults.flatMap((fault) => {
      if (fault.type === 'blocked-machine') return placeFinding(fault, cluster, view) ?? [];
      if (fault.type === 'failed-runs') return fault.isOverdue ? cronJobFinding(fault, cluster, view) : [];
      return workloadFinding(fault, cluster, view);
    });
    const findings = [...reported, ...callFindings(cluster, view)];
    return clusters.length === 1 ? findings : findings.map(namingCluster(cluster, view));
  });
}

/** Two clusters may have workloads of the same name. If a cluster has no name, the text names one of its machines. */
function namingCluster({ scope, members }: ReportedCluster, view: FinderView): (finding: FindingDraft) => FindingDraft {
  const [machine] = members.map(view.nameOf).sort();
  const name = clusterNames(view).get(scope);
  const place = name === undefined ? `in the cluster of ${machine}` : `in ${describePlace({ type: 'cluster', name })}`;
  return (finding) => {
    const { subject, text, statement } = finding;
    if (typeof subject === 'string') return finding;
    return {
      ...finding,
      text: `${text}, ${place}`,
      statement: statement && { ...statement, subject: `${statement.subject} ${place}` },
      ...(name !== undefined && { evidence: { ...finding.evidence, namedCluster: name } }),
    };
  };
}

/** The watchers have dated a fault by their own clocks, and a finding must not begin in the future. */
function sinceOf({ sinceMs }: Fault, { asOf, isReached }: FinderView): string {
  return isReached(sinceMs) ? new Date(sinceMs).toISOString() : asOf.time;
}

function cronJobFinding(failure: CronJobFailure, cluster: ReportedCluster, view: FinderView): FindingDraft {
  const { name } = failure;
  const detail = hangOfCronJob(failure);
  return {
    subject: { type: 'network', nodes: [], name },
    about: subjectId('workload', '', name),
    cause: 'cronjob-failing',
    id: `cronjob-failing:${name}:${cluster.scope}`,
    severity: 'warning',
    text: `the CronJob used to succeed, and now keeps failing${detail && `: ${detail}`}`,
    statement: {
      subject: `the CronJob ${name}`,
      present: 'keeps failing',
      past: 'kept failing',
      ...(detail !== '' && { detail }),
      end: 'has succeeded again',
    },
    since: sinceOf(failure, view),
    evidence: { workload: name },
    ...quietIf({ 'applications-only-shown': !notifiesAboutApplications(cluster) }),
  };
}

/** Returns the reason of a problem. If the pods have several containers, the words name the container that is at fault. */
function reasonWithContainer(problem: WorkloadProblem, { container, initContainer }: Record<string, string>): string {
  const ofContainer = problem.obstacle && reasons[problem.obstacle].ofContainer;
  if (ofContainer === undefined || (container ?? initContainer) === undefined) return problem.reason;
  const name = container === undefined ? `the init container ${initContainer}` : `the container ${container}`;
  return describeProblem(problem.type === 'stuck-rollout', problem, ofContainer(name)) + splitReason(problem).mark;
}

function workloadFinding(
  problem: WorkloadProblem,
  { scope, isNotifying }: ReportedCluster,
  view: FinderView,
): FindingDraft {
  const { type, name, isOverdue, obstacle, isRecurring } = problem;
  const isStuck = type === 'stuck-rollout';
  const cause = isStuck ? 'rollout-stuck' : 'workload-down';
  const details = reportedWorkload(view, name).podDetails;
  const exit =
    obstacle === 'crash' && details['exitCode'] !== undefined ? ` with exit code ${details['exitCode']}` : '';
  const lacking = obstacle !== undefined && details['lacking'] !== undefined ? ` (${details['lacking']})` : '';
  const text =
    reasonWithContainer(problem, details) + exit + lacking ||
    (isStuck ? 'the rollout has passed its deadline' : 'no pod is ready');
  return {
    subject: { type: 'network', nodes: [], name },
    about: subjectId('workload', '', name),
    cause,
    id: `${cause}:${name}:${scope}`,
    severity: type === 'outage' ? 'critical' : 'warning',
    text,
    statement: { subject: name, ...wordsOfWorkload(isStuck), detail: text },
    since: sinceOf(problem, view),
    evidence: {
      workload: name,
      ...(obstacle !== undefined && { reason: obstacle }),
      ...(isRecurring === true && { course: 'recurring' }),
      ...details,
    },
    ...quietIf({
      'never-worked': type === 'failed-start',
      'pods-still-ready': isStuck,
      'workloads-only-shown': !isNotifying,
    }),
    suspicion: isOverdue ? undefined : 'early',
  };
}

function wordsOfWorkload(isStuck: boolean): Omit<Statement, 'subject'> {
  if (isStuck)
    return { present: 'has a stuck rollout', past: 'had a stuck rollout', end: 'no longer has a stuck rollout' };
  return { ...inState('down'), end: 'is no longer down' };
}

function placeFinding(blocked: BlockedMachine, cluster: ReportedCluster, view: FinderView): FindingDraft | null {
  const { name, reason, isOverdue } = blocked;
  const why = reason && `: ${reason}`;
  const common = {
    cause: 'pods-cannot-start',
    since: sinceOf(blocked, view),
    ...quietIf({ 'workloads-only-shown': !cluster.isNotifying }),
    suspicion: isOverdue ? undefined : 'early',
  } as const;
  if (name === '')
    return {
      ...common,
      subject: { type: 'network', nodes: [], name: 'Kubernetes' },
      about: subjectId('cluster', '', 'pods'),
      id: `pods-cannot-start:${cluster.scope}`,
      severity: 'critical',
      text: `Kubernetes cannot start pods${why}`,
      statement: { subject: 'Kubernetes', ...unableTo('start pods'), detail: reason },
    };
  const node = nodesByMachine(cluster, view).get(name);
  if (node === undefined) return null;
  const isAlone = cluster.members.length > 1 && cluster.blockedMachines.length === 1;
  return {
    ...common,
    subject: node,
    about: subjectId('cluster', node, 'pods'),
    severity: 'warning',
    text: `pods cannot start${why}${isAlone ? '; they start on the other machines' : ''}`,
    statement: {
      subject: view.nameOf(node),
      ...unableTo('start pods'),
      detail: reason,
      remark: isAlone ? 'pods start on the other machines' : '',
    },
  };
}

/** Returns the node of each machine of a cluster. A live node, or else the last node that ran, replaces its predecessors. */
function nodesByMachine({ members }: ReportedCluster, { nodes }: FinderView): ReadonlyMap<string, string> {
  const memberIds = new Set(members);
  const byMachine = new Map<string, string>();
  const absent = nodes.filter(({ state }) => state !== 'alive').sort((a, b) => b.ageSeconds - a.ageSeconds);
  for (const { id, labels } of [...absent, ...nodes.filter(({ state }) => state === 'alive')]) {
    const machine = memberIds.has(id) ? labels['machine'] : undefined;
    if (machine !== undefined) byMachine.set(machine, id);
  }
  return byMachine;
}

/** A check needs the workloads behind its Service, and a workload needs its machines and the parts of its cluster. */
export function workloadGraph(view: FinderView): GraphPart {
  let needs: ReadonlyMap<string, readonly Need[]> | undefined;
  const calls = callGraph(view);
  return {
    ...calls,
    needsOf: (subject) => {
      const { id, type, name } = subject;
      const learned = calls.needsOf?.(subject) ?? [];
      if (type !== 'check' && type !== 'workload' && type !== 'cluster') return learned;
      needs ??= reportedNeeds(view);
      const reported = needs.get(type === 'check' ? subjectId(type, '', name) : id) ?? [];
      return type === 'workload' ? [...reported, ...learned, ...clusterNeeds(name, view)] : reported;
    },
  };
}

function reportedNeeds(view: FinderView): ReadonlyMap<string, readonly Need[]> {
  const needs = new Map<string, Need[]>();
  for (const cluster of reportedClusters(view)) {
    const nodes = nodesByMachine(cluster, view);
    for (const { check, type, name } of cluster.checkTargets) {
      const subject = subjectId(type, '', name);
      if (type === 'service') append(needs, subjectId('check', '', check), { subject });
      else if (check === dnsCheck) append(needs, subjectId('cluster', '', 'dns'), { subject });
      else append(needs, subjectId('check', '', check), { subject, isTarget: true });
    }
    for (const [name, { problems, machines }] of cluster.workloads) {
      // The subject `pods` of a machine needs the kubelet and the machine, so a single edge covers all three.
      // Pods that have started no longer depend on whether new pods can start.
      const part = problems.some(hasFailedAfterStart) ? 'kubelet' : 'pods';
      for (const node of machines.flatMap((machine) => (machine === '' ? '' : (nodes.get(machine) ?? []))))
        append(needs, subjectId('workload', '', name), { subject: subjectId('cluster', node, part) });
    }
  }
  return needs;
}

/** Nobody knows which parts of the cluster a workload uses, so a fault of such a part is only a probable cause. */
function clusterNeeds(workload: string, view: FinderView): Need[] {
  const { problems, checks } = reportedWorkload(view, workload);
  if (problems.some(hasOwnFault)) return [];
  // DNS and Services are provided by these workloads, so edges to these parts would form a cycle.
  const network = checks.includes(dnsCheck) || workload.startsWith('kube-system/') ? [] : ['dns', 'services'];
  // Pods that run keep serving without the control plane, which is needed only to start new pods.
  const controlPlane = problems.length > 0 ? ['api-server', 'writes', 'scheduler', 'controllers'] : [];
  return [...network, ...controlPlane].map((part) => ({
    subject: subjectId('cluster', '', part),
    origin: 'learned',
    isAssumed: true,
  }));
}
