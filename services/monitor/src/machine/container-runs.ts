/** Follows the latest run of a container through the events of its engine. */
import { type ContainerEnd, endingOfContainer } from './endings.ts';
import type { EngineEvent, ListedContainer } from './engine-api.ts';

/** Times are Unix times. */
export interface ContainerRun extends ContainerEnd {
  readonly id: string;
  readonly unit: string;
  readonly isOfCompose: boolean;
  /** The engine lists no ports for a container that has ended, so this is remembered. */
  readonly hasPorts: boolean;
  /** When the node saw the container start. */
  readonly startedMs?: number;
  /** From when on a container outside Compose counts as a service. Undefined if the container never does. */
  readonly serviceFromMs?: number;
  readonly exit: Exit | null;
  /** The latest crashes after which the container was started again, oldest first. */
  readonly crashes: readonly Exit[];
  /** When the kernel last killed a process of this run for lack of memory, or 0. */
  readonly oomAtMs: number;
  /** When the container last got a signal that usually stops a program. */
  readonly signalledAtMs?: number;
  /** How often the node has seen the container start again without a request. */
  readonly restarts?: number;
  /** Set by the events of Podman. */
  readonly isUnhealthy?: boolean;
}

export interface Exit {
  readonly atMs: number;
  readonly code: number;
  readonly isOutOfMemory: boolean;
}

/** SIGINT, SIGQUIT and SIGTERM. */
const stopSignals: readonly number[] = [2, 3, 15];
/** A program may outlive such a signal, as a JVM does that prints its threads. A slower stop ends with the event `stop`. */
const signalToExitMs = 120_000;
const maxCrashes = 16;
/** A container can outlive the kill of one of its processes, and the two events can arrive in either order. */
const oomToExitMs = 5_000;

/** A container that has run for this time is a service, with or without Compose. */
export const longRunMs = 600_000;
/** A container that can have clients is a service as soon as it has got past its start. */
const serverStartMs = 30_000;

/** Returns true if people expect the container to keep running, so that its crash is a fault. */
export function isServiceRun({ isOfCompose, serviceFromMs = Infinity, exit }: ContainerRun, nowMs: number): boolean {
  return isOfCompose || (exit?.atMs ?? nowMs) >= serviceFromMs;
}

/** Adds what only the engine's list says about a running container. */
export function runAsListed(run: ContainerRun, container: ListedContainer, nowMs: number): ContainerRun {
  const { hasPorts, hasRunLong, usesHostNetwork, isTransient, isOfCompose } = container;
  if (isTransient || isOfCompose) return { ...run, hasPorts };
  const startedMs = Math.min(run.startedMs ?? nowMs, hasRunLong ? nowMs - longRunMs : nowMs);
  const fromMs = startedMs + (hasPorts || usesHostNetwork ? serverStartMs : longRunMs);
  return { ...run, hasPorts, serviceFromMs: Math.min(run.serviceFromMs ?? Infinity, fromMs) };
}

/** A service stays a service when it is restarted, or soon replaced by a container of its name, as an updater does. */
function startedRun(known: ContainerRun | undefined, event: EngineEvent): ContainerRun {
  const run = { ...newRun(event), startedMs: event.atMs };
  if (known?.serviceFromMs === undefined || !isServiceRun(known, event.atMs)) return run;
  const isContinued = known.id === event.id || event.atMs - (known.exit?.atMs ?? event.atMs) < longRunMs;
  return isContinued ? { ...run, serviceFromMs: known.serviceFromMs } : run;
}

export function newRun({ id, unit, isOfCompose }: Pick<EngineEvent, 'id' | 'unit' | 'isOfCompose'>): ContainerRun {
  const flags = { hasPorts: false, wasAskedToStop: false, wasKilled: false, isRemoved: false };
  return { id, unit, isOfCompose, exit: null, crashes: [], oomAtMs: 0, ...flags };
}

/** @param known the latest run of the event's service, which may be a run of an earlier container */
// oxlint-disable-next-line complexity
export function runAfter(known: ContainerRun | undefined, event: EngineEvent): ContainerRun | undefined {
  const { action, atMs, exitCode, signal } = event;
  const isNextAttempt = event.isOfSwarm && action === 'start';
  if (known === undefined || (known.id !== event.id && !isNextAttempt))
    return action === 'start' ? startedRun(known, event) : known;
  const { exit, crashes, hasPorts, oomAtMs } = known;
  switch (action) {
    case 'start': {
      // A request, such as `docker restart` after a repair, ends a series of crashes.
      const hasCrashed = exit !== null && endingOfContainer(known) === 'by-itself' && !known.wasKilled;
      const restarts = (known.restarts ?? 0) + Number(exit !== null && !known.wasAskedToStop && !known.wasKilled);
      const series = hasCrashed ? [...crashes, exit].slice(-maxCrashes) : [];
      return { ...startedRun(known, event), hasPorts, crashes: series, ...(restarts > 0 && { restarts }) };
    }
    case 'kill':
      return {
        ...known,
        wasKilled: known.wasKilled || signal === 9,
        ...(stopSignals.includes(signal) && { signalledAtMs: atMs }),
      };
    case 'oom':
      return { ...known, oomAtMs: atMs, exit: exit && { ...exit, isOutOfMemory: true } };
    case 'die':
      return {
        ...known,
        exit: { atMs, code: exitCode, isOutOfMemory: atMs - oomAtMs <= oomToExitMs },
        wasAskedToStop: known.wasAskedToStop || atMs - (known.signalledAtMs ?? 0) <= signalToExitMs,
        mayHideStop: event.isOfPodman,
      };
    case 'health_status':
      return { ...known, isUnhealthy: event.isUnhealthy };
    case 'stop':
      return { ...known, wasAskedToStop: true };
    case 'destroy':
    case 'remove':
      return { ...known, isRemoved: true };
    default:
      return known;
  }
}
