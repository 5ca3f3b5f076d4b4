/** `starling cluster`: runs a local cluster until Ctrl+C. */
import { setTimeout as sleep } from 'node:timers/promises';
import { headlineOf, healthCheckHeader, paths as apiPaths, type NodesResponse, printable } from '@starling/contract';
import { requestGateway } from '../gateway-client.js';
import { commandName } from '../installation.js';
import { timeOf } from '../terminal.js';
import { commandExitCodes } from '../usage.js';
import { isLargeCluster } from './capacity.js';
import { clusterPaths } from './cluster-paths.js';
import { requireNoCluster, serveControl } from './control.js';
import { type ClusterOptions, LocalCluster } from './local-cluster.js';
import { executeCommand } from './run-control.js';
import { waitForSpareCpu } from './spare-cpu.js';

export const maxInitialNodes = 100;
/** The cluster stops if all its nodes end in this way, because no command can repair their settings. */
const invalidSettingsExit = 'exit code 78';
const pollIntervalMs = 1_000;
/** The status has the values of every node, so a large cluster is asked less often. */
const pollMsPerNode = 100;
/** On a computer that stays busy, the warm-up waits for spare CPU time at most this long for each node on average. */
const warmUpMsPerNode = 2_500;
/** When to warn that nodes are missing, milliseconds. */
const slowStartMs = 60_000;
/** A signal repeated within this time counts as one, milliseconds: npm repeats the signal of the terminal. */
const repeatMs = 1_000;

/** Exit codes by the convention of shells, 128 plus the number of the signal. */
const signalExitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

export async function runCluster(options: ClusterOptions): Promise<number> {
  const paths = clusterPaths();
  await requireNoCluster(paths.control);
  const stopping = new AbortController();
  const shownReasons = new Set(['']);
  let exitCode: number = commandExitCodes.done;
  const cluster: LocalCluster = await LocalCluster.open(options, paths, (member) => {
    print(`${member.name} ended unexpectedly (${member.exit}). See ${paths.logOf(member.name)}`);
    // A wrong setting ends all nodes for the same reason.
    const reason = member.lastWords();
    if (!shownReasons.has(reason))
      print(
        reason
          .split('\n')
          .map((line) => `  ${printable(line)}`)
          .join('\n'),
      );
    shownReasons.add(reason);
    if (!cluster.nodes().every(({ exit }) => exit === invalidSettingsExit)) return;
    exitCode = commandExitCodes.error;
    stopping.abort();
  });
  stopOnSignal(cluster, stopping);
  let closeControl = async () => {};
  try {
    await cluster.start();
    closeControl = await serveControl(paths.control, (request) => executeCommand(cluster, request));
    const percent = Math.round(options.ratio * 100);
    print(`Starting ${options.nodes} nodes, each connected to ${percent} % of the others. Logs: ${paths.state}/logs`);
    await cluster.startRemainingNodes(stopping.signal, (started) => {
      if (started % 5 === 0) print(`${started} of ${options.nodes} nodes have started.`);
    });
    await reportStatus(cluster, stopping.signal);
    print('Stopping ...');
  } finally {
    await closeControl();
    await cluster.stop();
  }
  print('Stopped.');
  return exitCode;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/**
 * The first signal stops the cluster gracefully, the second signal at once. No process of the cluster outlives this
 * process.
 */
function stopOnSignal(cluster: LocalCluster, stopping: AbortController): void {
  process.on('exit', () => cluster.kill());
  let firstAtMs = Number.POSITIVE_INFINITY;
  for (const [signal, code] of Object.entries(signalExitCodes)) {
    process.on(signal, () => {
      const nowMs = performance.now();
      if (nowMs - firstAtMs > repeatMs) process.exit(code);
      firstAtMs = Math.min(firstAtMs, nowMs);
      stopping.abort();
    });
  }
  // The reader of a pipe has gone, as in `starling cluster | head`.
  for (const output of [process.stdout, process.stderr]) output.on('error', () => stopping.abort());
}

/**
 * A node loads its API at the first request, and the web UI asks all nodes at once. They would then stall together, and
 * seem missing. So the nodes get their first requests in turn.
 */
async function warmUpApis(cluster: LocalCluster, signal: AbortSignal): Promise<void> {
  print('Preparing the nodes for the web UI ...');
  const nodes = cluster.nodes();
  const deadlineMs = performance.now() + warmUpMsPerNode * nodes.length;
  for (const [index, { name }] of nodes.entries()) {
    if (index > 0 && index % 10 === 0) print(`${index} of ${nodes.length} nodes are prepared.`);
    if (performance.now() < deadlineMs) await waitForSpareCpu(nodes.length, signal);
    if (signal.aborted) return;
    await readGateway(`${cluster.url}${apiPaths.self}?target=${name}`);
  }
}

/** Prints the status of the cluster whenever it changes, until the signal. */
async function reportStatus(cluster: LocalCluster, signal: AbortSignal): Promise<void> {
  const { nodes } = cluster.options;
  const startedAtMs = performance.now();
  let last = '';
  let isComplete = false;
  let isLate = false;
  while (!signal.aborted) {
    const status = await readGateway<NodesResponse>(`${cluster.url}${apiPaths.nodes}?deprecated=false`);
    // A user may stop or add a node during a long start.
    const expected = cluster.nodes().filter(({ state }) => state === 'running' || state === 'ended').length;
    const haveAllJoined = isComplete || (status !== null && status.counts.alive >= expected);
    const line = status === null ? last : lineOf(status, haveAllJoined ? null : nodes);
    if (line !== last) print(line);
    last = line;
    if (haveAllJoined && !isComplete) {
      isComplete = true;
      if (isLargeCluster(nodes)) await warmUpApis(cluster, signal);
      if (signal.aborted) return;
      const services = cluster.shop.map(({ name, node }) => (node === null ? name : `${name} on ${node}`));
      const shopHint = `The shop runs as ${services.join(', ')}.
To break the shop: ${commandName()} kill database | start database | checks
To watch an investigation: ${commandName()} demo hang database | demo fail database | demo repair database\n`;
      print(`
Open ${cluster.url}
In a second terminal: ${commandName()} kill node-${nodes} | start node-${nodes} | add | status | help
${services.length === 0 ? '' : shopHint}Ctrl+C stops the cluster.
`);
    }
    if (!isComplete && !isLate && performance.now() - startedAtMs > slowStartMs) {
      isLate = true;
      const running = cluster.nodes().filter(({ state }) => state === 'running').length;
      print(`Some nodes have not joined after a minute. ${running} of ${nodes} processes are running. See the logs.`);
    }
    await sleep(Math.max(pollIntervalMs, pollMsPerNode * nodes), undefined, { signal }).catch(() => undefined);
  }
}

/**
 * `expected`: how many nodes are starting; the headline would take the nodes that have joined for the whole network.
 */
function lineOf(status: NodesResponse, expected: number | null): string {
  if (expected !== null) return `${status.counts.alive} of ${expected} machines report.`;
  // A check has no result in the first seconds of its probers, which is not worth a line.
  const findings = (status.findings ?? []).filter(({ cause, isQuiet }) => cause !== 'check-unknown' || !isQuiet);
  return headlineOf(status.nodes, findings, (iso) => timeOf(iso, status.asOf.time));
}

/** Null while the gateway or its node does not answer. */
async function readGateway<Answer>(url: string): Promise<Answer | null> {
  try {
    const response = await requestGateway(url, {
      // The status needs no live samples, which would keep all nodes of a large cluster busy while nobody watches.
      headers: { [healthCheckHeader]: 'true' },
      signal: AbortSignal.timeout(2_000),
    });
    return response.ok ? (JSON.parse(await response.text()) as Answer) : null;
  } catch {
    return null;
  }
}
