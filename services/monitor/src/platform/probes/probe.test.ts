/** Every probe goes to a server on loopback that the test has started. No name is sent to a resolver of the machine. */
import { X509Certificate } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import zlib, { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTestAuthority, type LeafOptions } from '../../../../../test/support/authority.ts';
import { validPolicy } from '../../core/policy/policy.fixture.ts';
import { maxBodyBytes, maxRedirects } from './http-exchange.ts';
import type { ProbeTools } from './probe.ts';
import { runProbe } from './run-probe.ts';
import type { ProbeRequest, ProbeResult } from './probes.ts';

const authority = await createTestAuthority();
const trusted = createSecureContext({ ca: authority.root });
const dayMs = 86_400_000;

async function run(
  definition: object,
  changes: Partial<ProbeTools> = {},
  more: Partial<ProbeRequest> = {},
): Promise<ProbeResult> {
  const [check] = (await validPolicy({ checks: { test: { timeout: '30s', ...definition } } })).checks;
  return runProbe(
    { ...check!, ...more },
    {
      userAgent: 'Starling/test',
      secureContext: () => trusted,
      trustedRoots: () => [new X509Certificate(authority.root)],
      resolveHost: async () => ['127.0.0.1'],
      isAllowedAddress: () => true,
      isPrivateAddress: () => true,
      ...changes,
    },
  );
}
const outcomeOf = async (...args: Parameters<typeof run>) => (await run(...args)).outcome;

async function listen(server: Server): Promise<string> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
const serve = async (listener: RequestListener) => `http://${await listen(createHttpServer(listener))}`;

describe('HTTP', () => {
  it('a probe sends one GET with the name, the path and the query of the URL, on a new connection each time', async () => {
    const requests: string[] = [];
    const ports = new Set<number | undefined>();
    const origin = await serve(({ method, url, headers, socket }, response) => {
      requests.push(`${method} ${headers.host?.split(':')[0]} ${url} ${headers['user-agent']}`);
      ports.add(socket.remotePort);
      response.writeHead(204).end();
    });
    const url = `${origin.replace('127.0.0.1', 'Shop.test')}/health?deep=1#top`;
    expect([await run({ url }), await run({ url })]).toMatchObject(Array(2).fill({ outcome: 'passed', status: 204 }));
    expect(requests).toEqual(Array(2).fill('GET shop.test /health?deep=1 Starling/test'));
    expect(ports.size).toBe(2);
  });

  it('a probe searches a body that is compressed with Zstandard', async () => {
    const body = zlib.zstdCompressSync('Welcome');
    const url = await serve((_, response) => response.writeHead(200, { 'content-encoding': 'zstd' }).end(body));
    expect(await outcomeOf({ url, contains: 'Welcome' })).toBe('passed');
    expect(await outcomeOf({ url, contains: 'Goodbye' })).toBe('content-missing');
  });

  it('only the listed statuses pass', async () => {
    const origin = await serve(({ url = '' }, response) => response.writeHead(Number(url.slice(1))).end());
    expect(await run({ url: `${origin}/502` })).toMatchObject({ outcome: 'wrong-status', status: 502 });
    expect(await outcomeOf({ url: `${origin}/401`, status: [200, 401] })).toBe('passed');
    expect(await outcomeOf({ url: `${origin}/200`, status: 401 })).toBe('wrong-status');
  });

  it('an error page is quoted, even if it never ends, unless the probe has sent a secret', async () => {
    const url = await serve((_, response) =>
      response.writeHead(500, { 'content-type': 'text/html' }).write('<h1>The database is away</h1>'),
    );
    expect(await run({ url })).toMatchObject({
      outcome: 'wrong-status',
      status: 500,
      errorPage: 'The database is away',
    });
    expect(await run({ url }, {}, { secretHeadersFor: () => ({ authorization: 'x' }) })).not.toHaveProperty(
      'errorPage',
    );
  });

  it('a redirect is followed only on request, a limited number of times, and only to HTTP', async () => {
    const paths: string[] = [];
    const origin = await serve(({ url = '' }, response) => {
      paths.push(url);
      const location = { '/old': '/new', '/loop': '/loop', '/file': 'file:///missing' }[url];
      response.writeHead(location === undefined ? 200 : 302, { ...(location && { location }) }).end();
    });
    expect(await run({ url: `${origin}/old` })).toMatchObject({ outcome: 'wrong-status', status: 302 });
    expect(await outcomeOf({ url: `${origin}/old`, redirects: true })).toBe('passed');
    expect(await outcomeOf({ url: `${origin}/file`, redirects: true })).toBe('bad-redirect');
    expect(await outcomeOf({ url: `${origin}/loop`, redirects: true })).toBe('bad-redirect');
    expect(paths).toEqual(['/old', '/old', '/new', '/file', ...Array<string>(maxRedirects + 1).fill('/loop')]);
  });

  it('the text is found across chunks, and only in the first mebibyte of an endless body', async () => {
    const origin = await serve(({ url }, response) => {
      response.write('x'.repeat(url === '/late' ? maxBodyBytes - 2 : 10));
      response.write('grü');
      response.write('n');
    });
    expect(await outcomeOf({ url: origin, contains: 'grün' })).toBe('passed');
    expect(await outcomeOf({ url: `${origin}/late`, contains: 'grün' })).toBe('content-missing');
  });

  it('a server that hangs, closes or speaks another protocol fails in the phase of the status', async () => {
    const outcomeFrom = async (onSocket: (socket: Socket) => void, timeout = '30s') =>
      outcomeOf({ url: `http://${await listen(createServer(onSocket))}`, timeout });
    expect(await outcomeFrom(() => undefined, '500ms')).toMatch(/^(response|connect)-timeout$/);
    expect(await outcomeFrom((socket) => socket.end())).toBe('no-http');
    expect(await outcomeFrom((socket) => socket.write('SSH-2.0-test\r\n'))).toBe('no-http');
  });

  it('a text that must be absent fails the check, also after the text that must be present', async () => {
    const origin = await serve((_, response) => response.end('{"shop":"ok","db":"broken"}'));
    expect(await outcomeOf({ url: origin, contains: 'ok', absent: 'broken' })).toBe('content-unwanted');
    expect(await outcomeOf({ url: origin, contains: 'ok', absent: 'error' })).toBe('passed');
  });

  it('the limit of the body counts unpacked bytes', async () => {
    const body = gzipSync(`${' '.repeat(8 * maxBodyBytes)}late`);
    const origin = await serve((_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(body));
    expect(await outcomeOf({ url: origin, contains: 'late' })).toBe('content-missing');
  });

  it('the headers Host and Cookie, and the cookies of a site, do not follow a redirect to another host', async () => {
    const seen: unknown[] = [];
    const origin = await serve(({ url, headers: { host, cookie, accept }, socket }, response) => {
      seen.push([host?.split(':')[0], cookie, accept]);
      const location = { '/': '/again', '/again': `http://other.test:${socket.localPort}/end` }[url ?? ''];
      const cookies = ['a=1', 'b=2; Path=/admin', 'c=3; Secure', 'd=4; Domain=other.test', 'e=5; Max-Age=0'];
      response.writeHead(location ? 302 : 200, { 'set-cookie': cookies, ...(location && { location }) }).end();
    });
    const headers = { Host: 'shop.test', Cookie: 'consent=yes', Accept: 'text/html' };
    expect(await outcomeOf({ url: origin, redirects: true, headers })).toBe('passed');
    expect(seen).toEqual([
      ['shop.test', 'consent=yes', 'text/html'],
      ['shop.test', 'consent=yes; a=1', 'text/html'],
      ['other.test', undefined, 'text/html'],
    ]);
  });

  it('a secret header goes only to the targets for which it is given', async () => {
    const seen: unknown[] = [];
    const origin = await serve(({ url, headers, socket }, response) => {
      seen.push(headers.authorization);
      response.writeHead(url === '/' ? 302 : 200, { location: `http://other.test:${socket.localPort}/end` }).end();
    });
    const secretHeadersFor: ProbeRequest['secretHeadersFor'] = ({ host }) =>
      host === 'other.test' ? null : { authorization: 'Bearer x' };
    expect(await outcomeOf({ url: origin, redirects: true }, {}, { secretHeadersFor })).toBe('passed');
    expect(seen).toEqual(['Bearer x', undefined]);
  });

  it('a public site cannot redirect a check to a private address', async () => {
    const paths: string[] = [];
    const origin = await serve(({ url = '' }, response) => {
      paths.push(url);
      response.writeHead(302, { location: '/admin/flush' }).end();
    });
    // Only the address of the first connection counts as public.
    const isPrivateAddress = (): boolean => paths.length > 0;
    expect(await outcomeOf({ url: origin, redirects: true }, { isPrivateAddress })).toBe('private-redirect');
    expect(paths).toEqual(['/']);
  });
});

describe('connections', () => {
  it('a TCP check passes while the server listens, and is refused after the server has closed', async () => {
    const server = createServer();
    const url = `tcp://${await listen(server)}`;
    expect(await outcomeOf({ url })).toBe('passed');
    server.close();
    expect(await outcomeOf({ url })).toBe('refused');
  });

  it('a probe of a name that a stranger has chosen connects to no private address', async () => {
    let requests = 0;
    const url = await serve((_, response) => response.end(String(++requests)));
    const needsPublicAddress = { needsPublicAddress: true };
    expect([await outcomeOf({ url }, {}, needsPublicAddress), requests]).toEqual(['address-forbidden', 0]);
    expect(await outcomeOf({ url }, { isPrivateAddress: () => false }, needsPublicAddress)).toBe('passed');
  });

  it('a probe asks the guard after each resolution, also after a redirect', async () => {
    const paths: string[] = [];
    const origin = await serve(({ url = '' }, response) => {
      paths.push(url);
      response.writeHead(302, { location: '/second' }).end();
    });
    const answers = [true, false];
    const guard = { isAllowedAddress: () => answers.shift() ?? false };
    expect(await outcomeOf({ url: `${origin}/first`, redirects: true }, guard)).toBe('address-forbidden');
    expect(paths).toEqual(['/first']);
  });

  it.each([
    ['ENOTFOUND', 'name-unknown'],
    ['ESERVFAIL', 'dns-failed'],
    ['EMFILE', 'pending'],
  ])('the resolver error %s gives the outcome %s', async (code, outcome) => {
    const resolveHost = () => Promise.reject(Object.assign(new Error(code), { code }));
    expect(await outcomeOf({ url: 'http://shop.test' }, { resolveHost })).toBe(outcome);
  });

  it('a resolver that never answers ends with the timeout of the check', async () => {
    const resolveHost = () => new Promise<never>(() => undefined);
    expect(await outcomeOf({ url: 'http://shop.test', timeout: '10ms' }, { resolveHost })).toBe('dns-timeout');
  });
});

describe('TLS', () => {
  const wholeSeconds = (days: number) => new Date(1_000 * Math.floor((Date.now() + days * dayMs) / 1_000));
  async function serveTls(options: LeafOptions, issuer = authority) {
    const requests: unknown[] = [];
    const leaf = await issuer.issue([], { ips: ['127.0.0.1'], ...options });
    const server = createHttpsServer(leaf, ({ url }, response) => response.end(String(requests.push(url))));
    return { address: await listen(server), requests, server };
  }

  it('a valid certificate passes with its dates, and a renewed certificate is seen at once', async () => {
    const [first, second] = [wholeSeconds(0.1), wholeSeconds(0.2)];
    const { address, server } = await serveTls({ notAfter: first });
    const expected = (notAfter: Date) => ({ outcome: 'passed', certificate: { notAfterMs: notAfter.getTime() } });
    expect(await run({ url: `https://${address}`, contains: '1' })).toMatchObject(expected(first));
    server.setSecureContext(await authority.issue([], { ips: ['127.0.0.1'], notAfter: second }));
    expect(await run({ url: `tls://${address}` })).toMatchObject(expected(second));
  });

  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'a TLS check judges only the certificate of a server that demands a client certificate with %s',
    async (maxVersion) => {
      const check = async (options: LeafOptions, changes: Partial<ProbeTools> = {}) => {
        const leaf = await authority.issue([], { ips: ['127.0.0.1'], ...options });
        const server = createHttpsServer({ ...leaf, maxVersion, requestCert: true, ca: authority.root });
        return run({ url: `tls://${await listen(server)}` }, changes);
      };
      const notAfter = wholeSeconds(0.1);
      expect(await check({ notAfter })).toMatchObject({
        outcome: 'passed',
        certificate: { notAfterMs: notAfter.getTime() },
      });
      expect((await check({ ips: ['127.0.0.2'] })).outcome).toBe('certificate-name');
      const withoutRoots = { secureContext: () => createSecureContext({ ca: [] }) };
      expect((await check({}, withoutRoots)).outcome).toBe('certificate-untrusted');
    },
  );

  it('the header Host names the server in TLS, and the certificate may be for that name or for the address', async () => {
    const { address, server } = await serveTls({ ips: [], dnsNames: ['shop.test'] });
    const names: unknown[] = [];
    server.on('secureConnection', ({ servername }) => names.push(servername));
    const outcomeAs = (host: string, at = address) => outcomeOf({ url: `https://${at}`, headers: { Host: host } });
    expect([await outcomeAs('shop.test:8443'), names]).toEqual(['passed', ['shop.test']]);
    expect(await outcomeAs('other.test')).toBe('certificate-name');
    expect(await outcomeAs('other.test', (await serveTls({})).address)).toBe('passed');
  });

  it('an issuer that ends before the server certificate gives the date', async () => {
    const { address } = await serveTls({ notAfter: wholeSeconds(90) });
    expect((await run({ url: `tls://${address}` })).certificate?.notAfterMs).toBeLessThan(Date.now() + 2 * dayMs);
  });

  it('the upper one of two intermediates gives the date, unless the prober trusts the lower one itself', async () => {
    const upper = await authority.intermediate('Upper', { notAfter: wholeSeconds(0.05) });
    const lower = await upper.intermediate('Lower');
    const leaf = await lower.issue([], { ips: ['127.0.0.1'], notAfter: wholeSeconds(90) });
    const url = `tls://${await listen(createHttpsServer({ key: leaf.key, cert: leaf.cert + lower.root + upper.root }))}`;
    const endOf = (pem: string): number => Date.parse(new X509Certificate(pem).validTo);
    expect((await run({ url })).certificate?.notAfterMs).toBe(endOf(upper.root));
    // The server's chain then ends in a cross-signed certificate, which no visitor with that root needs.
    const root = await lower.renewed(wholeSeconds(30));
    const tools = {
      secureContext: () => createSecureContext({ ca: root }),
      trustedRoots: () => [new X509Certificate(root)],
    };
    expect((await run({ url }, tools)).certificate?.notAfterMs).toBe(endOf(root));
  });

  it('an expired certificate fails with its date, and gets no request', async () => {
    const notAfter = wholeSeconds(-2);
    const { address, requests } = await serveTls({ notBefore: wholeSeconds(-90), notAfter });
    expect(await run({ url: `https://${address}` })).toMatchObject({
      outcome: 'certificate-expired',
      certificate: { notAfterMs: notAfter.getTime() },
    });
    expect(requests).toEqual([]);
  });

  it('a certificate of another CA or for another name fails, and so does a server without TLS', async () => {
    const foreign = await serveTls({}, await createTestAuthority('Other root'));
    expect(await outcomeOf({ url: `https://${foreign.address}` })).toBe('certificate-untrusted');
    const misnamed = await serveTls({ ips: ['127.0.0.2'] });
    expect(await outcomeOf({ url: `https://${misnamed.address}` })).toBe('certificate-name');
    expect([...foreign.requests, ...misnamed.requests]).toEqual([]);
    const plain = await serve((_, response) => response.end());
    expect(await outcomeOf({ url: plain.replace('http', 'https') })).toBe('no-tls');
  });

  it('the probe of an entrance gets an answer despite a wrong certificate, and learns its fault and its names', async () => {
    const { address } = await serveTls({ ips: [], dnsNames: ['*.shop.test', 'shop.test'] });
    const probeAs = (headers: object) =>
      run({ url: `https://${address}`, headers }, {}, { toleratesCertificate: true });
    expect(await probeAs({ Host: 'other.test' })).toMatchObject({
      outcome: 'passed',
      certificateFailure: 'certificate-name',
      certificateNames: ['*.shop.test', 'shop.test'],
    });
    expect(await probeAs({ Host: 'shop.test' })).toMatchObject({ outcome: 'passed', certificateFailure: null });
  });

  it('a check without verification accepts any issuer and name, but still watches the dates', async () => {
    const other = await createTestAuthority('Other root');
    const notAfter = wholeSeconds(0.1);
    const foreign = await serveTls({ ips: ['127.0.0.2'], notAfter }, other);
    const result = await run({ url: `https://${foreign.address}`, verify: false });
    expect(result).toMatchObject({ outcome: 'passed', certificate: { notAfterMs: notAfter.getTime() } });
    const expired = await serveTls({ notBefore: wholeSeconds(-9), notAfter: wholeSeconds(-2) }, other);
    expect(await outcomeOf({ url: `tls://${expired.address}`, verify: false })).toBe('certificate-expired');
  });

  it('of the certificates along the redirects, the result has the one that needs renewal first', async () => {
    const notAfter = wholeSeconds(0.2);
    const { address } = await serveTls({ notBefore: wholeSeconds(-89), notAfter });
    const leaf = await authority.issue([], { ips: ['127.0.0.1'], notAfter: wholeSeconds(0.1) });
    const first = await listen(
      createHttpsServer(leaf, (_, response) => response.writeHead(301, { location: `https://${address}` }).end()),
    );
    const { certificate } = await run({ url: `https://${first}`, redirects: true });
    expect(certificate?.notAfterMs).toBe(notAfter.getTime());
  });
});

describe('DNS', () => {
  /**
   * Answers `shop.test` with 10.0.0.17, `broken.test` with SERVFAIL, `mute.test` not at all, and others with NXDOMAIN.
   */
  async function serveDns(): Promise<string> {
    const socket = createSocket('udp4').on('message', (query, { port, address }) => {
      if (query.includes('mute')) return;
      const question = query.subarray(12, query.indexOf(0, 12) + 5);
      const isKnown = query.includes('shop');
      const code = isKnown ? 0 : query.includes('broken') ? 2 : 3;
      const header = [...query.subarray(0, 2), 0x81, 0x80 | code, 0, 1, 0, Number(isKnown), 0, 0, 0, 0];
      const type = question.at(-3) ?? 1;
      const data = type === 15 ? [0, 10, 0xc0, 12] : [10, 0, 0, 17];
      const answer = isKnown ? [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 60, 0, 4, ...data] : [];
      socket.send(Uint8Array.of(...header, ...question, ...answer), port, address);
    });
    onTestFinished(() => void socket.close());
    await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
    return `dns://127.0.0.1:${socket.address().port}`;
  }

  it('a DNS check tells a right answer from a wrong one, an unknown name, a failure and silence', async () => {
    const server = await serveDns();
    expect(await outcomeOf({ url: `${server}/shop.test`, contains: '10.0.0.17' })).toBe('passed');
    expect(await outcomeOf({ url: `${server}/shop.test`, contains: '10.0.0.1' })).toBe('content-missing');
    expect(await outcomeOf({ url: `${server}/shop.test`, absent: '10.0.0.17' })).toBe('content-unwanted');
    expect(await outcomeOf({ url: `${server}/shop.münchen.test` })).toBe('passed');
    for (const contains of ['10 shop.test.', 'shop.test.', 'SHOP.test'])
      expect(await outcomeOf({ url: `${server}/shop.test?type=MX`, contains })).toBe('passed');
    expect(await outcomeOf({ url: `${server}/other.test` })).toBe('name-unknown');
    expect(await outcomeOf({ url: `${server}/broken.test` })).toBe('dns-failed');
    expect(await outcomeOf({ url: `${server}/mute.test`, timeout: '50ms' })).toBe('dns-timeout');
  });
});
