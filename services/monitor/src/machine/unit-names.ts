/** Tells from its name what a systemd unit is for, and removes addresses from the name. */
import { decodeContainer, decodeUnit, withProgramFirst } from '@starling/monitor/api';
import { withoutAddresses } from '@starling/runtime/masking';

/**
 * - `command`: one command under `systemd-run`, a health check of Podman, or a scope such as a login session.
 * - `connection`: the instance that a socket with `Accept=yes` starts for one connection.
 * - `housekeeping`: a refresh of package lists or a wait for the network. These units fail on healthy machines.
 */
export type UnitPurpose = 'command' | 'connection' | 'housekeeping';

/** systemd names a connection's instance by a counter and both addresses, or by the client's process and user. */
const connectionInstance = /@\d+-(?:\d[\d_]*(?:-[\d_]+)+|.*:\d+|unknown)(?=\.service$)/;
const patterns: Readonly<Record<UnitPurpose, RegExp>> = {
  command: /^(?:run-(?:u?\d+|r[0-9a-f]{32}|p\d+-i\d+)|[0-9a-f]{64}(?:-[0-9a-f]+)?)\.\w+$|\.scope$/,
  connection: connectionInstance,
  housekeeping:
    /^(?:fwupd-refresh|apt-daily|apt-news|esm-cache|motd-news|update-notifier-download|dnf5?-makecache|.+-wait-online(?:@.*)?)\.service$/,
};

/** Returns undefined for an ordinary unit. */
export function purposeOf(unit: string): UnitPurpose | undefined {
  return (Object.keys(patterns) as UnitPurpose[]).find((purpose) => patterns[purpose].test(unit));
}

/** Returns the name under which other nodes may learn of a unit. All connections of a socket share one name. */
export function publicUnitName(unit: string): string {
  return withoutAddresses(unit.replace(connectionInstance, '@'));
}

/** A container is a unit of the graph too. Its name, such as `container shop/db`, cannot be the name of a systemd unit. */
export function isContainerUnit(unit: string): boolean {
  return decodeUnit(unit).type === 'container';
}

/** Records have 48 bytes for a unit. A longer name loses its middle, because services and replicas differ at the end. */
export function containerUnitOf(name: string): string {
  const plain = publicUnitName(name).replace(/[^\w./-]/g, '_');
  return `container ${plain.length <= 38 ? plain : `${plain.slice(0, 15)}~${plain.slice(-22)}`}`;
}

/** Returns the name under which a machine reports on its pods of a workload. The name has 48 bytes at most, like a unit. */
export function workloadUnitOf(workload: string): string {
  return `workload ${workload.length <= 39 ? workload : `${workload.slice(0, 16)}~${workload.slice(-22)}`}`;
}

export function isWorkloadUnit(unit: string): boolean {
  return decodeUnit(unit).type === 'workload';
}

/** Returns the name by which people know the service of a unit, such as `postgresql` or `shop/db`. */
export function serviceNameOf(unit: string): string {
  const { type, name } = decodeUnit(unit);
  if (type !== 'container') return unit.replace(/\.(?:service|socket)$/, '');
  return decodeContainer(unit)?.isUnnamed === true ? withProgramFirst(unit) : name;
}
