/** Requests as they arrive from a reverse proxy on port 8443 that removes the port from Host, or replaces Host. */
import { pageOriginHeader, paths, streamKeyHeader, tokenHeader } from '@starling/contract';
import { describe, expect, it } from 'vitest';
import { id, problemOf, useGatewayRig } from '../../../test/support/gateway-rig.ts';

const token = 'a-token-of-this-test';
const rig = useGatewayRig({ scope: 'all', token: () => token });
const origin = 'https://page.example:8443';
const otherPort = 'https://page.example:9999';

it('a browser that uses another host name is told the line to add', async () => {
  const answer = await rig.request('/', { headers: { host: 'other.example:8080', accept: 'text/html' } });
  expect([answer.status, answer.headers['content-type']]).toEqual([403, 'text/plain; charset=utf-8']);
  expect(JSON.stringify(answer)).toContain('STARLING_GATEWAY_ALLOWED_HOSTS=other.example\\n');
});

describe.each(['page.example', '127.0.0.1:8080'])('behind a proxy that sends the host %s', (host) => {
  const signedIn = { host, authorization: 'Basic b3BzOng=', [tokenHeader]: token };
  const post = (headers: Record<string, string>) =>
    rig.request(paths.forget(id), { method: 'POST', headers: { ...signedIn, ...headers } });

  function openStream(key: unknown, from: string): Promise<number | undefined> {
    const { socket } = rig.openStream(`?key=${String(key)}`, { headers: { ...signedIn, origin: from } });
    return new Promise((resolve) => {
      socket.on('open', () => resolve(101)).on('unexpected-response', (_, { statusCode }) => resolve(statusCode));
    });
  }

  it('the scripts of the page load', async () => {
    expect((await rig.request('/assets/main-1a2b.js', { headers: { host, origin } })).status).toBe(200);
  });

  it('only the page itself can act', async () => {
    expect((await post({ origin, [pageOriginHeader]: origin })).status).toBe(200);
    expect(problemOf(await post({ origin: otherPort })).type).toMatch(/foreign-origin$/);
    const withCors = { origin: otherPort, [pageOriginHeader]: otherPort, 'sec-fetch-site': 'same-site' };
    expect(problemOf(await post(withCors)).type).toMatch(/foreign-origin$/);
    const rebound = 'https://other.example';
    expect(problemOf(await post({ origin: rebound, [pageOriginHeader]: rebound })).type).toMatch(/foreign-host$/);
  });

  it('a page on the default port cannot act, nor can another site if the proxy removes Origin', async () => {
    const defaultPort = await post({ origin: 'https://page.example', 'sec-fetch-site': 'same-site' });
    expect(problemOf(defaultPort).type).toMatch(/foreign-origin$/);
    expect(problemOf(await post({ 'sec-fetch-site': 'cross-site' })).type).toMatch(/foreign-origin$/);
    expect((await post({ 'sec-fetch-site': 'same-origin' })).status).toBe(200);
  });

  it('only the page itself can open the stream', async () => {
    const { headers } = await rig.request(paths.gateway, { headers: { ...signedIn, [pageOriginHeader]: origin } });
    expect(await openStream(headers[streamKeyHeader], origin)).toBe(101);
    expect(await openStream(headers[streamKeyHeader], otherPort)).toBe(403);
    expect(await openStream('', origin)).toBe(403);
  });

  it('a page under a name that is not allowed works if the proxy removes Origin, and otherwise learns why not', async () => {
    const unlisted = 'https://other.example';
    const getGateway = () => rig.request(paths.gateway, { headers: { ...signedIn, [pageOriginHeader]: unlisted } });
    const { status, headers } = await getGateway();
    expect([status, (await post({ [pageOriginHeader]: unlisted })).status]).toEqual([200, 200]);
    expect(await openStream(headers[streamKeyHeader], unlisted)).toBe(403);
    expect(problemOf(await getGateway()).type).toMatch(/foreign-host$/);
    expect((await getGateway()).status).toBe(200);
  });

  it('a page without the token gets no key, and no status that makes the browser forget the login', async () => {
    const headers = { ...signedIn, [tokenHeader]: 'wrong', [pageOriginHeader]: origin };
    const answer = await rig.request(paths.gateway, { headers });
    expect([answer.status, answer.headers[streamKeyHeader]]).toEqual([403, undefined]);
    expect(problemOf(answer).type).toMatch(/token-required$/);
  });
});
