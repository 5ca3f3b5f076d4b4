import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createSecureServer } from 'node:http2';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { AddressMemory } from '@starling/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createTestAuthority } from '../../../../../test/support/authority.ts';
import { listenForTest, serveForTest } from '../../../../../test/support/receiver-imitations.ts';
import type { DeliveryError } from './delivery-queue.ts';
import { HttpClient, type HttpClientOptions } from './http-client.ts';

/** Sends a message to the address, and returns the error, or null if the message arrived. */
async function send(address: string, options: Partial<HttpClientOptions> = {}, secretHeaders = {}) {
  const client = new HttpClient({ environment: {}, userAgent: 'test', ...options });
  onTestFinished(() => client.close());
  return client.send({ url: new URL(address), body: 'text', secretHeaders }).then(
    () => null,
    (error: DeliveryError) => error,
  );
}

it.each([
  ['user:p%40ss', 'user:p@ss'],
  ['ops:50%off', 'ops:50%off'],
])('sends %s as credentials, with the path as it is and the headers of the file', async (given, sent) => {
  const received: object[] = [];
  const origin = await serveForTest(({ url, headers }, response) =>
    response.end(void received.push({ url, ...headers })),
  );
  expect(await send(`${origin.replace('//', `//${given}@`)}/hook/?token=1`, {}, { 'x-key': 'k' })).toBeNull();
  expect(received).toMatchObject([{ url: '/hook/?token=1', authorization: `Basic ${btoa(sent)}`, 'x-key': 'k' }]);
});

it('creates its connection pool again after the first attempt has failed', async () => {
  const url = new URL(await serveForTest((_, response) => response.end()));
  const options = { environment: {}, userAgent: 'test' };
  const readLookup = vi.fn().mockImplementationOnce(() => expect.fail('too many open files'));
  const client = new HttpClient(Object.defineProperty(options, 'lookup', { get: readLookup }));
  onTestFinished(() => client.close());
  await expect(client.send({ url })).rejects.toThrow('too many open files');
  await expect(client.send({ url })).resolves.toBeUndefined();
});

it.each([301, 307, 308])('follows a redirect %d within one server with the same method and body', async (status) => {
  const received: string[] = [];
  const origin = await serveForTest((request, response) => {
    void text(request).then((body) => {
      received.push(`${request.method} ${request.url} ${body}`);
      response.writeHead(request.url === '/old' ? status : 200, { location: '/new' }).end();
    });
  });
  expect(await send(`${origin}/old`)).toBeNull();
  expect(received).toEqual(['POST /old text', 'POST /new text']);
});

it.each([
  ['ok', false, true],
  ['<!DOCTYPE html><title>Portal</title>', false, false],
  ['<html><body>Thank you</body></html>', true, true],
  [`\n<html><head>${'<link>'.repeat(2_000)}</head><input type="password">`, true, false],
  ['<!doctype html><title>Sign in</title>', true, false],
])('status 200 counts as a delivery unless it is an unexpected page (%#)', async (page, mayAnswerWithPage, arrives) => {
  const origin = await serveForTest((_, response) => response.setHeader('content-type', 'text/html').end(page));
  const client = new HttpClient({ environment: {}, userAgent: 'test' });
  onTestFinished(() => client.close());
  const sent = client.send({ url: new URL(origin), body: 'text', mayAnswerWithPage });
  await (arrives ? expect(sent).resolves.toBeUndefined() : expect(sent).rejects.toThrow(/web page, such as a login/));
});

it.each([
  [429, false],
  [413, true],
])('the status %d in the body of an answer from Teams counts as a failure', async (status, isLasting) => {
  const origin = await serveForTest((_, response) =>
    response.end(`Microsoft Teams endpoint returned HTTP error ${status}`),
  );
  expect(await send(origin)).toMatchObject({ message: expect.stringContaining(`status ${status}`), isLasting });
});

describe('an error', () => {
  const answer =
    (status: number, headers = {}, body = ''): RequestListener =>
    ({ url }, response) =>
      url === '/login'
        ? response.writeHead(200, { 'content-type': 'text/html' }).end()
        : response.writeHead(status, headers).end(body);

  it.each<[string, boolean, RequestListener]>([
    ['it answered with status 500', false, answer(500)],
    ['it answered with status 410: channel_is_archived', true, answer(410, {}, 'channel_is_archived')],
    ['it redirects to another page, such as a login', true, answer(302, { location: '/login' })],
    ['it redirects to another page, such as a login', true, answer(307, { location: '/login' })],
    ['it redirects to http://127.0.0.2: set that address instead', true, answer(301, { location: 'http://127.0.0.2' })],
    ['it redirects more than 3 times', true, answer(301, { location: '/again' })],
  ])('says: %s', async (message, isLasting, listener) => {
    expect(await send(`${await serveForTest(listener)}/hook`)).toMatchObject({ message, isLasting });
  });

  it('keeps a word that is a fixed part of the path of a service', async () => {
    const origin = await serveForTest(answer(400, {}, "Field 'message' is required"));
    expect((await send(`${origin}/message?token=hidden`))?.message).toContain("Field 'message' is required");
  });

  it('says that there was no answer', async () => {
    expect((await send(await serveForTest(() => undefined), { timeoutMs: 50 }))?.message).toBe('no answer in time');
  });

  it('has the time of Retry-After, given in seconds or as a date', async () => {
    const errorOf = async (value: string) => send(await serveForTest(answer(429, { 'retry-after': value })));
    expect(await errorOf('45')).toMatchObject({ retryAfterMs: 45_000, isLasting: false });
    expect((await errorOf(new Date(Date.now() + 3_600_000).toUTCString()))?.retryAfterMs).toBeGreaterThan(3_000_000);
    expect((await errorOf('soon'))?.retryAfterMs).toBeUndefined();
  });

  it('is short and printable, and repeats no secret that the server repeats', async () => {
    const origin = await serveForTest(({ url, headers }, response) =>
      response
        .writeHead(404)
        .end(`<p>No ${url} or hidden1 for ${headers.authorization}</p>\u001b\n${'x'.repeat(99_999)}`),
    );
    const error = await send(`${origin}/hook/hidden1?key=hidden2`, {}, { authorization: 'Bearer hidden3' });
    expect(error?.message).toMatch(
      /^it answered with status 404: No \.\.\.\?key=\.\.\. or \.\.\. for [. ]+\uFFFD x{50,120}$/,
    );
  });
});

describe('the route', async () => {
  const authority = await createTestAuthority();
  const leaf = await authority.issue([], { ips: ['127.0.0.1'] });
  const cert = authority.root;
  const serveTls = async () =>
    `https://127.0.0.1:${await listenForTest(createTlsServer(leaf, (_, response) => response.end()))}`;

  it('reaches a remembered address while DNS fails, and still verifies the certificate by the host name', async () => {
    const resolveHost = () => Promise.reject(Object.assign(new Error('DNS is down'), { code: 'EAI_AGAIN' }));
    const memory = new AddressMemory({ resolveHost });
    memory.remember('chat.test', ['127.0.0.1']);
    const byName = (origin: string) => origin.replace('127.0.0.1', 'chat.test');
    const options = { lookup: memory.lookup, authorities: cert };
    expect(await send(byName(await serveForTest((_, response) => response.end())), options)).toBeNull();
    // The server's certificate is valid for its IP address, but not for the host name used here.
    expect((await send(byName(await serveTls()), options))?.message).toContain('ERR_TLS_CERT_ALTNAME_INVALID');
  });

  it('trusts the authorities of the setting, and otherwise says what to do', async () => {
    const origin = await serveTls();
    expect((await send(origin))?.message).toMatch(/UNABLE_TO_VERIFY.*STARLING_NOTIFY_CA_FILE/);
    expect(await send(origin, { authorities: cert })).toBeNull();
  });

  // Node.js reads these variables once, so each needs a process. On macOS, the system's authorities are in the keychain.
  it.each(
    process.platform === 'linux' ? ['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'] : ['NODE_EXTRA_CA_CERTS'],
  )('trusts the authorities that %s names', async (variable) => {
    const folder = mkdtempSync(join(tmpdir(), 'starling-ca-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'bundle.crt'), cert);
    const program = `
        import { HttpClient } from '${new URL('http-client.ts', import.meta.url)}';
        const client = new HttpClient({ environment: {}, userAgent: 'test' });
        await client.send({ url: new URL('${await serveTls()}'), body: 'text', secretHeaders: {} });
        console.log('sent');
        await client.close();`;
    const env = { [variable]: variable === 'SSL_CERT_DIR' ? folder : join(folder, 'bundle.crt') };
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { env });
    expect(stdout).toBe('sent\n');
  });

  it('obeys HTTP_PROXY, HTTPS_PROXY and NO_PROXY', async () => {
    const proxied: string[] = [];
    const [plain, secure] = [await serveForTest((_, response) => response.end()), await serveTls()];
    const server = createServer(({ method, url }, response) => response.end(void proxied.push(`${method} ${url}`)));
    server.on('connect', ({ url }, socket) => {
      proxied.push(`CONNECT ${url}`);
      const upstream = connect(Number(new URL(secure).port), '127.0.0.1', () =>
        socket.write('HTTP/1.1 200 OK\r\n\r\n'),
      );
      socket
        .on('error', () => undefined)
        .pipe(upstream)
        .on('error', () => undefined)
        .pipe(socket);
    });
    const proxy = `127.0.0.1:${await listenForTest(server)}`;
    expect(await send(`${plain}/a`, { environment: { HTTP_PROXY: `http://${proxy}` } })).toBeNull();
    expect(await send(`${secure}/b`, { environment: { https_proxy: proxy }, authorities: cert })).toBeNull();
    expect(await send(`${plain}/c`, { environment: { HTTP_PROXY: proxy, NO_PROXY: '127.0.0.1' } })).toBeNull();
    expect(proxied).toEqual([`POST ${plain}/a`, `CONNECT ${new URL(secure).host}`]);
    expect(() => new HttpClient({ environment: { HTTPS_PROXY: 'ftp://secret@x' }, userAgent: '' })).toThrow(
      /^HTTPS_PROXY is not(?!.*secret)/,
    );
  });

  it('opens a new connection for each message, although the receiver offers HTTP/2', async () => {
    const ports = new Set<number | undefined>();
    const receiver = createSecureServer({ ...leaf, allowHTTP1: true }, ({ socket }, response) => {
      ports.add(socket.remotePort);
      response.end();
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void receiver.close());
    const url = new URL(`https://127.0.0.1:${(receiver.address() as AddressInfo).port}/hook`);
    const client = new HttpClient({ environment: {}, userAgent: '', authorities: cert });
    onTestFinished(() => client.close());

    await client.send({ url, body: '{}' });
    await client.send({ url, body: '{}' });
    expect(ports.size).toBe(2);
  });

  it('tests the line behind a proxy, and sends the receiver no request', async () => {
    let requests = 0;
    let isLineDead = true;
    const receiver = createTlsServer(leaf, (_request, response) => response.end(void requests++));
    const url = new URL(`https://127.0.0.1:${await listenForTest(receiver)}/hook`);
    const proxy = createServer().on('connect', (_request, socket) => {
      socket.on('error', () => undefined);
      if (isLineDead) return void socket.end('HTTP/1.1 503 Service Unavailable\r\n\r\n');
      const upstream = connect(Number(url.port), '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
      socket.pipe(upstream.on('error', () => undefined)).pipe(socket);
    });
    const environment = { HTTPS_PROXY: `127.0.0.1:${await listenForTest(proxy)}` };
    const client = new HttpClient({ environment, userAgent: '', authorities: cert });
    onTestFinished(() => client.close());

    expect(await client.reaches(url)).toBe(false);
    isLineDead = false;
    expect(await client.reaches(url)).toBe(true);
    await client.send({ url, body: '{}' });
    expect(requests).toBe(1);
  });
});
