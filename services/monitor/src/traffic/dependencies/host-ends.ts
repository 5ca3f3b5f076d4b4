/**
 * Names the ends of the host's connections for the learner: a server by its node, and a client by its unit. The result is the
 * two records of this node: what the machine uses, and how it serves.
 */
import type { EngineEvent, NodeId, Now } from '@starling/gossip';
import type { Needs } from '../../core/feature/needs.ts';
import { isLoopback } from '../../machine/connections.ts';
import { orUnknown } from '@starling/telemetry/machine';
import type { Probes } from '../../platform/probes/probes.ts';
import {
  type Match,
  type PortState,
  type ServedPorts,
  servedLimits,
  servedPortsKind,
  type ShortClient,
  tagOf,
} from '../../records/served-ports.ts';
import { serviceReportsKind } from '../common/service-reports.ts';
import { AddressBook, matchHints, matchRates, OwnHints } from './addresses.ts';
import { ClientNames } from './client-names.ts';
import { ContainerSource } from './containers/source.ts';
import {
  earn,
  type Edge,
  EdgeLedger,
  type EdgeScan,
  isEarned,
  type SavedEdge,
  type ServerState,
  type Sighting,
} from './edges.ts';
import { emptyFlow, type Flow } from './flows.ts';
import { Introductions } from './introductions.ts';
import type { Ends, NamedScan, Scan } from './learner.ts';
import { OwnConnections } from './own-connections.ts';
import { isDataStorePort } from './pools.ts';
import { PortJudge } from './ports.ts';
import { type Dependencies, dependenciesKind, isFailing } from '../../records/used-ports.ts';
import { probeServers } from './refusals.ts';
import { readSilence } from './ss.ts';

type Context = Needs<'self' | 'machine' | 'network' | 'clock' | 'dial'>;

const maxReportedConnections = 64;
/** Fewer accepted connections in 30 s may be logins and scrapes, which leave no trace in the flows either. */
const minUntracedConnections = 5;
/** Every node knows of a dead machine within this time. */
const absenceKnownMs = 12_000;
/** The server of a wait is searched for this long after the start of that wait. */
const searchMs = 5 * 60_000;

export class HostEnds implements Ends {
  readonly edges: EdgeLedger;
  readonly ports = new PortJudge();
  readonly #ownConnections = new OwnConnections();
  readonly containers: ContainerSource;
  readonly #context: Context;
  readonly #probes: Probes | null;
  readonly #introductions: Introductions | null;
  readonly #addresses: AddressBook;
  readonly #names: ClientNames;
  readonly #hints = new OwnHints();
  readonly #absent = new Set<NodeId>();
  /** The records of the other nodes that concern this node, so that a scan need not read the records of all nodes. */
  readonly #clients = new Map<NodeId, Dependencies>();
  readonly #servers = new Map<NodeId, ServedPorts>();
  #shortClients: readonly ShortClient[] = [];
  #matches: readonly Match[] = [];

  /** @param probes null if this node must send no request that nobody has configured */
  constructor(context: Context, saved: readonly SavedEdge[], probes: Probes | null = null) {
    const { self, machine, network, clock } = context;
    const isSelf = (tag: string | null): boolean => tag === tagOf(self.id);
    this.#context = context;
    this.#probes = probes;
    // Nodes that share a machine do not listen at one port.
    const mayDial = probes !== null && machine.host.system.ownAddress === undefined;
    this.#introductions = mayDial ? new Introductions(context.dial) : null;
    this.#addresses = new AddressBook(self.id, machine.host.system.ownAddress);
    this.edges = new EdgeLedger(saved, clock.now().monotonicMs);
    this.#names = new ClientNames(machine);
    const { nodeAt } = this.#addresses;
    this.containers = new ContainerSource(machine, {
      nodeAt,
      stateOf: (address, port) => this.#serverState({ node: nodeAt(address), address, port }),
      renew: () => this.#readOwnAddresses(),
    });
    // An address may have moved while this node was away. The address of a peer needs no confirmation once it connects.
    for (const { address, node } of saved)
      if (node !== null && node !== self.id)
        this.#addresses.learn(address, node, { clientPorts: [], atMs: clock.now().monotonicMs });
    network.onRecord(dependenciesKind, (node, { uses, hints }) => {
      const own = { uses: uses.filter(({ server }) => isSelf(server)), hints };
      if (node !== self.id && own.uses.length + hints.length > 0) this.#clients.set(node, own);
      else this.#clients.delete(node);
    });
    network.onRecord(servedPortsKind, (node, served) => {
      if ([...served.shortClients, ...served.matches].some(({ client }) => isSelf(client)))
        this.#servers.set(node, served);
      else this.#servers.delete(node);
    });
    machine.host.watchOwnConnections?.(
      (address, port) => this.#ownConnections.noteAttempt(address, port, clock.now().monotonicMs),
      (address, port) => {
        this.#ownConnections.forgetAttempt(address, port);
        // The counters already leave out the refusals within this machine.
        if (this.#addresses.nodeAt(address) !== self.id) this.#ownConnections.noteRefusal();
      },
    );
  }

  /** False while a port hangs, or if another node says something about this machine that a scan must answer. */
  get mayRest(): boolean {
    if (this.ports.needsScans(this.#context.clock.now().monotonicMs)) return false;
    return this.#servers.size === 0 && [...this.#clients.values()].every(({ uses }) => uses.length === 0);
  }

  get hasPortFault(): boolean {
    return this.ports.hasRebound;
  }

  /** True if a member says that it cannot reach a port of this machine. */
  get hasFailingClients(): boolean {
    return [...this.#clients].some(([client, { uses }]) => !this.#absent.has(client) && uses.some(isFailing));
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'peer-up') this.#addresses.onPeerUp(event.peer, event.address);
    else if (event.type === 'peer-down') this.#addresses.onPeerDown(event.peer);
    else if (event.type === 'member-changed') {
      if (event.state === 'failed' || event.state === 'left') this.#absent.add(event.origin);
      else this.#absent.delete(event.origin);
    } else if (event.type === 'member-forgotten') {
      for (const known of [this.#absent, this.#clients, this.#servers]) known.delete(event.origin);
      this.#addresses.forget(event.origin);
      this.edges.forget(event.origin);
    }
  }

  /**
   * The edge to a member of unknown address may be missing, since short connections do not identify their server. A wait
   * keeps such connections open, so the client and the possible servers then match them without delay.
   */
  needsScans({ monotonicMs, wallMs }: Now): boolean {
    const isAsked = ([client, { hints }]: [NodeId, Dependencies]): boolean =>
      hints.some(
        ({ port }) =>
          this.#portStateOf({ node: this.#context.self.id, port }) === 'open' &&
          this.#waitedPortsOf(client, wallMs).includes(port),
      );
    return (
      this.ports.needsScans(monotonicMs) || this.portsWithoutEdge(wallMs).length > 0 || [...this.#clients].some(isAsked)
    );
  }

  takeOwnRefusals(): number {
    return this.#ownConnections.takeRefusals();
  }

  name({ outgoing, counters, nowMs, wallMs }: Scan): NamedScan {
    this.#identifyServers(nowMs);
    this.#adoptWaitedServers(outgoing, wallMs);
    return {
      // Docker's proxy connects to the containers behind published ports, which are no servers outside the network.
      sightings: this.#sightingsOf(
        outgoing.filter(({ address }) => !this.containers.isContainerAddress(address)),
        nowMs,
      ),
      failedOpens: counters.failedOpens.recentCount,
      serverState: (edge) => this.#serverState(edge),
      mayBeRefused: (edge) => this.#mayBeRefused(edge),
      hasLostServiceAt: (atMs) =>
        this.ports.closedBetween(atMs - 120_000, atMs + 60_000).some(({ isListening }) => !isListening),
    };
  }

  /** Identifies the servers and the clients of the edges, and judges the ports of this machine. */
  async onEdges(scan: Scan, named: EdgeScan, doubtful: readonly Edge[]): Promise<void> {
    const { self, machine, clock } = this.#context;
    const { incoming, ownInodes, counters, nowMs, wallMs } = scan;
    const toProbe = doubtful.filter((edge) => edge.node !== self.id && !this.#names.hasEnded(edge));
    const used = this.edges.all.filter(({ lastUsedMs }) => lastUsedMs === nowMs);
    this.#askForServers(
      used.filter((edge) => edge.node === null || this.#addresses.isUnconfirmed(edge, nowMs)),
      nowMs,
    );
    this.#meetOtherEnds(scan);
    const clients = [...this.#clients].filter(([client]) => !this.#absent.has(client));
    const usedByMembers = clients.flatMap(([, { uses }]) =>
      uses.flatMap((use) => (use.state === 'idle' ? [] : use.port)),
    );
    const { nodeAt } = this.#addresses;
    const untraced = incoming.reduce((rest, { traces }) => rest - traces, counters.accepted);
    const isOwnAddress = (address: string): boolean => nodeAt(address) === self.id;
    this.ports.onFlows(scan, new Set(usedByMembers), isOwnAddress, nowMs, untraced >= minUntracedConnections);
    // A client withdraws its hint once it has an answer, which makes room for the next clients.
    this.#matches = [
      ...matchHints(new Map(clients.map(([client, { hints }]) => [client, hints])), incoming, nodeAt),
      ...matchRates(clients, new Set(this.ports.list(nowMs).map(({ port }) => port)), untraced),
    ].slice(0, servedLimits.matches);
    this.#shortClients = this.#shortClientsOf(incoming);
    for (const port of this.ports.suspects(nowMs))
      this.ports.noteSilence(port, await readSilence(machine, port), clock.now());
    // An attempt that gets no answer stays open, so the kernel can name a client of short connections.
    // If the server is gone, the client may have a second server that is not known yet, so its edge stays a guess.
    const unanswered = this.edges.earned.filter(
      ({ failure }) =>
        failure?.isRefused === false && !failure.wasServerDown && wallMs - failure.sinceMs >= absenceKnownMs,
    );
    await this.#names.update([...used, ...unanswered], ownInodes);
    const waitedPorts = this.#waitedPortsOf(self.id, wallMs);
    for (const edge of used) if (edge.node !== null && edge.streak >= 2 && waitedPorts.includes(edge.port)) earn(edge);
    for (const [edge, isRefused] of await probeServers(this.#probes, toProbe))
      this.edges.noteProbe(edge, isRefused, named);
    this.edges.adoptSuccessors((edge) => this.#serverState(edge));
  }

  /** Looks up names again: the units of the clients, and the members in /etc/hosts. */
  renewNames(): void {
    const { machine, network } = this.#context;
    this.#names.renew(this.edges.all);
    const members = network.statuses().filter(({ state }) => state === 'alive');
    this.#addresses.readHosts(orUnknown(() => machine.read('/etc/hosts')) ?? '', members);
  }

  dependencies(): Dependencies {
    return { uses: this.edges.uses(), hints: this.#hints.published };
  }

  served(): ServedPorts {
    const ports = this.ports.list(this.#context.clock.now().monotonicMs);
    return {
      ports,
      shortClients: this.#shortClients,
      matches: this.#matches,
      stalls: this.ports.stalls(),
      untested: this.ports.untested(),
      recoveries: this.ports.recoveries(this.#context.clock.now()),
    };
  }

  /** Returns false if the client has ended, or if the port is known to listen: it hangs, or it is open and local. */
  #mayBeRefused(edge: Edge): boolean {
    const isOwnOpenPort = edge.node === this.#context.self.id && this.#serverState(edge) === 'open';
    return !isOwnOpenPort && this.#portStateOf(edge) !== 'unanswered' && !this.#hasLostClient(edge);
  }

  /**
   * An edge without a name may belong to a service that has ended, if the port or the edges of that service vanished at the
   * same time. The traces of short connections show an edge in use for up to two more scans.
   */
  #hasLostClient(edge: Edge): boolean {
    // A service that hangs opens no connections either, and a refusal would not make it hang.
    if (this.ports.hasBacklog && this.#serverState(edge) === 'open') return true;
    const mayBeOfClosedPort = edge.units.length === 0 && this.#serverState(edge) !== 'closed';
    if (mayBeOfClosedPort && this.ports.closedBetween(edge.lastUsedMs - 180_000, edge.lastUsedMs + 60_000).length > 0)
      return true;
    const vanishedWith = (other: Edge): boolean => Math.abs(other.lastUsedMs - edge.lastUsedMs) <= 60_000;
    const candidates = edge.units.length > 0 ? [edge] : this.edges.earned.filter(vanishedWith);
    return candidates.some((candidate) => this.#names.hasEnded(candidate));
  }

  /** Returns the ports for which the examined services of a node have lately begun to wait. */
  #waitedPortsOf(node: NodeId, wallMs: number): number[] {
    const waits = this.#context.network.record(serviceReportsKind, node)?.flatMap((report) => report.waits) ?? [];
    return waits.flatMap(({ port, sinceMs }) => (Math.abs(wallMs - sinceMs) < searchMs ? port : []));
  }

  /** Returns the ports for which an examined service of this machine waits, although no edge leads there. */
  portsWithoutEdge(wallMs: number): number[] {
    const hasNoEdge = (port: number): boolean => !this.edges.earned.some((edge) => edge.port === port);
    return this.#waitedPortsOf(this.#context.self.id, wallMs).filter(hasNoEdge);
  }

  /**
   * Adds the edge to a member that leaves the attempts of an examined service unanswered. A short connection that ends
   * with a reset, as many TLS connections do, leaves no trace at either end, so its edge is not learned while it works.
   */
  #adoptWaitedServers(outgoing: readonly Flow[], wallMs: number): void {
    const ports = this.portsWithoutEdge(wallMs);
    for (const { address, port, connecting } of outgoing) {
      const node = connecting > 0 && ports.includes(port) ? this.#addresses.nodeAt(address) : null;
      if (node !== null && this.#portStateOf({ node, port }) !== undefined) this.edges.inherit({ node, address, port });
    }
  }

  #readOwnAddresses(): void {
    const interfaces = this.#context.machine.interfaces();
    if (interfaces !== null)
      this.#addresses.ownAddresses = new Set(
        Object.values(interfaces).flatMap((list = []) => list.map((i) => i.address)),
      );
  }

  #identifyServers(nowMs: number): void {
    const { self } = this.#context;
    this.#readOwnAddresses();
    const answers = [...this.#servers].flatMap(([server, { matches }]) =>
      matches.filter(({ client }) => client === tagOf(self.id)).map((match) => [server, match] as const),
    );
    for (const { address, server, hint } of this.#hints.resolve(answers))
      this.#addresses.learn(address, server, { clientPorts: hint.clientPorts, atMs: nowMs });
    this.edges.identify(this.#addresses.nodeAt);
  }

  /** Returns the other live members that listen at each of some ports. */
  #listenersAt(ports: readonly number[]): Map<number, NodeId[]> {
    const { self, network } = this.#context;
    const listeners = new Map(ports.map((port): [number, NodeId[]] => [port, []]));
    for (const { id } of ports.length === 0 ? [] : network.statuses())
      for (const { port, state } of network.record(servedPortsKind, id)?.ports ?? [])
        if (id !== self.id && !this.#absent.has(id) && state !== 'closed' && state !== 'loopback')
          listeners.get(port)?.push(id);
    return listeners;
  }

  #meetOtherEnds({ outgoing, incoming, nowMs, wallMs }: Scan): void {
    const { self, network } = this.#context;
    const isUnknown = ({ address }: Flow): boolean =>
      this.#addresses.nodeAt(address) === null && !this.containers.isContainerAddress(address);
    const isUnmet = (id: NodeId): boolean => id !== self.id && this.#addresses.addressOf(id) === undefined;
    const servers = outgoing.filter(isUnknown);
    let listeners: ReadonlyMap<number, readonly NodeId[]> | undefined;
    const mayBeServer = ({ port }: Flow): boolean =>
      (listeners ??= this.#listenersAt(servers.map((flow) => flow.port))).get(port)?.some(isUnmet) === true;
    // MariaDB closes first, so only the server sees its clients. The clients of other ports may be the computers of people.
    const clients = new Set(incoming.filter((flow) => isDataStorePort(flow.port) && isUnknown(flow)));
    let hasUnmetMember: boolean | undefined;
    const mayBeClient = (): boolean =>
      (hasUnmetMember ??= network.statuses().some(({ id, state }) => state === 'alive' && isUnmet(id)));
    const mayBeMember = (flow: Flow): boolean => (clients.has(flow) ? mayBeClient() : mayBeServer(flow));
    this.#introductions?.update([...servers, ...clients], mayBeMember, nowMs, this.portsWithoutEdge(wallMs));
  }

  /** Publishes hints for the servers at ports on which a member listens, and holds back their edges meanwhile. */
  #askForServers(unknown: readonly Edge[], nowMs: number): void {
    const listeners = this.#listenersAt(unknown.map(({ port }) => port));
    const mayBeMember = ({ port }: Edge): boolean => listeners.get(port)?.length !== 0;
    const asked = unknown.filter((edge) => mayBeMember(edge) && edge.streak >= 2 && !edge.isIncidental);
    const guess = (edge: Edge): NodeId | undefined => {
      const near = asked.filter(({ address, port }) => port === edge.port && this.#addresses.isNearMember(address));
      // A rate is too weak to take an address from a member.
      if (near.length !== 1 || near[0] !== edge || edge.node !== null) return undefined;
      const members = listeners.get(edge.port)?.filter((id) => this.#addresses.addressOf(id) === undefined);
      return members?.length === 1 ? members[0] : undefined;
    };
    this.#hints.update(asked, guess, nowMs);
    for (const edge of unknown) {
      const isUnanswered = this.#hints.isUnanswered(edge, nowMs);
      if (edge.node !== null && isUnanswered) this.#addresses.learn(edge.address, null);
      if (edge.node === null && !isEarned(edge)) edge.isAmbiguous = mayBeMember(edge) && !isUnanswered;
    }
  }

  /** Returns what this machine and its servers have seen of its connections, without the connections of Starling. */
  #sightingsOf(outgoing: readonly Flow[], nowMs: number): Sighting[] {
    const { nodeAt } = this.#addresses;
    const ownTraces = this.#ownConnections.tracesBy((address) => nodeAt(address) ?? address, nowMs);
    // A probe of an address that no member is known to have may arrive at any member, as behind a virtual address.
    const ownTracesToUnknown = this.#ownConnections.tracesBy((address) => nodeAt(address) ?? '', nowMs);
    const seenHere = outgoing.map((flow): Sighting => {
      const node = nodeAt(flow.address);
      const traces = Math.max(0, flow.traces - ownTraces(node ?? flow.address, flow.port));
      return { node, flow: { ...flow, traces }, isSeenByServer: false };
    });
    const seenByServers = [...this.#servers].flatMap(([node, { shortClients }]) => {
      // A server can name only a machine that knows its address, so that a stranger cannot invent an edge to itself.
      const address = node === this.#context.self.id ? '127.0.0.1' : this.#addresses.addressOf(node);
      if (address === undefined || this.#absent.has(node)) return [];
      return shortClients
        .filter(({ client }) => client === tagOf(this.#context.self.id))
        .filter(({ port, connections }) => connections > ownTraces(node, port) + ownTracesToUnknown('', port))
        .map(({ port }): Sighting => ({ node, flow: emptyFlow(address, port), isSeenByServer: true }));
    });
    // Members come first, because a crawler can fill the ledger with servers outside the network.
    return [...seenHere, ...seenByServers].sort((a, b) => Number(a.node === null) - Number(b.node === null));
  }

  /** Rounds the numbers of connections down, and keeps earlier numbers while they fit, so that the record rarely changes. */
  #shortClientsOf(incoming: readonly Flow[]): ShortClient[] {
    const previous = new Map(this.#shortClients.map((entry) => [`${entry.client} ${entry.port}`, entry.connections]));
    const clients = incoming.flatMap(({ address, port, traces }): ShortClient | [] => {
      const node = traces === 0 ? null : this.#addresses.nodeAt(address);
      if (node === null) return [];
      const known = previous.get(`${tagOf(node)} ${port}`) ?? 0;
      const rounded = Math.min(maxReportedConnections, 2 ** Math.floor(Math.log2(traces)));
      return { client: tagOf(node), port, connections: traces >= known && traces < 3 * known ? known : rounded };
    });
    clients.sort((a, b) => a.port - b.port || a.client.localeCompare(b.client));
    return clients.slice(0, servedLimits.shortClients);
  }

  #serverState({ node, address, port }: Pick<Edge, 'node' | 'address' | 'port'>): ServerState {
    if (node === null) return 'open';
    if (this.#absent.has(node)) return 'absent';
    const state = this.#portStateOf({ node, port });
    if (state === undefined) return 'unknown';
    return state === 'open' || (state === 'loopback' && isLoopback(address)) ? 'open' : 'closed';
  }

  #portStateOf({ node, port }: Pick<Edge, 'node' | 'port'>): PortState | undefined {
    const served = node === null ? undefined : this.#context.network.record(servedPortsKind, node);
    return served?.ports.find((each) => each.port === port)?.state;
  }
}
