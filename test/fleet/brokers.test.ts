/** A site whose work goes through a broker to a worker, which is a client of that broker: `web → broker ← worker → db`. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import type { FleetSpec } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { unexaminedOf } from './rig/trail.ts';

function startShop(spec: Partial<FleetSpec>): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ ...spec, machineCount: 2, warmUp: '250s' }, (cluster) => {
    cluster.deploy(controller, 1, { calls: [], polls: ['shop/web'] });
    cluster.ingress.sites.set('shop.example', { service: 'shop/web' });
    cluster.deploy('shop/web', 1, { calls: ['shop/broker'] });
    cluster.deploy('shop/broker', 1, { calls: [] });
    cluster.deploy('shop/worker', 1, { calls: ['shop/broker', 'shop/db'] });
    cluster.deploy('shop/db', 1, { calls: [] });
    cluster.network.brokers.add('shop/broker');
  });
}

it.each(['shop/broker', 'shop/web'])('requests that wait at %s are only a lead', async (workload) => {
  const { fleet, network } = await startShop({ policy: { checks: { shop: 'http://web.shop.svc.cluster.local/' } } });
  network.faults.set(workload, 'locked');
  await fleet.run('100s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop is down.*\n1\. shop\/(?:web|broker) keeps its clients waiting/),
  ]);
  expect(unexaminedOf(fleet)).toContain('shop/broker: waits: it may pass');
});

it.each([
  ['shop/worker', /Possibly related: shop\/worker[^\n]*crash[^\n]*before: shop\/worker was rolled out\)/],
  ['shop/db', /Possibly related: shop\/db/],
])('the message about the site mentions that %s has crashed', async (workload, text) => {
  const cluster = await startShop({ settings: { STARLING_ENTRANCES: 'notify' } });
  const { fleet, network } = cluster;
  cluster.workload(workload).recreates = true;
  cluster.rollOut(workload, 'crash');
  await fleet.run('10s');
  network.faults.set('shop/web', 'errors');
  await fleet.run('150s');
  expect(fleet.takeTexts().join('\n'), fleet.describe()).toMatch(text);
});
