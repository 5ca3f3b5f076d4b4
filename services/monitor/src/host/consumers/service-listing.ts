/** Answers `GET /v1/services` from the records of all hosts. */
import { containsName, printable } from '@starling/contract';
import type { HostServicesResponse } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { findNode } from '@starling/telemetry/records';
import { historyMinutes, servicesKind } from './services-record.ts';

const maxMachines = 100;

/** @throws ProblemError if no node has the wanted id or name */
export function listHostServices(
  view: FinderView,
  { node: wantedNode, name = '' }: { readonly node?: string; readonly name?: string },
): HostServicesResponse {
  const nodes = wantedNode === undefined ? view.nodes : [findNode(view.nodes, wantedNode)];
  const lists = nodes.flatMap(({ id }) => {
    const list = view.record(servicesKind, id);
    if (list === undefined) return [];
    const services = name === '' ? list.services : list.services.filter(({ unit }) => containsName(unit, name));
    // A full list may have left out the wanted service, so its machine stays in the answer.
    if (name !== '' && services.length + list.omitted === 0) return [];
    return { ...list, services, node: id, measuredMs: view.localTime(id, list.measuredMs) };
  });
  const newest = lists.sort((a, b) => b.measuredMs - a.measuredMs).slice(0, maxMachines);
  const machines = newest.map(({ node, measuredMs, omitted, services }) => ({
    node,
    measured: new Date(measuredMs).toISOString(),
    services: services.map((row) => ({
      unit: printable(row.unit),
      state: row.state,
      image: printable(row.image),
      restarts: row.restarts,
      cpuCores: row.cpu,
      memoryBytes: row.memoryBytes,
      stoppedSince: row.stoppedAtMs ? new Date(view.localTime(node, row.stoppedAtMs)).toISOString() : null,
      strip: stripOf(row.upMinutes ?? 0, row.downMinutes ?? 0),
    })),
    omitted,
  }));
  return { asOf: view.asOf, machines, omittedMachines: lists.length - machines.length };
}

function stripOf(upMinutes: number, downMinutes: number): string {
  return Array.from({ length: historyMinutes }, (_, index) => {
    const bit = historyMinutes - 1 - index;
    return ((upMinutes >> bit) & 1) + 2 * ((downMinutes >> bit) & 1);
  }).join('');
}
