/**
 * Reports the containers of Docker and Podman that crash, are unhealthy or stay away (docs/monitor/machines.md).
 *
 * With `STARLING_DOCKER`, the machine's reader knows each container by its Compose service or its name, and how its last run has ended
 * (services/monitor/src/machine/container-engine.ts). A container is then a `unit` of the graph, so ports, edges, changes and the examination
 * treat the container like a systemd unit. This feature publishes the containers in trouble (faults.ts):
 *
 *     nas: shop/db was killed for lack of memory (exit code 137)
 *
 * It also publishes the services that have run, and that stay away (expected-services.ts).
 *
 * Without that setting, the node only says that containers run, so that the scope line can say what is missing.
 */
import type { Task } from '@starling/runtime';
import type { Feature, FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Reading } from '@starling/telemetry/feature';
import { type ContainerStates, containerStatesKind } from '../../records/container-states.ts';
import type { ContainerRun } from '../../machine/container-runs.ts';
import { consumerSettings, orUnknown } from '@starling/telemetry/machine';
import { scanIntervalMs } from '../../machine/machine.ts';
import { NetworkNamespaces } from '../../machine/network-namespaces.ts';
import { graceSettings, publishesNames } from '../../machine/settings.ts';
import { hasListenerIn, readListeners } from '../../machine/sockets.ts';
import { isContainerUnit } from '../../machine/unit-names.ts';
import type { Workload } from '../../machine/workloads.ts';
import { afterBoot, ExpectedServices } from './expected-services.ts';
import { containerFindings, faultOf, takenPortGraph, unhealthyDelayMs } from './faults.ts';
import { containerRunsFile, type StoredRuns } from './stored.ts';
import { derived } from '../../platform/derived.ts';

const settings = { ...consumerSettings, ...graceSettings } as const;

/** The engine and its proxy may be away for this time, as during an upgrade or a boot. */
const silenceMs = 5 * 60_000;
const confirmationIntervalMs = 5_000;

export const dockerFeature: Feature<typeof settings> = {
  settings,
  start: async (context): Promise<RunningFeature> => {
    const { machine, scheduler, guard } = context;
    const { engine, bootId, host } = machine;
    const isOwnMachine = host.system.container !== 'pod' && host.system.ownAddress === undefined;
    const reading: RunningFeature = { findings: derived(containerFindings), graph: takenPortGraph };
    if (!isOwnMachine || !publishesNames(context.settings.consumers, machine)) return reading;
    const state = engine.isConfigured ? await context.state(containerRunsFile) : null;
    const isSameBoot = state?.loaded?.bootId === bootId;
    const saved = state?.loaded?.expected ?? [];
    const expected = new ExpectedServices(
      isSameBoot ? saved : afterBoot(saved, Math.round(context.clock.now().wallMs)),
      context.settings.shutdownGraceMs,
    );
    const reporter = new Reporter(context, expected);
    scheduler.every(scanIntervalMs, () => reporter.update());
    if (state === null) return reading;
    if (isSameBoot) engine.restore(state.loaded?.runs ?? [], state.loaded?.exposedToShutdown ?? []);
    const isKept = (run: ContainerRun): boolean => run.isOfCompose || run.hasPorts || run.serviceFromMs !== undefined;
    const current = (): StoredRuns => ({
      bootId,
      runs: engine.runs.filter(isKept),
      expected: expected.saved,
      exposedToShutdown: engine.exposedToShutdown,
    });
    state.track(current);
    engine.onUpdate(() => guard(() => reporter.update()));
    reporter.update();
    return { ...reading, readings: () => reporter.readings() };
  },
};

class Reporter {
  readonly #context: FeatureContext;
  readonly #expected: ExpectedServices;
  #unhealthySinceMs: ReadonlyMap<string, number> | null = null;
  #failingSinceMs: number | null = null;
  #nextUpdate: Task | undefined;

  constructor(context: FeatureContext, expected: ExpectedServices) {
    this.#context = context;
    this.#expected = expected;
  }

  update(): void {
    const { machine, clock, scheduler, publish } = this.#context;
    const { engine } = machine;
    const nowMs = Math.round(clock.now().wallMs);
    // A container that is unhealthy when the node starts keeps the finding that it had before.
    const known = this.#unhealthySinceMs;
    const sinceMsOf = (unit: string): number =>
      known === null ? nowMs - unhealthyDelayMs : (known.get(unit) ?? nowMs);
    const unhealthy = new Map(
      engine.containers.flatMap(({ unit, isUnhealthy }) =>
        isUnhealthy || engine.runOf(unit)?.isUnhealthy === true ? [[unit, sinceMsOf(unit)] as const] : [],
      ),
    );
    this.#unhealthySinceMs = unhealthy;
    const faults = engine.runs
      .flatMap((run) => faultOf(run, unhealthy.get(run.unit), nowMs) ?? [])
      .sort((a, b) => Number(b.isConfirmed) - Number(a.isConfirmed) || b.sinceMs - a.sinceMs);
    const faultyUnits = new Set(faults.flatMap(({ unit, isConfirmed }) => (isConfirmed ? unit : [])));
    const listed = engine.error === null ? engine.listed : null;
    const isListening = (port: string): boolean =>
      orUnknown(() => readListeners(machine))?.some(({ name }) => name === port && !name.endsWith('/udp')) === true;
    const hasListener = (unit: string): boolean | null => this.#hasListener(unit);
    const engineState = { listed, runOf: engine.runOf.bind(engine), faultyUnits, isListening, hasListener };
    const absences = this.#expected.update(engineState, nowMs);
    const hasNewFault = faults.some(({ isConfirmed, sinceMs }) => !isConfirmed && nowMs - sinceMs < silenceMs);
    this.#nextUpdate?.cancel();
    if (hasNewFault || this.#expected.awaitsPortRelease(nowMs))
      this.#nextUpdate = scheduler.after(confirmationIntervalMs, () => this.update());
    publish(containerStatesKind, { access: this.#checkAccess(), faults, absences }, { isUrgent: engine.isConfigured });
  }

  readings(): Reading[] {
    const { machine, clock } = this.#context;
    if (clock.now().monotonicMs - (this.#failingSinceMs ?? Infinity) < silenceMs) return [];
    const attributes = { kind: 'collector', source: 'docker' };
    const metric = { name: 'starling.source.failed', attributes, unit: '', type: 'gauge', exponent: 0 } as const;
    return [{ metric, value: 1, reason: machine.engine.error ?? '' }];
  }

  #hasListener(unit: string): boolean | null {
    const { machine } = this.#context;
    const ofUnit = (): Workload[] =>
      (machine.inventory(scanIntervalMs).workloads() ?? []).filter(({ name }) => name === unit);
    return (
      orUnknown(() => {
        const namespace = new NetworkNamespaces(machine, ofUnit).ofContainers()?.at(-1);
        return namespace === undefined ? null : hasListenerIn(machine, namespace.pid);
      }) ?? null
    );
  }

  #checkAccess(): ContainerStates['access'] {
    const { machine, clock, log } = this.#context;
    const { isConfigured, error } = machine.engine;
    if (!isConfigured) {
      const workloads = machine.inventory(scanIntervalMs).workloads();
      return workloads?.some(({ pathName }) => isContainerUnit(pathName)) === true ? 'none' : 'unneeded';
    }
    if (error !== null && this.#failingSinceMs === null) log.warn(`Cannot ask the container engine: ${error}`);
    this.#failingSinceMs = error === null ? null : (this.#failingSinceMs ?? clock.now().monotonicMs);
    return error === null ? 'granted' : 'failing';
  }
}
