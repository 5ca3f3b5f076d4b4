import type { PeersResponse } from '@starling/contract';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { type NodeProcess, type Program, ProcessNetwork } from './node-process.ts';

/** An emulated processor is about ten times slower. */
const deadlineMs = 400_000;
export const timeout = 600_000;

/** Starts two ordinary nodes, and a third node that `change` puts on another platform. Returns the third node. */
export async function expectMixedNetwork(change: Partial<Program>): Promise<NodeProcess> {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const first = await network.start('first');
  const second = await network.start('second', [first.address]);
  const program = await network.prepare('other', [first.address, second.address]);
  const other = network.run({ ...program, ...change, settings: { ...program.settings, ...change.settings } });
  const all = [first, second, other];
  for (const node of all)
    await eventually(
      `${node.program.name} sees three nodes alive`,
      async () => {
        if (!other.isRunning) throw new Error(other.output);
        return (await node.nodes()).filter(({ state }) => state === 'alive').length === all.length;
      },
      deadlineMs,
    );
  const reasons = async (node: NodeProcess) =>
    (await node.get<PeersResponse>('/v1/peers'))?.peers.map(({ name, tcpReason }) => `${name} ${tcpReason}`).sort();
  // An emulated node stalls for seconds while it loads its API, so the node may have to connect again.
  const distinctReasons = async () => new Set((await reasons(other))?.map((text) => text.split(' ')[1]));
  await expect.poll(distinctReasons, { timeout: 60_000 }).toEqual(new Set(['no-quic']));
  // The second node may have learned of the first one through the third, before its own dial has succeeded.
  await expect.poll(() => reasons(first), { timeout: deadlineMs }).toContain('second undefined');
  return other;
}
