/** A network that nobody looks at (PROTOCOL 8.15 to 8.18), in virtual time. */
import { kinds, limits, type MemberState } from '@starling/gossip';
import { roleKinds } from '../simulator/src/bundles.ts';
import { describe, expect, it } from 'vitest';
import { faultFreeLinks } from '../simulator/src/link-faults.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { World } from '../simulator/src/world.ts';
import { isThorough, repetitions } from '../../support/repetitions.ts';

function idleNetwork(size: number, { seed = 1, loss = 0, explicit = 0 } = {}) {
  const options = { seed, sampleIntervalMs: 1_000, metrics: 4, tickMs: 1, isIdleEnabled: true, hasSteadyValues: true };
  const world = new World({ ...options, connections: { type: 'logarithmic' } });
  const nodes = Array.from({ length: size }, () => world.add());
  world.discovery = () => nodes.slice(0, 3).map(({ address }) => address);
  const changes: { atMs: number; node: SimulatedNode; origin: string; state: MemberState }[] = [];
  let samples: { atMs: number; node: SimulatedNode; origin: string; path: string; ageMs: number }[] = [];
  const reviews = new Set<SimulatedNode>();
  world.watch({
    onEvent: (node, event) => {
      if (event.type === 'member-changed') changes.push({ atMs: world.nowMs, node, ...event });
      if (event.type === 'bundle-merged' && event.kinds.includes(kinds.sample))
        samples.push({ atMs: world.nowMs, node, ...event });
      if (event.type === 'views-compared') reviews.add(node);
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
        node.index < explicit ? { isIdleEnabled: false, sampleIntervalMs: 60_000 } : options,
      );
      world.start(node);
    });
  run(90_000 + 1_000 * seed);
  world.transport.faults = { ...faultFreeLinks, loss };
  changes.length = 0;
  const read = (node: SimulatedNode) => act(() => world.give(node, { type: 'network-watched' }));
  const idleCount = () => nodes.filter((one) => one.engine?.isIdle()).length;
  return { world, nodes, changes, reviews, act, run, read, idleCount };
}

describe('An idle network', () => {
  it.each([2, 10])('of %i nodes publishes once a minute, and suspects nobody although packets are lost', (size) => {
    const { nodes, changes, run } = idleNetwork(size, { loss: 0.05 });
    const own = run(1_500_000).filter(({ node, origin }) => node === nodes[0] && origin === node.key.id);
    expect(own.length).toBeGreaterThan(23);
    expect(own.length).toBeLessThan(28);
    expect(changes).toEqual([]);
  });

  it('publishes each measurement while its values move', () => {
    const { world, nodes, run } = idleNetwork(5);
    Object.assign(world.options, { hasSteadyValues: false });
    const own = run(300_000).filter(({ node, origin }) => node === nodes[0] && origin === node.key.id);
    expect(own.length).toBeGreaterThan(18);
  });

  it('publishes each measurement while Prometheus scrapes the network from one node, and for ten minutes after', () => {
    const { world, nodes, act, run } = idleNetwork(5);
    const count = (milliseconds: number) =>
      run(milliseconds).filter(({ node, origin }) => node === nodes[0] && origin === nodes[4]!.key.id).length;
    act(() => world.give(nodes[0]!, { type: 'network-scraped' }));
    expect(count(limits.scrapeMemoryMs)).toBeGreaterThan(37);
    run(60_000);
    expect(count(300_000)).toBeLessThan(7);
  });

  it.each([
    [[30_000], 10],
    [[60_000], 5],
    [[60_000, 28_500], 10],
    [[30_000, 15_000], 20],
  ])('follows scrapes at intervals of %j ms with %i samples in five minutes', (intervals, samples) => {
    const { world, nodes, changes, act, run } = idleNetwork(5);
    for (const [i, intervalMs] of intervals.entries())
      act(() => world.give(nodes[i]!, { type: 'network-scraped', intervalMs }));
    run(60_000);
    const merged = run(300_000).filter(({ node, origin }) => node === nodes[0] && origin === nodes[4]!.key.id);
    // The periodic republishing of all records may add one sample.
    expect([samples, samples + 1]).toContain(merged.length);
    expect(changes).toEqual([]);
  });

  it.each([
    [false, 17_000],
    [true, 72_000],
  ])('spreads a record whose routine flag is %s within %i ms', (isRoutine, limitMs) => {
    const { world, nodes, act, run } = idleNetwork(3);
    const [node, other] = nodes as [SimulatedNode, SimulatedNode];
    while (!run(1_000).some(({ origin }) => origin === node.key.id));
    const record = { kind: kinds.firstReport, payload: Uint8Array.of(1), isRoutine };
    act(() => world.give(node, { type: 'records-submitted', records: [record] }));
    const hasRecord = () => other.engine!.bundlesOf(node.key.id).some(({ bundle }) => bundle.has(record.kind));
    run(17_000);
    expect(hasRecord()).toBe(!isRoutine);
    run(limitMs - 17_000);
    expect(hasRecord()).toBe(true);
  });

  it.each([2, 24, ...(isThorough ? [100] : [])])(
    'of %i nodes gives a reader values at most 2 s old, which nobody else verifies',
    (size) => {
      const { nodes, run, read, idleCount } = idleNetwork(size);
      const reader = nodes[1]!;
      const samples = [];
      for (let i = 0; i < 15; i++) {
        read(reader);
        samples.push(...run(2_000));
      }
      const startMs = samples[0]!.atMs;
      for (const { key } of nodes) {
        const own = samples.filter(({ node, origin }) => node === reader && origin === key.id);
        const createdMs = [startMs, ...own.map(({ atMs, ageMs }) => atMs - ageMs)];
        const agesMs = [...own.map(({ atMs }) => atMs), startMs + 29_000].map((atMs, i) => atMs - createdMs[i]!);
        expect(Math.max(...agesMs)).toBeLessThanOrEqual(2_000);
      }
      const ofOthers = samples.filter(({ node, origin }) => node !== reader && origin !== node.key.id);
      expect(ofOthers.length / (size - 1) ** 2).toBeLessThanOrEqual(3);
      expect(idleCount()).toBe(size);
    },
  );

  it('sends live samples for a few seconds after a single read, and for half a minute after many', () => {
    const { nodes, run, read } = idleNetwork(10);
    const liveCount = (milliseconds: number) => run(milliseconds).filter(({ path }) => path === 'live').length;
    read(nodes[7]!);
    expect([liveCount(limits.minLeaseMs) > 0, liveCount(60_000)]).toEqual([true, 0]);
    for (let i = 0; i < 10; i++) {
      read(nodes[7]!);
      run(10_000);
    }
    expect([liveCount(2_000) > 0, liveCount(limits.maxLeaseMs) > 0, liveCount(60_000)]).toEqual([true, true, 0]);
  });

  it('keeps the values of a reader fresh when the peers of the reader die', () => {
    const { world, nodes, act, run, read } = idleNetwork(24);
    const reader = nodes[20]!;
    const readFor = (seconds: number) => Array.from({ length: seconds / 2 }, () => (read(reader), run(2_000)));
    readFor(10);
    const dead = nodes.filter(({ key }) => reader.engine!.bundlesOf(key.id)[0]?.hops === 1).slice(0, 2);
    act(() => dead.forEach((node) => world.crash(node)));
    const heard = readFor(14)
      .at(-1)!
      .filter(({ node }) => node === reader);
    expect([dead.length, new Set(heard.map(({ origin }) => origin)).size]).toEqual([2, 22]);
  });

  it.each([5, 24])('of %i nodes delays no values of a reader by three intervals while pods are replaced', (size) => {
    for (let seed = 1; seed <= repetitions(8); seed++) {
      const { world, nodes, act, run, read } = idleNetwork(size, { seed });
      const reader = nodes[0]!;
      const arrivedAtMs = new Map<string, number>();
      const readFor = (seconds: number) => {
        for (let i = 0; i < seconds; i++) {
          read(reader);
          for (const { node, origin, atMs } of run(1_000)) if (node === reader) arrivedAtMs.set(origin, atMs);
          expect(world.nowMs - Math.min(...arrivedAtMs.values())).toBeLessThan(3 * limits.liveIntervalMs);
        }
      };
      for (const node of nodes.slice(1, 5)) {
        readFor(12);
        act(() => world.leave(node));
        run(100);
        arrivedAtMs.delete(node.key.id);
        readFor(3);
        act(() => world.start(world.add()));
      }
      readFor(15);
      expect(arrivedAtMs.size).toBe(size);
    }
  });

  it('wakes while more nodes are read than live samples can serve', () => {
    const { nodes, run, read, idleCount } = idleNetwork(10);
    for (const reader of nodes.slice(0, limits.maxReaders + 1)) read(reader);
    run(1_000);
    expect(idleCount()).toBe(0);
    run(limits.minLeaseMs + 1_000);
    expect(idleCount()).toBe(10);
  });

  it('spreads a new condition at once, after which only its own node measures often', () => {
    const { world, nodes, act, run, reviews } = idleNetwork(10);
    const node = nodes[4]!;
    const record = { kind: roleKinds.faults, payload: Uint8Array.of(0), isUrgent: true };
    reviews.clear();
    act(() => world.give(node, { type: 'records-submitted', records: [record] }));
    run(1_000);
    const hasCondition = ({ engine }: SimulatedNode) =>
      engine!.bundlesOf(node.key.id).some(({ bundle }) => bundle.has(roleKinds.faults));
    expect([nodes.filter(hasCondition).length, reviews.size]).toEqual([10, 10]);
    const samples = run(59_000);
    const count = (at: SimulatedNode, of: SimulatedNode) =>
      samples.filter((one) => one.node === at && one.origin === of.key.id).length;
    expect(count(node, node)).toBeGreaterThan(35);
    expect(Math.max(...nodes.map((origin) => count(nodes[0]!, origin)))).toBeLessThanOrEqual(5);
  });

  it('answers the roll call after a death with one sample of each node', () => {
    const { world, nodes, act, run } = idleNetwork(24);
    act(() => world.crash(nodes[23]!));
    const own = run(60_000).filter(({ node, origin }) => origin === node.key.id);
    expect(own.length / 23).toBeLessThanOrEqual(5);
  });

  it('gives a restarted node a sample of every member at once, and wakes none of them for long', () => {
    const { world, nodes, act, run } = idleNetwork(24);
    const node = nodes[23]!;
    act(() => world.crash(node));
    run(100);
    act(() => world.start(node));
    const stored = run(2_000);
    expect(new Set(stored.filter((one) => one.node === node).map(({ origin }) => origin)).size).toBe(24);
    // New samples answer the roll call that follows when the former peers give up their old connections.
    const first = [...stored, ...run(6_000)];
    const fresh = first.filter((one) => one.node === node && one.ageMs < 3_000);
    expect(new Set(fresh.map(({ origin }) => origin)).size).toBe(24);
    const own = [...first, ...run(52_000)].filter((one) => one.node !== node && one.origin === one.node.key.id);
    expect(own.length / 23).toBeLessThanOrEqual(9);
  });

  it('lets no node fail that answers late or not at all to the first call, because packets are lost', () => {
    for (let seed = 1; seed <= repetitions(8); seed++) {
      const { world, nodes, changes, act, run } = idleNetwork(20, { seed, loss: 0.1 });
      act(() => world.crash(nodes[19]!));
      run(40_000);
      const failed = changes.filter(({ state }) => state === 'failed');
      expect(new Set(failed.map(({ origin }) => origin))).toEqual(new Set([nodes[19]!.key.id]));
    }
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
      const { world, nodes, changes, act, run, idleCount } = idleNetwork(size, { seed });
      expect(idleCount()).toBe(size);
      const [living, dead] = [nodes.slice(0, size - deaths), nodes.slice(size - deaths)];
      act(() => dead.forEach((node) => world.crash(node)));
      run(12_000);
      // A node without peers considers nobody failed.
      const [known] = living.length === 1 ? ['suspect'] : ['failed'];
      const connected = living.length === 1 ? living : living.filter(({ links }) => links.size > 0);
      const stateAt = (node: SimulatedNode, { key }: SimulatedNode) =>
        changes.filter((change) => change.node === node && change.origin === key.id).at(-1)?.state ?? 'alive';
      expect(new Set(connected.flatMap((node) => dead.map((one) => stateAt(node, one))))).toEqual(new Set([known]));
      if (deaths > 1) continue;
      // In about one seed of ten, a living node is suspect for a moment after the death.
      const ofLiving = changes.filter(({ origin }) => origin !== dead[0]!.key.id);
      expect(ofLiving.filter(({ state }) => state === 'failed')).toEqual([]);
      expect((ofLiving.at(-1)?.atMs ?? 0) - (ofLiving[0]?.atMs ?? 0)).toBeLessThan(1_000);
      expect(new Set(living.flatMap((node) => living.map((other) => stateAt(node, other))))).toEqual(
        new Set(['alive']),
      );
    }
  });

  it('answers a node that lost all its peers for a moment, although none of them noticed', () => {
    const { world, nodes, changes, act, run } = idleNetwork(20);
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
    const { world, nodes, changes, act, run, idleCount } = idleNetwork(10, { explicit: 2 });
    expect(idleCount()).toBe(8);
    act(() => world.crash(nodes[9]!));
    run(60_000);
    expect(new Set(changes.map(({ origin }) => origin))).toEqual(new Set([nodes[9]!.key.id]));
  });
});
