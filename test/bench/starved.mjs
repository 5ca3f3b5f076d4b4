/** One real node joins the played network of `scale` twice: with a whole core, and with a fifth of a core. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { inPlayedNetwork, waitFor } from './scale/network.mjs';

const starvedShare = 0.2;
const maxSlowdown = 5;
/** The starved join is given up after this many times the duration of the first join. */
const abandonedSlowdown = 8;
/** As the default period of a cgroup, this limits the CPU time that a process can save up. */
const periodMs = 100;

export function measure(options) {
  return inPlayedNetwork(options, async (network) => {
    const whole = await timeJoin(network, 1, 600_000);
    const starved = await timeJoin(network, options.quick ? 1 : starvedShare, abandonedSlowdown * whole.ms + 10_000);
    return [
      {
        name: `time to join ${network.machines} with a fifth of a core, against a whole core`,
        value: starved.ms / whole.ms,
        unit: 'x',
        atMost: maxSlowdown,
        from: `${starved.text}; against ${whole.text}`,
      },
    ];
  });
}

async function timeJoin({ machines, dataDir, startNode }, share, timeoutMs) {
  rmSync(join(dataDir, 'nodes.json'), { force: true });
  const node = startNode();
  const startMs = performance.now();
  const release = limitCpu(node, share);
  // The answer is small, so that the polling takes little of the node's CPU time.
  const hasJoined = async () => {
    const { asOf, counts } = JSON.parse(await node.get('/v1/self')) ?? {};
    return counts?.alive >= machines && asOf.catchingUpSince === undefined ? true : null;
  };
  const isJoined = await waitFor(node, 'it knew all machines', hasJoined, timeoutMs).catch(() => false);
  const ms = performance.now() - startMs;
  release();
  const { cpuMs } = node.usage();
  const sum = await node.scrape();
  await node.stop();
  const parts = [
    `${(ms / 1_000).toFixed(0)} s${isJoined ? '' : `, given up at ${sum('starling_members', 'alive')} machines`}`,
    `${(cpuMs / 1_000).toFixed(1)} s of CPU`,
    `${sum('starling_message_records_total', 'received')} bundles received`,
    `${sum('starling_message_records_total', 'sent')} sent`,
    `${sum('starling_member_changes_total', 'failed')} false failures`,
  ];
  return { ms, text: parts.join(', ') };
}

/** Suspends the node whenever it has used more than its share of a core. Returns the function that ends the limit. */
function limitCpu(node, share) {
  let creditMs = 0;
  let last = { atMs: performance.now(), cpuMs: 0 };
  const timer = setInterval(() => {
    if (node.hasEnded) return;
    const now = { atMs: performance.now(), cpuMs: node.usage().cpuMs };
    creditMs = Math.min(share * periodMs, creditMs + share * (now.atMs - last.atMs) - (now.cpuMs - last.cpuMs));
    last = now;
    process.kill(node.pid, creditMs < 0 ? 'SIGSTOP' : 'SIGCONT');
  }, 10);
  return () => {
    clearInterval(timer);
    if (!node.hasEnded) process.kill(node.pid, 'SIGCONT');
  };
}
