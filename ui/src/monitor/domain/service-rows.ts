/** Presents the node's list of services. */
import { printable } from '@starling/contract';
import { decodeUnit, type ServiceStatus } from '@starling/monitor/api';
import { parseSubject } from '@starling/monitor/ui';
import { formatQuantity, formatSince } from '../../domain/format.ts';

/** A service whose `now` includes its time. */
export type ServiceRow = Omit<ServiceStatus, 'time'>;

/** @param pageMsOf converts a time of the node to the page clock */
export function serviceRowOf(
  { time, ...service }: ServiceStatus,
  pageMsOf: (time: string) => number,
  nowMs: number,
): ServiceRow {
  const now = time === undefined ? service.now : `${service.now} ${formatSince(pageMsOf(time), nowMs)}`;
  return { ...service, name: printable(service.name), place: printable(service.place), now: printable(now) };
}

/** Returns true for a container or a unit of Starling itself that works, which the list hides at first. */
export function isOwnService({ id, tone }: ServiceRow): boolean {
  const subject = parseSubject(id);
  const { type, name } = decodeUnit(subject.name);
  const ownName = type === 'container' ? /^starling(?:\/|-admin-run-)/ : /^starling(?:-gateway)?\.service$/;
  return (
    subject.type === 'unit' && subject.node !== '' && ownName.test(name) && tone !== 'critical' && tone !== 'warning'
  );
}

/** Returns the value of `service` in the address of a row's page. */
export function pageOfRow({ id, check }: ServiceRow): string {
  return check?.name ?? id;
}

/** As in `docker stats` and `top`, 100 % is one CPU. */
export function cpuText(cores: number | null | undefined): string {
  return typeof cores === 'number' ? `${(100 * cores).toFixed(cores < 1 ? 1 : 0)} %` : '';
}

export function memoryText(bytes: number | null | undefined): string {
  return typeof bytes === 'number' ? formatQuantity(bytes, 'By', 'memory.usage') : '';
}
