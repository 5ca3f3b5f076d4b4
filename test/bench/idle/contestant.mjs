/** Runs ten nodes or one node_exporter for `../idle.mjs`, and prints what one process costs. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/dist/authority/authority.js';
import { freePorts } from '../../../services/cli/dist/cluster/free-ports.js';
import { root } from '../../../services/cli/setup.mjs';
import { prepareNode, RealNode } from '../scale/real-node.mjs';
import { cluster } from '../bench-node.mjs';
import { storeFullPast } from './full-past.mjs';

/** `past` is `full` or `none` for `../past.mjs`, which also sets the times. */
const { exporter, quick, past, onlyQuiet, ...times } = JSON.parse(process.argv[2]);
/** V8 compiles and collects in the first minutes what the start has left. */
const settleMs = times.settleMs ?? (quick ? 0 : 180_000);
const observationMs = times.observationMs ?? (quick ? 500 : 120_000);
const scrapeIntervalMs = 15_000;
const patienceMs = 150_000;

process.stdout.write(JSON.stringify(exporter === undefined ? await measureNodes() : await measureExporter()));

async function measureExporter() {
  const [port] = await freePorts(1);
  // Debian's build turns the systemd collector on, and the original does not.
  const flags = [`--web.listen-address=127.0.0.1:${port}`, '--no-collector.systemd'];
  const child = spawn(exporter, flags, { stdio: 'ignore' });
  const scrape = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).arrayBuffer();
  const scraping = setInterval(scrape, scrapeIntervalMs);
  try {
    await sleep(settleMs + scrapeIntervalMs / 2);
    return { quiet: await observe([child.pid], observationMs) };
  } finally {
    clearInterval(scraping);
    child.kill();
  }
}

async function measureNodes() {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const nodes = [];
  try {
    const authority = await openAuthority(folder, cluster);
    const seeds = [];
    for (let i = 0; i < (quick ? 3 : 10); i++) {
      const ownSeeds = past === undefined ? seeds.slice(0, 3) : seeds;
      const options = await prepareNode({ folder, authority, name: `node-${i}`, seeds: ownSeeds });
      // Each connection adds keep-alives, so two networks can be compared only if both have every connection.
      if (past !== undefined) options.settings.STARLING_CONNECTION_RATIO = '1';
      seeds.push(options.settings.STARLING_LISTEN);
      options.settings.STARLING_CHANGES = String(past !== 'none');
      if (past === 'full') storeFullPast(options.settings.STARLING_DATA_DIR, Date.now());
      nodes.push(new RealNode({ ...options, program: join(root, 'services/node/dist/bundle.js') }));
    }
    const pids = nodes.map(({ pid }) => pid);
    const untilAll = (some, family, label, value) =>
      Promise.all(some.map((node) => until(family, async () => (await node.scrape())(family, label) === value)));
    const untilQuiet = () => quick || untilAll(nodes, 'starling_sample_interval_seconds', undefined, 15);
    await untilAll(nodes, 'starling_members', 'alive', nodes.length);
    await sleep(settleMs);
    const quiet = await observe(pids, observationMs);
    if (onlyQuiet) {
      const scrapes = await Promise.all(nodes.map((node) => node.scrape()));
      return { quiet, connections: scrapes.reduce((sum, scraped) => sum + scraped('starling_peers'), 0) / 2 };
    }

    const read = async () => JSON.parse(await nodes[0].get('/v1/nodes')).nodes;
    const wakeSeconds = await timed(() =>
      until('fresh values', async () => (await read()).every(({ ageSeconds }) => ageSeconds < 1.2)),
    );

    await sleep(settleMs / 6);
    await untilQuiet();
    // A scrape publishes a sample, and the death shall come long after one.
    await sleep(settleMs / 20);
    process.kill(pids[0], 'SIGKILL');
    const detectionSeconds = await timed(async () => {
      await sleep(8_000);
      await untilAll(nodes.slice(1), 'starling_members', 'failed', 1);
    });
    return { quiet, wakeSeconds, detectionSeconds };
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
    rmSync(folder, { recursive: true, force: true });
  }
}

async function until(what, isReached) {
  for (const deadlineMs = performance.now() + patienceMs; !(await isReached()); await sleep(200))
    if (performance.now() > deadlineMs) throw new Error(`${patienceMs / 1_000} s passed while waiting for ${what}`);
}

async function timed(act) {
  const startMs = performance.now();
  await act();
  return (performance.now() - startMs) / 1_000;
}

/** Means over the processes. Each packet of the network namespace counts once, with its IP header. */
async function observe(pids, durationMs) {
  const mean = (read) => pids.reduce((sum, pid) => sum + read(pid), 0) / pids.length;
  const [cpuBefore, bytesBefore] = [mean(cpuMsOf), sentBytes()];
  await sleep(durationMs);
  return {
    cpuPercent: (100 * (mean(cpuMsOf) - cpuBefore)) / durationMs,
    bytesPerSecond: (1_000 * (sentBytes() - bytesBefore)) / pids.length / durationMs,
    residentMiB: mean((pid) => /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1] / 1_024),
  };
}

function cpuMsOf(pid) {
  const threadMs = (thread) => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0] / 1e6;
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadMs(thread), 0);
}

function sentBytes() {
  const lines = readFileSync('/proc/net/netstat', 'utf8').split('\n');
  const [names, values] = lines.filter((line) => line.startsWith('IpExt')).map((line) => line.split(' '));
  return Number(values[names.indexOf('OutOctets')]);
}
