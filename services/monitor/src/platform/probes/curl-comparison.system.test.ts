/** Many odd servers on loopback, each asked by curl and by a check. Both must agree, and the check must give the true reason. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, type OutgoingHttpHeaders, type RequestListener } from 'node:http';
import { constants, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import { createServer as createHttpsServer, type ServerOptions } from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { createTestAuthority } from '../../../../../test/support/authority.ts';
import { isInstalled } from '../../../../../test/support/installed.mjs';
import type { ProbeOutcome } from './outcomes.ts';
import { openSystemProbes } from './system-probes.ts';
import { type CheckTarget, parseTarget } from './target.ts';

const authority = await createTestAuthority();
const leaf = await authority.issue([], { ips: ['127.0.0.1'] });
const chainless = await (await authority.intermediate('Issuer')).issue([], { ips: ['127.0.0.1'] });
const folder = mkdtempSync(join(tmpdir(), 'starling-curl-'));
writeFileSync(join(folder, 'root.pem'), authority.root);
afterAll(() => rmSync(folder, { recursive: true }));
const probes = openSystemProbes('test');

interface Site {
  readonly scheme: 'http' | 'https';
  readonly server: Server;
}

const page = `<html>${'<p>One of many products.</p>'.repeat(2_000)}<h1>Welcome</h1></html>`;
const plain = (listener: RequestListener): Site => ({ scheme: 'http', server: createHttpServer(listener) });
const sending = (headers: OutgoingHttpHeaders, body: Uint8Array | string): Site =>
  plain((_, response) => response.writeHead(200, headers).end(body));
const packed = (coding: string, body: Uint8Array | string): Site => sending({ 'content-encoding': coding }, body);
const raw = (text: string): Site => ({
  scheme: 'http',
  server: createServer((socket) => socket.once('data', () => socket.end(text, 'latin1'))),
});
const withHeader = (header: string): Site => raw(`HTTP/1.1 200 OK\r\n${header}\r\nContent-Length: 7\r\n\r\nWelcome`);
const secure = (options: ServerOptions, listener: RequestListener = (_, response) => response.end(page)): Site => ({
  scheme: 'https',
  server: createHttpsServer({ ...leaf, ...options }, listener),
});
const http2 = (answer: (stream: ServerHttp2Stream, path: string) => void): Site => ({
  scheme: 'https',
  server: createSecureServer({ ...leaf, maxSendHeaderBlockLength: 1e6 }).on('stream', (stream, headers) =>
    answer(stream.on('error', () => undefined) as ServerHttp2Stream, headers[':path'] ?? ''),
  ),
});
const answering = (headers: OutgoingHttpHeaders, body: Uint8Array | string): Site =>
  http2((stream) => {
    stream.respond(headers);
    stream.end(body);
  });
const interrupted = (interrupt: (stream: ServerHttp2Stream) => void): Site =>
  http2((stream) => {
    stream.respond();
    stream.write('Welcome', () => stream.session?.ping(() => interrupt(stream)));
  });
const redirecting = (locationOf: (path: string, cookie: string) => string | undefined): Site =>
  plain(({ url = '', headers }, response) => {
    const location = locationOf(url, headers.cookie ?? '');
    response.writeHead(location ? 302 : 200, location ? { location, 'set-cookie': 'tested=1; Path=/' } : {}).end(page);
  });

const sites: readonly [name: string, create: () => Site, outcome: ProbeOutcome][] = [
  ['sends gzip', () => packed('gzip', gzipSync(page)), 'passed'],
  ['sends Brotli', () => packed('br', brotliCompressSync(page)), 'passed'],
  ['sends deflate', () => packed('deflate', deflateSync(page)), 'passed'],
  ['sends deflate without its header', () => packed('Deflate', deflateRawSync(page)), 'passed'],
  ['compresses twice', () => packed('gzip, br', brotliCompressSync(gzipSync(page))), 'passed'],
  ['claims gzip and sends text', () => packed('gzip', page), 'content-encoding'],
  ['claims Brotli and sends text', () => packed('br', page), 'content-encoding'],
  ['has a control character in a cookie', () => withHeader('Set-Cookie: visitor=a\x01b'), 'passed'],
  ['has 60 kB of headers', () => withHeader(`Link: ${'x'.repeat(60_000)}`), 'passed'],
  ['has 400 kB of headers', () => withHeader(`Link: ${'x'.repeat(400_000)}`), 'bad-response'],
  ['folds a header', () => withHeader('Link: a\r\n b'), 'passed'],
  ['has a space in the name of a header', () => withHeader('X Powered By : tool'), 'passed'],
  ['has a header line without a name', () => withHeader(': tool'), 'passed'],
  ['states its length twice', () => withHeader('Content-Length: 7'), 'passed'],
  [
    'states a length beside chunks',
    () => raw('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nContent-Length: 17\r\n\r\n7\r\nWelcome\r\n0\r\n\r\n'),
    'passed',
  ],
  ['ends lines with a line feed', () => raw('HTTP/1.1 200 OK\nContent-Length: 7\n\nWelcome'), 'passed'],
  ['has no reason phrase and no length', () => raw('HTTP/1.0 200\r\n\r\nWelcome'), 'passed'],
  ['sends early hints', () => raw('HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n\r\nWelcome'), 'passed'],
  [
    'has a space in the name of a header after early hints',
    () => raw('HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nServed By: web-1\r\n\r\nWelcome'),
    'passed',
  ],
  [
    'sends more than its stated length',
    () => raw('HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\nWelcome, and more'),
    'passed',
  ],
  [
    'breaks off before its stated length',
    () => raw('HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nWelcome'),
    'content-cut',
  ],
  [
    'breaks off between chunks',
    () => raw('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n7\r\nWelcome\r\n'),
    'content-cut',
  ],
  ['speaks SSH', () => raw('SSH-2.0-test\r\n'), 'no-http'],
  ['redirects until it gets its cookie', () => redirecting((_, cookie) => (cookie === '' ? '/' : undefined)), 'passed'],
  ['redirects eight times', () => redirecting((path) => (path.length < 9 ? `${path}x` : undefined)), 'passed'],
  [
    'redirects to a path in UTF-8',
    () => redirecting((path) => (/^\/gr%C3%BCn$/i.test(path) ? undefined : '/gr\xc3\xbcn')),
    'passed',
  ],
  ['redirects for ever', () => redirecting(() => '/'), 'bad-redirect'],
  [
    'needs ALPN',
    () =>
      secure(
        {},
        ({ socket }, response) => void ((socket as TLSSocket).alpnProtocol ? response.end(page) : socket.end()),
      ),
    'passed',
  ],
  ['has only TLS 1.2', () => secure({ maxVersion: 'TLSv1.2' }), 'passed'],
  [
    'has only TLS 1.0',
    () => secure({ minVersion: 'TLSv1', maxVersion: 'TLSv1', ciphers: 'ALL:@SECLEVEL=0' }),
    'tls-version',
  ],
  ['demands a client certificate', () => secure({ requestCert: true, ca: authority.root }), 'tls-client-certificate'],
  [
    'demands a client certificate with TLS 1.2',
    () => secure({ requestCert: true, ca: authority.root, maxVersion: 'TLSv1.2' }),
    'tls-client-certificate',
  ],
  [
    'omits its issuer',
    () => secure({ key: chainless.key, cert: chainless.cert.replace(/(?<=END CERTIFICATE-----)[^]*/, '') }),
    'certificate-untrusted',
  ],
  [
    'greets before STARTTLS',
    () => ({ scheme: 'https', server: createServer((socket) => socket.write('220 mail ESMTP\r\n')) }),
    'no-tls',
  ],
  ['speaks only HTTP/2', () => answering({}, page), 'passed'],
  ['sends gzip over HTTP/2', () => answering({ 'content-encoding': 'gzip' }, gzipSync(page)), 'passed'],
  ['has 40 kB of headers over HTTP/2', () => answering({ link: 'x'.repeat(40_000) }, page), 'passed'],
  ['answers 503 over HTTP/2', () => answering({ ':status': 503 }, page), 'wrong-status'],
  [
    'redirects over HTTP/2',
    () =>
      http2((stream, path) => {
        stream.respond(path === '/' ? { ':status': 302, location: '/new' } : {});
        stream.end(page);
      }),
    'passed',
  ],
  [
    'chooses HTTP/2 and then demands HTTP/1.1',
    () => ({
      scheme: 'https',
      server: createSecureServer({ ...leaf, allowHTTP1: true }, ({ httpVersion, stream }, response) =>
        httpVersion === '2.0' ? stream.close(constants.NGHTTP2_HTTP_1_1_REQUIRED) : response.end(page),
      ),
    }),
    'passed',
  ],
  ['refuses its HTTP/2 stream', () => http2((stream) => stream.close(constants.NGHTTP2_INTERNAL_ERROR)), 'no-http'],
  ['resets its HTTP/2 stream', () => interrupted((stream) => stream.destroy(new Error('reset'))), 'content-cut'],
  ['drops its HTTP/2 connection', () => interrupted(() => sockets.at(-1)?.destroy()), 'content-cut'],
];

const sockets: Socket[] = [];

async function listen({ scheme, server }: Site): Promise<string> {
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets.splice(0)) socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** Resolves to the body, or to null if curl fails. */
function curl(url: string): Promise<Buffer | null> {
  const options = [
    '-q',
    '--noproxy',
    '*',
    '-fsL',
    '--compressed',
    '-b',
    '',
    '-m',
    '30',
    '--cacert',
    join(folder, 'root.pem'),
  ];
  return new Promise((resolve) =>
    execFile('curl', [...options, url], { encoding: 'buffer' }, (error, body) => resolve(error ? null : body)),
  );
}

async function check(url: string, contains: string | null): Promise<ProbeOutcome> {
  const target = parseTarget(url) as CheckTarget;
  const request = { target, contains, timeoutMs: 30_000, followsRedirects: true, authorities: authority.root };
  return (await probes.probe(request)).outcome;
}

describe.skipIf(!isInstalled('curl'))('a check agrees with curl', () => {
  it.each(sites)('about a server that %s', async (_, create, outcome) => {
    const url = await listen(create());
    const body = await curl(url);
    expect({ curl: body?.includes('Welcome') === true, check: await check(url, 'Welcome') }).toEqual({
      curl: outcome === 'passed',
      check: outcome,
    });
    // A check without a text does not unpack the body.
    expect(await check(url, null)).toBe(outcome === 'content-encoding' ? 'passed' : outcome);
  });
});

it.each([
  ['in the header', 'text/html; charset=ISO-8859-1', 'Gr\xfc\xdfe f\xfcr 5 \x80', 'Grüße für 5 €'],
  ['in the page', 'text/html', '<meta charset="windows-1251"><p>\xcc\xe8\xf0', 'Мир'],
  ['with several bytes', 'text/plain; charset="Shift_JIS"', '\x93\xfa\x96\x7b', '日本'],
  ['by a byte order mark', 'text/plain', '\xff\xfeo\x00k\x00', 'ok'],
  ['nowhere', 'text/html', 'Gr\xfc\xdfe', 'Grüße'],
  ['as UTF-8, with a separate accent', 'text/plain; charset=utf-8', 'cafe\xcc\x81', 'café'],
])('a check finds the text that a browser shows if the character set is stated %s', async (_, type, bytes, text) => {
  const url = await listen(sending({ 'content-type': type }, Buffer.from(bytes, 'latin1')));
  expect([await check(url, text), await check(url, `${text}ü`)]).toEqual(['passed', 'content-missing']);
});
