/** Nodes on platforms without a QUIC library, together with nodes that have one. */
import { spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import type { PeersResponse } from '@starling/contract';
import { afterEach, expect, it } from 'vitest';
import { eventually } from '../../support/eventually.js';
import { hasQuic } from '../../support/transport-endpoint.js';
import { type NodeProcess, type Program, ProcessNetwork } from './node-process.js';

/** An emulated processor is about ten times slower. */
const deadlineMs = 400_000;
const timeout = 600_000;
let network: ProcessNetwork | null = null;

afterEach(() => network?.close());

/** Starts two nodes as usual and one that `change` puts on another platform. */
async function expectMixedNetwork(change: Partial<Program>): Promise<void> {
  network = await ProcessNetwork.open();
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
}

const emptyProc = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs none /proc && exec "$0" "$@"'];
const canHideProc = spawnSync(emptyProc[0] as string, [...emptyProc.slice(1), 'true']).status === 0;

it.skipIf(!hasQuic || !canHideProc)('a node on a simulated macOS, without /proc, joins over TCP', { timeout }, () =>
  expectMixedNetwork({
    prefix: emptyProc,
    settings: {
      NODE_OPTIONS: `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'darwin'})`,
    },
  }),
);

/** A program that runs Node.js for arm64, such as an emulator. */
const arm64Node = process.env['STARLING_TEST_ARM64_NODE'] ?? '';

it.skipIf(!hasQuic || arm64Node === '')('a node for arm64 joins over TCP', { timeout }, () =>
  expectMixedNetwork({ node: arm64Node, settings: { HOME: homedir() } }),
);
