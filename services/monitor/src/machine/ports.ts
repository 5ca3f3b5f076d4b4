/** Lists the ports at which services listen, with their owners. */
import type { ContainerEngine } from './container-engine.ts';
import type { ListedContainer } from './engine-api.ts';
import type { Files } from '@starling/telemetry/machine';
import { findOwners, type PortOwner } from './port-owners.ts';
import { type Listener, readListeners } from './sockets.ts';
import type { Systemd } from './systemd.ts';
import type { Workload } from './workloads.ts';

export interface Port extends Listener {
  /** Null for a port that is not meant to last, such as a tunnel or a port of this node. */
  readonly owner: PortOwner | null;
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
/** A failed look-up of owners is repeated in each scan. After this many failures in a row, only one in so many scans does that. */
const eagerLookUps = 10;

export class PortScanner {
  readonly #files: Files;
  readonly #systemd: Systemd;
  readonly #engine: ContainerEngine;
  /** The containers by which the owners were named. */
  #containers: readonly ListedContainer[] = [];
  /** The owner of each listening socket, by inode; null for Starling's own sockets. */
  #owners: ReadonlyMap<string, PortOwner | null> = new Map();
  #scansWithGuesses = 0;

  constructor(files: Files, systemd: Systemd, engine: ContainerEngine) {
    this.#engine = engine;
    this.#files = files;
    this.#systemd = systemd;
  }

  /** Leaves out the ephemeral ports, because a service that listens there gets another port at each start. */
  async scan(workloads: () => readonly Workload[] | null): Promise<Port[] | null> {
    const range = this.#files.read('/proc/sys/net/ipv4/ip_local_port_range').match(/\d+/g)?.map(Number);
    const [firstRandom = randomPorts.first, lastRandom = randomPorts.last] = range ?? [];
    const isFixed = ({ port }: Listener): boolean =>
      port < Math.max(randomPorts.first, firstRandom) || port > lastRandom || usualHighPorts.has(port);
    const listeners = readListeners(this.#files)?.filter(isFixed);
    if (listeners === undefined) return null;
    await this.#updateOwners(listeners, workloads);
    return listeners.map((listener) => {
      const owner = this.#owners.get(listener.inode) ?? null;
      return { ...listener, owner: owner === null || isTransient(listener, owner, firstRandom) ? null : owner };
    });
  }

  /** Looks up the owners of new sockets. `ss` and `systemctl` run only when a socket has no certain owner yet. */
  async #updateOwners(listeners: readonly Listener[], workloads: () => readonly Workload[] | null): Promise<void> {
    const files = this.#files;
    const owners = new Map(this.#owners);
    const retries = this.#scansWithGuesses < eagerLookUps || this.#scansWithGuesses % eagerLookUps === 0;
    const { containers } = this.#engine;
    const mayBeRenamed = containers !== this.#containers;
    this.#containers = containers;
    const wanted = listeners.filter(({ inode }) => {
      const owner = owners.get(inode);
      return owner === undefined || (retries && owner?.isGuess === true) || (mayBeRenamed && owner !== null);
    });
    if (wanted.length > 0) {
      const ownFiles = new Set(files.list('/proc/self/fd').map((file) => files.readLink(`/proc/self/fd/${file}`)));
      const others = wanted.filter(({ inode }) => !ownFiles.has(`socket:[${inode}]`));
      if (others.length > 0)
        for (const [inode, owner] of await findOwners(files, this.#systemd, others, workloads(), containers))
          owners.set(inode, owner);
    }
    this.#owners = new Map(listeners.map(({ inode }) => [inode, owners.get(inode) ?? null]));
    const hasGuess = [...this.#owners.values()].some((owner) => owner?.isGuess === true);
    this.#scansWithGuesses = hasGuess ? this.#scansWithGuesses + 1 : 0;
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
