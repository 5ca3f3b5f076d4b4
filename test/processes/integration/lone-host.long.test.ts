/** A real node without peers returns after a shutdown, or to a damaged file. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import type { ChecksResponse } from '@starling/monitor/api';
import { it } from 'vitest';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';
import { poll } from './notifying-hosts.ts';

it('the time off is down after a shutdown without systemd, and not after a stop of the node', async (context) => {
  const { expect, onTestFinished } = context;
  const network = await ProcessNetwork.open();
  const shop = createServer((_, response) => response.end());
  await new Promise<void>((resolve) => shop.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => (shop.close().closeAllConnections(), network.close()));
  const root = join(network.folder, 'host');
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const url = `http://127.0.0.1:${(shop.address() as AddressInfo).port}`;
  write('policy.json', JSON.stringify({ checks: { shop: { url, every: '3s', timeout: '2s' } } }));
  const settings = { STARLING_HOST_ROOT: root, STARLING_POLICY: join(root, 'policy.json') };
  const program = await network.prepare('web-1', [], settings);
  const dayOf = async (node: NodeProcess) => (await node.get<ChecksResponse>('/v1/checks'))?.checks[0]?.history?.day;
  /** Boots the host, and returns when its node has watched the site for some more seconds. */
  const boot = async (): Promise<NodeProcess> => {
    write('proc/uptime', '0.01 0.01\n');
    write('run/runlevel', '2');
    const node = network.run(program);
    await node.self();
    const observedSeconds = async () => (await dayOf(node))?.observedSeconds ?? 0;
    await expect.poll(observedSeconds, poll).toBeGreaterThan((await observedSeconds()) + 5);
    return node;
  };

  await (await boot()).kill('SIGTERM');
  const restarted = await boot();
  expect((await dayOf(restarted))?.availability).toBe(1);
  write('run/runlevel', '6');
  await restarted.kill('SIGTERM');
  expect((await dayOf(await boot()))?.availability).toBeLessThan(1);
});

it('a node names a file of series that has been filled with zeros', async ({ expect, onTestFinished }) => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const node = await network.start('web-1', [], { STARLING_SAMPLE_INTERVAL: '1s' });
  await node.self();
  await expect.poll(async () => (await node.self()).node.sequence, poll).toBeGreaterThan(10);
  await node.kill('SIGTERM');
  const file = join(node.program.dataDir, 'series-0');
  writeFileSync(file, readFileSync(file).fill(0));
  // In its first ten minutes, a store may have an empty file for a harmless reason.
  const losses = join(node.program.dataDir, 'series-losses.json');
  writeFileSync(losses, readFileSync(losses, 'utf8').replace(/(?<="beganAtMs": ?)\d+/, `${Date.now() - 3_600_000}`));
  const returned = network.run(node.program);
  await expect.poll(() => returned.output, poll).toContain('series-0 is damaged');
});
