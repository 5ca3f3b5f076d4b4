/**
 * These tests use the real DNS client against a server on loopback. The system resolver is replaced by a function, so
 * no query leaves the machine.
 */
import { createSocket } from 'node:dgram';
import { expect, it, onTestFinished } from 'vitest';
import { createResolver, resolveHost } from './resolve-host.js';

const responseCodes = { NOERROR: 0, SERVFAIL: 2, NXDOMAIN: 3, REFUSED: 5 };
const addressRecord = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 192, 0, 2, 1];

async function resolveWith(code: keyof typeof responseCodes, askSystem: () => Promise<string[]>): Promise<string[]> {
  const server = createSocket('udp4').on('message', (query, { port, address }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const hasAnswer = code === 'NOERROR' && question.readUInt16BE(question.length - 4) === 1;
    const header = [...query.subarray(0, 2), 0x81, 0x80 + responseCodes[code], 0, 1, 0, Number(hasAnswer), 0, 0, 0, 0];
    server.send(Uint8Array.of(...header, ...question, ...(hasAnswer ? addressRecord : [])), port, address);
  });
  await new Promise<void>((resolve) => server.bind(0, '127.0.0.1', resolve));
  const end = new AbortController();
  onTestFinished(() => {
    end.abort();
    server.close();
  });
  return resolveHost('shop.web.svc', end.signal, {
    askSystem,
    createResolver: (signal) => {
      const resolver = createResolver(signal);
      resolver.setServers([`127.0.0.1:${server.address().port}`]);
      return resolver;
    },
  });
}

const systemFails = () => Promise.reject(new Error('The system does not know the name.'));

it('a name that DNS knows needs no thread of the system', async () => {
  expect(await resolveWith('NOERROR', systemFails)).toEqual(['192.0.2.1']);
});

it.each(['NXDOMAIN', 'SERVFAIL', 'REFUSED'] as const)('after %s, the system tries its search domains', async (code) => {
  expect(await resolveWith(code, async () => ['192.0.2.2'])).toEqual(['192.0.2.2']);
});

it('the error of the DNS server remains if the system fails too', async () => {
  await expect(resolveWith('SERVFAIL', systemFails)).rejects.toMatchObject({ code: 'ESERVFAIL' });
});
