import { describe, expect, it } from 'vitest';
import { ingressRouteOf } from '../../watchers/routes.ts';
import { finderViewOf } from '../../core/findings/finder.ts';
import type { Machine } from '../../machine/machine.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { type Entrance, entrancesKind } from '../../records/entrances/record.ts';
import { httpRoute, ingress, metadataOf, service, sitesOf } from '../entrances/cluster.fixture.ts';
import { KnownSites } from './attribution.ts';
import { type CounterLabel, noCounts, stepMs } from './counts.ts';
import { MachineRouters } from './machine-routers.ts';
import { readNamedSources } from './named-sources.ts';
import { OwnCounters } from './own-counters.ts';
import { areMostlyUsual } from './refused-probes.ts';
import type { Router } from './router.ts';

describe('the source of a router', () => {
  /** @param container what the engine says, if the router runs in a container */
  async function planOf(command: string, files: Record<string, string>, container?: object, logs = true) {
    const [program = ''] = command.split(' ');
    const host = new MemoryHost();
    const name = container === undefined ? `${program}.service` : 'container edge/router';
    const ofProcess = {
      '/group/cgroup.procs': '7\n',
      '/proc/7/comm': `${program}\n`,
      '/proc/7/cmdline': command.replaceAll(' ', '\0'),
      '/proc/7/net/fib_trie': '|-- 172.18.0.2\n /32 host LOCAL\n',
    };
    for (const [path, text] of Object.entries({ ...ofProcess, ...files })) host.files.set(path, text);
    const workload = { name, pathName: name, path: '/group', directory: '/group', inode: 1, createdMs: 0 };
    const machine = {
      ...host.open(),
      engine: {
        containers: [{ unit: name, tcpPorts: [{ port: 80, containerPort: 80, address: null }], ...container }],
      },
      inventory: () => ({ workloads: () => [workload], ports: async () => [] }),
    };
    return (await new MachineRouters(machine as unknown as Machine, { logs, probes: true }).find())?.[0]?.plan;
  }
  const haproxy = (bind: string): Record<string, string> => ({
    '/etc/haproxy/haproxy.cfg': `frontend stats\r\n  bind ${bind}\r\n  http-request use-service prometheus-exporter\r\n`,
  });
  const toml = '[entryPoints.counts]\n  address = "127.0.0.1:8082"\n[metrics.prometheus]\n  entryPoint = "counts"\n';

  it.each<[string, string, Record<string, string>, object]>([
    ['flags', 'traefik --metrics.prometheus', {}, { address: '127.0.0.1', port: 8_080 }],
    ['a TOML file', 'traefik', { '/etc/traefik/traefik.toml': toml }, { port: 8_082 }],
    ['no metrics', 'traefik --metrics.prometheus=false', {}, { gap: { reason: 'traefik-metrics' } }],
    [
      'an exporter',
      'haproxy',
      haproxy('*:8405'),
      { address: '127.0.0.1', paths: ['/metrics?scope=backend&scope=frontend'] },
    ],
    ['the address of another machine', 'haproxy', haproxy('192.0.2.9:8405'), { type: 'none' }],
    ['a host name', 'haproxy', haproxy('metrics.example:8405'), { type: 'none' }],
    ['no metrics', 'caddy', { '/etc/caddy/Caddyfile': 'shop.example {\n}' }, { gap: { reason: 'caddy-metrics' } }],
    [
      'a file server',
      'caddy',
      { '/etc/caddy/Caddyfile': '{\nmetrics {\nper_host\n}\n}\nshop.example {\nfile_server\n}' },
      { port: 2_019, sites: [['shop.example']], mayRejectByError: true },
    ],
  ])('with %s follows from `%s`', async (_, command, files, plan) => {
    expect(await planOf(command, files)).toMatchObject(plan);
  });

  it("in a container is at the container's address, and its configuration is in a mounted file", async () => {
    const mounts = [{ source: '/srv/edge', target: '/etc/traefik' }];
    const files = (text: string): Record<string, string> => ({ '/srv/edge/traefik.toml': text });
    const open = toml.replace('127.0.0.1', '');
    expect(await planOf('traefik', files(open), { mounts })).toMatchObject({ address: '172.18.0.2', port: 8_082 });
    expect(await planOf('traefik', files(toml), { mounts })).toMatchObject({ type: 'none' });
  });

  it('is a log only if the owner allows logs', async () => {
    expect(await planOf('nginx', {}, {})).toEqual({ type: 'output', unit: 'container edge/router' });
    const refusal = { type: 'none', gap: { reason: 'requests-need-logs' } };
    expect(await planOf('nginx', {}, {}, false)).toEqual(refusal);
    expect(await planOf('nginx', { '/etc/nginx/nginx.conf': 'http { server { } }' }, undefined, false)).toEqual(
      refusal,
    );
  });

  it('can be named by the owner, but not by a host name', () => {
    expect(readNamedSources('shop=/srv/a,b/access.log, traefik=http://localhost:8082')).toMatchObject({
      value: [{ plan: { logs: [{ path: '/srv/a,b/access.log' }] } }, { plan: { address: '127.0.0.1', port: 8_082 } }],
    });
    expect(readNamedSources('traefik=http://router.example:8082/metrics')).toMatchObject({ ok: false });
  });
});

describe('the search for routers', () => {
  async function search(containers: number, isHidden: boolean) {
    const host = new MemoryHost();
    host.files.set('/group/cgroup.procs', '7\n');
    if (!isHidden) host.files.set('/proc/1/stat', '1 (systemd) S').set('/proc/7/comm', 'nginx\n');
    const names = Array.from({ length: containers }, (_, i) => `container site-${i}/router`);
    const workloads = names.map((name) => ({ name, pathName: name, path: name, directory: '/group' }));
    const machine = {
      ...host.open(),
      engine: { containers: names.map((unit) => ({ unit, tcpPorts: [], usesHostNetwork: true })) },
      inventory: () => ({ workloads: () => workloads, ports: async () => [] }),
    };
    const finder = new MachineRouters(machine as unknown as Machine, { logs: true, probes: true });
    return [(await finder.find())?.length, finder.gap?.text];
  }

  it('has a gap beyond its limit', async () => {
    expect(await search(32, false)).toEqual([32, undefined]);
    expect(await search(33, false)).toEqual([32, 'a node reads at most 32 reverse proxies']);
  });

  it('has a gap if hidepid hides the programs of containers', async () => {
    expect(await search(0, true)).toEqual([0, undefined]);
    expect(await search(1, true)).toEqual([0, '/proc hides the programs of containers (hidepid)']);
  });
});

describe('a counter', () => {
  function attribute(scope: string, entrances: Partial<Entrance>[], label: CounterLabel, watchesAllNamespaces = true) {
    const example = entrancesKind.examples[1]?.entrances[0];
    const unwatched = [
      { name: 'admin.example', declaredBy: 'Ingress private/admin', reason: 'switched-off' },
      { name: 'old.example', declaredBy: 'nginx', reason: 'left-out' },
    ];
    const list = {
      scope,
      omitted: 0,
      entrances: entrances.map((one) => ({ ...example, ...one })),
      notes: { unwatched },
    };
    const view = finderViewOf({
      asOf: { node: 'a', name: 'web-1', time: '2027-01-01T00:00:00Z' },
      nodes: [{ id: 'a', name: 'web-1', state: 'alive', labels: {} }],
      record: (kind: unknown) => (kind === entrancesKind ? list : { scope }),
    } as never);
    const containers = [
      { unit: 'container shop/web', routingLabels: { 'traefik.http.services.front.loadbalancer.server.port': '80' } },
    ] as never;
    const sites = new KnownSites({ view, scope, checks: [], failingChecks: [], containers, watchesAllNamespaces });
    return sites.attribute(
      { name: 'nginx', unit: 'nginx.service', ports: [443], isPod: scope !== '' } as never as Router,
      label,
    );
  }
  const services = (...names: string[]) => names.map((name) => ({ name, port: 80 }));
  const rules = [
    { match: 'Host(`foo.com`) && PathPrefix(`/bar`)', services: services('till') },
    { match: 'Host(`foo.com`) && PathPrefix(`/foo`)', services: services('till') },
    { match: 'Host(`split.example`)', services: services('blue', 'green') },
  ];
  const routes = [
    ingress(),
    ingress({ name: 'shop/outer', host: 'api.example', backend: 'web-api' }),
    httpRoute('shop/gate', {
      parentRefs: [{ name: 'edge' }],
      hostnames: ['cart.example'],
      rules: [{ backendRefs: services('cart') }],
    }),
    httpRoute('shop/my.own-shop.example', {
      parentRefs: [{ name: 'edge' }],
      hostnames: ['own-shop.example'],
      rules: [{ backendRefs: services('own') }],
    }),
    ingressRouteOf({ metadata: metadataOf('default/test.route'), spec: { routes: rules } }),
  ];
  const ofCluster = sitesOf({ routes, services: [service('shop/web-api', '10.0.0.2', [80])] }).declarations.map(
    ({ name, backend, counterTags = [] }) => ({ name, backend, counterTags }),
  );

  it.each([
    ['shop-web-80@kubernetes', 'shop.example'],
    ['shop-web-api-80@kubernetes', 'api.example'],
    ['shop-outer-web-api-80@kubernetesingressnginx', 'api.example'],
    // The first of these two names comes from the tests of Traefik.
    ['default-test-route-6b204d94623b3df4370c@kubernetescrd', 'foo.com/bar'],
    ['default-test-route-77c62dfe9517144aeeaa@kubernetescrd', 'foo.com/bar'],
    ['default-green-80@kubernetescrd', 'split.example'],
    ['shop-cart-http-80@kubernetesgateway', 'cart.example'],
    ['httproute-shop-gate-gw-a-b-ep-web-0-1f-svc-shop-cart-0@kubernetesgateway', 'cart.example'],
    ['httproute/shop/gate/rule/0', 'cart.example'],
    ['httproute/shop/my.own_shop_example/rule/0', 'own-shop.example'],
    ['shop/web-api', 'api.example'],
    ['shop_web_80', 'shop.example'],
    ['shop-web-admin-80@kubernetes', 'shop-web-admin-80'],
    ['private-admin-80@kubernetes', undefined],
    ['xds_cluster', undefined],
  ])('of a controller with the label %s has the name %s', (backend, name) => {
    expect(attribute('cluster', ofCluster, { backend })?.name).toBe(name);
  });

  it('of one member does not outrank a probe against the counter of another member', () => {
    const usual = { node: 'a', state: 'usual' } as const;
    expect(areMostlyUsual([usual])).toBe(true);
    expect(areMostlyUsual([usual, usual, { node: 'b', state: 'missing' }])).toBe(false);
    expect(areMostlyUsual([])).toBe(false);
  });

  it('of an unknown Service is left out if the owner watches only some namespaces', () => {
    expect(attribute('cluster', ofCluster, { backend: 'other/web' }, false)).toBeNull();
  });

  it('of a host stands for the sites with its names or its container, and never for a site that is left out', () => {
    const entrances = [
      { name: 'shop.example', backend: 'container shop/web' },
      { name: 'blog.example', backend: '' },
    ];
    expect(attribute('', entrances, {})?.name).toBe('blog.example and shop.example');
    expect(attribute('', entrances, { hosts: ['blog.example', 'www.blog.example'] })?.sites).toEqual(['blog.example']);
    expect(attribute('', entrances, { backend: 'web-shop@docker' })?.sites).toEqual(['shop.example']);
    expect(attribute('', entrances, { backend: 'front@docker' })?.sites).toEqual(['shop.example']);
    expect(attribute('', entrances, { hosts: ['admin.example'] })).toBeNull();
    expect(attribute('', entrances, { hosts: ['old.example', 'www.old.example'] })).toBeNull();
  });
});

it('the backends of the routers of two Compose projects stay apart, each with the site at its port', () => {
  const containers = ['blog', 'shop'].map((project, i) => ({
    project,
    unit: `container ${project}/proxy`,
    port: 8_001 + i,
  }));
  const entrances = containers.map(({ project, unit, port }) => ({
    ...entrancesKind.examples[1]?.entrances[0],
    name: `${project}-proxy:${port}`,
    declaredBy: unit,
    port,
  }));
  const view = finderViewOf({ asOf: { node: 'a' }, nodes: [], record: () => ({ scope: '', entrances }) } as never);
  const known = new KnownSites({ view, scope: '', checks: [], failingChecks: [], containers } as never);
  const routers = containers.map(({ unit, port }) => ({ name: unit, unit, ports: [port] }) as unknown as Router);
  expect(routers.map((router) => known.attribute(router, { backend: 'web' }))).toEqual([
    { name: 'blog/web', sites: ['blog-proxy:8001'] },
    { name: 'shop/web', sites: ['shop-proxy:8002'] },
  ]);
  const ofDefaultSites = routers.map((router) => known.attribute(router, { hosts: [''] })?.sites);
  expect(ofDefaultSites).toEqual([['blog-proxy:8001'], ['shop-proxy:8002']]);
});

it('the backends of two routers outside Compose get the names of their containers only if their names clash', () => {
  const containers = ['blog', 'shop'].map((name) => ({ name, unit: `container ${name}`, project: '', ports: [] }));
  const view = finderViewOf({ asOf: { node: 'a' }, nodes: [], record: () => undefined } as never);
  const sites = new KnownSites({ view, scope: '', checks: [], failingChecks: [], containers } as never);
  const counterOf = (backend: string) => ({ key: backend, backend, counts: noCounts(), slowAfterMs: 0 });
  const readings = containers.map((container) => ({
    router: container as unknown as Router,
    counters: ['web', `${container.name}-api`].map(counterOf),
    seconds: 30,
  }));
  const counters = new OwnCounters([]);
  for (const nowMs of [stepMs, 2 * stepMs])
    counters.step(readings, { nowMs, sites, criticalShare: 0.5, others: () => [] });
  expect(counters.all.map(({ name }) => name)).toEqual(['blog/web', 'blog-api', 'shop/web', 'shop-api']);
});
