/** The network loses its senders, and says so while one of them can still speak. */
import { expect, it } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

const chat = 'slack:http://chat.example/';
const tooFew = /^Warning: Starling has only one sender left.*host-\d.*starling invite NAME --sender/s;

it('the last sender warns once, and the loss of all senders stays first in status until it is muted', async () => {
  const fleet = await Fleet.start({
    machines: hosts(4, (number) => (number === 4 ? { services: [nginx] } : { isSender: true })),
    policy: { checks: { shop: { url: 'http://host-4/' } } },
    warmUp: '1m',
  });
  const leave = async (name: string): Promise<string[]> => {
    fleet.machine(name).node.leave();
    await fleet.run('1m');
    return fleet.takeTexts();
  };
  expect(await leave('host-3')).toEqual([]);
  expect(await leave('host-2')).toEqual([expect.stringMatching(tooFew)]);
  for (const name of ['host-1', 'host-4']) {
    fleet.machine(name).node.restart();
    await fleet.run('3m');
  }
  expect(fleet.takeTexts()).toEqual([]);

  const later = fleet.add({ name: 'host-5' });
  await fleet.run('1m');
  await leave('host-1');
  // The nodes forget a host ten minutes after it has left.
  await fleet.run('12m');
  for (const name of ['host-4', 'host-5']) fleet.machine(name).cutPower();
  for (const name of ['host-4', 'host-5']) fleet.machine(name).boot();
  await fleet.run('1m');
  expect(await runCommand(later, ['status'])).toEqual({
    code: 3,
    output: expect.stringMatching(/^Starling cannot notify anybody.*host-1.*mute --rule no-sender/s),
  });
  fleet.machine('host-4').service('nginx').kill();
  await fleet.run('3m');
  expect((await runCommand(later, ['status'])).output).toMatch(/^Starling cannot notify anybody [^;\n]*; [^\n]*shop/);

  await fleet.apply({ mutes: { meant: { rule: 'no-sender' } } });
  fleet.machine('host-4').service('nginx').start();
  await fleet.run('3m');
  expect((await runCommand(later, ['status'])).code).toBe(0);
});

it('a node that joins after the last sender was forgotten reports the loss, and a new sender ends it', async () => {
  const fleet = await Fleet.start({ machines: hosts(3, (number) => ({ isSender: number === 3 })), warmUp: '2m' });
  const causesAt = (name: string): string[] =>
    fleet.findings(name).flatMap(({ cause, isQuiet }) => (isQuiet ? [] : cause));
  fleet.machine('host-3').cutPower();
  await fleet.run('1m');
  await fleet.api('forgetNode', { params: { id: 'host-3' } });
  await fleet.run('2s');
  expect(causesAt('host-1')).toEqual(['no-sender']);

  const { node } = fleet.add({ name: 'host-4' });
  await fleet.run('1m');
  for (const name of ['host-1', 'host-2']) fleet.machine(name).node.leave();
  await fleet.run('1m');
  expect(causesAt('host-4')).toEqual(['no-sender']);
  node.settings['STARLING_NOTIFY'] = chat;
  node.restart();
  await fleet.run('3m');
  expect([causesAt('host-4'), fleet.takeTexts()]).toEqual([[], []]);
});

it('a reboot and a restart of the senders are no shortage', async () => {
  const fleet = await Fleet.start({ machines: hosts(3), warmUp: '1m' });
  const sender = fleet.machine('host-2');
  sender.shutDown();
  await fleet.run('3m');
  sender.boot();
  for (const { node } of fleet.machines) {
    await fleet.run('30s');
    node.restart();
  }
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('a receiver that leaves with its only sender is told once, and its address is not stored', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => ({
      settings: { STARLING_NOTIFY: number === 3 ? `${chat},pager=slack:http://pager.example/secret` : chat },
    })),
    warmUp: '1m',
  });
  fleet.machine('host-3').node.leave();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: Starling cannot notify the receiver pager/)]);
  expect(fleet.machine('host-1').node.storedFiles.get('senders.json')).not.toMatch(/secret|pager\.example/);

  // Every other machine is gone now, and a single host is not short of senders.
  fleet.machine('host-2').node.leave();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('a receiver that no sender reaches is told once, and so is its return', async () => {
  const fleet = await Fleet.start({
    machines: hosts(6, (number) => (number === 6 ? { services: [nginx] } : { isSender: number <= 3 })),
    warmUp: '1m',
  });
  fleet.receivers.failing.add('webhook.example');
  fleet.machine('host-6').service('nginx').kill();
  await fleet.run('3m');
  const aboutReceiver = (): string[] => fleet.takeTexts().filter((text) => text.includes('webhook.example'));
  expect(aboutReceiver()).toEqual([expect.stringMatching(/^Warning: .*starling notify test/s)]);
  fleet.receivers.failing.clear();
  await fleet.run('4m');
  expect(aboutReceiver()).toEqual([expect.stringMatching(/^Resolved: /)]);
});
