import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { seededRandom } from '@starling/gossip';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import { eventually } from '../../support/eventually.ts';
import { connect, leafUri, type TransportEndpoint } from '../../support/transport-endpoint.ts';
import { sharedTestAuthority, closeAfterTest, openHonestEndpoint, requireQuic } from './endpoints.ts';
import { openRawClient, waitForHandshake } from './raw-client.ts';

requireQuic();

describe('QUIC', () => {
  it('acknowledges a message within the delay, even right after it received an acknowledgement', async () => {
    const [a, b] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const { out, in: incoming } = await connect(a, b);
    const count = (end: typeof a, what: 'sent' | 'received') => end.transport.counters()[`packets_${what}`] ?? 0;
    const exchange = async (from: typeof a, to: typeof a, connection: number) => {
      const [messages, packets] = [to.listener.messages.length, count(from, 'received')];
      from.transport.send(connection, 'stream', Uint8Array.of(1));
      await eventually('the message arrived', () => to.listener.messages.length > messages);
      await eventually('its acknowledgement arrived', () => count(from, 'received') > packets);
      const acknowledgedAtMs = performance.now();
      await eventually(
        'the acknowledgement delay is over',
        () => performance.now() > acknowledgedAtMs + 2 * transportLimits.acknowledgeAfterMs,
      );
    };
    const before = count(a, 'sent') + count(b, 'sent');
    const rounds = 20;
    for (let round = 0; round < rounds; round++) {
      await exchange(a, b, out.connection);
      await exchange(b, a, incoming.connection);
    }
    // One message and one acknowledgement in each direction. A sender without an acknowledgement would send two probes.
    expect(count(a, 'sent') + count(b, 'sent') - before).toBeLessThan(1.5 * 4 * rounds);
  });

  it.each(['sender', 'receiver'])('ends a connection after the number of streams that its %s allows', async (end) => {
    const [sender, receiver] = [await openHonestEndpoint(), await openHonestEndpoint()];
    // The dialler reads the limit first, and the accepting end second.
    const limit = vi.spyOn(transportLimits, 'maxLifetimeStreams', 'get').mockReturnValueOnce(100 as never);
    onTestFinished(() => limit.mockRestore());
    const [dialler, accepter] = end === 'sender' ? [sender, receiver] : [receiver, sender];
    const { out, in: incoming } = await connect(dialler, accepter);
    const { connection } = end === 'sender' ? out : incoming;
    const send = (count: number) => {
      for (let i = 0; i < count; i++) sender.transport.send(connection, 'stream', Uint8Array.of(1));
    };
    send(80);
    await eventually('the messages arrived', () => receiver.listener.messages.length === 80);
    expect(dialler.listener.closed).toEqual([]);
    send(40);
    await eventually('both ends have closed', () => accepter.listener.closed.length > 0);
    expect([...dialler.listener.closed, ...accepter.listener.closed]).toMatchObject([
      { reason: 'the connection has carried its maximum number of messages', cause: null },
      { reason: expect.stringContaining('closed by the other side'), cause: null },
    ]);
    await connect(dialler, accepter);
  });

  it('refuses a client without any certificate', async () => {
    const honest = await openHonestEndpoint();
    closeAfterTest(await openRawClient(honest.transport.address, { roots: (await sharedTestAuthority()).root }));
    await eventually('the handshake failed here', () => honest.transport.counters()['handshakes_failed'] === 1);
    expect(honest.listener.opened).toHaveLength(0);
  });
});

describe('QUIC with unauthenticated clients', () => {
  async function sendPackets(target: TransportEndpoint, packets: readonly Buffer[]): Promise<void> {
    const socket = createSocket('udp4');
    const port = Number(target.transport.address.split(':')[1]);
    for (const packet of packets)
      await new Promise<void>((resolve) => socket.send(packet, port, '127.0.0.1', () => resolve()));
    await new Promise<void>((resolve) => socket.close(() => resolve()));
  }

  function initial(destination = Buffer.alloc(8, 9), length = 1_200): Buffer {
    const packet = Buffer.alloc(length);
    packet[0] = 0xc0;
    packet.writeUInt32BE(1, 1);
    packet[5] = destination.length;
    destination.copy(packet, 6);
    packet[6 + destination.length] = 8;
    return packet;
  }

  it('answers an Initial packet with Retry and keeps no state; drops other packets of unknown connections', async () => {
    const honest = await openHonestEndpoint();
    const zeroRtt = initial();
    zeroRtt[0] = 0xd0;
    const handshake = initial();
    handshake[0] = 0xe0;
    await sendPackets(honest, [
      initial(),
      initial(Buffer.alloc(8, 1), 600),
      initial(Buffer.alloc(4, 1)),
      zeroRtt,
      handshake,
      Buffer.alloc(40, 0x40),
      Buffer.alloc(0),
    ]);
    const counters = await eventually('every packet was processed', () =>
      honest.transport.counters()['packets_dropped_unknown_connection'] === 1 ? honest.transport.counters() : null,
    );
    expect(counters).toMatchObject({
      retries_sent: 1,
      packets_dropped_short_initial: 1,
      packets_dropped_short_destination: 1,
      packets_dropped_unexpected: 2,
    });
    expect(honest.transport.gauges().connections).toBe(0);
  });

  it('limits the rate of Retry packets during a flood of Initial packets, and an honest peer still connects', async () => {
    const [honest, peer] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const flood = Array.from({ length: 2_000 }, (_, i) => {
      const destination = Buffer.alloc(8);
      destination.writeUInt32BE(i);
      return initial(destination);
    });
    await sendPackets(honest, flood);
    await eventually(
      'the rate limit applies',
      () => (honest.transport.counters()['packets_dropped_retry_rate'] ?? 0) > 100,
    );
    expect(honest.transport.gauges().connections).toBe(0);
    let dials = 0;
    const dialUntilOpen = () => {
      if (peer.listener.failed.length === dials) {
        dials += 1;
        peer.transport.dial(honest.transport.address);
      }
      return peer.listener.opened.length > 0;
    };
    await eventually('an honest peer connects', dialUntilOpen, 20_000);
  });

  it('survives 20,000 malformed packets and delivers the messages of an honest peer meanwhile', async () => {
    const [honest, peer] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const { out } = await connect(peer, honest);
    const random = seededRandom(42);
    for (let round = 0; round < 20; round++) {
      const packets = Array.from({ length: 1_000 }, () => {
        const packet = initial(Buffer.alloc(Math.floor(random() * 21), 3), 40 + Math.floor(random() * 1_300));
        for (let i = 0; i < 12; i++) packet[Math.floor(random() * packet.length)] = Math.floor(random() * 256);
        return packet;
      });
      await sendPackets(honest, packets);
      peer.transport.send(out.connection, 'stream', Uint8Array.of(round));
    }
    await eventually('every message arrived', () => honest.listener.messages.length === 20);
  });

  it('drops packets of an open connection that come from another port', async () => {
    const [honest, peer] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const relay = createSocket('udp4');
    await new Promise<void>((resolve) => relay.bind(0, '127.0.0.1', resolve));
    const other = createSocket('udp4');
    await new Promise<void>((resolve) => other.bind(0, '127.0.0.1', resolve));
    const target = Number(honest.transport.address.split(':')[1]);
    const dialler = Number(peer.transport.address.split(':')[1]);
    let divert = false;
    relay.on('message', (bytes, from) => {
      if (from.port === target) relay.send(bytes, dialler, '127.0.0.1');
      else (divert ? other : relay).send(bytes, target, '127.0.0.1');
    });
    peer.transport.dial(`127.0.0.1:${relay.address().port}`);
    const opened = await eventually('open through the relay', () => peer.listener.opened[0]);
    await eventually('open at the other end', () => honest.listener.opened[0]);
    divert = true;
    peer.transport.send(opened.connection, 'stream', Uint8Array.of(1));
    await eventually(
      'dropped for its address',
      () => (honest.transport.counters()['packets_dropped_foreign_address'] ?? 0) > 0,
    );
    expect(honest.listener.messages).toHaveLength(0);
    divert = false;
    await eventually('the message arrives over the old path', () => honest.listener.messages.length === 1);
    relay.close();
    other.close();
  });
});

describe('packets with the connection id of a peer and random content', () => {
  /** An admitted client, and a function that sends such packets from its address. */
  async function openForgedClient(honest: TransportEndpoint) {
    const authority = await sharedTestAuthority();
    const leaf = await authority.issue([leafUri()]);
    const client = closeAfterTest(await openRawClient(honest.transport.address, { roots: authority.root, leaf }));
    await waitForHandshake(client);
    await eventually('the client is admitted', () => honest.listener.opened.length === 1);
    client.native.sendAckEliciting();
    client.flush();
    const header = Buffer.from([0x43, ...client.last().subarray(1, 1 + transportLimits.connectionIdBytes)]);
    const forge = (count: number) => {
      for (let i = 0; i < count; i++) client.send(Buffer.concat([header, randomBytes(1_200 - header.length)]));
    };
    return { client, forge };
  }

  it('do not count as undelivered data of the peer', async () => {
    const honest = await openHonestEndpoint();
    const { client, forge } = await openForgedClient(honest);
    await eventually('400 packets arrived', () => {
      forge(30);
      return (honest.transport.counters()['packets_received'] ?? 0) > 400;
    });
    client.native.streamSend(2, Uint8Array.of(1), true);
    client.flush();
    await eventually('a message arrives', () => honest.listener.messages.length + honest.listener.closed.length > 0);
    expect(honest.listener.closed).toEqual([]);
  });

  it('do not count as answers of the peer', async () => {
    const honest = await openHonestEndpoint();
    const { client, forge } = await openForgedClient(honest);
    client.packetsLeft = 0;
    await eventually(
      'the connection is closed',
      () => {
        forge(1);
        return honest.listener.closed.length === 1;
      },
      transportLimits.idleMs / 2,
    );
    // Without it, the connection ended by the idle timeout, which is longer.
    expect(honest.transport.counters()['connections_closed_unanswered']).toBe(1);
  });
});
