import { expect, it } from 'vitest';
import { entriesForRecord, podEdgesKind, type ServiceUse } from '../../records/kubernetes/pod-edges.ts';
import { readTarget } from '../../platform/kubernetes/service-sets.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { ServiceNames } from './service-names.ts';
import { isFailing } from '../../records/used-ports.ts';

/** The names of each address, with the ports of their SRV records. */
const zone: Record<string, Record<string, readonly number[]>> = {
  '10.96.0.7': { 'pg-rw.db': [] },
  '10.244.1.5': { '10-244-1-5.pg-rw.db': [5_432], '10-244-1-5.pg-r.db': [5_432], '10-244-1-5.metrics.db': [9_187] },
  '192.168.0.11': { '192-168-0-11.kube-proxy.kube-system': [10_249], '192-168-0-11.agents.ops': [] },
  '10.244.1.6': { 'db-0.db.shop': [] },
};

function start(): { names: ServiceNames; time: VirtualTime; dns: { answersPorts: boolean } } {
  const time = new VirtualTime();
  const dns = { answersPorts: true };
  const ports = new Map(Object.values(zone).flatMap((hosts) => Object.entries(hosts)));
  const probes = {
    namesOf: async (address: string) => Object.keys(zone[address] ?? {}).map((host) => `${host}.svc.cluster.local`),
    portsOf: async (host: string) => (dns.answersPorts ? (ports.get(host.replace(/\.svc\..*/, '')) ?? []) : null),
  };
  return { names: new ServiceNames({ clock: time, probes }), time, dns };
}

it.each([
  ['the address of a Service has its name at any port', '10.96.0.7', 1, 'db/pg-rw'],
  ['the port chooses among the Services of a pod', '10.244.1.5', 9_187, 'db/metrics'],
  ['a port that two Services share names both', '10.244.1.5', 5_432, 'db/pg-r or pg-rw'],
  ['a port of no Service names nothing', '10.244.1.5', 8_000, null],
  ['an agent on the machine does not get the name of kube-proxy', '192.168.0.11', 4_317, null],
  ['a headless Service without ports names its pod', '10.244.1.6', 3_306, 'shop/db'],
  ['an address without a name names nothing', '10.244.9.9', 80, null],
])('%s', async (_title, address, port, target) => {
  expect(await start().names.targetAt(address, port, address.startsWith('192.'))).toBe(target);
});

it('servers without names are a blind spot unless the sockets show the addresses of Services', async () => {
  const { names } = start();
  for (const address of ['10.244.9.1', '10.244.9.2', '203.0.113.1']) await names.targetAt(address, 80);
  expect(names.lacksNames).toBe(false);
  await names.targetAt('10.244.9.3', 80);
  expect(names.lacksNames).toBe(true);
  await names.targetAt('10.96.0.7', 80);
  expect(names.lacksNames).toBe(false);
});

it('a target keeps its name while DNS fails, but a client does not', async () => {
  const { names, time, dns } = start();
  expect(await names.aliasAt('10.244.1.5')).toBe('db/metrics');
  dns.answersPorts = false;
  await time.advance(10 * 60_000);
  expect([await names.targetAt('10.244.1.5', 5_432), await names.aliasAt('10.244.1.5')]).toEqual([
    'db/pg-r or pg-rw',
    null,
  ]);
});

it('a target with several Services leads to the pods that they share, and outlasts one of them', () => {
  const podsOf: Record<string, string[]> = { 'db/all': ['db/pg-1', 'db/backup-1'], 'db/pg-rw': ['db/pg-1'] };
  const service = (name: string) => {
    const pods = (podsOf[name] ?? []).map((pod) => ({ pod, machine: 'n1' }));
    return { exists: name in podsOf, endpoints: pods.length, pods, ports: [5_432] };
  };
  expect(readTarget({ service }, 'db/all or deleted or pg-rw')).toMatchObject({
    exists: true,
    pods: [{ pod: 'db/pg-1' }],
  });
  expect(readTarget({ service }, 'db/deleted or gone')?.exists).toBe(false);
});

it('a controller with 300 backends publishes all its failing edges, and displaces no other workload', () => {
  const use = (number: number, state: ServiceUse['state']): ServiceUse => ({
    target: `team-${number}/web`,
    port: 8_080,
    state,
    sinceMs: 1_800_000_000_000,
    isRefused: false,
    awaitsServer: false,
  });
  const published = (failingCount: number) => {
    const uses = Array.from({ length: 300 }, (_, number) => use(number, number < failingCount ? 'failing' : 'working'));
    const workloads = [
      { owner: 'ingress/traefik', ports: [80], uses },
      { owner: 'shop/cart', ports: [80], uses: [use(0, 'working')] },
    ];
    const bytes = podEdgesKind.encode(entriesForRecord(workloads));
    expect(bytes.length).toBeLessThanOrEqual(podEdgesKind.maxBytes);
    return podEdgesKind.decode(bytes) ?? [];
  };
  expect(published(300).flatMap(({ uses }) => uses.filter(isFailing))).toHaveLength(300);
  expect(published(1).flatMap(({ uses }) => uses)).toHaveLength(301);
  expect(published(1)[1]?.owner).toBe('shop/cart');
});
