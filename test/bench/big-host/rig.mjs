/** Starts the processes of the big host, with a temporary certificate authority. */
import { spawn } from 'node:child_process';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const cluster = 'scale';
const fromCheckout = (path) => import(pathToFileURL(resolve(path)).href);
export const round = (value, digits = 0) => Number(value.toFixed(digits));

/** The flags of Node.js with which the image starts this service. */
export function imageFlags(service) {
  const lines = readFileSync('Dockerfile', 'utf8').split('\n');
  const line = lines.find((one) => one.startsWith('ENTRYPOINT') && one.includes(`services/${service}/`));
  return JSON.parse(line.slice('ENTRYPOINT'.length)).filter((word) => word.startsWith('--'));
}

/** The folder and the child processes end with this process. */
export async function openRig() {
  const folder = mkdtempSync(join(tmpdir(), 'starling-scale-'));
  const children = [];
  process.on('exit', () => {
    for (const child of children) child.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
  const { openAuthority } = await fromCheckout('services/cli/src/authority/authority.ts');
  const authority = await openAuthority(join(folder, 'ca'), cluster);
  const issue = async (name, path) =>
    (await authority.issueLeaf({ name, uri: `spiffe://${cluster}/${path}`, days: 1 })).directory;
  const start = (name, [command, ...args], env = {}) => {
    const log = join(folder, `${name}.log`);
    const file = openSync(log, 'w');
    const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: ['ignore', file, file] });
    children.push(child);
    return Object.assign(child, { log });
  };
  const common = { STARLING_CLUSTER: cluster, STARLING_TRUST_DIR: join(folder, 'ca', 'trust') };
  /** Gossip at `port`, the API at the next one, metrics at the one after that. */
  const nodeSettings = async (name, port, seeds) => ({
    ...common,
    STARLING_NAME: name,
    STARLING_LISTEN: `127.0.0.1:${port}`,
    STARLING_API_LISTEN: `127.0.0.1:${port + 1}`,
    STARLING_METRICS_LISTEN: `127.0.0.1:${port + 2}`,
    STARLING_DATA_DIR: join(folder, name),
    STARLING_CERTIFICATE_DIR: await issue(name, `leaf/${name}`),
    STARLING_SEEDS: seeds.map((seed) => `127.0.0.1:${seed}`).join(),
  });
  return { folder, start, nodeSettings };
}

/**
 * Returns the settings of a node that shares its machine with others, and gives it a name server, because a failing DNS
 * probe is a finding. Call it once, and only in new network and mount namespaces.
 */
export async function healthySurroundings({ folder }) {
  (await fromCheckout('test/bench/idle/name-server.mjs')).startNameServer(folder);
  const rules = join(folder, 'rules.json');
  writeFileSync(rules, JSON.stringify({ 'cpu-busy': false, 'io-pressure': false, 'memory-pressure': false }));
  return { STARLING_RULES: rules, MALLOC_ARENA_MAX: '1' };
}

/** Status 0 if there was no complete answer. */
export function get(url, options = {}) {
  return new Promise((done) => {
    const fail = () => done({ status: 0, body: Buffer.alloc(0) });
    const request = http.get(url, { signal: AbortSignal.timeout(120_000), ...options }, (response) => {
      const chunks = [];
      response.on('data', (chunk) => chunks.push(chunk)).on('error', fail);
      response.on('end', () => done({ status: response.statusCode, body: Buffer.concat(chunks) }));
    });
    request.on('error', fail);
  });
}

export async function until(check, seconds, pauseMs = 500) {
  for (const end = Date.now() + 1_000 * seconds; Date.now() < end; await sleep(pauseMs)) if (await check()) return true;
  return false;
}

export function peakMiBOf(pid) {
  return Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1_024;
}
