/** A cluster, a zone or a branch behind a router is lost, or the machine through which the others are heard. */
import { describe, expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { branch, podsOf, publicHost, shopCluster } from './rig/places.ts';

const matching = (...patterns: RegExp[]): unknown[] => patterns.map((pattern) => expect.stringMatching(pattern));

it('a lone host sends one message about a dead cluster, and one end after its machines have booted one by one', async () => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({ machines: [publicHost('vps'), ...podsOf(west)], warmUp: '90s' });
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual(matching(/^Critical: (?=.*shop\.test).*cluster west is unreachable from vps/s));
  await fleet.run('1m');
  for (const machine of west.machines) {
    machine.boot();
    await fleet.run('25s');
  }
  await fleet.run('150s');
  expect(fleet.takeTexts()).toEqual(matching(/^Resolved: .*cluster west is back/));
});

describe('hosts behind routers', () => {
  const start = (policy: object = {}): Promise<Fleet> =>
    Fleet.start({
      machines: [
        publicHost('vps'),
        ...branch('office', 2, { isSender: true }),
        ...branch('van', 1, { isSender: true }),
      ],
      policy,
      warmUp: '40s',
    });

  it('send nothing while their only seed reboots, but report a death during a reboot at once', async () => {
    const fleet = await start();
    fleet.machine('vps').reboot('40s');
    await fleet.run('150s');
    expect(fleet.takeTexts()).toEqual([]);

    fleet.machine('vps').reboot('40s');
    await fleet.run('5s');
    fleet.machine('office-2').cutPower();
    await fleet.run('35s');
    expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: .*office-2/)]);
  });

  it('may lose their line again and again for less than the delay of the policy', async () => {
    const fleet = await start({ missing: { notifyAfter: '90s' } });
    for (const line of ['van', 'van', 'vps', 'vps']) {
      const mend = fleet.network.cutLine(line);
      await fleet.run('20s');
      mend();
      await fleet.run('40s');
    }
    expect(fleet.takeTexts()).toEqual([]);
  });
});

it('dead seeds are the cause, and a healthy shop behind them is affected', async () => {
  const seeds = ['vps-1', 'vps-2'];
  const fleet = await Fleet.start({
    machines: [
      ...seeds.map((name) => publicHost(name, { zone: 'cloud' })),
      ...branch('office', 2, { isSender: true }),
      ...branch('shop', 2),
    ],
    warmUp: '40s',
  });
  for (const name of seeds) fleet.machine(name).cutPower();
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual(matching(/^Critical: cloud is cut off or down: .*\nAffected: shop\nCluster sim$/));
  for (const name of seeds) fleet.machine(name).boot();
  await fleet.run('150s');
  expect(fleet.takeTexts()).toEqual(matching(/^Resolved: cloud is back.*\nAffected until then: shop\nCluster sim$/));
});

it('a dead seed does not explain the full disk of a running machine whose zone also has a machine behind that seed', async () => {
  const fleet = await Fleet.start({
    machines: [publicHost('vps'), ...branch('office', 2, { isSender: true }), ...branch('van', 1, { zone: 'office' })],
    warmUp: '40s',
  });
  fleet.machine('vps').cutPower();
  await fleet.run('15s');
  const disk = fleet.machine('office-1').mount('/');
  disk.usedBytes = disk.sizeBytes;
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual(
    matching(/^Critical: vps is missing.*\nAffected: van\n/s, /^Critical: \/ on office-1 is full/),
  );
});
