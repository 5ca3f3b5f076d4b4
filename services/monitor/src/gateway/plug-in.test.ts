import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiRoute, paths } from '@starling/contract';
import { monitorPaths, monitorRoutes } from '@starling/monitor/api';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { problemOf, useGatewayRig } from '../../../../test/support/gateway-rig.ts';
import { gatewayPlugIn } from './plug-in.ts';

const folder = mkdtempSync(join(tmpdir(), 'starling-editor-'));
const editorSocket = join(folder, 'editor');
const rig = useGatewayRig({ scope: 'write', token: () => 'a-token-of-this-test' });
rig.plugIn = gatewayPlugIn;
rig.policyEditor = editorSocket;
const options = { method: 'POST', headers: { authorization: 'Bearer a-token-of-this-test', 'idempotency-key': 'key' } };
afterAll(() => rmSync(folder, { recursive: true }));

it('a token for writing is needed for every route that acts without a signature, and for none that reads', async () => {
  const signedPaths: readonly string[] = [paths.revocations, paths.seeds, monitorPaths.policy, monitorPaths.page];
  for (const { method, path } of Object.values<ApiRoute>(monitorRoutes)) {
    const needsToken = method === 'POST' && !signedPaths.includes(path);
    expect((await rig.request(path, { method })).status, path).toBe(needsToken ? 401 : 200);
    expect((await rig.request(path, { ...options, method })).status, path).toBe(200);
  }
});

it.each([
  [monitorPaths.notificationTest, 200],
  [monitorPaths.silences, 502],
])('a POST request for %s that the node answers after 30 s gets the status %i', async (path, status) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  rig.node.onRequest = (requested) => {
    if (requested.startsWith(path)) vi.advanceTimersByTime(30_000);
  };
  expect((await rig.request(`${path}?target=here`, options)).status).toBe(status);
});

it('a token for everything is needed for every route', async () => {
  const { access } = rig;
  onTestFinished(() => void (rig.access = access));
  rig.access = access && { ...access, scope: 'all' };
  // The gateway restarts with the node.
  await rig.replaceNode(rig.nodeLeaf);
  for (const { path } of Object.values<ApiRoute>(monitorRoutes))
    expect([401, 404], path).toContain((await rig.request(path)).status);
});

it('a token is needed for an edit of the policy, which a gateway without an editor then rejects', async () => {
  expect((await rig.request(monitorPaths.policyEdits, { method: 'POST' })).status).toBe(401);
  const answer = await rig.request(monitorPaths.policyEdits, options);
  expect(problemOf(answer)).toMatchObject({ status: 409, detail: expect.stringContaining('no policy editor') });
});

it('a repeated edit of the policy is signed once, and the node gets the same request twice', async () => {
  let signatures = 0;
  const editor = createServer((socket) => socket.resume().end(JSON.stringify({ ok: true, entry: `e${++signatures}` })));
  await new Promise<void>((resolve) => editor.listen(editorSocket, resolve));
  onTestFinished(() => void editor.close());
  rig.node.fields = { source: 'signed', received: 'before' };
  await rig.request(`${monitorPaths.policyEdits}?edit=a`, options);
  rig.node.fields = { source: 'signed', received: 'after' };
  await rig.request(`${monitorPaths.policyEdits}?edit=a`, options);
  const applied = `${monitorPaths.policy}?entry=e1&replaces=before`;
  expect(rig.node.requestedPaths.filter((path) => path.includes('entry='))).toEqual([applied, applied]);
  expect(rig.node.idempotencyKeys).toEqual(['"key"', '"key"']);
});
