/**
 * What a real node costs among 50, 200 and 1,000 played machines: at rest, and while Prometheus scrapes as the chart sets
 * it up. All networks run at the same time, and beside each network runs an equal network of the last release.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { scrapeIntervalMs } from './idle/prometheus.mjs';
import { inPlayedNetwork, waitForJoin } from './scale/network.mjs';

export const statesOwnBaseline = true;

const sizes = [50, 200, 1_000];
/** A node is live for a minute after its start, and its peers must then see that it has calmed down. */
const settleMs = 90_000;
const pruningMs = 15_000;
const ipHeaderBytes = 28;

export function measure({ quick, minutes, program, releasedProgram }) {
  const programs = releasedProgram === undefined ? [program] : [program, releasedProgram];
  const wanted = (quick ? [20] : sizes).flatMap((machines) => programs.map((program) => ({ machines, program })));
  return withNetworks(wanted, [], async (networks) => {
    const observeAll = async (situation) => {
      const costs = await Promise.all(networks.map(({ node }) => observe(node, quick ? 1_000 : 60_000 * minutes)));
      return networks.flatMap(({ machines }, i) =>
        i % programs.length === 0
          ? figuresOf(`among ${machines}, ${situation}`, costs.slice(i, i + programs.length))
          : [],
      );
    };
    // Duplicates from before the routes prune some branches. A played peer has no other source, and would ask for whole origins.
    await sleep(quick ? 0 : pruningMs);
    for (const { askFeeder } of networks) await askFeeder('relay');
    await sleep(quick ? 0 : settleMs - pruningMs);
    const atRest = await observeAll('at rest');
    for (const { node, askFeeder } of networks) {
      await askFeeder('scrape');
      node.keepScraping(scrapeIntervalMs);
    }
    await sleep(quick ? 0 : 1.5 * scrapeIntervalMs);
    return [...atRest, ...(await observeAll('scraped'))];
  });
}

/** Starts the networks one after the other, because a join keeps a core busy. Calls `use` when all nodes have joined. */
export function withNetworks([options, ...remaining], started, use) {
  if (options === undefined) return use(started);
  return inPlayedNetwork(options, async ({ machines, startNode, askFeeder }) => {
    const node = startNode();
    await waitForJoin(node, machines);
    await askFeeder('rest');
    await askFeeder('relay');
    return withNetworks(remaining, [...started, { machines, node, askFeeder }], use);
  });
}

export async function observe(node, durationMs) {
  const first = await node.scrape();
  const before = node.usage();
  await sleep(durationMs);
  const after = node.usage();
  const last = await node.scrape();
  const perSecond = (...series) => (1_000 * (last(...series) - first(...series))) / durationMs;
  const bytes =
    perSecond('starling_transport_bytes_total') + ipHeaderBytes * perSecond('starling_transport_packets_total');
  const conditions = [
    `${perSecond('starling_record_hops_count').toFixed(1)} bundles/s`,
    `${perSecond('starling_message_records_total', 'sent').toFixed(1)} relayed`,
    `${last('starling_peers')} peers`,
    `${last('starling_member_changes_total', 'failed')} false failures`,
    ...node.failures.slice(0, 3),
  ];
  return {
    CPU: (100 * (after.cpuMs - before.cpuMs)) / durationMs,
    memory: after.residentMiB,
    gossip: bytes / 1_000,
    conditions: conditions.join(', '),
  };
}

function figuresOf(situation, costs) {
  const [ours, released] = costs;
  const units = { CPU: '% of a core', memory: 'MiB', gossip: 'kB/s sent and received' };
  return Object.entries(units).map(([quantity, unit]) => ({
    name: `${quantity} ${situation}`,
    value: ours[quantity],
    unit,
    atMost: Number.POSITIVE_INFINITY,
    baseline: released?.[quantity],
    // The gossip of a few minutes depends on which played machines happen to publish their history.
    isSideBySide: quantity !== 'gossip',
    ...(quantity === 'gossip' && { from: costs.map(({ conditions }) => conditions).join('; against ') }),
  }));
}
