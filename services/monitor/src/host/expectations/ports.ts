/** Observes the listening ports. The observer reads what the kernel reports, and never connects to a port. */
import { type Ending, endingOfContainer, endingOfUnit } from '../../machine/endings.ts';
import type { Inventory, Machine } from '../../machine/machine.ts';
import { isContainerRuntime } from '../../machine/port-owners.ts';
import { stateOfGroup } from '../../machine/processes.ts';
import { readWaitingPeers } from '../../machine/sockets.ts';
import type { UnitProperties } from '../../machine/systemd.ts';
import { purposeOf } from '../../machine/unit-names.ts';
import { portFaults } from '../../records/served-ports.ts';
import { AcceptQueues } from './accept-queues.ts';
import { type ContainerLoops, maxContainers } from './container-loops.ts';
import type { PortEndings } from './endings.ts';
import { earnMs, type Entry, type Sighting, type AbsenceVerdict } from './ledger.ts';
import type { Observer } from './observer.ts';
import type { UnitWatcher } from './unit-watcher.ts';

/** After a start, the node needs this long to see again that a port does not answer the members that use it. */
const relearnMs = 150_000;

export interface PortOptions {
  readonly machine: Machine;
  readonly units: UnitWatcher;
  readonly containerLoops: ContainerLoops;
  readonly endings: PortEndings;
  /** Returns how a listening port fails its regular clients, or undefined if the port serves them. */
  readonly clientFaultOf: ((port: string) => string | undefined) | undefined;
  /** Returns true if the verdict of `clientFaultOf` is from a scan that found the port closed, and so says nothing. */
  readonly isJudgedAsClosed?: ((port: string) => boolean) | undefined;
  /** Returns the ports of this machine that a check probes. */
  readonly checkedPorts: (() => ReadonlySet<string>) | undefined;
  /** Returns true if a site of this machine is requested at the port. */
  readonly servesSite?: ((port: string) => boolean) | undefined;
}

/** How long a started unit may take to open its ports. systemd calls most services active long before they listen. */
const unitStartMs = 150_000;

export class PortObserver implements Observer {
  readonly kind = 'port';
  readonly #options: PortOptions;
  #firstScanMs: number | undefined;
  /** The ports that listened in the previous scan. */
  #listening: ReadonlySet<string> = new Set();
  readonly #queues: AcceptQueues;
  /**
   * The guessed systemd unit of each closed port. If exactly one service ended when the port closed, that service is
   * the guess.
   */
  #guessedUnits: ReadonlyMap<string, string | undefined> = new Map();
  /** The ports whose last known owner was a container that systemd does not manage. */
  #containerPorts: ReadonlySet<string> = new Set();
  /** The closed ports of which nobody can tell whether they were closed on purpose. */
  #ambiguous = new Set<string>();

  constructor(options: PortOptions) {
    this.#options = options;
    this.#queues = new AcceptQueues(() => readWaitingPeers(options.machine));
  }

  isSuspicious(): boolean {
    return this.#queues.hasOpenSuspicion;
  }

  /** Returns since when connections have been waiting at the port, or undefined if none are waiting. */
  waitingSinceMs(name: string): number | undefined {
    return this.#queues.waitingSinceMs(name);
  }

  describeAbsence(name: string): string {
    if (this.#isOfCrashingContainer(name)) return 'has stopped listening; a container keeps restarting';
    return `has stopped listening${this.isEndingUnknown(name) ? '; systemd cannot be asked whether it was stopped' : ''}`;
  }

  isEndingUnknown(name: string): boolean {
    const isOfContainer = this.#containerPorts.has(name) || this.#isOfCrashingContainer(name);
    return this.#options.machine.systemd.isOutOfReach && !isOfContainer;
  }

  async observe(known: readonly Readonly<Entry>[], nowMs: number, inventory: Inventory): Promise<Sighting[] | null> {
    const listeners = await inventory.ports();
    if (listeners === null) return null;
    const runMs = nowMs - (this.#firstScanMs ??= nowMs);
    await this.#queues.update(
      listeners.filter(({ owner }) => owner?.isHeld !== true),
      nowMs,
      ({ owner }) => {
        const group = inventory.workloads()?.find(({ name }) => name === owner?.traits.unit);
        return group !== undefined && stateOfGroup(this.#options.machine, group.directory) === 'frozen';
      },
    );
    const names = new Set(listeners.map(({ name }) => name));
    this.#forgetEndings(names, known);
    this.#ambiguous = new Set(known.flatMap(({ name }) => (this.#ambiguous.has(name) && !names.has(name) ? name : [])));
    this.#guessedUnits = new Map([...this.#guessedUnits].filter(([name]) => !names.has(name)));
    const attributed = new Set(listeners.filter(({ owner }) => owner?.isGuess !== true).map(({ name }) => name));
    this.#containerPorts = new Set([
      ...known.map(({ name }) => name).filter((name) => !attributed.has(name) && this.#containerPorts.has(name)),
      ...listeners.filter(({ owner }) => owner?.isUnmanagedContainer === true).map(({ name }) => name),
    ]);
    const closedContainerPorts = [...this.#containerPorts].filter((name) => !names.has(name));
    const { containerLoops } = this.#options;
    const { engine, reads } = this.#options.machine;
    containerLoops.update(closedContainerPorts, nowMs);
    reads.noteLimit('crash loops of further containers', containerLoops.isFull, maxContainers);
    const checked = this.#options.checkedPorts?.();
    return listeners.map(({ name, owner }): Sighting => {
      if (owner === null) return { name, earnMs: earnMs.never, fault: null };
      // A failed look-up must not replace the known owner, whose unit later tells a stop from a crash.
      const knownTraits = owner.isGuess ? known.find((entry) => entry.name === name)?.traits : undefined;
      const waiting = this.#queues.waitingAt(name);
      const clientFault = this.#options.clientFaultOf?.(name);
      // Regular clients prove that a port is needed, however new the port is.
      if (clientFault !== undefined)
        return { name, earnMs: 0, traits: knownTraits ?? owner.traits, fault: clientFault };
      const isUnjudged = runMs < relearnMs || this.#options.isJudgedAsClosed?.(name) === true;
      if (waiting === null && isUnjudged && known.some((entry) => entry.name === name && this.#wasUnanswered(entry)))
        return { name, earnMs: 0, traits: knownTraits ?? owner.traits, fault: undefined };
      const isManaged = owner.origin === 'system' || engine.runOf(owner.traits.container)?.isOfCompose === true;
      return {
        name,
        earnMs: checked?.has(name) === true ? 0 : earnMs[isManaged ? 'managed' : 'casual'],
        servesSite: this.#isSiteOfUnit(name),
        traits: knownTraits ?? owner.traits,
        fault: typeof waiting === 'number' ? `listens, but does not accept connections (waiting: ${waiting})` : waiting,
      };
    });
  }

  /** A container's site needs no expected port, because the engine says how the container has ended. */
  #isSiteOfUnit(port: string): boolean {
    return !this.#containerPorts.has(port) && this.#options.servesSite?.(port) === true;
  }

  /** Returns true if the port was last seen not to answer its clients. A service may hang again after a boot. */
  #wasUnanswered({ state, fault }: Readonly<Entry>): boolean {
    return state === 'failing' && fault === portFaults.unanswered;
  }

  async explain(absent: readonly Readonly<Entry>[]): Promise<Map<string, AbsenceVerdict>> {
    const { machine, units } = this.#options;
    const { systemd } = machine;
    const onlyEnded = units.endedServices.length === 1 ? units.endedServices[0] : undefined;
    const guesses = this.#guessedUnits;
    this.#guessedUnits = new Map(absent.map(({ name }) => [name, guesses.has(name) ? guesses.get(name) : onlyEnded]));
    const unitOf = ({ name, traits }: Entry): string | undefined => traits.unit ?? this.#guessedUnits.get(name);
    const isInTransition = await systemd.mayBeInTransition();
    const answers = await systemd.show(absent.flatMap((entry) => unitOf(entry) ?? []));
    return new Map(
      absent.map((entry): [string, AbsenceVerdict] => {
        const unit = unitOf(entry);
        const answer = answers?.get(unit ?? '');
        // During a boot or a shutdown, every unit that has not failed looks as if it had been stopped on purpose.
        const hasFailed = answer?.ActiveState === 'failed' && endingOfUnit(answer) === 'by-itself';
        const properties = isInTransition && !hasFailed ? undefined : answer;
        // The port of a service that starts again keeps its finding, or people would get a second incident.
        const isReturning = this.#ambiguous.has(entry.name) && properties?.ActiveState?.startsWith('activ') === true;
        const verdict = isReturning
          ? 'ambiguous'
          : this.#explainPort(entry, unit, properties, isInTransition, answers !== null);
        if (verdict === 'ambiguous') this.#ambiguous.add(entry.name);
        this.#noteEnding(entry, verdict, properties);
        return [entry.name, verdict];
      }),
    );
  }

  #explainPort(
    entry: Entry,
    unit: string | undefined,
    properties: UnitProperties | undefined,
    isInTransition: boolean,
    hasSystemdAnswered: boolean,
  ): AbsenceVerdict {
    const containerEnding = this.#endingOfContainer(entry);
    if (containerEnding !== undefined) return containerEnding === 'on-request' ? 'stopped' : 'unexplained';
    if (this.#isAmbiguous(entry, properties, isInTransition)) return 'ambiguous';
    if (unit !== undefined && properties !== undefined) return this.#verdictOf(entry, unit, properties);
    if (entry.state === 'stopped') return 'stopped';
    return isInTransition || !hasSystemdAnswered ? 'starting' : 'unexplained';
  }

  /** Notes how the service of a closed port ended. A guessed unit does not count, because an ending can mute a message. */
  #noteEnding(entry: Entry, verdict: AbsenceVerdict, properties: UnitProperties | undefined): void {
    const { name, traits } = entry;
    const { endings, machine } = this.#options;
    const { unit = '', owner = '' } = traits;
    const unitEnding = unit === '' || properties === undefined ? undefined : endingOfUnit(properties);
    const ended = this.#endingOfContainer(entry) ?? unitEnding;
    const wasKilled =
      unitEnding === 'by-itself' && properties?.Result === 'signal' && properties.ExecMainStatus === '9';
    if (ended === 'by-itself' || (ended === 'on-request' && (verdict === 'stopped' || verdict === 'removed')))
      endings.note({
        type: 'port',
        name,
        owner,
        unit: traits.container ?? unit,
        ended,
        wasKilled,
        sinceMs: Math.round(machine.clock.now().wallMs),
      });
    // A stopped service keeps its ending while it starts again, so that the time for its start is part of the grace.
    else if (verdict === 'unexplained' || verdict === 'ambiguous') endings.forget((ending) => ending.name === name);
  }

  /** Forgets the ending of a port that listens again, or that is no longer expected although its unit runs again. */
  #forgetEndings(listening: ReadonlySet<string>, known: readonly Readonly<Entry>[]): void {
    const { endings, machine } = this.#options;
    const listenedBefore = this.#listening;
    this.#listening = listening;
    if (endings.all.length === 0) return;
    const running = machine.systemd.invocations();
    endings.forget(({ name, unit, wasKilled }) =>
      // The finding about a port outlasts its return by some seconds. A kill is kept for one more scan, so that the
      // finding gets no other cause meanwhile.
      listening.has(name)
        ? wasKilled !== true || listenedBefore.has(name)
        : running.has(unit) && !known.some((entry) => entry.name === name),
    );
  }

  /**
   * Returns true if it is impossible to tell whether a port was closed by a crash or on purpose, such as by a logout or
   * `docker stop`.
   */
  #isAmbiguous(entry: Entry, properties: UnitProperties | undefined, isInTransition: boolean): boolean {
    const { name, traits, state, presentMs, bootId } = entry;
    // A port that a person opened in a login session must have existed for a day before its closing sends an alert.
    if (traits.isConfigured === false && presentMs < earnMs.casual) return true;
    // If the port's systemd unit (for a container, Docker itself) is not active, there is no ambiguity. The unit's
    // state tells whether the unit crashed or was stopped.
    if (properties !== undefined && properties.ActiveState !== 'active') return false;
    const isContainer = this.#containerPorts.has(name) || isContainerRuntime(traits.unit);
    // A container's port may have been closed by `docker stop`, so the reason is ambiguous. But a port that was open
    // before a reboot and has not come back is a fault.
    return isContainer && (state === 'stopped' || (bootId === this.#options.machine.bootId && !isInTransition));
  }

  /** Without the engine's word, only a crash loop can be recognized. */
  #endingOfContainer({ name, traits, bootId }: Entry): Ending | undefined {
    const { machine } = this.#options;
    const run = machine.engine.runOf(traits.container);
    if (run === undefined || bootId !== machine.bootId)
      return this.#isOfCrashingContainer(name) ? 'by-itself' : undefined;
    return endingOfContainer(run);
  }

  #isOfCrashingContainer(port: string): boolean {
    return this.#options.containerLoops.explains(port, this.#options.machine.clock.now().monotonicMs);
  }

  #verdictOf(entry: Entry, unit: string, properties: UnitProperties): AbsenceVerdict {
    const { machine } = this.#options;
    const { LoadState, ActiveState, Job = '', TriggeredBy = '', ActiveEnterTimestampMonotonic = '0' } = properties;
    const isRequested = endingOfUnit(properties) === 'on-request';
    if (isRequested && ActiveState !== 'inactive') return 'stopped';
    if (ActiveState === 'failed' && purposeOf(unit) === 'command') return 'ambiguous';
    if (ActiveState === 'failed') return 'failed';
    if (ActiveState === 'active')
      return machine.host.monotonicMs() - Number(ActiveEnterTimestampMonotonic) / 1_000 < unitStartMs
        ? 'starting'
        : 'unexplained';
    if (ActiveState !== 'inactive' || !['', '0'].includes(Job)) return 'starting';
    if (LoadState === 'not-found' || LoadState === 'masked') return 'removed';
    // A unit that systemd starts on demand, such as CUPS, may be inactive without a fault. Docker is the exception: its
    // containers are down as long as its daemon is inactive.
    if (TriggeredBy !== '' && unit !== 'docker.service') return 'stopped';
    if (!isRequested) return 'ambiguous';
    // If the port was open earlier in this boot, somebody has stopped its unit on purpose. If the port was open until a
    // reboot, the unit has failed to start again.
    return entry.bootId === machine.bootId || entry.state === 'stopped' ? 'stopped' : 'unexplained';
  }
}
