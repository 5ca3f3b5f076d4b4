/** The broadcast trees (spec/PROTOCOL.md 7.5): every record reaches every node, and the application once, over any connected network. */
import * as fc from 'fast-check';
import type { EngineEvent } from '@starling/gossip';
import { decodeMessage } from '@starling/gossip/format';
import { describe, expect, it } from 'vitest';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { CoreNetwork } from '../../support/core-network.ts';
import { repetitions } from '../../support/repetitions.ts';

interface Topology {
  readonly seed: number;
  readonly size: number;
  /** For each node but the first: the earlier node that it is linked to. */
  readonly trunk: readonly number[];
  readonly extra: readonly (readonly [number, number])[];
}

const topology: fc.Arbitrary<Topology> = fc.integer({ min: 2, max: 6 }).chain((size) =>
  fc.record({
    seed: fc.nat(1_000),
    size: fc.constant(size),
    trunk: fc.array(fc.nat(100), { minLength: size - 1, maxLength: size - 1 }),
    extra: fc.array(fc.tuple(fc.nat(size - 1), fc.nat(size - 1)), { maxLength: 6 }),
  }),
);

/** Latencies vary, so that messages arrive in any order. */
function build({ seed, size, trunk, extra }: Topology, loss = 0): CoreNetwork {
  const network = new CoreNetwork({ seed }, { minLatencyMs: 1, tailLatencyMs: 2, loss });
  const nodes = Array.from({ length: size }, () => network.start());
  const link = (a: number, b: number) => network.connectLine([nodes[a], nodes[b]] as SimulatedNode[]);
  trunk.forEach((to, i) => link(i + 1, to % (i + 1)));
  for (const [a, b] of extra) if (a !== b) link(a, b);
  network.run(1_000);
  return network;
}

/** Every node linked to every other. */
function mesh(size: number, seed: number): Topology {
  const all = Array.from({ length: size }, (_, i) => i);
  return {
    seed,
    size,
    trunk: all.slice(1).map(() => 0),
    extra: all.flatMap((a) => all.filter((b) => b > a).map((b) => [a, b] as const)),
  };
}

function eventsOf<T extends EngineEvent['type']>(network: CoreNetwork, node: SimulatedNode, type: T) {
  return network.historyOf(node).filter((event): event is Extract<EngineEvent, { type: T }> => event.type === type);
}

/** Every node publishes once a second. */
function publishRounds(network: CoreNetwork, rounds: number): void {
  for (let round = 0; round < rounds; round++) {
    for (const node of network.world.nodes) network.publish(node, round);
    network.run(1_000);
  }
}

function expectEverythingOnce(network: CoreNetwork, last: number): void {
  const { nodes } = network.world;
  for (const node of nodes) {
    const merged = eventsOf(network, node, 'bundle-merged').map(({ bundle }) => bundle);
    expect(new Set(merged.map(({ origin, sequence }) => `${origin} ${sequence}`)).size).toBe(merged.length);
    const newest = nodes.map(({ key }) =>
      Math.max(...merged.filter(({ origin }) => origin === key.id).map(({ sequence }) => sequence)),
    );
    expect(newest).toEqual(nodes.map(() => last));
  }
}

describe('a record', () => {
  it('reaches every node in any order of messages, and the application once', async () => {
    await fc.assert(
      fc.property(topology, (of) => {
        const network = build(of);
        publishRounds(network, 4);
        expectEverythingOnce(network, 4);
        const reasons = network.world.nodes.flatMap((node) =>
          eventsOf(network, node, 'bundle-rejected').map(({ reason }) => reason),
        );
        expect(reasons.filter((reason) => reason !== 'credential-missing')).toEqual([]);
      }),
      { numRuns: repetitions(25) },
    );
  });

  it('reaches every node over links that lose every third datagram', async () => {
    await fc.assert(
      fc.property(topology, (of) => {
        const network = build(of, 0.33);
        publishRounds(network, 4);
        // If the push and the announcements of the last sample are lost, anti-entropy delivers it: one random peer a second.
        network.run(9_000);
        expectEverythingOnce(network, 4);
      }),
      { numRuns: repetitions(15) },
    );
  });

  it('reaches a node through IHAVE and GRAFT after its tree link is cut, without anti-entropy', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 3, max: 5 }), fc.nat(1_000), fc.nat(100), fc.nat(100), (size, seed, a, b) => {
        fc.pre(a % size !== b % size);
        const network = build(mesh(size, seed));
        const { nodes, transport } = network.world;
        const [origin, child] = [nodes[a % size], nodes[b % size]] as [SimulatedNode, SimulatedNode];
        const received = (type: 'bundle-merged' | 'duplicate-received') =>
          eventsOf(network, child, type).filter((event) => event.origin === origin.key.id);
        publishRounds(network, 5);
        const duplicates = received('duplicate-received').length;
        publishRounds(network, 1);
        // While two peers push the records, a cut link changes nothing.
        fc.pre(received('duplicate-received').length === duplicates);
        const parent = received('bundle-merged').at(-1)?.via;
        transport.drops = (from, to, bytes) => {
          const message = decodeMessage(bytes);
          if (message?.type === 'digest' || message?.type === 'digest-reply') return true;
          return message?.type === 'push' && message.path === 'eager' && from.key.id === parent && to === child;
        };
        publishRounds(network, 3);
        network.run(2_000);
        expectEverythingOnce(network, 9);
        expect(eventsOf(network, child, 'bundle-merged').filter(({ path }) => path === 'graft')).not.toEqual([]);
      }),
      { numRuns: repetitions(15) },
    );
  });
});

it('a pruned tree delivers each record to each node about once', () => {
  const network = build(mesh(5, 3));
  publishRounds(network, 8);
  network.events.length = 0;
  publishRounds(network, 10);
  const count = (type: EngineEvent['type']) => network.events.filter(({ event }) => event.type === type).length;
  expect(count('bundle-merged')).toBe(5 * 5 * 10);
  expect(count('duplicate-received') / count('bundle-merged')).toBeLessThan(0.1);
});
