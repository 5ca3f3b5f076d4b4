/** On real nodes, every receiver gets its alert and its end, and the end of an authority is announced in time. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { fillQueues, queueSettings } from '../compatibility/programs.ts';
import { serveTwoChannels } from './channel-server.ts';
import { cluster, ProcessNetwork, writeLeaf } from './node-process.ts';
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

it('two senders with different channels on one server tell both channels', options, async (context) => {
  const { start } = await openNetwork(context);
  const channels = await serveTwoChannels(context.onTestFinished);
  const first = await start('web-1', [], channels[0].address);
  await start('web-2', [first.address], channels[1].address);
  const told = (): string[] => channels.map((channel) => channel.told.join());
  fillQueues(first, { orders: 5 });
  await context.expect.poll(told, poll).toEqual(['Warning', 'Warning']);
  fillQueues(first, { orders: 0 });
  await context.expect.poll(told, { ...poll, timeout: 200_000 }).toEqual(['Warning,Resolved', 'Warning,Resolved']);
});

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
