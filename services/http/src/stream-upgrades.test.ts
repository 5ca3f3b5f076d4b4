import http from 'node:http';
import net from 'node:net';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { streamUpgrades } from './stream-upgrades.ts';

const host = '127.0.0.1';
/** Together more than all buffers between server and client hold. */
const [piece, pieces] = ['x'.repeat(1_000_000), 20];
let server: http.Server;
let upgraded: string[];

/** Requests an upgrade, and returns everything received until the connection closes. */
function requestUpgrade(path: string, protocol: string, method = 'GET'): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = net.connect((server.address() as net.AddressInfo).port, host);
    socket.write(`${method} ${path} HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`);
    socket
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('error', reject)
      .on('close', () => resolve(Buffer.concat(chunks).toString('latin1')));
  });
}

beforeEach(async () => {
  upgraded = [];
  server = http.createServer((request, response) => {
    if (request.url === '/large') Readable.from(Array<string>(pieces).fill(piece)).pipe(response);
    else response.end('plain');
  });
  streamUpgrades(server, '/stream').on('upgrade', (request, socket) => {
    upgraded.push(request.url ?? '');
    socket.end('taken');
  });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
});

afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

describe('an upgrade request', () => {
  it('is accepted for a WebSocket at the path of the stream', async () => {
    expect(await requestUpgrade('/stream?resume=x', 'WebSocket')).toBe('taken');
    expect(upgraded).toEqual(['/stream?resume=x']);
  });

  it.each([
    ['for a WebSocket at another path', '/other', 'websocket', 'GET'],
    ['for HTTP/2', '/', 'h2c', 'GET'],
    ['for HTTP/2 at the path of the stream', '/stream', 'h2c', 'GET'],
    ['with another method', '/stream', 'websocket', 'POST'],
  ])('%s is ignored, and the request gets a normal response', async (_what, path, protocol, method) => {
    const answer = await requestUpgrade(path, protocol, method);
    expect(answer).toMatch(/^HTTP\/1\.1 200 OK\r\n(?:.+\r\n)*Connection: close\r\n/);
    expect(answer).toMatch(/\r\nplain(?:\r\n0\r\n\r\n)?$/);
    expect(upgraded).toEqual([]);
  });

  it.each([
    ['resets the connection', (socket: net.Socket) => socket.resetAndDestroy()],
    ['does not read the response', (socket: net.Socket) => socket.pause()],
  ])('is cleaned up if the client %s', async (_what, misbehave) => {
    const connected = new Promise<net.Socket>((resolve) => server.once('connection', resolve));
    const client = net.connect((server.address() as net.AddressInfo).port, host).on('error', () => undefined);
    client.write(`GET /large HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n`);
    await new Promise((resolve) => client.once('readable', resolve));
    // Only this connection gets a short timeout, and only after its request has been read.
    const accepted = (await connected).setTimeout(50);
    const ended = new Promise((resolve) => accepted.on('close', resolve));
    misbehave(client);
    await ended;
    expect(await requestUpgrade('/', 'h2c')).toContain('plain');
  });

  it('gets a long response completely', async () => {
    expect((await requestUpgrade('/large', 'h2c')).length).toBeGreaterThan(pieces * piece.length);
  });
});
