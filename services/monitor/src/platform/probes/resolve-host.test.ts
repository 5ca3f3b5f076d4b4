/**
 * These tests use the real DNS client against servers on loopback. The files and the system resolver are replaced, so no
 * query leaves the machine.
 */
import { createSocket } from 'node:dgram';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createResolver, type NameSources, resolveHost } from './resolve-host.ts';

const responseCodes = { SERVFAIL: 2, NXDOMAIN: 3, REFUSED: 5 };
/** For each name, the last byte of its address in 192.0.2.0/24, or an error. The name `*` stands for all other names. */
type Zone = Readonly<Record<string, number | keyof typeof responseCodes>>;

/** Starts a name server, which stays silent if it has no zone. */
async function serve(zone: Zone | null): Promise<string> {
  const server = createSocket('udp4').on('message', (query, { port, address }) => {
    if (zone === null) return;
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const name = question.toString('latin1', 1, question.length - 5).replaceAll(/[^\w-]/g, '.');
    const entry = zone[name] ?? zone['*'] ?? 'NXDOMAIN';
    const code = typeof entry === 'number' ? 0 : responseCodes[entry];
    const answer =
      code === 0 && question.at(-3) === 1 ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 192, 0, 2, Number(entry)] : [];
    const header = [...query.subarray(0, 2), 0x81, 0x80 + code, 0, 1, 0, Number(answer.length > 0), 0, 0, 0, 0];
    server.send(Uint8Array.of(...header, ...question, ...answer), port, address);
  });
  await new Promise<void>((resolve) => server.bind(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function resolveWith(
  host: string,
  resolvConf: string,
  zones: readonly (Zone | null)[],
  askSystem: NameSources['askSystem'] = () => Promise.reject(new Error('The system does not know the name.')),
): Promise<string[]> {
  const servers = await Promise.all(zones.map(serve));
  const end = new AbortController();
  onTestFinished(() => end.abort());
  return resolveHost(host, end.signal, {
    askSystem,
    readFile: (path) => (path === '/etc/hosts' ? '192.0.2.9 listed' : resolvConf),
    createResolver: (signal) => {
      const resolver = createResolver(signal);
      resolver.setServers(servers);
      return resolver;
    },
  });
}

const pod = 'search web.svc.local svc.local\noptions ndots:5\n';
const zone = { 'shop.dev': 1, 'shop.dev.svc.local': 2, 'db-1.svc.local': 3, 'example.org': 4, listed: 5 };

it.each([
  ['shop.dev', pod, '192.0.2.2'],
  ['shop.dev.', pod, '192.0.2.1'],
  ['example.org', pod, '192.0.2.4'],
  ['shop.dev', 'search svc.local', '192.0.2.1'],
  ['db-1', 'search other.test\ndomain svc.local. # comment', '192.0.2.3'],
  ['listed', pod, '192.0.2.9'],
])('the name %s with the configuration %j resolves to %s', async (host, resolvConf, address) => {
  expect(await resolveWith(host, resolvConf, [zone])).toEqual([address]);
});

it('a short name resolves although the first name server is dead', async () => {
  expect(await resolveWith('db-1', pod, [null, zone])).toEqual(['192.0.2.3']);
});

it.each(['SERVFAIL', 'REFUSED'] as const)('after %s, the search continues', async (code) => {
  expect(await resolveWith('shop.dev', 'search svc.local', [{ '*': code, 'shop.dev.svc.local': 2 }])).toEqual([
    '192.0.2.2',
  ]);
});

it('the system is the last resort, and the error of DNS remains if the system fails too', async () => {
  expect(await resolveWith('printer.local', '', [{}], async () => ['192.0.2.7'])).toEqual(['192.0.2.7']);
  await expect(resolveWith('shop.dev', pod, [{ '*': 'SERVFAIL' }])).rejects.toMatchObject({ code: 'ESERVFAIL' });
  await expect(resolveWith('shop.dev', pod, [{}])).rejects.toMatchObject({ code: 'ENOTFOUND' });
});
