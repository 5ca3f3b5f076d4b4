/**
 * Alerts when something that used to work on a machine stops working. No configuration and no root access are needed.
 *
 * Every 30 s, the node lists its listening ports, mounts, default routes, DNS resolvers and link speeds. Whatever the
 * first scan finds, and whatever appears later and stays, is "expected" from then on (ledger.ts). The list is saved, so
 * a service that does not return after a reboot is noticed. If an expected item stays away and was not stopped on
 * purpose, the node sets a metric such as `starling.port.closed{port="443"}`. A built-in rule then raises a finding:
 *
 *     web-1: port 443 (nginx) has stopped listening
 *
 * To stop expecting that port, a user runs `starling retire web-1 443` on any node.
 */
import type { Task, ValidSettingValues } from '@starling/runtime';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import type { Feature, FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { expectationSettings, graceSettings, watchedParts } from '../../machine/settings.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { noteBlindSpot, noteRead, type State } from '@starling/telemetry/records';
import { entrancesKind, hostScope } from '../../records/entrances/record.ts';
import { clientFaultOf, portFaults, servedPortsKind } from '../../records/served-ports.ts';
import { isOverloaded } from '../../core/verdicts/overload.ts';
import { containerStops } from './endings.ts';
import { coreObstacles } from './core-collectors.ts';
import { portUnitGraph, suspicionFindings } from './evidence.ts';
import { EvidencePublisher } from './evidence-publisher.ts';
import { expectationHandlers } from './handlers.ts';
import { ExpectationMonitor } from './monitor.ts';
import {
  expectationId,
  type ExpectationKind,
  expectationKinds,
  expectationsKind,
  type RetireRequest,
  retireRequestsKind,
} from './record.ts';
import { resolverFindings, resolverHealthKind } from './resolver-health.ts';
import { ResolverObserver } from './resolvers.ts';
import { RetireRequests, retireRequestsFile, retireSubject } from './retire-requests.ts';
import { withServiceFacts } from './service-facts.ts';
import { expectationsFile, type StoredExpectations } from './stored.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...expectationSettings,
  ...probeSettings,
  ...consumerSettings,
  ...graceSettings,
} as const;

type OwnNeeds = Needs<'policy' | 'rule' | 'graph' | 'probes'>;
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;

/**
 * Up to this size of the network, all machines probe their name servers more often when one machine loses queries. In a
 * larger network, enough machines notice a common fault by themselves.
 */
const maxJoiningNodes = 50;

export const expectationsFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  start: async (context): Promise<RunningFeature> => {
    context.machine.reads.onResult((what, reason, name) =>
      (name === 'unreadable' ? noteRead : noteBlindSpot)(context, what, reason, name),
    );
    const kinds = observedKinds(context);
    const own = kinds.length === 0 ? null : new OwnExpectations(context, kinds, await context.state(expectationsFile));
    const requests = new RetireRequests(
      await context.state(retireRequestsFile),
      context.clock.now().wallMs,
      (current, isUrgent) => {
        context.publish(retireRequestsKind, current, { isUrgent });
        own?.retire(current);
      },
    );
    context.network.onRecord(retireRequestsKind, (_node, received) => context.guard(() => own?.retire(received)));
    context.network.onRecord(resolverHealthKind, (_node, { quality }) => {
      if (quality.unreliable !== null && context.network.nodeCount() <= maxJoiningNodes) own?.resolvers.suspect();
    });
    return {
      handlers: expectationHandlers(context, requests),
      findings: derived((view) => [
        ...suspicionFindings(view, context.settings.shutdownGraceMs),
        ...resolverFindings(view),
      ]),
      review: withServiceFacts,
      reviewStage: 'filter',
      graph: portUnitGraph,
      lookForCause: (subjects) => {
        if (subjects.some(({ node, type }) => node !== '' || type === 'resolver')) own?.lookForCause();
        if (subjects.some(({ type }) => type === 'resolver')) own?.resolvers.suspect();
      },
      onReadings: (readings, isComplete) => {
        if (own !== null) own.resolvers.ownDelay.isOverloaded = isOverloaded(readings);
        if (!isComplete) return;
        requests.dropExpired(context.clock.now().wallMs);
        for (const obstacle of coreObstacles(readings)) noteBlindSpot(context, ...obstacle);
      },
      readings: () => own?.monitor.readings(context.clock.now().monotonicMs) ?? [],
      stop: () => own?.stop(),
    };
  },
};

function observedKinds({ settings: { expectations, probes }, machine }: Context): ExpectationKind[] {
  const { network, devices } = watchedParts(expectations, machine);
  if (network && machine.host.system.ownAddress !== undefined) return ['port'];
  return expectationKinds.filter((kind) =>
    kind === 'mount' || kind === 'link' ? devices : network && (kind !== 'dns' || probes),
  );
}

function checkedPortsOf({ graph, policy, self }: Context): Set<string> {
  const checks = policy()?.checks ?? [];
  const targets = checks
    .flatMap(({ name, isOnEachNode }) => graph().needsOf(subjectId('check', isOnEachNode ? self.id : '', name)))
    .flatMap(({ subject, isTarget }) => (isTarget === true ? parseSubject(subject) : []));
  return new Set(targets.flatMap(({ type, node, name }) => (type === 'port' && node === self.id ? name : [])));
}

function servesSite({ network, self }: Context, port: string): boolean {
  // The record of the sites lags a scan behind a new port, but the usual web ports always become sites.
  if (port === '80' || port === '443') return true;
  const list = network.record(entrancesKind, self.id);
  if (list?.scope !== hostScope) return false;
  return list.entrances.some((entrance) => String(entrance.port) === port);
}

/** The shorter time between scans that applies while a missing item or a stalled port is still unconfirmed. */
const hurriedIntervalMs = 10_000;
/** A node remembers this many completed `starling retire` requests, so that it does not carry out a request twice. */
const maxRememberedRetirements = 128;

class OwnExpectations {
  readonly monitor: ExpectationMonitor;
  readonly resolvers: ResolverObserver;
  readonly #context: Context;
  readonly #kinds: readonly ExpectationKind[];
  readonly #state: State<StoredExpectations>;
  readonly #evidence: EvidencePublisher;
  #retirements: readonly string[];
  #savedKey: string;
  #earlyScan: Task | undefined;
  /** The ports that failed their clients when the latest scan began, as JSON. */
  #scannedClientFaults = '[]';
  #isScanning = false;
  #isStopped = false;

  constructor(context: Context, kinds: readonly ExpectationKind[], state: State<StoredExpectations>) {
    const saved = state.loaded;
    this.#context = context;
    this.#kinds = kinds;
    this.#state = state;
    this.#retirements = saved?.retirements ?? [];
    this.#savedKey = keyOf(saved);
    this.resolvers = new ResolverObserver(context);
    this.monitor = new ExpectationMonitor(
      {
        machine: context.machine,
        kinds,
        saved,
        showsOwners: context.settings.consumers !== 'false',
        isRuleOn: (name) => context.rule(name) !== undefined,
        clientFaultOf: (port) => clientFaultOf(context.network.record(servedPortsKind, context.self.id), port),
        isJudgedAsClosed: (name) =>
          context.network
            .record(servedPortsKind, context.self.id)
            ?.ports.some(({ port, state }) => String(port) === name && state === 'closed') === true,
        checkedPorts: () => checkedPortsOf(context),
        servesSite: (port) => servesSite(context, port),
        resolvers: this.resolvers,
      },
      context.clock.now().monotonicMs,
    );
    this.#evidence = new EvidencePublisher(context, this.monitor, () => this.scan());
    // Scan when the unit of a port ends, so that the first message about the unit already has its ports.
    context.machine.systemd.onRunChange((unit) => {
      if (this.monitor.portUnits().some((other) => other.unit === unit)) context.guard(() => this.lookForCause());
    });
    let stops = '[]';
    context.machine.engine.onUpdate(() => {
      const before = stops;
      stops = JSON.stringify(containerStops(context.machine.engine.runs));
      if (stops !== before) context.guard(() => this.lookForCause());
    });
    context.network.onRecord(servedPortsKind, (node) => {
      if (node === context.self.id) context.guard(() => this.#scanIfClientFaultsChanged());
    });
    state.track(() => this.#stored());
    context.scheduler.after(0, () => this.scan());
    context.scheduler.every(scanIntervalMs, () => this.scan());
  }

  async scan(): Promise<void> {
    if (this.#isScanning) return;
    const { clock, scheduler } = this.#context;
    this.#earlyScan?.cancel();
    this.#isScanning = true;
    this.#scannedClientFaults = this.#clientFaults();
    await this.monitor.scan(clock.now().monotonicMs).finally(() => (this.#isScanning = false));
    if (this.#isStopped) return;
    this.#publishAndSave(false);
    if (this.monitor.isHurried) this.#earlyScan = scheduler.after(hurriedIntervalMs, () => this.scan());
    this.#scanIfClientFaultsChanged();
  }

  /**
   * Scans at once when a port begins or ceases to fail its clients. If that verdict waited for the next regular scan, it
   * could raise an alert about a hang that is over, apart from the incident of its victims.
   */
  #scanIfClientFaultsChanged(): void {
    if (this.#clientFaults() !== this.#scannedClientFaults) this.#context.scheduler.after(0, () => this.scan());
  }

  #clientFaults(): string {
    const { network, self } = this.#context;
    const ports = network.record(servedPortsKind, self.id)?.ports ?? [];
    return JSON.stringify(ports.filter(({ state }) => state in portFaults));
  }

  /**
   * Handles `starling retire` requests, which tell this node to stop monitoring a port or mount. Each request is
   * carried out only once. Otherwise an old request would also retire a port that has since come back.
   */
  retire(requests: readonly RetireRequest[]): void {
    if (requests.length === 0) return;
    const { self, log } = this.#context;
    const bySubject = new Map(requests.map(({ subject, nonce }) => [subject, subject + nonce]));
    for (const id of this.monitor.list().map(expectationId)) {
      const request = bySubject.get(retireSubject(self.id, id));
      if (request === undefined || this.#retirements.includes(request)) continue;
      this.monitor.retire(id);
      this.#retirements = [...this.#retirements, request].slice(-maxRememberedRetirements);
      log.info({ expectation: id }, 'Retired an expectation');
      this.#publishAndSave(true);
    }
  }

  lookForCause(): void {
    this.#evidence.lookForCause();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #publishAndSave(isUrgent: boolean): void {
    this.#evidence.publish();
    const expectations = this.monitor.list();
    this.#context.publish(expectationsKind, { kinds: this.#kinds, expectations, omitted: 0 }, { isUrgent });
    const key = keyOf(this.#stored());
    if (key !== this.#savedKey) void this.#state.save();
    this.#savedKey = key;
  }

  #stored(): StoredExpectations {
    return { ...this.monitor.save(), retirements: this.#retirements };
  }
}

/**
 * Summarizes the state to be saved, leaving out the values that change with every scan. The state is written to disk
 * only when this summary changes, and when the node stops.
 */
function keyOf(stored: StoredExpectations | null): string {
  if (stored === null) return '';
  const entries = stored.entries.map(({ kind, name, state, isReported, bootId, bestLevel, traits }) =>
    [kind, name, state, isReported, bootId, bestLevel, traits.owner, traits.unit, traits.isConfigured].join(),
  );
  return [
    stored.kinds,
    entries,
    stored.loops.map(({ unit }) => unit),
    stored.retirements,
    JSON.stringify(stored.endings ?? []),
  ].join('\n');
}
