import { expect, it } from 'vitest';
import { serveForTest } from '../../../../test/support/receiver-imitations.ts';
import { freePorts } from '../cluster/free-ports.ts';
import { MonitorClient } from './monitor-client.ts';

it('the client says that the outcome of a write is unknown only if the request may have arrived', async () => {
  const [port = 0] = await freePorts(1);
  const mark = (url: string): Promise<unknown> => new MonitorClient(url).add('addMark', { text: 'a' }, 'deploy-42');
  await expect(mark(`http://127.0.0.1:${port}`)).rejects.toThrow(/^(?!.*unknown).*ECONNREFUSED/s);
  const keys: unknown[] = [];
  const url = await serveForTest(({ headers }, reply) => {
    if (keys.push(headers['idempotency-key']) === 1) reply.destroy();
    else reply.writeHead(504).end('Gateway Timeout');
  });
  const unknown = /It is unknown whether the change was made.\n.* add --request-id deploy-42$/;
  await expect(mark(url)).rejects.toThrow(unknown);
  await expect(mark(url)).rejects.toThrow(unknown);
  expect(keys).toEqual(['"deploy-42"', '"deploy-42"']);
});
