/** Lists the containers and the systemd services of this machine for its page. */
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { ContainerRun } from '../../machine/container-runs.ts';
import { endingOfContainer } from '../../machine/endings.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import type { Units } from '../../machine/systemd.ts';
import { isContainerUnit, publicUnitName, purposeOf } from '../../machine/unit-names.ts';
import type { RunHistory } from './run-history.ts';
import type { ServiceUsage } from './scanner.ts';
import { maxServiceRows, type ServiceRow, servicesKind } from './services-record.ts';

export interface ServiceSources {
  /** The usage of the running services, by name. */
  readonly usage: ReadonlyMap<string, ServiceUsage>;
  readonly containers: readonly ListedContainer[];
  readonly runOf: (unit: string) => ContainerRun | undefined;
  /** What systemd says about the running and the failed services. */
  readonly units: Units;
}

const unmeasured = { cpu: null, memoryBytes: null } as const;

/** Services in trouble come first, and then the containers, so that a full record drops the least interesting rows. */
// oxlint-disable-next-line complexity
export function serviceRows({ usage, containers, runOf, units }: ServiceSources): ServiceRow[] {
  const rows = new Map<string, ServiceRow>();
  for (const [unit, used] of usage)
    if (isContainerUnit(unit) || isService(unit))
      rows.set(unit, { unit, state: 'running', image: '', restarts: null, ...used });
  for (const [name, { ActiveState, SubState = '', NRestarts, LoadState }] of units) {
    const unit = publicUnitName(name);
    const state = SubState.startsWith('auto-restart') ? 'restarting' : ActiveState === 'failed' ? 'failed' : 'running';
    if (!isService(name) || LoadState === 'not-found' || (state === 'running' && !rows.has(unit))) continue;
    const restarts = NRestarts === undefined ? null : Number(NRestarts);
    rows.set(unit, { unit, state, image: '', restarts, ...(usage.get(unit) ?? unmeasured) });
  }
  // The engine lists the newest container first, and a running container stands for its service.
  const oldestFirst = [...containers].reverse().sort((a, b) => Number(a.isRunning) - Number(b.isRunning));
  for (const container of oldestFirst) {
    const { id, unit, image, isRunning } = container;
    const run = runOf(unit);
    const state = stateOf(container, run?.id === id ? run : undefined);
    const restarts = run === undefined ? null : (run.restarts ?? 0);
    rows.set(unit, { unit, state, image, restarts, ...((isRunning ? usage.get(unit) : undefined) ?? unmeasured) });
  }
  return [...rows.values()].sort((a, b) => rankOf(a) - rankOf(b) || a.unit.localeCompare(b.unit));
}

function rankOf({ unit, state, restarts }: ServiceRow): number {
  // The node knows the restarts of a stopped container only if it has seen the container run.
  const isOver = state === 'finished' || (state === 'stopped' && restarts === null);
  const group = isOver ? 2 : state === 'running' || state === 'starting' ? 1 : 0;
  return 2 * group + Number(!isContainerUnit(unit));
}

function isService(unit: string): boolean {
  return unit.endsWith('.service') && purposeOf(unit) === undefined;
}

function stateOf(container: ListedContainer, run: ContainerRun | undefined): ServiceRow['state'] {
  const { state, isRunning, isUnhealthy, isStarting, exitCode } = container;
  if (state === 'paused' || state === 'created' || state === 'restarting') return state;
  if (isRunning) return isUnhealthy || run?.isUnhealthy === true ? 'unhealthy' : isStarting ? 'starting' : 'running';
  const ending = run && endingOfContainer(run);
  // The node does not know why a container has ended before the node's time, and a stop may cause any exit code.
  if (run === undefined || ending === 'on-request' || run.endedWithEngine === true) return 'stopped';
  return ending === 'by-itself' ? 'failed' : exitCode === 0 ? 'finished' : 'stopped';
}

/** Returns the services as the latest scan and the container engine know them. This function starts no program. */
export function knownServices(
  { engine }: FeatureContext['machine'],
  usage: ReadonlyMap<string, ServiceUsage>,
  units: Units = new Map(),
): ServiceRow[] {
  const containers = engine.error === null ? (engine.listed ?? []) : [];
  return serviceRows({ usage, containers, runOf: (unit) => engine.runOf(unit), units });
}

/** Asks systemd for the restarts, so call this function only while somebody looks at the machine. */
export async function publishServices(
  context: Pick<FeatureContext, 'machine' | 'publish'>,
  usage: ReadonlyMap<string, ServiceUsage>,
  measuredMs: number,
  history: RunHistory,
): Promise<void> {
  const { systemd } = context.machine;
  const running = await systemd.show([...usage.keys()].filter(isService).slice(0, maxServiceRows));
  const ended = await context.machine.inventory().units();
  const units = new Map([...(running ?? []), ...(ended ?? [])]);
  const rows = history.complete(knownServices(context.machine, usage, units));
  context.publish(servicesKind, { measuredMs, omitted: 0, services: rows });
}
