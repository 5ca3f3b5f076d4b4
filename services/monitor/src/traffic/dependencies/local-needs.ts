/**
 * Gives the ports of a machine their possible needs: the local services of that machine (local-services.ts). Such an edge is
 * only assumed, so a local service explains a failed check only if a fault of that service began together with the failure.
 */
import type { NodeId } from '@starling/gossip/format';
import { decodeOwner, happened } from '@starling/monitor/api';
import { type Need, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { localServicesKind } from '../common/local-services-record.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { type PortState, servedPortsKind } from '../../records/served-ports.ts';
import { areUnusual, type ServiceReport, serviceReportsKind, unixPort } from '../common/service-reports.ts';

const exposedStates: readonly PortState[] = ['open', 'queued', 'unanswered'];

export function localNeedsOf({ record }: FinderView, node: NodeId, name: string): Need[] {
  const services = record(localServicesKind, node) ?? [];
  const served =
    services.length === 0 ? undefined : record(servedPortsKind, node)?.ports.find(({ port }) => String(port) === name);
  if (served === undefined || isContainerOwner(served.owner)) return [];
  const others = services.filter(({ ports }) => !ports.includes(served.port));
  // Most loopback ports are the end of a chain, so they get their possible needs only while the machine is examined.
  const isExamined = others.length === services.length && (record(serviceReportsKind, node)?.length ?? 0) > 0;
  if (served.state === 'loopback' ? !isExamined : !exposedStates.includes(served.state)) return [];
  return others.map(({ unit, ports: [port] }) => ({
    subject: port === undefined ? subjectId('unit', node, unit) : subjectId('port', node, String(port)),
    origin: 'learned',
    isAssumed: true,
    ports: [unixPort],
    ...(record(serviceReportsKind, node)?.some((report) => report.unit === unit && keepsClientsWaiting(report)) && {
      state: 'waiting' as const,
    }),
  }));
}

function keepsClientsWaiting({ state, unixClients }: ServiceReport): boolean {
  return state === 'frozen' || areUnusual(unixClients);
}

/** Returns true for a service that has only a Unix socket, as the application behind a web server has. */
export function isPortlessService({ record }: FinderView, node: NodeId, unit: string): boolean {
  return (
    record(localServicesKind, node)?.some((service) => service.unit === unit && service.ports.length === 0) === true
  );
}

export function hasPortlessService({ record }: FinderView, node: NodeId): boolean {
  return record(localServicesKind, node)?.some(({ ports }) => ports.length === 0) === true;
}

/** A container has its own sockets, so the programs of its host are not that container. */
export function isContainerOwner(owner: string): boolean {
  return decodeOwner(owner).isContainer;
}

/** Nobody knows who uses a local service, so its end can only explain other findings. */
export function endedLocalServices({ nodes, record, localTime, nameOf }: FinderView): FindingDraft[] {
  return nodes.flatMap(({ id, state }) =>
    (state === 'alive' ? (record(localServicesKind, id) ?? []) : [])
      .filter(({ endedAtMs }) => endedAtMs > 0)
      .map(({ unit, endedAtMs, wasStopped }): FindingDraft => ({
        subject: id,
        about: subjectId('unit', id, unit),
        cause: 'service-ended',
        id: `service-ended:${unit}`,
        severity: 'critical',
        text: `${serviceNameOf(unit)} ${wasStopped ? 'was stopped' : 'has ended'}`,
        statement: {
          subject: `${serviceNameOf(unit)} on ${nameOf(id)}`,
          ...happened(wasStopped ? 'was stopped' : 'ended'),
          end: 'no longer causes failures',
        },
        since: new Date(localTime(id, endedAtMs)).toISOString(),
        suspicion: 'early',
      })),
  );
}
