/** A seed sees the address of every node that joins through it, and must not keep these addresses (SECURITY.md). */
import { type Address, limits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { formFromSeeds } from '../simulator/src/plans/joining.js';
import { Run } from '../simulator/src/run.js';
import { planOf } from './plan-of.js';

it('a seed that has seen most addresses keeps no more of them than any node may', () => {
  const nodes = 40;
  const run = new Run({ plan: planOf('collector'), seed: 1, nodes, seconds: 0 });
  const seen = new Set<Address>();
  run.world.watch({
    onInput(node, input): void {
      if (node.index === 0 && input.type === 'connection-opened') seen.add(input.address);
    },
  });
  formFromSeeds(run, nodes, false);
  run.advance(60);
  const seed = run.world.nodes[0]?.engine;
  const { connections, targetDegree = 0, addresses } = seed?.statistics() ?? {};
  const otherSeeds = 2;
  expect(seen.size).toBeGreaterThan(0.8 * nodes);
  expect(connections).toBeLessThanOrEqual(targetDegree + limits.surplusConnections);
  expect(addresses).toBeLessThanOrEqual(otherSeeds + limits.maxLearnedAddresses);
  // A node writes exactly these peers to its file of addresses.
  expect(seed?.rememberedPeers().length).toBeLessThanOrEqual(limits.maxRememberedPeers);
});
