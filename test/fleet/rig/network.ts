/** The network between the made-up machines: who reaches whom, with which loss and delay, and which names exist. */
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../../services/monitor/src/platform/probes/probes.ts';
import type { Random } from '@starling/gossip';
import type { Machine, MachineSpec } from './machine.ts';

/** A fault of the packets from some machines to others. A field that is left out matches everything. */
export interface PathFault {
  readonly from?: readonly string[];
  readonly to?: readonly string[];
  /** The port of the server. Nodes gossip on port 9740. */
  readonly port?: number;
  /** The share of packets that is lost. The default is 1, as behind a firewall that drops packets. */
  readonly loss?: number;
  readonly delayMs?: number;
  /** If true, the clients of services learn at once that their packets are lost, as with a firewall's REJECT. */
  readonly isRejected?: boolean;
}

export interface Path {
  readonly loss: number;
  readonly delayMs: number;
}

/** The DNS server of all machines. It is no member of the fleet. */
export interface Resolver {
  /** The names for which the resolver answers SERVFAIL. */
  failingNames?: RegExp;
  readonly address: string;
  /** The share of queries without an answer. At 1, the server is dead. */
  loss: number;
  delayMs: number;
}

/** Answers a request to a public name that no single machine serves. Returns undefined for any other name. */
export type PublicServer = (client: Machine, request: ProbeRequest) => ServiceProbeResult | undefined;

const healthyPath: Path = { loss: 0, delayMs: 0 };
const deadPath: Path = { loss: 1, delayMs: 0 };

export class Network {
  readonly random: Random;
  readonly machines = new Map<string, Machine>();
  /** Further host names, each with the name of the machine to which it resolves. */
  readonly aliases = new Map<string, string>();
  readonly resolver: Resolver = { address: '10.78.0.254', loss: 0, delayMs: 1 };
  /** The names of the machines whose large packets vanish. Only the probes of the gossip paths notice this fault. */
  readonly machinesWithSmallMtu = new Set<string>();
  /** Called whenever a path may have changed. */
  readonly listeners: (() => void)[] = [];
  readonly publicServers: PublicServer[] = [];
  readonly #faults = new Set<PathFault>();
  readonly #routers: string[] = [];
  /** The names of the routers and public machines whose line to the internet is down. */
  readonly #cutLines = new Set<string>();

  constructor(random: Random) {
    this.random = random;
  }

  /** Adds a fault, and returns the function that repairs the fault. */
  impair(fault: PathFault): () => void {
    this.#faults.add(fault);
    this.onChanged();
    return () => {
      this.#faults.delete(fault);
      this.onChanged();
    };
  }

  /** Drops all packets between these machines and the others. Returns the function that ends the partition. */
  isolate(names: readonly string[]): () => void {
    const others = [...this.machines.keys()].filter((name) => !names.includes(name));
    const repairs = [this.impair({ from: names, to: others }), this.impair({ from: others, to: names })];
    return () => repairs.forEach((repair) => repair());
  }

  /**
   * Cuts the line of a router, or of a machine without a router. The machines behind the line then reach no other machine,
   * no receiver and no public name. Returns the function that mends the line.
   */
  cutLine(name: string): () => void {
    this.#cutLines.add(name);
    this.onChanged();
    return () => {
      this.#cutLines.delete(name);
      this.onChanged();
    };
  }

  hasLine(machine: Machine): boolean {
    return !this.#cutLines.has(lineOf(machine));
  }

  /** Returns true if the client can open a connection to the server, as far as routers decide that. */
  admits(client: Machine, server: Machine): boolean {
    return server.spec.router === undefined || server.spec.router === client.spec.router;
  }

  /** Returns the address of the fleet's machine with this number. */
  addressOf({ router, isPublic }: Pick<MachineSpec, 'router' | 'isPublic'>, number: number): string {
    if (isPublic === true) return `203.0.113.${number}`;
    const range = router === undefined ? 78 : 100 + this.#numberOf(router);
    return `10.${range}.${Math.floor(number / 250)}.${number % 250}`;
  }

  /** Returns the address and port from which the server sees the packets that the client sends from `port`. */
  sourceOf(client: Machine, server: Machine, port: number): string {
    const { router } = client.spec;
    if (router === undefined || router === server.spec.router) return `${client.address}:${port}`;
    return `198.51.100.${this.#numberOf(router)}:${40_000 + [...this.machines.values()].indexOf(client)}`;
  }

  #numberOf(router: string): number {
    if (!this.#routers.includes(router)) this.#routers.push(router);
    return this.#routers.indexOf(router) + 1;
  }

  repairAll(): void {
    this.#faults.clear();
    this.#cutLines.clear();
    this.onChanged();
  }

  onChanged(): void {
    for (const listener of this.listeners) listener();
  }

  /** Returns the state of one direction of a connection to the server's `port`. */
  path(from: Machine, to: Machine, port: number): Path {
    if (!from.isOn || !to.isOn) return deadPath;
    let path = healthyPath;
    if (from === to) return path;
    if (lineOf(from) !== lineOf(to) && !(this.hasLine(from) && this.hasLine(to))) return deadPath;
    for (const fault of this.#faults) {
      const isOnPath = (fault.from?.includes(from.name) ?? true) && (fault.to?.includes(to.name) ?? true);
      if (!isOnPath || (fault.port ?? port) !== port) continue;
      path = { loss: 1 - (1 - path.loss) * (1 - (fault.loss ?? 1)), delayMs: path.delayMs + (fault.delayMs ?? 0) };
    }
    return path;
  }

  /** Returns the combined loss and delay of a packet and its answer. */
  roundTrip(client: Machine, server: Machine, port: number): Path {
    const there = this.path(client, server, port);
    const back = this.path(server, client, port);
    return { loss: 1 - (1 - there.loss) * (1 - back.loss), delayMs: there.delayMs + back.delayMs };
  }

  isRejected(client: Machine, server: Machine | undefined, port: number): boolean {
    return [...this.#faults].some(
      (fault) =>
        fault.isRejected === true &&
        fault.port === port &&
        (fault.from?.includes(client.name) ?? true) &&
        (fault.to?.includes(server?.name ?? '') ?? true),
    );
  }

  /** Finds a machine by its name, an alias or its address. */
  find(host: string): Machine | undefined {
    const name = this.aliases.get(host) ?? host;
    return this.machines.get(name) ?? [...this.machines.values()].find(({ address }) => address === host);
  }
}

function lineOf({ spec }: Machine): string {
  return spec.router ?? spec.name;
}
