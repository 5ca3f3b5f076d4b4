/**
 * Remembers the services that have run, also across a boot, and compares them with the engine's list. A service is overdue if
 * it stays away while the rest of its Compose project runs, or if it has not returned after a reboot or a restart of the
 * engine. Removing its container, as `docker compose down` does, ends the expectation.
 */
import { groupBy } from '@starling/contract';
import type { ContainerAbsence } from '../../records/container-states.ts';
import { type ContainerRun, isServiceRun } from '../../machine/container-runs.ts';
import { endingOfContainer } from '../../machine/endings.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';

/** Times are Unix times. */
export interface ExpectedService {
  readonly unit: string;
  /** True if the container had a port when it last ran. */
  readonly isServer: boolean;
  /** False while the container has been seen to listen at no port, as a job does that has the image of a server. */
  readonly hasListened?: boolean;
  /** The latest time at which the present run can have begun. */
  readonly startedMs: number;
  /** Null while the service runs. */
  readonly absence: Absence | null;
}

interface Absence extends Pick<ContainerAbsence, 'trouble' | 'exitCode' | 'sinceMs'> {
  /** Only a start or a removal ends this state. A stop of the remaining services is no recovery. */
  readonly isOverdue: boolean;
  /** True while the absence is so new that a shutdown of the machine may be its reason. */
  readonly isRecent: boolean;
  /** Refines the trouble `not-returned`. The stored file has these two as separate fields. */
  readonly endedWithEngine?: boolean;
}

export interface EngineState {
  /** All containers. Null while the engine does not answer. */
  readonly listed: readonly ListedContainer[] | null;
  readonly runOf: (unit: string) => ContainerRun | undefined;
  /** The units that have a confirmed crash or a failed health check. */
  readonly faultyUnits: ReadonlySet<string>;
  /** Returns true if a program listens at a TCP port of the machine. */
  readonly isListening: (port: string) => boolean;
  /** Returns true if a program listens inside a running container, and null if that is unknown. */
  readonly hasListener: (unit: string) => boolean | null;
}

/** A backup may pause a database for a minute or two, and a deployment or a boot may take as long. */
const absenceGraceMs = 180_000;
/** The engine applies its restart policies as it starts, and a unit of systemd begins to start its project at once. */
const engineRestartGraceMs = 60_000;
/** During a deployment, the port of the old container may listen for a moment after that container has ended. */
const portReleaseMs = 5_000;
const shutdownMs = 120_000;
/** A removed service may get a new container, and a clean exit may turn out to be a stop, so both are remembered for a while. */
const forgetMs = 600_000;
/** A migration often has the image of its application, and so its ports. A clean exit after a shorter run is the end of a job. */
const minServerRunMs = 600_000;

export class ExpectedServices {
  readonly #stopGraceMs: number;
  readonly #services: Map<string, ExpectedService>;
  /** Since when each absent service should have been running. */
  #dueSinceMs = new Map<string, number>();
  #absences: ContainerAbsence[];
  /** The published ports of each service's last run. The engine lists no ports for a container that has not started. */
  readonly #ports = new Map<string, readonly string[]>();

  /** @param stopGraceMs how long a service may stay away after a requested stop */
  constructor(saved: readonly ExpectedService[], stopGraceMs: number) {
    this.#stopGraceMs = stopGraceMs;
    this.#services = new Map(saved.map((service) => [service.unit, service]));
    this.#absences = saved.flatMap(
      (service) => (service.absence?.isOverdue === true && absenceOf(service, '', 0)) || [],
    );
  }

  get saved(): ExpectedService[] {
    return [...this.#services.values()];
  }

  /** Returns true while a new container has not started, and it is too early to say whether its port is taken. */
  awaitsPortRelease(nowMs: number): boolean {
    return this.saved.some(
      ({ absence }) => absence?.trouble === 'unstarted' && nowMs - absence.sinceMs < portReleaseMs,
    );
  }

  /** Returns the overdue services, and the absent services that may explain or belong to another finding. */
  // oxlint-disable-next-line complexity
  update(engine: EngineState, nowMs: number): readonly ContainerAbsence[] {
    const dueBefore = this.#dueSinceMs;
    this.#dueSinceMs = new Map();
    if (engine.listed === null) return this.#absences;
    const containers = currentContainers(engine.listed.filter((listed) => this.#isExpected(listed, engine, nowMs)));
    const ofCompose = [...containers.values()].filter(({ isOfCompose }) => isOfCompose);
    const projects = groupBy(ofCompose, ({ project }) => project);
    for (const container of containers.values()) {
      const { unit, state, hasPorts: isServer, hasRunLong, publishedPorts } = container;
      if (state === 'running') this.#ports.set(unit, publishedPorts);
      const known = this.#services.get(unit);
      const seenMs = known?.absence === null || known?.absence.trouble === 'paused' ? known.startedMs : nowMs;
      const startedMs = hasRunLong ? Math.min(seenMs, nowMs - minServerRunMs) : seenMs;
      if (state === 'running') {
        const hasListened = hasEverListened(container, known, engine);
        const service = { unit, isServer, startedMs, absence: null };
        this.#services.set(unit, hasListened === undefined ? service : { ...service, hasListened });
      } else if (state === 'paused' && known === undefined)
        this.#services.set(unit, { unit, isServer, startedMs, absence: null });
    }
    for (const unit of this.#ports.keys()) if (!this.#services.has(unit)) this.#ports.delete(unit);
    this.#absences = [];
    for (const service of this.saved) {
      const { unit } = service;
      const container = containers.get(unit);
      if (container?.state === 'running') continue;
      const project = container?.isOfCompose === true ? projects.get(container.project) : undefined;
      const siblings = (project ?? []).filter((other) => other !== container);
      const absence = nextAbsence(service, container, engine.runOf(unit), nowMs);
      if (container === undefined || isFinished(service, absence, siblings)) {
        if (nowMs - absence.sinceMs > forgetMs) this.#services.delete(unit);
        else this.#services.set(unit, { ...service, absence: { ...absence, isOverdue: false, isRecent: false } });
        continue;
      }
      // The loop of a restarting container has its own finding.
      const isListed = container.state !== 'restarting';
      if (isListed && isDue(absence, siblings)) this.#dueSinceMs.set(unit, dueBefore.get(unit) ?? nowMs);
      const graceMs = absence.trouble === 'stopped' ? this.#stopGraceMs : graceMsOf(absence, siblings);
      const isFaulty = engine.faultyUnits.has(unit);
      const isLate = nowMs - (this.#dueSinceMs.get(unit) ?? Infinity) >= graceMs;
      const isOverdue = isListed && (absence.isOverdue || isLate || isFaulty);
      const updated = { ...service, absence: { ...absence, isOverdue } };
      this.#services.set(unit, updated);
      const obstacle = siblings.find((other) => engine.faultyUnits.has(other.unit));
      const blockedBy = absence.trouble === 'unstarted' ? (obstacle?.unit ?? '') : '';
      const needsPorts = absence.trouble === 'unstarted' && nowMs - absence.sinceMs >= portReleaseMs;
      const takenPort = needsPorts ? Number(this.#ports.get(unit)?.find(engine.isListening) ?? 0) : 0;
      const mayBeCause =
        blockedBy !== '' || takenPort > 0 || absence.trouble === 'paused' || absence.endedWithEngine === true;
      if (isListed && !isFaulty && (isOverdue || mayBeCause))
        this.#absences.push(...(absenceOf(updated, blockedBy, takenPort) ?? []));
    }
    return this.#absences;
  }

  #isExpected(container: ListedContainer, engine: EngineState, nowMs: number): boolean {
    const { unit, isOfCompose, isTransient, startsOnDemand } = container;
    if (startsOnDemand) return false;
    const run = engine.runOf(unit);
    return (
      isOfCompose || (!isTransient && (this.#services.has(unit) || (run !== undefined && isServiceRun(run, nowMs))))
    );
  }
}

/** Returns undefined if the sockets of a container are unknown, or do not matter because the container has no ports. */
function hasEverListened(
  { unit, hasPorts, publishedPorts }: ListedContainer,
  known: ExpectedService | undefined,
  engine: EngineState,
): boolean | undefined {
  if (!hasPorts) return undefined;
  if (known?.hasListened === true || publishedPorts.length > 0) return true;
  return engine.hasListener(unit) ?? known?.hasListened;
}

/** Expects the services that ran until the machine shut down. The engine stops them shortly before the node ends. */
export function afterBoot(saved: readonly ExpectedService[], nowMs: number): ExpectedService[] {
  const absence = { trouble: 'not-returned', exitCode: 0, sinceMs: nowMs, isOverdue: false, isRecent: true } as const;
  return saved.map((service) =>
    service.absence === null || (service.absence.isRecent && !service.absence.isOverdue)
      ? { ...service, absence }
      : service,
  );
}

function absenceOf(
  { unit, isServer, absence }: ExpectedService,
  blockedBy: string,
  takenPort: number,
): [ContainerAbsence] | null {
  if (absence === null) return null;
  const { exitCode, sinceMs, isOverdue: isConfirmed } = absence;
  const trouble =
    absence.trouble === 'not-returned' && absence.endedWithEngine === true ? 'ended-with-engine' : absence.trouble;
  return [{ unit, trouble, exitCode, isServer, isConfirmed, sinceMs, blockedBy, takenPort }];
}

/** During a deployment, a service has an old and a new container. The container that is most alive stands for the service. */
function currentContainers(listed: readonly ListedContainer[]): Map<string, ListedContainer> {
  const rankOf = ({ state }: ListedContainer): number => ['created', 'restarting', 'paused', 'running'].indexOf(state);
  const sorted = [...listed].sort((a, b) => rankOf(a) - rankOf(b));
  return new Map(sorted.map((container) => [container.unit, container]));
}

function nextAbsence(
  { absence: before }: ExpectedService,
  container: ListedContainer | undefined,
  run: ContainerRun | undefined,
  nowMs: number,
): Absence {
  const ownRun = run?.id === container?.id ? run : undefined;
  const sinceMs = before?.sinceMs ?? ownRun?.exit?.atMs ?? nowMs;
  return {
    trouble: troubleOf(container, ownRun, before),
    exitCode: (container?.exitCode ?? 0) & 0xff,
    sinceMs,
    isOverdue: before?.isOverdue ?? false,
    isRecent: nowMs - sinceMs < shutdownMs,
    ...((ownRun ?? before)?.endedWithEngine === true && { endedWithEngine: true }),
  };
}

function troubleOf(
  container: ListedContainer | undefined,
  run: ContainerRun | undefined,
  before: Absence | null,
): Absence['trouble'] {
  if (container === undefined) return 'stopped';
  if (container.state === 'paused') return 'paused';
  if (container.state === 'created') return 'unstarted';
  // The node has seen no run since the boot, so the engine's list has nothing new to say.
  if (run === undefined) return before?.trouble ?? 'exited';
  if (run.endedWithEngine === true) return 'not-returned';
  return endingOfContainer(run) === 'on-request' ? 'stopped' : 'exited';
}

/** A project that has begun to start after a restart of the engine gets as much time as after a boot. */
function graceMsOf({ endedWithEngine }: Absence, siblings: readonly ListedContainer[]): number {
  const isLeftDown = endedWithEngine === true && siblings.every(({ state }) => state !== 'running');
  return isLeftDown ? engineRestartGraceMs : absenceGraceMs;
}

function isFinished(service: ExpectedService, absence: Absence, siblings: readonly ListedContainer[]): boolean {
  if (absence.trouble !== 'exited' || absence.exitCode !== 0) return false;
  const isJob = siblings.some(({ awaitedJobs }) => awaitedJobs.includes(service.unit));
  const hasServed = service.isServer && service.hasListened !== false;
  return isJob || !hasServed || absence.sinceMs - service.startedMs < minServerRunMs;
}

/** Compose starts a service only after its migration has ended and its database is healthy, however long that takes. */
function isDue({ trouble }: Absence, siblings: readonly ListedContainer[]): boolean {
  const running = siblings.filter(({ state }) => state === 'running');
  const isAwaited = ({ unit, isStarting }: ListedContainer): boolean =>
    isStarting || siblings.some(({ awaitedJobs }) => awaitedJobs.includes(unit));
  return trouble === 'not-returned' || (running.length > 0 && !(trouble === 'unstarted' && running.some(isAwaited)));
}
