/** A process of the local cluster, a node, the gateway or a service of the shop. Its output goes to its own log file. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { CommandError } from '../usage.ts';
import { lowerPriority } from './low-priority.ts';

/** A small young generation saves about a quarter of the memory of a node, at no measurable CPU cost (`npm run bench -- --only idle`). */
const processFlags = ['--max-semi-space-size=4'];
const maxTailBytes = 4_096;

export type ServiceProcessState = 'running' | 'paused' | 'stopped' | 'killed' | 'ended';

export interface ServiceProgram {
  readonly name: string;
  readonly script: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly log: string;
  readonly hasLowPriority?: boolean;
}

interface Run {
  readonly child: ChildProcess;
  readonly ended: Promise<void>;
}

export class ServiceProcess {
  readonly program: ServiceProgram;
  #run: Run | null = null;
  #state: ServiceProcessState = 'ended';
  #exit = '';
  /** Size of the log when the last run began. */
  #logStartBytes = 0;
  readonly #onEnd: (member: ServiceProcess) => void;

  /** @param onEnd called when the process ends without having been stopped or killed */
  constructor(program: ServiceProgram, onEnd: (member: ServiceProcess) => void) {
    this.program = program;
    this.#onEnd = onEnd;
  }

  get name(): string {
    return this.program.name;
  }

  get state(): ServiceProcessState {
    return this.#state;
  }

  /** Exit code or signal of the last run. */
  get exit(): string {
    return this.#exit;
  }

  /** Returns the last lines of the last run that are not JSON. They hold the reason of a failed start. */
  lastWords(): string {
    try {
      const log = openSync(this.program.log, 'r');
      const tail = Buffer.alloc(maxTailBytes);
      const position = Math.max(this.#logStartBytes, statSync(this.program.log).size - maxTailBytes);
      const text = tail.toString('utf8', 0, readSync(log, tail, { position }));
      closeSync(log);
      const lines = text.split('\n').filter((line) => !line.endsWith('}'));
      return lines.join('\n').trim();
    } catch {
      // The caller still names the log, which may have been deleted.
      return '';
    }
  }

  /**
   * Waits until a stopped or killed process has ended, because it still uses the ports and the data directory.
   * @throws CommandError when the process cannot be started
   */
  async start(): Promise<void> {
    if (this.#state === 'stopped' || this.#state === 'killed') await this.#run?.ended;
    if (this.#run !== null) return;
    const child = this.#spawn();
    if (this.program.hasLowPriority === true && child.pid !== undefined) lowerPriority(child.pid);
    const started = new Promise<void>((resolve, reject) => {
      child.once('spawn', resolve);
      child.on('error', (error) => reject(new CommandError(`${this.name} cannot be started: ${error.message}`)));
    });
    // If the process cannot be started, there is an `error` event and no `exit` event.
    const ended = new Promise<void>((resolve) => {
      child.once('exit', resolve);
      started.catch(() => resolve());
    });
    this.#run = { child, ended };
    this.#state = 'running';
    child.once('exit', (code, signal) => this.#onExit(signal ?? `exit code ${code ?? 'unknown'}`));
    try {
      await started;
    } catch (error) {
      this.#run = null;
      this.#state = 'ended';
      throw error;
    }
  }

  kill(): void {
    this.#state = 'killed';
    this.#run?.child.kill('SIGKILL');
  }

  pause(): void {
    this.#run?.child.kill('SIGSTOP');
    this.#state = 'paused';
  }

  resume(): void {
    this.#run?.child.kill('SIGCONT');
    this.#state = 'running';
  }

  /** Stops the process gracefully, and kills it after the timeout. */
  async stop(timeoutMs: number): Promise<void> {
    const run = this.#run;
    this.#state = 'stopped';
    if (run === null) return;
    run.child.kill('SIGCONT');
    run.child.kill('SIGTERM');
    const timer = setTimeout(() => run.child.kill('SIGKILL'), timeoutMs);
    await run.ended;
    clearTimeout(timer);
  }

  #spawn(): ChildProcess {
    mkdirSync(dirname(this.program.log), { recursive: true });
    const log = openSync(this.program.log, 'a');
    this.#logStartBytes = statSync(this.program.log).size;
    try {
      // Settings in the environment of the caller must not affect the nodes.
      const environment = {
        PATH: process.env['PATH'] ?? '',
        HOME: process.env['HOME'] ?? '',
        NODE_ENV: 'production',
        // Only notifications use a proxy.
        ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(https?|no)_proxy$/i.test(name))),
        ...this.program.environment,
      };
      // In its own process group: otherwise Ctrl+C would also reach the nodes, and a second signal makes them exit at once.
      return spawn(process.execPath, [...processFlags, this.program.script], {
        env: environment,
        stdio: ['ignore', log, log],
        detached: true,
      });
    } finally {
      closeSync(log);
    }
  }

  #onExit(exit: string): void {
    this.#run = null;
    this.#exit = exit;
    if (this.#state !== 'running' && this.#state !== 'paused') return;
    this.#state = 'ended';
    this.#onEnd(this);
  }
}
