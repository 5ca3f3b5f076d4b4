/** Builds a network of public machines and of branches behind routers, and observes that network at rest. */
import type { Address, EngineEvent, Input } from '@starling/gossip';
import { addressOfJoin } from './message-builders.ts';
import { Branch, isPrivate } from './routers.ts';
import type { Run } from './run.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';

export interface BranchOptions {
  readonly hosts: number;
  readonly zone?: string;
  /** False for hosts that cannot identify their router. */
  readonly hasLanId?: boolean;
  /** The address of a host in its branch. By default, every branch uses 192.168.1.0/24. */
  readonly insideAddress?: (host: SimulatedNode) => Address;
  /** The address that the internet sees. By default, the hosts of a branch share one public IP address. */
  readonly outsideAddress?: (host: SimulatedNode) => Address;
}

export interface RestFigures {
  readonly newConnections: number;
  readonly falseSuspicions: number;
  /** The payload on the busiest uplink, in both directions. */
  readonly megabytesPerDay: number;
  /** How often a record that a branch receives has crossed the uplink of that branch, on average. */
  readonly crossingsPerRecord: number;
}

const startSeconds = 10;

export class BranchNetwork implements Watcher {
  readonly seeds: SimulatedNode[] = [];
  readonly branches: Branch[] = [];
  /** Dials of a private address outside the dialler's own branch, since the start. */
  strayDials = 0;
  /** Joins that brought a host the private address of another branch, since the start. */
  leakedAddresses = 0;
  readonly #run: Run;
  readonly #unstarted: SimulatedNode[] = [];
  #newConnections = 0;
  #crossings = 0;
  #mergesInFirstHosts = 0;
  readonly #nodesById = new Map<string, SimulatedNode>();

  constructor(run: Run, seedCount = 2) {
    this.#run = run;
    run.world.watch(this);
    run.world.discovery = (node) => this.seeds.filter((seed) => seed !== node).map(({ address }) => address);
    for (let i = 0; i < seedCount; i++) this.seeds.push(this.addPublic());
  }

  get hosts(): SimulatedNode[] {
    return this.branches.flatMap(({ hosts }) => [...hosts.values()]);
  }

  addPublic(address?: Address): SimulatedNode {
    const { world } = this.#run;
    const node = this.#add();
    node.address = address ?? `${publicHost('198.51', node.index)}:9740`;
    world.byAddress.set(node.address, node);
    return node;
  }

  addBranch(options: BranchOptions): SimulatedNode[] {
    const number = this.branches.length;
    const {
      hasLanId = true,
      insideAddress = ({ index }) => `192.168.${1 + Math.floor(index / 250)}.${2 + (index % 250)}:9740`,
      outsideAddress = ({ index }) => `${publicHost('203.0', number)}:${20_000 + index}`,
    } = options;
    const branch = new Branch(hasLanId ? Uint8Array.of(0, 0, 0, 0, 0, 0, number >> 8, number & 255) : null);
    this.branches.push(branch);
    return Array.from({ length: options.hosts }, () => {
      const host = this.#add();
      host.branch = branch;
      host.address = insideAddress(host);
      host.outsideAddress = outsideAddress(host);
      if (options.zone !== undefined) host.labels = { zone: options.zone };
      branch.hosts.set(host.address, host);
      return host;
    });
  }

  #add(): SimulatedNode {
    const node = this.#run.world.add();
    this.#run.world.byAddress.delete(node.address);
    this.#unstarted.push(node);
    this.#nodesById.set(node.key.id, node);
    return node;
  }

  /** Starts the new seeds at once, and the other new nodes within ten seconds. Then runs for the given time. */
  start(seconds: number): void {
    const { world, random } = this.#run;
    for (const node of this.#unstarted.splice(0)) {
      const delayMs = this.seeds.includes(node) ? 0 : 1_000 * startSeconds * random();
      world.schedule(world.nowMs + delayMs, () => world.start(node));
    }
    this.#run.advance(seconds);
  }

  observe(seconds: number): RestFigures {
    const { detectorStatistics } = this.#run;
    this.#run.measure();
    const suspicionsBefore = detectorStatistics.falseSuspicions;
    this.#newConnections = this.#crossings = this.#mergesInFirstHosts = 0;
    for (const branch of this.branches) branch.uplinkBytes = 0;
    this.#run.advance(seconds);
    return {
      newConnections: this.#newConnections,
      falseSuspicions: detectorStatistics.falseSuspicions - suspicionsBefore,
      megabytesPerDay: (0.0864 * Math.max(...this.branches.map(({ uplinkBytes }) => uplinkBytes))) / seconds,
      crossingsPerRecord: this.#crossings / this.#mergesInFirstHosts,
    };
  }

  onDial(node: SimulatedNode, address: Address): void {
    if (isPrivate(address) && node.branch?.hosts.has(address) !== true) this.strayDials += 1;
  }

  onInput({ branch }: SimulatedNode, input: Input): void {
    if (input.type === 'connection-opened' && input.direction === 'accepted') this.#newConnections += 1;
    const address = input.type === 'message-received' ? addressOfJoin(input.bytes) : null;
    if (branch !== null && address !== null && isPrivate(address) && !branch.hosts.has(address))
      this.leakedAddresses += 1;
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    if (event.type !== 'bundle-merged' && event.type !== 'duplicate-received') return;
    const { branch } = node;
    if (branch === null || this.#nodesById.get(event.origin)?.branch === branch) return;
    if (this.#nodesById.get(event.via ?? '')?.branch !== branch) this.#crossings += 1;
    if (event.type === 'bundle-merged' && branch.hosts.values().next().value === node) this.#mergesInFirstHosts += 1;
  }
}

export function peersOf(node: SimulatedNode): SimulatedNode[] {
  return [...node.links.values()].map(({ ends: [a, b] }) => (a === node ? b : a));
}

export function neighboursOf(node: SimulatedNode): SimulatedNode[] {
  return peersOf(node).filter(({ branch }) => branch === node.branch);
}

/** The public machines to which a branch is connected. */
export function waysOutOf({ hosts }: Branch): Set<SimulatedNode> {
  return new Set([...hosts.values()].flatMap((host) => peersOf(host).filter(({ branch }) => branch !== host.branch)));
}

function publicHost(prefix: string, number: number): string {
  return `${prefix}.${100 + Math.floor(number / 250)}.${1 + (number % 250)}`;
}
