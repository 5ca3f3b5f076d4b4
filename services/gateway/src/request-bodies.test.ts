import { createHook } from 'node:async_hooks';
import { brotliCompressSync } from 'node:zlib';
import { apiRoutes, paths } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { useGatewayRig } from '../../../test/support/gateway-rig.ts';

const rig = useGatewayRig();

async function post(path: string, body: string, type = 'application/json') {
  const url = `http://127.0.0.1:${rig.gateway.address.port}${path}`;
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': type }, body });
  return { status: response.status, ...((await response.json()) as object) };
}

it('the fields of a JSON body reach the node as query parameters', async () => {
  expect(
    await post(`${apiRoutes.addSignOut.path}?expires=1h`, '{"expires":"1h","session":"Größe & mehr"}'),
  ).toMatchObject({
    path: `${apiRoutes.addSignOut.path}?expires=1h&session=Gr%C3%B6%C3%9Fe+%26+mehr`,
  });
});

it.each([
  ['{"sesion":"x"}', /Unknown field "sesion".*session/],
  ['{"session":5}', /"session" of the body must be a string/],
  ['{"expires":"2h"}', /one value in the query, and another in the body/],
  ['["x"]', /must be a JSON object/],
  ['{"session":"x"}', /Content-Type: application\/json/, 'text/plain'],
])('the body %s is rejected, and does not reach the node', async (body, detail, type?: string) => {
  const answer = await post(`${apiRoutes.addSignOut.path}?expires=1h`, body, type);
  expect(answer).toMatchObject({ status: 400, detail: expect.stringMatching(detail) });
  expect(rig.node.requestedPaths.filter((path) => path.startsWith(`${apiRoutes.addSignOut.path}?`))).toEqual([]);
});

it('a compressed body is rejected without being inflated, because a few bytes can inflate to gigabytes', async () => {
  const body = brotliCompressSync('{}');
  let zlibStreams = 0;
  const hook = createHook({ init: (_, type) => void (zlibStreams += Number(type === 'ZLIB')) }).enable();
  onTestFinished(() => void hook.disable());
  const headers = { 'content-type': 'application/json', 'content-encoding': 'br', 'accept-encoding': 'identity' };
  const url = `http://127.0.0.1:${rig.gateway.address.port}${paths.session}`;
  const { status } = await fetch(url, { method: 'POST', headers, body });
  expect({ status, zlibStreams }).toEqual({ status: 400, zlibStreams: 0 });
});
