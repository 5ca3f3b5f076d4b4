/** The overlay behind routers (PROTOCOL 6.16 to 6.19). routers.long.test.ts has the large sizes. */
import { limits } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { BranchNetwork, neighboursOf, peersOf, waysOutOf } from '../simulator/src/branch-network.ts';
import { Run } from '../simulator/src/run.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { planOf } from './plan-of.ts';

function createNetwork(seeds = 2) {
  const run = new Run({ plan: { ...planOf('branches'), metrics: 1 }, seed: 1, nodes: 0, seconds: 0 });
  const network = new BranchNetwork(run, seeds);
  const expectRest = (): void => {
    const { newConnections, falseSuspicions } = network.observe(90);
    const { strayDials, leakedAddresses } = network;
    expect({ newConnections, falseSuspicions, strayDials, leakedAddresses }).toEqual({
      newConnections: 0,
      falseSuspicions: 0,
      strayDials: 0,
      leakedAddresses: 0,
    });
    expect(run.invariants.failures).toEqual([]);
  };
  return { run, network, expectRest };
}

const times = <T>(count: number, create: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => create(i));
const neighbourCounts = (hosts: readonly SimulatedNode[]) => hosts.map((host) => neighboursOf(host).length);
const waysOutCounts = ({ branches }: BranchNetwork) => branches.map((branch) => waysOutOf(branch).size);
const carrier = ({ index }: SimulatedNode) => `203.0.113.9:${20_000 + index}`;

describe('neighbours meet within seconds, and strangers never,', () => {
  it.each([
    ['without labels', () => ({})],
    ['with a label for each shop', (i: number) => ({ zone: `shop-${i}` })],
    ['with one label for all shops', () => ({ zone: 'shops' })],
    ['if they cannot identify their routers', () => ({ hasLanId: false })],
    ['behind the shared address of a carrier', () => ({ outsideAddress: carrier })],
    ['behind a carrier, with one label for all shops', () => ({ outsideAddress: carrier, zone: 'shops' })],
    [
      'behind a carrier, if only their labels tell them apart',
      (i: number) => ({ outsideAddress: carrier, hasLanId: false, zone: `shop-${i}` }),
    ],
    [
      'with unique local IPv6 addresses that the router translates',
      (i: number) => ({
        hasLanId: false,
        insideAddress: ({ index }: SimulatedNode) => `[fd00::${index}]:9740`,
        outsideAddress: ({ index }: SimulatedNode) => `[2001:db8:${i}::${index}]:9740`,
      }),
    ],
  ])('%s', (_, optionsOf) => {
    const { network, expectRest } = createNetwork();
    times(6, (i) => network.addBranch({ hosts: 2, ...optionsOf(i) }));
    network.start(20);
    expect(neighbourCounts(network.hosts)).toEqual(Array(12).fill(1));
    expectRest();
  });
});

it('cloud machines with public addresses of their own meet in their private network, and shops in that range stay apart', () => {
  const { network, expectRest } = createNetwork();
  const insideAddress = ({ index }: SimulatedNode) => `10.0.0.${index}:9740`;
  const cloud = network.addBranch({ hosts: 12, insideAddress, outsideAddress: ({ index }) => `192.0.2.${index}:9740` });
  times(4, () => network.addBranch({ hosts: 1, insideAddress }));
  network.start(20);
  expect(Math.min(...neighbourCounts(cloud))).toBeGreaterThanOrEqual(2);
  network.start(100);
  expectRest();
});

it('hosts with global IPv6 addresses keep their seeds behind a firewall, and nobody keeps dialling them', () => {
  const { run, network, expectRest } = createNetwork();
  for (let i = 0; i < 10; i++) {
    const address = ({ index }: SimulatedNode) => `[2001:db8:${i}::${index}]:9740`;
    network.addBranch({ hosts: 2, hasLanId: false, insideAddress: address, outsideAddress: address });
  }
  network.start(130);
  let dials = 0;
  run.world.watch({ onDial: () => (dials += 1) });
  expectRest();
  expect([dials, waysOutCounts(network)]).toEqual([0, Array(10).fill(2)]);
  expect(neighbourCounts(network.hosts)).toEqual(Array(20).fill(1));
});

it('large offices with global IPv6 addresses keep their ways out, although their hosts have enough peers', () => {
  const { network, expectRest } = createNetwork();
  for (let i = 0; i < 3; i++) {
    const address = ({ index }: SimulatedNode) => `[2001:db8:${i}::${index}]:9740`;
    network.addBranch({
      hosts: 10,
      zone: `office-${i}`,
      hasLanId: false,
      insideAddress: address,
      outsideAddress: address,
    });
  }
  network.start(240);
  expectRest();
  expect(waysOutCounts(network)).toEqual([2, 2, 2]);
  for (const seed of network.seeds) expect(seed.engine?.statistics().dependentPeers).toBeGreaterThanOrEqual(3);
});

it('public hosts whose firewall is opened later stop depending on their seeds, without a restart', () => {
  const { run, network } = createNetwork();
  const address = ({ index }: SimulatedNode) => `192.0.2.${index}:9740`;
  times(12, () => network.addBranch({ hosts: 1, hasLanId: false, insideAddress: address, outsideAddress: address }));
  const dependentCounts = () => network.seeds.map(({ engine }) => engine?.statistics().dependentPeers);
  network.start(120);
  expect(dependentCounts()).toEqual([12, 12]);
  for (const host of network.hosts) run.world.byAddress.set(host.address, host);
  // Two tests of each host fall into this time. A dial by a member that the host has itself dialled proves nothing.
  run.advance((5 * limits.reachabilityTestIntervalMs) / 1_000);
  expect(dependentCounts()).toEqual([0, 0]);
});

it('masqueraded pods that find each other by DNS keep their ways out', () => {
  const { run, network, expectRest } = createNetwork();
  for (let cluster = 0; cluster < 2; cluster++)
    network.addBranch({
      hosts: 10,
      hasLanId: false,
      insideAddress: ({ index }) => `10.244.${index}.7:9740`,
      outsideAddress: ({ index }) => `192.0.2.${index}:${30_000 + index}`,
    });
  run.world.discovery = ({ branch }) => [
    ...(branch?.hosts.keys() ?? []),
    ...network.seeds.map(({ address }) => address),
  ];
  network.start(150);
  expectRest();
  expect(waysOutCounts(network)).toEqual([2, 2]);
});

it('the uplink of a large branch has two connections to each seed, and carries a record once', () => {
  const { network } = createNetwork();
  network.addBranch({ hosts: 20 });
  // Idle nodes publish rarely, so their trees take some minutes to settle.
  network.start(360);
  expect(network.observe(120).crossingsPerRecord).toBeLessThan(1.1);
  expect(network.seeds.map((seed) => peersOf(seed).filter(({ branch }) => branch !== null).length)).toEqual([2, 2]);
});

it('the seeds get equal shares, also a seed that is added later', () => {
  const { run, network, expectRest } = createNetwork(3);
  times(24, () => network.addBranch({ hosts: 1 }));
  network.start(40);
  network.seeds.push(network.addPublic());
  network.start(5);
  for (const node of run.world.nodes) run.world.give(node, { type: 'seeds-replaced' });
  run.advance(90);
  expectRest();
  expect(waysOutCounts(network)).toEqual(Array(24).fill(2));
  for (const seed of network.seeds) expect(seed.engine?.statistics().dependentPeers).toBeGreaterThanOrEqual(7);
});

it('a public node that is no seed serves as the second way out', () => {
  const { network, expectRest } = createNetwork(1);
  times(5, () => network.addBranch({ hosts: 3 }));
  network.start(30);
  const other = network.addPublic();
  network.start(90);
  expectRest();
  expect(peersOf(other).filter(({ branch }) => branch !== null).length).toBeGreaterThanOrEqual(4);
});

it('no healthy host is called failed while the seeds restart one after the other', () => {
  const { run, network } = createNetwork();
  times(6, () => network.addBranch({ hosts: 3 }));
  network.start(60);
  run.measure();
  for (const seed of network.seeds) {
    run.world.leave(seed, false);
    run.advance(2);
    run.world.start(seed);
    run.advance(15);
  }
  run.advance(90);
  expect([run.detectorStatistics.falseDeaths, waysOutCounts(network)]).toEqual([0, Array(6).fill(2)]);
});

it('no healthy host is called failed when a seed crashes, or all hosts that hold the ways out of its branch', () => {
  const { run, network } = createNetwork();
  times(5, () => network.addBranch({ hosts: 3 }));
  network.start(90);
  run.measure();
  const leansOnNeighbours = (host: SimulatedNode) => peersOf(host).length === neighboursOf(host).length;
  const survivors = network.hosts.filter(leansOnNeighbours);
  expect(survivors).not.toEqual([]);
  for (const survivor of survivors) {
    for (const host of neighboursOf(survivor)) run.world.crash(host);
    run.advance(20);
  }
  run.world.crash(network.seeds[0]!);
  run.advance(30);
  expect(run.detectorStatistics.falseDeaths).toBe(0);
});

it('the only host that may leave its LAN keeps its ways out, whatever its id', () => {
  const { run, network, expectRest } = createNetwork();
  const hosts = network.addBranch({ hosts: 6 });
  const relay = hosts.reduce((a, b) => (a.key.id > b.key.id ? a : b));
  const outside = run.world.discovery;
  run.world.discovery = (node) => (hosts.includes(node) && node !== relay ? [relay.address] : outside(node));
  const mayLeave = (node: SimulatedNode) => node.branch === null || node === relay;
  run.world.transport.reaches = (a, b) => a.branch === b.branch || (mayLeave(a) && mayLeave(b));
  network.start(60);
  expectRest();
  expect(network.seeds.map(({ engine }) => engine?.statistics().dependentPeers)).toEqual([1, 1]);
});
