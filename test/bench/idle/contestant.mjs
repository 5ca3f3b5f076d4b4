/** Runs ten nodes, one node_exporter or a Prometheus stack for `../idle.mjs`, and prints the cost for one machine. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { root } from '../../../scripts/setup.ts';
import { apartFromMachine } from '../../support/probes-off.mjs';
import { loadRulesOff, prepareNode, RealNode } from '../scale/real-node.mjs';
import { cluster } from '../bench-node.mjs';
import { cpuMsOf, readProc } from '../proc.mjs';
import { startNameServer } from './name-server.mjs';
import { startPods, startProbes } from './pods.mjs';
import { scrapeIntervalMs, startExporter, startStack } from './prometheus.mjs';

const {
  exporter,
  stack,
  program,
  isIsolated,
  quick,
  isScraped,
  pods,
  onlyQuiet,
  customSeries,
  isTelemetryOnly,
  ...times
} = JSON.parse(process.argv[2]);
/** V8 compiles and collects in the first minutes what the start has left. */
const settleMs = times.settleMs ?? (quick ? 0 : 180_000);
const observationMs = times.observationMs ?? (quick ? 500 : 120_000);
const patienceMs = 150_000;
const machines = quick ? (pods === undefined ? 3 : 2) : 10;
/** This node counts its wake-ups by source. Counting costs CPU time and memory, so the means leave this node out. */
const countingNode = machines >> 1;

const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
try {
  const measure = stack !== undefined ? measureStack : exporter !== undefined ? measureExporter : measureNodes;
  process.stdout.write(JSON.stringify(await measure()));
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

async function measureExporter() {
  const [port] = await freePorts(1);
  const child = startExporter(exporter, `127.0.0.1:${port}`);
  const scrape = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).arrayBuffer();
  const scraping = setInterval(scrape, scrapeIntervalMs);
  try {
    await sleep(settleMs + scrapeIntervalMs / 2);
    return { quiet: await observe([child.pid]) };
  } finally {
    clearInterval(scraping);
    child.kill();
  }
}

async function measureStack() {
  const children = await startStack(stack, machines, folder);
  const pids = children.map(({ pid }) => pid);
  try {
    await sleep(settleMs);
    return { quiet: await observe(pids, machines) };
  } finally {
    await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }
}

async function measureNodes() {
  const nodes = [];
  const wakeUpsFile = join(folder, 'wake-ups.json');
  // Inside their own namespaces, the nodes may run all features.
  if (isIsolated) startNameServer(folder);
  const otherPods = pods === undefined ? null : await startPods(folder, pods);
  writeFileSync(join(folder, 'rules.json'), JSON.stringify(loadRulesOff));
  if (customSeries !== undefined) {
    mkdirSync(join(folder, 'metrics'));
    const lines = Array.from({ length: customSeries }, (_, i) => `queue_length{queue="queue-${i}"} ${i}\n`);
    writeFileSync(join(folder, 'metrics', 'queues.prom'), lines.join(''));
  }
  try {
    const authority = await openAuthority(folder, cluster);
    const seeds = [];
    const isFullMesh = customSeries !== undefined;
    for (let i = 0; i < machines; i++) {
      const ownSeeds = isFullMesh ? seeds : seeds.slice(0, 3);
      const options = await prepareNode({ folder, authority, name: `node-${i}`, seeds: ownSeeds });
      // Each connection adds keep-alives, so two networks can be compared only if both have every connection.
      if (isFullMesh) options.settings.STARLING_CONNECTION_RATIO = '1';
      options.settings.STARLING_RULES = join(folder, 'rules.json');
      seeds.push(options.settings.STARLING_LISTEN);
      options.settings.STARLING_CHANGES = 'true';
      if (isIsolated) for (const name of Object.keys(apartFromMachine)) options.settings[name] = undefined;
      if (customSeries !== undefined) options.settings.STARLING_TEXTFILES = join(folder, 'metrics');
      if (isTelemetryOnly) options.settings.STARLING_TELEMETRY_ONLY = 'true';
      Object.assign(options.settings, otherPods?.settings);
      if (otherPods !== null) startProbes(options.settings.STARLING_METRICS_LISTEN);
      if (i === countingNode) {
        options.settings.NODE_OPTIONS = `--require "${join(import.meta.dirname, 'wake-ups.cjs')}"`;
        options.settings.WAKE_UPS_FILE = wakeUpsFile;
      }
      nodes.push(new RealNode({ ...options, program: program ?? join(root, 'services/node/dist/bundle.js') }));
    }
    const pids = nodes.map(({ pid }) => pid);
    const untilAll = (some, family, label, value) =>
      Promise.all(some.map((node) => until(family, async () => (await node.scrape())(family, label) === value)));
    const untilQuiet = () => quick || untilAll(nodes, 'starling_sample_interval_seconds', undefined, 15);
    // Scrapes during the start of all contestants would overload the machine, so the members are counted afterwards.
    await sleep(settleMs / 2);
    await untilAll(nodes, 'starling_members', 'alive', nodes.length);
    await sleep(settleMs / 2);
    const takeWakeUps = async () => {
      rmSync(wakeUpsFile, { force: true });
      process.kill(pids[countingNode], 'SIGUSR2');
      await until('the wake-ups', () => statSync(wakeUpsFile, { throwIfNoEntry: false })?.size > 0);
      return Object.entries(JSON.parse(readFileSync(wakeUpsFile, 'utf8')));
    };
    await takeWakeUps();
    const quiet = await observe(pids.toSpliced(countingNode, 1), machines - 1, machines);
    const wakeUps = (await takeWakeUps()).map(([source, count]) => [source, (1_000 * count) / observationMs]);
    if (customSeries !== undefined && program === undefined) {
      const { metrics } = JSON.parse(await nodes[0].get('/v1/series?node=node-0'));
      return { quiet, storedSeries: metrics.reduce((sum, { series }) => sum + series, 0) };
    }
    const scraped = isScraped ? await observeScraped(nodes) : undefined;
    if (onlyQuiet) return { quiet, scraped };

    const read = async () => JSON.parse(await nodes[0].get('/v1/nodes')).nodes;
    const wakeSeconds = await timed(() =>
      until('fresh values', async () => (await read()).every(({ ageSeconds }) => ageSeconds < 1.2)),
    );

    await sleep(settleMs / 6);
    await untilQuiet();
    process.kill(pids[0], 'SIGKILL');
    const detectionSeconds = await timed(async () => {
      await sleep(8_000);
      await untilAll(nodes.slice(1), 'starling_members', 'failed', 1);
    });
    return { quiet, scraped, wakeUps, wakeSeconds, detectionSeconds };
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
    otherPods?.stop();
  }
}

/** As with the chart, each node is scraped at a moment of its own, and one node also serves the whole network. */
async function observeScraped(nodes) {
  await nodes[1].get('/metrics/network');
  nodes[1].keepScraping(scrapeIntervalMs, '/metrics/network');
  for (const node of nodes) {
    node.keepScraping(scrapeIntervalMs);
    await sleep(quick ? 0 : scrapeIntervalMs / nodes.length);
  }
  const pids = nodes.map(({ pid }) => pid);
  return observe(pids.toSpliced(countingNode, 1), machines - 1, machines);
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

/**
 * Returns the cost of the processes, divided by the number of machines that they stand for. Each packet of the network
 * namespace counts once, with its IP header, and is divided by `senders`.
 */
async function observe(pids, machineCount = 1, senders = machineCount) {
  const mean = (read) => pids.reduce((sum, pid) => sum + read(pid), 0) / machineCount;
  const fieldOf = (file, name) =>
    mean((pid) => Number(readProc(pid, file).split(`\n${name}:`)[1].trim().split(/\s/)[0]));
  const totals = () => ({
    cpuMs: mean(cpuMsOf),
    sentBytes: sentBytes() / senders,
    wakeUps: fieldOf('status', 'voluntary_ctxt_switches'),
    writtenBytes: fieldOf('io', 'write_bytes'),
  });
  const before = totals();
  await sleep(observationMs);
  const after = totals();
  const perSecond = (name) => (1_000 * (after[name] - before[name])) / observationMs;
  return {
    cpuPercent: perSecond('cpuMs') / 10,
    bytesPerSecond: perSecond('sentBytes'),
    wakeUpsPerSecond: perSecond('wakeUps'),
    writtenMegabytesPerDay: (86_400 * perSecond('writtenBytes')) / 1e6,
    residentMiB: fieldOf('status', 'VmRSS') / 1_024,
    anonymousMiB: fieldOf('status', 'RssAnon') / 1_024,
  };
}

function sentBytes() {
  const lines = readFileSync('/proc/net/netstat', 'utf8').split('\n');
  const [names, values] = lines.filter((line) => line.startsWith('IpExt')).map((line) => line.split(' '));
  return Number(values[names.indexOf('OutOctets')]);
}
