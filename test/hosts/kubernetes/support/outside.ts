/**
 * A small internet beside the test cluster, which the tool in STARLING_TEST_OUTSIDE provides. Its hosts reach no pod. All
 * names that end in `.test` lead to a balancer before the Service 10.96.0.80, and a chat listens at 203.0.113.2:9099.
 *
 *     up FOLDER                starts the internet; the chat appends each message to FOLDER/chat, as JSON with `at` and `text`
 *     host N NAME -- COMMAND   runs a command on the host 203.0.113.N
 *     down                     ends the internet, and all programs of its hosts
 */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubectl, root, run } from './kubectl.ts';
import { machinesSkipReason } from './machines.ts';

const tool = process.env['STARLING_TEST_OUTSIDE'] ?? '';
const program = join(root, 'services', 'cli', 'bin', 'starling.mjs');

export const outsideSkipReason =
  machinesSkipReason || (tool === '' ? ' (skipped: STARLING_TEST_OUTSIDE is not set)' : '');
export const balancerTarget = '10.96.0.80';
export const chatReceiver = 'slack:http://203.0.113.2:9099/chat';
export const hostAddress = '203.0.113.10';

export interface ChatMessage {
  /** A Unix time in seconds. */
  readonly at: number;
  readonly text: string;
}

export interface Visit {
  readonly atMs: number;
  readonly isGood: boolean;
}

export class Outside {
  readonly folder = mkdtempSync(join(tmpdir(), 'starling-outside-'));
  readonly #hostFolder = join(this.folder, 'vps');

  /** Starts the internet, and sets up the operator's computer. Its `ssh` runs `join` on the host, which has no systemd. */
  async open(): Promise<void> {
    const { status, stderr } = await run(tool, ['up', this.folder]);
    if (status !== 0) throw new Error(`${tool} up: ${stderr}`);
    mkdirSync(join(this.folder, 'bin'));
    const scripts = {
      starling: `exec ${process.execPath} ${program} "$@"`,
      ssh: `[ "$1" != -G ] || exit 0\nexec ${tool} host 10 vps -- ${this.folder}/bin/starling join \${4##*\\' sh } --dir ${this.#hostFolder}`,
    };
    for (const [name, line] of Object.entries(scripts))
      writeFileSync(join(this.folder, 'bin', name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
    writeFileSync(join(this.folder, 'kubeconfig'), await kubectl(['config', 'view', '--flatten']), { mode: 0o600 });
  }

  /** Runs lines of the manual on the operator's computer, and returns their output. @throws if a line fails */
  async runLines(lines: string): Promise<string> {
    const { folder } = this;
    const preamble = `export HOME=${folder} KUBECONFIG=${folder}/kubeconfig PATH=${folder}/bin:$PATH; unset XDG_CONFIG_HOME`;
    const { status, stdout, stderr } = await run('bash', ['-ec', `${preamble}\n${lines}`]);
    if (status !== 0) throw new Error(`${lines}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Does what systemd does after `join`. */
  startNode(): void {
    this.#start(10, 'vps', [program, 'node', '--dir', this.#hostFolder]);
  }

  /** Resolves to the output of a command on the host, also if its exit code reports a fault. */
  async askHost(...args: string[]): Promise<string> {
    const command = [process.execPath, program, ...args, '--dir', this.#hostFolder];
    const { stdout, stderr } = await run(tool, ['host', '10', 'vps', '--', ...command]);
    return stdout || stderr;
  }

  /** Lets another host request a site every second. Its visits are the truth about the site. */
  startVisitor(site: string): void {
    const script = `setInterval(async () => {
      const atMs = Date.now();
      const answer = await fetch('http://${site}/', { signal: AbortSignal.timeout(3_000) }).catch(() => null);
      console.log(JSON.stringify({ atMs, isGood: answer?.ok === true }));
    }, 1_000)`;
    this.#start(11, 'visitor', ['--eval', script]);
  }

  get visits(): Visit[] {
    return this.#readLines<Visit>('visitor.log');
  }

  get messages(): ChatMessage[] {
    return this.#readLines<ChatMessage>('chat');
  }

  async close(): Promise<void> {
    await run(tool, ['down']);
    rmSync(this.folder, { recursive: true, force: true });
  }

  #start(number: number, name: string, args: readonly string[]): void {
    const log = openSync(join(this.folder, `${name}.log`), 'a');
    spawn(tool, ['host', String(number), name, '--', process.execPath, ...args], { stdio: ['ignore', log, log] });
  }

  /** The last line may be incomplete. */
  #readLines<Entry>(name: string): Entry[] {
    const lines = readFileSync(join(this.folder, name), 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as Entry);
  }
}
