/** How systemd units end, and what people are told. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { ServiceSpec } from './rig/service.ts';

const shop: ServiceSpec = { name: 'shop', ports: [8_080], stopExitCode: 143 };

async function start(...services: ServiceSpec[]): Promise<{ fleet: Fleet; machine: Machine }> {
  const fleet = await Fleet.start({ machines: hosts(2, (number) => (number === 2 ? { services } : {})), warmUp: '1m' });
  return { fleet, machine: fleet.machines[1] as Machine };
}

it('requested stops, commands and units that fail on healthy machines send no message, and spread no address', async () => {
  const { fleet, machine } = await start(shop);
  machine.service('shop').stop();
  const connections = [1, 2].map((number) => `sshd@${number}-10.20.30.40:22-203.0.113.9:5123${number}`);
  for (const name of ['run-u62', 'fwupd-refresh', 'systemd-networkd-wait-online', ...connections]) {
    const service = machine.install({ name, startedBy: 'transient' });
    service.start();
    await fleet.run('1s');
    service.exit(1);
  }
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([]);
  expect(
    fleet
      .sentences()
      .map((sentence) => /\S+\.service/.exec(sentence)?.[0])
      .sort(),
  ).toEqual(['fwupd-refresh.service', 'sshd@.service', 'systemd-networkd-wait-online.service']);
});

it('a unit that is killed at its memory limit is one message without its own port, and one resolved message', async () => {
  const { fleet, machine } = await start(shop);
  machine.service('shop').killAtMemoryLimit(32 * 2 ** 20);
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(
      /^Critical: shop on host-\d was killed for lack of memory \(memory limit 32 MiB\)(?!.*8080)/s,
    ),
  ]);
  machine.service('shop').start();
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved/)]);
  expect(fleet.sentences()).toEqual([]);
});

it('a unit that is killed at its memory limit and restarted is named without a doubt', async () => {
  const { fleet, machine } = await start({ ...shop, restart: 'on-failure' });
  machine.service('shop').killAtMemoryLimit(32 * 2 ** 20);
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/shop on host-\d was killed at its memory limit of 32 MiB/),
  ]);
});

it('a unit that is killed at its memory limit again and again is one message', async () => {
  const { fleet, machine } = await start({ ...shop, restart: 'on-failure' });
  fleet.every('20s', () => machine.service('shop').killAtMemoryLimit(32 * 2 ** 20));
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/shop on host-\d was killed at its memory limit of 32 MiB/),
  ]);
  expect(fleet.findings().find(({ cause }) => cause === 'unit-restarting')).toMatchObject({ role: 'affected' });
});

it('a unit that the machine kills for lack of memory is one message', async () => {
  const { fleet, machine } = await start(shop);
  machine.service('shop').killForMemory();
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/shop on host-\d was killed for lack of memory/)]);
  machine.service('shop').start();
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: shop on host-\d runs again/)]);
});

it('a bad configuration after a reboot is one message about the service', async () => {
  const { fleet, machine } = await start(nginx);
  machine.service('nginx').crashesAfter = 100;
  machine.reboot();
  // Another unit keeps the machine booting for minutes.
  fleet.every('1s', () => (machine.systemState = machine.uptimeMs() < 180_000 ? 'starting' : 'running'));
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/nginx on host-\d failed \(exit code 1\)/)]);
});
