/**
 * Turns the addresses of sockets into node ids, without sending a packet and without publishing an address.
 *
 * A node knows the addresses of its own machine, of its present and former peers, and of the members in /etc/hosts. For any other server, the client
 * publishes the port numbers of a few lasting connections (`Hint`). The member that sees the same port numbers at its end
 * answers with a `Match`.
 */
import type { Address, NodeId } from '@starling/gossip';
import { canonicalIp } from '@starling/runtime';
import { type Match, servedLimits, tagOf } from '../shared/served-ports.js';
import { type Flow, isLoopback } from './flows.js';
import { dependencyLimits, type Hint } from './record.js';

const maxAddresses = 4_096;
/** Linux takes a client's port from the even numbers of its ephemeral range. */
const ephemeralPorts = 14_000;
const maxChance = 0.001;
/** Hints whose connections have ended are replaced at most this often, because each change is published. */
const hintRenewalMs = 10 * 60_000;

export class AddressBook {
  readonly #self: NodeId;
  /** The latest node at each address; null while several peers share the address, as behind a NAT gateway. */
  readonly #nodes = new Map<string, NodeId | null>();
  readonly #peerHosts = new Map<NodeId, string>();
  ownAddresses: ReadonlySet<string> = new Set();

  constructor(self: NodeId) {
    this.#self = self;
  }

  readonly nodeAt = (address: string): NodeId | null =>
    isLoopback(address) || this.ownAddresses.has(address) ? this.#self : (this.#nodes.get(address) ?? null);

  addressOf(node: NodeId): string | undefined {
    return [...this.#nodes].reverse().find(([, known]) => known === node)?.[0];
  }

  onPeerUp(peer: NodeId, address: Address): void {
    const host = canonicalIp(address.replace(/^\[|\]?:\d+$/g, ''));
    this.#peerHosts.set(peer, host);
    const isShared = [...this.#peerHosts].some(([other, otherHost]) => other !== peer && otherHost === host);
    this.learn(host, isShared ? null : peer);
  }

  onPeerDown(peer: NodeId): void {
    this.#peerHosts.delete(peer);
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
      if (node && !this.#nodes.has(canonicalIp(host)) && !isLoopback(host)) this.learn(canonicalIp(host), node);
    }
  }

  learn(address: string, node: NodeId | null): void {
    this.#nodes.delete(address);
    this.#nodes.set(address, node);
    for (const oldest of this.#nodes.keys()) {
      if (this.#nodes.size <= maxAddresses) break;
      this.#nodes.delete(oldest);
    }
  }

  forget(node: NodeId): void {
    for (const [address, known] of this.#nodes) if (known === node) this.#nodes.delete(address);
  }
}

/** The client's side of the matching: the hints that this node publishes, and the address that each hint stands for. */
export class OwnHints {
  #hints = new Map<string, { readonly hint: Hint; readonly address: string; readonly atMs: number }>();

  get published(): Hint[] {
    return [...this.#hints.values()].map(({ hint }) => hint);
  }

  /** @param unknown the regularly used servers that are not known to be members, each with its open connections */
  update(unknown: readonly Pick<Flow, 'address' | 'port' | 'clientPorts'>[], nowMs: number): void {
    const previous = this.#hints;
    this.#hints = new Map();
    for (const { address, port, clientPorts } of unknown) {
      const key = `${address} ${port}`;
      const known = previous.get(key);
      const isKept =
        known !== undefined &&
        (nowMs - known.atMs < hintRenewalMs || known.hint.clientPorts.every((kept) => clientPorts.has(kept)));
      if (this.#hints.size >= dependencyLimits.hints || (!isKept && clientPorts.size === 0)) continue;
      const ports = [...clientPorts].slice(0, dependencyLimits.portsPerHint);
      const hint = { port, clientPorts: ports, connections: clientPorts.size };
      this.#hints.set(key, isKept ? known : { hint, address, atMs: nowMs });
    }
  }

  /** Returns the addresses for which exactly one member has answered this node's hint. */
  resolve(answers: readonly (readonly [server: NodeId, match: Match])[]): [address: string, server: NodeId][] {
    return [...this.#hints.values()].flatMap(({ hint, address }): [string, NodeId][] => {
      const [answer, ...others] = answers.filter(
        ([, { port, clientPort }]) => port === hint.port && clientPort === hint.clientPorts[0],
      );
      return answer === undefined || others.length > 0 ? [] : [[address, answer[0]]];
    });
  }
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
  // A client withdraws its hint once it has an answer, which makes room for the next clients.
  return matches.slice(0, servedLimits.matches);
}

function endOf(port: number, clientPort: number): number {
  return 65_536 * port + clientPort;
}
