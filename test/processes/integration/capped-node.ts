/** A real node under a cap on memory and CPU time, with a plain API for the commands. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { main } from '../../../services/cli/src/main.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';
import { get, poll } from './notifying-hosts.ts';

/** A node ends when it takes more memory or CPU time than this. */
export const caps = ['prlimit', `--data=${2 ** 30}`, '--cpu=60'];

export const urlOf = (node: NodeProcess): string => `http://127.0.0.1:${node.program.apiPort}`;

export async function run(...args: string[]): Promise<{ code: number; output: string }> {
  let output = '';
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text))));
  const code = await main(args).finally(() => vi.restoreAllMocks());
  return { code, output };
}

export async function openNetwork(): Promise<{
  network: ProcessNetwork;
  write: (name: string, text: string) => string;
}> {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const write = (name: string, text: string): string => {
    writeFileSync(join(network.folder, name), text);
    return join(network.folder, name);
  };
  return { network, write };
}

export async function startCapped(
  network: ProcessNetwork,
  settings: Record<string, string>,
  prefix: string[] = [],
): Promise<NodeProcess> {
  const program = await network.prepare('web-1', [], {
    STARLING_SAMPLE_INTERVAL: '200ms',
    STARLING_API_PLAINTEXT: 'true',
    ...settings,
  });
  const node = network.run({ ...program, prefix: [...prefix, ...caps] });
  const sequenceOf = async (): Promise<number> =>
    (await get<{ node: { sequence: number } }>(node, '/v1/self'))?.node.sequence ?? 0;
  await expect.poll(sequenceOf, poll).toBeGreaterThan(0);
  return node;
}
