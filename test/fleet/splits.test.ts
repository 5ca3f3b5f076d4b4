/** The network splits, or a whole cluster loses its power. The messages and the uptimes are compared with the truth. */
import { expect, it } from 'vitest';
import { checkOf, consent, expectDowntime, watchCluster } from './rig/splits.ts';
import { Fleet } from './rig/fleet.ts';
import { branch, publicHost } from './rig/places.ts';

it('a cluster without power has a site that is down, and the outage counts on every node afterwards', async () => {
  const { west, fleet } = await watchCluster({}, { checks: { public: 'http://shop.test' } });
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: public is down/)]);
  await fleet.run('5m');
  expect(await checkOf(fleet, 'public', 'vps')).toMatchObject({ summary: 'down from 1 of 1 machine' });
  expect(await checkOf(fleet, 'shop.test', 'vps')).toMatchObject({ reason: 'its cluster does not report' });
  for (const machine of west.machines) machine.boot();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved/)]);
  for (const name of ['public', 'shop.test']) await expectDowntime(fleet, name, 372);
});

it('a host that has lost its own line counts no downtime, and sends nothing about the site', async () => {
  const { fleet } = await watchCluster(consent, { checks: { public: 'http://shop.test' } });
  const mend = fleet.network.cutLine('vps');
  await fleet.run('150s');
  for (const name of ['public', 'shop.test']) expect((await checkOf(fleet, name, 'vps')).state).toBe('unknown');
  mend();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: vps is missing/),
    expect.stringMatching(/^Resolved: vps is back/),
  ]);
  for (const name of ['public', 'shop.test']) await expectDowntime(fleet, name, 0);
});

it('a critical fault that began and ended behind a cut is sent once, also after a restart of the senders', async () => {
  const machines = [publicHost('vps-1'), publicHost('vps-2'), ...branch('shop', 2)];
  const fleet = await Fleet.start({ machines, warmUp: '1m' });
  const mend = fleet.network.cutLine('shop');
  await fleet.run('40s');
  const host = fleet.machine('shop-2');
  const leak = host.install({ name: 'leak', memoryBytes: 0.99 * host.memoryBytes });
  leak.start();
  await fleet.until(() =>
    fleet.findings('shop-2').some(({ cause, severity }) => cause === 'memory-used' && severity === 'critical'),
  );
  await fleet.run('65s');
  leak.stop();
  await fleet.until(() => fleet.findings('shop-2').every(({ cause }) => cause !== 'memory-used'));
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is cut off/)]);
  mend();
  await fleet.run('2m');
  expect(fleet.takeTexts().sort()).toEqual([
    expect.stringMatching(/^Began and ended: .*shop-2/),
    expect.stringMatching(/^Resolved: shop/),
  ]);
  for (const name of ['vps-1', 'vps-2']) {
    fleet.machine(name).node.restart();
    await fleet.run('40s');
  }
  expect(fleet.takeTexts()).toEqual([]);
});
