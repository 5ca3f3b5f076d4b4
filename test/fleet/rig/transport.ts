/** The gossip transport of the fleet. It behaves like QUIC, and measures its links with the real echo protocol. */
import type { Address, Channel, ConnectionEndCause, ConnectionId, PeerCertificate } from '@starling/gossip';
import type { LinkReading, LostTime, PacketCount, ProbeResult, ProbeType } from '@starling/runtime';
import { Echo, increaseOf, isEcho } from '../../../services/network/src/transport/echo.ts';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import {
  closedWithoutReason,
  closeReasons,
  type ConnectionStatistics,
  type Transport,
  type TransportGauges,
  type TransportListener,
  unanswered,
} from '../../../services/network/src/transport/transport.ts';
import { maxDatagramBytes, retransmissionMs } from '../../protocol/simulator/src/link-faults.ts';
import type { Machine } from './machine.ts';
import type { VirtualProcess } from './time.ts';

export const gossipPort = 9_740;
const latencyMs = 1;
/** A dead path is noticed 3.4 s after an unanswered PING, which is sent at least every 2.7 s (PROTOCOL 2.5). */
const unansweredMs = 3_400;
const keepAliveMs = 2_700;
const unknownAuthority = 'refused here: TLS alert 48, certificate of an unknown authority';

/** One end of a connection. */
interface End {
  readonly id: ConnectionId;
  readonly echo: Echo;
  readonly peer: FleetTransport;
  readonly peerId: ConnectionId;
  /** The addresses of both ends at the handshake. The connection dies if a machine gets another address. */
  readonly addresses: string;
  traffic: PacketCount;
  trafficAtLastReading: PacketCount;
  /** When the last message of this end arrives. A close arrives after that message. */
  lastArrivalMs: number;
  isTimingOut: boolean;
}

export class FleetTransport implements Transport {
  readonly #machine: Machine;
  readonly #process: VirtualProcess;
  readonly #certificate: PeerCertificate;
  readonly #listener: TransportListener;
  readonly #lostTime: LostTime;
  readonly #ends = new Map<ConnectionId, End>();
  #lastId = 0;
  #isOpen = true;

  constructor(
    machine: Machine,
    process: VirtualProcess,
    certificate: PeerCertificate,
    listener: TransportListener,
    lostTime: LostTime,
  ) {
    this.#lostTime = lostTime;
    this.#machine = machine;
    this.#process = process;
    this.#certificate = certificate;
    this.#listener = listener;
  }

  get address(): Address {
    return `${this.#machine.address}:${gossipPort}`;
  }

  dial(address: Address): ConnectionId {
    const id = ++this.#lastId;
    const attempt = (waitedMs: number): void => {
      if (!this.#isOpen) return;
      const peer = this.#findDiallable(address)?.node.transport;
      if (peer !== undefined && !this.#trusts(peer) && this.#pathLossTo(peer) < 1)
        return this.#listener.onDialFailed(id, address, unknownAuthority);
      if (peer !== undefined && this.#machine.network.random() >= this.#lossTo(peer))
        return this.#connect(id, peer, address);
      if (waitedMs >= transportLimits.handshakeMs)
        return this.#listener.onDialFailed(id, address, closeReasons.dialUnanswered);
      this.#process.after(1_000, () => attempt(waitedMs + 1_000));
    };
    this.#process.after(4 * latencyMs, () => attempt(0));
    return id;
  }

  send(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    const end = this.#ends.get(connection);
    if (end === undefined) return;
    this.#transmit(end, channel, bytes.slice());
    void Promise.resolve().then(() => this.#listener.onSent(connection, 1));
  }

  close(connection: ConnectionId, _code: number, reason: string): void {
    const end = this.#ends.get(connection);
    if (end === undefined) return;
    this.#ends.delete(connection);
    this.#process.after(0, () => this.#listener.onClosed(connection, reason, null));
    const { peer, peerId, lastArrivalMs } = end;
    const delayMs = Math.max(0, lastArrivalMs - this.#machine.timeline.nowMs) + latencyMs;
    if (this.#lossTo(peer) < 1)
      peer.#process.after(delayMs, () => peer.#drop(peerId, `${closedWithoutReason}: ${reason}`, null));
    else peer.checkPaths();
  }

  /** Starts the timeout of each connection whose peer no longer answers. */
  checkPaths(): void {
    for (const end of this.#ends.values()) {
      const isDead = (ignoresPause = false): boolean =>
        !end.peer.#ends.has(end.peerId) || this.#hasMoved(end) || this.#lossTo(end.peer, ignoresPause) === 1;
      if (end.isTimingOut || !isDead()) continue;
      end.isTimingOut = true;
      const pingDelayMs = keepAliveMs * this.#machine.network.random();
      const starvedUntilMs = this.#machine.timeline.nowMs + pingDelayMs + transportLimits.starvedUnansweredMs;
      const { pausedUntilMs } = end.peer.#process;
      const onTimeout = (): void => {
        const remainingMs = starvedUntilMs - this.#machine.timeline.nowMs;
        // A peer that has run between two stalls has answered, and the wait starts anew.
        const hasAnswered = end.peer.#process.pausedUntilMs !== pausedUntilMs && !isDead(true);
        if (!hasAnswered && isDead() && remainingMs > 0 && this.#lostTime.isStarved())
          return void this.#process.after(remainingMs, onTimeout);
        end.isTimingOut = false;
        if (hasAnswered) return this.checkPaths();
        if (!isDead()) return;
        this.#drop(end.id, unanswered, 'lost');
        end.peer.checkPaths();
      };
      this.#process.after(unansweredMs + pingDelayMs, onTimeout);
    }
  }

  async probePath(address: Address, type: ProbeType): Promise<ProbeResult> {
    const { network } = this.#machine;
    // A router lets the packets of an open connection pass, but admits no new connection.
    const connected = [...this.#ends.values()].find(({ peer }) => peer.#addressSeenBy(this) === address)?.peer;
    const target = this.#findDiallable(address) ?? (connected && type !== 'connect' ? connected.#machine : undefined);
    const peer = target?.node.transport;
    const isAnswered = peer !== undefined && network.random() >= this.#lossTo(peer, type === 'connect') ** 3;
    const hasSmallMtu = [this.#machine, target].some((end) => end && network.machinesWithSmallMtu.has(end.name));
    const isTooLarge = isAnswered && hasSmallMtu && type.startsWith('large-');
    await this.#process.sleep(isAnswered && !isTooLarge ? 2 * latencyMs : transportLimits.probeMs);
    if (isTooLarge) return 'lost';
    return isAnswered ? 'passed' : type === 'large-frame' ? 'unknown' : 'lost';
  }

  requestEcho(connection: ConnectionId): void {
    const end = this.#ends.get(connection);
    end?.echo.request();
    if (end !== undefined) this.#sendEcho(end);
  }

  readLink(connection: ConnectionId): LinkReading | null {
    const end = this.#ends.get(connection);
    if (end === undefined) return null;
    const traffic = increaseOf(end.traffic, end.trafficAtLastReading);
    end.trafficAtLastReading = end.traffic;
    const { roundTripMs, sent, received } = end.echo.read();
    return { roundTripMs, loss: { traffic, sent, received } };
  }

  statistics(connection: ConnectionId): ConnectionStatistics | null {
    const end = this.#ends.get(connection);
    if (end === undefined) return null;
    const { loss, delayMs } = this.#machine.network.roundTrip(this.#machine, end.peer.#machine, gossipPort);
    return { tcpReason: null, roundTripMs: 2 * latencyMs + delayMs, lossRatio: loss, bytesSent: 0, bytesReceived: 0 };
  }

  recheckTrust(): void {}

  counters(): Readonly<Record<string, number>> {
    return {};
  }

  gauges(): TransportGauges {
    return { connections: this.#ends.size, halfOpen: 0, receiveBufferBytes: 2 ** 21 };
  }

  async shutdown(): Promise<void> {
    for (const connection of [...this.#ends.keys()]) this.close(connection, 0, 'the node shuts down');
    this.#isOpen = false;
  }

  #findDiallable(address: Address): Machine | undefined {
    const { network } = this.#machine;
    const target = network.find(address.replace(/:\d+$/, ''));
    return target !== undefined && network.admits(this.#machine, target) ? target : undefined;
  }

  #addressSeenBy(peer: FleetTransport): Address {
    return this.#machine.network.sourceOf(this.#machine, peer.#machine, gossipPort);
  }

  /** Returns the share of packets to the peer that get no answer. The kernel answers also for a paused process. */
  #lossTo(peer: FleetTransport, isAnsweredByKernel = false): number {
    return this.#trusts(peer) && peer.#trusts(this) ? this.#pathLossTo(peer, isAnsweredByKernel) : 1;
  }

  #trusts(peer: FleetTransport): boolean {
    return this.#machine.node.authority.trusted.includes(peer.#machine.node.authority.root);
  }

  #pathLossTo(peer: FleetTransport, isAnsweredByKernel = false): number {
    const { network, timeline } = this.#machine;
    const isListening =
      peer.#isOpen && peer.#process.isAlive && (isAnsweredByKernel || peer.#process.pausedUntilMs <= timeline.nowMs);
    if (!isListening) return 1;
    if ([this.#machine, peer.#machine].some((machine) => machine.node.certificate.notAfterMs < machine.wallMs()))
      return 1;
    return network.roundTrip(this.#machine, peer.#machine, gossipPort).loss;
  }

  #connect(id: ConnectionId, peer: FleetTransport, address: Address): void {
    const peerId = ++peer.#lastId;
    const acceptAtPeer = peer.#addEnd(peerId, this, id);
    peer.#process.after(0, () => acceptAtPeer('accepted', this.#addressSeenBy(peer)));
    this.#addEnd(id, peer, peerId)('dialled', address);
  }

  /** Returns the function that tells the driver about the new connection. */
  #addEnd(
    id: ConnectionId,
    peer: FleetTransport,
    peerId: ConnectionId,
  ): (direction: 'dialled' | 'accepted', address: Address) => void {
    const traffic = { packets: 0, lost: 0 };
    const echo = new Echo(() => false);
    const end = { id, peer, peerId, echo, traffic, trafficAtLastReading: traffic };
    this.#ends.set(id, { ...end, addresses: this.address + peer.address, lastArrivalMs: 0, isTimingOut: false });
    const fields = { localFingerprint: this.#certificate.fingerprint, peer: peer.#certificate, maxDatagramBytes };
    return (direction, address) => this.#listener.onOpened({ connection: id, direction, address, ...fields });
  }

  #hasMoved({ addresses, peer }: End): boolean {
    return addresses !== this.address + peer.address;
  }

  #sendEcho(end: End): void {
    this.#transmit(end, 'datagram', end.echo.take(this.#process.now().monotonicMs));
  }

  #transmit(end: End, channel: Channel, bytes: Uint8Array): void {
    const { network, timeline } = this.#machine;
    const { peer, peerId } = end;
    const { loss, delayMs } = network.path(this.#machine, peer.#machine, gossipPort);
    const isLost = this.#hasMoved(end) || (loss > 0 && network.random() < loss);
    end.traffic = { packets: end.traffic.packets + 1, lost: end.traffic.lost + Number(isLost) };
    if (!isLost) {
      end.lastArrivalMs = Math.max(end.lastArrivalMs, timeline.nowMs + latencyMs + delayMs);
      peer.#process.after(latencyMs + delayMs, () => peer.#receive(peerId, channel, bytes));
    } else if (channel === 'stream')
      this.#process.after(retransmissionMs, () => this.#ends.has(end.id) && this.#transmit(end, channel, bytes));
  }

  #receive(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    const end = this.#ends.get(connection);
    if (end === undefined) return;
    if (channel === 'stream' || !isEcho(bytes)) return this.#listener.onMessage(connection, channel, bytes);
    end.echo.receive(Buffer.from(bytes), this.#process.now().monotonicMs);
    if (end.echo.isDue) this.#sendEcho(end);
  }

  #drop(connection: ConnectionId, reason: string, cause: ConnectionEndCause | null): void {
    if (this.#ends.delete(connection)) this.#listener.onClosed(connection, reason, cause);
  }
}
