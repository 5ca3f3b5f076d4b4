/** Connections between simulated nodes with the behaviour of QUIC: handshakes, retransmission on streams, idle timeouts. */
import type { Address, Channel, ConnectionEndCause, ConnectionId } from '@starling/gossip';
import {
  arrivalDelay,
  faultFreeLinks,
  duplicateDelay,
  type LinkFaults,
  maxDatagramBytes,
  retransmissionMs,
} from './link-faults.ts';
import { countUplinkBytes, sourceAddressOf } from './routers.ts';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';
import { cluster } from './toy-crypto.ts';
import type { World } from './world.ts';

/** Timeout of a dial, milliseconds. */
const dialDeadlineMs = 4_000;
/**
 * A dead path is noticed when something that was sent over it is not answered for this long, and something is sent at least this
 * often, milliseconds (spec/PROTOCOL.md 2.5).
 */
const unansweredMs = 3_400;
const keepAliveMs = 2_700;
/** A close arrives so much later than the last message before it, milliseconds: in a later tick than the message. */
const afterLastMs = 20;
/** A datagram is dropped if it had to wait longer than this for the uplink, milliseconds. */
const maxUplinkWaitMs = 500;

export class SimulatedTransport {
  readonly #world: World;
  faults: LinkFaults = { ...faultFreeLinks };
  /** Whether messages of one node reach the other, for partitions. Null: all do. */
  reaches: ((from: SimulatedNode, to: SimulatedNode) => boolean) | null = null;
  /** Whether this message is lost on its way; null: only `faults` lose messages. */
  drops: ((from: SimulatedNode, to: SimulatedNode, bytes: Uint8Array) => boolean) | null = null;
  #connections = 0;

  constructor(world: World) {
    this.#world = world;
  }

  #isReached(from: SimulatedNode, to: SimulatedNode): boolean {
    return this.reaches === null || this.reaches(from, to);
  }

  dial(node: SimulatedNode, address: Address): void {
    const { nowMs } = this.#world;
    const target = node.branch?.hosts.get(address) ?? this.#world.byAddress.get(address);
    const { life } = node;
    node.dialling += 1;
    const fail = () => {
      if (node.life !== life) return;
      node.dialling -= 1;
      this.#world.give(node, { type: 'dial-failed', address, reason: 'no answer' });
    };
    if (
      target === undefined ||
      !target.isRunning ||
      target === node ||
      !this.#isReached(node, target) ||
      !this.#isReached(target, node)
    ) {
      this.#world.schedule(nowMs + dialDeadlineMs, fail);
      return;
    }
    const targetLife = target.life;
    const roundTripsMs =
      2 *
      (arrivalDelay(this.faults, 'stream', this.#world.random) +
        arrivalDelay(this.faults, 'stream', this.#world.random));
    this.#world.schedule(Math.max(nowMs + roundTripsMs, target.pausedUntilMs), () => {
      if (node.life !== life) return;
      if (target.life !== targetLife) return fail();
      node.dialling -= 1;
      this.#connect(node, target, address);
    });
  }

  #connect(dialler: SimulatedNode, acceptor: SimulatedNode, address: Address): void {
    this.#connections += 2;
    const link: SimulatedLink = {
      ends: [dialler, acceptor],
      ids: [this.#connections - 1, this.#connections],
      blockedAtMs: Number.POSITIVE_INFINITY,
      outstanding: [0, 0],
      lastArrivalMs: [0, 0],
    };
    dialler.links.set(link.ids[0], link);
    acceptor.links.set(link.ids[1], link);
    const certificateOf = (node: SimulatedNode) => ({
      fingerprint: node.key.leaf,
      uri: `spiffe://${cluster}/node/${node.key.id}`,
    });
    this.#world.give(dialler, {
      type: 'connection-opened',
      connection: link.ids[0],
      direction: 'dialled',
      address,
      localFingerprint: dialler.key.leaf,
      peer: certificateOf(acceptor),
      maxDatagramBytes,
    });
    this.#world.give(acceptor, {
      type: 'connection-opened',
      connection: link.ids[1],
      direction: 'accepted',
      address: sourceAddressOf(dialler, acceptor),
      localFingerprint: acceptor.key.leaf,
      peer: certificateOf(dialler),
      maxDatagramBytes,
    });
  }

  /** Without bandwidth a stream waits and a datagram is dropped. */
  send(node: SimulatedNode, connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    const { nowMs, random } = this.#world;
    const link = node.links.get(connection);
    if (link === undefined) return;
    const end = link.ends[0] === node ? 1 : 0;
    if (this.drops?.(node, link.ends[end], bytes) === true) return;
    countUplinkBytes(link, bytes.length);
    let leavesAtMs = nowMs;
    if (node.bytesPerSecond !== Number.POSITIVE_INFINITY) {
      if (channel === 'datagram' && node.uplinkFreeAtMs > nowMs + maxUplinkWaitMs) return;
      node.uplinkFreeAtMs = Math.max(nowMs, node.uplinkFreeAtMs) + (bytes.length / node.bytesPerSecond) * 1_000;
      leavesAtMs = node.uplinkFreeAtMs;
    }
    const delayMs = arrivalDelay(this.faults, channel, random);
    if (delayMs !== Number.POSITIVE_INFINITY) {
      link.lastArrivalMs[end] = Math.max(link.lastArrivalMs[end], leavesAtMs + delayMs);
      this.#world.deliver(leavesAtMs + delayMs, link, end, channel, bytes);
    }
    const duplicateMs = duplicateDelay(this.faults, channel, random);
    if (duplicateMs !== Number.POSITIVE_INFINITY)
      this.#world.deliver(leavesAtMs + duplicateMs, link, end, channel, bytes);
  }

  /** Whether a message passes the link now. Otherwise a stream is retransmitted, and the link may time out. */
  passes(link: SimulatedLink, end: 0 | 1, channel: Channel, bytes: Uint8Array): boolean {
    const from = link.ends[1 - end] as SimulatedNode;
    if (this.#isReached(from, link.ends[end])) return true;
    const { nowMs } = this.#world;
    if (channel === 'stream' && link.ends[end].links.has(link.ids[end]))
      this.#world.deliver(nowMs + 8 * retransmissionMs, link, end, channel, bytes);
    if (link.blockedAtMs === Number.POSITIVE_INFINITY) {
      link.blockedAtMs = nowMs;
      this.#world.schedule(this.#noticedAtMs(), () => this.#expire(link));
    }
    return false;
  }

  #expire(link: SimulatedLink): void {
    link.blockedAtMs = Number.POSITIVE_INFINITY;
    const [a, b] = link.ends;
    if (this.#isReached(a, b) && this.#isReached(b, a)) return;
    this.#lose(a, link);
    this.#lose(b, link);
  }

  /** The other end is notified after the messages that were sent before. */
  close(node: SimulatedNode, connection: ConnectionId, reason: string): void {
    const link = node.links.get(connection);
    if (link === undefined) return;
    node.links.delete(connection);
    const other = link.ends[0] === node ? link.ends[1] : link.ends[0];
    const isReached = this.#isReached(node, other);
    const { nowMs } = this.#world;
    const end = link.ends[0] === node ? 1 : 0;
    if (!isReached) return this.#world.schedule(this.#noticedAtMs(), () => this.#lose(other, link));
    const arrivesAtMs = Math.max(nowMs + this.faults.minLatencyMs, link.lastArrivalMs[end] + afterLastMs);
    this.#world.schedule(arrivesAtMs, () => this.drop(other, link, reason));
  }

  #noticedAtMs(): number {
    return this.#world.nowMs + unansweredMs + this.#world.random() * keepAliveMs;
  }

  /** Ends the links of a crashed process. The peers notice it later. */
  abandon(node: SimulatedNode): void {
    for (const link of node.links.values()) {
      const other = link.ends[0] === node ? link.ends[1] : link.ends[0];
      this.#world.schedule(this.#noticedAtMs(), () => this.#lose(other, link));
    }
    node.links.clear();
  }

  /** Ends the links of a running process. Both ends notice it later. */
  cut(node: SimulatedNode): void {
    for (const link of node.links.values())
      for (const end of link.ends) this.#world.schedule(this.#noticedAtMs(), () => this.#lose(end, link));
  }

  /** The process is paused: its peers give it up after a while, as they would a crashed one. */
  suspend(node: SimulatedNode): void {
    const { life } = node;
    for (const link of node.links.values())
      this.#world.schedule(this.#noticedAtMs(), () => {
        if (node.life !== life || this.#world.nowMs >= node.pausedUntilMs) return;
        this.#lose(link.ends[0] === node ? link.ends[1] : link.ends[0], link);
        this.drop(node, link, 'no answer');
      });
  }

  #lose(node: SimulatedNode, link: SimulatedLink): void {
    this.drop(node, link, 'no answer', 'lost');
  }

  drop(node: SimulatedNode, link: SimulatedLink, reason: string, cause?: ConnectionEndCause): void {
    const connection = link.ends[0] === node ? link.ids[0] : link.ids[1];
    if (!node.links.delete(connection)) return;
    this.#world.give(node, { type: 'connection-closed', connection, reason, ...(cause && { cause }) });
  }
}
