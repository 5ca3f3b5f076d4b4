import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorPaths, monitorRoutes } from '@starling/monitor/api';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { useGatewayRig } from '../../../test/support/gateway-rig.ts';

const folder = mkdtempSync(join(tmpdir(), 'starling-editor-'));
const editorSocket = join(folder, 'editor');
const rig = useGatewayRig({ scope: 'write', token: () => 'a-token-of-this-test' });
rig.policyEditor = editorSocket;
const options = { method: 'POST', headers: { authorization: 'Bearer a-token-of-this-test', 'idempotency-key': 'key' } };
afterAll(() => rmSync(folder, { recursive: true }));

it.each([422, 507])('the key of a write reaches the node, and the status %i reaches the client', async (status) => {
  rig.node.status = status;
  const answer = await rig.request(`${monitorRoutes.addMark.path}?text=a&target=here`, options);
  expect([answer.status, rig.node.idempotencyKeys]).toEqual([status, ['"key"']]);
  expect(answer.text).toContain('words of the node');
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
