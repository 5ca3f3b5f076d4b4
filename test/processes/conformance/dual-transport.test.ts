/** A transport that uses QUIC, and TCP where UDP gets no answer. test/processes/integration has the case of UDP that is blocked later. */
import { expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { connect, credentialsOf, leafUri } from '../../support/transport-endpoint.ts';
import { openHonestEndpoint, openTestEndpoint, requireQuic, sharedTestAuthority } from './endpoints.ts';

requireQuic();

it('connects over QUIC to an endpoint that has it', async () => {
  const [a, b] = [await openHonestEndpoint('both'), await openHonestEndpoint('both')];
  const { out, in: incoming } = await connect(a, b);
  expect(a.transport.statistics(out.connection)?.tcpReason).toBeNull();
  expect(b.transport.statistics(incoming.connection)?.tcpReason).toBeNull();
});

it.each(['from', 'to'] as const)('connects over TCP %s an endpoint without QUIC, and names the reason', async (way) => {
  const [both, tcp] = [await openHonestEndpoint('both'), await openHonestEndpoint('TCP')];
  const [from, to] = way === 'from' ? [tcp, both] : [both, tcp];
  const { out, in: incoming } = await connect(from, to);
  // The port is the one that the peer serves, not the one from which it dialled.
  expect(incoming.address).toBe(from.transport.address);
  expect(from.transport.statistics(out.connection)?.tcpReason).toBe('udp-unanswered');
  from.transport.send(out.connection, 'stream', Uint8Array.of(1));
  await eventually('the message arrived', () => to.listener.messages.length === 1);
  from.transport.close(out.connection, 3, 'enough');
  await eventually('closed at both ends', () => from.listener.closed.length + to.listener.closed.length === 2);
  expect([from.listener.failed, from.listener.opened.length]).toEqual([[], 1]);
});

it('reports a dial that nobody answers once', async () => {
  const a = await openHonestEndpoint('both');
  a.transport.dial('127.0.0.1:9');
  await eventually('the dial failed', () => a.listener.failed.length > 0);
  await eventually('nothing is left', () => a.transport.gauges().connections === 0);
  expect(a.listener.failed).toHaveLength(1);
});

// The answers over UDP come from 127.0.0.1, and are dropped.
it.runIf(process.platform === 'linux')('reports a refused certificate although QUIC gets no answer', async () => {
  const authority = await sharedTestAuthority();
  const credentials = credentialsOf(await authority.issue([leafUri()]), authority);
  const own = await openTestEndpoint(credentials, { protocol: 'both', host: '0.0.0.0' });
  own.transport.dial(own.transport.address.replace('0.0.0.0', '127.0.1.1'));
  await eventually('the dial failed', () => own.listener.failed.length > 0);
  expect(own.listener.failed).toMatchObject([
    { reason: 'certificate refused: ourselves', rejection: 'own-certificate' },
  ]);
});
