/**
 * Runs one learner (learner.ts) for each owner of network namespaces, which is a workload or a container. A source says which
 * namespaces exist, who owns them, and what an address stands for. The edges of an owner outlast its namespaces.
 */
import { groupBy } from '@starling/contract';
import { maxListedShortCalls, type ShortCall } from '../../records/kubernetes/pod-edges.ts';
import { servicesIn } from '../../platform/kubernetes/service-sets.ts';
import { isLoopback, tcpStates } from '../../machine/connections.ts';
import { addressesOf } from '../../machine/container-names.ts';
import { orUnknown } from '@starling/telemetry/machine';
import { hasSeparateNetwork, type Namespace } from '../../machine/network-namespaces.ts';
import { EdgeLedger, isEarned, type SavedEdge, type ServerState, type Sighting } from './edges.ts';
import { emptyFlow, type Flow, sortIntoFlows } from './flows.ts';
import {
  type Ends,
  Learner,
  type LearnerContext,
  learnerLimits,
  type NamedScan,
  type Pace,
  type Scan,
} from './learner.ts';
import type { Use } from '../../records/used-ports.ts';
import { proxyUserIn, withoutProxy } from './sidecars.ts';

export interface NamespaceSource {
  /** Returns the present namespaces, or null if they are unknown. The machine's and this node's namespace are ignored. */
  namespaces(): readonly Namespace[] | null;
  /** Translates a server's address into a lasting name without an address. Null means that the server is ignored. */
  targetOf(address: string, port: number, owner: string): string | null | Promise<string | null>;
  /** Returns the name by which other owners would call the namespace that has an address. */
  nameAt?(address: string): string | undefined | Promise<string | undefined>;
  /** Returns the name by which other owners would call one port of a namespace. The default is the result of `nameAt`. */
  serverAt?(address: string, port: number): Promise<string | null>;
  /** Returns the calls that no TCP table of this machine shows, such as the short calls to a server on another machine. */
  otherCalls?(): readonly ShortCall[];
  /** Returns what is known about a server. The default is `open`. A server that is down explains refused connections. */
  serverState?(target: string, port: number): ServerState;
  /** Returns the edges that an owner has earned on other machines, with which a new owner begins. */
  inheritedBy?(owner: string): readonly Pick<NamespaceUse, 'target' | 'port'>[];
}

export interface NamespaceUse extends Pick<Use, 'port' | 'state' | 'sinceMs' | 'isRefused' | 'awaitsServer'> {
  readonly target: string;
}

export interface OwnerEdges {
  readonly owner: string;
  /** The TCP ports that listened at the last scan. Empty if the owner has no namespace now. */
  readonly ports: readonly number[];
  /** All edges of an owner without a namespace are idle. */
  readonly uses: readonly NamespaceUse[];
  readonly shortCalls?: readonly ShortCall[];
}

/** In the saved edges of an owner, `address` is the name of the target. */
export interface SavedOwner {
  readonly owner: string;
  readonly edges: readonly SavedEdge[];
}

export const namespaceLimits = {
  /** The pause between two regular scans of an owner grows by this time with each owner, so that the cost is constant. */
  scanMsPerOwner: 15_000,
  /** Above this many owners the pause doubles, because their counters cost as much as the regular scans that are saved. */
  manyOwners: 50,
  owners: 512,
  /** At most this many servers of one scan are translated, the failing and the busiest first. */
  servers: 512,
  /** At most this many clients of one scan are translated, the busiest first. */
  clients: 64,
} as const;

const unused = { state: 'idle', sinceMs: 0, isRefused: false, awaitsServer: false } as const;

interface Owner {
  readonly ledger: EdgeLedger;
  readonly learner: Learner;
  isPresent: boolean;
  ports: readonly number[];
  /** The user of a service mesh's proxy, once a scan has shown one. */
  proxyUser?: number | undefined;
  /** The name by which servers report the owner's calls. */
  alias: string;
  /** The calls of other owners that have left traces here at the last scan, because this owner closed first. */
  shortCalls: readonly ShortCall[];
  /** The servers that report calls of the owner, of which the owner's own table shows nothing. */
  unseen: ReadonlySet<string>;
  /** The owner's entry in `edges`. The same object until the owner changes, so that a caller compares it at no cost. */
  cachedEdges: OwnerEdges | null;
}

export class NamespaceOwners {
  readonly #context: LearnerContext;
  readonly #source: NamespaceSource;
  readonly #startedAtMs: number;
  readonly #owners = new Map<string, Owner>();
  readonly #pace: Pace = {
    countersMs: 30_000,
    calmPauseMs: () => regularPauseMs(this.#owners.size),
    extraScans: 12,
    restoredScans: 2,
    isEager: false,
  };
  /** The calls that only their servers have seen, by their client. */
  #reportedCalls: ReadonlyMap<string, readonly ShortCall[]> = new Map();
  /** Tells for each process whether it has a namespace that is neither the machine's nor this node's. */
  #isSeparate = new Map<string, boolean>();

  /** @param onTick called after each tick, when `edges` may have changed */
  constructor(context: LearnerContext, source: NamespaceSource, saved: readonly SavedOwner[], onTick: () => void) {
    this.#context = context;
    this.#source = source;
    this.#startedAtMs = context.clock.now().monotonicMs;
    for (const { owner, edges } of saved) this.#addOwner(owner, edges);
    context.scheduler.every(learnerLimits.tickMs, () => this.tick().then(onTick));
  }

  /** Returns the owners that listen or have earned an edge, sorted by name. */
  edges(): OwnerEdges[] {
    return [...this.#owners]
      .map(([name, owner]) => (owner.cachedEdges ??= edgesOf(name, owner)))
      .filter(({ ports, uses }) => ports.length + uses.length > 0)
      .sort((a, b) => (a.owner < b.owner ? -1 : 1));
  }

  save(): SavedOwner[] {
    return [...this.#owners].flatMap(([owner, { ledger }]) =>
      ledger.earned.length === 0 ? [] : { owner, edges: ledger.save() },
    );
  }

  /** Scans an owner at the next tick, because a finding that the owner may explain awaits its cause. */
  lookForCause(name: string): void {
    this.#owners.get(name)?.learner.lookForCause();
  }

  #addOwner(name: string, edges: readonly SavedEdge[]): void {
    const nowMs = this.#context.clock.now().monotonicMs;
    const ledger = new EdgeLedger(edges, nowMs);
    for (const { target, port } of this.#source.inheritedBy?.(name) ?? [])
      ledger.inherit({ node: null, address: target, port });
    const ends: Ends = {
      edges: ledger,
      name: (scan) => this.#name(name, owner, scan),
      onEdges: ({ nowMs }) => {
        if (ledger.all.some((edge) => !isEarned(edge) && edge.lastUsedMs === nowMs)) learner.keepLearning();
      },
    };
    const learner = new Learner(this.#context, ends, this.#pace, () => (owner.cachedEdges = null));
    const owner: Owner = {
      ledger,
      learner,
      isPresent: true,
      ports: [],
      alias: name,
      shortCalls: [],
      unseen: new Set(),
      cachedEdges: null,
    };
    this.#owners.set(name, owner);
  }

  /** Reads the counters of all owners, and scans the owners that are due. */
  async tick(): Promise<void> {
    const directories = orUnknown(() => this.#directoriesByOwner());
    if (directories === null) return;
    for (const name of directories.keys())
      if (!this.#owners.has(name) && this.#owners.size < namespaceLimits.owners) this.#addOwner(name, []);
    const calls = [...this.#owners.values()].flatMap(({ shortCalls }) => shortCalls);
    this.#reportedCalls = groupBy([...calls, ...(this.#source.otherCalls?.() ?? [])], ({ client }) => client);
    for (const [name, owner] of this.#owners) {
      const present = directories.get(name) ?? [];
      if (owner.isPresent !== present.length > 0) owner.cachedEdges = null;
      owner.isPresent = present.length > 0;
      const isKnown = ({ target }: ShortCall): boolean => owner.ledger.earned.some(({ address }) => address === target);
      if (!this.#callsReportedFor(owner).every(isKnown)) owner.learner.keepLearning();
      await owner.learner.tick(present);
      if (!owner.isPresent) this.#fade(name, owner);
    }
  }

  /** Lets the edges of an owner without a namespace grow old, and forgets the owner after its last edge. */
  #fade(name: string, owner: Owner): void {
    const { monotonicMs: nowMs, wallMs } = this.#context.clock.now();
    owner.ledger.update({ ...this.#namedScan([], owner), nowMs, wallMs, refusedSinceMs: null, hasTimeouts: false });
    owner.ports = [];
    owner.shortCalls = [];
    owner.cachedEdges = null;
    if (owner.ledger.all.length === 0) this.#owners.delete(name);
  }

  #directoriesByOwner(): Map<string, string[]> | null {
    const { machine } = this.#context;
    const namespaces = this.#source.namespaces();
    if (namespaces === null) return null;
    const known = this.#isSeparate;
    this.#isSeparate = new Map(namespaces.map(({ pid }) => [pid, known.get(pid) ?? hasSeparateNetwork(machine, pid)]));
    const directories = new Map<string, string[]>();
    for (const { owner, pid } of namespaces)
      if (this.#isSeparate.get(pid) === true)
        directories.set(owner, [...(directories.get(owner) ?? []), `/proc/${pid}/net`]);
    return directories;
  }

  async #name(name: string, owner: Owner, scan: Scan): Promise<NamedScan> {
    const { sockets, directory, counters, calmAtMs } = scan;
    const { ledger } = owner;
    const listening = sockets.flatMap(({ state, localPort }) => (state === tcpStates.listen ? localPort : []));
    owner.ports = [...new Set(listening)].sort((a, b) => a - b);
    const ownAddresses = addressesOf(this.#context.machine, directory.split('/')[2] ?? '');
    const proxyUser = (owner.proxyUser = proxyUserIn(sockets, ownAddresses) ?? owner.proxyUser);
    const { outgoing } = proxyUser === undefined ? scan : sortIntoFlows(withoutProxy(sockets, proxyUser), new Set());
    // A sidecar passes requests on to the address of its own pod.
    const isOther = ({ address }: Flow): boolean => !isLoopback(address) && !ownAddresses.includes(address);
    const flows = byImportance(outgoing.filter(isOther)).slice(0, namespaceLimits.servers);
    const [targets] = await Promise.all([
      Promise.all(flows.map(async (flow) => this.#source.targetOf(flow.address, flow.port, name))),
      this.#noteShortCalls(owner, ownAddresses, scan.incoming.filter(isOther)),
    ]);
    const sightings = flows.flatMap((flow, index): Sighting | [] => {
      const address = targets[index] ?? null;
      // Scans are rare, so a trace of any age counts as a use while nothing fails.
      const traces = counters.isSurging ? flow.traces : flow.closedPorts.length;
      return address === null ? [] : { node: null, flow: { ...flow, address, traces }, isSeenByServer: false };
    });
    if (counters.isSurging) this.#trustFirstEdges(ledger);
    // A new release may ask a known server for a wrong port, and a Service may have another port than its pods.
    for (const { address, port, isRetrying } of sightings.map(({ flow }) => flow))
      if ((isRetrying || owner.unseen.has(address)) && ledger.earned.some((edge) => edge.address === address))
        ledger.inherit({ node: null, address, port });
    const reported = this.#callsReportedFor(owner).filter(({ target }) => !targets.includes(target));
    // The scan of a server may be minutes old, so its traces prove nothing while the client's attempts fail.
    const calls = counters.isSurging ? reported.filter(({ target }) => owner.unseen.has(target)) : reported;
    owner.unseen = new Set(calls.map(({ target }) => target));
    if (counters.isSurging) for (const target of owner.unseen) this.#owners.get(target)?.learner.keepLearning();
    else sightings.push(...calls.flatMap((call) => sightingsByServer(call, ledger)));
    ledger.extendLastScan(calmAtMs);
    return this.#namedScan(sightings, owner);
  }

  /**
   * The calls of this node's first minute are usually much older than the node. If attempts begin to fail before these calls
   * have finished their probation, the calls count as earned, because otherwise their outage would never be reported.
   */
  #trustFirstEdges(ledger: EdgeLedger): void {
    for (const { node, address, port, firstSeenMs } of ledger.all)
      if (firstSeenMs - this.#startedAtMs < learnerLimits.minPauseMs) ledger.inherit({ node, address, port });
  }

  async #noteShortCalls(server: Owner, ownAddresses: readonly string[], incoming: readonly Flow[]): Promise<void> {
    const nameAt = async (address?: string): Promise<string | undefined> =>
      address === undefined ? undefined : this.#source.nameAt?.(address);
    const closed = byImportance(incoming.filter(({ closedPorts }) => closedPorts.length > 0));
    const addresses = closed.slice(0, namespaceLimits.clients).map(({ address }) => address);
    const [ownAddress] = ownAddresses;
    const [alias = server.alias, ...clients] = await Promise.all([ownAddress, ...addresses].map(nameAt));
    const calls = new Map<string, ShortCall>();
    for (const [index, { port }] of closed.entries()) {
      const client = clients[index];
      if (client === undefined || client === alias) continue;
      const target =
        this.#source.serverAt === undefined || ownAddress === undefined
          ? alias
          : await this.#source.serverAt(ownAddress, port);
      if (target !== null) calls.set(`${client} ${port}`, { client, target, port });
    }
    server.alias = alias;
    // The calls are sorted, so that their record rarely changes.
    server.shortCalls = [...calls]
      .slice(0, maxListedShortCalls)
      .sort(([a], [b]) => a.localeCompare(b))
      .map(([, call]) => call);
  }

  /** A server with several Services cannot tell which of them was called, but the client's known edges can. */
  #callsReportedFor({ alias, ledger }: Owner): readonly ShortCall[] {
    return (this.#reportedCalls.get(alias) ?? []).map((call) => {
      const known = servicesIn(call.target).find((service) => ledger.all.some(({ address }) => address === service));
      return known === undefined ? call : { ...call, target: known };
    });
  }

  #namedScan(sightings: readonly Sighting[], { unseen }: Owner): NamedScan {
    const serverState: NamedScan['serverState'] = ({ address, port }) =>
      this.#source.serverState?.(address, port) ?? 'open';
    return {
      sightings,
      serverState,
      // The client cannot see whether the edge to an unseen server has vanished, so another server may have refused.
      mayBeRefused: (edge) => serverState(edge) !== 'open' || !unseen.has(edge.address),
    };
  }
}

function byImportance(flows: readonly Flow[]): Flow[] {
  const isTroubled = ({ connecting, stuck }: Flow): number => Number(connecting + stuck > 0);
  const sizeOf = ({ clientPorts, closedPorts }: Flow): number => clientPorts.size + closedPorts.length;
  return [...flows].sort((a, b) => isTroubled(b) - isTroubled(a) || sizeOf(b) - sizeOf(a));
}

/** A server knows only the port of its pod, so its report counts for the known edges to its Service, if there are any. */
function sightingsByServer({ target, port }: ShortCall, ledger: EdgeLedger): Sighting[] {
  const known = ledger.earned.flatMap((edge) => (edge.address === target ? edge.port : []));
  const ports = known.length > 0 ? known : [port];
  return ports.map((each) => ({ node: null, flow: emptyFlow(target, each), isSeenByServer: true }));
}

/** Returns the time between two regular scans of one owner. */
export function regularPauseMs(ownerCount: number): number {
  const { scanMsPerOwner, manyOwners } = namespaceLimits;
  return Math.max(learnerLimits.minPauseMs, ownerCount * scanMsPerOwner * (ownerCount > manyOwners ? 2 : 1));
}

function edgesOf(name: string, { ledger, ports, isPresent, shortCalls }: Owner): OwnerEdges {
  const uses = ledger.usesByAddress().map(({ address, port, state, sinceMs, isRefused, awaitsServer }) => ({
    target: address,
    port,
    ...(isPresent ? { state, sinceMs, isRefused, awaitsServer } : unused),
  }));
  return { owner: name, ports, uses, ...(shortCalls.length > 0 && { shortCalls }) };
}
