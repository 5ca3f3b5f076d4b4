/**
 * Decides whether a service ended on request or by itself. Every rule that needs this answer reads it from here, or from
 * the fact `ended` of a finding. The sources for units are org.freedesktop.systemd1(5) and systemd.service(5).
 */
import type { UnitProperties } from './systemd.ts';

/** The index of a value is its number on the wire. */
export const endings = ['on-request', 'by-itself'] as const;

export type Ending = (typeof endings)[number];

/** What the engine has reported about the latest run of a container. */
export interface ContainerEnd {
  /** Null while the container runs. */
  readonly exit: { readonly code: number } | null;
  /** True if the engine has sent a signal that asks for a clean end, or has reported a stop. */
  readonly wasAskedToStop: boolean;
  /** True if the engine has sent SIGKILL. */
  readonly wasKilled: boolean;
  readonly isRemoved: boolean;
  /** True if the engine does not report every request, so that an end by SIGTERM or SIGKILL may be a stop. */
  readonly mayHideStop?: boolean;
  /** True if the engine has ended the container because the engine itself shut down. */
  readonly endedWithEngine?: boolean;
}

const sigterm = 15;
/** systemd counts SIGHUP, SIGINT, SIGPIPE and SIGTERM as success, and the unit of a JVM often counts 143 too. */
const cleanStatuses: readonly number[] = [0, 1, 2, 13, sigterm, 128 + sigterm];

/**
 * Returns how a unit ended. Returns undefined for a unit that runs or starts, and for a program that has exited cleanly
 * without a request to systemd: a person may have told the program itself to stop, as with `redis-cli shutdown`.
 */
export function endingOfUnit(unit: UnitProperties): Ending | undefined {
  const { ActiveState, SubState = '', Result = 'success', Job = '' } = unit;
  if (SubState.startsWith('auto-restart')) return 'by-itself';
  if (ActiveState === 'failed') return hasFailedInRequestedStop(unit) ? 'on-request' : 'by-itself';
  if (ActiveState === 'deactivating')
    return Result === 'success' && !['', '0'].includes(Job) ? 'on-request' : undefined;
  if (ActiveState !== 'inactive') return undefined;
  const hasExitedCleanly = Result === 'success' && cleanStatuses.includes(Number(unit.ExecMainStatus));
  return hasExitedCleanly && hasExitedWhileActive(unit) ? undefined : 'on-request';
}

/**
 * Returns how a container ended. As for a unit, the result is undefined while the container runs and after a clean exit without
 * a request. `docker kill` counts as a crash, like `systemctl kill`, unless a removal follows, as in `docker rm --force`.
 * A stop by the engine's own shutdown is neither a request nor a crash.
 */
export function endingOfContainer(run: ContainerEnd): Ending | undefined {
  if (run.exit === null || run.endedWithEngine === true) return undefined;
  if (run.wasAskedToStop || (run.wasKilled && run.isRemoved)) return 'on-request';
  const mayBeStop = run.mayHideStop === true && [128 + sigterm, 128 + 9].includes(run.exit.code);
  return run.exit.code === 0 || mayBeStop ? undefined : 'by-itself';
}

/** Returns true if a unit counts as failed only because it did not obey a stop cleanly, as a JVM that exits with 143. */
function hasFailedInRequestedStop(unit: UnitProperties): boolean {
  const { Result = '', Type = '', RuntimeMaxUSec = 'infinity' } = unit;
  const status = Number(unit.ExecMainStatus);
  // Only a one-shot service fails by SIGTERM, and such a service is not active while it runs.
  if (Result === 'signal' && status === sigterm) return true;
  // systemd itself stops a unit after an OOM kill, for its watchdog, and at the end of its maximum run time.
  if (Result === 'timeout' ? RuntimeMaxUSec !== 'infinity' : !['exit-code', 'signal', 'core-dump'].includes(Result))
    return false;
  // A service of these types also stops being active when it announces its own end, or loses its name on D-Bus.
  const mayHaveAnnouncedEnd = /^(?:notify|dbus)/.test(Type) && Result !== 'timeout' && status !== 128 + sigterm;
  if (mayHaveAnnouncedEnd && !hasRunStopCommand(unit)) return false;
  const activeSince = Number(unit.ActiveEnterTimestampMonotonic);
  const hasStarted = activeSince > 0 && activeSince >= Number(unit.InactiveExitTimestampMonotonic);
  // A one-shot service that has become active can fail only in its stop command.
  return (
    hasStarted &&
    (Type === 'oneshot' || Number(unit.ExecMainExitTimestampMonotonic) > Number(unit.ActiveExitTimestampMonotonic))
  );
}

/**
 * systemd has no property for a request. But after a request the unit stops being active before its process exits, whereas
 * a process that ends by itself causes the opposite order. The process of a one-shot service always exits first.
 */
function hasExitedWhileActive(unit: UnitProperties): boolean {
  const exitedAt = Number(unit.ExecMainExitTimestampMonotonic);
  return unit.Type !== 'oneshot' && exitedAt > 0 && exitedAt <= Number(unit.ActiveExitTimestampMonotonic);
}

/**
 * systemd skips the stop command of a service that fails by itself, so a process id of that command proves a request.
 * `systemctl daemon-reload` clears the id. Podman does not announce an end, so its units need no such proof.
 */
function hasRunStopCommand({ ExecStop = '' }: UnitProperties): boolean {
  return / ; pid=[1-9]\d* ; code=|^\{ path=\S*\/podman ;/.test(ExecStop);
}
