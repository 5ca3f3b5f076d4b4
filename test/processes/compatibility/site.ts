/**
 * A folder with everything that users keep on disk: the operator's folder `operator`, the folder `web-1` of a host with its
 * data directory, and the invitation of that host. The programs of any version can run in it.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { SelfResponse } from '@starling/contract';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import type { ReceivedNotification } from '../integration/notification-server.ts';
import { eventually } from '../../support/eventually.ts';
import { probesOff } from '../../support/probes-off.mjs';
import { runOnExit } from '../../support/run-on-exit.ts';
import type { Get, Stored } from './data-directory.ts';
import { deadlineMs, getJson, releasedRules } from './programs.ts';
import type { Programs } from './released-build.ts';

/** The content of `stored.json` in a fixture: what the programs knew when they wrote the other files. */
export interface SiteFacts extends Stored {
  /** When the fixture was finished, ISO 8601. */
  readonly time: string;
  /** When the condition "Queue a is full" began, ISO 8601. */
  readonly queueFullSince: string;
  /** Releases before 0.7.0 keep no series. */
  readonly series?: SeriesFact;
}

/** A request for the past length of the queue, and the values that the release answered. */
export interface SeriesFact {
  readonly path: string;
  readonly values: readonly (number | null)[];
}

export interface RunningProgram {
  /** The address of the API. */
  readonly url: string;
  readonly get: Get;
  readonly output: () => string;
  readonly stop: (signal?: NodeJS.Signals) => Promise<void>;
}

export interface RunningNode extends RunningProgram {
  /** The address that peers dial. */
  readonly address: string;
  readonly self: SelfResponse['node'];
}

/** Returns an option of Node.js that shifts the wall clock of a process, since history and certificates expire. */
export function clockOption(offsetMs: number): string {
  const script = `const Real = Date;
    const now = () => Real.now() + ${offsetMs};
    globalThis.Date = class extends Real {
      static now = now;
      constructor(...args) { super(...(args.length === 0 ? [now()] : args)); }
    };`;
  return `--import=data:text/javascript;base64,${Buffer.from(script).toString('base64')}`;
}

export class Site {
  readonly folder: string;
  /** What the webhook of web-1 has received, such as "begun Queue a is full". */
  readonly notifications: string[] = [];
  readonly #environment: NodeJS.ProcessEnv;
  readonly #children: ChildProcess[] = [];
  readonly #webhook = createServer((request, response) => {
    void json(request).then((body) => {
      const { status, findings } = body as ReceivedNotification;
      this.notifications.push(...findings.map(({ text }) => `${status} ${text}`));
      response.end();
    });
  });

  private constructor(folder: string, clockOffsetMs: number) {
    this.folder = folder;
    this.#environment = { NODE_OPTIONS: clockOption(clockOffsetMs) };
  }

  static async open(folder: string, clockOffsetMs: number): Promise<Site> {
    const site = new Site(folder, clockOffsetMs);
    const rules = {
      ...Object.fromEntries(releasedRules.map((name) => [name, false])),
      'queue-full': { metric: 'queue_length', above: 1, text: 'Queue {queue} is full' },
      'queue-overflowing': { metric: 'queue_length', above: 5, text: 'Queue {queue} overflows' },
    };
    writeFileSync(site.file('rules.json'), JSON.stringify(rules));
    mkdirSync(site.file('textfiles'));
    await new Promise<void>((resolve) => site.#webhook.listen(0, '127.0.0.1', resolve));
    return site;
  }

  file(...names: string[]): string {
    return join(this.folder, ...names);
  }

  /** Sets the length of the queue "a" of web-1. Above 1 the queue is full, and above 5 it overflows. */
  setQueueLength(length: number): void {
    writeFileSync(this.file('textfiles', 'queue'), `queue_length{queue="a"} ${length}\n`);
    renameSync(this.file('textfiles', 'queue'), this.file('textfiles', 'queue.prom'));
  }

  /** Runs a command in the folder, and returns its standard output. Rejects unless the exit code is 0. */
  starling(programs: Programs, line: string): Promise<string> {
    const options = { cwd: this.folder, env: this.#environment, timeout: deadlineMs };
    return new Promise((resolve, reject) =>
      execFile(process.execPath, [programs.cli, ...line.split(' ')], options, (error, stdout) =>
        error === null ? resolve(stdout) : reject(new Error(`${error.message}${stdout}`)),
      ),
    );
  }

  /** Starts the node of a host's folder, and waits until the node is ready. Without a seed, the node dials only itself. */
  async startNode(programs: Programs, host: string, seed?: RunningNode): Promise<RunningNode> {
    const [port, apiPort] = await freePorts(2);
    const address = `127.0.0.1:${port}`;
    const running = this.#start(programs, ['node', '--dir', host], `http://127.0.0.1:${apiPort}`, {
      ...probesOff(programs.node),
      STARLING_LISTEN: address,
      STARLING_SEEDS: seed?.address ?? address,
      STARLING_API_LISTEN: `127.0.0.1:${apiPort}`,
      // TLS would check the certificates against the real clock.
      STARLING_API_PLAINTEXT: 'true',
      STARLING_SAMPLE_INTERVAL: '500ms',
      // A fixture must not contain the mount points and the kernel of the machine that wrote it.
      STARLING_COLLECTORS_OFF: 'filesystem,system',
      STARLING_RULES: this.file('rules.json'),
      ...(host === 'web-1' && {
        STARLING_TEXTFILES: this.file('textfiles'),
        STARLING_NOTIFY: `http://127.0.0.1:${(this.#webhook.address() as AddressInfo).port}`,
      }),
    });
    const self = await eventually(
      () => `${host} is ready: ${running.output()}`,
      async () => {
        const answer = await running.get<SelfResponse>('/v1/self');
        return answer !== null && answer.node.sequence > 0 && answer.node;
      },
      deadlineMs,
    );
    return { ...running, address, self };
  }

  /** Starts the gateway of web-1. It reaches no node, because a gateway needs TLS, which the node of a site turns off. */
  async startGateway(programs: Programs): Promise<RunningProgram> {
    const [port, unusedPort] = await freePorts(2);
    const settings = {
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${port}`,
      STARLING_GATEWAY_TARGETS: `web-1=https://127.0.0.1:${unusedPort}`,
    };
    return this.#start(programs, ['gateway', '--dir', 'web-1'], `http://127.0.0.1:${port}`, settings);
  }

  /** Ends all programs. The folder stays. */
  async close(): Promise<void> {
    await Promise.all(this.#children.map((child) => stop(child, 'SIGKILL')));
    this.#webhook.close().closeAllConnections();
  }

  #start(programs: Programs, args: readonly string[], url: string, settings: NodeJS.ProcessEnv): RunningProgram {
    const env = { ...this.#environment, STARLING_METRICS_LISTEN: '127.0.0.1:0', ...settings };
    const child = spawn(process.execPath, [programs.cli, ...args], { cwd: this.folder, env });
    child.once(
      'exit',
      runOnExit(() => child.kill('SIGKILL')),
    );
    this.#children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
    return {
      url,
      get: (path) => getJson(url + path),
      output: () => output,
      stop: (signal = 'SIGTERM') => stop(child, signal),
    };
  }
}

async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.kill(signal)) await new Promise((resolve) => child.once('exit', resolve));
}
