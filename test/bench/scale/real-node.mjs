/** The measured node: a process as the image starts it, and what its ports and /proc tell about it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { root } from '../../../scripts/setup.ts';
import { probesOff } from '../../support/probes-off.mjs';
import { cluster } from '../bench-node.mjs';

/** USER_HZ of proc(5). */
const tickMs = 10;
const keptOutputCharacters = 4_000;

/** Extra root certificates, which the image does not have, would cost each node 1 MiB. */
const inherited = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };

/** All nodes measure the same machine, so its real conditions would start and end on all of them at once. */
export const loadRulesOff = {
  'cpu-busy': false,
  'io-pressure': false,
  'memory-pressure': false,
  'out-of-memory': false,
};

/** Returns the settings with which a node reports its stalls to `timeRead`. */
export function stallSettings(folder) {
  return {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require "${join(import.meta.dirname, 'longest-turn.cjs')}"`,
    LONGEST_TURN_FILE: join(folder, 'longest-turn'),
  };
}

function imageFlags() {
  const [, command] = /^ENTRYPOINT (.*services\/node\/.*)$/m.exec(readFileSync(join(root, 'Dockerfile'), 'utf8'));
  return JSON.parse(command).filter((word) => word.startsWith('--'));
}

function imageEnvironment() {
  const lines = readFileSync(join(root, 'Dockerfile'), 'utf8').matchAll(/^ENV (\w+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
}

/** Resolves with the body, or with null if the answer is incomplete or no success. */
function get(url, options) {
  return new Promise((resolve) => {
    const fail = () => resolve(null);
    const client = url.startsWith('https:') ? https : http;
    const request = client.get(url, { agent: false, ...options, signal: AbortSignal.timeout(120_000) }, (response) => {
      const chunks = [];
      response.on('data', (chunk) => chunks.push(chunk)).on('error', fail);
      response.on('end', () => resolve(response.statusCode === 200 ? Buffer.concat(chunks) : null));
    });
    request.on('error', fail);
  });
}

/** Resolves with the first message of a stream, or with null. */
function firstMessage(url, options) {
  const socket = new WebSocket(url, { ...options, maxPayload: 0 });
  return new Promise((resolve) => {
    socket.on('message', resolve);
    for (const event of ['error', 'close']) socket.on(event, () => resolve(null));
  }).finally(() => socket.terminate());
}

/** A leaf of the authority in this folder, whose URI has this path. */
export async function issue({ folder, authority, name, path }) {
  const read = (...file) => readFileSync(join(folder, ...file), 'utf8');
  await authority.issueLeaf({ name, uri: `spiffe://${cluster}/${path}`, days: 1 });
  return { chainPem: read(name, 'tls.crt'), keyPem: read(name, 'tls.key'), rootsPem: read('ca.crt') };
}

/** The `settings` and `tls` of a `RealNode`. */
export async function prepareNode({ folder, authority, name, seeds }) {
  const own = await issue({ folder, authority, name, path: `leaf/${name}` });
  const [gossip, api, metrics] = await freePorts(3);
  return {
    tls: { cert: own.chainPem, key: own.keyPem, ca: own.rootsPem, checkServerIdentity: () => undefined },
    settings: {
      STARLING_CLUSTER: cluster,
      STARLING_NAME: name,
      STARLING_TRUST_DIR: join(folder, 'trust'),
      STARLING_CERTIFICATE_DIR: join(folder, name),
      STARLING_DATA_DIR: join(folder, `data-${name}`),
      STARLING_LISTEN: `127.0.0.1:${gossip}`,
      STARLING_API_LISTEN: `127.0.0.1:${api}`,
      STARLING_METRICS_LISTEN: `127.0.0.1:${metrics}`,
      STARLING_SEEDS: seeds.join(','),
    },
  };
}

export class RealNode {
  /** Whether the node's log says that the node is downloading the network. */
  isCatchingUp = false;
  /** The time from the start until the node had every member with its values. */
  presentAfterMs;
  /** Each member that the node has called failed, with the time since the node's start. */
  failures = [];
  #process;
  #options;
  #agent;

  /** `options`: `program`, `settings`, and `tls` of a client of the API. */
  constructor(options) {
    this.#options = options;
    this.#process = spawn(process.execPath, [...imageFlags(), options.program], {
      env: { ...inherited, ...imageEnvironment(), ...probesOff(options.program), ...options.settings },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#reportCrash();
    const startMs = performance.now();
    createInterface({ input: this.#process.stdout }).on('line', (line) => {
      if (line.includes('Catching up with the network')) this.isCatchingUp = true;
      if (line.includes('their histories follow')) this.presentAfterMs = performance.now() - startMs;
      if (line.includes('"state":"failed"'))
        this.failures.push(`${JSON.parse(line).name} after ${Math.round((performance.now() - startMs) / 1_000)} s`);
      if (line.includes('Catching up ended')) this.isCatchingUp = false;
    });
  }

  get pid() {
    return this.#process.pid;
  }

  get hasEnded() {
    return this.#process.exitCode !== null || this.#process.signalCode !== null;
  }

  async stop() {
    if (this.#process.kill()) await once(this.#process, 'exit');
  }

  /** From the API or from the metrics port, by the path. Requests with `isKeptAlive` share one connection. */
  get(path, { isKeptAlive = false } = {}) {
    const { settings, tls } = this.#options;
    const agent = isKeptAlive && (this.#agent ??= new https.Agent({ ...tls, keepAlive: true }));
    if (path.startsWith('/v1/stream')) return firstMessage(`wss://${settings.STARLING_API_LISTEN}${path}`, tls);
    if (path.startsWith('/v1/')) return get(`https://${settings.STARLING_API_LISTEN}${path}`, { ...tls, agent });
    const headers = { 'x-prometheus-scrape-timeout-seconds': '60' };
    return get(`http://${settings.STARLING_METRICS_LISTEN}${path}`, { headers });
  }

  /** Scrapes the node as Prometheus does, with gzip and on one connection, until the node ends. */
  keepScraping(intervalMs, path = '/metrics') {
    const options = { agent: new http.Agent({ keepAlive: true }), headers: { 'accept-encoding': 'gzip' } };
    const url = `http://${this.#options.settings.STARLING_METRICS_LISTEN}${path}`;
    const timer = setInterval(() => get(url, options), intervalMs).unref();
    this.#process.on('exit', () => clearInterval(timer));
  }

  /** Resolves with a function that adds up the series of a family that have this label value. */
  async scrape() {
    const lines = String((await this.get('/metrics')) ?? '').split('\n');
    return (family, value) =>
      lines
        .filter((line) => line.split(/[{ ]/)[0] === family && (value === undefined || line.includes(`="${value}"`)))
        .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);
  }

  usage() {
    const fields = this.#read('stat').split(') ').at(-1).split(' ');
    return {
      cpuMs: tickMs * (Number(fields[11]) + Number(fields[12])),
      peakMiB: Number(/VmHWM:\s+(\d+)/.exec(this.#read('status'))[1]) / 1_024,
      residentMiB: Number(/VmRSS:\s+(\d+)/.exec(this.#read('status'))[1]) / 1_024,
      writtenBytes: Number(/^write_bytes: (\d+)/m.exec(this.#read('io'))[1]),
    };
  }

  /** `stallMs` is the most CPU time of one turn of the event loop during the read. It needs `stallSettings`. */
  async timeRead(path) {
    await this.takeLongestTurnMs();
    const startCpuMs = this.usage().cpuMs;
    const body = await this.get(path);
    return { body, stallMs: await this.takeLongestTurnMs(), cpuMs: this.usage().cpuMs - startCpuMs };
  }

  async takeLongestTurnMs() {
    const file = this.#options.settings.LONGEST_TURN_FILE;
    writeFileSync(file, '');
    this.#process.kill('SIGUSR2');
    while (readFileSync(file, 'utf8') === '') {
      if (this.hasEnded) throw new Error('the node ended during a read');
      await sleep(5);
    }
    return Number(readFileSync(file, 'utf8'));
  }

  /** Prints the last output of a node that crashes, which a long run may not repeat. */
  #reportCrash() {
    let output = '';
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream.on('data', (chunk) => (output = `${output}${chunk}`.slice(-keptOutputCharacters)));
    this.#process.on('close', (code, signal) => {
      if (code === 0 || signal === 'SIGKILL' || signal === 'SIGTERM') return;
      const end = signal ?? `exit code ${code}`;
      process.stderr.write(`The node ${this.#options.settings.STARLING_NAME} has ended with ${end}:\n${output}\n`);
    });
  }

  #read(file) {
    return readFileSync(`/proc/${this.#process.pid}/${file}`, 'utf8');
  }
}
