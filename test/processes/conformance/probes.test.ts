/** Echoes and probes, with real sockets. */
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';
import type { ProbeType } from '@starling/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { probe } from '../../../services/network/src/transport/probes.ts';
import { createTestAuthority } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import {
  connect,
  credentialsOf,
  hasQuic,
  leafUri,
  openEndpoint,
  type Protocol,
} from '../../support/transport-endpoint.ts';

const authority = await createTestAuthority();
const newCredentials = async () => credentialsOf(await authority.issue([leafUri()]), authority);
const own = await newCredentials();
const probeFromHere = (address: string, type: ProbeType) =>
  probe(address, type, { host: '127.0.0.1', port: 9_740, certificates: () => own });

async function open(protocol: Protocol) {
  const endpoint = await openEndpoint(await newCredentials(), { protocol });
  onTestFinished(() => endpoint.transport.shutdown());
  return endpoint;
}

/** Passes TCP on until the client has sent this many bytes, like a path on which a large segment vanishes. */
async function openBlackHole(address: string, afterBytes: number): Promise<string> {
  const server = createServer((client) => {
    const target = connectTcp({ host: '127.0.0.1', port: Number(address.split(':')[1]) });
    client.on('data', (chunk) => client.bytesRead <= afterBytes && target.write(chunk));
    client.on('close', () => target.destroy());
    target.pipe(client);
    for (const socket of [client, target]) socket.on('error', () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it.skipIf(!hasQuic)('an echo measures a QUIC connection, and neither owner gets a message', async () => {
  const [a, b] = [await open('QUIC'), await open('QUIC')];
  const { connection } = (await connect(a, b)).out;
  a.transport.requestEcho(connection);
  const reading = await eventually('the answer arrives', () => {
    const next = a.transport.readLink(connection);
    return next?.roundTripMs === null ? undefined : next;
  });
  expect(reading.loss).toMatchObject({ sent: { packets: 1, lost: 0 }, received: { packets: 1, lost: 0 } });
  expect([a.listener.messages, b.listener.messages, a.listener.sent]).toEqual([[], [], 0]);
});

it('a connection over TCP has a round trip, and its loss is not measured', async () => {
  const [a, b] = [await open('TCP'), await open('TCP')];
  const { connection } = (await connect(a, b)).out;
  await eventually('a pong arrives', () => (a.transport.readLink(connection)?.roundTripMs ?? 0) > 0 || undefined);
  expect([a.transport.readLink(connection)?.loss, a.transport.statistics(connection)?.lossRatio]).toEqual([null, null]);
});

it.skipIf(!hasQuic)('every probe passes to a node, which counts no failed handshake', async () => {
  const { transport, listener } = await open('both');
  for (const type of ['connect', 'packet', 'large-packet', 'large-frame'] as const)
    expect(await probeFromHere(transport.address, type), type).toBe('passed');
  await eventually('no connection is left', () => transport.gauges().connections === 0 || undefined);
  expect(transport.counters()['handshakes_failed']).toBeUndefined();
  expect(listener.messages).toEqual([]);
});

it('probes tell a closed port, a stalled handshake and a lost large frame apart', async () => {
  const [{ transport }, stopped] = [await open('TCP'), await open('TCP')];
  const results = Promise.all([
    probeFromHere(transport.address, 'packet'),
    probeFromHere(await openBlackHole(transport.address, 0), 'large-frame'),
    probeFromHere(await openBlackHole(transport.address, 5_000), 'large-frame'),
  ]);
  await stopped.transport.shutdown();
  expect(await probeFromHere(stopped.transport.address, 'connect')).toBe('lost');
  expect(await probeFromHere('no address', 'connect')).toBe('unknown');
  expect(await results).toEqual(['lost', 'stalled', 'lost']);
});
