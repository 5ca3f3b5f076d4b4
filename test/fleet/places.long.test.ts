/** Two Kubernetes clusters with equal names of machines and sites, and the slower stories of places.test.ts. */
import { describe, expect, it } from 'vitest';
import { disturbNodes } from './rig/circumstances.ts';
import { Fleet } from './rig/fleet.ts';
import { branch, podsOf, publicHost, shopCluster } from './rig/places.ts';

describe('two clusters with the same machines, workloads and sites', () => {
  async function start() {
    const east = shopCluster('east');
    const west = shopCluster('west');
    const machines = [publicHost('vps'), ...podsOf(east, 2), ...podsOf(west, 2)];
    return { east, west, fleet: await Fleet.start({ machines, warmUp: '3m' }) };
  }

  it('are told apart in rows, messages and commands', async () => {
    const { east, west, fleet } = await start();
    const { checks } = await fleet.api('listChecks', { from: 'vps' });
    expect(checks.map(({ name, kubernetesCluster }) => `${name} in ${kubernetesCluster}`)).toEqual(
      expect.arrayContaining([
        'shop.test@east in east',
        'shop.test@west in west',
        'API server@east in east',
        'API server@west in west',
      ]),
    );
    expect(fleet.sentences()).toEqual([]);

    east.rollOut('shop/web');
    west.rollOut('shop/web', 'wrong image');
    west.replacePods('shop/web', 'wrong image');
    await fleet.run('4m');
    const texts = fleet.takeTexts().join('\n');
    expect(texts).toMatch(/^Critical: shop\.test@west is down, because shop\/web in cluster west is down: [^(]*$/m);
    expect(texts).toContain('kubectl --context west -n shop');
    expect(texts).not.toContain('east');
  });

  it('lose one cluster as one incident, which no namesake of a lost machine ends', async () => {
    const { west, fleet } = await start();
    for (const machine of west.machines) machine.cutPower();
    await fleet.run('1m');
    expect(fleet.takeTexts()).toEqual([
      expect.stringMatching(
        /^Critical: (?=.*shop\.test@west).*cluster west is cut off or down: west\/node-1 and west\/node-2 are missing/s,
      ),
    ]);
    const { node } = fleet.machine('east-node-1');
    node.leave();
    await fleet.until(() => node.process === null);
    node.wipe();
    node.start();
    await fleet.run('5m');
    expect(fleet.takeTexts()).toEqual([]);
    const { nodes } = await fleet.api('listNodes', { from: 'vps' });
    expect(nodes.filter(({ state }) => state === 'failed')).toHaveLength(2);

    for (const machine of west.machines) machine.boot();
    await fleet.run('3m');
    expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: .*cluster west is back/s)]);
    const { checks } = await fleet.api('listChecks', { from: 'vps' });
    const availabilityOf = (site: string) => checks.find(({ name }) => name === site)?.history?.day.availability;
    expect(availabilityOf('shop.test@east')).toBe(1);
    expect(availabilityOf('shop.test@west')).toBeLessThan(0.6);
  });
});

it.each([
  ['loses its line', 1],
  ['loses its line', 2],
  ['loses all power', 2],
])('a cluster that %s is one incident with its site for %i hosts outside', async (fault, hostCount) => {
  const west = shopCluster('west');
  const hosts = Array.from({ length: hostCount }, (_, i) => publicHost(`vps-${i + 1}`));
  const fleet = await Fleet.start({ machines: [...hosts, ...podsOf(west)], warmUp: '3m' });
  if (fault === 'loses its line') fleet.network.cutLine('west');
  else for (const machine of west.machines) machine.cutPower();
  await fleet.run('1m');
  const messagesInFirstMinute = fleet.messages.length;
  await fleet.run('2m');
  fleet.network.repairAll();
  for (const machine of west.machines.filter(({ isOn }) => !isOn)) {
    machine.boot();
    await fleet.run('20s');
  }
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: (?=.*shop\.test).*cluster west is (unreachable|cut off or down)/s),
    expect.stringMatching(/^Resolved: .*cluster west is back/s),
  ]);
  expect(messagesInFirstMinute).toBe(1);
});

it('a seed that is shut down for good is the one cause on each side, after its grace', async () => {
  const fleet = await Fleet.start({
    machines: [publicHost('vps'), ...branch('office', 2, { isSender: true }), ...branch('shop', 1, { isSender: true })],
    warmUp: '40s',
  });
  fleet.machine('vps').shutDown();
  await fleet.run('290s');
  expect(fleet.takeTexts()).toEqual([]);
  await fleet.run('90s');
  expect(fleet.takeTexts().sort()).toEqual([
    expect.stringMatching(/^Critical: vps shut down.*Affected: shop/s),
    expect.stringMatching(/^Critical: vps shut down.*Affected: zone office/s),
  ]);
  fleet.machine('vps').boot();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: vps is back/)]);
});

it.each(['restarted', 'stalled'] as const)(
  'dead seeds stay the one cause if the senders are %s',
  async (circumstance) => {
    const seeds = ['vps-1', 'vps-2'];
    const fleet = await Fleet.start({
      machines: [
        ...seeds.map((name) => publicHost(name, { zone: 'cloud', isSender: false })),
        ...branch('office', 2, { isSender: true }),
        ...branch('van', 1),
      ],
      warmUp: '40s',
    });
    for (const name of seeds) fleet.machine(name).cutPower();
    await fleet.run('1m');
    await disturbNodes(fleet, circumstance);
    await fleet.run('3m');
    expect(fleet.takeTexts().filter((text) => /cloud|vps|van/.test(text))).toEqual([
      expect.stringMatching(/^Critical: cloud is cut off or down: .*\nAffected: van\n/),
    ]);
  },
);
