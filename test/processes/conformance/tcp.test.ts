/** Attacks and errors that only TCP allows. The clients use TLS directly, to do what the transport never does. */
import { type AddressInfo, connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { limits } from '@starling/gossip';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  encodeFrames,
  FrameReader,
  frameTypes,
  setupFrame,
} from '../../../services/network/src/transport/tcp-frames.ts';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import type { IssuedLeaf } from '../../support/authority.ts';
import { createCostlyChain } from '../../support/costly-chain.ts';
import { eventually } from '../../support/eventually.ts';
import { connect, credentialsOf, leafUri, type TransportEndpoint } from '../../support/transport-endpoint.ts';
import { openHonestEndpoint, openTestEndpoint, sharedTestAuthority } from './endpoints.ts';

const portOf = ({ transport }: TransportEndpoint) => Number(transport.address.split(':')[1]);

interface ClientOptions {
  readonly hasCertificate?: boolean;
  readonly session?: Buffer;
  /** By default one of its own. */
  readonly leaf?: IssuedLeaf;
  readonly localAddress?: string;
}

/** A client whose TLS handshake is complete. */
async function openTlsClient(target: TransportEndpoint, options: ClientOptions = {}): Promise<TLSSocket> {
  const authority = await sharedTestAuthority();
  const leaf = options.hasCertificate === false ? {} : (options.leaf ?? (await authority.issue([leafUri()])));
  const socket = connectTls({
    ...leaf,
    ...(options.session === undefined ? {} : { session: options.session }),
    socket: openStrangerOn(target, options.localAddress ?? '127.0.0.1'),
    ca: authority.root,
    checkServerIdentity: () => undefined,
    ALPNProtocols: ['starling/1'],
  });
  socket.on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  await new Promise<void>((resolve) => socket.once('secureConnect', resolve));
  return socket;
}

/** A client that the transport has admitted. */
async function openAdmittedClient(target: TransportEndpoint): Promise<TLSSocket> {
  const client = await openTlsClient(target);
  client.write(encodeFrames([setupFrame({ port: 9, quicObstacle: null })]));
  await eventually('the client is admitted', () => target.listener.opened.length === 1);
  return client;
}

function openStrangerOn(target: TransportEndpoint, host: string): Socket {
  const socket = connectTcp({ host: '127.0.0.1', port: portOf(target), localAddress: host });
  socket.on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  return socket;
}

const counterOf = (end: TransportEndpoint, name: string) => end.transport.counters()[name] ?? 0;

describe('a TCP client', () => {
  it('without a certificate is refused, and receives only the reason', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openTlsClient(honest, { hasCertificate: false });
    const received: Buffer[] = [];
    client.on('data', (bytes: Buffer) => received.push(bytes));
    await eventually('refused', () => counterOf(honest, 'peers_refused_no-certificate') === 1);
    await eventually('the connection is closed', () => client.destroyed);
    expect(Buffer.concat(received).subarray(5).toString()).toBe('certificate refused: no-certificate');
    expect(honest.listener.opened).toEqual([]);
  });

  it('cannot resume a session without its certificate', async () => {
    const honest = await openHonestEndpoint('TCP');
    const first = await openTlsClient(honest);
    const session = await new Promise<Buffer>((resolve) => {
      first.once('session', resolve);
      first.resume();
    });
    const again = await openTlsClient(honest, { session, hasCertificate: false });
    await eventually('refused', () => counterOf(honest, 'peers_refused_no-certificate') === 1);
    expect(again.isSessionReused()).toBe(false);
  });

  it('is refused when its first frame is not a setup', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openTlsClient(honest);
    client.write(encodeFrames([{ type: frameTypes.stream, payload: Uint8Array.of(1) }]));
    await eventually('refused', () => counterOf(honest, 'handshakes_failed') === 1);
    expect(honest.listener.messages).toEqual([]);
  });

  it('that sends no setup counts as half-open, and can be evicted', async () => {
    const honest = await openHonestEndpoint('TCP');
    const leaf = await (await sharedTestAuthority()).issue([leafUri()]);
    const silent = { leaf, localAddress: '127.0.1.1' };
    for (let i = 0; i <= limits.maxHandshakesPerLeaf; i++) await openTlsClient(honest, silent);
    await eventually('one is refused', () => counterOf(honest, 'peers_refused_handshakes') === 1);
    expect(honest.transport.gauges().halfOpen).toBe(limits.maxHandshakesPerLeaf);
    for (let i = 0; i < transportLimits.maxHalfOpen; i++) openStrangerOn(honest, `127.0.2.${1 + (i % 32)}`);
    await eventually('as many are evicted', () => counterOf(honest, 'handshakes_displaced') === 4);
    expect(honest.transport.gauges().halfOpen).toBe(transportLimits.maxHalfOpen);
  });

  it('may send frames of unknown types, which are ignored', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openAdmittedClient(honest);
    const message = { type: frameTypes.stream, payload: Uint8Array.of(7) };
    client.write(Buffer.concat([Buffer.of(99, 0, 0, 2, 1, 2), encodeFrames([message])]));
    await eventually('the message arrived', () => honest.listener.messages.length === 1);
  });

  it('is disconnected when it announces a frame that is too long', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openAdmittedClient(honest);
    client.write(Buffer.of(frameTypes.stream, 1, 0, 1));
    const closed = await eventually('closed', () => honest.listener.closed[0]);
    expect(closed).toMatchObject({ reason: 'a message is too long', cause: 'violation' });
  });

  it('that reads nothing loses datagrams, but no reliable message', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openAdmittedClient(honest);
    const { connection = 0 } = honest.listener.opened[0] ?? {};
    let sent = 0;
    await eventually('datagrams are dropped', () => {
      for (let i = 0; i < 20; i++) honest.transport.send(connection, 'stream', new Uint8Array(60_000).fill(sent++));
      honest.transport.send(connection, 'datagram', new Uint8Array(1_000));
      return counterOf(honest, 'datagrams_dropped_congestion') > 0;
    });
    const reader = new FrameReader();
    const received: number[] = [];
    client.on('data', (chunk: Buffer) =>
      reader.read(chunk, (type, payload) => {
        if (type === frameTypes.stream) received.push(payload[0] as number);
        return true;
      }),
    );
    await eventually('every reliable message arrives', () => received.length === sent);
    expect(received).toEqual(Array.from({ length: sent }, (_, i) => i & 0xff));
    expect(honest.listener.closed).toEqual([]);
  });

  it('that floods an endpoint with pings gets few answers', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openAdmittedClient(honest);
    const before = counterOf(honest, 'bytes_sent');
    const ping = { type: frameTypes.ping, payload: new Uint8Array(0) };
    const message = { type: frameTypes.stream, payload: Uint8Array.of(1) };
    const pings = encodeFrames(Array.from({ length: 50_000 }, () => ping));
    client.write(Buffer.concat([pings, encodeFrames([message])]));
    await eventually('every ping was read', () => honest.listener.messages.length === 1);
    expect(counterOf(honest, 'bytes_sent') - before).toBeLessThan(pings.length / 10);
  });

  it('that sends thousands of messages in one TLS record does not occupy the event loop', async () => {
    const honest = await openHonestEndpoint('TCP');
    const client = await openAdmittedClient(honest);
    const { messages } = honest.listener;
    const [count, perTurn] = [3_000, [0]];
    const onTurn = () => {
      perTurn.push(messages.length - perTurn.reduce((sum, one) => sum + one));
      if (messages.length < count) setImmediate(onTurn);
    };
    onTurn();
    const message = { type: frameTypes.stream, payload: Uint8Array.of(1) };
    client.write(encodeFrames(Array.from({ length: count }, () => message)));
    await eventually('every message arrived', () => messages.length === count);
    expect(Math.max(...perTurn)).toBeLessThanOrEqual(transportLimits.datagramsPerTurn);
  });

  it('that no longer answers is dropped', async () => {
    const honest = await openHonestEndpoint('TCP');
    await openAdmittedClient(honest);
    const closed = await eventually('dropped', () => honest.listener.closed[0], 2 * transportLimits.unansweredMs);
    expect(closed).toMatchObject({ reason: 'no answer', cause: 'lost' });
  });

  it('that vanishes without a close is lost', async () => {
    const honest = await openHonestEndpoint('TCP');
    (await openAdmittedClient(honest)).destroy();
    const closed = await eventually('the connection has ended', () => honest.listener.closed[0]);
    expect(closed).toMatchObject({ reason: 'closed by the other side', cause: 'lost' });
  });
});

it('every message that a TCP peer sent before it closed the connection arrives, and the reason', async () => {
  const [a, b] = [await openHonestEndpoint('TCP'), await openHonestEndpoint('TCP')];
  const { out } = await connect(a, b);
  const count = 1_000;
  for (let i = 0; i < count; i++) a.transport.send(out.connection, 'stream', Uint8Array.of(1));
  await eventually('all are sent', () => a.listener.sent === count);
  a.transport.close(out.connection, 3, 'enough');
  const closed = await eventually('closed', () => b.listener.closed[0]);
  expect(closed).toMatchObject({ reason: 'closed by the other side: enough', cause: null });
  expect(b.listener.messages).toHaveLength(count);
});

it('a TCP endpoint closes its connections after the process was suspended for longer than its peers wait', async () => {
  const [a, b] = [await openHonestEndpoint('TCP'), await openHonestEndpoint('TCP')];
  await connect(a, b);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + transportLimits.suspendedMs + 1_000);
  onTestFinished(() => clock.mockRestore());
  const closed = await eventually('closed', () => a.listener.closed[0]);
  expect(closed.reason).toContain('was suspended');
});

describe('unauthenticated TCP clients', () => {
  it('are dropped when they send more than a handshake needs', async () => {
    const honest = await openHonestEndpoint('TCP');
    const stranger = openStrangerOn(honest, '127.0.0.1');
    // The beginning of a ClientHello of 100,000 bytes, in a record of 16,000.
    const record = Buffer.alloc(5 + 16_000);
    record.set([22, 3, 1, 0x3e, 0x80, 1, 0x01, 0x86, 0xa0, 3, 3]);
    stranger.write(record);
    await eventually('dropped', () => counterOf(honest, 'connections_dropped_handshake_bytes') === 1);
    await eventually('closed', () => honest.transport.gauges().connections === 0);
  });

  it('are limited in number and time, and an honest peer still connects', async () => {
    const honest = await openHonestEndpoint('TCP');
    // From several sources, since each has its own rate limit.
    for (let i = 0; i < transportLimits.maxHalfOpen + 30; i++) openStrangerOn(honest, `127.0.1.${1 + (i % 16)}`);
    await eventually('the oldest were evicted', () => counterOf(honest, 'handshakes_displaced') === 30);
    expect(honest.transport.gauges().halfOpen).toBe(transportLimits.maxHalfOpen);
    await connect(await openHonestEndpoint('TCP'), honest);
    await eventually('all of them timed out', () => honest.transport.gauges().halfOpen === 0);
    expect(counterOf(honest, 'handshakes_late')).toBeGreaterThan(0);
  });

  it('from one source are limited in rate, and do not lock out another source', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openHonestEndpoint('TCP');
    for (let i = 0; i < transportLimits.tcpAcceptsPerSource + 20; i++) openStrangerOn(honest, '127.0.1.1');
    await eventually('the rate limit applies', () => counterOf(honest, 'connections_dropped_accept_rate') > 0);
    expect(honest.transport.gauges().halfOpen).toBeLessThanOrEqual(transportLimits.maxHalfOpenPerSource);
    const credentials = credentialsOf(await authority.issue([leafUri()]), authority);
    await connect(await openTestEndpoint(credentials, { host: '127.0.2.1', protocol: 'TCP' }), honest);
  });

  it('whose certificates take long to verify are rejected for a while, and do not lock out another source', async () => {
    const honest = await openHonestEndpoint('TCP');
    // With the default, post-quantum key share, this handshake would exceed the limit of bytes first.
    const costly = { ...(await createCostlyChain(6)), ecdhCurve: 'X25519' };
    const refused = () => counterOf(honest, 'handshakes_failed');
    const rejected = () => counterOf(honest, 'connections_dropped_handshake_cpu');
    while (rejected() === 0) {
      const before = refused();
      const socket = openStrangerOn(honest, '127.0.1.1');
      connectTls({ ...costly, socket, rejectUnauthorized: false, ALPNProtocols: ['starling/1'] }).on(
        'error',
        () => null,
      );
      await eventually('refused or rejected', () => refused() + rejected() > before);
    }
    await connect(await openHonestEndpoint('TCP'), honest);
  });

  it('cannot send more than a handshake needs when they are dialled', async () => {
    const stranger = createTlsServer(await createCostlyChain(10));
    onTestFinished(() => void stranger.close());
    await new Promise<void>((resolve) => stranger.listen(0, '127.0.0.1', resolve));
    const honest = await openHonestEndpoint('TCP');
    honest.transport.dial(`127.0.0.1:${(stranger.address() as AddressInfo).port}`);
    await eventually('the dial failed', () => honest.listener.failed.length === 1);
    expect(counterOf(honest, 'connections_dropped_handshake_bytes')).toBe(1);
  });

  it('that do not speak TLS do not disturb an honest peer', async () => {
    const [honest, peer] = [await openHonestEndpoint('TCP'), await openHonestEndpoint('TCP')];
    const { out } = await connect(peer, honest);
    for (let i = 0; i < 40; i++) openStrangerOn(honest, `127.0.1.${1 + (i % 8)}`).write(Buffer.alloc(1_000, i));
    await eventually('every handshake failed', () => counterOf(honest, 'handshakes_failed') >= 40);
    peer.transport.send(out.connection, 'stream', Uint8Array.of(1));
    await eventually('the message arrived', () => honest.listener.messages.length === 1);
  });
});
