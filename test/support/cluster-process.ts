/** A local cluster started by the command line, in a process and a temporary folder of its own. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { freePorts } from '../../services/cli/src/cluster/free-ports.ts';
import { clusterPaths } from '../../services/cli/src/cluster/cluster-paths.ts';
import { defaultRules } from '../../services/monitor/src/core/rules/rules.ts';
import type { CommandResult } from './command-in-process.ts';
import { runOnExit } from './run-on-exit.ts';
import { eventually } from './eventually.ts';

const program = join(import.meta.dirname, '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const startDeadlineMs = 90_000;
/** Switches all default rules off: the state of the machine that runs the tests must not change their results. */
export const noRules = JSON.stringify(Object.fromEntries(Object.keys(defaultRules).map((name) => [name, false])));

export interface ClusterProcess {
  /** The address of the visualizer. */
  readonly url: string;
  readonly folder: string;
  /** The output so far. */
  readonly output: () => string;
  /** Runs `starling <args>`, as in a second terminal. */
  readonly command: (...args: string[]) => Promise<CommandResult>;
  /** The network as the gateway's designated node sees it; null while it does not answer. */
  readonly nodes: () => Promise<NodesResponse | null>;
  /** Sends Ctrl+C, removes the folder and returns the exit code. */
  readonly stop: () => Promise<number | null>;
}

/** Resolves when the first node lists every node as alive and all views agree. */
export async function startCluster(options: {
  readonly nodes: number;
  readonly ratio: number;
  /** The command that starts the cluster, if that is not `demo`. */
  readonly command?: readonly string[];
  /** Where the nodes notify people. */
  readonly notify?: string;
  readonly sampleInterval?: string;
  /** Whether the cluster has the shop of `npm start`, and the rule for its closed ports. */
  readonly isDemo?: boolean;
}): Promise<ClusterProcess> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-cluster-'));
  const environment = { ...process.env, STARLING_TEST_FOLDER: folder };
  const [port = 0] = await freePorts(1);
  const rules = join(folder, 'rules.json');
  writeFileSync(
    rules,
    options.isDemo === true ? JSON.stringify({ ...JSON.parse(noRules), 'port-closed': undefined }) : noRules,
  );
  const { nodes, ratio, notify = '', command = ['demo'], sampleInterval = '1s' } = options;
  const given = { nodes, ratio, port, rules, ...(notify !== '' && { notify }), 'sample-interval': sampleInterval };
  const child = spawn(
    process.execPath,
    [
      program,
      ...command,
      ...(options.isDemo === true ? [] : ['--without-shop']),
      ...Object.entries(given).map(([name, value]) => `--${name}=${value}`),
    ],
    { env: environment, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  const cancelCleanup = runOnExit(() => child.kill('SIGTERM'));
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text));
  const url = `http://127.0.0.1:${port}`;
  const cluster: ClusterProcess = {
    url,
    folder,
    output: () => output,
    command: (...args) =>
      waitForExit(spawn(process.execPath, [program, ...args], { env: environment, stdio: ['ignore', 'pipe', 'pipe'] })),
    nodes: async () => {
      const answer = await fetch(`${url}/v1/nodes`).catch(() => null);
      return answer?.ok === true ? ((await answer.json()) as NodesResponse) : null;
    },
    stop: async () => {
      cancelCleanup();
      const { code } = await waitForExit(child, () => child.kill('SIGINT'));
      rmSync(folder, { recursive: true, force: true });
      return code;
    },
  };
  try {
    await eventually(
      `${options.nodes} nodes are alive and agree`,
      async () => {
        if (child.exitCode !== null) throw new Error(`The cluster ended: ${output}`);
        const seen = await cluster.nodes();
        // The shop of the demo is a member too.
        const members = options.nodes + Number(options.isDemo === true);
        // The gateway shows another node if node-1 starts last.
        return seen?.asOf.name === 'node-1' && seen.counts.alive === members && seen.agreement.agreeing === members;
      },
      startDeadlineMs,
    );
  } catch (error) {
    let logs = '';
    try {
      logs = logTails(folder);
    } finally {
      await cluster.stop();
    }
    throw new Error(`${(error as Error).message}\n${output}\n${logs}`, { cause: error });
  }
  return cluster;
}

/** The end of every log; empty if the cluster ended before it wrote any. */
function logTails(folder: string): string {
  const logs = dirname(clusterPaths(folder).logOf('any'));
  if (!existsSync(logs)) return '';
  return readdirSync(logs)
    .map((name) => `${name}: ${readFileSync(join(logs, name), 'utf8').split('\n').slice(-4).join('\n')}`)
    .join('\n');
}

function waitForExit(child: ChildProcess, begin: () => void = () => undefined): Promise<CommandResult> {
  return new Promise((resolve) => {
    let [stdout, stderr] = ['', ''];
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    if (child.exitCode !== null || child.signalCode !== null) return resolve({ code: child.exitCode, stdout, stderr });
    child.once('close', (code) => resolve({ code, stdout, stderr }));
    begin();
  });
}
