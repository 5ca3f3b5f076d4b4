/** Parts of a cluster that differ from the usual parts send no message. platforms.long.test.ts plays whole platforms. */
import { expect, it } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import { controller, type FirewallOutcome, type Site } from './rig/ingress.ts';
import { Story } from './rig/story.ts';
import type { Duration } from './rig/time.ts';

type Prepare = (cluster: MadeUpCluster) => unknown;

async function startShop(warmUp: Duration, prepare?: Prepare): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ settings: { STARLING_ENTRANCES: 'notify' }, warmUp }, (cluster) => {
    cluster.ingress.sites.set('shop.example', { service: 'shop/web', isIngressRoute: true });
    cluster.deploy(controller, 1, { calls: [] });
    cluster.deploy('shop/web', 1, { calls: [] });
    prepare?.(cluster);
  });
}

async function gapsOf({ fleet }: MadeUpCluster, reason: string): Promise<string[]> {
  const { gaps } = await fleet.api('getCoverage');
  return gaps.flatMap((gap) => (gap.reason === reason ? `${gap.subject} on ${gap.machines.join()}` : [])).sort();
}

async function textsAfter({ fleet }: MadeUpCluster, duration: Duration): Promise<string[]> {
  await fleet.run(duration);
  return fleet.takeTexts();
}

it('a replacement of kube-proxy and a leftover Lease are gaps, and send no message', async () => {
  const cluster = await MadeUpCluster.start({ warmUp: '1m' }, (fresh) =>
    fresh.unusedLeases.set('kube-scheduler', '1h'),
  );
  // The nodes have seen kube-proxy, which the owner now replaces.
  cluster.proxyPort = 'replacement';
  expect(await textsAfter(cluster, '2m')).toEqual([]);
  expect(await gapsOf(cluster, 'part-unseen')).toEqual([
    'kube-proxy on node-1,node-2,node-3',
    'the scheduler on node-1,node-2,node-3',
  ]);
});

it.for([
  [['node-3'], [/^Warning: kube-proxy on node-3/]],
  [['node-1', 'node-2', 'node-3'], []],
] as const)('a port 10256 that never answers on %j counts only beside a known kube-proxy', async ([hung, messages]) => {
  const cluster = await MadeUpCluster.start({ warmUp: '10s' }, (fresh) =>
    hung.forEach((name) => fresh.hungKubeProxies.add(name)),
  );
  expect(await textsAfter(cluster, '150s')).toEqual(messages.map((message) => expect.stringMatching(message)));
});

async function startCounting(naming: 'safe' | 'unknown') {
  const cluster = await startShop('10s', ({ ingress }) => (ingress.naming = naming));
  const visitors = ControllerCounts.of(cluster).addVisitors('shop.example', { perSecond: 3 });
  expect(await textsAfter(cluster, '210s')).toEqual([]);
  return { cluster, visitors, site: cluster.ingress.sites.get('shop.example') as Site };
}

it("a broken path behind Traefik's safe names is told under the name of its site", async () => {
  const { cluster, visitors } = await startCounting('safe');
  visitors.brokenShare = 0.3;
  await new Story(cluster.fleet).expectMessages([/^Warning: requests to shop\.example are failing/]);
});

it('a maintenance pages nobody although the name of its counter is unknown', async () => {
  const { cluster, visitors, site } = await startCounting('unknown');
  Object.assign(site, { status: 503, retryAfter: '1800' });
  visitors.brokenShare = 1;
  expect(await textsAfter(cluster, '4m')).toEqual([expect.stringMatching(/^Warning: shop\.example .*maintenance/)]);
  expect(await gapsOf(cluster, 'requests-unattributed')).toEqual(['failing requests without a site on node-1']);
});

if (runsEverything)
  it.for([
    ['an outage', ({ network }) => network.faults.set('shop/web', 'errors'), [/^Critical: shop\.example is down/]],
    ['a scaling to zero', (cluster) => (cluster.workload('shop/web').replicas = 0), []],
  ] as const satisfies [string, Prepare, RegExp[]][])(
    'a counter with an unknown name adds no message to %s',
    async ([, act, messages]) => {
      const { cluster } = await startCounting('unknown');
      act(cluster);
      expect(await textsAfter(cluster, '6m')).toEqual(messages.map((message) => expect.stringMatching(message)));
    },
  );

function startFirewalled(replicas: number, outcome: FirewallOutcome = 'connect-timeout'): Promise<MadeUpCluster> {
  return startShop('2m', (cluster) => {
    cluster.isPortOpen = (port): boolean => port > 1_024;
    cluster.ingress.podPort = 80;
    cluster.ingress.firewallOutcome = outcome;
    cluster.workload(controller).replicas = replicas;
  });
}

it('a controller behind a firewall is a gap, also after its pod has moved, and an outage is told', async () => {
  const cluster = await startFirewalled(1);
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([`router ${controller} on node-2,node-3`]);
  cluster.drain('node-1');
  expect(await textsAfter(cluster, '150s')).toEqual([]);
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([`router ${controller} on node-1,node-3`]);
  cluster.network.faults.set('shop/web', 'errors');
  await new Story(cluster.fleet).expectMessages([/^Critical: shop\.example is down/]);
});

it('a site is well although each machine reaches only some pods of its controller', async () => {
  const cluster = await startFirewalled(2);
  expect([await textsAfter(cluster, '1m'), cluster.fleet.sentences()]).toEqual([[], []]);
  const { checks } = await cluster.fleet.api('listChecks');
  expect(checks.find(({ name }) => name === 'shop.example')?.summary).toMatch(/^up\b/);
  cluster.isPortOpen = (): boolean => true;
  await cluster.fleet.run('50s');
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([]);
});

it.for([
  ['refused', 2, 'node-1,node-2'],
  ['unreachable', 3, 'node-1,node-2,node-3'],
] as const)(
  'a firewall that rejects (%s) some of %i pods of a controller is a gap, and an outage is told',
  async ([outcome, replicas, machines]) => {
    const cluster = await startFirewalled(replicas, outcome);
    expect(await textsAfter(cluster, '3m')).toEqual([]);
    expect(await gapsOf(cluster, 'router-blocked')).toEqual([`router ${controller} on ${machines}`]);
    cluster.network.faults.set('shop/web', 'errors');
    await new Story(cluster.fleet).expectMessages([/^Critical: shop\.example is down/]);
  },
);

it('a controller without a ready pod is no gap, and its site is still requested there', async () => {
  const cluster = await startShop('40s', (fresh) => (fresh.workload(controller).replicas = 0));
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([]);
  const { checks } = await cluster.fleet.api('listChecks');
  const site = checks.find(({ name }) => name === 'shop.example');
  expect(site?.entrance?.requestedAt).toBe(`the controller ${controller}`);
});

it("one machine's gap does not hide an outage of the controller that shows as timeouts", async () => {
  const cluster = await startShop('2m', ({ ingress }) => ingress.cutOffMachines.add('node-3'));
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([`router ${controller} on node-3`]);
  cluster.ingress.cutOffMachines.add('node-1').add('node-2');
  expect(await textsAfter(cluster, '4m')).toEqual([
    expect.stringMatching(/^Critical: shop\.example cannot be reached/),
  ]);
  expect(await gapsOf(cluster, 'router-blocked')).toEqual([`router ${controller} on node-3`]);
});

if (runsEverything)
  it('a firewall that closes a working path is an outage and no gap, also for a new node', async () => {
    const cluster = await startShop('2m');
    const { fleet } = cluster;
    cluster.isPortOpen = (): boolean => false;
    await new Story(fleet).expectMessages([/^Critical: shop\.example/]);
    const { node } = fleet.machine('node-3');
    node.leave();
    await fleet.until(() => node.process === null);
    node.wipe();
    node.start();
    await fleet.run('150s');
    expect(await gapsOf(cluster, 'router-blocked')).toEqual([]);
  });
