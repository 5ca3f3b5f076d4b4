/**
 * What a real node costs while 10, 100 and 1,000 played members publish the snapshots of a web service: at rest, and while
 * Prometheus scrapes as the chart sets it up. The node receives and relays the snapshots, but stores none of their series.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { inPlayedNetwork, waitForJoin } from './scale/network.mjs';

/** These networks have 10, 100 and 1,000 played members beside the node and its peers. */
const sizes = [16, 109, 1_012];
const pruningMs = 15_000;
const settleMs = 75_000;
const ipHeaderBytes = 28;

/**
 * @param {{ minutes: number, quick: boolean, program?: string }} options
 * @returns {Promise<import('./verdict.mjs').Figure[]>}
 */
export async function measure({ quick, minutes, program }) {
  const figures = [];
  for (const machines of quick ? sizes.slice(0, 1) : sizes) {
    const options = { quick, machines, program };
    figures.push(...(await inPlayedNetwork(options, (network) => measureIn(network, quick, minutes))));
  }
  return figures;
}

async function measureIn({ machines, startNode, askFeeder }, quick, minutes) {
  const node = startNode();
  const observe = () => costOf(node, quick ? 5_000 : 60_000 * minutes);
  await waitForJoin(node, machines);
  await askFeeder('rest');
  await askFeeder('relay');
  // Duplicates from before the routes prune some branches, as in cost.mjs.
  await sleep(quick ? 0 : pruningMs);
  await askFeeder('relay');
  await sleep(quick ? 0 : settleMs);
  const without = await observe();
  const resting = { ...(await askFeeder('snapshots')), ...(await observe()) };
  await askFeeder('scrape');
  const scraped = { ...(await askFeeder('snapshots')), ...(await observe()) };
  return Object.entries({ 'at rest': resting, scraped }).flatMap(([situation, cost]) => {
    const { publishers, bytes, intervalMs, cpu, received } = cost;
    const place = `among ${publishers} services, ${situation}`;
    const from = `${bytes} bytes every ${intervalMs / 1_000} s; at rest without snapshots`;
    const atMost = Number.POSITIVE_INFINITY;
    const uplink = {
      name: `added to the uplink of a branch ${place}`,
      value: 86.4 * (received - without.received),
      unit: 'MB a day',
      atMost,
      from: 'the further bytes that the node receives, with IP headers',
    };
    return [
      { name: `CPU ${place}`, value: cpu, unit: '% of a core', atMost, from: `${from} ${without.cpu.toFixed(2)}` },
      {
        name: `received ${place}`,
        value: received,
        unit: 'kB/s',
        atMost,
        from: `${from} ${without.received.toFixed(1)}`,
      },
      ...(machines < sizes[1] ? [uplink] : []),
    ];
  });
}

async function costOf(node, durationMs) {
  const first = await node.scrape();
  const before = node.usage();
  await sleep(durationMs);
  const after = node.usage();
  const last = await node.scrape();
  const increaseOf = (family) => last(family, 'received') - first(family, 'received');
  const bytes =
    increaseOf('starling_transport_bytes_total') + ipHeaderBytes * increaseOf('starling_transport_packets_total');
  return { cpu: (100 * (after.cpuMs - before.cpuMs)) / durationMs, received: bytes / durationMs };
}
