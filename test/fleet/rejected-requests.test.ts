/** A rise of client errors or redirects is a warning if it begins with a change on the site's path. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { runCommand } from './rig/command-line.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { application, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { countRequests, type SiteTraffic } from './rig/router.ts';
import { type Duration, epochMs } from './rig/time.ts';

const settings = { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true' };

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

function risesIn(fleet: Fleet): Finding[] {
  return fleet.findings().filter(({ cause }) => cause === 'requests-rejected');
}

async function startHost(warmUp: Duration = '5m') {
  const visitors: SiteTraffic = { perSecond: 2 };
  const prepare = (machine: Machine): void => void countRequests(machine, 'nginx', { 'shop.example': visitors });
  const services = [
    { ...nginx, calls: ['localhost:8080'] },
    { ...application, calls: [], releases: '/srv/shop' },
  ];
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services, prepare }],
    settings,
    warmUp,
  });
  const web = fleet.machine('web-1');
  const shop = web.service('shop');
  const release = (answers: Partial<SiteTraffic>): void => {
    shop.switchRelease();
    shop.restart();
    Object.assign(visitors, answers);
  };
  return { fleet, web, shop, visitors, release };
}

it('a release that rejects visitors is one warning with its way back, and 404s without a change send nothing', async () => {
  const { fleet, web, visitors, release } = await startHost();
  Object.assign(visitors, { brokenShare: 0.3, brokenStatus: 404 });
  await expectTexts(fleet, '4m');
  expect(risesIn(fleet)).toMatchObject([{ quietReasons: ['no-change-before'] }]);
  release({ brokenShare: 0 });
  await expectTexts(fleet, '4m');

  release({ brokenShare: 0.25, brokenStatus: 405 });
  await expectTexts(
    fleet,
    '4m',
    /^Warning: requests to shop\.example on web-1 are rejected: 2\d % with a status of 4xx[^]*current now points to releases\/3\n[^]*Way back, on web-1: .*ln -sfn releases\/2 /,
  );
  web.node.restart();
  await expectTexts(fleet, '3m');
  release({ brokenShare: 0 });
  await expectTexts(fleet, '3m', /^Resolved: requests to shop\.example on web-1 get their usual answers again/);
});

it.each([
  ['a minute', '1m'],
  ['long', '5m'],
] as const)('a release %s after the installation that rejects 7 of 100 requests is a warning', async (_, warmUp) => {
  const { fleet, release } = await startHost(warmUp);
  release({ brokenShare: 0.07, brokenStatus: 413 });
  await expectTexts(fleet, '6m', /^Warning: requests to shop\.example on web-1 are rejected: \d(\.\d)? % /);
});

it.each([
  ['4 % for eight minutes', (minutes: number) => (minutes < 8 ? 0.04 : 0)],
  ['10 % at first, and half as many each minute', (minutes: number) => 0.1 / 2 ** minutes],
  ['6 % at first, and half as many every three minutes', (minutes: number) => 0.06 / 2 ** (minutes / 3)],
])('the requests for stale assets after a good release send nothing: %s', async (_, shareAfter) => {
  const { fleet, visitors, release } = await startHost();
  const releasedAtMs = fleet.nowMs;
  release({ perSecond: 20, brokenStatus: 404 });
  fleet.every('1s', () => (visitors.brokenShare = shareAfter((fleet.nowMs - releasedAtMs) / 60_000)));
  await expectTexts(fleet, '17m');
});

it('a scanner that starts together with a good release sends nothing, and hides no bad release', async () => {
  const { fleet, release } = await startHost();
  release({ scannerPerSecond: 8 });
  await expectTexts(fleet, '6m');
  release({ brokenShare: 0.25, brokenStatus: 405 });
  await expectTexts(fleet, '5m', /^Warning: requests to shop\.example on web-1 are rejected/);
});

it('a release that keeps rejecting 3 of 100 requests is a warning after a quarter of an hour', async () => {
  const { fleet, release } = await startHost();
  release({ perSecond: 20, brokenShare: 0.03, brokenStatus: 404 });
  await expectTexts(fleet, '14m');
  await expectTexts(fleet, '4m', /^Warning: requests to shop\.example on web-1 are rejected: [^]*releases\/2\n/);
});

it('a rise starts the scan that finds an edited file of the router', async () => {
  const { fleet, web, visitors } = await startHost();
  web.editFile('/etc/nginx/conf.d/access.conf');
  web.service('nginx').reload();
  Object.assign(visitors, { brokenShare: 0.25, brokenStatus: 403 });
  await expectTexts(fleet, '4m', /^Warning: requests to shop\.example on web-1 are rejected[^]*\/etc\/nginx\/conf\.d/);
});

it('a release that redirects on purpose warns once, and the warning ends after an hour', async () => {
  const { fleet, release } = await startHost();
  release({ brokenShare: 0.4, brokenStatus: 301 });
  await expectTexts(fleet, '4m', /^Warning: requests to shop\.example on web-1 are redirected: \d\d % /);
  await expectTexts(fleet, '55m');
  await expectTexts(fleet, '3m', /^No longer reported, because it has lasted long enough to count as usual/);
  release({});
  await expectTexts(fleet, '4m');
  expect(risesIn(fleet)).toEqual([]);
});

it('a release that also breaks the front page is only the outage of the site', async () => {
  const { fleet, shop, release } = await startHost();
  release({ browse: () => ({ status: 404, seconds: 0.01 }) });
  shop.failureShare = 1;
  await expectTexts(fleet, '6m', /^Critical: .*shop\.example.* is down/);
});

it('on Kubernetes, only the rollout of a workload on the path makes redirects a warning', async () => {
  const names = ['shop', 'blog'];
  const cluster = await MadeUpCluster.start({ settings, warmUp: '10s' }, (prepared) => {
    prepared.deploy(controller, 2, { calls: [] });
    for (const name of names) {
      prepared.ingress.sites.set(`${name}.example`, { service: `${name}/web` });
      prepared.deploy(`${name}/web`, 1, { calls: [] });
    }
  });
  const sites = names.map((name) => ControllerCounts.of(cluster).addVisitors(`${name}.example`, { perSecond: 4 }));
  await expectTexts(cluster.fleet, '5m');
  cluster.edit('shop/web', { manager: 'kubectl-set', image: 'shop:2' });
  for (const site of sites) Object.assign(site, { brokenShare: 0.3, brokenStatus: 302 });
  await expectTexts(
    cluster.fleet,
    '4m',
    /^Warning: requests to shop\.example are redirected[^]*shop\/web[^]*\nWay back: kubectl -n shop rollout undo deployment\/web --to-revision 1\b/,
  );
});

async function startCluster() {
  const cluster = await MadeUpCluster.start({ settings, warmUp: '10s' }, (prepared) => {
    prepared.deploy(controller, 1, { calls: [] });
    prepared.ingress.sites.set('shop.example', { service: 'shop/web', annotations: {} });
    prepared.deploy('shop/web', 1, { calls: [] });
  });
  const visitors = ControllerCounts.of(cluster).addVisitors('shop.example', { perSecond: 4 });
  await expectTexts(cluster.fleet, '5m');
  return { cluster, visitors };
}

it.each([
  ['shop.example', false],
  ['the router ingress/traefik', true],
])('a rollout that moves the controller and rejects requests to %s is a warning', async (name, isBrokenAtRouter) => {
  const { cluster, visitors } = await startCluster();
  cluster.workload(controller).firstMachine = 1;
  cluster.edit(controller, { manager: 'helm', env: { LIMIT: '1' } });
  await cluster.fleet.run('10s');
  Object.assign(visitors, { brokenShare: 0.3, brokenStatus: 429, isBrokenAtRouter });
  const text = new RegExp(`^Warning: requests to ${name} are rejected[^]*ingress/traefik was rolled out`);
  await expectTexts(cluster.fleet, '5m', text);
});

it('an edited Ingress after which the controller redirects visitors by itself is a warning', async () => {
  const { cluster, visitors } = await startCluster();
  cluster.ingress.sites.set('shop.example', { service: 'shop/web', annotations: { middlewares: 'login' } });
  Object.assign(visitors, { brokenShare: 0.3, brokenStatus: 302, isBrokenAtRouter: true });
  await expectTexts(
    cluster.fleet,
    '4m',
    /^Warning: requests to the router .* redirected[^]*Ingress shop\/web was changed/,
  );
});

/** Gives a path of the working site to a new Ingress, whose backend answers the probes with a status. */
async function addIngressForPath(cluster: MadeUpCluster, status: number): Promise<void> {
  cluster.deploy('shop/handbook', 1, { calls: [] });
  await cluster.fleet.run('20s');
  const createdAtMs = epochMs + cluster.fleet.nowMs;
  cluster.ingress.sites.set('shop.example/notes', { service: 'shop/handbook', annotations: {}, createdAtMs, status });
}

it.each([0.6, 8])(
  'a new Ingress that rejects %d visitors a second of a working site is a warning',
  async (perSecond) => {
    const { cluster } = await startCluster();
    await addIngressForPath(cluster, 404);
    ControllerCounts.of(cluster).addVisitors('shop.example/notes', { perSecond, brokenShare: 1, brokenStatus: 404 });
    await expectTexts(
      cluster.fleet,
      '5m',
      /^Warning: requests to shop\.example\/notes are rejected: 100 % [^]*Ingress shop\/handbook was created by kubectl-create: its first backend is handbook:http/,
    );
  },
);

it.each([
  ['serves its visitors', { perSecond: 2 }],
  ['rejects no more requests than its probes make', { perSecond: 0.07, brokenShare: 1, brokenStatus: 404 }],
])('a new Ingress for a path that %s is no rise', async (_, traffic) => {
  const { cluster } = await startCluster();
  await addIngressForPath(cluster, 404);
  ControllerCounts.of(cluster).addVisitors('shop.example/notes', traffic);
  await expectTexts(cluster.fleet, '5m');
  expect(risesIn(cluster.fleet)).toEqual([]);
});

it('with Compose, a switch to an idle backend that rejects visitors is a warning', async () => {
  const { fleet, engine } = await startCompose('backend');
  fleet.machine('nas').editFile('/srv/proxy/haproxy.cfg');
  const page = 'proxy:8405/metrics?scope=backend&scope=frontend';
  const switchedAtMs = fleet.nowMs;
  const blue = engine.pages.get(page)?.('proxy') ?? '';
  const green = (code: string, perSecond: number): string =>
    `haproxy_backend_http_responses_total{proxy="green",code="${code}"} ${perSecond * Math.floor((fleet.nowMs - switchedAtMs) / 1_000)}\n`;
  engine.pages.set(page, () => blue + green('2xx', 3) + green('4xx', 1));
  await expectTexts(
    fleet,
    '4m',
    /^Warning: requests to shop\/green on nas are rejected: 25 % [^]*haproxy\.cfg was changed/,
  );
});

it.each([
  ['backend', /^Warning: requests to shop\/web on nas are rejected: 2\d % [^]*shop\/\w+ was rolled out[^]*\nWay back/],
  ['frontend', /^Warning: requests to the router shop\/proxy on nas are rejected: 2\d % [^]*shop\/\w+ was rolled out/],
])("with Compose, a deployment after which HAProxy's %s rejects visitors is a warning", async (rejecter, text) => {
  const { fleet, engine, reject } = await startCompose(rejecter);
  engine.play();
  await fleet.run('1m');
  reject();
  await expectTexts(fleet, '4m', text);
});

it.each([
  ['restarted', /shop\/proxy was restarted/],
  ['edited', /\/srv\/proxy\/haproxy\.cfg was changed/],
])('with Compose, rejections after HAProxy was %s are a warning', async (act, text) => {
  const { fleet, engine, reject } = await startCompose('frontend');
  if (act === 'edited') fleet.machine('nas').editFile('/srv/proxy/haproxy.cfg');
  else {
    const start = engine.stop('proxy');
    await fleet.run('2s');
    start();
  }
  reject();
  await expectTexts(fleet, '4m', text);
});

it("with Compose, HAProxy's counters belong to a site whose label chooses a path", async () => {
  const { fleet, engine, reject } = await startCompose('backend', { 'starling.entrance': '/config' });
  const { output } = await runCommand(fleet.machine('nas'), ['doctor']);
  expect(output).toContain('real requests of 1 site');
  expect(output).not.toContain('[requests-uncounted]');
  fleet.machine('nas').editFile('/srv/proxy/haproxy.cfg');
  engine.isFailing = true;
  engine.refresh();
  reject();
  await expectTexts(
    fleet,
    '5m',
    /^Critical: the site shop-proxy:8080\/config on nas is down[^]*haproxy\.cfg was changed/,
  );
});

/** @param rejecter the side of HAProxy that counts the rejections */
async function startCompose(rejecter: string, labels = {}) {
  let engine!: RecordedEngine;
  const prepare = (machine: Machine): void => {
    engine = new RecordedEngine(machine, 'deploy');
    engine.labels.set('proxy', labels);
    engine.mounts.set('proxy', { Source: '/srv/proxy', Destination: '/etc/haproxy' });
    machine.files.write(
      '/srv/proxy/haproxy.cfg',
      'frontend metrics\n  bind :8405\n  http-request use-service prometheus-exporter\n',
    );
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'nas', isSender: true, prepare }],
    settings: { ...settings, STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
    warmUp: '10s',
  });
  const totals = { '2xx': 0, '4xx': 0 };
  let rejectedPerSecond = 0;
  fleet.every(1_000, () => {
    totals['2xx'] += 4 - rejectedPerSecond;
    totals['4xx'] += rejectedPerSecond;
  });
  const lineOf = (side: string, code: keyof typeof totals): string =>
    `haproxy_${side}_http_responses_total{proxy="web",code="${code}"} ${totals[code]}\n`;
  engine.pages.set('proxy:8405/metrics?scope=backend&scope=frontend', () =>
    [lineOf('frontend', '2xx'), lineOf('frontend', '4xx'), lineOf('backend', '2xx'), lineOf(rejecter, '4xx')].join(''),
  );
  await expectTexts(fleet, '5m');
  return { fleet, engine, reject: () => (rejectedPerSecond = 1) };
}
