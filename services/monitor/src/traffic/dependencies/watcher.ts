/** Runs the learner for the host, follows the listening ports, and publishes what the scans have found. */
import { decodeOwner } from '@starling/monitor/api';
import { formatHostPort } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { noteRead } from '@starling/telemetry/records';
import { ownNamespace } from '../../machine/connections.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import { serviceReportsKind } from '../common/service-reports.ts';
import { containerLinksKind } from './containers/links.ts';
import type { Edge } from './edges.ts';
import type { HostEnds } from './host-ends.ts';
import { Learner, learnerLimits, type Pace } from './learner.ts';
import type { OwnerEdges } from './namespaces.ts';
import { byUrgency, dependenciesKind, isFailing, type Use } from '../../records/used-ports.ts';
import { clientTraitsKind } from './traits.ts';

const { tickMs } = learnerLimits;
const hostPace: Pace = { countersMs: tickMs, calmPauseMs: () => 0, extraScans: 8, restoredScans: 0.2, isEager: true };
const maxUnitStartMs = 3 * 60_000;
/** However many findings await their cause, they start at most one scan of the listeners in this time. */
const searchGapMs = 10_000;
const firstListenersMs = 2_000;
const namesRenewalMs = 15 * 60_000;
const networkType = /^(?:nfs4?|cifs|smb3)$/;

export class Watcher {
  readonly #context: FeatureContext;
  readonly #ends: HostEnds;
  readonly #learner: Learner;
  readonly #showsNames: boolean;
  readonly #logged = new WeakSet<NonNullable<Edge['failure']>>();
  #containerUses: readonly Use[] = [];
  #searchedAtMs = Number.NEGATIVE_INFINITY;
  #portsWithoutEdge: readonly number[] = [];
  /** True if the kernel has named the unit of a listening port, and so can also name the units of clients. */
  #hasUnitPorts: boolean;

  constructor(context: FeatureContext, ends: HostEnds, showsNames: boolean) {
    this.#context = context;
    this.#ends = ends;
    this.#showsNames = showsNames;
    // Before the listeners are scanned, a restored edge without a name must not count as the edge of every service.
    this.#hasUnitPorts = context.machine.systemd.isPresent;
    this.#learner = new Learner(context, ends, hostPace, (scan) => {
      noteRead(context, 'dependencies', scan.ok ? null : scan.reason);
      this.#logFailures();
      this.#publish();
    });
    context.scheduler.every(tickMs, () => this.#learner.tick([ownNamespace]));
    // A port that has returned must be published soon, or the failure of its clients outlasts the port's own finding.
    context.scheduler.every(
      () => (ends.hasFailingClients ? tickMs : scanIntervalMs),
      () => this.#scanListeners(),
    );
    // The examination learns the usual waits only once the ports are published.
    context.scheduler.after(firstListenersMs, () => this.#scanListeners());
    context.scheduler.every(namesRenewalMs, () => ends.renewNames());
    context.scheduler.after(scanIntervalMs, () => ends.renewNames());
    context.network.onRecord(serviceReportsKind, (node) => {
      if (node === context.self.id) this.#lookForWaitedServers();
    });
    this.#publish();
  }

  /**
   * Scans now if a service has begun to wait for a port to which no edge leads, as on a new node. The server is examined
   * only once the edge is known, and the next tick may be too late for the first message.
   */
  #lookForWaitedServers(): void {
    const ports = this.#ends.portsWithoutEdge(this.#context.clock.now().wallMs);
    if (ports.some((port) => !this.#portsWithoutEdge.includes(port))) this.#learner.lookForCause();
    this.#portsWithoutEdge = ports;
  }

  /** Scans now, because a finding that this machine may explain awaits its cause. */
  lookForCause(): void {
    const { clock, scheduler } = this.#context;
    this.#learner.lookForCause();
    if (clock.now().monotonicMs - this.#searchedAtMs < searchGapMs) return;
    this.#searchedAtMs = clock.now().monotonicMs;
    scheduler.after(0, () => this.#scanListeners());
  }

  /** Publishes what has been learned about the containers of this machine. */
  publishContainers(owners: readonly OwnerEdges[]): void {
    const { containers } = this.#ends;
    const uses = containers.usesOf(owners);
    const hasChanged = JSON.stringify(uses) !== JSON.stringify(this.#containerUses);
    this.#containerUses = uses;
    if (hasChanged) this.#publish();
    const links = containers.linksOf(owners);
    const isUrgent = links.some(({ sinceMs }) => sinceMs > 0);
    this.#context.publish(containerLinksKind, links, { isUrgent });
  }

  async #scanListeners(): Promise<void> {
    const { machine, clock } = this.#context;
    const judge = this.#ends.ports;
    const ports = (await machine.inventory().ports())?.filter(
      ({ name, owner }) => owner !== null && !name.endsWith('/udp'),
    );
    if (ports === undefined) return;
    this.#hasUnitPorts = ports.some(({ owner }) => owner?.traits.unit !== undefined);
    const restarted = ports.flatMap((port) => (judge.hasRestarted(port) ? (port.owner?.traits.unit ?? []) : []));
    const units = await machine.systemd.show(restarted);
    const listeners = ports.map(({ owner, ...listener }) => {
      // `systemctl restart` resets the count of automatic restarts.
      const { NRestarts, ActiveEnterTimestampMonotonic } = units?.get(owner?.traits.unit ?? '') ?? {};
      const activeMs = machine.host.monotonicMs() - Number(ActiveEnterTimestampMonotonic) / 1_000;
      const run = machine.engine.runOf(owner?.traits.container);
      const isRestartedByHand = run?.crashes.length === 0 || (NRestarts === '0' && activeMs < maxUnitStartMs);
      const container = run?.id ?? decodeOwner(owner?.traits.owner ?? '').containerId ?? '';
      return { ...listener, container, isRestartedByHand, owner: this.#showsNames ? (owner?.traits.owner ?? '') : '' };
    });
    const { resets } = this.#learner.countersOf(ownNamespace);
    judge.onListeners(listeners, resets.sinceMs !== null, clock.now());
    this.#publish();
  }

  /** The log is the only place that names the address of a server. */
  #logFailures(): void {
    for (const { address, port, units, failure } of this.#ends.edges.all) {
      if (failure?.delay.isFiring !== true || this.#logged.has(failure)) continue;
      this.#logged.add(failure);
      this.#context.log.warn({ server: formatHostPort({ host: address, port }), units }, 'Cannot reach a server');
    }
  }

  #publish(): void {
    const { uses: ownUses, hints } = this.#ends.dependencies();
    const { publish } = this.#context;
    const uses = byUrgency([...ownUses, ...this.#containerUses]);
    const shown = this.#showsNames ? uses : uses.map((use) => ({ ...use, units: [] }));
    const isUrgent = this.#portsWithoutEdge.length > 0;
    publish(dependenciesKind, { uses: shown, hints }, { faults: uses.filter(isFailing), isUrgent });
    if (uses.length > 0) this.#publishTraits(uses);
    const served = this.#ends.served();
    const troubled = served.ports.filter(({ state }) => state !== 'open' && state !== 'loopback');
    publish(servedPortsKind, served, { faults: [...troubled, ...served.stalls] });
  }

  #publishTraits(uses: readonly Use[]): void {
    const { machine, publish } = this.#context;
    const mounts = machine.inventory(2 * scanIntervalMs).mounts()?.mounts ?? [];
    publish(clientTraitsKind, {
      namesClients: this.#showsNames && (this.#hasUnitPorts || uses.some(({ units }) => units.length > 0)),
      networkMounts: mounts.flatMap(({ type, mountpoint }) => (networkType.test(type) ? mountpoint : [])),
      moves: this.#ends.edges.moves(),
      dedicatedDisks: [],
    });
  }
}
