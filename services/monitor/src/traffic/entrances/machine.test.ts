import { expect, it } from 'vitest';
import { openMachineEntrances } from './machine.fixture.ts';

const container = (unit: string, ports: Record<number, number> = {}, routingLabels = {}) => ({
  unit: `container ${unit}`,
  tcpPorts: Object.entries(ports).map(([port, containerPort]) => ({
    port: Number(port),
    containerPort,
    address: null,
  })),
  isOfCompose: true,
  isRunning: true,
  routingLabels,
});
const proxy = container('shop/proxy', { 8_080: 80 });
const database = container('shop/db');

it.each([
  ['stays while the rest of its project runs', [database], false, ['shop-proxy:8080 8080']],
  ['goes with the rest of its project', [container('blog/db')], false, []],
  ['is left behind when only this container is removed', [database], true, ['shop-proxy:8080 8080 removed']],
  ['goes when the whole project is removed', [], true, []],
  ['goes when its service gets another name', [container('shop/front', { 8_080: 80 })], true, ['shop-front:8080 8080']],
])('the entrance of a stopped container %s', async (_, running, isRemoved, names) => {
  const run = { exit: { code: 0 }, wasAskedToStop: true, wasKilled: false, isRemoved };
  const engine = { containers: [proxy], listed: [], runOf: () => run };
  const { scan, clock } = openMachineEntrances({ engine });
  await scan();
  engine.containers = running;
  expect(await scan()).toEqual(names);
  clock.monotonicMs += 3_600_000;
  expect(await scan()).toEqual(names.filter((name) => !name.endsWith('removed')));
});

it("a router's bare ports are no entrances once a label names a site", async () => {
  const router = container('edge/traefik', { 80: 80, 443: 443 });
  const engine = { containers: [router], listed: [], runOf: () => undefined };
  const { scan } = openMachineEntrances({ engine, ports: { 80: 'docker', 443: 'docker' } });
  expect(await scan()).toEqual(['edge-traefik:80 80', 'edge-traefik:443 tls:443']);
  engine.containers = [router, container('shop/web', {}, { 'traefik.http.routers.a.rule': 'Host(`shop.example`)' })];
  expect(await scan()).toEqual(['shop.example 80 tls:443']);
});

it('a stopped web server keeps its sites after the expectation of its port has ended, until it is disabled', async () => {
  const properties = { UnitFileState: 'enabled', ActiveState: 'inactive' };
  const expected = new Map([[80, { isStopped: true, unit: 'nginx.service' }]]);
  const systemd = { show: async () => new Map([['nginx.service', properties]]) };
  const files = { '/etc/nginx/nginx.conf': 'http { server { server_name shop.example; } }' };
  const { scan } = openMachineEntrances({ files, systemd, expected });
  await scan();
  expected.clear();
  await scan();
  expect(await scan()).toEqual(['shop.example 80']);
  properties.UnitFileState = 'disabled';
  expect(await scan()).toEqual([]);
});

it('the sites beyond the limit of a machine are listed as not watched', async () => {
  const servers = Array.from({ length: 601 }, (_, index) => `server { server_name s${index}.example; }`);
  const files = { '/etc/nginx/nginx.conf': `http { ${servers.join('\n')} }` };
  const lines = await openMachineEntrances({ files, ports: { 80: 'nginx' } }).scan();
  expect([lines.length, lines.filter((line) => line.endsWith(': limit')).length]).toEqual([601, 101]);
});
