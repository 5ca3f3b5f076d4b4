/**
 * Examines the workloads of a Kubernetes machine by their logs, because the sockets of a pod show no waits. A dead workload
 * gets its last error, and a running workload with new errors is suspected if nothing below it has new errors too.
 */
import { formatCount, printable } from '@starling/contract';
import { type Finding, startMsOf } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type Subject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { completeFinding, type FinderView, type FindingDraft } from '../../core/findings/finder.ts';
import { noteBlindSpot, noteRead } from '@starling/telemetry/records';
import { reportedClusters } from '../../records/kubernetes/reported-clusters.ts';
import { ifUnread } from '@starling/telemetry/machine';
import { type PodReport, podReportsKind, reportLimits } from '../common/service-reports.ts';
import { LogJudge, reportedLines } from './log-judge.ts';
import { logFilesByWorkload, obstacleToPodLogs, PodLog } from './pod-logs.ts';
import { isSymptom, maxSubjects } from './services.ts';
import { wordsOfErrors } from './statements.ts';

const intervalMs = 15_000;
const accessIntervalMs = 60_000;
/** After this time, only the workloads with errors are read further. */
const examinationMs = 5 * 60_000;

/** Returns a function that examines the workloads below the symptoms at once. */
export function examinePods(context: FeatureContext & Needs<'findings' | 'graph'>): () => void {
  const { machine, clock, scheduler } = context;
  const logs = new LogJudge(machine, (workload) => new PodLog(machine, workload));
  let examined = new Set<string>();
  let reports: readonly PodReport[] = [];
  let isBusy = false;
  // oxlint-disable-next-line complexity
  const examine = async (): Promise<void> => {
    const nowMs = clock.now().wallMs;
    const starts = context.findings().filter((finding) => isSymptom(finding) || isDead(finding));
    const own = starts.length === 0 ? new Map() : logFilesByWorkload(machine);
    const next: PodReport[] = [];
    const wanted = new Set<string>();
    let gap: string | null = null;
    for (const finding of own.size === 0 ? [] : starts)
      for (const { id, type, name } of subjectsBelow(finding.about ?? '', context.graph())) {
        if (type !== 'workload' || !own.has(name) || wanted.has(name) || wanted.size >= reportLimits.services) continue;
        const sinceMs = startMsOf(finding) || nowMs;
        const known = reports.find(({ workload }) => workload === name);
        if (known === undefined && nowMs - sinceMs > examinationMs) continue;
        wanted.add(name);
        await logs.mark(name, undefined, nowMs);
        const hasEnded = starts.some((other) => other.about === id && isDead(other));
        const result = await (hasEnded ? logs.lastErrors(name, sinceMs, nowMs) : logs.newErrors(name, sinceMs, nowMs));
        if (!result.ok) gap ??= `${name}: ${result.reason}`;
        else if (result.value.length > 0)
          next.push({ workload: name, sinceMs: known?.sinceMs ?? sinceMs, ...reportedLines(result.value) });
      }
    for (const workload of examined) if (!wanted.has(workload)) logs.endExamination(workload, nowMs);
    examined = wanted;
    noteBlindSpot(context, 'the log of an examined workload', gap);
    reports = next;
    context.publish(podReportsKind, reports, { isUrgent: true });
  };
  const run = async (): Promise<void> => {
    if (isBusy) return;
    isBusy = true;
    await examine()
      .catch(ifUnread)
      .finally(() => (isBusy = false));
  };
  scheduler.every(intervalMs, run);
  scheduler.every(accessIntervalMs, async () => {
    if (machine.host.system.container !== 'pod') return;
    await obstacleToPodLogs(machine).then((obstacle) => noteRead(context, 'logs of pods', obstacle), ifUnread);
  });
  return () => void scheduler.after(0, run);
}

/** Everything is assumed to need cluster DNS, which logs an error for each wrong question, so the search stops there. */
function subjectsBelow(about: SubjectId, graph: Graph): Subject[] {
  const isOfCluster = (id: SubjectId): boolean => parseSubject(id).type === 'cluster';
  const follows = ({ subject, state }: Need): boolean => state !== 'idle' && !isOfCluster(subject);
  return isOfCluster(about) ? [] : [...graph.reachableFrom([about], maxSubjects, follows)].map(parseSubject);
}

function isDead({ cause }: Finding): boolean {
  return cause === 'workload-down' || cause === 'cronjob-failing';
}

/**
 * Returns true if a node belongs to a cluster, and may run a workload there. The watchers name the machines of a workload only
 * while its pods are on a few machines. A node states its machine itself, so a machine that two nodes claim has no reporter.
 */
function mayRun({ id, labels }: FinderView['nodes'][number], workload: string, view: FinderView): boolean {
  const cluster = reportedClusters(view).find(({ members }) => members.includes(id));
  if (cluster === undefined || cluster.reports.length === 0) return false;
  const machine = labels['machine'];
  const memberIds = new Set(cluster.members);
  const others = view.nodes.filter((other) => other.id !== id && other.state === 'alive' && memberIds.has(other.id));
  // The operator may have switched the names of machines off for the whole cluster.
  if (machine === undefined) return others.every((other) => other.labels['machine'] === undefined);
  if (others.some((other) => other.labels['machine'] === machine)) return false;
  const placed = cluster.workloads.get(workload)?.machines ?? [];
  return placed.length === 0 || placed.includes(machine);
}

/** Returns a report for each workload that has logged errors, by the subject of the workload. */
export function podReportsOf(view: FinderView): Map<SubjectId, PodReport & { readonly node: string }> {
  const reports = new Map<SubjectId, PodReport & { readonly node: string }>();
  for (const node of view.nodes)
    for (const report of node.state === 'alive' ? (view.record(podReportsKind, node.id) ?? []) : [])
      if (mayRun(node, report.workload, view))
        reports.set(subjectId('workload', '', report.workload), { ...report, node: node.id });
  return reports;
}

/** A suspect worked for as long as its symptoms did. Returns that Unix time for each subject below a probed symptom. */
function lastPassesBelow(symptoms: readonly Finding[], graph: Graph): Map<SubjectId, number> {
  const lastPasses = new Map<SubjectId, number>();
  for (const { about = '' } of symptoms) {
    const workedAtMs = graph.workedAtMs(about) ?? Infinity;
    if (!Number.isFinite(workedAtMs)) continue;
    for (const { id } of subjectsBelow(about, graph))
      lastPasses.set(id, Math.min(workedAtMs, lastPasses.get(id) ?? Infinity));
  }
  return lastPasses;
}

export function withPodErrors(findings: readonly Finding[], view: FinderView, graph?: Graph): readonly Finding[] {
  if (findings.length === 0) return findings;
  const reports = podReportsOf(view);
  if (graph === undefined || reports.size === 0) return findings;
  const dead = new Set(findings.filter(isDead).map(({ about }) => about));
  const lastPasses = lastPassesBelow(findings.filter(isSymptom), graph);
  // The rules of causes make a workload with errors the victim of any such workload below it.
  const suspects = [...reports].flatMap(([about, { workload, node, sinceMs, errors, logSource }]) => {
    const [error] = errors;
    if (error === undefined || error.perMinute === 0 || dead.has(about)) return [];
    const workedAtMs = lastPasses.get(about);
    const draft: FindingDraft = {
      subject: { type: 'network', nodes: [], name: workload },
      id: `examined:workload:${workload}`,
      cause: 'service-errors',
      severity: 'critical',
      about,
      text: `${workload} logs new errors, ${formatCount(error.perMinute)} a minute: "${error.text}" (on ${view.nameOf(node)})`,
      statement: { subject: workload, ...wordsOfErrors(error), remark: `the line is from ${view.nameOf(node)}` },
      since: new Date(view.localTime(node, sinceMs)).toISOString(),
      evidence: {
        workload,
        line: error.text,
        linesPerMinute: error.perMinute,
        ...(logSource && { logSource }),
        ...(workedAtMs !== undefined && { workedAtMs }),
      },
      suspicion: 'early',
    };
    return completeFinding(draft, view);
  });
  const withLastErrors = (finding: Finding): Finding => {
    const { about = '', name: service } = finding;
    const report = isDead(finding) ? reports.get(about) : undefined;
    if (report === undefined) return finding;
    const lines = report.errors.map(({ text }) => printable(text));
    const machine = view.nameOf(report.node);
    const evidence = { ...finding.evidence, ...(report.logSource && { logSource: printable(report.logSource) }) };
    return {
      ...finding,
      evidence,
      examined: [{ about, service, machine, role: 'cause', signs: [], lines, hasLog: true }],
    };
  };
  return [...findings.map(withLastErrors), ...suspects];
}
