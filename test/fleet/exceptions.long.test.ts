/**
 * Each story fails without one exception from the logic of causes, whose field `mends` names the story.
 * STARLING_TEST_WITHOUT switches an exception off.
 */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { ServiceSpec } from './rig/service.ts';
import { clusterScenarioOf } from './search/cluster/generator.ts';
import { expectRightAnswers } from './search/expect.ts';
import { scenarioOf } from './search/generator.ts';
import { incidentLabelOf } from '@starling/monitor/api';

const app: ServiceSpec = { name: 'app', ports: [80], calls: ['host-3:5432'] };
const database: ServiceSpec = { name: 'postgresql', ports: [5_432] };

/** Starts a checked application on host-2, and its database on host-3. */
function startShop(check: object = {}, changes: Partial<ServiceSpec> = {}): Promise<Fleet> {
  const services = [[], [{ ...app, ...changes }], [database]];
  const machines = hosts(3, (number) => ({ services: services[number - 1] ?? [], isSender: number === 1 }));
  return Fleet.start({ machines, policy: { checks: { shop: { url: 'http://host-2/', ...check } } } });
}

it('a site that recovers a minute after its silenced database sends nothing', async () => {
  const fleet = await startShop({ needs: 'host-3:5432' });
  await fleet.api('addSilence', { query: { node: 'host-3', for: '2h' } });
  fleet.machine('host-3').cutPower();
  fleet.machine('host-2').service('app').failureShare = 1;
  await fleet.run('90s');
  fleet.machine('host-3').boot();
  await fleet.run('80s');
  fleet.machine('host-2').service('app').failureShare = 0;
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('an announced fault keeps its id when a new policy makes it the cause of an older outage', async () => {
  const fleet = await startShop({ every: '5s' }, { calls: [] });
  fleet.machine('host-2').service('app').failureShare = 1;
  await fleet.run('20s');
  fleet.machine('host-3').cutPower();
  await fleet.run('90s');
  await fleet.apply({ checks: { shop: { url: 'http://host-2/', every: '5s', needs: 'machine:host-3' } } });
  await fleet.run('20s');
  const { key = '', incident } = fleet.findings().find(({ role }) => role === 'cause') ?? {};
  expect(incident, fleet.describe()).toContain(incidentLabelOf(key));
});

it('machines that lose power seconds apart are one message', async () => {
  const fleet = await Fleet.start({ machines: hosts(7), warmUp: '30s' });
  for (const name of ['host-5', 'host-6', 'host-7']) {
    fleet.machine(name).cutPower();
    await fleet.run('4s');
  }
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/host-5.*host-6.*host-7/s)]);
});

it('a dead database explains a site whose cache has lasted for two minutes', async () => {
  const fleet = await startShop();
  const client = Object.assign(fleet.machine('host-2').service('app'), { calls: [] as string[] });
  await fleet.run('5s');
  fleet.machine('host-3').service('postgresql').kill();
  await fleet.run('2m');
  client.calls = ['host-3:5432'];
  await fleet.run('2m');
  expect(fleet.takeTexts().at(-1)).toMatch(/^Critical: shop is down, probably because postgresql on host-3/);
});

it('a database that keeps running out of memory explains a site that has worked between the kills', async () => {
  const policy = { checks: { shop: { url: 'http://front.shop.svc.cluster.local/', every: '10s' } } };
  const cluster = await MadeUpCluster.start({ policy, warmUp: '190s' }, (early) => {
    early.deploy('shop/front', 1, { calls: ['shop/db'] });
    early.deploy('shop/db', 1, { calls: [] });
  });
  const { fleet } = cluster;
  cluster.rollOut('shop/db', 'leak');
  await fleet.run('5m');
  await fleet.until(() => fleet.findings().some(({ cause }) => cause === 'check-down'));
  expect(fleet.findings().find(({ cause }) => cause === 'check-down')?.role, fleet.describe()).toBe('affected');
});

it('a site that returns from maintenance is no victim of a server that died meanwhile', async () => {
  const fleet = await startShop();
  const service = fleet.machine('host-2').service('app');
  service.stop();
  await fleet.run('45s');
  fleet.machine('host-3').service('postgresql').kill();
  await fleet.run('2m');
  Object.assign(service, { calls: [], failureShare: 1 }).start();
  await fleet.run('50s');
  service.failureShare = 0;
  await fleet.run('1m');
  expect(fleet.takeTexts().filter((text) => text.includes('shop is down'))).toEqual([]);
});

it('a short outage of a port below a check that only warns is not critical', async () => {
  const fleet = await startShop({ every: '5s', severity: 'warning' }, { startup: '40s' });
  // Without systemd, the node cannot know that the restart was requested.
  fleet.machine('host-2').programs.delete('systemctl');
  fleet.machine('host-2').service('app').restart();
  await fleet.run('100s');
  expect(fleet.takeTexts().filter((text) => text.startsWith('Critical'))).toEqual([]);
});

it('a closed port that was told as a suspicion sends nothing when its rule fires', async () => {
  const fleet = await startShop({ every: '5s' });
  const machine = fleet.machine('host-3');
  machine.programs.delete('systemctl');
  machine.service('postgresql').kill();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is down, probably because .*port 5432/)]);
});

it('the loss of one of two machines with cluster DNS puts no other workload at risk', async () => {
  const steps = [{ at: 5, act: 'power-cut', on: 'node-1' }] as const;
  expect(await expectRightAnswers({ ...clusterScenarioOf(611_020), steps, end: 100 })).not.toEqual([]);
});

it('a message that stalls have delayed lists no victim whose link was refuted meanwhile', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(920_091), circumstance: 'early' });
  expect(texts.join('\n')).toContain('Critical: shop is down');
});
