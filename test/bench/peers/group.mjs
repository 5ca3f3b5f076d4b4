/** The members of one contender, each in its own process, in a network namespace whose bytes can be counted. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { inNamespace } from '../idle.mjs';
import { cpuMsOf, loopbackBytesOf } from '../proc.mjs';
import { profilerSettings } from '../profiles.ts';

const answerTimeoutMs = 120_000;

export const nameOf = (index) => `member-${index}`;
export const hostOf = (index) => `127.0.0.${index + 1}`;

export const goProgramIn = (installation) => join(installation, 'go-gossipsub');

export class Group {
  /** @type {{ child: import('node:child_process').ChildProcess, answers: import('node:readline').Interface, address?: string, pid?: number, serverPid?: number }[]} */
  members = [];
  #options;
  #namespace;
  #folder;
  #secret = randomBytes(32).toString('base64');
  #round = 0;

  /** @param {{ contender: string, installation: string, title: string, favours: 'cost' | 'delay', profiles?: string }} options */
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
    const { profiles, title, ...options } = this.#options;
    const name = nameOf(index);
    const enter = [`--target=${this.#namespace.pid}`, '--user', '--net', '--preserve-credentials'];
    const command = this.contender.startsWith('go-')
      ? [goProgramIn(options.installation)]
      : [process.execPath, join(import.meta.dirname, 'member.mjs')];
    // The first two members are the seeds.
    const isProfiled = this.contender === 'starling' && index === 2;
    const child = spawn('nsenter', [...enter, ...command], {
      env: { ...process.env, ...(isProfiled && profilerSettings(profiles, title)) },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const earlier = this.members.filter((_, other) => other !== index).map(({ address }) => address);
    this.members[index] = { child, answers: createInterface(child.stdout) };
    const place = { index, name, host: hostOf(index), folder: join(this.#folder, name), earlier, secret: this.#secret };
    Object.assign(this.members[index], await this.ask(index, 'open', { ...options, ...place }));
  }

  /** Runs a command of member.mjs. */
  ask(index, command, argument) {
    const { child, answers } = this.members[index];
    return new Promise((resolve, reject) => {
      const fail = (what) => reject(new Error(`${nameOf(index)} of ${this.contender} ${what} during "${command}"`));
      const timer = setTimeout(() => fail('did not answer'), answerTimeoutMs).unref();
      const onExit = () => fail('ended');
      child.once('exit', onExit);
      answers.once('line', (line) => {
        clearTimeout(timer);
        child.off('exit', onExit);
        resolve(JSON.parse(line).result);
      });
      child.stdin.write(`${JSON.stringify({ command, argument })}\n`);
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
    const pids = this.members.flatMap(({ pid, serverPid }) => (serverPid === undefined ? pid : [pid, serverPid]));
    return { cpuMs: pids.reduce((sum, pid) => sum + cpuMsOf(pid), 0), bytes: loopbackBytesOf(this.#namespace.pid) };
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
  child.stdin.end();
  await exited;
}
