/** A network that nobody looks at (PROTOCOL 8.15, 8.16), in virtual time. */
import { kinds, limits, type MemberState } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { faultFreeLinks } from '../simulator/src/link-faults.js';
import type { SimulatedNode } from '../simulator/src/simulated-node.js';
import { World } from '../simulator/src/world.js';
import { repetitions } from '../support/repetitions.js';

function quietNetwork(size: number, { seed = 1, loss = 0, explicit = 0 } = {}) {
  const options = { seed, sampleIntervalMs: 1_000, metrics: 4, tickMs: 1, isQuietEnabled: true };
  const world = new World({ ...options, connections: { type: 'logarithmic' } });
  const nodes = Array.from({ length: size }, () => world.add());
  world.discovery = () => nodes.slice(0, 3).map(({ address }) => address);
  const changes: { atMs: number; node: SimulatedNode; origin: string; state: MemberState }[] = [];
  let samples: { atMs: number; node: SimulatedNode; origin: string }[] = [];
  world.watch({
    onEvent: (node, event) => {
      if (event.type === 'member-changed') changes.push({ atMs: world.nowMs, node, ...event });
      if (event.type === 'bundle-merged' && event.kinds.includes(kinds.sample))
        samples.push({ atMs: world.nowMs, node, origin: event.origin });
    },
  });
  const act = (action: () => void) => world.schedule(world.nowMs, action);
  const run = (milliseconds: number) => {
    samples = [];
    world.run(world.nowMs + milliseconds);
    return samples;
  };
  for (const node of nodes)
    act(() => {
      Object.assign(
        world.options,
        node.index < explicit ? { isQuietEnabled: false, sampleIntervalMs: 60_000 } : options,
      );
      world.start(node);
    });
  run(150_000 + 1_000 * seed);
  world.transport.faults = { ...faultFreeLinks, loss };
  changes.length = 0;
  return { world, nodes, changes, act, run, quietCount: () => nodes.filter((one) => one.engine?.isQuiet()).length };
}

describe('A quiet network', () => {
  it.each([2, 10])('of %i nodes publishes every 15 s, and suspects nobody although packets are lost', (size) => {
    const { nodes, changes, run } = quietNetwork(size, { loss: 0.05 });
    const own = run(1_500_000).filter(({ node, origin }) => node === nodes[0] && origin === node.key.id);
    expect(own.length).toBeGreaterThan(95);
    expect(own.length).toBeLessThan(105);
    expect(changes).toEqual([]);
  });

  it('delivers a new sample of every node within 2 s of a read, and is quiet again after the last one', () => {
    const { world, nodes, act, run, quietCount } = quietNetwork(20);
    const reader = nodes[7]!;
    act(() => world.give(reader, { type: 'network-watched' }));
    expect(new Set(run(2_000).flatMap(({ node, origin }) => (node === reader ? origin : []))).size).toBe(20);
    for (let i = 0; i < repetitions(10); i++) {
      act(() => world.give(reader, { type: 'network-watched' }));
      run(20_000);
      expect(quietCount()).toBe(0);
    }
    run(1.5 * limits.watchMs);
    expect(quietCount()).toBe(20);
  });

  it('wakes for a new condition, but not for a new text or a scrape of one node', () => {
    const { world, nodes, act, run, quietCount } = quietNetwork(10);
    const node = nodes[4]!;
    const record = { kind: kinds.conditions, payload: Uint8Array.of(0) };
    act(() => world.give(node, { type: 'records-submitted', records: [record] }));
    run(20_000);
    const scrape = () => {
      act(() => world.give(node, { type: 'sample-wanted' }));
      return run(100).filter((one) => one.node === node && one.origin === node.key.id).length;
    };
    scrape();
    run(2_000);
    expect([scrape(), scrape()]).toEqual([1, 0]);
    expect(quietCount()).toBe(10);
    act(() => world.give(node, { type: 'records-submitted', records: [{ ...record, isUrgent: true }] }));
    run(1_000);
    expect(quietCount()).toBe(0);
  });

  it.each([
    [2, 1],
    [3, 1],
    [10, 1],
    [10, 7],
    [20, 1],
    [20, 14],
  ])('of %i nodes knows within 12 s that %i have died', (size, deaths) => {
    for (let seed = 1; seed <= repetitions(3); seed++) {
      const { world, nodes, changes, act, run, quietCount } = quietNetwork(size, { seed });
      expect(quietCount()).toBe(size);
      const [living, dead] = [nodes.slice(0, size - deaths), nodes.slice(size - deaths)];
      act(() => dead.forEach((node) => world.crash(node)));
      run(12_000);
      // A node without peers considers nobody failed.
      const [known] = living.length === 1 ? ['suspect'] : ['failed'];
      const connected = living.length === 1 ? living : living.filter(({ links }) => links.size > 0);
      const stateAt = (node: SimulatedNode, { key }: SimulatedNode) =>
        changes.filter((change) => change.node === node && change.origin === key.id).at(-1)?.state ?? 'alive';
      expect(new Set(connected.flatMap((node) => dead.map((one) => stateAt(node, one))))).toEqual(new Set([known]));
      if (deaths === 1) expect(changes.filter(({ origin }) => origin !== dead[0]!.key.id)).toEqual([]);
    }
  });

  it('is woken by a node that lost all its peers for a moment, although none of them noticed', () => {
    const { world, nodes, changes, act, run } = quietNetwork(20);
    const node = nodes[9]!;
    const { reaches } = world.transport;
    act(() => {
      for (const connection of [...node.links.keys()]) {
        world.give(node, { type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
        world.transport.close(node, connection, 'closed');
      }
    });
    run(1);
    world.transport.reaches = (from, to) => from !== node && to !== node;
    run(500);
    world.transport.reaches = reaches;
    run(60_000);
    expect(changes.filter(({ state }) => state === 'failed')).toEqual([]);
  });

  it('does not call a node with a long interval of its own', () => {
    const { world, nodes, changes, act, run, quietCount } = quietNetwork(10, { explicit: 2 });
    expect(quietCount()).toBe(8);
    act(() => world.crash(nodes[9]!));
    run(60_000);
    expect(new Set(changes.map(({ origin }) => origin))).toEqual(new Set([nodes[9]!.key.id]));
  });
});
