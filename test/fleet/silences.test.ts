/** A silence outlives the host that took it, and a restart of the sender. */
import { expect, it } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

const addresses = 'slack:http://chat.example/,alertmanager:http://alerts.example/';

it('a silenced host is switched off, the sender restarts, and nobody is paged until the silence ends', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) =>
      number === 1
        ? { settings: { STARLING_NOTIFY: addresses } }
        : { services: [nginx], settings: { STARLING_NOTIFY: '' } },
    ),
    policy: { checks: { shop: { url: 'http://host-3/' } } },
    warmUp: '30s',
  });
  const sender = fleet.machine('host-1');
  const repaired = fleet.machine('host-2');
  const sentTo = (type: string): string[] =>
    fleet.receivers.deliveries.filter((delivery) => delivery.type === type).map(({ body }) => body);

  const { output } = await runCommand(repaired, ['silence', 'host-2', '--for', '2h', '--reason', 'new disk']);
  expect(output).toMatch(/^Silenced host-2 until .* UTC: new disk/);
  await fleet.run('10s');
  repaired.cutPower();
  sender.node.restart();
  await fleet.run('2m');
  expect(fleet.findings('host-1')).toMatchObject([
    { name: 'host-2', cause: 'missing', silence: { reason: 'new disk', by: 'host-2' } },
  ]);

  // A later problem that is not silenced shows that the sender has had its chance.
  fleet.machine('host-3').service('nginx').failureShare = 1;
  await fleet.until(() => sentTo('slack').length > 0 && sentTo('alertmanager').length > 0);
  expect(sentTo('slack')).toEqual([expect.stringContaining('Critical: shop is down')]);
  expect(sentTo('alertmanager').join()).not.toContain('missing');

  const { silences } = await fleet.api('listSilences', { from: 'host-1' });
  await runCommand(sender, ['silence', 'cancel', ...silences.map(({ id }) => id)]);
  await fleet.run('30s');
  expect(sentTo('slack').slice(1)).toEqual([expect.stringContaining('Critical: host-2 is missing because it stopped')]);
  expect(sentTo('alertmanager').join()).toContain('missing');
});

it.each([
  ['all clocks have jumped ahead', 3],
  ["only the signer's clock has jumped", 1],
])('a silence that is made just after %s lasts as long as requested', async (_, jumpCount) => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '30s' });
  for (const machine of fleet.machines.slice(0, jumpCount)) machine.clockOffsetMs += 3_600_000;
  await runCommand(fleet.machine('host-1'), ['silence', 'host-2', '--for', '3m']);
  const countSilences = async () => (await fleet.api('listSilences', { from: 'host-3' })).silences.length;
  await fleet.run('170s');
  expect(await countSilences()).toBe(1);
  await fleet.run('20s');
  expect(await countSilences()).toBe(0);
});

/** Starts four hosts, of which host-2 takes a silence and is then switched off. */
async function startWithAbsentSigner() {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '10s' });
  const { silences } = await fleet.api('addSilence', { from: 'host-2', query: { node: 'host-1', for: '7d' } });
  await fleet.run('10s');
  fleet.machine('host-2').cutPower();
  const countAt = async (from: string) => (await fleet.api('listSilences', { from })).silences.length;
  return { fleet, id: silences[0]?.id ?? '', countAt };
}

it('a returning node does not bring back a silence whose cancellation a full list has dropped', async () => {
  const { fleet, id, countAt } = await startWithAbsentSigner();
  const from = 'host-3';
  fleet.machine('host-4').cutPower();
  await fleet.api('cancelSilence', { from, params: { id } });
  // The absent nodes must count as failed first, or host-3 would answer their last records with a new cancellation.
  await fleet.run('30s');
  for (let i = 0; i < 200; i++) {
    const { silences } = await fleet.api('addSilence', { from, query: { node: from, for: '1h' } });
    await fleet.api('cancelSilence', { from, params: { id: silences[0]?.id ?? '' } });
  }
  await fleet.run('10s');
  fleet.machine(from).node.leave();
  fleet.machine('host-1').node.restart();
  await fleet.run('20s');
  expect(await countAt('host-1')).toBe(0);
  // The two returning nodes must not confirm the silence to each other.
  for (const name of ['host-2', 'host-4']) fleet.machine(name).boot();
  await fleet.run('1m');
  expect([await countAt('host-1'), await countAt('host-2'), await countAt('host-4')]).toEqual([0, 0, 0]);
  expect(fleet.sentences('host-2').join()).not.toContain('silence');
});

it('a returning node keeps its silence while it is alone, and passes the silence to a new node', async () => {
  const { fleet, countAt } = await startWithAbsentSigner();
  for (const name of ['host-1', 'host-3', 'host-4']) fleet.machine(name).cutPower();
  fleet.machine('host-2').boot();
  await fleet.run('1m');
  expect(await countAt('host-2')).toBe(1);
  fleet.machine('host-1').node.wipe();
  fleet.machine('host-1').boot();
  await fleet.run('1m');
  expect([await countAt('host-1'), await countAt('host-2')]).toEqual([1, 1]);
});

it('a silence outlasts a power cut of all nodes', async () => {
  const { fleet, countAt } = await startWithAbsentSigner();
  for (const name of ['host-1', 'host-3', 'host-4']) fleet.machine(name).cutPower();
  for (const machine of fleet.machines) machine.boot();
  await fleet.run('1m');
  for (const { name } of fleet.machines) expect(await countAt(name)).toBe(1);
});
