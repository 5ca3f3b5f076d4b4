/** The real requests of sites show the faults that spare the front page. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { runCommand } from './rig/command-line.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { countRequests, type SiteTraffic } from './rig/router.ts';
import type { Duration } from './rig/time.ts';

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

function startHost(router: 'nginx' | 'traefik', sites: Record<string, SiteTraffic>, logs = 'true'): Promise<Fleet> {
  const prepare = (machine: Machine): void => void countRequests(machine, router, sites);
  return Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [{ ...nginx, name: router }], prepare }],
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: logs },
    warmUp: logs === 'true' ? '5m' : '1m',
  });
}

it('a broken path is one message, which neither a restart nor a closed log resolves', async () => {
  const shop: SiteTraffic = { perSecond: 3, strangerPerSecond: 0 };
  const fleet = await startHost('nginx', { 'shop.example': shop });
  const web = fleet.machine('web-1');
  shop.strangerPerSecond = 1;
  await expectTexts(fleet, '4m');
  Object.assign(shop, { strangerPerSecond: 0, brokenShare: 0.18 });
  await expectTexts(
    fleet,
    '4m',
    /^Warning: requests to shop\.example on web-1 are failing: \d\d % with a server error \(\d+ of \d+; usually/,
  );
  expect((await runCommand(web, ['checks'])).output).toMatch(/REAL REQUESTS.*\nshop\.example +\d{3} +[\d.]+ %/);
  expect(await fleet.metrics()).toMatch(/^starling_site_failed_requests_total\{site="shop\.example"\} \d{3}$/m);

  web.node.restart();
  await fleet.run('1m');
  web.files.failures.set('/var/log/nginx/access.log', 'EACCES');
  shop.perSecond = 0;
  await expectTexts(fleet, '3m');
  web.files.failures.clear();
  Object.assign(shop, { perSecond: 3, brokenShare: 0 });
  await expectTexts(fleet, '4m', /^Resolved: requests to shop\.example on web-1 succeed again/);
  expect(JSON.stringify(fleet.messages)).not.toMatch(/k7f3a9|203\.0\.113/);
  const { incidents } = await fleet.api('listWholeIncidents');
  const [id = '', ...others] = incidents.flatMap((incident) =>
    JSON.stringify(incident).includes('requests to') ? incident.id : [],
  );
  expect(others).toEqual([]);
  const { report } = await fleet.api('getIncidentReport', { params: { id } });
  expect(report.figures).toContainEqual({ label: 'Failed requests', value: expect.stringMatching(/^\d+ of [\d,]+$/) });
});

it('the requests that visitors give up count as failed, in the text, the chart and the counter', async () => {
  const shop: SiteTraffic = { perSecond: 3, brokenShare: 1, brokenStatus: 499 };
  const fleet = await startHost('nginx', { 'shop.example': shop });
  const { checks } = await fleet.api('listChecks');
  expect(checks[0]?.requests?.text).toMatch(/^last \d min: .*100 % fail/);
  const [all, failed] = [await lastRateOf('requests'), await lastRateOf('failed_requests')];
  expect([all > 1, failed]).toEqual([true, all]);
  expect(await fleet.metrics()).toMatch(/^starling_site_failed_requests_total\{site="shop\.example"\} \d{3}$/m);

  async function lastRateOf(name: string): Promise<number> {
    const { lines } = await fleet.api('getSeries', { query: { metric: `starling.site.${name}`, from: '3m' } });
    return lines[0]?.values.at(-2) ?? 0;
  }
});

it('a closed log is a loss that can end, although the log of a location is never counted', async () => {
  const prepare = (machine: Machine): void => {
    countRequests(machine, 'nginx', { 'shop.example': { perSecond: 0 } });
    const path = '/etc/nginx/nginx.conf';
    machine.files.write(
      path,
      machine.files.read(path).replace('listen 80;', '$& location /api { access_log /srv/api.log; }'),
    );
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true' },
    warmUp: '4m',
  });
  const web = fleet.machine('web-1');
  expect((await runCommand(web, ['doctor'])).output).toContain('a location with its own access_log');
  web.files.failures.set('/var/log/nginx/access.log', 'EACCES');
  await expectTexts(fleet, '7m', /^Warning: Starling has a new blind spot/);
  web.files.failures.clear();
  await expectTexts(fleet, '4m', /^Resolved: Starling/);
});

it('an edit that nginx has not loaded changes nothing, and a log that nginx has not reopened is a loss', async () => {
  let server = { accessLog: '' };
  const prepare = (machine: Machine): void => {
    server = countRequests(machine, 'nginx', { 'shop.example': { perSecond: 1 } });
  };
  const machines = [{ name: 'web-1', isSender: true, services: [nginx], prepare }];
  const fleet = await Fleet.start({
    machines,
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true' },
    warmUp: '3m',
  });
  const { files, node } = fleet.machine('web-1');
  const configuration = files.read('/etc/nginx/nginx.conf');
  files.write('/etc/nginx/nginx.conf', configuration.replace('access.log', 'news.log'));
  await expectTexts(fleet, '3m');
  expect((await fleet.api('getCoverage')).gaps.filter(({ subject }) => subject.includes('requests'))).toEqual([]);

  files.write('/etc/nginx/nginx.conf', configuration);
  const log = server.accessLog;
  server.accessLog = `${log}.1`;
  files.write(server.accessLog, '');
  await expectTexts(
    fleet,
    '9m',
    /^Warning: Starling has a new blind spot.*access\.log does not show Starling's probes/s,
  );
  expect((await fleet.api('getCheck', { params: { id: 'shop.example' } })).check.requests).toBeUndefined();
  node.restart();
  await expectTexts(fleet, '3m');
  server.accessLog = log;
  await expectTexts(fleet, '2m', /^Resolved: Starling/);
});

it('an outage of sites that share a log has one start and one end', async () => {
  const fleet = await startHost('nginx', { 'shop.example': { perSecond: 2 }, 'blog.example': { perSecond: 0.2 } });
  const query = { metric: 'starling.site.requests', filter: 'site=shop.example', by: 'site' };
  expect((await fleet.api('getSeries', { query })).lines).toMatchObject([{ name: 'blog.example and shop.example' }]);
  const service = fleet.machine('web-1').service('nginx');
  service.failureShare = 1;
  await fleet.run('5m');
  const failing = fleet.findings().find(({ cause }) => cause === 'requests-failing');
  expect(failing).toMatchObject({ name: 'blog.example and shop.example', role: 'affected' });
  const texts = fleet.takeTexts();
  service.failureShare = 0;
  await fleet.run('6m');
  expect([...texts, ...fleet.takeTexts()].filter((text) => /^\w+: requests to/.test(text))).toEqual([]);
  expect(fleet.sentences().filter((sentence) => sentence.includes('example'))).toEqual([]);
});

it('slow answers are a warning, and a stranger alone causes no critical message', async () => {
  const shop: SiteTraffic = { perSecond: 3, slowShare: 0 };
  const fleet = await startHost('traefik', { shop });
  shop.slowShare = 0.5;
  await expectTexts(fleet, '4m', /^Warning: requests to shop on web-1 are slow: \d\d % slower than 1\.2 s/);
  shop.slowShare = 0;
  await expectTexts(fleet, '4m', /^Resolved: requests to shop on web-1 are fast again after (?:3 min [3-5]|4 min)/);
  shop.strangerPerSecond = 9;
  await expectTexts(fleet, '4m', /^Warning: requests to shop on web-1 are failing: 7\d %/);
  shop.brokenShare = 0.7;
  await expectTexts(fleet, '3m', /^Critical: requests to shop on web-1 are failing/);
});

it('a router without counts is listed with its remedy, and fails nothing', async () => {
  const fleet = await startHost('nginx', { 'shop.example': { perSecond: 0 } }, 'false');
  const { code, output } = await runCommand(fleet.machine('web-1'), ['doctor']);
  expect(output).toMatch(/real requests of nginx on web-1.*\n.*\[requests-need-logs] Set `STARLING_LOGS=true`/);
  expect(code).toBe(0);
  expect(fleet.takeTexts()).toEqual([]);
});

it('behind an IngressRoute, a release that breaks one path is one message with its way back, and counts outrank a refusal', async () => {
  const settings = { STARLING_ENTRANCES: 'notify' };
  const site = { service: 'shop/web', isIngressRoute: true };
  const cluster = await MadeUpCluster.start({ settings, warmUp: '10s' }, (prepared) => {
    prepared.ingress.sites.set('shop.example', site);
    prepared.deploy(controller, 2, { calls: [] });
    prepared.deploy('shop/web', 1, { calls: [] });
  });
  const { fleet, ingress } = cluster;
  const counts = ControllerCounts.of(cluster);
  const shop = counts.addVisitors('shop.example', { perSecond: 6 });
  await expectTexts(fleet, '6m');

  ingress.sites.set('shop.example', { ...site, status: 403 });
  await expectTexts(fleet, '150s');
  expect(fleet.findings().flatMap(({ quietReasons = [] }) => quietReasons)).toContain('visitors-are-served');
  ingress.sites.set('shop.example', site);
  await fleet.run('1m');

  cluster.edit('shop/web', { manager: 'kubectl-set', image: 'shop:2' });
  shop.brokenShare = 0.15;
  await expectTexts(
    fleet,
    '4m',
    /^Warning: requests to shop\.example are failing[^]*Changed .*before.*shop\/web[^]*\nWay back: kubectl -n shop rollout undo deployment\/web --to-revision 1\b/,
  );
  expect(fleet.findings().find(({ cause }) => cause === 'requests-failing')?.subject.nodes).toHaveLength(2);
  expect(counts.foreignRequests).toBe(0);
  const siteOf = async () => (await fleet.api('getCheck', { params: { id: 'shop.example' } })).check;
  expect((await siteOf()).summary).toMatch(/^up from .*, but 1\d % of its requests fail$/);
  shop.brokenShare = 0;
  await expectTexts(fleet, '3m', /^Resolved: requests to shop\.example succeed again after 4 min/);
  expect((await siteOf()).timeline?.slice(-2).map(({ state }) => state)).toEqual(['partly-failing', 'good']);
  const { incidents } = await fleet.api('listWholeIncidents');
  const id = incidents.find(({ cause }) => cause.finding.cause === 'requests-failing')?.id ?? '';
  const [chart] = (await fleet.api('getIncidentReport', { params: { id } })).report.charts;
  expect(chart?.title).toBe('Failed requests beyond the usual');
  expect(Math.max(...(chart?.values ?? []).map(Number))).toBeCloseTo(0.15, 1);
  expect(chart?.values.slice(-120 / chart.stepSeconds).filter((value) => value !== 0)).toEqual([]);
});

it('the visitors of a site that is in maintenance, removed or asleep page nobody, and a later fault is still told', async () => {
  const names = ['works', 'left', 'night'];
  const cluster = await MadeUpCluster.start(
    { settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '10s' },
    (prepared) => {
      prepared.deploy(controller, 1, { calls: [] });
      for (const name of names) {
        prepared.ingress.sites.set(`${name}.example`, { service: `${name}/web` });
        prepared.deploy(`${name}/web`, 1, { calls: [] });
      }
    },
  );
  const { fleet, ingress } = cluster;
  const [works, , night] = names.map((name) =>
    ControllerCounts.of(cluster).addVisitors(`${name}.example`, { perSecond: 2 }),
  );
  await expectTexts(fleet, '6m');

  ingress.sites.set('works.example', { service: 'works/web', status: 503, retryAfter: '600' });
  works!.brokenShare = 1;
  cluster.workloads.delete('left/web');
  cluster.workload('night/web').replicas = 0;
  await fleet.run('6m');
  ingress.sites.set('works.example', { service: 'works/web' });
  works!.brokenShare = 0;
  cluster.workload('night/web').replicas = 1;
  await fleet.run('3m');
  const texts = fleet.takeTexts().join('\n');
  expect(texts).toMatch(/works\.example has announced a maintenance/);
  expect(texts).not.toMatch(/Critical|requests to|night/);

  works!.brokenShare = night!.brokenShare = 0.2;
  await fleet.run('3m');
  const failing = fleet.findings().filter(({ cause }) => cause === 'requests-failing');
  expect(failing.map(({ name }) => name).sort()).toEqual(['night.example', 'works.example']);
});

it("long requests warn nobody, and one site's slow answers hide neither its own failures nor another site's", async () => {
  const photos: SiteTraffic = { perSecond: 1 };
  const blog: SiteTraffic = { perSecond: 3 };
  const shop: SiteTraffic = { perSecond: 3 };
  const fleet = await startHost('traefik', { photos, blog, shop });
  photos.longPerSecond = 1;
  blog.slowShare = 0.9;
  await expectTexts(fleet, '5m', /^Warning: requests to blog on web-1 are slow/);
  shop.brokenShare = 0.25;
  await expectTexts(fleet, '5m', /^Warning: requests to shop on web-1 are failing/);
  // A long pause of the shop's visitors must not make its warning critical.
  shop.perSecond = 0;
  blog.brokenShare = 0.25;
  await expectTexts(fleet, '5m', /^\w+: requests to blog on web-1 are failing/);
});

it('one message says that a site answers at its reverse proxy but not at its public address, and only if that is so', async () => {
  const prepare = (machine: Machine): void =>
    void countRequests(machine, 'nginx', { 'shop.example': { perSecond: 0 } });
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }, { name: 'db-1' }],
    aliases: { 'shop.example': 'web-1' },
    policy: { checks: { shop: { url: 'http://shop.example/' } } },
    settings: { STARLING_ENTRANCES: 'notify' },
    warmUp: '3m',
  });
  fleet.network.aliases.set('shop.example', 'db-1');
  await expectTexts(
    fleet,
    '2m',
    /^Critical: shop is down.*answers at its reverse proxy, but not at its public address/,
  );
  fleet.network.aliases.set('shop.example', 'web-1');
  await expectTexts(fleet, '12m', /^Resolved: shop works again/);
  fleet.machine('web-1').service('nginx').failureShare = 1;
  await expectTexts(fleet, '3m', /^Critical: shop is down(?!.*(answers at its reverse proxy|the site shop))/s);
});

it('a log that nginx writes every five minutes has no value in between, and its failures are a message', async () => {
  const shop: SiteTraffic = { perSecond: 1 };
  const prepare = (machine: Machine): void => {
    const { files } = machine;
    const server = countRequests(machine, 'nginx', { 'shop.example': shop });
    const log = server.accessLog;
    const configuration = files.read('/etc/nginx/nginx.conf');
    files.write('/etc/nginx/nginx.conf', configuration.replace(log, '$& combined buffer=1024K flush=5m'));
    files.write((server.accessLog = '/buffer'), '');
    machine.fleet.every(300_000, () => {
      files.append(log, files.read('/buffer').replaceAll(/.*Starling.*\n/g, ''));
      files.write('/buffer', '');
    });
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true' },
    warmUp: '6m',
  });
  shop.brokenShare = 1;
  fleet.after('1m', () => (shop.brokenShare = 0));
  await expectTexts(fleet, '5m');
  shop.brokenShare = 0.25;
  await expectTexts(fleet, '5m', /^Warning: requests to shop\.example on web-1 are failing: [12]\d %/);
  shop.brokenShare = 0;
  await expectTexts(fleet, '5m', /^Resolved: requests to shop\.example/);
  const { lines } = await fleet.api('getSeries', { query: { metric: 'starling.site.requests', from: '15m' } });
  expect(new Set(lines[0]?.values.map((value) => value && Math.round(value)))).toEqual(new Set([null, 1]));
});
