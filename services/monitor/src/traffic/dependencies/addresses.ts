/**
 * Turns the addresses of sockets into node ids, without publishing an address.
 *
 * A node knows the addresses of its own machine, of its present and recent peers, and of the members in /etc/hosts. For any
 * other server, the client publishes the port numbers of a few lasting connections, or the rate of its short connections
 * (`Hint`). The member that sees the same port numbers or a fitting rate at its end answers with a `Match`.
 * Where these ways fail, the node dials the server (introductions.ts).
 */
import { type Address, BoundedMap, limits, type NodeId } from '@starling/gossip';
import { canonicalIp } from '@starling/runtime';
import { isLoopback } from '../../machine/connections.ts';
import { type Match, tagOf } from '../../records/served-ports.ts';
import type { Edge } from './edges.ts';
import { type Flow } from './flows.ts';
import { type Dependencies, dependencyLimits, type Hint } from '../../records/used-ports.ts';

const maxAddresses = 4_096;
/** Linux takes a client's port from the even numbers of its ephemeral range. */
const ephemeralPorts = 14_000;
const maxChance = 0.001;
/** Hints whose connections have ended are replaced at most this often, because each change is published. */
const hintRenewalMs = 10 * 60_000;
const answerMs = 3 * 60_000;
/** A lower rate of short connections would also fit a server that only answers the probes of checks. */
const minTraces = 5;

/** An address is confirmed again at most this often, because each hint is published. */
const confirmationMs = 3 * 60_000;

/** The connections by which a member has shown that it has an address. */
interface Confirmation {
  readonly clientPorts: readonly number[];
  readonly atMs: number;
}

interface OwnHint {
  readonly hint: Hint;
  readonly address: string;
  readonly atMs: number;
  /** The only member whose answer counts. Present if the hint is a rate, which is weak evidence by itself. */
  readonly guess?: NodeId;
}

export class AddressBook {
  readonly #self: NodeId;
  /** The latest node at each address; null while several peers share the address, as behind a NAT gateway. */
  readonly #nodes = new Map<string, NodeId | null>();
  /** The addresses that only a match has tied to a member. Such an address can move, as the address of a failover pair does. */
  readonly #confirmations = new Map<string, Confirmation>();
  readonly #peerHosts = new Map<NodeId, string>();
  /** The known addresses that a socket of this machine has had. */
  readonly #used = new Set<string>();
  /** The addresses of former peers. Older unused addresses are dropped, or a seed would keep the address of every member. */
  readonly #formerHosts = new BoundedMap<string, true>(limits.maxRememberedPeers, (host) => {
    if (!this.#used.has(host)) this.#drop(host);
  });
  readonly #isOwnLoopback: (address: string) => boolean;
  ownAddresses: ReadonlySet<string> = new Set();

  /** @param ownAddress the only loopback address of this node, if the other loopback addresses belong to other nodes */
  constructor(self: NodeId, ownAddress?: string) {
    this.#self = self;
    this.#isOwnLoopback = ownAddress === undefined ? isLoopback : (address): boolean => address === ownAddress;
  }

  readonly nodeAt = (address: string): NodeId | null => {
    if (this.#isOwnLoopback(address) || this.ownAddresses.has(address)) return this.#self;
    if (this.#nodes.has(address)) this.#used.add(address);
    return this.#nodes.get(address) ?? null;
  };

  addressOf(node: NodeId): string | undefined {
    return [...this.#nodes].reverse().find(([, known]) => known === node)?.[0];
  }

  /** Returns true if an address differs only in its last part from an address of a member. */
  isNearMember(address: string): boolean {
    const subnet = address.replace(/[^.:]*$/, '');
    return [...this.ownAddresses, ...this.#nodes.keys()].some((known) => known.startsWith(subnet));
  }

  onPeerUp(peer: NodeId, address: Address): void {
    const host = canonicalIp(address.replace(/^\[|\]?:\d+$/g, ''));
    this.#peerHosts.set(peer, host);
    const isShared = [...this.#peerHosts].some(([other, otherHost]) => other !== peer && otherHost === host);
    this.learn(host, isShared ? null : peer);
  }

  onPeerDown(peer: NodeId): void {
    const host = this.#peerHosts.get(peer);
    this.#peerHosts.delete(peer);
    if (host !== undefined) this.#formerHosts.set(host, true);
  }

  /** Learns the addresses that /etc/hosts gives to members. DNS is not asked, because a query is a packet. */
  readHosts(text: string, members: readonly { readonly id: NodeId; readonly name: string }[]): void {
    const byName = new Map<string, NodeId | null>();
    for (const { id, name } of members) byName.set(name, byName.has(name) ? null : id);
    for (const [, host = '', names = ''] of text.matchAll(/^([\da-f.:]+)[ \t]([^#\n]*)/gim)) {
      const node = names
        .split(/\s+/)
        .map((name) => byName.get(name))
        .find(Boolean);
      const address = canonicalIp(host);
      if (node && (!this.#nodes.has(address) || this.#nodes.get(address) === node) && !isLoopback(host))
        this.learn(address, node);
    }
  }

  /** Returns true if all connections that confirmed the address of an edge have been replaced by other connections. */
  isUnconfirmed({ address, clientPorts }: Edge, nowMs: number): boolean {
    const known = this.#confirmations.get(address);
    if (known === undefined || clientPorts.size === 0 || nowMs - known.atMs < confirmationMs) return false;
    return !known.clientPorts.some((port) => clientPorts.has(port));
  }

  learn(address: string, node: NodeId | null, confirmation?: Confirmation): void {
    if (confirmation === undefined) this.#confirmations.delete(address);
    else this.#confirmations.set(address, confirmation);
    this.#formerHosts.delete(address);
    this.#nodes.delete(address);
    this.#nodes.set(address, node);
    for (const oldest of this.#nodes.keys()) {
      if (this.#nodes.size <= maxAddresses) break;
      this.#drop(oldest);
    }
  }

  forget(node: NodeId): void {
    for (const [address, known] of this.#nodes) if (known === node) this.#drop(address);
  }

  #drop(address: string): void {
    for (const known of [this.#nodes, this.#confirmations, this.#used]) known.delete(address);
  }
}

/** The client's side of the matching: the hints that this node publishes, and the address that each hint stands for. */
export class OwnHints {
  #hints = new Map<string, OwnHint>();

  get published(): Hint[] {
    return [...this.#hints.values()].map(({ hint }) => hint);
  }

  /**
   * @param unknown the regularly used servers that may be members
   * @param guess returns the only member that can have the address of a server, if there is exactly one such member
   */
  update(unknown: readonly Edge[], guess: (edge: Edge) => NodeId | undefined, nowMs: number): void {
    const previous = this.#hints;
    this.#hints = new Map();
    const add = (key: string, next: OwnHint, isNew: boolean, isOpen: (port: number) => boolean): void => {
      const known = previous.get(key);
      const isLasting = known?.guess === undefined && known?.hint.clientPorts.every(isOpen) === true;
      const isKept = known !== undefined && (isLasting || nowMs - known.atMs < hintRenewalMs);
      if (this.#hints.size >= dependencyLimits.hints || (!isKept && !isNew)) return;
      this.#hints.set(key, isKept ? known : next);
    };
    for (const edge of unknown) {
      const { address, port, clientPorts, traces } = edge;
      const ports = [...clientPorts].slice(0, dependencyLimits.portsPerHint);
      const hint = { port, clientPorts: ports, connections: clientPorts.size };
      add(`${address} ${port}`, { hint, address, atMs: nowMs }, ports.length > 0, (kept) => clientPorts.has(kept));
      const member = traces < minTraces ? undefined : guess(edge);
      if (member === undefined) continue;
      const rate = { port, clientPorts: [], connections: Math.min(65_535, traces) };
      add(`${address} ${port} ${member}`, { hint: rate, address, atMs: nowMs, guess: member }, true, () => false);
    }
  }

  /** Returns true if the connections of a hint are still open, and the members have had time to answer the hint. */
  isUnanswered({ address, port, clientPorts }: Edge, nowMs: number): boolean {
    const known = this.#hints.get(`${address} ${port}`);
    if (known === undefined || nowMs - known.atMs < answerMs) return false;
    return known.hint.clientPorts.every((kept) => clientPorts.has(kept));
  }

  /**
   * Returns the addresses for which exactly one member has answered this node's hint. A member answers a hint once for each
   * client address whose connections fit, so its repeated answers count as one answer.
   */
  resolve(
    answers: readonly (readonly [server: NodeId, match: Match])[],
  ): { address: string; server: NodeId; hint: Hint }[] {
    return [...this.#hints.values()].flatMap(({ hint, address, guess }) => {
      const fitting = answers.filter(
        ([member, { port, clientPort }]) =>
          port === hint.port && clientPort === (hint.clientPorts[0] ?? 0) && member === (guess ?? member),
      );
      const [server, ...others] = new Set(fitting.map(([member]) => member));
      return server === undefined || others.length > 0 ? [] : { address, server, hint };
    });
  }
}

/**
 * Answers the hints about short connections that their client closes first. Such connections leave no socket on the server,
 * so the server compares rates: it must accept about as many of them as its clients would open if they were all alike.
 * @param untraced the connections that this machine has accepted in 30 s without keeping a trace
 */
export function matchRates(
  clients: readonly (readonly [NodeId, Dependencies])[],
  listening: ReadonlySet<number>,
  untraced: number,
): Match[] {
  const rates = clients.flatMap(([client, { hints }]) =>
    hints.flatMap((hint) => (hint.clientPorts.length === 0 && listening.has(hint.port) ? { client, hint } : [])),
  );
  const clientCount = rates.length + clients.filter(([, { uses }]) => uses.length > 0).length;
  return rates
    .filter(({ hint }) => untraced >= hint.connections / 2 && untraced <= 2 * hint.connections * clientCount)
    .map(({ client, hint }) => ({ client: tagOf(client), port: hint.port, clientPort: 0 }));
}

/**
 * The server's side of the matching. A port number alone can agree by chance, so the number of connections must agree too,
 * and the address must not belong to another member.
 */
export function matchHints(
  hintsByClient: ReadonlyMap<NodeId, readonly Hint[]>,
  incoming: readonly Flow[],
  nodeAt: AddressBook['nodeAt'],
): Match[] {
  const ports = new Set(incoming.map(({ port }) => port));
  const hints = [...hintsByClient].flatMap(([client, ofClient]) =>
    ofClient.flatMap((hint) => (ports.has(hint.port) ? { client, hint } : [])),
  );
  if (hints.length === 0) return [];
  const hintsByEnd = new Map<number, typeof hints>();
  for (const entry of hints) {
    const end = endOf(entry.hint.port, entry.hint.clientPorts[0] ?? 0);
    hintsByEnd.set(end, [...(hintsByEnd.get(end) ?? []).slice(0, dependencyLimits.hints), entry]);
  }
  const matches: Match[] = [];
  for (const { address, port, clientPorts, closedPorts } of incoming) {
    const seen = new Set([...clientPorts, ...closedPorts]);
    for (const clientPort of seen)
      for (const { client, hint } of hintsByEnd.get(endOf(port, clientPort)) ?? []) {
        const areOpen =
          hint.clientPorts.every((each) => clientPorts.has(each)) &&
          Math.abs(clientPorts.size - hint.connections) <= hint.connections / 2;
        // The connections of a busy client may have ended since its hint. Their traces must then be too few for a chance.
        const wereOpen =
          hint.clientPorts.every((each) => seen.has(each)) &&
          (seen.size / ephemeralPorts) ** hint.clientPorts.length < maxChance;
        if ((areOpen || wereOpen) && (nodeAt(address) ?? client) === client)
          matches.push({ client: tagOf(client), port, clientPort });
      }
  }
  return matches;
}

function endOf(port: number, clientPort: number): number {
  return 65_536 * port + clientPort;
}
