/** A network in two processes, each beside the other on one machine. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { issueIdentities } from './bench-node.mjs';

/** The first seconds close surplus connections and shape the broadcast trees. */
const settleMs = 30_000;
const processes = 2;
/** Timeout of a reply. The longest wait is until all nodes know each other. */
const replyMs = 90_000;

/**
 * Runs `nodes` nodes in two processes until all know each other and the network has settled, then measures for `seconds`.
 * Every `intervalMs` each node publishes one bundle: a sample and `reports` records of `reportBytes` bytes.
 * Returns sums over both processes of the merged bundles of other nodes; `samplesMs` are their latencies, sorted.
 * With `quick`, 2 nodes run for about a second.
 */
export async function runFleet({ nodes: wanted = 16, seconds, intervalMs, reports, reportBytes, quick }) {
  const nodes = quick ? 2 : wanted;
  const identities = await issueIdentities(nodes);
  const share = nodes / processes;
  const workers = [];
  const seeds = [];
  for (let i = 0; i < processes; i++) {
    const worker = fork(new URL('fleet-worker.mjs', import.meta.url), { execArgv: [] });
    workers.push(worker);
    worker.send({
      identities: identities.slice(i * share, (i + 1) * share),
      nodes,
      seeds: [...seeds],
      intervalMs,
      reports,
      reportBytes,
    });
    seeds.push(...(await reply(worker)).addresses);
  }
  try {
    await Promise.all(workers.map((worker) => ask(worker, 'complete')));
    await new Promise((resolve) => setTimeout(resolve, quick ? 0 : settleMs));
    await Promise.all(workers.map((worker) => ask(worker, 'begin')));
    await new Promise((resolve) => setTimeout(resolve, (quick ? 1 : seconds) * 1_000));
    // A short run can fall between two samples, and no figure can be computed without a delivery.
    await Promise.all(workers.map((worker) => ask(worker, 'delivered')));
    const counts = await Promise.all(workers.map((worker) => ask(worker, 'count')));
    const sum = (field) => counts.reduce((total, count) => total + count[field], 0);
    return {
      bundles: sum('bundles'),
      records: sum('records'),
      cpuMs: sum('cpuMs'),
      wireBytes: sum('wireBytes'),
      signedBytes: sum('signedBytes'),
      samplesMs: counts.flatMap(({ samplesMs }) => samplesMs).sort((a, b) => a - b),
    };
  } finally {
    for (const worker of workers) worker.kill('SIGKILL');
  }
}

async function ask(worker, question) {
  worker.send({ question });
  return reply(worker);
}

async function reply(worker) {
  const timeout = AbortSignal.timeout(replyMs);
  const ended = once(worker, 'exit', { signal: timeout }).then(([code]) => {
    throw new Error(`a worker ended with exit code ${code}`);
  });
  const [message] = await Promise.race([once(worker, 'message', { signal: timeout }), ended]);
  return message;
}

export function quantile(sorted, share) {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];
}
