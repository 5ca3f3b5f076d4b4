/** The state and the uptime of a site follow the presence of its machines. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';

async function startFleet(): Promise<Fleet> {
  const machines = [
    { name: 'db-1', isSender: true },
    { name: 'web-1', services: [nginx] },
  ];
  return Fleet.start({ machines, settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '3m' });
}

async function siteOf(fleet: Fleet) {
  const { check } = await fleet.api('getCheck', { params: { id: 'web-1:80' } });
  const { availability, observedSeconds = 0 } = check.history?.month ?? {};
  return { ...check, downSeconds: (1 - (availability ?? 1)) * observedSeconds };
}

it('a site whose only host has lost its power is down, and the outage lowers its uptime', async () => {
  const fleet = await startFleet();
  fleet.machine('web-1').cutPower();
  await fleet.run('4m');
  const site = await siteOf(fleet);
  expect(site).toMatchObject({ state: 'down', reason: 'its machine does not report', durationSeconds: null });
  expect(site.downSeconds).toBeGreaterThan(220);
  expect(site.downSeconds).toBeLessThan(260);
  expect(fleet.takeTexts()).toHaveLength(1);

  fleet.machine('web-1').boot();
  await fleet.run('2m');
  expect((await siteOf(fleet)).state).toBe('up');
});

it('a site whose host has lost only Starling is unknown while a neighbour reaches its port', async () => {
  const fleet = await startFleet();
  fleet.machine('web-1').node.stop();
  await fleet.run('2m');
  expect(await siteOf(fleet)).toMatchObject({
    summary: 'unknown, because its machine does not report',
    downSeconds: 0,
  });
  fleet.machine('web-1').shutDown();
  await fleet.run('100s');
  expect((await siteOf(fleet)).state).toBe('down');
});

it('a site whose host returns without Starling stops losing uptime, although the attempts have become rare', async () => {
  const fleet = await startFleet();
  const host = fleet.machine('web-1');
  host.cutPower();
  const attempts = fleet.probes.length;
  await fleet.run('10m');
  expect(fleet.probes.length - attempts).toBeLessThan(9);
  host.boot();
  await fleet.run('25s');
  host.node.stop();
  await fleet.run('5m');
  expect(await siteOf(fleet)).toMatchObject({ summary: 'unknown, because its machine does not report' });
});
