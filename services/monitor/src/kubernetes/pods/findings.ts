/**
 * Reports crashing, throttled and evicted containers, with one finding for each machine and kind of problem. A workload
 * that crashes on several machines is one finding about the workload.
 */
import { listOf, workloadOfPod } from '@starling/contract';
import { type Finding, happened, inState, type Statement, timeless } from '@starling/monitor/api';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { append } from '../../records/kubernetes/agreement.ts';
import { withOwners } from '../common/finding-owners.ts';
import { reportedMachines } from '../../records/kubernetes/reported-machines.ts';
import { reportedWorkload } from '../../records/kubernetes/reported-clusters.ts';
import { containerFaults, type ContainerProblem, containersKind } from './record.ts';
import { quietIf, withQuietIf } from '../../core/findings/quiet.ts';

interface PlacedProblem extends ContainerProblem {
  readonly node: string;
  readonly workload: string;
}

const texts = {
  'crash-loop': ['crashes in a loop', 'crash in a loop'],
  throttled: ['is throttled by its CPU limit most of the time', 'are throttled by their CPU limits most of the time'],
} as const;

const crashing = { present: 'keeps crashing', past: 'kept crashing', end: 'no longer crashes' } as const;

export function containerFindings(view: FinderView): FindingDraft[] {
  const findings: FindingDraft[] = [];
  const isOnlyShown = (node: string): boolean => view.record(containersKind, node)?.isNotifying !== true;
  const draftOf = (subject: string, cause: string, text: string, sinceMs: number): FindingDraft => ({
    subject,
    cause,
    severity: 'warning',
    text,
    since: new Date(view.localTime(subject, sinceMs)).toISOString(),
    ...quietIf({ 'containers-only-shown': isOnlyShown(subject) }),
  });
  const byNode = new Map<string, PlacedProblem[]>();
  for (const [workload, problems] of problemsByWorkload(view)) {
    const loops = problems.filter(({ fault }) => fault === 'crash-loop').sort((a, b) => a.sinceMs - b.sinceMs);
    const machineCount = new Set(loops.map(({ node }) => node)).size;
    const [first] = loops;
    const isSpread = first !== undefined && machineCount > 1;
    for (const problem of problems)
      if (!isSpread || problem.fault !== 'crash-loop') append(byNode, problem.node, problem);
    if (isSpread)
      findings.push({
        ...draftOf(
          first.node,
          'container-crash-loop',
          `its containers crash in a loop on ${machineCount} machines`,
          first.sinceMs,
        ),
        subject: { type: 'network', nodes: [], name: workload },
        about: subjectId('workload', '', workload),
        id: `container-crash-loop:${workload}`,
        statement: { subject: workload, ...crashing, figures: `on ${machineCount} machines` },
        phrases: ['crashes in a loop', 'crash in a loop'],
        ...quietIf({ 'containers-only-shown': loops.every(({ node }) => isOnlyShown(node)) }),
      });
  }
  for (const [node, problems] of byNode)
    for (const fault of containerFaults) {
      const ofFault = problems.filter((problem) => problem.fault === fault).sort((a, b) => a.sinceMs - b.sinceMs);
      const [oldest] = ofFault;
      if (oldest === undefined) continue;
      const text = `${listOf(ofFault.map(({ name }) => name))} ${texts[fault][ofFault.length === 1 ? 0 : 1]}`;
      const isOneWorkload = ofFault.every(({ workload }) => workload === oldest.workload);
      const about = isOneWorkload ? subjectId('workload', '', oldest.workload) : undefined;
      findings.push({
        ...draftOf(node, `container-${fault}`, text, oldest.sinceMs),
        about,
        statement: statementOfProblems(ofFault, view.nameOf(node)),
      });
    }
  for (const { state, nodes, reason, sinceMs } of reportedMachines(view)) {
    const alive = state === 'evicted' ? nodes.find((node) => node.state === 'alive') : undefined;
    if (alive === undefined) continue;
    const draft = draftOf(alive.id, 'pod-evicted', `the kubelet has evicted ${reason || 'pods'}`, sinceMs);
    const statement = {
      subject: `the kubelet on ${view.nameOf(alive.id)}`,
      ...happened(`evicted ${reason || 'pods'}`),
      end: 'no longer evicts pods',
    };
    findings.push({ ...draft, about: subjectId('cluster', alive.id, 'pods'), statement });
  }
  return findings;
}

/** @param problems the containers of one machine that have the same fault */
function statementOfProblems(problems: readonly PlacedProblem[], machine: string): Statement {
  const workloads = [...new Set(problems.map(({ workload }) => workload))];
  const isPlural = workloads.length > 1;
  const common = {
    subject: `${listOf(workloads)} on ${machine}`,
    ...timeless(`${problems.length === 1 ? 'pod' : 'pods'} ${listOf(problems.map(({ name }) => name))}`),
  };
  if (problems[0]?.fault === 'throttled')
    return {
      ...common,
      ...inState('throttled by a CPU limit most of the time', isPlural),
      end: `${isPlural ? 'are' : 'is'} no longer throttled`,
    };
  return { ...common, ...crashing, ...(isPlural && { present: 'keep crashing', end: 'no longer crash', isPlural }) };
}

/** Returns the problems of all live machines. Restarts of containers that exit with 0 are left out. */
function problemsByWorkload(view: FinderView): ReadonlyMap<string, readonly PlacedProblem[]> {
  const byWorkload = new Map<string, PlacedProblem[]>();
  for (const { id, state } of view.nodes)
    for (const problem of state === 'alive' ? (view.record(containersKind, id)?.problems ?? []) : []) {
      const workload = workloadOfPod(problem.name.split(' ', 1)[0] ?? '');
      if (problem.fault !== 'crash-loop' || !reportedWorkload(view, workload).isFinishing)
        append(byWorkload, workload, { ...problem, node: id, workload });
    }
  return byWorkload;
}

/**
 * Assigns the kill of a pod at its own memory limit to the pod's workload. The limit is no fault of the machine, so the
 * finding sends a notification only where the other findings about containers do.
 */
export function reviewLimitKills(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  return findings.flatMap((finding) => {
    // Only the name of a pod contains a slash.
    const victim = finding.cause === 'memory-limit' ? parseSubject(finding.about ?? '').name : '';
    if (!victim.includes('/')) return finding;
    const isOnlyShown = view.record(containersKind, finding.node)?.isNotifying !== true;
    const about = subjectId('workload', '', workloadOfPod(victim));
    return withOwners([withQuietIf({ ...finding, about }, { 'containers-only-shown': isOnlyShown })], view);
  });
}
