/**
 * Gives the learner the containers of this machine. Their control groups and routing tables can be read
 * without any right. A server is either another container, known by its unit, or an address that never leaves this node.
 */
import type { NodeId } from '@starling/gossip/format';
import type { ShortCall } from '../../../records/kubernetes/pod-edges.ts';
import { addressesOf } from '../../../machine/container-names.ts';
import type { Machine } from '../../../machine/machine.ts';
import type { Namespace } from '../../../machine/network-namespaces.ts';
import { isContainerUnit } from '../../../machine/unit-names.ts';
import { tagOf } from '../../../records/served-ports.ts';
import { unixPort } from '../../common/service-reports.ts';
import type { ServerState } from '../edges.ts';
import type { NamespaceSource, OwnerEdges } from '../namespaces.ts';
import { byUrgency, isFailing, type Use } from '../../../records/used-ports.ts';
import type { ContainerLink } from './links.ts';

export interface Servers {
  nodeAt(address: string): NodeId | null;
  stateOf(address: string, port: number): ServerState;
  /** Reads the machine's own addresses again. A new network of containers brings a new address. */
  renew(): void;
}

const maxAddresses = 4_096;
const callsPerRenewal = 8;

export class ContainerSource implements NamespaceSource {
  readonly #machine: Machine;
  readonly #servers: Servers;
  /** The last container that had each address. Clients keep retrying the address of a container that has ended. */
  readonly #units = new Map<string, string>();
  /** The addresses of each running container, by its first process. */
  #addresses: ReadonlyMap<string, readonly string[]> = new Map();
  #running: ReadonlySet<string> = new Set();
  #goneSinceMs: ReadonlyMap<string, number> = new Map();
  #calls = 0;

  constructor(machine: Machine, servers: Servers) {
    this.#machine = machine;
    this.#servers = servers;
  }

  isContainerAddress(address: string): boolean {
    return this.#units.has(address);
  }

  namespaces(): Namespace[] | null {
    const machine = this.#machine;
    const containers = machine.namespaces.ofContainers();
    if (containers === null) return null;
    const known = this.#addresses;
    if (containers.some(({ pid }) => !known.has(pid))) this.#servers.renew();
    // A running container can get further networks, so the addresses are read again from time to time.
    const isDue = ++this.#calls % callsPerRenewal === 0;
    const read = (pid: string): readonly string[] => (isDue ? undefined : known.get(pid)) ?? addressesOf(machine, pid);
    this.#addresses = new Map(containers.map(({ pid }) => [pid, read(pid)]));
    this.#running = new Set(containers.map(({ owner }) => owner));
    if (this.#units.size > maxAddresses) this.#units.clear();
    const taken = new Set<string>();
    // Containers that share a namespace count as the oldest of them. A container on the machine's network has no namespace.
    return containers.filter(({ owner, pid }) => {
      const addresses = this.#addresses.get(pid) ?? [];
      if (addresses.some((address) => taken.has(address) || this.#servers.nodeAt(address) !== null)) return false;
      for (const address of addresses) this.#units.set(address, owner);
      for (const address of addresses) taken.add(address);
      return true;
    });
  }

  targetOf(address: string, _port: number, owner: string): string | null {
    const target = this.#units.get(address) ?? address;
    return target === owner ? null : target;
  }

  nameAt(address: string): string | undefined {
    return this.#units.get(address);
  }

  /** A connection to a Unix socket leaves no trace, so each container that has the socket's volume counts as its client. */
  otherCalls(): ShortCall[] {
    // The examination reports why the sockets are unknown.
    const sockets = this.#machine.sharedSockets.list();
    return (sockets.ok ? sockets.value : []).flatMap(({ server, clients }) =>
      clients.map(({ owner }) => ({ client: owner, target: server, port: unixPort })),
    );
  }

  serverState(target: string, port: number): ServerState {
    if (!isContainerUnit(target)) return this.#servers.stateOf(target, port);
    return this.#running.has(target) ? 'open' : 'closed';
  }

  /** Returns the edges to other containers. The most urgent edge of each pair stands for the pair. */
  linksOf(owners: readonly OwnerEdges[]): ContainerLink[] {
    const nowMs = Math.round(this.#machine.clock.now().wallMs);
    const { engine } = this.#machine;
    const links = new Map<string, ContainerLink>();
    const goneSinceMs = new Map<string, number>();
    for (const { owner: client, uses } of owners.filter(({ owner }) => this.#isCurrent(owner)))
      for (const use of byUrgency(uses.filter(({ target }) => isContainerUnit(target)))) {
        const server = use.target;
        const isExplained =
          Boolean(engine.runOf(server)?.exit) || engine.containers.some(({ unit }) => unit === server);
        const isGone = !this.#running.has(server) && !isExplained;
        if (isGone) goneSinceMs.set(server, this.#goneSinceMs.get(server) ?? nowMs);
        const seen = use.state === 'suspect' ? 'failing' : use.state;
        const state = isGone ? 'gone' : this.#running.has(client) && this.#running.has(server) ? seen : 'interrupted';
        const ports = uses.flatMap(({ target, port }) => (target === server ? port : []));
        const link = { client, server, state, sinceMs: goneSinceMs.get(server) ?? use.sinceMs, ports } as const;
        if (!links.has(`${client} ${server}`)) links.set(`${client} ${server}`, link);
      }
    this.#goneSinceMs = goneSinceMs;
    return [...links.values()];
  }

  /** Returns the edges to this machine, to other members and to the outside, in the form of the machine's own edges. */
  usesOf(owners: readonly OwnerEdges[]): Use[] {
    const uses = new Map<string, Use>();
    for (const { owner, uses: own } of owners.filter(({ owner }) => this.#isCurrent(owner)))
      for (const { target, ...use } of byUrgency(own.filter(({ target }) => !isContainerUnit(target)))) {
        const node = this.#servers.nodeAt(target);
        const key = `${owner} ${node} ${use.port}`;
        const worst = uses.get(key);
        if (worst === undefined)
          uses.set(key, { ...use, server: node && tagOf(node), units: [owner], isPartial: false });
        else if (isFailing(worst) && use.state === 'working') uses.set(key, { ...worst, isPartial: true });
      }
    return [...uses.values()].sort((a, b) => Number(a.server === null) - Number(b.server === null));
  }

  /** A container that is known only by its id never returns after a deployment. */
  #isCurrent(owner: string): boolean {
    return this.#running.has(owner) || this.#machine.engine.runOf(owner)?.isRemoved === false;
  }
}
