import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { expect, it, vi } from 'vitest';
import { describeSocketError, TcpConnection } from './tcp-connection.ts';
import { FrameReader, frameTypes } from './tcp-frames.ts';
import { transportLimits } from './transport-limits.ts';

const nameOf = (type: number) => Object.entries(frameTypes).find(([, known]) => known === type)?.[0];

/** A connection whose socket sends nothing by itself. */
function openConnection() {
  const socket = new Socket();
  const congestion = vi.spyOn(socket, 'writableLength', 'get').mockReturnValue(0);
  const connection: TcpConnection = new TcpConnection({
    id: 1,
    direction: 'accepted',
    socket,
    onWritten: () => connection.write(),
    remote: { host: '192.0.2.1', port: 1 },
    address: '192.0.2.1:1',
    ownLeaf: { fingerprint: new Uint8Array(32), isShared: false },
    count: () => undefined,
  });
  connection.tls = new TLSSocket(socket);
  const write = vi.spyOn(connection.tls, 'write').mockReturnValue(true);
  /** The frames that were written, in order. */
  const written = () => {
    const types: (string | undefined)[] = [];
    for (const [bytes] of write.mock.calls)
      new FrameReader().read(bytes as Buffer, (type) => types.push(nameOf(type)) > 0);
    return types;
  };
  return {
    connection,
    written,
    /** Bytes that the kernel does not accept yet. */
    setWaiting: (bytes: number) => congestion.mockReturnValue(bytes),
    /** The socket has sent the result of this call of `write`. */
    finishWrite: (index: number) => (write.mock.calls[index]?.[1] as unknown as (() => void) | undefined)?.(),
  };
}

it('pings regularly, whether the peer answers or not', () => {
  const { connection, written } = openConnection();
  // Sums of fractions are rounded, so a ping could be due a moment after its interval.
  const startMs = Math.ceil(performance.now());
  const pingsAfter = (ms: number) => {
    connection.pingIfDue(startMs + ms);
    return written().length;
  };
  const { tcpPingMs } = transportLimits;
  expect([0, tcpPingMs - 1, tcpPingMs, 2 * tcpPingMs].map(pingsAfter)).toEqual([1, 1, 2, 3]);
});

it('continues with its queue after a ping that had to wait', () => {
  const { connection, written, setWaiting, finishWrite } = openConnection();
  const message = Uint8Array.of(1);
  connection.enqueue('stream', message);
  connection.write();
  connection.pingIfDue(performance.now());
  connection.enqueue('stream', message);
  setWaiting(1);
  finishWrite(0);
  expect(written()).toEqual(['stream', 'ping']);
  setWaiting(0);
  finishWrite(1);
  expect(written()).toEqual(['stream', 'ping', 'stream']);
});

it('writes neither pings nor pongs to a peer that does not read, but expects an answer', () => {
  const { connection, written, setWaiting } = openConnection();
  setWaiting(1);
  connection.onPing();
  expect(connection.answerDeadline.atMs).toBe(Number.POSITIVE_INFINITY);
  connection.pingIfDue(performance.now());
  expect(connection.answerDeadline.atMs).toBeLessThan(Number.POSITIVE_INFINITY);
  expect(written()).toEqual([]);
  setWaiting(0);
  connection.onPing();
  expect(written()).toEqual(['pong']);
});

it.each(['ECONNRESET', 'EPIPE', 'ERR_STREAM_WRITE_AFTER_END'])('%s means that the other side has closed', (code) => {
  expect(describeSocketError(Object.assign(new Error(code), { code }))).toBe('closed by the other side');
});
