/** Looks up the unit behind a subject of the graph, the servers that the unit uses, and the report about the unit. */
import { formatSpan, listOf } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type Subject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { applicationMapOf } from '../../records/kubernetes/pod-edges.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import {
  type Gap,
  hasUnknownWaits,
  healthyReport,
  type ServiceReport,
  serviceReportsKind,
  unixPort,
  type Wait,
} from '../common/service-reports.ts';
import { isContainerUnit, serviceNameOf, workloadUnitOf } from '../../machine/unit-names.ts';

type Records = Pick<FinderView, 'record'>;

/** A search of the graph ends after this many subjects. */
export const maxSubjects = 5_000;
const minStatedWaitMs = 2_000;

/** Returns true for an alerting finding that usually has a deeper cause, such as a failed check. */
export function isSymptom({ cause, about, isQuiet, suspicion }: Finding): boolean {
  const kind = kindOf(cause);
  return (kind.isSymptom ?? kind.isHarm ?? false) && about !== undefined && isQuiet !== true && suspicion === undefined;
}

/** Returns the unit behind a port or a unit. The name is empty if the unit is unknown, and undefined for other subjects. */
export function unitOf(id: SubjectId, graph: Graph): string | undefined {
  const { type, node, name } = parseSubject(id);
  if (type === 'unit') return name;
  if (type !== 'port' || node === '') return undefined;
  const [unit] = graph.unitsBehind(id);
  return unit === undefined ? '' : parseSubject(unit).name;
}

export function reportOf(id: SubjectId, graph: Graph, view: FinderView): ServiceReport | undefined {
  const { type, node, name } = parseSubject(id);
  if (type === 'workload') return reportOfWorkload(name, view);
  const unit = unitOf(id, graph);
  if (unit === undefined) return undefined;
  return view.record(serviceReportsKind, node)?.find((report) => report.unit === unit);
}

/** Returns the live nodes on whose machines a workload listens. */
export function machinesOf(workload: string, view: FinderView): string[] {
  const listeners = applicationMapOf(view).listeners.get(workload) ?? [];
  return listeners.flatMap(({ node }) => (nodeById(view.nodes, node)?.state === 'alive' ? node : []));
}

/** Joins the reports of the machines on which a workload has pods. The times of the result are by this node's clock. */
function reportOfWorkload(workload: string, view: FinderView): ServiceReport | undefined {
  const unit = workloadUnitOf(workload);
  const nodes = machinesOf(workload, view);
  const reports = nodes.flatMap((node) => {
    const report = view.record(serviceReportsKind, node)?.find((other) => other.unit === unit);
    const holds = report?.holds.map((wait) => ({ ...wait, sinceMs: view.localTime(node, wait.sinceMs) })) ?? [];
    return report === undefined ? [] : { ...report, holds, node };
  });
  if (reports.length === 0) return undefined;
  const silent = nodes.find((node) => !reports.some((report) => report.node === node));
  const gap: Gap | undefined =
    silent === undefined
      ? reports.flatMap(({ gaps = [] }) => gaps)[0]
      : { part: 'waits', reason: `no report from ${view.nameOf(silent)}` };
  return {
    ...healthyReport,
    unit,
    holds: reports.flatMap(({ holds }) => holds).sort((a, b) => a.sinceMs - b.sinceMs),
    calledPorts: [...new Set(reports.flatMap(({ calledPorts = [] }) => calledPorts))],
    ...(gap !== undefined && { gaps: [gap] }),
  };
}

/** Returns the requests that wait at a subject. A container or a pod may be reached at other ports than its own. */
export function holdAt(id: SubjectId, report: ServiceReport | undefined): Wait | undefined {
  const isAnyPort = parseSubject(id).type !== 'port' || isContainerUnit(report?.unit ?? '');
  return report?.holds.find(({ port }) => isAnyPort || port === portOf(id) || port === unixPort);
}

export function portOf(id: SubjectId): number {
  return Number(parseSubject(id).name);
}

/** Returns the server's ports of an edge. A possible need has `unixPort`, and the TCP port of its service, if any. */
export function portsOf({ subject, ports = [] }: Need): number[] {
  return ['port', 'endpoint'].includes(parseSubject(subject).type) ? [portOf(subject), ...ports] : [...ports];
}

/**
 * Returns the edges from a subject to the next services below it. A port and its unit are one service, and so are a
 * Kubernetes Service and its workload.
 */
export function edgesOf(id: SubjectId, graph: Graph): Need[] {
  const isUsed = ({ state, isGuess }: Need): boolean => state !== 'idle' && (isGuess !== true || state === 'waiting');
  const { type, node } = parseSubject(id);
  return graph
    .needsOf(id)
    .filter(isUsed)
    .flatMap((need) => {
      const needed = parseSubject(need.subject);
      const isOwnUnit = type === 'port' && needed.type === 'unit' && needed.node === node && need.ports === undefined;
      if (isOwnUnit) return edgesOf(needed.id, graph);
      if (needed.type === 'service' && type !== 'service')
        return edgesOf(needed.id, graph).map(({ subject }) => ({ ...need, subject }));
      return ['port', 'unit', 'endpoint', 'check', 'workload'].includes(needed.type) ? need : [];
    });
}

/** Returns the number of containers or workloads that use a container or a workload of a machine. */
export function countClients(node: string, unit: string, graph: Graph): number {
  if (isContainerUnit(unit)) return graph.clientsOf(subjectId('unit', node, unit)).length;
  const isServer = ({ type, name }: Subject): boolean => type === 'workload' && workloadUnitOf(name) === unit;
  return graph
    .watchedSubjects()
    .filter((id) => parseSubject(id).type === 'workload')
    .filter((id) => edgesOf(id, graph).some(({ subject }) => isServer(parseSubject(subject)))).length;
}

/** Returns the servers with a given port that a unit uses. The kernel may never have named the unit of short connections. */
export function serversAt(node: string, unit: string, port: number, graph: Graph): SubjectId[] {
  const serversOf = (client: string): SubjectId[] =>
    graph
      .needsOf(subjectId('unit', node, client))
      .map(({ subject }) => subject)
      .filter((id) => ['port', 'endpoint'].includes(parseSubject(id).type) && portOf(id) === port);
  const named = serversOf(unit);
  return named.length > 0 ? named : serversOf('');
}

/** Returns the servers behind one of the ports that a service calls (`calledPorts`). */
export function calledServers(id: SubjectId, port: number, graph: Graph): SubjectId[] {
  const servers = edgesOf(id, graph).flatMap((edge) => (portsOf(edge).includes(port) ? edge.subject : []));
  const unit = unitOf(id, graph);
  // Without `ss`, the edge of a call may have no name.
  return servers.length > 0 || unit === undefined || isContainerUnit(unit)
    ? servers
    : serversAt(parseSubject(id).node, unit, port, graph);
}

/** Returns the members' servers to which a service has lost all its lasting connections. */
export function lostServersOf(id: SubjectId, graph: Graph, view: FinderView): SubjectId[] {
  const { unit = '', lostPorts = [] } = reportOf(id, graph, view) ?? {};
  return lostPorts
    .flatMap((port) => serversAt(parseSubject(id).node, unit, port, graph))
    .filter((server) => parseSubject(server).type === 'port');
}

/** Returns a phrase such as `has no lasting connection to postgresql`, or '' if the service has lost none. */
export function describeLostServers(id: SubjectId, graph: Graph, view: FinderView): string {
  const names = new Set(lostServersOf(id, graph, view).map((server) => nameOfService(server, graph, view)));
  return names.size === 0 ? '' : `has no lasting connection to ${listOf([...names])}`;
}

/** Returns a port that a service calls, and whose server cannot say whether it keeps that service waiting. */
export function unseenPortOf(id: SubjectId, graph: Graph, view: FinderView): number | undefined {
  return reportOf(id, graph, view)?.calledPorts?.find((port) => {
    const reports = calledServers(id, port, graph).map((server) => reportOf(server, graph, view));
    return reports.length === 0 || reports.some((report) => report === undefined || hasUnknownWaits(report));
  });
}

/**
 * Returns ` (up to 77 s)`, or '' for a wait that has been timed only briefly. /proc/net has no times, so the
 * first sample measures every wait as about one second (lasting.ts).
 */
export function describeLongest(waitMs: number): string {
  return waitMs < minStatedWaitMs ? '' : ` (up to ${formatSpan(waitMs / 1_000)})`;
}

/** Returns the program behind a port, as its machine has published it, or the empty name. */
export function programAt(id: SubjectId, { record }: Records): string {
  const { type, node } = parseSubject(id);
  const ports = type === 'port' ? record(servedPortsKind, node)?.ports : undefined;
  return ports?.find(({ port }) => port === portOf(id))?.owner ?? '';
}

/** Returns the name by which people know a service, such as `postgresql`, or else its port. */
export function nameOfService(id: SubjectId, graph: Graph, records: Records): string {
  const { type, name } = parseSubject(id);
  if (type === 'endpoint') return `port ${name} outside the network`;
  const service = serviceNameOf(unitOf(id, graph) ?? name) || programAt(id, records);
  return service || (type === 'port' ? `port ${name}` : 'a program');
}
