/** Derives from systemd's properties why a unit has ended (org.freedesktop.systemd1(5), systemd.service(5)). */
import { formatMetric } from '@starling/contract';
import type { UnitProperties } from './systemd.js';

/** The value of `ExecMainCode` for a process that exited by itself. For other values, `ExecMainStatus` is a signal. */
const exitedCode = '1';
const sigterm = 15;

/**
 * Returns true if a unit counts as failed only because it did not obey a stop cleanly, as a JVM that exits with 143.
 * systemd has no property for the request. But after a request the unit stops being active before its process exits,
 * whereas a crash has the opposite order.
 */
export function wasStoppedOnRequest(unit: UnitProperties): boolean {
  const { Result = '', Type = '', RuntimeMaxUSec = 'infinity' } = unit;
  const status = Number(unit.ExecMainStatus);
  // Only a one-shot service fails by SIGTERM, and such a service is not active while it runs.
  if (Result === 'signal' && status === sigterm) return true;
  // systemd itself stops a unit after an OOM kill, for its watchdog, and at the end of its maximum run time.
  if (Result === 'timeout' ? RuntimeMaxUSec !== 'infinity' : !['exit-code', 'signal', 'core-dump'].includes(Result))
    return false;
  // A service of these types also stops being active when it announces its own end, or loses its name on D-Bus.
  if (/^(?:notify|dbus)/.test(Type) && Result !== 'timeout' && status !== 128 + sigterm) return false;
  const activeSince = Number(unit.ActiveEnterTimestampMonotonic);
  const hasStarted = activeSince > 0 && activeSince >= Number(unit.InactiveExitTimestampMonotonic);
  // A one-shot service that has become active can fail only in its stop command.
  return (
    hasStarted &&
    (Type === 'oneshot' || Number(unit.ExecMainExitTimestampMonotonic) > Number(unit.ActiveExitTimestampMonotonic))
  );
}

/** Returns when the unit last began to stop or ended, on the clock of `Host.monotonicMs`. */
export function endedAtMs({
  ActiveExitTimestampMonotonic = '0',
  InactiveEnterTimestampMonotonic = '0',
}: UnitProperties): number {
  return Math.max(Number(ActiveExitTimestampMonotonic), Number(InactiveEnterTimestampMonotonic)) / 1_000;
}

export function memoryLimitOf({ MemoryMax }: UnitProperties): number | null {
  // Old versions of systemd print "no limit" as 2^64 - 1.
  return Number(MemoryMax) < 2 ** 60 ? Number(MemoryMax) : null;
}

export function formatLimit(bytes: number): string {
  const { number, unit } = formatMetric(bytes, 'By', '');
  return `${number.replace(/\.0+$/, '')} ${unit}`;
}

/** Returns a phrase such as `result: exit-code, status 3`, or undefined if systemd states no result. */
export function describeResult(unit: UnitProperties): string | undefined {
  const { Result, ExecMainCode, ExecMainStatus = '0' } = unit;
  if (Result === undefined) return undefined;
  const limitBytes = memoryLimitOf(unit);
  if (Result === 'oom-kill' && limitBytes !== null) return `result: oom-kill, memory limit ${formatLimit(limitBytes)}`;
  if (ExecMainStatus === '0' || !['exit-code', 'signal', 'core-dump'].includes(Result)) return `result: ${Result}`;
  return `result: ${Result}, ${ExecMainCode === exitedCode ? 'status' : 'signal'} ${ExecMainStatus}`;
}
