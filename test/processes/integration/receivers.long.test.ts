/** On real nodes, every receiver gets its alert and its end, and the end of an authority is announced in time. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SilencesResponse } from '@starling/monitor/api';
import { it, type TestContext } from 'vitest';
import { fillQueues, queueSettings } from '../compatibility/programs.ts';
import { serveTwoChannels } from './channel-server.ts';
import { cluster, type NodeProcess, ProcessNetwork, writeLeaf } from './node-process.ts';
import { NotificationServer } from './notification-server.ts';
import { findingsOf, get, poll, starling } from './notifying-hosts.ts';

const options = { timeout: 400_000, concurrent: true };
const plaintext = { STARLING_API_PLAINTEXT: 'true' };

async function openNetwork({ expect, onTestFinished }: TestContext) {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const start = async (name: string, seeds: readonly string[], notify = '') => {
    await network.prepare(name);
    const settings = { ...queueSettings(network, name), ...plaintext, STARLING_NOTIFY: notify };
    const node = await network.start(name, seeds, settings);
    await expect.poll(() => get(node, '/v1/self'), poll).toMatchObject({ node: { name } });
    return node;
  };
  return { network, start };
}

it.for(['different', 'equal'])(
  'two senders tell both their channels on one server, whose checksums are %s',
  options,
  async (checksums, context) => {
    const { start } = await openNetwork(context);
    const channels = await serveTwoChannels(context.onTestFinished, checksums === 'equal');
    const first = await start('web-1', [], channels[0].address);
    await start('web-2', [first.address], channels[1].address);
    const told = (): string[] => channels.map((channel) => channel.told.join());
    fillQueues(first, { orders: 5 });
    await context.expect.poll(told, poll).toEqual(['Warning', 'Warning']);
    fillQueues(first, { orders: 0 });
    await context.expect.poll(told, { ...poll, timeout: 200_000 }).toEqual(['Warning,Resolved', 'Warning,Resolved']);
  },
);

it.for(['before', 'after'])(
  'a new sender that joins %s the lost sender is forgotten ends the open alert',
  options,
  async (order, context) => {
    const { expect } = context;
    const { start } = await openNetwork(context);
    const [chat] = await serveTwoChannels(context.onTestFinished);
    const host = await start('db-1', []);
    // A node without any peer calls no other node missing, and so could not forget the lost sender.
    await start('db-2', [host.address]);
    const lost = await start('web-1', [host.address], chat.address);
    const queueFinding = async () => (await findingsOf(host)).find(({ cause }) => cause === 'queue-full');
    fillQueues(host, { orders: 5 });
    await expect.poll(queueFinding, poll).toHaveProperty('notified');
    await lost.kill();
    fillQueues(host, { orders: 0 });
    await expect.poll(queueFinding, { ...poll, timeout: 200_000 }).toBeUndefined();
    await expect.poll(() => get(host, '/v1/self'), poll).toMatchObject({ counts: { alive: 2, failed: 1 } });
    if (order === 'before') await start('web-4', [host.address], chat.address);
    await starling(host, 'forget', 'web-1');
    if (order === 'after') await start('web-4', [host.address], chat.address);
    await expect.poll(() => chat.told, poll).toEqual(['Warning', 'Resolved']);
  },
);

it('doctor lists the end of an authority, and a warning comes only in its last days', options, async (context) => {
  const { expect, onTestFinished } = context;
  const { network } = await openNetwork(context);
  const webhook = await NotificationServer.open();
  onTestFinished(() => webhook.close());
  const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000);
  writeFileSync(join(network.folder, 'trust', 'ca.crt'), await network.authority.renewed(inDays(3_650)));
  const program = await network.prepare('pod-1', [], {
    ...plaintext,
    STARLING_RENEWED_BY: 'cert-manager',
    STARLING_NOTIFY: `http://127.0.0.1:${webhook.port}`,
  });
  const issueUnder = async (daysLeft: number): Promise<void> => {
    const period = { notBefore: inDays(daysLeft - 365), notAfter: inDays(daysLeft) };
    const issuing = await network.authority.intermediate('issuing', period);
    const { cert, key } = await issuing.issue([`spiffe://${cluster}/leaf/pod-1`], { notAfter: inDays(30) });
    writeLeaf(program.certificateDir, { cert: cert + issuing.root, key });
  };
  await issueUnder(31);
  const node = network.run(program);
  const doctor = (): Promise<string> => starling(node, 'doctor').catch(({ stdout }: { stdout: string }) => stdout);
  await expect.poll(doctor, poll).toContain('The intermediate certificate "CN=issuing" ends at');
  const aboutAuthority = () => webhook.messages.filter(({ text }) => text.includes('CN=issuing'));
  await expect
    .poll(async () => (await get<{ node: { sequence: number } }>(node, '/v1/self'))?.node.sequence, poll)
    .toBeGreaterThan(10);
  expect((await findingsOf(node)).map(({ cause }) => cause)).not.toContain('certificate-expiring');
  await issueUnder(12);
  await expect.poll(aboutAuthority, poll).toMatchObject([{ findings: [{ severity: 'warning' }] }]);
});

it('a returning node does not bring back a silence after 200 further cancellations', options, async (context) => {
  const { expect } = context;
  const { network, start } = await openNetwork(context);
  const host = await start('host-1', []);
  const [signer, canceller] = [await start('host-2', [host.address]), await start('host-3', [host.address])];
  const silencesAt = async (node: NodeProcess) => (await get<SilencesResponse>(node, '/v1/silences'))?.silences;
  const post = async (node: NodeProcess, path: string) => {
    const answer = await fetch(`http://127.0.0.1:${node.program.apiPort}/v1/silences${path}`, { method: 'POST' });
    expect(answer.status).toBe(200);
    return ((await answer.json()) as SilencesResponse).silences[0]?.id;
  };
  await expect.poll(() => get(signer, '/v1/self'), poll).toMatchObject({ counts: { alive: 3 } });
  const id = await post(signer, '?node=host-1&for=7d');
  await expect.poll(() => silencesAt(canceller), poll).toHaveLength(1);
  await signer.kill('SIGTERM');
  await post(canceller, `/${id}/cancel`);
  await expect.poll(() => silencesAt(host), poll).toEqual([]);
  for (let i = 0; i < 200; i++) await post(canceller, `/${await post(canceller, '?node=host-3&for=1h')}/cancel`);
  await expect.poll(() => silencesAt(host), poll).toEqual([]);
  await canceller.kill('SIGTERM');
  const returned = network.run(signer.program);
  await expect.poll(() => silencesAt(returned), poll).toEqual([]);
  expect(await silencesAt(host)).toEqual([]);
});
