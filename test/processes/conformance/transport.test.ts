/** What QUIC and TCP have in common: honest peers, wrong certificates, invalid arguments. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import {
  clientAuth,
  createTestAuthority,
  type IssuedLeaf,
  serverAuth,
  type TestAuthority,
} from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import {
  connect,
  credentialsOf,
  type TransportEndpoint,
  leafUri,
  testCluster,
} from '../../support/transport-endpoint.ts';
import { openHonestEndpoint, openTestEndpoint, protocols, requireQuic, sharedTestAuthority } from './endpoints.ts';

let authority: TestAuthority;
let stranger: TestAuthority;

beforeAll(async () => {
  authority = await sharedTestAuthority();
  stranger = await createTestAuthority('Theirs');
});

/** Since the start of this process: the time since boot never decreases. */
let sleptMs = 0;

describe.each(protocols)('%s between two honest peers', (protocol) => {
  requireQuic(protocol);
  it('authenticates both peers and delivers every datagram and message once', async () => {
    const [a, b] = [await openHonestEndpoint(protocol), await openHonestEndpoint(protocol)];
    const { out, in: incoming } = await connect(a, b);
    expect(Buffer.from(out.peer.fingerprint).equals(Buffer.from(incoming.localFingerprint))).toBe(true);
    expect(Buffer.from(incoming.peer.fingerprint).equals(Buffer.from(out.localFingerprint))).toBe(true);
    expect(out.maxDatagramBytes).toBeGreaterThan(1_100);
    const datagram = new Uint8Array(out.maxDatagramBytes).fill(7);
    const messages = Array.from({ length: 60 }, (_, i) => new Uint8Array(1 + i * 1_090).fill(i));
    a.transport.send(out.connection, 'datagram', datagram);
    for (const message of messages) a.transport.send(out.connection, 'stream', message);
    await eventually('everything arrived', () => b.listener.messages.length === messages.length + 1);
    const streams = b.listener.messages.filter(({ channel }) => channel === 'stream').map(({ bytes }) => bytes);
    expect(streams.map((bytes) => bytes.length).sort((x, y) => x - y)).toEqual(messages.map((bytes) => bytes.length));
    expect(streams.every((bytes) => bytes.every((byte) => byte === bytes[0]))).toBe(true);
    await eventually('every message is reported as sent', () => a.listener.sent === messages.length + 1);
  });

  it('closes its connections after the machine slept, in which the process noticed no time', async () => {
    const [a, b] = [await openHonestEndpoint(protocol), await openHonestEndpoint(protocol)];
    await connect(a, b);
    sleptMs += 60_000;
    const [wallMs, bootedSeconds] = [Date.now, os.uptime];
    vi.spyOn(Date, 'now').mockImplementation(() => wallMs() + sleptMs);
    vi.spyOn(os, 'uptime').mockImplementation(() => bootedSeconds() + sleptMs / 1_000);
    syncBuiltinESMExports();
    try {
      const closed = await eventually('it notices', () => a.listener.closed[0]);
      expect(closed.reason).toContain('was suspended');
    } finally {
      vi.restoreAllMocks();
      syncBuiltinESMExports();
    }
  });

  it('connects IPv4 and IPv6 through a socket on [::], however the address is written', async () => {
    const authority = await sharedTestAuthority();
    const open = async (host: string) =>
      openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority), { host, protocol });
    const [dual, v4, v6] = [await open('::'), await open('127.0.0.1'), await open('::1')];
    const portOf = ({ transport }: TransportEndpoint) => transport.address.split(':').at(-1);
    const dials: readonly (readonly [TransportEndpoint, string, TransportEndpoint])[] = [
      [v4, `127.0.0.1:${portOf(dual)}`, dual],
      [v6, `[::1]:${portOf(dual)}`, dual],
      [dual, v4.transport.address, v4],
      [dual, `[::FFFF:7f00:1]:${portOf(v4)}`, v4],
      [dual, `[0:0::1]:${portOf(v6)}`, v6],
    ];
    for (const [from, address, to] of dials) {
      const before = { out: from.listener.opened.length, in: to.listener.opened.length };
      from.transport.dial(address);
      await eventually(`${address} is open`, () => from.listener.opened[before.out] && to.listener.opened[before.in]);
    }
    expect(dual.listener.opened[0]?.address).toBe(v4.transport.address);
    expect(dual.transport.counters()['packets_dropped_foreign_address']).toBeUndefined();
  });

  it('reports the end of a connection once at both ends, with the reason', async () => {
    const [a, b] = [await openHonestEndpoint(protocol), await openHonestEndpoint(protocol)];
    const { out } = await connect(a, b);
    a.transport.close(out.connection, 3, 'more connections than wanted');
    await eventually('both ends report it', () => a.listener.closed.length === 1 && b.listener.closed.length === 1);
    expect(b.listener.closed[0]?.reason).toContain('more connections than wanted');
  });

  it('closes the connection when a message exceeds the size limit', async () => {
    const [a, b] = [await openHonestEndpoint(protocol), await openHonestEndpoint(protocol)];
    const { out } = await connect(a, b);
    a.transport.send(out.connection, 'stream', new Uint8Array(65_537));
    await eventually('the connection is closed', () => b.listener.closed.length === 1);
    expect(b.listener.messages).toHaveLength(0);
  });

  it('fails a dial when the port does not answer', async () => {
    const a = await openHonestEndpoint(protocol);
    a.transport.dial('127.0.0.1:9');
    const failed = await eventually('the dial failed', () => a.listener.failed[0]);
    expect(failed.reason).toContain('no answer');
    expect(failed.rejection).toBeUndefined();
  });

  it('fails a dial of an invalid address without passing it to the native library', async () => {
    const a = await openHonestEndpoint(protocol);
    for (const address of [
      '127.0.0.1:NaN',
      '127.0.0.1:-1',
      '127.0.0.1:99999999999',
      'localhost:1',
      '',
      '[::1]:1',
      '127.0.0.1:0',
    ])
      a.transport.dial(address);
    await eventually('every dial failed', () => a.listener.failed.length === 7);
  });
});

describe.each(protocols)('%s refuses', (protocol) => {
  requireQuic(protocol);
  const fromNow = (minutes: number) => new Date(Date.now() + minutes * 60_000);
  const dated = (notBefore: number, notAfter: number) =>
    authority.issue([leafUri()], { notBefore: fromNow(notBefore), notAfter: fromNow(notAfter) });

  it.each<readonly [string, () => Promise<IssuedLeaf>]>([
    ['a certificate of another authority', () => stranger.issue([leafUri()])],
    ['an expired certificate', () => dated(-120, -1)],
    ['a certificate that is not valid yet', () => dated(10, 60)],
    ['a certificate without extended key usages', () => authority.issue([leafUri()], { usages: [] })],
    ['a certificate for clients only', () => authority.issue([leafUri()], { usages: [clientAuth] })],
    ['a certificate for servers only', () => authority.issue([leafUri()], { usages: [serverAuth] })],
    ['a certificate without a URI', () => authority.issue([])],
    ['a certificate with two URIs', () => authority.issue([leafUri(), leafUri()])],
    ['a certificate with a URI of an unknown form', () => authority.issue(['https://example.org/'])],
    ['a certificate of another cluster', () => authority.issue(['spiffe://elsewhere/leaf/x'])],
    ['a certificate of a gateway', () => authority.issue([`spiffe://${testCluster}/gateway/x`])],
    ['an authority as a leaf', () => authority.issue([leafUri()], { isAuthority: true })],
  ])('%s, as dialler and as acceptor, and delivers no message', async (_, issue) => {
    const honest = await openHonestEndpoint(protocol);
    const other = await openTestEndpoint(credentialsOf(await issue(), authority, stranger), { protocol });
    other.transport.dial(honest.transport.address);
    honest.transport.dial(other.transport.address);
    await eventually('the dial of the honest endpoint failed', () => honest.listener.failed.length === 1);
    // The dialler may report an open connection before the refusal arrives; then it must report the close.
    await eventually(
      'the other endpoint reports the refusal',
      () => other.listener.failed.length + other.listener.closed.length >= 1,
    );
    for (const opened of other.listener.opened) other.transport.send(opened.connection, 'stream', new Uint8Array(10));
    expect(honest.listener.opened).toHaveLength(0);
    expect(honest.listener.messages).toHaveLength(0);
    const counters = honest.transport.counters();
    expect(counters['handshakes_failed']).toBeGreaterThanOrEqual(1);
    expect(counters['handshakes'] ?? 0).toBe(0);
  });

  it('a peer that presents the certificate of this node: a connection to itself, or a stolen key', async () => {
    const leaf = await authority.issue([leafUri()]);
    const [a, b] = [
      await openTestEndpoint(credentialsOf(leaf, authority), { protocol }),
      await openTestEndpoint(credentialsOf(leaf, authority), { protocol }),
    ];
    a.transport.dial(b.transport.address);
    await eventually('refused', () => a.listener.failed.length === 1);
    expect(a.transport.counters()['peers_refused_ourselves']).toBe(1);
  });
});

describe.each(protocols)('the %s adapter', (protocol) => {
  requireQuic(protocol);
  const oddNumbers = [Number.NaN, -1, 2 ** 62, 2 ** 53, 0.5, Number.POSITIVE_INFINITY, -0];

  it('does not pass invalid numbers to the library', async () => {
    const [a, b] = [await openHonestEndpoint(protocol), await openHonestEndpoint(protocol)];
    for (const odd of oddNumbers) {
      a.transport.dial(`127.0.0.1:${odd}`);
      a.transport.send(odd, 'stream', Uint8Array.of(1));
      a.transport.close(odd, 1, 'nobody');
      expect(a.transport.statistics(odd)).toBeNull();
      const { out } = await connect(a, b);
      a.transport.send(out.connection, 'datagram', new Uint8Array(0));
      a.transport.close(out.connection, odd, 'x'.repeat(1_000));
    }
    await eventually(
      'every connection is closed at both ends',
      () => a.listener.closed.length === oddNumbers.length && b.listener.closed.length === oddNumbers.length,
    );
  });

  it('reports a failed dial when the certificates are invalid, and recovers with valid ones', async () => {
    const authority = await sharedTestAuthority();
    const good = credentialsOf(await authority.issue([leafUri()]), authority);
    let credentials = good;
    const a = await openTestEndpoint(() => credentials, { protocol });
    const b = await openHonestEndpoint(protocol);
    const bad = [
      { ...good, chainPem: '' },
      { ...good, keyPem: 'not a key' },
      { ...good, rootsPem: '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n' },
    ];
    for (const one of bad) {
      const failed = { a: a.listener.failed.length, b: b.listener.failed.length };
      credentials = one;
      a.transport.dial(b.transport.address);
      b.transport.dial(a.transport.address);
      await eventually(
        'both dials failed',
        () => a.listener.failed.length > failed.a && b.listener.failed.length > failed.b,
      );
    }
    credentials = good;
    await connect(a, b);
  });
});
