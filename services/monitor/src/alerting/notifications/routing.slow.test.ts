import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { readPolicy } from '../../core/policy/policy.ts';
import { readSinks } from './addresses.ts';
import { SenderNetwork } from './notifier.fixture.ts';

const addresses = 'slack:http://chat, pager=slack:http://other';
const disk = findingOf('a', 'filesystem-full:/', { severity: 'warning' });
const victim = (fields: Partial<Finding> = {}): Finding => ({
  ...findingOf('b', 'check-slow:shop', { evidence: { check: 'shop' } }),
  causeKey: disk.key,
  ...fields,
});

async function policyOf(text: string) {
  const policy = await readPolicy(text);
  if (!policy.ok) throw new Error(policy.reason);
  return policy.value;
}

async function start(route: string): Promise<SenderNetwork> {
  const network = await SenderNetwork.start(3, addresses);
  network.routes = (await policyOf(`routes: { pager: ${route} }`)).routes;
  network.set('b', { labels: { role: 'web' } });
  return network;
}

async function pass(network: SenderNetwork, seconds: number, ...findings: Finding[]): Promise<void> {
  network.findings = findings;
  await network.run(seconds);
}

it.each([
  '{ severity: critical }',
  '{ on: { role: web } }',
  '[{ class: absence }, { check: shop }]',
  '{ class: service }',
])('the route %s gets an incident from the moment when a victim matches, and gets its end', async (route) => {
  const network = await start(route);
  await pass(network, 60, disk);
  expect(network.receivers.other.told).toEqual([]);
  await pass(network, 60, disk, victim());
  await pass(network, 60);
  expect(network.receivers.other.told).toEqual(['begun a filesystem-full:/', 'ended a filesystem-full:/']);
  expect(network.told).toEqual(['begun a filesystem-full:/', 'begun a filesystem-full:/', 'ended a filesystem-full:/']);
});

it('a victim that selects another receiver causes no update for the receivers that know the incident', async () => {
  const network = await start('{ check: shop }');
  await pass(network, 60, disk);
  await pass(network, 60, disk, victim({ severity: 'warning' }));
  expect([network.told.length, network.receivers.other.told.length]).toEqual([1, 1]);
});

it('a receiver gets the end of what it was told before its route existed', async () => {
  const network = await SenderNetwork.start(2, addresses);
  await pass(network, 60, disk);
  network.routes = (await policyOf('routes: { pager: { severity: critical } }')).routes;
  await pass(network, 60, disk);
  await pass(network, 60);
  expect(network.receivers.other.told).toEqual(['begun a filesystem-full:/', 'ended a filesystem-full:/']);
});

it('a warning is not repeated, and an acknowledgement ends the reminders of a critical incident', async () => {
  const network = await start('{ repeat: 5m }');
  await pass(network, 600, disk);
  await pass(network, 700, disk, victim());
  await pass(network, 900, { ...disk, acknowledged: { by: 'web', comment: '', time: 'now' } }, victim());
  const notesOf = (host: 'chat' | 'other') => network.receivers[host].messages.map(({ items }) => items[0].note);
  expect(notesOf('other')).toEqual([undefined, undefined, 'reminder', 'reminder', 'acknowledged']);
  expect(notesOf('chat')).toEqual([undefined, undefined, 'acknowledged']);
});

it.each([
  ['routes: { pager: critical }', /route pager: it must be an object, such as/],
  ['routes: { pager: { severty: critical } }', /did you mean severity/],
  ['routes: { pager: { severity: high } }', /one of warning, critical/],
  ['routes: { pager: { check: "a, b" } }', /or a list/],
  ['routes: { pager: { repeat: 30 } }', /such as "30m"/],
  ['routes: { pager: [] }', /1 to 16 routes/],
  ['routes: { "https://example.org": {} }', /Addresses stay on the senders/],
])('the policy %s has a clear error', async (text, error) => {
  expect(await policyOf(text)).toMatchObject({ routes: [], errors: [expect.stringMatching(error)] });
});

it('a name stands before an address, and a comma in an address still separates nothing', () => {
  const sinks = readSinks('a=smtp://mail?to=a@b.example,c@b.example,pager=ntfy:https://x/t?tags=a,b b=https://y');
  expect(sinks.ok && sinks.value.map(({ name, receiver }) => `${name} ${receiver.type}`)).toEqual([
    'a mail mail',
    'pager x ntfy',
    'b y webhook',
  ]);
  expect(readSinks('Pager=https://x')).toMatchObject({ reason: expect.stringContaining('lower-case') as string });
});

it('an address with a token of Gotify 3 is recognized', () => {
  const sinks = readSinks('https://push.example.org/message?token=gtfya.abcdefghijklmnopqrstuvwxyz');
  expect(sinks.ok && sinks.value[0]?.receiver.type).toBe('gotify');
});

it('a reminder that waits for a failing receiver is not sent after the end of its incident', async () => {
  const network = await start('{ repeat: 1m }');
  const { other: pager } = network.receivers;
  await pass(network, 30, disk, victim());
  pager.fail();
  await pass(network, 120, disk, victim());
  await pass(network, 30);
  pager.recover();
  await pass(network, 300);
  expect(pager.told).toEqual(['begun a filesystem-full:/', 'ended a filesystem-full:/']);
});

it('a receiver that joins an incident late gets the number of the occurrence, which makes a Message-ID unique', async () => {
  const network = await start('{ check: shop }');
  for (let i = 0; i < 2; i++) {
    await pass(network, 20, disk);
    await pass(network, 20, disk, victim({ severity: 'warning' }));
    await pass(network, 20);
  }
  expect(network.receivers.other.messages.map(({ items }) => items[0].occurrence)).toEqual([1, 1, 2, 2]);
});

it('a failing receiver still gets the first message after another receiver has joined the incident', async () => {
  const network = await SenderNetwork.start(1, `${addresses}, team=slack:http://heartbeat`);
  network.routes = (await policyOf('routes: { pager: { check: shop } }')).routes;
  network.receivers.chat.fail();
  await pass(network, 20, disk);
  await pass(network, 20, disk, victim({ severity: 'warning' }));
  network.receivers.chat.recover();
  await network.run(120);
  expect(network.told).toEqual(['begun a filesystem-full:/']);
});
