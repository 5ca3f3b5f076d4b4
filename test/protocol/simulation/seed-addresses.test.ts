/** A seed sees the address of every node that joins through it, and must not keep these addresses (spec/threat-model.md). */
import type { Address } from '@starling/gossip';
import { expect, it } from 'vitest';
import { reachableStrings } from '../../support/reachable-strings.ts';
import { formFromSeeds } from '../simulator/src/plans/joining.ts';
import { Run } from '../simulator/src/run.ts';
import { planOf } from './plan-of.ts';

it('a seed that has seen most addresses keeps no more of them than other nodes do', async () => {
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
  expect(seen.size).toBeGreaterThan(0.8 * nodes);

  const [seed, , , ...others] = run.world.nodes.map(({ engine }) => engine!);
  // A node writes exactly its remembered peers to its file of addresses. event-log.test.ts covers the log.
  const [bestConnected] = others.sort((a, b) => b.rememberedPeers().length - a.rememberedPeers().length);
  expect(seed!.rememberedPeers().length).toBeLessThanOrEqual(bestConnected!.rememberedPeers().length);
  const inSeed = await countAddressesInMemory(seed!);
  expect(inSeed).toBeGreaterThanOrEqual(seed!.statistics().connections);
  expect(inSeed).toBeLessThanOrEqual(await countAddressesInMemory(bestConnected!));
});

async function countAddressesInMemory(engine: object): Promise<number> {
  const strings = [...(await reachableStrings(engine))];
  return new Set(strings.flatMap((text) => text.match(/\d+\.\d+\.\d+\.\d+/g) ?? [])).size;
}
