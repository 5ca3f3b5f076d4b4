/** `starling demo` leaves no process behind, however it ends. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { eventually } from '../../support/eventually.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const deadlineMs = 30_000;
/** Two nodes and the gateway. */
const members = 3;
let folder: string;
let undo: (() => void)[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-ends-'));
  undo = [];
});
afterEach(() => {
  for (const step of undo) step();
  for (const pid of processes()) process.kill(pid, 'SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

/** The processes of the cluster, found by a setting that names this folder, without the command itself. */
function processes(): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => settingsOf(pid).includes(`=${folder}/`));
}

function settingsOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1')
      .split('\0')
      .filter((variable) => /^STARLING_(?!TEST_)/.test(variable))
      .join('\n');
  } catch {
    // The process has ended or belongs to another user.
    return '';
  }
}

interface Started {
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  readonly errors: () => string;
}

async function start(place: string, flags: readonly string[] = []): Promise<Started> {
  const [port = 0] = await freePorts(1);
  const child = spawn(
    process.execPath,
    [...flags, program, 'demo', '--without-shop', '--nodes', '2', '--port', String(port)],
    {
      env: { ...process.env, STARLING_TEST_FOLDER: place },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    },
  );
  undo.push(
    runOnExit(() => child.kill('SIGTERM')),
    () => child.kill('SIGKILL'),
  );
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  await Promise.race([eventually('all processes run', () => processes().length === members, deadlineMs), ended]);
  return { child, ended, errors: () => errors };
}

const waitForNoProcesses = () => eventually('all processes have ended', () => processes().length === 0, deadlineMs);

describe('A cluster', () => {
  it('runs in a deep folder, and ends when its output is closed', async () => {
    const deep = join(folder, 'd'.repeat(120));
    mkdirSync(deep);
    const { child, ended, errors } = await start(deep);
    const [first] = (await Promise.race([
      new Promise<string[]>((resolve) => child.stdout?.once('data', (text: Buffer) => resolve([text.toString()]))),
      ended.then(() => [errors()]),
    ])) as string[];
    expect(first).toContain('Starting 2 nodes');
    child.stdout?.destroy();
    expect(await ended).toBe(0);
    expect(errors()).toBe('');
    await waitForNoProcesses();
  });

  it('stops its nodes when the control socket cannot be created', async () => {
    mkdirSync(join(folder, '.starling', 'control.sock'), { recursive: true });
    const { ended, errors } = await start(folder);
    expect(await ended).toBe(1);
    expect(errors()).toMatch(/^Cannot create the control socket \S+: .+\.\n$/);
    await waitForNoProcesses();
  });

  it('shuts down cleanly when Ctrl+C signals every process, and npm signals the command again', async () => {
    const { child, ended, errors } = await start(folder);
    let output = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (output += text));
    await eventually('its nodes know each other', () => output.includes('Open http'), deadlineMs);
    for (const _ of ['by the terminal', 'by npm']) process.kill(-(child.pid as number), 'SIGINT');
    expect(await ended).toBe(0);
    expect(errors()).toBe('');
    const log = readFileSync(join(folder, '.starling', 'logs', 'node-1.log'), 'utf8');
    expect(log).toContain('Stopped');
    await waitForNoProcesses();
  });

  it('stops its nodes when the command crashes', async () => {
    const crashHook = `process.on('SIGUSR2', () => { throw new Error('it broke'); })`;
    const { child, ended, errors } = await start(folder, [
      '--import',
      `data:text/javascript,${encodeURIComponent(crashHook)}`,
    ]);
    child.kill('SIGUSR2');
    expect(await ended).not.toBe(0);
    expect(errors()).toContain('it broke');
    await waitForNoProcesses();
  });
});
