/** The test of real nodes in `npm test`. It needs no root and no other program. */
import type { PeersResponse } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { hasQuic } from '../../support/transport-endpoint.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';

async function statesSeenBy(node: NodeProcess): Promise<string[]> {
  return (await node.nodes()).map(({ name, state }) => `${name} ${state}`).sort();
}

it('three nodes find each other through one seed, gossip over QUIC, and see a node leave', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  // A platform without the QUIC library has only TCP. Any other platform must not fall back to TCP here.
  const settings = { STARLING_TRANSPORT: hasQuic ? 'quic' : 'tcp' };
  const seed = await network.start('seed', [], settings);
  const staying = await network.start('staying', [seed.address], settings);
  const leaving = await network.start('leaving', [seed.address], settings);

  for (const node of [seed, staying, leaving])
    await expect.poll(() => statesSeenBy(node)).toEqual(['leaving alive', 'seed alive', 'staying alive']);
  const { peers = [] } = (await staying.get<PeersResponse>('/v1/peers')) ?? {};
  expect(new Set(peers.map(({ tcpReason }) => tcpReason === undefined))).toEqual(new Set([hasQuic]));

  leaving.signal('SIGTERM');
  await expect.poll(() => statesSeenBy(staying)).toEqual(['leaving left', 'seed alive', 'staying alive']);
});
