/** Limits on handshakes of unauthenticated clients, and invalid arguments to the adapter. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import type { TestAuthority } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import { isMeasuring, recordFigure } from '../../support/figures.ts';
import { connect, credentialsOf, leafUri, type TransportEndpoint } from '../../support/transport-endpoint.ts';
import { sharedTestAuthority, closeAfterTest, openHonestEndpoint, openTestEndpoint, requireQuic } from './endpoints.ts';
import { openUdpRelay } from './udp-relay.ts';
import { waitForHandshake, openRawClient } from './raw-client.ts';

requireQuic();

describe('a handshake', () => {
  it('cannot be resumed: the server issues no ticket, so a returning client must present its certificate again', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openHonestEndpoint();
    const leaf = await authority.issue([leafUri()]);
    const first = closeAfterTest(await openRawClient(honest.transport.address, { roots: authority.root, leaf }));
    await waitForHandshake(first);
    await eventually('the server accepted it', () => honest.listener.opened.length === 1);
    const session = first.native.session();
    const again = closeAfterTest(
      await openRawClient(honest.transport.address, {
        roots: authority.root,
        ...(session === null ? {} : { session }),
      }),
    );
    await eventually(
      'the client without a certificate is refused',
      () => honest.transport.counters()['handshakes_failed'] === 1,
    );
    expect(again.native.isResumed()).toBe(false);
    expect(honest.listener.opened).toHaveLength(1);
  });

  it('drops packets beyond the limit before it is complete', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openHonestEndpoint();
    const client = closeAfterTest(
      await openRawClient(honest.transport.address, {
        roots: authority.root,
        leaf: await authority.issue([leafUri()]),
        maxPackets: 2,
      }),
    );
    await eventually('the client is accepted after a Retry', () => honest.transport.gauges().halfOpen === 1);
    for (let i = 0; i < transportLimits.handshakePackets + 20; i++) client.send(client.last());
    await eventually(
      'the excess packets are dropped',
      () => (honest.transport.counters()['packets_dropped_handshake_excess'] ?? 0) >= 20,
    );
  });

  it('with a chain of four certificates fits into the limits, even when 5 % of the packets are lost', async () => {
    const authority = await sharedTestAuthority();
    const server = await openHonestEndpoint();
    const chain = [await authority.intermediate('one')];
    for (const name of ['two', 'three']) chain.unshift(await (chain[0] as TestAuthority).intermediate(name));
    const { cert, key } = await (chain[0] as TestAuthority).issue([leafUri()]);
    const leaf = { cert: [cert, ...chain.map(({ root }) => root)].join('\n'), key };
    for (let seed = 1; seed <= 10; seed++) {
      const relay = closeAfterTest(await openUdpRelay(server.transport.address, { loss: 0.05 }, seed));
      const client = await openTestEndpoint(credentialsOf(leaf, authority));
      client.transport.dial(relay.address);
      await eventually('the handshake is complete', () => client.listener.opened.length === 1);
    }
  });

  it('times out when the client does not finish it; their number is limited, and an honest peer still connects', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority));
    // From several sources, since each has its own rate limit.
    for (let i = 0; i < transportLimits.maxHalfOpen + 30; i++)
      closeAfterTest(
        await openRawClient(honest.transport.address, {
          roots: authority.root,
          maxPackets: 2,
          host: `127.0.1.${1 + (i % 8)}`,
        }),
      );
    await eventually('the oldest was evicted', () => (honest.transport.counters()['handshakes_displaced'] ?? 0) > 0);
    expect(honest.transport.gauges()).toMatchObject({
      halfOpen: transportLimits.maxHalfOpen,
      connections: transportLimits.maxHalfOpen,
    });
    await eventually('all of them timed out', () => honest.transport.gauges().halfOpen === 0);
    expect(honest.transport.counters()['handshakes_late']).toBeGreaterThan(0);
    await connect(await openHonestEndpoint(), honest);
  });
});

describe('clients without a certificate', () => {
  it('do not keep an honest peer out, even when they start handshakes continuously', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority));
    const startHandshakes = async () => {
      for (const host of ['127.0.1.1', '127.0.1.2', '127.0.1.3'])
        closeAfterTest(await openRawClient(honest.transport.address, { roots: authority.root, maxPackets: 2, host }));
    };
    await eventually('the limit of half-open connections is reached', async () => {
      await startHandshakes();
      return honest.transport.gauges().halfOpen === transportLimits.maxHalfOpen;
    });
    const peer = await openHonestEndpoint();
    peer.transport.dial(honest.transport.address);
    await eventually('the dial of an honest peer ends', async () => {
      await startHandshakes();
      return peer.listener.opened.length + peer.listener.failed.length > 0;
    });
    expect(peer.listener.failed).toEqual([]);
    expect(honest.transport.counters()['handshakes_displaced']).toBeGreaterThan(0);
    expect(honest.transport.gauges().halfOpen).toBeLessThanOrEqual(transportLimits.maxHalfOpen);
  });

  it('of one source do not keep out peers of other sources, nor of the same source', async () => {
    const authority = await sharedTestAuthority();
    const honest = await openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority));
    for (let i = 0; i < transportLimits.maxHalfOpenPerSource + 10; i++)
      closeAfterTest(
        await openRawClient(honest.transport.address, { roots: authority.root, maxPackets: 2, host: '127.0.1.1' }),
      );
    await eventually('its oldest was evicted', () => (honest.transport.counters()['handshakes_displaced'] ?? 0) > 0);
    expect(honest.transport.gauges().halfOpen).toBe(transportLimits.maxHalfOpenPerSource);
    await connect(await openHonestEndpoint(), honest);
    expect(honest.transport.counters()['handshakes_late']).toBeUndefined();
    expect(honest.transport.gauges().halfOpen).toBe(transportLimits.maxHalfOpenPerSource);
    await connect(
      await openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority), { host: '127.0.1.1' }),
      honest,
    );
  });
});

/** Resident memory after garbage collection, which also frees native connections. */
async function residentBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  for (let i = 0; i < 3; i++) {
    collect();
    await new Promise((resolve) => setImmediate(resolve));
  }
  return process.memoryUsage.rss();
}

describe('many connections one after the other', () => {
  const count = isMeasuring ? 1_000 : 50;
  const pairs = 5;
  /** Memory of one open connection. A leak would keep that much at both ends. */
  const bytesPerConnection = 65_000;

  it('close at both ends', async () => {
    const authority = await sharedTestAuthority();
    const open = async (i: number) =>
      openTestEndpoint(credentialsOf(await authority.issue([leafUri()]), authority), { host: `127.0.2.${i + 1}` });
    const all = await Promise.all(Array.from({ length: 2 * pairs }, (_, i) => open(i)));
    /** Connections between the endpoints of each pair, so many in all. */
    const connectAndClose = async (connections: number) => {
      const lane = async (from: TransportEndpoint, to: TransportEndpoint) => {
        for (let i = 0; i < connections / pairs; i++) {
          const { out } = await connect(from, to);
          from.transport.close(out.connection, 1, 'enough');
        }
      };
      await Promise.all(all.slice(pairs).map((from, i) => lane(from, all[i] as TransportEndpoint)));
      await eventually('every close arrived', () => all.every(({ transport }) => transport.gauges().connections === 0));
    };
    // The first connections also load code and grow buffers, which stay.
    await connectAndClose(count);
    expect(all.flatMap(({ listener }) => listener.closed)).toHaveLength(2 * count);
    if (!isMeasuring) return;
    const growth: number[] = [];
    // A leak grows in every round. The allocator sometimes requests one large block.
    while (growth.length < 3 && !growth.some((bytes) => bytes < count * bytesPerConnection)) {
      const before = await residentBytes();
      await connectAndClose(count);
      growth.push((await residentBytes()) - before);
    }
    recordFigure({
      name: 'memory that a closed connection leaves behind at both ends',
      value: Math.min(...growth) / count / 1_000,
      unit: 'kB',
      atMost: bytesPerConnection / 1_000,
    });
  }, 180_000);
});
