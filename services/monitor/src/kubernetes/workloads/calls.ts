/**
 * Joins the edges that the machines have learned with what the watchers know about Services. A workload needs the Services
 * that it calls, and a Service needs its workloads. While calls fail, the caller also needs the path to the Service.
 */
import { groupBy, listOf } from '@starling/contract';
import { happened, type Statement, unableTo } from '@starling/monitor/api';
import { type GraphPart, type Need, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { togetherMs } from '../../core/findings/began-together.ts';
import type { Call } from '../../records/kubernetes/pod-edges.ts';
import { scaledToZero } from '../../records/kubernetes/report-texts.ts';
import {
  type ReportedCluster,
  reportedService,
  reportedState,
  reportedWorkload,
} from '../../records/kubernetes/reported-clusters.ts';
import type { ServiceFault, WorkloadProblem } from '../../records/kubernetes/workload-types.ts';
import { hasOwnFault } from './obstacles.ts';
import { callMapOf, isController, isRouter } from './routers.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { isFailing } from '../../records/used-ports.ts';

/** Callers that are being stopped together with their server have ended after this time. */
const unservedMs = 60_000;
const terminationMs = 3 * 60_000;
const rolloutMs = 10 * 60_000;

/** @param view the view of the cluster's own nodes */
export function callFindings(cluster: ReportedCluster, view: FinderView): FindingDraft[] {
  const { problems, serviceFaults, scope } = cluster;
  const isNotifying = notifiesAboutApplications(cluster);
  const failing = [...callMapOf(view).byService.values()].flatMap((calls) => [
    ...groupBy(calls.filter(isFailing), ({ caller }) => caller).values(),
  ]);
  return [
    ...failing.flatMap((calls) => unreachableFinding(calls, isNotifying, view)),
    ...serviceFaults.filter(({ type }) => type === 'no-server').map((fault) => unservedFinding(fault, view)),
    ...sharedNeedFindings(problems, view),
  ].map((finding) => ({ ...finding, id: `${finding.id}:${scope}` }));
}

export function notifiesAboutApplications(cluster: ReportedCluster): boolean {
  return cluster.isNotifying && cluster.notifiesAboutApplications;
}

/** @param calls the failing edges from one workload to one Service, on all machines */
function unreachableFinding(calls: readonly Call[], isNotifying: boolean, view: FinderView): FindingDraft | [] {
  const [first] = calls;
  if (first === undefined) return [];
  const { caller, target, port } = first;
  const [fault] = reportedService(view, target).faults;
  // A caller needs time to notice that its server has returned.
  if (fault === undefined && calls.every(({ awaitsServer }) => awaitsServer)) return [];
  // The pods of a caller that was scaled to zero or deleted may take minutes to end.
  const { stoppedAtMs = 0 } = reportedWorkload(view, caller);
  if (Date.parse(view.asOf.time) - stoppedAtMs < terminationMs) return [];
  const sinceMs = failingSinceMs(calls, view);
  const attempts = calls.every(({ isRefused }) => isRefused) ? 'are refused' : 'get no answer';
  const reason = fault?.isScaledToZero === true ? `it ${scaledToZero}` : fault?.reason;
  const others = callersOf(target, view, ({ state }) => state === 'working').filter((other) => other !== caller);
  const reporters = [...new Set(calls.map(({ node }) => view.nameOf(node)))].sort();
  const comparison = fault === undefined && others.length > 0 ? `${listOf(others)} can` : '';
  const detail = reason || `connections to port ${port} ${attempts}`;
  return {
    subject: { type: 'network', nodes: [], name: caller },
    about: pathTo(target),
    cause: 'service-unreachable',
    id: `service-unreachable:${caller}:${target}`,
    severity: 'critical',
    text: `${caller} cannot reach ${target}: ${detail}${comparison && `; ${comparison}`}`,
    statement: { subject: caller, ...unableTo(`reach ${target}`), detail, remark: comparison },
    since: new Date(sinceMs).toISOString(),
    evidence: { workload: caller, kubernetesService: target, port, reporters: listOf(reporters) },
    ...quietIf({ 'applications-only-shown': !isNotifying }),
    suspicion: isConfirmed(calls, fault, view) ? undefined : 'early',
  };
}

function isConfirmed(calls: readonly Call[], fault: ServiceFault | undefined, view: FinderView): boolean {
  // The rules for workloads decide how long a server may take to start.
  if (fault?.type === 'no-ready-pod') return fault.isOverdue;
  if (calls.some(({ state }) => state === 'failing')) return true;
  return fault !== undefined && Date.parse(view.asOf.time) - failingSinceMs(calls, view) >= unservedMs;
}

/**
 * A Service without a server harms nobody by itself, so the finding is listed only with a victim. The callers of a headless
 * Service cannot be seen to fail, so such a Service is also listed alone, as a note.
 */
function unservedFinding(fault: ServiceFault, view: FinderView): FindingDraft {
  const { name: service, reason, sinceMs, isScaledToZero: isStopped } = fault;
  const failed = callMapOf(view).byService.get(service)?.filter(isFailing) ?? [];
  const awaiting = awaitingCallersOf(service, view);
  const seen = callersOf(service, view, failed.length > 0 ? isFailing : ({ state }): boolean => state !== 'idle');
  const callers = [...new Set([...seen, ...awaiting])].sort();
  const isNote = awaiting.length > 0 && failed.length === 0 && Date.parse(view.asOf.time) - sinceMs >= unservedMs;
  const names = listOf(callers);
  const demand = callers.length === 0 ? '' : `, and ${names} still ${callers.length === 1 ? 'needs' : 'need'} it`;
  const isAboutCallers = !isStopped && callers.length > 0;
  const ofService = isStopped ? `${service} ${scaledToZero}${demand}` : reason;
  // The watchers may read a Service some time after its callers have begun to fail.
  const startMs = Math.min(sinceMs, failingSinceMs(failed, view), Date.parse(view.asOf.time));
  return {
    ...aboutService(service, 'service-unserved', startMs),
    ...(isNote && { suspicion: undefined, ...quietIf({ 'no-failed-call': true }) }),
    ...(isAboutCallers && { subject: { type: 'network', nodes: [], name: names } }),
    text: isAboutCallers ? `${names} cannot reach ${service}: ${reason}` : ofService,
    statement: statementOfUnserved(fault, callers),
    ...(isStopped && { evidence: { kubernetesService: service, unserved: 'scaled-to-zero' } }),
  };
}

function statementOfUnserved(fault: ServiceFault, callers: readonly string[]): Statement {
  const { name: service, reason, isScaledToZero } = fault;
  const names = listOf(callers);
  const isPlural = callers.length > 1;
  if (isScaledToZero) {
    const remark = names && `${names} still ${isPlural ? 'need' : 'needs'} it`;
    return { subject: service, ...happened(scaledToZero), remark, end: 'no longer fails its callers' };
  }
  if (names !== '') return { subject: names, ...unableTo(`reach ${service}`, isPlural), detail: reason };
  return { subject: service, ...unableTo('be reached'), detail: reason };
}

/**
 * Suspects a Service whose callers have all lost their readiness together, if no other Service explains that. Such a
 * server accepts connections and fails the requests, as after a change of its password.
 */
function sharedNeedFindings(problems: readonly WorkloadProblem[], view: FinderView): FindingDraft[] {
  const unready = new Map<string, number>();
  for (const { type, name, obstacle, sinceMs } of problems) {
    if (type !== 'outage' || obstacle !== 'readiness') continue;
    const { rolledOutAtMs = -Infinity } = reportedWorkload(view, name);
    if (sinceMs - rolledOutAtMs > rolloutMs) unready.set(name, sinceMs);
  }
  const { byCaller } = callMapOf(view);
  const callsOf = (caller: string): readonly Call[] => byCaller.get(caller) ?? [];
  const services = new Set([...unready.keys()].flatMap((caller) => callsOf(caller).map(({ target }) => target)));
  const suspects = [...services].flatMap((service) => {
    const callers = callersOf(service, view, ({ state, caller }) => state !== 'idle' || unready.has(caller));
    const startsMs = callers.map((caller) => unready.get(caller) ?? Number.NaN);
    const sinceMs = Math.min(...startsMs, Date.parse(view.asOf.time));
    const isTogether = callers.length >= 2 && Math.max(...startsMs) - sinceMs <= togetherMs.readinessProbes;
    const isExplained =
      callers.flatMap(callsOf).some(isFailing) ||
      reportedService(view, service).faults.some(({ type }) => type === 'no-ready-pod');
    return isTogether && !isExplained ? { service, callers: listOf(callers), sinceMs } : [];
  });
  return [...groupBy(suspects, ({ callers }) => callers).values()]
    .flatMap((alike) => (alike.length === 1 ? alike : []))
    .map(({ service, callers, sinceMs }) => ({
      ...aboutService(service, 'service-suspected', sinceMs),
      text: `${service} probably fails its callers: ${callers} are not ready, and all of them need it`,
      statement: {
        subject: service,
        present: 'probably fails its callers',
        past: 'probably failed its callers',
        detail: `${callers} are not ready, and all of them need it`,
        pastDetail: `${callers} were not ready`,
        end: 'has ready callers again',
      },
    }));
}

function aboutService(service: string, cause: string, sinceMs: number): Omit<FindingDraft, 'text'> {
  return {
    subject: { type: 'network', nodes: [], name: service },
    about: subjectId('service', '', service),
    cause,
    id: `${cause}:${service}`,
    severity: 'critical',
    since: new Date(sinceMs).toISOString(),
    evidence: { kubernetesService: service },
    suspicion: 'early',
  };
}

function awaitingCallersOf(service: string, view: FinderView): string[] {
  const awaited = reportedState(view).awaitedServices.filter((other) => other.service === service);
  return awaited.map(({ caller }) => caller).filter((caller) => !isRouter(caller, view));
}

function callersOf(service: string, view: FinderView, isWanted: (call: Call) => boolean): string[] {
  const calls = callMapOf(view).byService.get(service) ?? [];
  return [...new Set(calls.filter(isWanted).map(({ caller }) => caller))].sort();
}

function failingSinceMs(calls: readonly Call[], view: FinderView): number {
  return calls.reduce((first, { node, sinceMs }) => Math.min(first, view.localTime(node, sinceMs)), Infinity);
}

const pathPrefix = 'to the Service ';

function pathTo(service: string): SubjectId {
  return subjectId('path', '', pathPrefix + service);
}

export function callGraph(view: FinderView): GraphPart {
  const workloads = (): SubjectId[] => {
    const { byCaller, listeners } = callMapOf(view);
    // An ingress controller outlives each of its backends, and its entrances stand for its visitors.
    return [...new Set([...byCaller.keys(), ...listeners.keys()])]
      .filter((name) => !isController(name, view))
      .map((name) => subjectId('workload', '', name));
  };
  return {
    needsOf: ({ type, node, name }) => {
      if (node !== '') return [];
      if (type === 'workload') return needsOfCaller(name, view);
      if (type === 'service') return needsOfService(name, view);
      return type === 'path' && name.startsWith(pathPrefix) ? needsOfPath(name.slice(pathPrefix.length), view) : [];
    },
    subjects: () => [...callMapOf(view).byCaller.keys()].map((name) => subjectId('workload', '', name)),
    watchedSubjects: workloads,
  };
}

function needsOfCaller(workload: string, view: FinderView): Need[] {
  const { byCaller, listeners } = callMapOf(view);
  const { problems } = reportedWorkload(view, workload);
  const isOwnFault = problems.some(hasOwnFault);
  // A workload that is dead makes no calls, which does not mean that it has stopped needing its servers.
  const isDead = problems.some(({ type }) => type !== 'stuck-rollout');
  const awaited = (isRouter(workload, view) ? [] : reportedState(view).awaitedServices)
    .filter(({ caller }) => caller === workload)
    .map(({ service }) => service);
  const callsByService = new Map<string, readonly Call[]>([
    ...awaited.map((service) => [service, []] as const),
    ...groupBy(byCaller.get(workload) ?? [], ({ target }) => target),
  ]);
  const services = [...callsByService].flatMap(([service, calls]) => {
    const ports = [...new Set(calls.map(({ port }) => port))];
    const need: Need = { subject: subjectId('service', '', service), origin: 'learned', ports };
    if (isOwnFault || (!isDead && !awaited.includes(service) && calls.every(({ state }) => state === 'idle')))
      return { ...need, state: 'idle' as const };
    const failed = calls.filter(isFailing);
    if (failed.length === 0) return need;
    const failing: Need = { ...need, state: 'failing', failingSinceMs: failingSinceMs(failed, view) };
    return [failing, { ...failing, subject: pathTo(service) }];
  });
  const machines = (isOwnFault ? [] : (listeners.get(workload) ?? [])).map(({ node }) => ({
    subject: subjectId('machine', node),
    pool: 'machines',
  }));
  return [...services, ...machines];
}

function needsOfService(service: string, view: FinderView): Need[] {
  const { workloads } = reportedService(view, service);
  return (workloads.length > 0 ? workloads : [service]).map((workload) => ({
    subject: subjectId('workload', '', workload),
    ...(workloads.length > 1 && { pool: 'workloads' }),
  }));
}

function needsOfPath(service: string, view: FinderView): Need[] {
  const failed = callMapOf(view).byService.get(service)?.filter(isFailing) ?? [];
  const parts = [...new Set(failed.map(({ node }) => node))].flatMap((node) =>
    ['services', 'kube-proxy'].map((part): Need => ({
      subject: subjectId('cluster', node, part),
      origin: 'learned',
      isAssumed: true,
    })),
  );
  const failing = failed.length > 0 && { state: 'failing' as const, failingSinceMs: failingSinceMs(failed, view) };
  return [{ subject: subjectId('service', '', service), ...failing }, ...parts];
}
