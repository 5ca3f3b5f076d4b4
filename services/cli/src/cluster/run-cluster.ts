/** `starling demo`: runs a local cluster until Ctrl+C. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  healthCheckHeader,
  isProgram,
  learningSeconds,
  paths as apiPaths,
  type NodesResponse,
  printable,
} from '@starling/contract';
import { requestGateway } from '../gateway-client.ts';
import { commandExitCodes } from '../usage.ts';
import { clusterPaths } from './cluster-paths.ts';
import { requireNoCluster, serveControl } from './control.ts';
import { type ClusterOptions, LocalCluster } from './local-cluster.ts';
import { executeCommand } from './run-control.ts';
import { describeInvitation, describeWelcome } from './screens.ts';
import { waitForSpareCpu } from './spare-cpu.ts';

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
    await guideUser(cluster, stopping.signal);
    if (!stopping.signal.aborted) await new Promise((resolve) => stopping.signal.addEventListener('abort', resolve));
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
  // The reader of a pipe has gone, as in `starling demo | head`.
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

/** Prints the progress of the start, then the address of the web UI, and at last the faults to try. */
async function guideUser(cluster: LocalCluster, signal: AbortSignal): Promise<void> {
  await waitForAllNodes(cluster, signal);
  if (!signal.aborted) await warmUpApis(cluster, signal);
  const { options, url } = cluster;
  if (!signal.aborted) print(options.scenario.describeWelcome?.(url) ?? describeWelcome(url));
  await pollStatus(cluster, signal, hasLearned);
  if (!signal.aborted) print(describeInvitation(cluster.suggestFaults()));
}

/** The node that answers has started together with the other first nodes. The hint of the web UI waits for the same time. */
function hasLearned(status: NodesResponse | null): boolean {
  const answering = status?.nodes.find(({ id }) => id === status.asOf.node);
  return (answering?.stateSinceSeconds ?? 0) >= learningSeconds;
}

async function waitForAllNodes(cluster: LocalCluster, signal: AbortSignal): Promise<void> {
  const { nodes } = cluster.options;
  let warnAtMs = performance.now() + slowStartMs;
  let shownCount = 0;
  await pollStatus(cluster, signal, (status) => {
    const alive = status?.nodes.filter((node) => node.state === 'alive' && !isProgram(node)).length ?? shownCount;
    if (alive !== shownCount) print(`${alive} of ${nodes} machines report.`);
    shownCount = alive;
    // A user may stop or add a node during a long start.
    const expected = cluster.nodes().filter(({ state }) => state === 'running' || state === 'ended').length;
    if (status !== null && alive >= expected) return true;
    if (performance.now() > warnAtMs) {
      warnAtMs = Number.POSITIVE_INFINITY;
      const running = cluster.nodes().filter(({ state }) => state === 'running').length;
      print(`Some nodes have not joined after a minute. ${running} of ${nodes} processes are running. See the logs.`);
    }
    return false;
  });
}

/** Reads the status of the cluster again and again, until `isDone` returns true or the signal aborts. */
async function pollStatus(
  cluster: LocalCluster,
  signal: AbortSignal,
  isDone: (status: NodesResponse | null) => boolean,
): Promise<void> {
  const intervalMs = Math.max(pollIntervalMs, pollMsPerNode * cluster.options.nodes);
  const url = `${cluster.url}${apiPaths.nodes}`;
  while (!signal.aborted && !isDone(await readGateway<NodesResponse>(url)))
    await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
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
