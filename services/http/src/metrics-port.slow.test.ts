import http from 'node:http';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { afterEach, describe, expect, it } from 'vitest';
import { ProblemError } from '@starling/contract';
import { eventually } from '../../../test/support/eventually.ts';
import { sendRequest } from '../../../test/support/http-response.ts';
import { type MetricsPort, type MetricsPortOptions, metricsPortLimits, openMetricsPort } from './metrics-port.ts';

const host = '127.0.0.1';
const prometheus = 'text/plain; version=0.0.4; charset=utf-8';
let opened: MetricsPort | null = null;
const clients: net.Socket[] = [];
let ready = { ready: true, reason: '' };

async function open(changes: Partial<MetricsPortOptions> = {}): Promise<void> {
  opened = await openMetricsPort({
    listen: { host, port: 0 },
    registry: { contentType: prometheus, metrics: () => Promise.resolve('starling_test_total 1\n') },
    ready: () => ready,
    ...changes,
  });
}

const port = () => opened?.address.port ?? 0;
const ask = (path: string, options: http.RequestOptions = {}) =>
  sendRequest(http.request({ host, port: port(), path, agent: false, ...options }));

/** The body as sent. */
async function askRaw(path: string, accepted: string) {
  const options = { host, port: port(), path, agent: false, headers: { 'accept-encoding': accepted } };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) =>
    http.get(options, resolve).on('error', reject),
  );
  return { headers: response.headers, body: await buffer(response) };
}

function connect(): net.Socket {
  const client = net.connect(port(), host);
  client.on('error', () => undefined);
  clients.push(client);
  return client;
}

afterEach(async () => {
  ready = { ready: true, reason: '' };
  for (const client of clients.splice(0)) client.destroy();
  await opened?.close();
  opened = null;
});

describe('the metrics port', () => {
  it('serves the metrics, and lists the available paths for an unknown one', async () => {
    await open({ streamedExposition: { path: '/metrics/all', pieces: () => ['a 1\n', 'b 2\n'] } });
    expect(await ask('/metrics')).toMatchObject({
      status: 200,
      headers: { 'content-type': prometheus },
      text: 'starling_test_total 1\n',
    });
    expect(await ask('/metrics/all')).toMatchObject({
      status: 200,
      headers: { 'content-type': prometheus },
      text: 'a 1\nb 2\n',
    });
    expect(await ask('/v1/nodes')).toMatchObject({
      status: 404,
      text: 'Available paths: /metrics, /metrics/all, /livez, /readyz\n',
    });
    expect((await ask('/metrics', { method: 'POST' })).status).toBe(404);
  });

  it.each([
    ['gzip', true],
    ['br, gzip;q=0.5', true],
    ['gzip;q=0', false],
    ['identity', false],
  ])('compresses metrics for a client that accepts "%s": %s', async (accepted, isCompressed) => {
    await open({ streamedExposition: { path: '/metrics/all', pieces: () => ['a 1\n', 'b 2\n'] } });
    for (const [path, text] of [
      ['/metrics', 'starling_test_total 1\n'],
      ['/metrics/all', 'a 1\nb 2\n'],
    ] as const) {
      const { headers, body } = await askRaw(path, accepted);
      expect([headers['content-encoding'], headers.vary]).toEqual([
        isCompressed ? 'gzip' : undefined,
        'accept-encoding',
      ]);
      expect((isCompressed ? gunzipSync(body) : body).toString()).toBe(text);
    }
  });

  it('serves pages, which get the address that the client used', async () => {
    const read = (url: URL) => {
      if (url.searchParams.has('bad')) throw new ProblemError('unknown-node', 'no such node');
      return url.href;
    };
    await open({ pages: { '/sd/http': { contentType: 'application/json', read } } });
    expect(await ask('/sd/http?a=1', { headers: { host: 'localhost:99' } })).toMatchObject({
      headers: { 'content-type': 'application/json; charset=utf-8' },
      text: 'http://localhost:99/sd/http?a=1',
    });
    expect(await ask('/sd/http?bad')).toMatchObject({ status: 404, text: 'no such node\n' });
  });

  it('reports whether the process is live and ready, and what is wrong', async () => {
    await open();
    expect(await ask('/readyz')).toMatchObject({ status: 200, text: 'ready\n' });
    expect(await ask('/livez')).toMatchObject({ status: 200, text: 'live\n' });
    ready = { ready: true, reason: 'without peers' };
    expect(await ask('/readyz')).toMatchObject({ status: 200, text: 'ready, but without peers\n' });
    ready = { ready: false, reason: 'no peers yet' };
    expect(await ask('/readyz')).toMatchObject({
      status: 503,
      headers: { 'content-type': 'text/plain; charset=utf-8' },
      text: 'no peers yet\n',
    });
  });

  it('rejects if the port is in use', async () => {
    await open();
    await expect(open({ listen: { host, port: port() } })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });

  it('accepts only loopback host names on a loopback address', async () => {
    await open();
    expect(await ask('/metrics', { headers: { host: 'evil.example:9742' } })).toMatchObject({
      status: 403,
      text: expect.stringMatching(/loopback/) as string,
    });
    expect((await ask('/metrics', { headers: { origin: 'http://evil.example' } })).status).toBe(403);
    for (const name of ['localhost:9742', '127.0.0.1', '[::1]:9742'])
      expect((await ask('/livez', { headers: { host: name } })).status).toBe(200);
  });

  it('refuses a request with two host headers', async () => {
    await open();
    expect(await ask('/metrics', { headers: ['Host', 'localhost', 'Host', 'evil.example'] })).toMatchObject({
      status: 400,
      text: 'The request has more than one host header. Send one.\n',
    });
  });

  it('accepts any host name on other addresses', async () => {
    await open({ listen: { host: '0.0.0.0', port: 0 } });
    expect((await ask('/livez', { headers: { host: 'pod-0.example:9742' } })).status).toBe(200);
  });
});

describe('idle connections', () => {
  it('do not block probes', async () => {
    await open();
    const first = connect().resume();
    const closed = new Promise((resolve) => first.on('close', resolve));
    await Promise.all(
      [first, ...Array.from({ length: 2 * metricsPortLimits.maxConnections }, connect)].map(
        (client) => new Promise((resolve) => client.once('connect', resolve)),
      ),
    );
    expect((await ask('/livez')).status).toBe(200);
    await closed;
  });

  it('are closed after a timeout', async () => {
    await open({ limits: { idleTimeoutMs: 50 } });
    const client = connect().resume();
    await new Promise((resolve) => client.on('close', resolve));
  });

  it('are closed after the keep-alive timeout if they had a response', async () => {
    await open({ limits: { keepAliveTimeoutMs: 50 } });
    const client = connect();
    client.write(`GET /livez HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    await new Promise((resolve) => client.resume().on('close', resolve));
  });
});

describe('a streamed exposition', () => {
  const piece = `${'x'.repeat(metricsPortLimits.chunkLength)}\n`;
  /** More than the kernel buffers for a client that does not read. */
  const endless = function* () {
    for (let i = 0; i < 10_000; i++) yield piece;
  };
  const scrape = () => ask('/long').then(({ status }) => status);

  async function unread(): Promise<net.Socket> {
    const client = connect();
    client.write(`GET /long HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    await new Promise((resolve) => client.once('readable', resolve));
    return client;
  }

  it('returns to the event loop between two pieces', async () => {
    let turn = 0;
    let ended = false;
    const count = () => {
      turn += 1;
      if (!ended) setImmediate(count);
    };
    count();
    const turns: number[] = [];
    const pieces = function* () {
      for (let i = 0; i < 50; i++) {
        turns.push(turn);
        yield piece;
      }
    };
    await open({ streamedExposition: { path: '/long', pieces } });
    expect((await ask('/long')).text).toHaveLength(50 * piece.length);
    ended = true;
    expect(new Set(turns).size).toBe(50);
  });

  it('is served beside any number of clients that do not read', async () => {
    let isEndless = true;
    const limits = { maxExpositions: 2, slowReaderGraceMs: 20, expositionDeadlineMs: 600_000 };
    await open({ streamedExposition: { path: '/long', pieces: () => (isEndless ? endless() : [piece]) }, limits });
    for (let count = 0; count < 3; count++) await unread();
    isEndless = false;
    expect(await ask('/long')).toMatchObject({ status: 200, text: piece });
  });

  it('ends no prompt reader that waits for the compression', async () => {
    const limits = { maxExpositions: 1, slowReaderGraceMs: 1, expositionDeadlineMs: 600_000 };
    // The kernel takes these few compressed bytes at once, so the reader is never slow.
    await open({ streamedExposition: { path: '/long', pieces: () => Array(500).fill(piece) }, limits });
    const answers = await Promise.all([1, 2, 3].map(() => askRaw('/long', 'gzip')));
    expect(answers.map(({ body }) => gunzipSync(body).length)).toEqual([1, 2, 3].map(() => 500 * piece.length));
  });

  it('is not ended by idle connections from the address of its reader', async () => {
    await open({ streamedExposition: { path: '/long', pieces: () => Array(2_000).fill(piece) } });
    const response = await new Promise<http.IncomingMessage>((resolve) =>
      http.get({ host, port: port(), path: '/long', agent: false }, resolve),
    );
    const idle = Array.from({ length: metricsPortLimits.maxConnections + 1 }, () => connect().resume());
    await Promise.race(idle.map((client) => new Promise((resolve) => client.once('close', resolve))));
    expect(await buffer(response)).toHaveLength(2_000 * piece.length);
  });

  it('lets a scrape wait for a place, but not beyond its own timeout', async () => {
    let scrapes = 0;
    const limits = { maxExpositions: 1, slowReaderGraceMs: 600_000 };
    const pieces = (): Iterable<string> => (scrapes++ === 0 ? endless() : [piece]);
    await open({ streamedExposition: { path: '/long', pieces }, limits });
    const client = await unread();
    const waiting = scrape();
    const headers = { 'x-prometheus-scrape-timeout-seconds': '0.1' };
    expect(await ask('/long', { headers })).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
    expect([(await ask('/livez')).status, scrapes]).toEqual([200, 1]);
    client.destroy();
    expect(await waiting).toBe(200);
  });

  it('is aborted if the client does not read it in time', async () => {
    await open({ streamedExposition: { path: '/long', pieces: endless }, limits: { expositionDeadlineMs: 50 } });
    const client = await unread();
    const closed = new Promise((resolve) => client.on('close', resolve));
    await eventually('the next scrape to be accepted', async () => (await scrape().catch(() => 200)) === 200);
    client.resume();
    await closed;
  });

  it('serves the next scrape after one that failed', async () => {
    let fails = true;
    const pieces = function* () {
      yield piece;
      if (fails) throw new Error('the source is broken');
    };
    await open({ streamedExposition: { path: '/long', pieces } });
    await expect(scrape()).rejects.toThrow();
    fails = false;
    await eventually('the next scrape to be served', async () => (await scrape()) === 200);
  });
});
