/** Installs the npm package as users do, in an empty folder and with nothing of the checkout in reach, and runs its command. */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { NodesResponse, PeersResponse } from '@starling/contract';
import { expect, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { hasQuic } from '../../support/transport-endpoint.ts';

export const root = join(import.meta.dirname, '..', '..', '..');
const maxInstalledMegabytes = 40;
export const startDeadlineMs = 60_000;

/** Test files can share a process, so this folder lasts as long as the process. */
export const scratch = mkdtempSync(join(tmpdir(), 'starling-package-'));
runOnExit(() => rmSync(scratch, { recursive: true, force: true }));

/** Without what npm and vitest add, which would lead back to the checkout. */
export const environment = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD|NODE_(ENV|PATH))/.test(name))),
  PATH: (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !folder.startsWith(root))
    .join(delimiter),
};

export function run(cwd: string, command: string, args: string[], env = environment) {
  return promisify(execFile)(command, args, { cwd, env });
}

export function emptyFolder(): string {
  return mkdtempSync(join(scratch, 'folder-'));
}

/** Installs into a new folder. Returns the path of the command. */
export async function install(source: string, flags: string[] = []): Promise<string> {
  const folder = emptyFolder();
  const isGlobal = flags.includes('--global');
  const place = isGlobal ? ['--prefix', folder] : [];
  const { stderr } = await run(folder, 'npm', ['install', '--prefer-offline', ...place, ...flags, source]);
  expect(stderr).not.toContain('EBADENGINE');
  const { stdout } = await run(folder, 'du', ['-sk', '.']);
  expect((Number.parseInt(stdout) * 1024) / 1e6).toBeLessThanOrEqual(maxInstalledMegabytes);
  return join(folder, isGlobal ? 'bin' : 'node_modules/.bin', 'starling');
}

/** Starts a command that runs until a signal. `stop` returns its exit code. */
export function start(cwd: string, starling: string, args: string[], env = environment) {
  const child = spawn(starling, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const cancelCleanup = runOnExit(() => child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  const closed = new Promise<number | null>((resolve) => child.once('close', resolve));
  const stop = () => {
    cancelCleanup();
    child.kill();
    return closed;
  };
  onTestFinished(async () => void (await stop()));
  return { pid: child.pid, output: () => output, stop };
}

export async function getJson<T>(url: string): Promise<T | null> {
  const response = await fetch(url).catch(() => null);
  return response?.ok === true ? ((await response.json()) as T) : null;
}

export async function expectPage(url: string): Promise<void> {
  const page = await (await fetch(url)).text();
  const [, script = 'no script'] = /<script[^>]* src="\.(\/assets\/[^"]+)"/.exec(page) ?? [];
  const { status, headers } = await fetch(`${url}${script}`);
  expect([status, headers.get('content-type')]).toEqual([200, expect.stringContaining('javascript')]);
}

/** Runs a cluster in an empty folder, and returns that folder. */
export async function expectLiveCluster(starling: string, env = environment): Promise<string> {
  const folder = emptyFolder();
  const [port = 0] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const cluster = start(folder, starling, ['demo', '--nodes', '3', '--port', String(port)], env);
  await eventually(cluster.output, () => cluster.output().includes(`Open ${url}`), startDeadlineMs);

  // The fourth member is the shop, which uses the library. Under load, a member may be suspect for a moment.
  const countAlive = async () => (await getJson<NodesResponse>(`${url}/v1/nodes`))?.counts.alive;
  await expect.poll(countAlive, { timeout: startDeadlineMs, interval: 250 }).toBe(4);
  // Under load, a connection may begin on TCP.
  const usesQuic = async () =>
    (await getJson<PeersResponse>(`${url}/v1/peers`))?.peers.some(({ tcpReason }) => tcpReason === undefined);
  if (hasQuic) await eventually('a connection uses QUIC', usesQuic, startDeadlineMs);
  await expectPage(url);
  expect((await run(folder, starling, ['verify', 'node-2'], env)).stdout).toMatch(/^node-2 .*: verified\n/);
  expect(cluster.output()).toContain('\n    starling status\n');
  expect(cluster.output()).toContain('The shop runs as shop, app-1');
  // The terminal also shows the real warnings of this machine, such as a full disk.
  expect(cluster.output()).not.toMatch(/Warning: this computer|\wWarning|\) Warning|npx/);
  expect(await cluster.stop()).toBe(0);
  expect(readdirSync(folder)).toEqual(['.starling']);
  return folder;
}
