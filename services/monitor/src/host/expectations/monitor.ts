/**
 * Scans the machine's ports, mounts, routes, DNS and links, and exposes each fault as a metric on which a default rule
 * fires.
 */
import { metricId, type MetricDefinition } from '@starling/gossip';
import { ifUnread } from '@starling/telemetry/machine';
import type { Reading } from '@starling/telemetry/feature';
import { gauge } from '@starling/telemetry/records';
import { isContainerRuntime } from '../../machine/port-owners.ts';
import { publicUnitName } from '../../machine/unit-names.ts';
import { portFaults } from '../../records/served-ports.ts';
import { ContainerLoops } from './container-loops.ts';
import { containerStops, PortEndings, type ServiceEnding } from './endings.ts';
import { maxPortUnits, type PortUnit, type Suspicion } from './evidence.ts';
import { type Entry, Ledger, maxEntriesOfKind } from './ledger.ts';
import type { Inventory, Machine } from '../../machine/machine.ts';
import { MountObserver } from './mounts.ts';
import { linkObserver, routeObserver } from './network.ts';
import type { Observer } from './observer.ts';
import { PortObserver, type PortOptions } from './ports.ts';
import type { Expectation, ExpectationKind } from './record.ts';
import type { StoredExpectations } from './stored.ts';
import { ambiguousResult, type RestartLoop, UnitWatcher } from './unit-watcher.ts';

export interface ExpectationOptions extends Partial<
  Pick<PortOptions, 'clientFaultOf' | 'isJudgedAsClosed' | 'checkedPorts' | 'servesSite'>
> {
  readonly machine: Machine;
  /** Which kinds of items this node watches: ports, mounts, routes, DNS or links. */
  readonly kinds: readonly ExpectationKind[];
  readonly saved: StoredExpectations | null;
  /** Whether the names of units, programs and users may be published. */
  readonly showsOwners: boolean;
  readonly isRuleOn: (name: string) => boolean;
  readonly resolvers: Observer;
}

/**
 * After a fault has ended, its metric keeps being reported with the value 0 for this long. The alert rule needs these
 * values to notice a fault that keeps coming back.
 */
const afterFaultMs = 30 * 60_000;
/** Maximum number of series for each fault metric. More would be useless, since a node publishes only 16 alerts. */
const maxSeries = 32;

/**
 * For each kind of monitored item, such as ports: the metric that reports a missing item, the metric that reports a
 * broken item, and the attribute that holds the item's name.
 */
const seriesByKind: Readonly<Record<ExpectationKind, { attribute: string; missing: string; failing: string }>> = {
  port: { attribute: 'port', missing: 'starling.port.closed', failing: 'starling.port.stalled' },
  mount: { attribute: 'mountpoint', missing: 'starling.mount.missing', failing: 'starling.mount.failing' },
  route: { attribute: 'family', missing: 'starling.route.missing', failing: 'starling.route.missing' },
  dns: { attribute: '', missing: 'starling.dns.failing', failing: 'starling.dns.failing' },
  link: { attribute: 'interface', missing: 'starling.interface.slowed', failing: 'starling.interface.slowed' },
};

/** The names of the metrics that report a missing port or mount which may have been removed on purpose. */
const goneMetrics: Readonly<Partial<Record<ExpectationKind, string>>> = {
  port: 'starling.port.gone',
  mount: 'starling.mount.gone',
};

/** The default rules that fire for a missing item. A slow link explains no outage. */
const absenceCauses: Readonly<Partial<Record<ExpectationKind, Suspicion['cause']>>> = {
  port: 'port-closed',
  mount: 'mount-missing',
  route: 'route-missing',
  dns: 'dns-failing',
};

export class ExpectationMonitor {
  readonly #options: ExpectationOptions;
  readonly #ledger: Ledger;
  readonly #units: UnitWatcher;
  readonly #endings: PortEndings;
  readonly #observers: readonly Observer[];
  /**
   * The fault metrics that were reported recently, by metric id, each with the time at which its fault was last seen.
   */
  readonly #recentFaults = new Map<string, { readonly metric: MetricDefinition; readonly atMs: number }>();

  constructor(options: ExpectationOptions, nowMs: number) {
    const { machine, kinds, saved, resolvers } = options;
    const { systemd } = machine;
    const ledger = new Ledger(
      machine.bootId,
      saved && {
        kinds: saved.kinds.filter((kind) => kinds.includes(kind)),
        entries: saved.entries.filter(({ kind }) => kinds.includes(kind)),
      },
    );
    const units = new UnitWatcher(systemd, saved?.loops ?? [], nowMs);
    const containerLoops = new ContainerLoops();
    if (kinds.includes('port'))
      systemd.onRunChange((unit) => {
        containerLoops.onRunChange(unit, machine.clock.now().monotonicMs);
        void units.onRunChange(unit).catch(ifUnread);
      });
    this.#options = options;
    this.#ledger = ledger;
    this.#units = units;
    this.#endings = new PortEndings(saved?.endings ?? []);
    this.#observers = [
      new PortObserver({
        machine,
        units,
        containerLoops,
        endings: this.#endings,
        clientFaultOf: options.clientFaultOf,
        isJudgedAsClosed: options.isJudgedAsClosed,
        checkedPorts: options.checkedPorts,
        servesSite: options.servesSite,
      }),
      new MountObserver(machine),
      routeObserver(machine),
      linkObserver(machine),
      resolvers,
    ].filter(({ kind }) => kinds.includes(kind));
  }

  /** True while a missing item or a stalled port is still unconfirmed. */
  get isHurried(): boolean {
    return this.#observers.some(
      (observer) => this.#ledger.hasAbsence(observer.kind, 'working') || observer.isSuspicious?.() === true,
    );
  }

  /** A kind of item that cannot be read keeps its state until the next scan. */
  async scan(nowMs: number): Promise<void> {
    const { machine, kinds } = this.#options;
    const inventory = machine.inventory();
    if (kinds.includes('port')) await machine.reads.settle('restarts of units', this.#units.update(nowMs, inventory));
    for (const observer of this.#observers) {
      await machine.reads.settle(`the state of ${pluralOf(observer.kind)}`, this.#observe(observer, nowMs, inventory));
      await machine.pause();
    }
  }

  async #observe(observer: Observer, nowMs: number, inventory: Inventory): Promise<void> {
    const ledger = this.#ledger;
    const { kind } = observer;
    const sightings = await observer.observe(ledger.entries(kind), nowMs, inventory);
    if (sightings === null) return;
    const absent = ledger.absentFrom(kind, sightings);
    const verdicts = (absent.length > 0 ? await observer.explain?.(absent) : undefined) ?? new Map<string, never>();
    ledger.update({ kind, sightings, verdicts, nowMs });
    const isFull = ledger.entries(kind).length >= maxEntriesOfKind;
    this.#options.machine.reads.note(
      `further ${pluralOf(kind)}`,
      isFull ? `the limit is ${maxEntriesOfKind}` : null,
      'limit',
    );
  }

  /**
   * Returns one reading for each current fault, such as a closed port, and a reading of 0 for each fault that ended
   * recently. The list is empty on a healthy machine.
   */
  readings(nowMs: number): Reading[] {
    const faults = [
      ...this.#ledger.entries().flatMap((entry) => (entry.isReported ? this.#readingOf(entry) : [])),
      ...(this.#options.showsOwners
        ? new Map(this.#units.loops.map((loop) => [publicUnitName(loop.unit), readingOfLoop(loop)])).values()
        : []),
    ];
    for (const { metric } of faults) this.#recentFaults.set(metricId(metric), { metric, atMs: nowMs });
    const present = new Set(faults.map(({ metric }) => metric));
    const recovered: Reading[] = [];
    for (const [id, { metric, atMs }] of this.#recentFaults) {
      if (nowMs - atMs > afterFaultMs) this.#recentFaults.delete(id);
      else if (!present.has(metric)) recovered.push({ metric, value: 0 });
    }
    const counts = new Map<string, number>();
    return [...faults, ...recovered].filter(({ metric: { name } }) => {
      counts.set(name, (counts.get(name) ?? 0) + 1);
      return (counts.get(name) ?? 0) <= maxSeries;
    });
  }

  /** Makes the next scan probe the resolvers too. */
  hurry(): void {
    for (const observer of this.#observers) observer.hurry?.();
  }

  /**
   * Returns the faults that may explain a victim, whether or not a rule has fired yet. Times are on the monotonic clock.
   * @param withQueues whether to include ports with waiting connections, which a healthy busy server has too
   */
  suspicions(withQueues: boolean): Suspicion[] {
    // The record is short, so requested stops must not displace crashes.
    const stoppedLast = this.#ledger
      .absences()
      .sort((a, b) => Number(a.verdict === 'stopped') - Number(b.verdict === 'stopped'));
    const absences = stoppedLast.flatMap(({ entry, sinceMs, verdict }): Suspicion[] => {
      const cause = entry.kind === 'port' && verdict === 'ambiguous' ? 'port-gone' : absenceCauses[entry.kind];
      const { reason = '', facts } = this.#readingOf({ ...entry, state: 'missing' });
      const known = { reason, sinceMs, ...(facts?.['ending'] !== undefined && { isEndingUnknown: true }) };
      const unit = verdict === 'failed' ? publicUnitName(this.#shown(entry.traits.unit)) : '';
      return [
        ...(cause === undefined ? [] : [{ cause, name: entry.kind === 'dns' ? '' : entry.name, ...known }]),
        ...(unit === '' ? [] : [{ cause: 'unit-failed' as const, name: unit, reason: '', sinceMs }]),
      ];
    });
    const ports = this.#observers.find(({ kind }) => kind === 'port');
    const queues = this.#ledger.present('port').flatMap((entry): Suspicion[] => {
      const sinceMs = withQueues || entry.state === 'failing' ? ports?.waitingSinceMs?.(entry.name) : undefined;
      const { reason = '' } = this.#readingOf({ ...entry, state: 'failing', fault: 'does not accept connections' });
      return sinceMs === undefined ? [] : [{ cause: 'port-stalled', name: entry.name, reason, sinceMs }];
    });
    return [...absences, ...queues].filter(({ cause }) => this.#options.isRuleOn(cause));
  }

  endings(): ServiceEnding[] {
    const ofPorts = this.#endings.all.map(({ unit: _, owner, ...ending }) => ({
      ...ending,
      owner: this.#shown(owner),
    }));
    return [...ofPorts, ...(this.#options.showsOwners ? containerStops(this.#options.machine.engine.runs) : [])];
  }

  portUnits(hasClients: (port: string) => boolean = () => false): PortUnit[] {
    const pairs = this.#ledger.entries('port').flatMap(({ name, state, traits }) => {
      // A port of a container needs that container first, and also the container runtime.
      const units = [traits.container, state === 'new' ? '' : traits.unit].map((unit) =>
        publicUnitName(this.#shown(unit)),
      );
      return units.flatMap((unit) => (unit === '' ? [] : { port: name, unit }));
    });
    this.#options.machine.reads.limit('the units behind some ports', pairs, maxPortUnits);
    if (pairs.length <= maxPortUnits)
      return pairs.sort((a, b) => Number(isContainerRuntime(a.unit)) - Number(isContainerRuntime(b.unit)));
    // The record is short, so neither unused ports nor the container runtime may displace a service that matters.
    const checked = this.#options.checkedPorts?.();
    const rankOf = ({ port, unit }: PortUnit): number =>
      isContainerRuntime(unit) ? 3 : checked?.has(port) === true ? 0 : hasClients(port) ? 1 : 2;
    const ranks = new Map(pairs.map((pair) => [pair, rankOf(pair)]));
    return pairs.sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0)).slice(0, maxPortUnits);
  }

  retire(id: string): void {
    this.#ledger.retire(id);
    // Stop reporting 0 for faults that have ended. Without its metric, the retired item's alert ends at once instead of
    // after the usual delay.
    this.#recentFaults.clear();
  }

  list(): Expectation[] {
    return this.#ledger.list().map((expectation) => ({ ...expectation, owner: this.#shown(expectation.owner) }));
  }

  save(): Omit<StoredExpectations, 'retirements'> {
    return { ...this.#ledger.save(), loops: this.#units.loops, endings: this.#endings.all };
  }

  #shown(owner: string | undefined): string {
    return this.#options.showsOwners ? (owner ?? '') : '';
  }

  #readingOf({ kind, name, state, fault, traits }: Entry): Reading {
    const { attribute, missing, failing } = seriesByKind[kind];
    const absent = state === 'stopped' ? (goneMetrics[kind] ?? missing) : missing;
    const metric = gauge(state === 'failing' ? failing : absent, attribute === '' ? {} : { [attribute]: name });
    const observer = this.#observers.find((each) => each.kind === kind);
    const problem = state === 'failing' ? fault : (observer?.describeAbsence?.(name) ?? '');
    const owner = this.#shown(traits.owner);
    const reason = owner === '' ? problem : `(${owner}) ${problem}`;
    const reading = { metric, value: 1, reason };
    if (kind !== 'port') return reading;
    if (state === 'failing') {
      const facts = factsOfPortFault(fault);
      return {
        ...reading,
        facts: { fault, ...facts },
        ...(facts['portFault'] === 'unanswered' && { isTimeout: true }),
      };
    }
    return observer?.isEndingUnknown?.(name) === true ? { ...reading, facts: { ending: 'unknown' } } : reading;
  }
}

/** The stored ledger keeps the fault of a port as its entry of `portFaults`. */
function factsOfPortFault(fault: string): Record<string, string> {
  const [portFault] = Object.entries(portFaults).find(([, words]) => words === fault) ?? [];
  return portFault === undefined ? {} : { portFault };
}

function pluralOf(kind: ExpectationKind): string {
  return kind === 'dns' ? 'name servers' : `${kind}s`;
}

function readingOfLoop({ unit: name, count, result }: RestartLoop): Reading {
  const unit = publicUnitName(name);
  if (result === ambiguousResult) return { metric: gauge('starling.systemd.unit_cycling', { unit }), value: 1 };
  const reason = `${count} restarts${result === '' ? '' : `, last result: ${result}`}`;
  return { metric: gauge('starling.systemd.unit_restarting', { unit }), value: 1, reason };
}
