/** The availability of a lone host's own site across a crash of its node, and across the time between two boots. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

const sites = {
  'a check of its name': { policy: { checks: { shop: { url: 'http://host-1/', every: '10s' } } } },
  'a check of its loopback address': { policy: { checks: { shop: { url: 'http://127.0.0.1/', every: '10s' } } } },
  'an entrance': { settings: { STARLING_ENTRANCES: 'notify' } },
} as const;

const startLoneHost = (site: (typeof sites)[keyof typeof sites]): Promise<Fleet> =>
  Fleet.start({ machines: hosts(1, () => ({ services: [nginx] })), warmUp: '5m', ...site });

async function downSecondsOf(fleet: Fleet, name?: string): Promise<number> {
  const { checks } = await fleet.api('listChecks');
  const { observedSeconds = 0, availability = 0 } =
    checks.find((check) => name === undefined || check.name === name)?.history?.day ?? {};
  return observedSeconds * (1 - (availability ?? 0));
}

it('a crash of the node erases no outage', async () => {
  const fleet = await startLoneHost(sites['a check of its name']);
  const host = fleet.machine('host-1');
  host.service('nginx').stop();
  await fleet.run('2m');
  host.service('nginx').start();
  await fleet.run('80s');
  const downSeconds = await downSecondsOf(fleet);
  expect(downSeconds).toBeGreaterThan(100);
  host.node.kill();
  await fleet.run('1m');
  expect(await downSecondsOf(fleet)).toBeCloseTo(downSeconds, -1);
});

it.each(Object.entries(sites))('the time between two boots is down for %s, and counts once', async (_, site) => {
  const fleet = await startLoneHost(site);
  const host = fleet.machine('host-1');
  host.cutPower();
  await fleet.run('2h');
  host.boot();
  await fleet.run('1m');
  host.node.kill();
  await fleet.run('1m');
  const downSeconds = await downSecondsOf(fleet);
  expect(downSeconds).toBeGreaterThanOrEqual(7_200);
  expect(downSeconds).toBeLessThan(7_200 + 90);
});

it('a stopped node on a running machine, and a site on another machine, add no downtime', async () => {
  const fleet = await Fleet.start({
    machines: hosts(2, () => ({ services: [nginx] })),
    policy: { checks: { own: { url: 'http://host-1/' }, other: { url: 'http://host-2/' } } },
    warmUp: '3m',
  });
  const host = fleet.machine('host-1');
  fleet.machine('host-2').node.stop();
  host.node.stop();
  await fleet.run('10m');
  host.node.start();
  await fleet.run('2m');
  expect(await downSecondsOf(fleet, 'own')).toBe(0);
  host.reboot('10m');
  await fleet.run('13m');
  expect(await downSecondsOf(fleet, 'own')).toBeGreaterThanOrEqual(600);
  expect(await downSecondsOf(fleet, 'other')).toBe(0);
});

it.each(['with', 'without'])(
  'a reboot %s systemd does not turn the time of a stopped node into downtime',
  async (systemd) => {
    const fleet = await startLoneHost(sites['a check of its name']);
    const host = fleet.machine('host-1');
    if (systemd === 'without') host.files.remove('/run/systemd/system');
    host.node.stop();
    await fleet.run('5h');
    host.reboot('1m');
    await fleet.run('3m');
    expect(await downSecondsOf(fleet)).toBeLessThan(90);
  },
);

it.each([
  ['systemd, seen from a container', '/run/nologin', 'System is going down.'],
  ['OpenRC', '/run/openrc/rc.stopping', ''],
  ['SysV init', '/run/runlevel', '6'],
])('the time after a shutdown by %s is down', async (_, path, text) => {
  const fleet = await startLoneHost(sites['a check of its name']);
  const host = fleet.machine('host-1');
  host.files.remove('/run/systemd/system');
  host.files.write(path, text);
  host.reboot('30m');
  await fleet.run('33m');
  expect(await downSecondsOf(fleet)).toBeGreaterThanOrEqual(1_800);
});
