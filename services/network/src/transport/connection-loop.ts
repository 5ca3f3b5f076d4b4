/**
 * Processes the connections of one socket: each once per turn of the event loop in which something happened to it, and
 * when its deadline comes.
 */
import { followStalls, type Task } from '@starling/runtime';
import type { ConnectionId } from '@starling/gossip';
import { systemScheduler } from '../clock.ts';
import { requestCollection, residentBytes, residentLimitBytes } from './native-memory.ts';
import type { QuicConnection } from './quic-connection.ts';
import { authenticatePeer } from './peer-authentication.ts';
import { PortWatch, testPort } from './port-watch.ts';
import {
  closeReasons,
  type IncrementCounter,
  transportCloseCodes,
  type TransportOptions,
  unanswered,
} from './transport.ts';
import { transportLimits } from './transport-limits.ts';

/** Added to the library's deadlines, so that they have passed when it is called, milliseconds. */
const nativeDelayMs = 1;
/** A timer that is due this soon is moved when the deadlines have moved, milliseconds. */
const postponeWithinMs = 1_000;
/** Keep-alives and acknowledgements that are due this soon are sent with the present ones, milliseconds. */
const timerSlackMs = 20;

const packet = Buffer.alloc(transportLimits.payloadBytes);

export interface ConnectionLoopOptions extends Pick<
  TransportOptions,
  'host' | 'cluster' | 'trustedUntilMs' | 'isRevoked' | 'listener' | 'reclaimMemory' | 'watchesPorts'
> {
  /** Oldest first. */
  readonly connections: ReadonlyMap<ConnectionId, QuicConnection>;
  readonly count: IncrementCounter;
  readonly transmit: (bytes: Buffer, connection: QuicConnection) => void;
  /** Called for a connection whose time is over; closes it. */
  readonly expire: (connection: QuicConnection) => void;
  /** Called when a connection ends, with the phase in which it was. */
  readonly reportEnd: (connection: QuicConnection, phase: QuicConnection['phase']) => void;
  /** Called when its close was sent, and nothing is left to do. */
  readonly remove: (connection: QuicConnection) => void;
}

export class ConnectionLoop {
  readonly #options: ConnectionLoopOptions;
  /** To be processed in this turn. After `receive`, sending may wait for the acknowledgement delay. */
  #dirty = new Map<QuicConnection, 'receive' | 'send'>();
  #turnScheduled = false;
  #failedHandshakes = 0;
  #memoryCheckAtMs = 0;
  readonly #residentLimitBytes = residentLimitBytes(transportLimits.maxResidentBytes);
  #timer: Task | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  readonly #takeStallMs = followStalls(systemScheduler.lostTime);
  #stopped = false;

  constructor(options: ConnectionLoopOptions) {
    this.#options = options;
  }

  /** To be called for each new connection. */
  start(connection: QuicConnection): void {
    // A stall before the first connection is no reason to close that connection.
    if (this.#options.connections.size === 1) this.#takeStallMs();
    this.schedule(connection);
  }

  /**
   * Processes the connection at the end of this turn of the event loop, after everything that arrived with it. After
   * `receive` its messages are read in this turn, but acknowledgements, retransmissions and whatever else the library has
   * to send may wait until there is data to send or the acknowledgement delay is over.
   */
  schedule(connection: QuicConnection, after: 'receive' | 'send' = 'send'): void {
    if (after === 'send' || !this.#dirty.has(connection)) this.#dirty.set(connection, after);
    if (this.#turnScheduled) return;
    this.#turnScheduled = true;
    setImmediate(this.#processDirty);
  }

  /** Tells the peer and the listener. The connection is removed when the peer has acknowledged, or after `lingerMs`. */
  close(connection: QuicConnection, code: number, reason: string): void {
    const { phase } = connection;
    if (phase === 'closing' || phase === 'closed') return;
    // If a probe of the handshake is due before the close is sent, this version of the library never sends the close.
    this.#flush(connection);
    connection.close(code, reason);
    this.#flush(connection);
    connection.expiresAtMs = performance.now() + transportLimits.lingerMs;
    this.schedule(connection);
    this.#reportEnd(connection, phase);
  }

  /** Removes every connection without telling the peers. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    for (const connection of this.#all()) this.remove(connection);
  }

  #all(): QuicConnection[] {
    return [...this.#options.connections.values()];
  }

  /** Reads everything before it writes, so that answers and relayed records leave in the same turn, in as few packets as possible. */
  readonly #processDirty = (): void => {
    if (this.#stopped) return;
    this.#detectSuspension();
    this.#limitResidentMemory(performance.now());
    const unfinished: QuicConnection[] = [];
    // The turn stays scheduled while connections are read: the messages cause others to be sent.
    for (const connection of [...this.#dirty.keys()])
      if (connection.phase !== 'closed' && this.#read(connection) === 'more') unfinished.push(connection);
    this.#turnScheduled = false;
    const dirty = this.#dirty;
    this.#dirty = new Map();
    for (const connection of unfinished) this.schedule(connection);
    dirty.forEach(this.#write);
    this.#postponeTimer();
  };

  #read(connection: QuicConnection): 'done' | 'more' {
    const { listener } = this.#options;
    if (connection.phase === 'handshaking' && connection.native.isEstablished()) this.#authenticate(connection);
    if (connection.phase !== 'open' || !connection.hasUnread) return 'done';
    const result = connection.read((channel, bytes) => listener.onMessage(connection.id, channel, bytes));
    if (result === 'oversized') this.#closeForViolation(connection, closeReasons.oversized);
    if (connection.hasTooMuchUndelivered) {
      this.#closeForViolation(connection, 'it sent too much data that belongs to no message');
      this.#freeMemory(connection);
    }
    return result === 'more' ? 'more' : 'done';
  }

  readonly #write = (after: 'receive' | 'send', connection: QuicConnection): void => {
    if (connection.phase === 'closed') return;
    if (connection.hasTooManyStreams) this.close(connection, transportCloseCodes.expired, closeReasons.tooManyStreams);
    if (after === 'receive' && connection.canDelayAcknowledgement && !connection.hasQueued)
      return this.#removeOrReschedule(connection);
    if (connection.phase === 'open') connection.write();
    const flushed = this.#flush(connection);
    if (connection.phase === 'open') {
      const sentCount = connection.takeSentCount();
      if (sentCount > 0) this.#options.listener.onSent(connection.id, sentCount);
      if (connection.hasQueued && sentCount > 0) this.schedule(connection);
    }
    if (flushed === 'more' && connection.phase !== 'closing') this.schedule(connection);
    this.#removeOrReschedule(connection);
  };

  /** Closes the connection so that the engine bans the peer. */
  #closeForViolation(connection: QuicConnection, reason: string): void {
    connection.isViolation = true;
    this.close(connection, transportCloseCodes.limitExceeded, reason);
  }

  /** Removes a connection for which the library buffers data that never becomes a message. It does not linger: that data may be large. */
  #freeMemory(connection: QuicConnection): void {
    this.#options.count('connections_closed_memory');
    this.remove(connection);
    this.#reclaimMemory();
  }

  #reclaimMemory(): void {
    (this.#options.reclaimMemory ?? requestCollection)();
  }

  /**
   * The last resort when the process is too large: closes the connection for which the library buffers the most, at most one
   * per interval, so that its memory is freed before the next one is judged. That is no violation: an honest peer may have
   * this much in transit.
   */
  #limitResidentMemory(nowMs: number): void {
    if (nowMs < this.#memoryCheckAtMs) return;
    this.#memoryCheckAtMs = nowMs + transportLimits.memoryCheckMs;
    let largest: QuicConnection | undefined;
    for (const connection of this.#options.connections.values())
      if (connection.undeliveredBytes > (largest?.undeliveredBytes ?? transportLimits.minFreedBytes))
        largest = connection;
    if (largest === undefined || residentBytes() < this.#residentLimitBytes) return;
    this.close(
      largest,
      transportCloseCodes.limitExceeded,
      'memory is short, and this connection buffers the most data',
    );
    this.#freeMemory(largest);
  }

  /** Sends the packets that the library has ready, up to the limit of one turn. */
  #flush(connection: QuicConnection): 'all' | 'more' {
    connection.resetPendingAcknowledgements();
    for (let count = 0; count < transportLimits.packetsPerTurn; count++) {
      let sent: ReturnType<QuicConnection['native']['send']>;
      try {
        sent = connection.native.send(packet);
      } catch {
        this.#options.count('sends_failed');
        return 'all';
      }
      if (sent === null) return 'all';
      connection.onPacketSent();
      // A copy, because the socket may send it later.
      this.#options.transmit(Buffer.from(packet.subarray(0, sent[0])), connection);
    }
    return 'more';
  }

  /** Opens the connection, or closes it, once the TLS handshake is complete. */
  #authenticate(connection: QuicConnection): void {
    const { listener } = this.#options;
    const { native, options } = connection;
    const chain = native.peerCertChain() ?? [];
    const isResumed = native.isResumed() || native.isInEarlyData();
    const peer = authenticatePeer({ chain, isResumed, ownLeaf: options.ownLeaf }, this.#options);
    if (!peer.ok) {
      this.#options.count(`peers_refused_${peer.reason.name}`);
      connection.ownRejection = peer.reason.rejection;
      return this.close(connection, peer.reason.code, peer.reason.text);
    }
    connection.chain = chain;
    connection.phase = 'open';
    connection.expiresAtMs = peer.value.expiresAtMs;
    connection.maxDatagramBytes = Math.min(connection.maxDatagramBytes, native.dgramMaxWritableLen() ?? 0);
    this.#options.count('handshakes');
    if (this.#options.watchesPorts === true) this.#watchPort(connection);
    listener.onOpened({
      connection: connection.id,
      direction: options.direction,
      address: options.address,
      localFingerprint: options.ownLeaf.fingerprint,
      peer: peer.value.certificate,
      maxDatagramBytes: connection.maxDatagramBytes,
    });
  }

  #watchPort(connection: QuicConnection): void {
    const onClosed = (): void => {
      // A peer that has answered meanwhile is not behind the port that refused.
      if (connection.phase !== 'open' || connection.answerDeadline.atMs === Number.POSITIVE_INFINITY) return;
      this.#options.count('connections_closed_unanswered');
      connection.isPortClosed = true;
      this.close(connection, transportCloseCodes.expired, closeReasons.portClosed);
    };
    connection.portWatch = new PortWatch(() => testPort(connection.options.remote, this.#options.host), onClosed);
  }

  /** Removes a connection that has ended, and sets the deadline of a connection that has not. */
  #removeOrReschedule(connection: QuicConnection): void {
    const { native } = connection;
    if (native.isClosed()) return this.remove(connection);
    if (native.isDraining() && connection.phase !== 'closing') {
      this.#reportEnd(connection, connection.phase);
      connection.phase = 'closing';
    }
    // The library's timer is ignored until the close is sent: before that it may be due at every call.
    const timeout = connection.phase === 'closing' && !native.isDraining() ? null : native.timeout();
    const nativeAtMs = timeout === null ? Number.POSITIVE_INFINITY : performance.now() + timeout + nativeDelayMs;
    const keepAliveAtMs = connection.phase === 'open' ? connection.keepAliveAtMs : Number.POSITIVE_INFINITY;
    connection.deadlineMs = Math.min(
      nativeAtMs,
      keepAliveAtMs,
      connection.expiresAtMs,
      connection.acknowledgeAtMs,
      connection.phase === 'open' ? connection.useReserveAtMs : Number.POSITIVE_INFINITY,
      connection.phase === 'open' ? connection.answerDeadline.atMs : Number.POSITIVE_INFINITY,
    );
    this.#wakeNoLaterThan(connection.deadlineMs);
  }

  /** Removes a connection at once, even if its close was not sent. */
  remove(connection: QuicConnection): void {
    const { phase } = connection;
    if (phase === 'closed') return;
    if (phase !== 'closing') this.#reportEnd(connection, phase);
    connection.phase = 'closed';
    this.#dirty.delete(connection);
    this.#options.remove(connection);
  }

  #reportEnd(connection: QuicConnection, phase: QuicConnection['phase']): void {
    this.#options.reportEnd(connection, phase);
    if (phase === 'open') return;
    this.#failedHandshakes += 1;
    if (this.#failedHandshakes % transportLimits.collectAfterHandshakes === 0) this.#reclaimMemory();
  }

  /** `atMs` is on the clock of `performance.now()`. */
  #wakeNoLaterThan(atMs: number): void {
    if (this.#stopped || atMs >= this.#timerAtMs) return;
    const previous = this.#timer;
    this.#timerAtMs = atMs;
    const delayMs = Math.max(0, Math.ceil(atMs - performance.now()));
    this.#timer = systemScheduler.after(delayMs, () => this.#onTimer());
    // In this order, the scheduler sets its timer once and not twice.
    previous?.cancel();
  }

  /** Most deadlines move before they come: without this, most timers would run in vain. */
  #postponeTimer(): void {
    const remainingMs = this.#timerAtMs - performance.now();
    // A late timer must run, since other deadlines may have passed.
    if (remainingMs > postponeWithinMs || remainingMs < 0) return;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { deadlineMs } of this.#options.connections.values()) nextMs = Math.min(nextMs, deadlineMs);
    if (nextMs <= this.#timerAtMs || nextMs === Number.POSITIVE_INFINITY) return;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    this.#wakeNoLaterThan(nextMs);
  }

  /** Looks at every connection: there are few, and a heap would cost more than it saves. */
  #onTimer(): void {
    const nowMs = performance.now();
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    this.#detectSuspension();
    for (const connection of this.#all()) {
      const sendAtMs = Math.min(connection.keepAliveAtMs, connection.acknowledgeAtMs);
      if (connection.deadlineMs > nowMs && (connection.phase !== 'open' || sendAtMs > nowMs + timerSlackMs)) {
        this.#wakeNoLaterThan(connection.deadlineMs);
        continue;
      }
      // The library is about to send a probe for packets that were not acknowledged.
      if (connection.native.timeout() === 0) {
        connection.expectAnswer();
        connection.portWatch?.onOverdue();
      }
      connection.native.onTimeout();
      if (connection.expiresAtMs <= nowMs) {
        if (connection.phase === 'closing') this.remove(connection);
        else this.#options.expire(connection);
      } else if (connection.phase === 'open' && connection.answerDeadline.hasPassed(nowMs)) {
        this.#options.count('connections_closed_unanswered');
        connection.isLost = true;
        this.close(connection, transportCloseCodes.expired, unanswered);
      } else if (connection.phase === 'open' && connection.keepAliveAtMs <= nowMs + timerSlackMs) {
        connection.keepAlive();
      }
      this.schedule(connection);
    }
  }

  /**
   * Closes every connection after this process was suspended (SIGSTOP, a sleeping machine), because the peers have given
   * the connections up. A starved process keeps its connections, since starved peers still wait (answer-deadline.ts).
   */
  #detectSuspension(): void {
    // A stall counts from the first timer that was due, so the silence may have begun one keep-alive earlier.
    if (this.#takeStallMs() + transportLimits.keepAliveMs <= transportLimits.suspendedMs) return;
    if (systemScheduler.lostTime.isStarved()) return;
    for (const connection of this.#all())
      this.close(connection, transportCloseCodes.expired, closeReasons.wasSuspended);
  }
}
