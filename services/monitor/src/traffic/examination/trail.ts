/** Adds to the leading finding of an incident what each service below its symptom has reported. */
import { formatCount, listOf, printable } from '@starling/contract';
import type { ExaminedService, Finding } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import {
  areUnusual,
  hasSignOfFault,
  reportLimits,
  type ServiceReport,
  serviceReportsKind,
  unixPort,
  type Wait,
} from '../common/service-reports.ts';
import { withLogOrigin } from './log-origin.ts';
import { describeErrors } from './log-report.ts';
import {
  calledServers,
  describeLongest,
  describeLostServers,
  edgesOf,
  holdAt,
  isSymptom,
  machinesOf,
  nameOfService,
  portOf,
  reportOf,
  unitOf,
  unseenPortOf,
} from './services.ts';

const maxServices = 24;
const maxIncidents = 64;
/** The trails from this many symptoms of an incident are compared. */
const maxStarts = 8;

export function withTrails(findings: readonly Finding[], network: FinderView, graph?: Graph): readonly Finding[] {
  if (graph === undefined || findings.length === 0) return findings;
  // The last report of a lost machine says nothing about the present.
  const absent = new Set(network.nodes.flatMap(({ id, state }) => (state === 'alive' ? [] : id)));
  const view: FinderView = {
    ...network,
    record: (kind, id) => (absent.has(id) ? undefined : network.record(kind, id)),
  };
  if (!view.nodes.some(({ id }) => view.record(serviceReportsKind, id)?.length)) return findings;
  const rankOf = ({ cause }: Finding): number => Number(kindOf(cause).isHarm === true);
  const symptoms = new Map<string, Finding[]>();
  for (const symptom of findings.filter(isSymptom).sort((a, b) => rankOf(b) - rankOf(a))) {
    const key = symptom.causeKey ?? symptom.key;
    const known = symptoms.get(key) ?? [];
    // The trail starts at harm if the incident has any.
    if (known.length < maxStarts && rankOf(known[0] ?? symptom) === rankOf(symptom))
      symptoms.set(key, [...known, symptom]);
  }
  let left = maxIncidents;
  return findings.map((finding) => {
    const { key, about, causeKey } = finding;
    if (causeKey !== undefined || about === undefined) return finding;
    const ownStart = reportOf(about, graph, view)?.state === 'ended' ? [about] : [];
    const starts = symptoms.get(key)?.map((symptom) => symptom.about ?? '') ?? ownStart;
    if (starts.length === 0 || left-- <= 0) return finding;
    // The longest trail begins at the service that visitors use.
    const [examined = []] = starts
      .map((start) => trailOf(start, about, graph, view))
      .sort((a, b) => b.length - a.length);
    return examined.length === 0 || finding.examined !== undefined
      ? finding
      : withLogOrigin({ ...finding, examined }, graph, view);
  });
}

/** Returns the examined services below a symptom. The path to the cause comes first, in its order. */
function trailOf(symptom: SubjectId, cause: SubjectId, graph: Graph, view: FinderView): ExaminedService[] {
  const parents = new Map<SubjectId, SubjectId | undefined>([[symptom, undefined]]);
  for (const id of parents.keys())
    for (const { subject } of parents.size < 4 * maxServices ? edgesOf(id, graph) : [])
      if (!parents.has(subject)) parents.set(subject, id);
  const { type, node, name } = parseSubject(cause);
  const isCause = (id: SubjectId): boolean =>
    id === cause || (type === 'unit' && parseSubject(id).node === node && unitOf(id, graph) === name);
  const end = [...parents.keys()].find(isCause);
  const path: SubjectId[] = [];
  for (let id = end; id !== undefined; id = parents.get(id)) path.unshift(id);
  if (mayBypassApplication(path, graph)) path.splice(0, path.length - 1);
  const ids = [...new Set([...path, ...troubledNeighbours([...parents.keys()], graph, view), ...parents.keys()])];
  const reports = new Map(ids.map((id) => [id, reportOf(id, graph, view)]));
  const isWorkload = (id: SubjectId): boolean => parseSubject(id).type === 'workload';
  // Only the waits of pods are examined here, which says nothing about the other faults of a workload.
  const hasWaitingPods = ids.some((id) => isWorkload(id) && holdAt(id, reports.get(id)) !== undefined);
  const hasReports = ids.some((id) => reports.get(id) !== undefined && (hasWaitingPods || !isWorkload(id)));
  const hasEnded = end !== undefined && reports.get(end)?.state === 'ended';
  // A known cause is announced before the examination has reported, and needs no list of the reports that are still due.
  const isLeftOut = (id: SubjectId): boolean =>
    reports.get(id) === undefined &&
    (id === end || hasEnded || (end !== undefined && end !== symptom && isReportDue(id, view)));
  if (path.some((id) => id !== end && unitOf(id, graph) !== undefined && isLeftOut(id)))
    path.splice(0, path.length - 1);
  // oxlint-disable-next-line complexity
  const services = (hasReports ? ids : []).flatMap((id): ExaminedService | [] => {
    const report = reports.get(id);
    const { type, node } = parseSubject(id);
    const isService = isWorkload(id) ? hasWaitingPods : node !== '' && ['port', 'unit'].includes(type);
    // The finding about a lost machine already says that its services cannot be examined.
    const isLost =
      node !== '' &&
      nodeById(view.nodes, node)?.state !== 'alive' &&
      ['machine', 'zone'].includes(parseSubject(cause).type);
    if (!isService || isLost || isLeftOut(id)) return [];
    const gaps = describeGaps(id, report, graph, view).map(printable);
    if (gaps.length === 0 && mayHideLongRequest(id, ids, graph, view))
      gaps.push('waits: a long request would not show');
    return {
      about: printable(id),
      service: printable(nameOfService(id, graph, view)),
      machine:
        listOf((isWorkload(id) ? machinesOf(parseSubject(id).name, view) : [node]).map(view.nameOf)) || 'no machine',
      role: id === end ? 'cause' : path.includes(id) ? 'path' : 'other',
      signs: report === undefined ? [] : describeSigns(id, report, graph, view).map(printable),
      lines: report?.errors.map(({ text }) => printable(text)) ?? [],
      hasLog: report?.hasLog ?? false,
      ...(gaps.length > 0 && { gaps }),
    };
  });
  return services.slice(0, maxServices);
}

/** Returns the services that show a sign of a fault on the machines of a trail, although the graph does not lead to them. */
function troubledNeighbours(trail: readonly SubjectId[], graph: Graph, view: FinderView): SubjectId[] {
  const known = new Set(trail.map((id) => subjectId('unit', parseSubject(id).node, unitOf(id, graph))));
  const nodes = new Set(trail.flatMap((id) => (unitOf(id, graph) === undefined ? [] : parseSubject(id).node)));
  return [...nodes]
    .flatMap((node) =>
      (view.record(serviceReportsKind, node) ?? [])
        .filter((report) => report.unit !== '' && report.state !== 'ended' && hasSignOfFault(report))
        .map(({ unit }) => subjectId('unit', node, unit)),
    )
    .filter((id) => !known.has(id));
}

/**
 * Returns true if a service that keeps its clients waiting has an open connection to a server whose waits only the kernel's
 * ping-pong bit can show. That bit misses a request of more than one segment, so it cannot clear the server.
 */
function mayHideLongRequest(server: SubjectId, trail: readonly SubjectId[], graph: Graph, view: FinderView): boolean {
  const report = reportOf(server, graph, view);
  if (report === undefined || hasSignOfFault(report)) return false;
  return trail.some((client) => {
    const ofClient = reportOf(client, graph, view);
    const ports = holdAt(client, ofClient) === undefined ? [] : (ofClient?.calledPorts ?? []);
    return ports.some((port) => calledServers(client, port, graph).includes(server));
  });
}

/**
 * Returns true if a path leads along a possible need to a port, although a service that has only a Unix socket may lie in
 * between, as PHP does between nginx and MariaDB.
 */
function mayBypassApplication(path: readonly SubjectId[], graph: Graph): boolean {
  return path.some((id, index) => {
    const possible = edgesOf(id, graph).filter(
      ({ isAssumed, ports }) => isAssumed === true && ports?.includes(unixPort),
    );
    const typesOf = (needs: readonly Need[]): string[] => needs.map(({ subject }) => parseSubject(subject).type);
    const taken = possible.filter(({ subject }) => subject === path[index + 1]);
    return typesOf(taken).includes('port') && typesOf(possible).includes('unit');
  });
}

/** Returns true if the node of a service is alive, and has room for another report. */
function isReportDue(id: SubjectId, view: FinderView): boolean {
  const { node } = parseSubject(id);
  const count = view.record(serviceReportsKind, node)?.length ?? 0;
  return nodeById(view.nodes, node)?.state === 'alive' && count < reportLimits.services;
}

function describeGaps(id: SubjectId, report: ServiceReport | undefined, graph: Graph, view: FinderView): string[] {
  if (report === undefined) {
    const isFull = view.record(serviceReportsKind, parseSubject(id).node)?.length === reportLimits.services;
    if (isFull) return [`a node examines at most ${reportLimits.services} services`];
    return [isReportDue(id, view) ? 'its machine has not reported yet' : 'no report from the machine'];
  }
  const hasNoServer = ({ port }: Wait): boolean => calledServers(id, port, graph).length === 0;
  const port =
    report.waits.find(hasNoServer)?.port ??
    (holdAt(id, report) === undefined ? undefined : unseenPortOf(id, graph, view));
  const neighbours = view.record(serviceReportsKind, parseSubject(id).node) ?? [];
  const mayHold =
    port === undefined &&
    report.unixClients === 'usual' &&
    report.holds.length === 0 &&
    neighbours.some(({ holds }) => holds.length > 0);
  return [
    ...(mayHold ? ['waits: a Unix socket does not show whether its clients wait'] : []),
    ...(report.gaps ?? []).map(({ part, reason }) => `${part}: ${reason}`),
    ...(port === undefined ? [] : [`waits: the server that it calls at port ${port} is not visible`]),
  ];
}

function describeSigns(id: SubjectId, report: ServiceReport, graph: Graph, view: FinderView): string[] {
  const { state, errors } = report;
  if (state !== 'running') return [state === 'frozen' ? 'is frozen' : 'does not run'];
  return [
    ...describeWaits(id, report, graph, view).map(({ words, figures }) => words + figures),
    ...errors.slice(0, 1).map(({ perMinute }) => `${describeErrors(report)} (${formatCount(perMinute)} a minute)`),
  ];
}

/** Returns the signs that requests wait in a running service, such as `waits for postgresql` with ` (up to 77 s)`. */
export function describeWaits(
  id: SubjectId,
  report: ServiceReport,
  graph: Graph,
  view: FinderView,
): { readonly words: string; readonly figures: string }[] {
  const { waits, holds } = report;
  const sign = (words: string, longestMs = 0): { words: string; figures: string } => ({
    words,
    figures: describeLongest(longestMs),
  });
  const serverAt = (port: number): string => {
    const edge = edgesOf(id, graph).find(({ subject }) => portOf(subject) === port);
    return edge === undefined ? `port ${port}` : nameOfService(edge.subject, graph, view);
  };
  const served = view.record(servedPortsKind, parseSubject(id).node)?.ports.find(({ port }) => port === portOf(id));
  const hold = holdAt(id, report);
  const isSuspect = areUnusual(report.unixClients) && hold === undefined;
  const lostServers = describeLostServers(id, graph, view);
  const isSilent = holds.length === 0 && (served?.state === 'unanswered' || served?.state === 'queued');
  return [
    ...(isSilent ? [sign('does not take up its requests')] : []),
    ...waits.map(({ port, longestMs }) => sign(`waits for ${serverAt(port)}`, longestMs)),
    ...(hold === undefined ? [] : [sign('keeps its clients waiting', hold.longestMs)]),
    ...(lostServers === '' ? [] : [sign(lostServers)]),
    ...(isSuspect ? [sign('has unusually many clients at its Unix socket')] : []),
  ];
}
