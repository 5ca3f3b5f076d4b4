import net from 'node:net';
import tls from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { createTestAuthority } from '../../../test/support/authority.ts';
import { createHttpApp, listen } from './http-app.ts';

const host = '127.0.0.1';

/** Resolves to a connection to a new server, once the time for its TLS handshake has passed. */
async function connectLate(requestTimeoutMs: number): Promise<net.Socket> {
  const leaf = await (await createTestAuthority('Root')).issue([]);
  const { app, connections } = await createHttpApp({
    limits: {
      maxBodyBytes: 1_024,
      maxHeaderBytes: 1_024,
      requestTimeoutMs,
      keepAliveTimeoutMs: 60_000,
      idleTimeoutMs: 60_000,
      maxPendingConnections: 4,
      maxAdmittedConnections: 4,
      maxClientMessageBytes: 1_024,
    },
    tls: { cert: leaf.cert, key: leaf.key, handshakeTimeout: 20 },
    headers: {},
    unknownPathDetail: '',
    log: { error: () => undefined },
  });
  app.get('/', () => 'fine');
  const close = async (): Promise<void> => {
    connections.close();
    await app.close();
  };
  onTestFinished(close);
  const socket = net.connect(await listen(app, { host, port: 0 }, close)).on('error', () => undefined);
  await new Promise((resolve) => app.server.once('tlsClientError', resolve));
  return socket;
}

it('a request whose handshake was late, as after a stall of the server, gets its answer', async () => {
  const secure = tls.connect({ socket: await connectLate(60_000), rejectUnauthorized: false });
  secure.write(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  const answer = await new Promise<Buffer>((resolve, reject) => secure.once('data', resolve).once('error', reject));
  expect(answer.toString()).toMatch(/^HTTP\/1\.1 200 /);
});

it('a client that never begins its handshake is disconnected without an answer', async () => {
  expect(await (await connectLate(50)).toArray()).toEqual([]);
});
