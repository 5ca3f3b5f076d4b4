/**
 * Compares what Kubernetes expects with what gossip shows. Runs only on the few nodes that watch the Kubernetes API.
 */
import type { ClusterMachine, ClusterPod, ClusterSnapshot } from '../../platform/kubernetes/cluster.ts';
import type { Diagnosis } from './inquiries.ts';
import { badConditionsOf } from './node-conditions.ts';
import { type MachineReport, machinesKind } from '../../records/kubernetes/machines-record.ts';
import { unreachablePods } from '../../records/kubernetes/report-texts.ts';
import type { LabelledNode } from '../common/cluster-watcher.ts';

export interface ReportInput {
  readonly cluster: ClusterSnapshot;
  /** The Starling nodes that belong to this DaemonSet. */
  readonly nodes: readonly LabelledNode[];
  /** The names of the machines whose Kubernetes Node object is confirmed to be deleted. */
  readonly deleted: ReadonlySet<string>;
  /**
   * The earlier reports about Kubernetes machines. A problem that is listed here and still exists keeps its earliest
   * start time.
   */
  readonly previous: readonly MachineReport[];
  /** For each machine with a silent Starling pod, the reason that was found, by machine name. */
  readonly diagnoses: ReadonlyMap<string, Diagnosis>;
  readonly nowMs: number;
  readonly monotonicMs: number;
  readonly graceMs: number;
}

type Problem = Pick<MachineReport, 'name' | 'state' | 'reason'> & { readonly sinceMs?: number | undefined };

/**
 * A machine without a Starling node is reported only after a grace period, in which it can boot and pull the image.
 * Problems that do not depend on booting, such as NotReady or a missing certificate, wait only this fraction of the
 * grace period.
 */
const runningShare = 0.2;
/** How long an eviction is shown. Kubernetes keeps events for the same time. */
const evictionMs = 3_600_000;
/** How long the end of a cordon is listed as a change. */
const uncordonMs = 86_400_000;
const noCertificate = 'its pod gets no certificate from cert-manager';
const readyPod = 'Kubernetes reports its pod as ready';
const noPod = 'the DaemonSet has created no pod; its events say why';

/** Returns a report for each problem of a machine, most important first. */
export function reportMachines(input: ReportInput): MachineReport[] {
  const { nodes, deleted, previous, diagnoses, nowMs, monotonicMs, graceMs } = input;
  const running = machinesWithNode(nodes);
  const wasOverdue = new Set(previous.filter(({ isOverdue }) => isOverdue).map(machinesKind.keyOf));
  const isLate = (problem: Problem, sinceMs: number): boolean => {
    if (['removed', 'evicted', 'cordoned', 'uncordoned'].includes(problem.state)) return false;
    if (wasOverdue.has(machinesKind.keyOf(problem))) return true;
    if (problem.state !== 'no-node') return nowMs - sinceMs >= graceMs * runningShare;
    const diagnosis = diagnoses.get(problem.name);
    const certificateWaitMs = diagnosis?.kind === 'certificate' ? monotonicMs - diagnosis.sinceMs : 0;
    return nowMs - sinceMs >= graceMs || certificateWaitMs >= graceMs * runningShare;
  };
  const latestFirst = [...previous].sort((a, b) => b.sinceMs - a.sinceMs);
  const began = new Map(latestFirst.map((report) => [machinesKind.keyOf(report), report.sinceMs]));
  const problems: Problem[] = [
    ...[...deleted].map((name): Problem => ({ name, state: 'removed', reason: '' })),
    ...problemsOf(input, running),
    ...evictionsOf(input, running),
    ...cordonsOf(input),
  ];
  const reports = problems.map((problem) => {
    const sinceMs = began.get(machinesKind.keyOf(problem)) ?? problem.sinceMs ?? Math.round(nowMs);
    const isOverdue = isLate(problem, sinceMs);
    // Kubernetes needs most of a minute to notice a dead machine. Until the grace period is over, do not tell the user
    // that Kubernetes reports the machine's pod as ready.
    return { ...problem, sinceMs, isOverdue, reason: problem.reason === readyPod && !isOverdue ? '' : problem.reason };
  });
  const rankOf = ({ name, state, isOverdue }: MachineReport): number => {
    if (state === 'removed') return running.has(name) ? 2 : 0;
    if (state === 'cordoned') return running.has(name) ? 4 : 2;
    if (state === 'evicted' || state === 'uncordoned') return 5;
    if (!isOverdue) return 4;
    return state === 'condition' ? 3 : 1;
  };
  return reports.sort((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1));
}

/**
 * Returns the Starling pods that run on Ready machines according to Kubernetes, but from which gossip hears nothing.
 */
export function silentPods({ machines, pods }: ClusterSnapshot, nodes: readonly LabelledNode[]): ClusterPod[] {
  const running = machinesWithNode(nodes);
  const ready = new Set(
    machines.flatMap((machine) => (machine.notReady === null && !machine.isBeingRemoved ? machine.name : [])),
  );
  return pods.filter(({ machine, isRunning }) => isRunning === true && ready.has(machine) && !running.has(machine));
}

function machinesWithNode(nodes: readonly LabelledNode[]): ReadonlySet<string> {
  return new Set(nodes.flatMap(({ state, labels }) => (state === 'alive' ? (labels['machine'] ?? []) : [])));
}

function problemsOf({ cluster, diagnoses }: ReportInput, running: ReadonlySet<string>): Problem[] {
  const { machines, pods, desiredPods } = cluster;
  const podsByMachine = new Map(pods.map((pod) => [pod.machine, pod]));
  const badConditions = badConditionsOf(machines);
  // A machine without a Starling pod is certainly faulty only if the DaemonSet should run on every machine. Otherwise
  // the machine may be excluded on purpose.
  const isEverywhere = desiredPods >= machines.length;
  const problems = machines.flatMap((machine): Problem | Problem[] => {
    const { name, isBeingRemoved, notReady } = machine;
    const pod = podsByMachine.get(name);
    if (isBeingRemoved) return { name, state: 'removed', reason: '' };
    if (running.has(name)) {
      const conditions = (badConditions.get(name) ?? []).map((type): Problem => ({
        name,
        state: 'condition',
        reason: type,
      }));
      return notReady === null ? conditions : [{ name, state: 'not-ready', reason: notReady }, ...conditions];
    }
    if (pod === undefined && !isEverywhere) return [];
    return { name, state: 'no-node', reason: reasonOf(machine, pod, diagnoses.get(name)) };
  });
  const isUnnamed = !isEverywhere && desiredPods > podsByMachine.size;
  return isUnnamed ? [...problems, { name: 'a machine', state: 'no-node', reason: noPod }] : problems;
}

function reasonOf({ notReady }: ClusterMachine, pod: ClusterPod | undefined, diagnosis: Diagnosis | undefined): string {
  if (notReady !== null) return 'Kubernetes reports NotReady';
  if (pod === undefined) return noPod;
  if (diagnosis !== undefined) return diagnosis.kind === 'unreachable' ? unreachablePods : noCertificate;
  return pod.problem === null ? readyPod : `its pod ${pod.problem}`;
}

/** Returns one report for each machine with recent evictions. The report names the pod that was evicted last. */
function evictionsOf({ cluster: { evictions = [] }, nowMs }: ReportInput, running: ReadonlySet<string>): Problem[] {
  const recent = evictions.filter(({ machine, atMs }) => running.has(machine) && nowMs - atMs < evictionMs);
  const podsByMachine = new Map<string, Set<string>>();
  for (const { machine, pod } of recent.sort((a, b) => b.atMs - a.atMs || (a.pod < b.pod ? -1 : 1)))
    podsByMachine.set(machine, (podsByMachine.get(machine) ?? new Set<string>()).add(pod));
  return [...podsByMachine].map(([name, pods]) => {
    const [last = ''] = pods;
    return { name, state: 'evicted', reason: pods.size === 1 ? last : `${last} and ${pods.size - 1} more` };
  });
}

function cordonsOf({ cluster, previous, nowMs }: ReportInput): Problem[] {
  const wasCordoned = new Set(
    previous.flatMap(({ name, state, sinceMs }) =>
      state === 'cordoned' || (state === 'uncordoned' && nowMs - sinceMs < uncordonMs) ? name : [],
    ),
  );
  return cluster.machines.flatMap(({ name, isCordoned, cordonedAtMs, isBeingRemoved }): Problem | [] => {
    if (isBeingRemoved) return [];
    if (isCordoned === true) return { name, state: 'cordoned', reason: '', sinceMs: cordonedAtMs };
    return wasCordoned.has(name) ? { name, state: 'uncordoned', reason: '' } : [];
  });
}
