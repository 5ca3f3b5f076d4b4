/** A process that ends writes its whole log to a slow reader, and does not wait long for a stalled one. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, openSync, readdirSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { runOnExit } from '../../support/run-on-exit.ts';
import { eventually } from '../../support/eventually.ts';
import { nodeProgram, type Program, ProcessNetwork } from './node-process.ts';

let network: ProcessNetwork;
const undo: (() => unknown)[] = [];

beforeAll(async () => {
  network = await ProcessNetwork.open();
});
afterAll(() => network?.close());
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

/** Settings whose log line alone fills a pipe of 64 KiB. */
const longSettings = { STARLING_SEEDS: Array.from({ length: 6_000 }, (_, i) => `127.0.${i >> 8}.${i & 255}:9`).join() };

interface Unread {
  readonly child: ChildProcess;
  readonly complaints: () => string;
  /** Starts reading the log; resolves with the messages when the process has ended. */
  readonly read: () => Promise<string[]>;
}

function startUnread({ folder, settings }: Program): Unread {
  // A kernel pipe, as from a shell or a container runtime; the sockets of Node.js buffer far more.
  const pipe = join(folder, 'log');
  execFileSync('mkfifo', [pipe]);
  const [end, start] = [openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK), openSync(pipe, constants.O_WRONLY)];
  const child = spawn(process.execPath, [nodeProgram], {
    env: { PATH: process.env['PATH'] ?? '', STARLING_PROBES: 'false', ...settings, ...longSettings },
    stdio: ['ignore', start, 'pipe'],
  });
  closeSync(start);
  undo.push(
    runOnExit(() => child.kill('SIGKILL')),
    () => child.kill('SIGKILL'),
  );
  let complaints = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (complaints += text));
  return {
    child,
    complaints: () => complaints,
    read: async () => {
      let text = '';
      // Created only now, because a socket reads ahead.
      const reader = new Socket({ fd: end, readable: true, writable: false });
      reader.setEncoding('utf8').on('data', (part: string) => (text += part));
      await Promise.all([
        new Promise((resolve) => reader.once('end', resolve)),
        child.exitCode ?? new Promise((resolve) => child.once('exit', resolve)),
      ]);
      return text
        .trimEnd()
        .split('\n')
        .map((line) => (JSON.parse(line) as { msg: string }).msg);
    },
  };
}

const ready = ({ metricsPort }: Program) =>
  eventually(
    'it is ready',
    () =>
      fetch(`http://127.0.0.1:${metricsPort}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      ),
    30_000,
  );

describe('The log of a node whose reader stalls', () => {
  it('is complete when the node is stopped', async () => {
    const program = await network.prepare('stalled-stop');
    const node = startUnread(program);
    await ready(program);
    node.child.kill('SIGTERM');
    // The last step before the final log line.
    await eventually(
      'it gave up its directory',
      () => !readdirSync(program.dataDir).some((name) => name.startsWith('claim-')),
    );
    const messages = await node.read();
    expect(messages[0]).toBe('Settings');
    expect(messages).toEqual(expect.arrayContaining(['Node started', 'Stopping']));
    expect(messages.at(-1)).toBe('Stopped');
    expect(node.child.exitCode).toBe(0);
  });

  it('is complete when the node cannot start', async () => {
    const program = await network.prepare('stalled-fault');
    const taken = createServer();
    await new Promise<void>((resolve) => taken.listen(program.metricsPort, '127.0.0.1', resolve));
    undo.push(() => new Promise((resolve) => taken.close(resolve)));
    const node = startUnread(program);
    await eventually('the error is written', () => node.complaints() !== '', 30_000);
    expect(await node.read()).toEqual(['Settings']);
    expect(node.child.exitCode).toBe(69);
  });

  it('does not keep the node from ending if it is never read', async () => {
    const program = await network.prepare('unread');
    const node = startUnread(program);
    await ready(program);
    node.child.kill('SIGTERM');
    await eventually('it has ended', () => node.child.exitCode === 0);
  });
});
