import { expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { MadeUpNamespace, type Outcome } from './namespaces.fixture.ts';
import { NamespaceOwners, type NamespaceSource, type SavedOwner } from './namespaces.ts';

const minute = 60_000;
const names: Record<string, string> = { '10.96.0.1': 'cart', '10.96.0.2': 'pay' };

function start(owners = 1, saved: SavedOwner[] = [], source: Partial<NamespaceSource> = {}) {
  const host = new MemoryHost();
  const { time } = host;
  const pods = new Map<string, MadeUpNamespace>();
  for (let i = 0; i < owners; i++) {
    const pod = new MadeUpNamespace(() => time.monotonicMs);
    pod.ports = [8_080];
    pod.calls.set('10.96.0.1:8080', 'pooled').set('10.96.0.2:8080', 'short').set('203.0.113.9:443', 'pooled');
    pods.set(String(100 + i), pod);
  }
  host.stat = (path) => ({ ino: Number(path.split('/')[2]) || 2, size: 0, mtimeMs: 0 });
  host.read = (path) => {
    const [, , pid = '', , file] = path.split('/');
    if (file === 'fib_trie') return `  |-- 10.42.0.${pid}\n     /32 host LOCAL\n`;
    return (file === 'snmp' ? pods.get(pid)?.snmp() : file === 'tcp' ? pods.get(pid)?.tcp() : '') ?? '';
  };
  const learner = new NamespaceOwners(
    { machine: host.open(), clock: time, scheduler: time.scheduler, random: () => 0.5 },
    {
      namespaces: () => [...pods.keys()].map((pid) => ({ owner: `app-${pid}`, pid })),
      targetOf: (address) => names[address] ?? null,
      ...source,
    },
    saved,
    () => undefined,
  );
  const call = (server: string, outcome: Outcome) => {
    pods.get('100')?.update();
    pods.get('100')?.calls.set(server, outcome);
  };
  const states = () => learner.edges()[0]?.uses.map(({ target, port, state }) => `${target}:${port} ${state}`);
  return { host, time, pods, learner, call, states };
}

it('a client earns the edge to a server that closes every connection first', async () => {
  const { time, pods, states } = start(2, [], {
    nameAt: (address) => (address === '172.18.0.2' ? 'app-100' : undefined),
  });
  pods.get('100')?.calls.clear();
  Object.assign(pods.get('101') ?? {}, { ports: [9_000], shortClients: ['172.18.0.2'] });
  await time.advance(3.5 * minute);
  expect(states()).toEqual(['app-101:9000 working']);
});

it('a server reports the short calls that it closes first under the names of both Services', async () => {
  const services: Record<string, string> = { '10.42.0.100': 'php', '10.42.1.7': 'proxy' };
  const { time, pods, learner } = start(1, [], { nameAt: (address) => services[address] });
  Object.assign(pods.get('100') ?? {}, { shortClients: ['10.42.1.7', '10.42.0.1'] });
  await time.advance(minute);
  expect(learner.edges()[0]?.shortCalls).toEqual([{ client: 'proxy', target: 'php', port: 8_080 }]);
});

it("a client earns an edge from another machine's report, and does not blame it for another server's refusals", async () => {
  const { time, pods, call, states } = start(1, [], {
    nameAt: () => 'proxy',
    otherCalls: () => [{ client: 'proxy', target: 'php', port: 9_000 }],
  });
  pods.get('100')?.calls.clear();
  await time.advance(5 * minute);
  expect(states()).toEqual(['php:9000 working']);
  call('203.0.113.9:443', 'refused');
  await time.advance(2 * minute);
  expect(states()).toEqual(['php:9000 working']);
});

it("a connection to a namespace's own address is no edge", async () => {
  const { time, call, states } = start(1, [], {
    targetOf: (address) => (address.startsWith('10.42.') ? address : null),
  });
  call('10.42.0.100:9000', 'pooled');
  call('10.42.0.101:9000', 'pooled');
  await time.advance(3 * minute);
  expect(states()).toEqual(['10.42.0.101:9000 working']);
});

it('a client of 300 servers loses no failing edge', async () => {
  const { time, call, states } = start(1, [], { targetOf: (address) => address });
  for (let i = 0; i < 300; i++) call(`10.97.${i >> 8}.${i & 255}:80`, 'pooled');
  await time.advance(3 * minute);
  call('10.97.1.43:80', 'dropped');
  await time.advance(2 * minute);
  expect(states()).toContain('10.97.1.43:80 failing');
});

it('an owner earns its edges by name within three minutes, and keeps them after its namespace has gone', async () => {
  const { time, pods, learner, states } = start();
  await time.advance(minute);
  expect(learner.edges()).toEqual([{ owner: 'app-100', ports: [8_080], uses: [] }]);
  await time.advance(1.5 * minute);
  expect(states()).toEqual(['cart:8080 working', 'pay:8080 working']);
  expect(start(1, learner.save()).states()).toEqual(states());
  pods.clear();
  await time.advance(5 * minute);
  expect(states()).toEqual(['cart:8080 idle', 'pay:8080 idle']);
  await time.advance(6 * minute);
  expect(learner.edges()).toEqual([]);
});

it.each(['refused', 'dropped'] as const)(
  'an edge fails within two minutes if its attempts are %s, also where scans are rare',
  async (outcome) => {
    const { time, call, states } = start(110);
    await time.advance(15 * minute);
    call('10.96.0.2:8080', outcome);
    await time.advance(2 * minute);
    expect(states()).toEqual(['cart:8080 working', 'pay:8080 failing']);
    call('10.96.0.2:8080', 'short');
    await time.advance(1.5 * minute);
    expect(states()).toEqual(['cart:8080 working', 'pay:8080 working']);
  },
);

it.each([
  [20, 4],
  [110, 2],
])('a calm machine with %i owners reads about %i tables a minute', async (owners, tables) => {
  const { time, pods } = start(owners);
  const reads = () => [...pods.values()].reduce((sum, { tableReads }) => sum + tableReads, 0);
  await time.advance(10 * minute);
  const learned = reads();
  await time.advance(56 * minute);
  expect((reads() - learned) / 56).toBeCloseTo(tables, 0);
});

it('a new owner inherits its edges, and fails on a wrong port of a server that it knows', async () => {
  const { time, pods, call, states } = start(1, [], { inheritedBy: () => [{ target: 'pay', port: 8_080 }] });
  pods.get('100')?.calls.clear();
  call('10.96.0.2:8081', 'dropped');
  await time.advance(1.5 * minute);
  expect(states()).toContain('pay:8081 failing');
});

it("a process in the machine's own namespace is not scanned", async () => {
  const { host, time, learner } = start();
  host.stat = () => ({ ino: 1, size: 0, mtimeMs: 0 });
  await time.advance(3 * minute);
  expect(learner.edges()).toEqual([]);
});
