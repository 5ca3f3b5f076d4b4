/** Observes the listening ports. The observer reads what the kernel reports, and never connects to a port. */
import { AcceptQueues } from './accept-queues.js';
import type { ContainerLoops } from './container-loops.js';
import { earnMs, type Entry, type Sighting, type AbsenceVerdict } from './ledger.js';
import type { MachineAccess } from './machine-access.js';
import type { Observer } from './observer.js';
import { findOwners, isContainerRuntime, type PortOwner } from './port-owners.js';
import { type Listener, readListeners, readWaitingPeers } from './sockets.js';
import type { Systemd, UnitProperties } from './systemd.js';
import type { UnitWatcher } from './unit-watcher.js';

export interface PortOptions {
  readonly machine: MachineAccess;
  readonly systemd: Systemd;
  readonly units: UnitWatcher;
  readonly containerLoops: ContainerLoops;
  readonly bootId: string;
  /** Returns true if this systemd unit already has a finding. That finding then names the unit's closed ports too. */
  readonly isUnitReported: (unit: string) => boolean;
  /** Returns the current time on the monotonic clock that systemd's timestamps use. */
  readonly systemMonotonicMs: () => number;
}

/**
 * The kernel's default range of ephemeral ports. Some machines widen the range, so that it overlaps real service ports.
 */
const randomPorts = { first: 32_768, last: 60_999 } as const;
/** Matches services that let the kernel choose their ports, so that the ports differ after every start. */
const randomPortOwner = /^(?:rpc[.-]|nfs-mountd$|containerd$|tailscaled$)/;
/** The default ports of gRPC, Jenkins, Db2 and Hadoop, which lie within the range of ephemeral ports. */
const usualHighPorts: ReadonlySet<number> = new Set([50_000, 50_010, 50_051, 50_052, 50_070]);
const nfsPort = 2_049;
/** sshd opens these loopback ports for the forwarded X11 displays of login sessions. */
const forwardedDisplays = { first: 6_010, last: 6_063 } as const;
/** How long a started unit may take to open its ports. systemd calls most services active long before they listen. */
const unitStartMs = 150_000;

export class PortObserver implements Observer {
  readonly kind = 'port';
  readonly #options: PortOptions;
  readonly #queues: AcceptQueues;
  /** The owner of each listening socket, by inode; null for Starling's own sockets. */
  #owners: ReadonlyMap<string, PortOwner | null> = new Map();
  /**
   * The guessed systemd unit of each closed port. If exactly one service ended when the port closed, that service is
   * the guess.
   */
  #guessedUnits: ReadonlyMap<string, string | undefined> = new Map();
  /** The ports whose last known owner was a container that systemd does not manage. */
  #containerPorts: ReadonlySet<string> = new Set();

  constructor(options: PortOptions) {
    this.#options = options;
    this.#queues = new AcceptQueues(() => readWaitingPeers(options.machine));
  }

  isSuspicious(): boolean {
    return this.#queues.hasOpenSuspicion;
  }

  describeAbsence(name: string): string {
    return `has stopped listening${this.#options.containerLoops.explains(name) ? '; a container keeps restarting' : ''}`;
  }

  async observe(known: readonly Readonly<Entry>[], nowMs: number): Promise<Sighting[] | null> {
    const range = this.#options.machine.read('/proc/sys/net/ipv4/ip_local_port_range')?.match(/\d+/g)?.map(Number);
    const [firstRandom = randomPorts.first, lastRandom = randomPorts.last] = range ?? [];
    const listeners = this.#readListenersOutside(Math.max(randomPorts.first, firstRandom), lastRandom);
    if (listeners === null) return null;
    await this.#updateOwners(listeners);
    await this.#queues.update(listeners, nowMs);
    const names = new Set(listeners.map(({ name }) => name));
    this.#guessedUnits = new Map([...this.#guessedUnits].filter(([name]) => !names.has(name)));
    this.#containerPorts = new Set([
      ...known.map(({ name }) => name).filter((name) => !names.has(name) && this.#containerPorts.has(name)),
      ...listeners
        .filter(({ inode }) => this.#owners.get(inode)?.isUnmanagedContainer === true)
        .map(({ name }) => name),
    ]);
    const closedContainerPorts = [...this.#containerPorts].filter((name) => !names.has(name));
    this.#options.containerLoops.update(closedContainerPorts, nowMs);
    return listeners.map((listener): Sighting => {
      const { name, inode } = listener;
      const owner = this.#owners.get(inode) ?? null;
      if (owner === null || isTransient(listener, owner, firstRandom))
        return { name, earnMs: earnMs.never, fault: null };
      const waiting = this.#queues.waitingAt(name);
      return {
        name,
        earnMs: owner.origin === 'system' ? earnMs.managed : earnMs.casual,
        traits: owner.traits,
        fault: typeof waiting === 'number' ? `listens, but does not accept connections (waiting: ${waiting})` : waiting,
      };
    });
  }

  async explain(absent: readonly Readonly<Entry>[]): Promise<Map<string, AbsenceVerdict>> {
    const { systemd, units, containerLoops } = this.#options;
    const onlyEnded = units.endedServices.length === 1 ? units.endedServices[0] : undefined;
    const guesses = this.#guessedUnits;
    this.#guessedUnits = new Map(absent.map(({ name }) => [name, guesses.has(name) ? guesses.get(name) : onlyEnded]));
    const unitOf = ({ name, traits }: Entry): string | undefined => traits.unit ?? this.#guessedUnits.get(name);
    // Do not ask systemd during a boot or a shutdown, when every unit looks as if it had been stopped on purpose.
    const isInTransition = await systemd.isInTransition();
    const answers = isInTransition ? null : await systemd.show(absent.flatMap((entry) => unitOf(entry) ?? []));
    return new Map(
      absent.map((entry): [string, AbsenceVerdict] => {
        const unit = unitOf(entry);
        const properties = answers?.get(unit ?? '');
        if (containerLoops.explains(entry.name)) return [entry.name, 'unexplained'];
        if (this.#isAmbiguous(entry, properties, isInTransition)) return [entry.name, 'ambiguous'];
        if (unit !== undefined && properties !== undefined)
          return [entry.name, this.#verdictOf(entry, unit, properties)];
        if (entry.state === 'stopped') return [entry.name, 'stopped'];
        return [entry.name, isInTransition ? 'starting' : 'unexplained'];
      }),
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
    return isContainer && (state === 'stopped' || (bootId === this.#options.bootId && !isInTransition));
  }

  #verdictOf(entry: Entry, unit: string, properties: UnitProperties): AbsenceVerdict {
    const { bootId, isUnitReported, systemMonotonicMs } = this.#options;
    const { LoadState, ActiveState, Job = '', TriggeredBy = '', ActiveEnterTimestampMonotonic = '0' } = properties;
    if (isUnitReported(unit)) return 'covered';
    if (ActiveState === 'failed') return 'unexplained';
    if (ActiveState === 'active')
      return systemMonotonicMs() - Number(ActiveEnterTimestampMonotonic) / 1_000 < unitStartMs
        ? 'starting'
        : 'unexplained';
    if (ActiveState !== 'inactive' || !['', '0'].includes(Job)) return 'starting';
    if (LoadState === 'not-found' || LoadState === 'masked') return 'removed';
    // A unit that systemd starts on demand, such as CUPS, may be inactive without a fault. Docker is the exception: its
    // containers are down as long as its daemon is inactive.
    if (TriggeredBy !== '' && unit !== 'docker.service') return 'stopped';
    // If the port was open earlier in this boot, somebody has stopped its unit on purpose. If the port was open until a
    // reboot, the unit has failed to start again.
    return entry.bootId === bootId || entry.state === 'stopped' ? 'stopped' : 'unexplained';
  }

  /**
   * Returns the listening sockets, except on ephemeral ports (`first` to `last`). A service that listens on an
   * ephemeral port gets another port at each start.
   */
  #readListenersOutside(first: number, last: number): Listener[] | null {
    const isFixed = (port: number): boolean => port < first || port > last || usualHighPorts.has(port);
    return readListeners(this.#options.machine)?.filter(({ port }) => isFixed(port)) ?? null;
  }

  /** Looks up the owners of new sockets. `ss` and `systemctl` run only when a new socket has appeared. */
  async #updateOwners(listeners: readonly Listener[]): Promise<void> {
    const { machine, systemd } = this.#options;
    const owners = new Map(this.#owners);
    const added = listeners.filter(({ inode }) => !owners.has(inode));
    if (added.length > 0) {
      const ownFiles = new Set(machine.list('/proc/self/fd').map((file) => machine.readLink(`/proc/self/fd/${file}`)));
      const others = added.filter(({ inode }) => !ownFiles.has(`socket:[${inode}]`));
      if (others.length > 0)
        for (const [inode, owner] of await findOwners(machine, systemd, others)) owners.set(inode, owner);
    }
    this.#owners = new Map(listeners.map(({ inode }) => [inode, owners.get(inode) ?? null]));
  }
}

/**
 * Returns true for a temporary listening port, such as an SSH tunnel or a port that the kernel chose at random.
 * `firstRandom` is the lowest ephemeral port of this kernel.
 */
function isTransient({ port, inode, isLoopbackOnly }: Listener, owner: PortOwner, firstRandom: number): boolean {
  // A loopback port of a login session is a tunnel, a forwarded display or a development server.
  const isDisplay = port >= forwardedDisplays.first && port <= forwardedDisplays.last;
  if (isLoopbackOnly && (owner.origin === 'session' || (isDisplay && owner.traits.unit === undefined))) return true;
  // A socket of the kernel itself, such as the socket of the NFS lock manager, has no inode.
  const isChosenByKernel = (inode === '0' && port !== nfsPort) || randomPortOwner.test(owner.traits.owner ?? '');
  return port >= firstRandom && isChosenByKernel;
}
