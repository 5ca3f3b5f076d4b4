import { pageOriginHeader, paths, type Session, sessionSecretHeader } from '@starling/contract';
import { expect, it } from 'vitest';
import { problemOf, type StreamClient, useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { sessionCookie, sessionSecret } from './token.ts';

type Headers = Record<string, string>;

const token = 'correct-horse-battery-staple';
const bearer = { authorization: `Bearer ${token}` };
const rig = useGatewayRig({ scope: 'all', token: () => token });
const sessionEnded = [1008, 'the session has ended'];

function browserSession(id: string, lifetimeMs: number = 3_600_000): Headers {
  return { cookie: sessionCookie(token, Date.now() + lifetimeMs, id), [sessionSecretHeader]: sessionSecret(token, id) };
}

async function statusWith(headers: Headers): Promise<number> {
  return (await rig.request(paths.nodes, { headers })).status;
}

async function signOut(headers: Headers): Promise<Session> {
  return JSON.parse((await rig.request(paths.session, { method: 'DELETE', headers })).text) as Session;
}

async function openStream(headers: Headers): Promise<StreamClient> {
  const stream = rig.openStream('', { headers });
  await expect.poll(() => stream.messages.map(({ type }) => type)).toContain('snapshot');
  return stream;
}

it.each([
  ['a browser', browserSession('a1')],
  ['a program', { cookie: sessionCookie(token, Date.now() + 3_600_000) }],
])('a sign-out ends the session of %s with its stream, and no other access', async (_client, headers) => {
  const other = browserSession('b2');
  const [stream, ...otherStreams] = await Promise.all([openStream(headers), openStream(other), openStream(bearer)]);
  expect(await signOut(headers)).toEqual({ tokenScope: 'all', isSignedIn: false });
  expect(await stream.closed).toEqual(sessionEnded);
  expect([await statusWith(headers), await statusWith(other), await statusWith(bearer)]).toEqual([401, 200, 200]);
  expect(JSON.parse((await rig.request(paths.session, { headers })).text)).toMatchObject({ isSignedIn: false });
  expect(otherStreams.map(({ socket }) => socket.readyState === socket.OPEN)).toEqual([true, true]);
});

it('a sign-out without a valid session sends nothing to a node', async () => {
  await signOut({ cookie: sessionCookie(`${token}2`, Date.now() + 3_600_000) });
  expect(rig.node.requestedPaths.filter((path) => path.startsWith('/v1/sign-outs'))).toEqual([]);
});

it('a sign-out also ends the session that the browser had before it signed in again', async () => {
  const first = browserSession('a1');
  const stream = await openStream(first);
  const headers = { ...first, ...bearer, [pageOriginHeader]: 'http://127.0.0.1' };
  const answer = await rig.request(paths.session, { method: 'POST', headers });
  const { secret = '' } = JSON.parse(answer.text) as Session;
  await signOut({ cookie: String(answer.headers['set-cookie']).split(';')[0] ?? '', [sessionSecretHeader]: secret });
  expect(await stream.closed).toEqual(sessionEnded);
  expect(await statusWith(first)).toBe(401);
});

it('a stream ends when its session expires', async () => {
  expect(await (await openStream(browserSession('a1', 3_000))).closed).toEqual(sessionEnded);
});

it.each([
  ['is down', () => Promise.all([rig.node.kill(), rig.other.kill()]), 'here: nothing listens'],
  ['rejects it', () => (rig.node.status = 409), 'words of the node'],
])('a sign-out holds at this gateway, and warns, if the node %s', async (_what, breakNode, reason) => {
  const headers = browserSession('a1');
  await breakNode();
  expect((await signOut(headers)).warning).toMatch(new RegExp(`a copy of this session still works.*: ${reason}`));
  expect(await statusWith(headers)).toBe(401);
});

it.each([
  ['is down', () => rig.node.kill()],
  ['answers with an error', () => (rig.node.status = 500)],
  ['is catching up', () => (rig.node.isCatchingUp = true)],
])('a new gateway learns of a sign-out from another target, if its node %s', async (_what, breakNode) => {
  rig.other.signOuts.push('a1');
  await breakNode();
  expect(await statusWith(browserSession('a1'))).toBe(401);
});

it('a session opens no stream while no node can say whether the session has ended', async () => {
  const headers = browserSession('a1');
  await Promise.all([rig.node.kill(), rig.other.kill()]);
  const stream = rig.openStream('', { headers });
  await stream.closed;
  expect(stream.messages).toEqual([]);
  const problem = problemOf(await rig.request(paths.gateway, { headers }));
  expect(problem).toMatchObject({ status: 502, detail: expect.stringContaining('here: nothing listens') });
  expect(JSON.parse((await rig.request(paths.session, { headers })).text)).toMatchObject({ isSignedIn: true });
});
