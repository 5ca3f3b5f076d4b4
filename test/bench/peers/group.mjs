/** The members of one contender, each in its own process, in a network namespace whose bytes can be counted. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { inNamespace } from '../idle.mjs';
import { cpuMsOf, readProc } from '../proc.mjs';

const program = join(import.meta.dirname, 'member.mjs');
const answerTimeoutMs = 120_000;

export const nameOf = (index) => `member-${index}`;
export const hostOf = (index) => `127.0.0.${index + 1}`;

export class Group {
  /** @type {{ child: import('node:child_process').ChildProcess, address?: string, pid?: number }[]} */
  members = [];
  #options;
  #namespace;
  #folder;
  #secret = randomBytes(32).toString('base64');
  #round = 0;

  /** @param {{ contender: string, installation: string, favours: 'cost' | 'delay', profiles?: string }} options */
  constructor(options) {
    this.contender = options.contender;
    this.#options = options;
    this.#folder = mkdtempSync(join(options.installation, 'group-'));
  }

  async start(count) {
    const [command, ...args] = inNamespace;
    // `cat` holds the namespace until this process closes the pipe.
    this.#namespace = spawn(command, [...args, 'sh', '-c', 'echo && exec cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
    await once(this.#namespace.stdout, 'data');
    for (let index = 0; index < count; index++) {
      const name = nameOf(index);
      cpSync(join(this.#options.installation, name), join(this.#folder, name), { recursive: true });
      await this.startMember(index);
    }
  }

  async startMember(index) {
    const { profiles, ...options } = this.#options;
    const name = nameOf(index);
    const enter = [`--target=${this.#namespace.pid}`, '--user', '--net', '--preserve-credentials'];
    const isProfiled = profiles !== undefined && this.contender === 'starling';
    const flags = isProfiled ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : [];
    const child = spawn('nsenter', [...enter, process.execPath, ...flags, program], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const earlier = this.members.filter((_, other) => other !== index).map(({ address }) => address);
    this.members[index] = { child };
    const place = { index, name, host: hostOf(index), folder: join(this.#folder, name), earlier, secret: this.#secret };
    Object.assign(this.members[index], await this.ask(index, 'open', { ...options, ...place }));
  }

  /** Runs a command of member.mjs. */
  ask(index, command, argument) {
    const { child } = this.members[index];
    return new Promise((resolve, reject) => {
      const fail = (what) => reject(new Error(`${nameOf(index)} of ${this.contender} ${what} during "${command}"`));
      const timer = setTimeout(() => fail('did not answer'), answerTimeoutMs).unref();
      const onExit = () => fail('ended');
      child.once('exit', onExit).once('message', ({ result }) => {
        clearTimeout(timer);
        child.off('exit', onExit);
        resolve(result);
      });
      child.send({ command, argument });
    });
  }

  askAll(command, argument) {
    return Promise.all(this.members.map((_, index) => this.ask(index, command, argument)));
  }

  /** Forgets the measured delays, and ignores the messages that are still on their way. */
  async beginRound() {
    this.#round = (this.#round + 1) % 256;
    await this.askAll('begin', this.#round);
  }

  /** Returns the delay of each delivery of this round. */
  async delaysMs() {
    return (await this.askAll('delays')).flat();
  }

  /** Returns the CPU time of all members, and the bytes of all packets with their IP headers. */
  usage() {
    const [, bytes] = /lo:\s*(\d+)/.exec(readProc(this.#namespace.pid, 'net/dev'));
    return { cpuMs: this.members.reduce((sum, { pid }) => sum + cpuMsOf(pid), 0), bytes: Number(bytes) };
  }

  usageSince(before) {
    const { cpuMs, bytes } = this.usage();
    return { cpuMs: cpuMs - before.cpuMs, bytes: bytes - before.bytes };
  }

  async kill(index) {
    process.kill(this.members[index].pid, 'SIGKILL');
    await end(this.members[index]);
  }

  async stop() {
    await Promise.all(this.members.map(end));
    this.#namespace?.stdin.end();
  }
}

async function end({ child }) {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, 'exit');
  if (child.connected) child.disconnect();
  await exited;
}
