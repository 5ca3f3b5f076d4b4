import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type ApiRoute,
  apiRoutes,
  pageOriginHeader,
  paths,
  sessionSecretHeader,
  streamSecretLength,
} from '@starling/contract';
import { describe, expect, it, onTestFinished } from 'vitest';
import { problemOf, useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { readTokenFile, sessionCookie, signedSessionOf, signInTicket, ticketLifetimeMs, UsedTickets } from './token.ts';

const token = 'correct-horse-battery-staple';
const bearer = { authorization: `Bearer ${token}` };
const routes = Object.values<ApiRoute>(apiRoutes);

describe('a token for writing', () => {
  const rig = useGatewayRig({ scope: 'write', token: () => token });

  it('is needed for every route that acts, also from loopback, and for none that reads', async () => {
    for (const { method, path } of routes) {
      const answer = await rig.request(path, { method });
      expect(answer.status, path).toBe(
        method === 'GET' || [paths.revocations, paths.seeds].some((signed) => signed === path) ? 200 : 401,
      );
      expect((await rig.request(path, { method, headers: bearer })).status, path).toBe(200);
    }
  });

  it('keeps a request with a wrong token from the node, and says so', async () => {
    const headers = { authorization: `Bearer ${token}x` };
    const answer = await rig.request(paths.forget('a'), { method: 'POST', headers });
    expect(problemOf(answer)).toMatchObject({ status: 401, detail: 'This is not the token of this gateway.' });
    expect(rig.node.requestedPaths).not.toContain(paths.forget('a'));
  });
});

describe('a token for everything', () => {
  const rig = useGatewayRig({ scope: 'all', token: () => token });

  it('is needed for the whole API and the stream, but not for the files of the page', async () => {
    for (const path of [...routes.map((route) => route.path), paths.gateway, paths.trust, paths.openapi, '/v%31/self'])
      expect([401, 404], path).toContain((await rig.request(path)).status);
    expect((await rig.request(paths.nodes)).status).toBe(401);
    expect((await rig.request('/')).status).toBe(200);
    expect(JSON.parse((await rig.request(paths.session)).text)).toEqual({ tokenScope: 'all', isSignedIn: false });
    const stream = rig.openStream();
    await stream.closed;
    expect(stream.messages).toEqual([]);
  });

  it('yields a ticket that opens a long session, and nothing else', async () => {
    const post = (path: string, secret: string) =>
      rig.request(path, { method: 'POST', headers: { authorization: `Bearer ${secret}` } });
    const { ticket } = JSON.parse((await post(paths.signInTickets, token)).text) as { ticket: string };
    const setCookie = String((await post(paths.session, ticket)).headers['set-cookie']);
    expect(setCookie).toContain(`Max-Age=${90 * 86_400};`);
    const headers = { cookie: setCookie.split(';')[0] ?? '' };
    expect((await rig.request(paths.nodes, { headers })).status).toBe(200);
    expect((await rig.request(paths.signInTickets, { method: 'POST', headers })).status).toBe(401);
    for (const path of [paths.signInTickets, paths.forget('a')]) expect((await post(path, ticket)).status).toBe(401);
    expect(problemOf(await post(paths.session, ticket)).detail).toContain('This link has been used');
    expect((await post(paths.session, ticket.replace('ticket.', 'ticket.9'))).status).toBe(401);
    expect(problemOf(await post(paths.session, signInTicket(token, 1))).detail).toContain('expired');
  });

  it('gives a browser a cookie that is useless to the other applications of its host, which lack the secret', async () => {
    const signIn = async () => {
      const headers = { ...bearer, [pageOriginHeader]: 'http://127.0.0.1' };
      const answer = await rig.request(paths.session, { method: 'POST', headers });
      const { secret } = JSON.parse(answer.text) as { secret: string };
      return { cookie: String(answer.headers['set-cookie']).split(';')[0] ?? '', secret };
    };
    const { cookie, secret } = await signIn();
    const streamSecret = secret.slice(0, streamSecretLength);
    const statusWith = async (headers: Record<string, string>, query = '') =>
      (await rig.request(paths.nodes + query, { headers })).status;
    expect(await statusWith({ cookie, [sessionSecretHeader]: secret })).toBe(200);
    expect(await statusWith({ cookie })).toBe(401);
    expect(await statusWith({ cookie: cookie.replace(/\.\w+\./, '.') })).toBe(401);
    expect(await statusWith({ [sessionSecretHeader]: secret })).toBe(401);
    expect(await statusWith({ cookie, [sessionSecretHeader]: (await signIn()).secret })).toBe(401);
    expect(await statusWith({ cookie, [sessionSecretHeader]: streamSecret }, `?secret=${streamSecret}`)).toBe(401);
    const refused = rig.openStream('', { headers: { cookie } });
    await refused.closed;
    expect(refused.messages).toEqual([]);
    const stream = rig.openStream(`?secret=${streamSecret}`, { headers: { cookie } });
    await expect.poll(() => stream.messages.map(({ type }) => type)).toContain('snapshot');
  });

  it('is exchanged for a cookie that scripts and other sites cannot use', async () => {
    const origin = { host: 'page.example', origin: 'https://page.example' };
    const answer = await rig.request(paths.session, { method: 'POST', headers: { ...bearer, ...origin } });
    const setCookie = String(answer.headers['set-cookie']);
    expect(setCookie).toMatch(/; Max-Age=604800; HttpOnly; SameSite=Strict; Secure$/);
    expect(setCookie).not.toContain(token);
    const headers = { cookie: `other=1; ${setCookie.split(';')[0]}` };
    expect((await rig.request(paths.nodes, { headers })).status).toBe(200);
    const stream = rig.openStream('', { headers });
    await expect.poll(() => stream.messages.map(({ type }) => type)).toContain('snapshot');
    expect((await rig.request(paths.session, { method: 'POST', headers })).status).toBe(401);
    const signedOut = await rig.request(paths.session, { method: 'DELETE', headers });
    expect(String(signedOut.headers['set-cookie'])).toContain('=; Max-Age=0');
  });
});

it('a session ends at its time and with its token, and its time cannot be changed', () => {
  const cookie = sessionCookie(token, 2_000);
  expect(signedSessionOf({ cookies: cookie }, token, 1_999)).toEqual({ id: '2000', expiresAtMs: 2_000 });
  expect(signedSessionOf({ cookies: cookie }, token, 2_000)).toBeUndefined();
  expect(signedSessionOf({ cookies: cookie }, `${token}2`, 1_000)).toBeUndefined();
  expect(signedSessionOf({ cookies: cookie.replace('=2000.', '=9000.') }, token, 1_000)).toBeUndefined();
});

it('a ticket cannot be used again after a restart of the gateway', () => {
  const ticket = signInTicket(token, 1_000 + ticketLifetimeMs);
  expect(new UsedTickets(0).redeem(ticket, token, 2_000)).toBe('valid');
  expect(new UsedTickets(3_000).redeem(ticket, token, 4_000)).toBe('expired');
});

it('a new ticket works after the clock of the gateway was set back', () => {
  const tickets = new UsedTickets(7_200_000);
  expect(tickets.redeem(tickets.issue(token, 1_000), token, 2_000)).toBe('valid');
});

it('a token file is read as editors save it, and an error does not repeat its content', () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-token-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const read = (content: string | Buffer) => {
    writeFileSync(join(folder, 'token'), content);
    return readTokenFile(join(folder, 'token'));
  };
  for (const content of [token, ` ${token}\n\n`, `\uFEFF${token}\r\n`, Buffer.from(`\uFEFF${token}\r\n`, 'utf16le')])
    expect(read(content)).toBe(token);
  for (const content of ['', 'horse', `${token}\n${token}`])
    expect(() => read(content)).toThrow(/^(?!.*horse).*one line/);
  expect(() => readTokenFile(join(folder, 'absent'))).toThrow('cannot read it (ENOENT)');
});
