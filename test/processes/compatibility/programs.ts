/** Runs the programs of today or of a release, and uses them only as their users can. */
import { execFile } from 'node:child_process';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { cluster, type NodeProcess, nodeProgram, type ProcessNetwork, writeLeaf } from '../integration/node-process.ts';
import type { CommandResult } from '../../support/command-in-process.ts';
import { eventually } from '../../support/eventually.ts';
import type { Programs } from './released-build.ts';
import { root } from './releases.ts';

/** The default rules that the rules of every fixture switch off. */
export const releasedRules = [
  'filesystem-full',
  'filesystem-filling',
  'inodes-used',
  'filesystem-read-only',
  'filesystem-errors',
  'raid-degraded',
  'memory-used',
  'memory-pressure',
  'out-of-memory',
  'cpu-busy',
  'io-pressure',
  'network-errors',
  'temperature',
  'certificate-expiring',
];

export const today: Programs = {
  node: nodeProgram,
  gateway: join(root, 'services', 'gateway', 'dist', 'bundle.js'),
  cli: join(root, 'services', 'cli', 'bin', 'starling.mjs'),
};

/** For a busy machine, milliseconds. */
export const deadlineMs = 90_000;

/** Runs a script to its end. */
export function run(script: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [script, ...args], { env, timeout: deadlineMs }, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}

/** Settings with which a node has one condition for each queue in `fillQueues`, and no other. */
export function queueSettings(network: ProcessNetwork, name: string): Record<string, string> {
  const rules = join(network.folder, 'rules.json');
  const queueFull = { metric: 'queue_length', above: 1, text: 'Queue {queue} is full' };
  writeFileSync(
    rules,
    JSON.stringify({ ...Object.fromEntries(releasedRules.map((name) => [name, false])), 'queue-full': queueFull }),
  );
  const textfiles = join(network.folder, name, 'textfiles');
  mkdirSync(textfiles, { recursive: true });
  return { STARLING_RULES: rules, STARLING_TEXTFILES: textfiles, STARLING_SAMPLE_INTERVAL: '1s' };
}

/** Sets the lengths of the queues of a node. A length above 1 is a condition. */
export function fillQueues(node: NodeProcess, lengths: Readonly<Record<string, number>>): void {
  const file = join(node.program.folder, 'textfiles', 'queues');
  const lines = Object.entries(lengths).map(([queue, length]) => `queue_length{queue="${queue}"} ${length}\n`);
  writeFileSync(file, lines.join(''));
  renameSync(file, `${file}.prom`);
}

export interface Gateway {
  readonly url: string;
  readonly metricsUrl: string;
  readonly process: NodeProcess;
}

/** Resolves when the gateway answers with the view of the first target. */
export async function startGateway(
  network: ProcessNetwork,
  script: string,
  targets: readonly [NodeProcess, ...NodeProcess[]],
  more: Readonly<Record<string, string>> = {},
): Promise<Gateway> {
  const [port, metricsPort] = await freePorts(2);
  const certificateDir = join(network.folder, `gateway-${port}`);
  mkdirSync(certificateDir);
  writeLeaf(certificateDir, network.client);
  const settings = {
    STARLING_CLUSTER: cluster,
    STARLING_GATEWAY_LISTEN: `127.0.0.1:${port}`,
    STARLING_METRICS_LISTEN: `127.0.0.1:${metricsPort}`,
    STARLING_GATEWAY_TARGETS: targets
      .map(({ program }) => `${program.name}=https://127.0.0.1:${program.apiPort}`)
      .join(),
    STARLING_CERTIFICATE_DIR: certificateDir,
    STARLING_TRUST_DIR: targets[0].program.trustDir,
    ...more,
  };
  const gateway = network.run({ ...targets[0].program, name: 'gateway', script, settings });
  const url = `http://127.0.0.1:${port}`;
  await eventually(
    () => `the gateway answers: ${gateway.output}`,
    async () => [200, 401].includes((await fetch(`${url}/v1/self`).catch(() => null))?.status ?? 0),
    deadlineMs,
  );
  return { url, metricsUrl: `http://127.0.0.1:${metricsPort}/metrics`, process: gateway };
}

/** Null unless the status is 200. */
export async function getJson<T>(url: string): Promise<T | null> {
  const response = await fetch(url).catch(() => null);
  return response?.ok === true ? ((await response.json()) as T) : null;
}

/** The messages of a stream, up to its first message of the type `changes`. */
export async function readStream<T extends { readonly type: string }>(url: string): Promise<T[]> {
  const socket = new WebSocket(url, { origin: new URL(url).origin });
  const messages: T[] = [];
  let error = '';
  socket.on('message', (text: Buffer) => messages.push(JSON.parse(text.toString()) as T));
  socket.on('error', ({ message }) => (error = message));
  try {
    const hasChanges = () => messages.some(({ type }) => type === 'changes');
    await eventually(() => `${url} streams changes ${error}`, hasChanges, deadlineMs);
    return messages;
  } finally {
    socket.terminate();
  }
}
