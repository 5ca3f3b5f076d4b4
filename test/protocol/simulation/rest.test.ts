/** A large network that nobody reads (PROTOCOL 8.20). Lower limits give 24 nodes the intervals of 1,000 nodes. */
import { kinds, limits, type MemberState } from '@starling/gossip';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { repetitions } from '../../support/repetitions.ts';
import { faultFreeLinks } from '../simulator/src/link-faults.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { World } from '../simulator/src/world.ts';

const size = 24;
const realLimits = { ...limits };
beforeAll(() => void Object.assign(limits, { maxIdleMembers: 5, maxSamplesPerSecond: size / 10 }));
afterAll(() => void Object.assign(limits, realLimits));

function restingNetwork(seed = 1) {
  const options = { seed, sampleIntervalMs: 1_000, metrics: 4, tickMs: 1, isIdleEnabled: true };
  const world = new World({ ...options, connections: { type: 'logarithmic' } });
  const nodes = Array.from({ length: size }, () => world.add());
  world.discovery = () => nodes.slice(0, 3).map(({ address }) => address);
  const changes: { node: SimulatedNode; origin: string; state: MemberState }[] = [];
  const sampled: string[] = [];
  world.watch({
    onEvent: (node, event) => {
      if (event.type === 'member-changed') changes.push({ node, ...event });
      if (node === nodes[0] && event.type === 'bundle-merged' && event.kinds.includes(kinds.sample))
        sampled.push(event.origin);
    },
  });
  const act = (action: () => void) => world.schedule(world.nowMs, action);
  /** Returns the origin of each sample that the first node has merged in this time. */
  const run = (milliseconds: number) => {
    world.run(world.nowMs + milliseconds);
    return sampled.splice(0);
  };
  for (const node of nodes) act(() => world.start(node));
  run(90_000 + 7_000 * seed);
  changes.length = 0;
  return { world, nodes, changes, act, run };
}

describe('A resting network', () => {
  it('publishes once a minute despite lost packets, and every 10 s for a reader or for Prometheus', () => {
    const { world, nodes, changes, act, run } = restingNetwork();
    world.transport.faults = { ...faultFreeLinks, loss: 0.02 };
    expect(run(180_000).length / size).toBeCloseTo(3, 0);
    expect(changes).toEqual([]);
    world.transport.faults = faultFreeLinks;

    act(() => world.give(nodes[0]!, { type: 'network-watched' }));
    expect([new Set(run(12_000)).size, new Set(run(12_000)).size]).toEqual([size, size]);
    run(limits.awakeMs);
    expect(run(60_000).length / size).toBeCloseTo(1, 0);

    act(() => world.give(nodes[0]!, { type: 'network-scraped' }));
    run(12_000);
    expect(run(60_000).length / size).toBeCloseTo(6, 0);
  });

  it('follows a scrape every 30 s, gives a reader every turn, and knows a death within 12 s', () => {
    const { world, nodes, changes, act, run } = restingNetwork();
    act(() => world.give(nodes[0]!, { type: 'network-scraped', intervalMs: 30_000 }));
    run(42_000);
    expect(run(120_000).length / size).toBeCloseTo(4, 0);

    act(() => world.give(nodes[0]!, { type: 'network-watched' }));
    expect([new Set(run(12_000)).size, new Set(run(12_000)).size]).toEqual([size, size]);
    run(limits.awakeMs + 12_000);
    expect(changes).toEqual([]);

    act(() => world.crash(nodes.at(-1)!));
    run(12_000);
    expect(changes.filter(({ state }) => state === 'failed')).toHaveLength(size - 1);
  });

  it('fails no member that stalls for three seconds during a roll call', () => {
    const { world, nodes, changes, act, run } = restingNetwork();
    const [dead, ...survivors] = nodes.toReversed() as [SimulatedNode, ...SimulatedNode[]];
    act(() => world.crash(dead));
    for (const [i, node] of survivors.entries())
      world.schedule(world.nowMs + 1_000 * i, () => world.pause(node, 3_000));
    run(60_000);
    const failed = changes.filter(({ state }) => state === 'failed').map(({ origin }) => origin);
    expect(failed).toEqual(survivors.map(() => dead.key.id));
  });

  it.each([
    ['one node', 12_000, (nodes: SimulatedNode[]) => nodes.slice(-1)],
    ['a node and all its peers', 22_000, (nodes: SimulatedNode[]) => withPeers(nodes.at(-1)!)],
  ])('knows of the death of %s within %i ms, as an awake network does', (_, limitMs, choose) => {
    for (let seed = 1; seed <= repetitions(1); seed++) {
      const { world, nodes, changes, act, run } = restingNetwork(seed);
      const dead = choose(nodes);
      world.transport.faults = { ...faultFreeLinks, loss: 0.05 };
      act(() => dead.forEach((node) => world.crash(node)));
      const failures = () => changes.filter(({ state }) => state === 'failed').map(({ origin }) => origin);
      run(limitMs);
      expect(failures()).toHaveLength(dead.length * (size - dead.length));
      run(20_000);
      expect(new Set(failures())).toEqual(new Set(dead.map(({ key }) => key.id)));
    }
  });
});

function withPeers(node: SimulatedNode): SimulatedNode[] {
  return [...new Set([...node.links.values()].flatMap(({ ends }) => ends))];
}
