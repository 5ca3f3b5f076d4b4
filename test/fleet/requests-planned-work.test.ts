/** Real requests page nobody for work that the probes excuse, and such an excuse hides no other fault. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { application, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { countRequests, type SiteTraffic } from './rig/router.ts';
import type { Duration } from './rig/time.ts';

const settings = { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true', STARLING_ANNOUNCE_SILENCES: 'false' };

async function textsAfter(fleet: Fleet, duration: Duration): Promise<string[]> {
  await fleet.run(duration);
  return fleet.takeTexts();
}

/** Starts an nginx whose two sites share a log. The probes of the sites in `down` get the answer `failure`. */
async function startSharedLog(policy = {}, failure: { status: number; retryAfter?: string } = { status: 502 }) {
  const shop: SiteTraffic = { perSecond: 3 };
  const blog: SiteTraffic = { perSecond: 1 };
  const down = new Set<string>();
  const prepare = (machine: Machine): void => {
    countRequests(machine, 'nginx', { 'shop.example': shop, 'blog.example': blog });
    machine.node.adapt = (base) => ({
      ...base,
      probes: {
        ...base.probes,
        probe: async (request) => {
          const result = await base.probes.probe(request);
          return down.has(request.headers?.['host'] ?? '')
            ? { ...result, outcome: 'wrong-status', ...failure }
            : result;
        },
      },
    });
  };
  const machines = [{ name: 'web-1', isSender: true, services: [nginx], prepare }];
  const fleet = await Fleet.start({ machines, settings, policy, warmUp: '6m' });
  const setShopDown = (isDown: boolean): void => {
    shop.brokenShare = Number(isDown);
    down[isDown ? 'add' : 'delete']('shop.example');
  };
  return { fleet, shop, blog, down, setShopDown };
}

async function startCluster(status = 200) {
  const cluster = await MadeUpCluster.start(
    { settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '10s' },
    (prepared) => {
      prepared.ingress.sites.set('shop.example', { service: 'shop/web', status });
      prepared.deploy(controller, 1, { calls: [] });
      prepared.deploy('shop/web', 1, { calls: [] });
    },
  );
  const shop = ControllerCounts.of(cluster).addVisitors('shop.example', { perSecond: 3 });
  await textsAfter(cluster.fleet, '6m');
  return { cluster, fleet: cluster.fleet, shop };
}

it.each([
  ['silence', {}],
  ['window', { windows: { work: { days: 'mon', from: '00:05', to: '01:00', timezone: 'UTC', rule: 'check-down' } } }],
  ['mute', { mutes: { work: { rule: 'check:shop.example' } } }],
])('a %s of a failed probe covers the requests in a shared log', async (kind, policy) => {
  const { fleet, setShopDown } = await startSharedLog(policy);
  if (kind === 'silence') await fleet.api('addSilence', { query: { rule: 'check:shop.example', for: '1h' } });
  setShopDown(true);
  expect(await textsAfter(fleet, '4m')).toEqual([]);
  fleet.machine('web-1').node.restart();
  expect(await textsAfter(fleet, '2m')).toEqual([]);
  setShopDown(false);
  expect(await textsAfter(fleet, '4m')).toEqual([]);
});

it('failures in a shared log are told if they outlast the silenced outage', async () => {
  const { fleet, blog, setShopDown } = await startSharedLog();
  await fleet.api('addSilence', { query: { rule: 'check:shop.example', for: '1h' } });
  setShopDown(true);
  expect(await textsAfter(fleet, '4m')).toEqual([]);
  blog.brokenShare = 0.8;
  setShopDown(false);
  expect((await textsAfter(fleet, '8m')).join()).toMatch(/requests to .* are failing/);
});

it('a site is listed as a gap while it shares its log with a site in maintenance', async () => {
  const { fleet, setShopDown } = await startSharedLog({}, { status: 503, retryAfter: '1800' });
  const gap = expect.objectContaining({ text: 'a closed site shares the counter of blog.example', state: 'open' });
  setShopDown(true);
  await fleet.run('2m');
  expect((await fleet.api('getCoverage')).gaps).toContainEqual(gap);
  setShopDown(false);
  await fleet.run('2m');
  expect((await fleet.api('getCoverage')).gaps).not.toContainEqual(gap);
});

it('an old muted outage hides no later fault of the sites that share its log', async () => {
  const { fleet, shop, down } = await startSharedLog({ mutes: { old: { rule: 'check:blog.example' } } });
  down.add('blog.example');
  expect(await textsAfter(fleet, '18m')).toEqual([]);
  shop.brokenShare = 0.3;
  expect((await textsAfter(fleet, '5m')).join()).toMatch(/requests to .* are failing/);
});

it('the requests in a shared log do not repeat an acknowledged outage', async () => {
  const { fleet, setShopDown } = await startSharedLog();
  setShopDown(true);
  expect(await textsAfter(fleet, '135s')).toEqual([expect.stringMatching(/^Critical: the site shop/)]);
  await fleet.api('acknowledge', { query: { name: 'shop.example' } });
  expect(await textsAfter(fleet, '4m')).toEqual([expect.stringMatching(/^Acknowledged/)]);
});

it('a silence of the machine of a backend covers the requests to its site', async () => {
  const prepare = (machine: Machine): void =>
    void countRequests(machine, 'nginx', { 'shop.example': { perSecond: 3 } });
  const machines = [
    { name: 'web-1', isSender: true, services: [{ ...nginx, calls: ['app-1:8080'] }], prepare },
    { name: 'app-1', services: [{ ...application, calls: [] }] },
  ];
  const fleet = await Fleet.start({ machines, settings, warmUp: '6m' });
  await fleet.api('addSilence', { query: { node: 'app-1', for: '1h' } });
  fleet.machine('app-1').service('shop').stop();
  expect(await textsAfter(fleet, '4m')).toEqual([]);
  fleet.machine('app-1').service('shop').start();
  expect(await textsAfter(fleet, '4m')).toEqual([]);
});

it('a site that has never worked hides no fault of the sites that share its log', async () => {
  const { fleet, shop, down } = await startSharedLog();
  const { files, node } = fleet.machine('web-1');
  down.add('draft.example');
  const path = '/etc/nginx/nginx.conf';
  files.write(path, files.read(path).replace(/}$/, 'server { listen 80; server_name draft.example; } }'));
  node.restart();
  await textsAfter(fleet, '7m');
  shop.brokenShare = 0.3;
  expect(await textsAfter(fleet, '4m')).toEqual([expect.stringMatching(/^Warning: requests to .* are failing/)]);
});

it('the requests show the outage of a site whose probe has never worked', async () => {
  const { fleet, shop } = await startCluster(500);
  shop.brokenShare = 1;
  expect((await textsAfter(fleet, '4m')).join()).toMatch(/Critical: requests to .* are failing/);
});

it('a warning about requests does not become critical when the owner scales the backend to zero', async () => {
  const { cluster, fleet, shop } = await startCluster();
  shop.brokenShare = 0.2;
  expect(await textsAfter(fleet, '4m')).toEqual([expect.stringMatching(/^Warning: requests/)]);
  cluster.workload('shop/web').replicas = 0;
  expect((await textsAfter(fleet, '4m')).join()).not.toMatch(/Critical/);
});

it('the failures that a router answers by itself are told if no probe sees them, and repeat no outage', async () => {
  const { cluster, fleet } = await startCluster();
  cluster.ingress.sites.set('uncounted.example', { service: 'shop/web', isIngressRoute: true });
  await fleet.run('2m');
  const unrouted = ControllerCounts.of(cluster).addVisitors('staff.example', { perSecond: 1, brokenShare: 1 });
  expect(await textsAfter(fleet, '4m')).toEqual([
    expect.stringMatching(/^Warning: requests to the router ingress\/traefik are failing: 2\d %/),
  ]);
  unrouted.perSecond = 0;
  expect(await textsAfter(fleet, '4m')).toEqual([expect.stringMatching(/^Resolved/)]);
  expect((await fleet.api('getCoverage')).gaps).toContainEqual(
    expect.objectContaining({ text: 'no metric counts uncounted.example', state: 'open' }),
  );
  cluster.replacePods('shop/web', 'wrong image');
  const texts = (await textsAfter(fleet, '4m')).join();
  expect(texts).toMatch(/^Critical: .*shop\.example/);
  expect(texts).not.toMatch(/the router/);
});

it('a removed backend pages nobody after half an hour, nor after a restart of the nodes', async () => {
  const { cluster, fleet } = await startCluster();
  cluster.workloads.delete('shop/web');
  expect((await textsAfter(fleet, '36m')).join()).not.toMatch(/Critical|requests to/);
  for (const { node } of fleet.machines) node.restart();
  expect((await textsAfter(fleet, '5m')).join()).not.toMatch(/Critical|requests to/);
});
