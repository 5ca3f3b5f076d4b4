import net from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../test/support/eventually.ts';
import { hasLoopbackRange, loopbackSkipReason } from '../../../test/support/linux-only.ts';
import { ConnectionLimiter } from './connection-limiter.ts';

const host = '127.0.0.1';
let server: net.Server;
let connections: ConnectionLimiter;
/** The sockets of the server, in the order of their connections. */
let accepted: net.Socket[];
let clients: net.Socket[];

/** Each loopback address counts as another source. */
async function connect(localAddress = host): Promise<net.Socket> {
  const before = accepted.length;
  const client = net.connect({ port: (server.address() as net.AddressInfo).port, host, localAddress });
  client.on('error', () => undefined).resume();
  clients.push(client);
  await eventually('the connection to be accepted', () => accepted.length > before);
  return client;
}

const openOnes = () => accepted.flatMap((socket, i) => (socket.destroyed ? [] : [i]));

beforeEach(async () => {
  [accepted, clients] = [[], []];
  server = net.createServer((socket) => accepted.push(socket.on('error', () => undefined)));
  connections = new ConnectionLimiter(server, { maxPending: 3, maxAdmitted: 2 });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
});

afterEach(async () => {
  for (const client of clients) client.destroy();
  await new Promise((resolve) => server.close(resolve));
});

describe('a server with too many connections', () => {
  it('closes the oldest one', async () => {
    for (let i = 0; i < 5; i++) await connect();
    expect(openOnes()).toEqual([2, 3, 4]);
  });

  it.runIf(hasLoopbackRange)(`closes a connection of the source with the most${loopbackSkipReason}`, async () => {
    await connect('127.0.0.2');
    for (let i = 0; i < 5; i++) await connect('127.0.0.3');
    expect(openOnes()).toEqual([0, 4, 5]);
  });

  it('closes the admitted connection with the oldest request, to admit another', async () => {
    for (let i = 0; i < 3; i++) await connect();
    for (const index of [0, 1, 0, 2]) connections.admit(accepted[index] as net.Socket);
    expect(openOnes()).toEqual([0, 2]);
  });

  it('keeps streams, up to the limit of admitted connections', async () => {
    for (let i = 0; i < 3; i++) await connect();
    for (const socket of accepted.slice(0, 3)) connections.admit(socket, { isStream: true });
    expect(openOnes()).toEqual([0, 1]);
    for (let i = 0; i < 4; i++) await connect();
    expect(openOnes()).toEqual([0, 1, 4, 5, 6]);
  });

  it.runIf(hasLoopbackRange)(`does not count closed connections${loopbackSkipReason}`, async () => {
    await connect();
    for (let i = 0; i < 2; i++) (await connect('127.0.0.2')).destroy();
    await eventually('the connections to close', () => accepted[1]?.destroyed && accepted[2]?.destroyed);
    for (let i = 0; i < 2; i++) await connect();
    expect(openOnes()).toEqual([0, 3, 4]);
  });

  it('admits another connection after an admitted one has closed', async () => {
    const first = await connect();
    connections.admit(accepted[0] as net.Socket);
    first.destroy();
    await eventually('the connection to close', () => accepted[0]?.destroyed);
    for (let i = 0; i < 2; i++) await connect();
    for (const socket of accepted) connections.admit(socket);
    expect(openOnes()).toEqual([1, 2]);
  });
});

describe('ConnectionLimiter', () => {
  it('closes all connections on close, and every new one afterwards', async () => {
    await connect();
    await connect();
    connections.admit(accepted[0] as net.Socket);
    connections.close();
    await connect();
    expect(openOnes()).toEqual([]);
    await new Promise((resolve) => server.close(resolve));
  });

  it('keeps admitted connections on closePending', async () => {
    await connect();
    await connect();
    connections.admit(accepted[0] as net.Socket);
    connections.closePending();
    expect(openOnes()).toEqual([0]);
  });
});
