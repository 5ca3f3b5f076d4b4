/** Drives a rig that is a shell script. rigs/common.sh explains the verbs. */
import { type ChildProcess, spawn, spawnSync, type StdioOptions } from 'node:child_process';
import * as fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address, Rig, Settings } from './stack.ts';

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'starling-field');
/** All test hosts share the CPUs, the memory and the disk of the real machine, and reach no name server. */
const rulesOfRealMachine = [
  ...['cpu-busy', 'cpu-steal', 'cpu-throttled', 'io-pressure', 'disk-stalled', 'disk-growing', 'dns-failing'],
  ...['memory-used', 'memory-pressure', 'memory-limit', 'out-of-memory', 'running-out'],
];

export class ShellRig implements Rig {
  readonly #script: string;
  readonly #shapes: readonly string[];
  readonly #settings: Settings;
  readonly #state = fs.mkdtempSync(join(tmpdir(), 'starling-field-'));
  readonly #running = new Set<ChildProcess>();

  constructor(name: string, shapes: readonly string[], settings: Settings) {
    this.#script = join(import.meta.dirname, 'rigs', name);
    this.#shapes = shapes;
    this.#settings = settings;
  }

  async up(): Promise<Address[]> {
    await this.#run('install');
    await this.#run('up', ...this.#shapes);
    const lines = fs.readFileSync(join(this.#state, 'urls'), 'utf8').trim().split('\n');
    return lines.map((line, index) => {
      const [checkUrl = '', url = '', hostName] = line.split(' ');
      return { check: [`site-${index + 1}`, checkUrl], url, hostName };
    });
  }

  spawnOutside(command: readonly string[]): ChildProcess {
    return this.#spawn(['outside', ...command], ['ignore', 'pipe', 'inherit']);
  }

  async watch(checks: Readonly<Record<string, string>>): Promise<void> {
    const rules = Object.fromEntries(rulesOfRealMachine.map((name) => [name, false]));
    fs.writeFileSync(join(this.#state, 'policy.json'), JSON.stringify({ rules, checks }));
    await this.#run('watch');
  }

  stage(name: string, site: number): Promise<void> {
    return this.#run('stage', name, String(site));
  }

  report(): Promise<void> {
    return this.#run('report', this.#settings.results);
  }

  async down(): Promise<void> {
    // A call may have ended just now, and `kill` then fails without harm.
    for (const { pid } of this.#running) spawnSync('sh', ['-c', `kill -9 -${pid}`]);
    await this.#run('down');
    fs.rmSync(this.#state, { recursive: true, force: true });
  }

  async #run(...words: string[]): Promise<void> {
    const path = join(this.#settings.results, 'rig.log');
    const log = fs.openSync(path, 'a');
    fs.writeSync(log, `${new Date().toISOString()} ${words.join(' ')}\n`);
    const child = this.#spawn(words, ['ignore', log, log]);
    fs.closeSync(log);
    const code = await new Promise((resolve, reject) => child.once('exit', resolve).once('error', reject));
    if (code === 0) return;
    const lastLines = fs.readFileSync(path, 'utf8').trim().split('\n').slice(-8).join('\n');
    throw new Error(`"${words.join(' ')}" failed. ${path} ends with:\n${lastLines}`);
  }

  /** Each call gets a process group of its own, so that `down` can end the call with its children. */
  #spawn(words: readonly string[], stdio: StdioOptions): ChildProcess {
    const env = {
      ...process.env,
      FIELD_STATE: this.#state,
      FIELD_CACHE: cache,
      FIELD_PRODUCT: this.#settings.product,
      FIELD_LOGS: String(this.#settings.mode !== 'default'),
    };
    const child = spawn(this.#script, words, { env, stdio, detached: true });
    this.#running.add(child);
    return child.once('exit', () => this.#running.delete(child));
  }
}
