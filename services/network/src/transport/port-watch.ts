/**
 * Tells a dead process from a silent one (PROTOCOL 2.9). The kernel of the peer's machine refuses a UDP packet for a closed
 * port, but accepts the packet for a blocked process. Only a connected socket reports a refusal, so each test has its own.
 */
import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { HostPort } from '@starling/runtime';
import { transportLimits } from './transport-limits.ts';

export type PortAnswer = 'refused' | 'silent' | 'unknown';

/** A packet with a short header and an unknown connection id, which every release drops without an answer. */
const testPacket = Buffer.alloc(1 + transportLimits.connectionIdBytes);

/** Never rejects, and does not keep the process running. */
export function testPort(remote: HostPort, localHost: string): Promise<PortAnswer> {
  return new Promise((resolve) => {
    const socket = createSocket(isIP(remote.host) === 6 ? 'udp6' : 'udp4').unref();
    let isFinished = false;
    const finish = (answer: PortAnswer): void => {
      if (isFinished) return;
      isFinished = true;
      clearTimeout(timer);
      socket.close();
      resolve(answer);
    };
    // After a stall of this process, the refusal may wait in the socket: read it first.
    const timer = setTimeout(() => setImmediate(finish, 'silent'), transportLimits.portTestMs).unref();
    socket.on('error', ({ code }: NodeJS.ErrnoException) => finish(code === 'ECONNREFUSED' ? 'refused' : 'unknown'));
    const send = (): void => socket.send(testPacket, (error) => error && finish('unknown'));
    socket.once('connect', send).bind({ address: localHost === '::' ? undefined : localHost, exclusive: true }, () => {
      if (!isFinished) socket.connect(remote.port, remote.host);
    });
  });
}

/**
 * A router or firewall may refuse every packet from a new source port, although the peer runs. So a refusal counts only if a
 * first test, made when the peer had just answered, was not refused.
 */
export class PortWatch {
  readonly #test: () => Promise<PortAnswer>;
  readonly #onClosed: () => void;
  #isReady = false;

  constructor(test: () => Promise<PortAnswer>, onClosed: () => void) {
    this.#test = test;
    this.#onClosed = onClosed;
    void test().then((answer) => (this.#isReady = answer === 'silent'));
  }

  /** To be called when an answer of the peer is overdue. Only one test runs at a time. */
  onOverdue(): void {
    if (!this.#isReady) return;
    this.#isReady = false;
    void this.#test().then((answer) => {
      if (answer === 'refused') this.#onClosed();
      else this.#isReady = true;
    });
  }
}
