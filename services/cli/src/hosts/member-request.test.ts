import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import { requestMember } from './member-request.ts';

it('a signal ends a request whose server never answers the TLS handshake', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const attempt = new AbortController();
  const answer = requestMember(url, { method: 'GET', signal: attempt.signal }, { cert: '', key: '', ca: '' });
  const [socket] = (await once(server, 'connection')) as [Socket];
  socket.on('error', () => undefined).resume();
  attempt.abort();
  await expect(answer).rejects.toMatchObject({ name: 'AbortError' });
});
