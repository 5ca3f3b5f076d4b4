/** Harm is what a visitor would call harm, and what an owner removes or announces on purpose pages nobody. */
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../services/monitor/src/platform/probes/probes.ts';
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { Duration } from './rig/time.ts';

const settings = { STARLING_ENTRANCES: 'notify' };

/** Returns the text of all messages of a span of time. */
async function textAfter(fleet: Fleet, duration: Duration): Promise<string> {
  await fleet.run(duration);
  return fleet.takeTexts().join('\n');
}

/** Each namespace has a site whose application calls a database. Visitors keep coming, so the controller calls every site. */
function startSites(namespaces: readonly string[]): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ settings, warmUp: '3m' }, (cluster) => {
    cluster.deploy(controller, 1, { calls: [], polls: namespaces.map((namespace) => `${namespace}/web`) });
    for (const namespace of namespaces) {
      cluster.deploy(`${namespace}/web`, 1, { calls: [`${namespace}/db`], firstMachine: 1 });
      cluster.deploy(`${namespace}/db`, 1, { calls: [], firstMachine: 2 });
      cluster.ingress.sites.set(`${namespace === 'wild' ? '*.' : ''}${namespace}.example`, {
        service: `${namespace}/web`,
      });
    }
  });
}

it('a deleted namespace, a sleeping system, a left Ingress and a maintenance page nobody, until the maintenance overruns', async () => {
  const cluster = await startSites(['gone', 'night', 'left', 'works']);
  const { fleet, ingress, workloads } = cluster;
  for (const name of ['gone/web', 'gone/db', 'left/web']) workloads.delete(name);
  ingress.sites.delete('gone.example');
  for (const name of ['night/web', 'night/db']) cluster.workload(name).replicas = 0;
  const retryAfter = new Date(fleet.machines[0]!.wallMs() + 270_000).toUTCString();
  ingress.sites.set('works.example', { service: 'works/web', status: 503, retryAfter });
  const text = await textAfter(fleet, '4m');
  expect(text, fleet.describe()).not.toMatch(/Critical|gone|night|traefik/);
  expect(text).toMatch(/^Warning: .*left\/web.*does not exist/m);
  expect(text).toMatch(/works\.example has announced a maintenance/);
  expect((await fleet.api('listChecks')).unwatched?.sites).toEqual([
    { name: 'night.example', declaredBy: 'Ingress night/web', machine: null, reason: 'its backend is scaled to zero' },
  ]);
  expect((await fleet.api('getScope')).text).toMatch(/Not watched: .*1 declared site/);
  expect(await textAfter(fleet, '4m'), fleet.describe()).toMatch(
    /^Critical: works\.example is down(?!.*(?:left|Resolved))/s,
  );
});

it('a route that its Gateway no longer accepts is one warning', async () => {
  const { fleet, ingress } = await startSites(['shop']);
  ingress.sites.set('shop.example', { service: 'shop/web', isAccepted: false });
  await fleet.run('6m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Warning: .*shop\/web is no longer accepted by a Gateway/),
  ]);
  ingress.sites.set('shop.example', { service: 'shop/web' });
  expect(await textAfter(fleet, '4m'), fleet.describe()).toMatch(/^Resolved(?!.*Critical)/s);
});

it('a refused front page and a wildcard host are outages of their own, which no new pod resolves', async () => {
  const cluster = await startSites(['denied', 'wild', 'crash', 'locked']);
  const { fleet, ingress, network } = cluster;
  ingress.sites.set('denied.example', { service: 'denied/web', status: 403 });
  network.faults.set('wild/web', 'errors').set('locked/db', 'blocked').set('crash/db', 'errors');
  cluster.replacePods('crash/web', 'wrong image');
  const outages = await textAfter(fleet, '4m');
  for (const part of [/denied\.example.*403/, /\*\.wild\.example.*500/, /crash\.example/, /locked\.example/])
    expect(outages, fleet.describe()).toMatch(part);
  for (const name of [controller, 'denied/web', 'wild/web', 'crash/web', 'locked/web']) cluster.replacePods(name);
  expect(await textAfter(fleet, '4m'), fleet.describe()).not.toMatch(/Resolved|traefik/);
  const sites = fleet.findings().filter(({ cause }) => cause === 'check-down');
  expect(new Set(sites.map(({ key, causeKey }) => causeKey ?? key)).size).toBe(4);
  network.faults.delete('crash/db');
  expect(await textAfter(fleet, '3m'), fleet.describe()).toMatch(/Resolved: crash\/web/);
});

it('on a host, each site is requested by its name through its redirect, and no other path is requested', async () => {
  const statuses = new Map([
    ['/', 302],
    ['/app/', 200],
  ]);
  const requested = new Set<string>();
  const answerOf = ({ headers, target }: ProbeRequest): ServiceProbeResult => {
    requested.add(target.path);
    const status = headers?.['host'] === 'shop.example' ? (statuses.get(target.path) ?? 404) : 200;
    return {
      outcome: status < 500 ? 'passed' : 'wrong-status',
      status,
      durationMs: 1,
      certificate: null,
      location: '/app/',
    };
  };
  const prepare = ({ files, node }: Machine): void => {
    const shop = 'server_name shop.example; location /cron/send-invoices { proxy_pass http://127.0.0.1:9000; }';
    files.write('/etc/nginx/nginx.conf', `http { server { listen 80 default_server; } server { ${shop} } }`);
    node.adapt = (base) => ({ ...base, probes: { ...base.probes, probe: async (request) => answerOf(request) } });
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare }],
    settings,
    warmUp: '3m',
  });
  expect((await fleet.api('listChecks')).unwatched?.sites).toMatchObject([
    { name: 'shop.example/cron/send-invoices' },
    { name: 'web-1:80', machine: 'web-1' },
  ]);
  expect(requested).toEqual(new Set(['/', '/app/']));
  statuses.set('/app/', 500);
  expect(await textAfter(fleet, '3m')).toMatch(/^Critical: the site shop\.example (?:on web-1 )?is down.*500/s);
});

it('a new status of port 80 beside port 443 is one warning', async () => {
  let plainStatus = 200;
  const probe = async ({ target }: ProbeRequest): Promise<ServiceProbeResult> => {
    const status = target.port === 80 ? plainStatus : 200;
    return { outcome: 'passed', status, durationMs: 1, certificate: null };
  };
  const prepare = ({ node }: Machine): void => {
    node.adapt = (base) => ({ ...base, probes: { ...base.probes, probe } });
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [{ name: 'haproxy', uid: 33, ports: [80, 443] }], prepare }],
    settings,
    warmUp: '3m',
  });
  plainStatus = 403;
  expect(await textAfter(fleet, '3m')).toMatch(/^Warning: the site web-1:80 .*answers differently.*403/s);
  fleet.machine('web-1').node.restart();
  expect(await textAfter(fleet, '25m'), fleet.describe()).toBe('');
  expect(await textAfter(fleet, '10m'), fleet.describe()).toMatch(/^Resolved(?!.*Critical)/s);
});

it('a web container that is removed from its running project is one warning', async () => {
  let engine!: RecordedEngine;
  const prepare = (machine: Machine): void => void (engine = new RecordedEngine(machine, 'kill'));
  const access = { ...settings, STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' };
  const fleet = await Fleet.start({
    machines: [{ name: 'nas', isSender: true, settings: access, prepare }],
    warmUp: '3m',
  });
  engine.remove('proxy');
  await fleet.run('12m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Warning: .*shop-proxy:8080/s)]);
});
