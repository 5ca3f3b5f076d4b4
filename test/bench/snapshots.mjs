/**
 * What web services with about 1,200 series each cost the other members, at rest and while Prometheus scrapes as the chart sets
 * it up. A real node runs among 10, 100 and 1,000 played programs, and evaluates and stores its share of them. At the same time,
 * a shop behind a real router runs beside ten real programs, which needs root.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Internet, publicRange } from '../hosts/incidents/fleet/internet.ts';
import { canMakeNamespaces } from '../hosts/incidents/fleet/namespace.ts';
import { observe, withNetworks } from './cost.mjs';
import { scrapeIntervalMs } from './idle/prometheus.mjs';

/** These networks have 10, 100 and 1,000 programs beside the node and its peers. */
const sizes = [16, 109, 1_012];
const servicesBesideShop = 10;
const pruningMs = 15_000;
/** A member is live for a minute after its start, and its peers must then see that it has calmed down. */
const settleMs = 75_000;
const atMost = Number.POSITIVE_INFINITY;

/**
 * `minutes` is the time of both situations together.
 * @param {{ minutes: number, quick: boolean, program?: string }} options
 * @returns {Promise<import('./verdict.mjs').Figure[]>}
 */
export async function measure({ quick, minutes, program }) {
  const windowMs = quick ? 3_000 : 30_000 * minutes;
  const phases = [
    { situation: 'at rest', waitMs: quick ? 0 : settleMs, windowMs },
    { situation: 'scraped', waitMs: quick ? 0 : 1.5 * scrapeIntervalMs, windowMs },
  ];
  const networks = (quick ? [20] : sizes).map((machines) => ({ machines, program, playsPrograms: true }));
  return (await Promise.all([measureNodes(networks, phases), measureUplink(phases)])).flat();
}

export function measureNodes(wanted, phases) {
  return withNetworks(wanted, [], async (networks) => {
    const askAll = (command) => Promise.all(networks.map(({ askFeeder }) => askFeeder(command)));
    const figures = [];
    for (const { situation, waitMs, windowMs } of phases) {
      if (situation === 'scraped') {
        await askAll('scrape');
        for (const { node } of networks) node.keepScraping(scrapeIntervalMs);
      }
      const played = await askAll('snapshots');
      // Duplicates from before the routes prune some branches, as in cost.mjs.
      await Promise.all([sleep(waitMs), sleep(Math.min(waitMs, pruningMs)).then(() => askAll('relay'))]);
      const costs = await Promise.all(networks.map(({ node }) => observe(node, windowMs)));
      figures.push(...costs.flatMap((cost, i) => figuresOfNode(situation, played[i], cost)));
    }
    return figures;
  });
}

function figuresOfNode(situation, { programs, adopted, bytes, intervalMs }, { CPU, gossip, conditions }) {
  const place = `among ${programs} programs, ${situation}`;
  const from = `snapshots of ${bytes} bytes every ${intervalMs / 1_000} s, ${conditions}`;
  return [
    { name: `CPU ${place}`, value: CPU, unit: '% of a core', atMost, from: `the node has adopted ${adopted}` },
    { name: `gossip ${place}`, value: gossip, unit: 'kB/s sent and received', atMost, from },
  ];
}

export async function measureUplink(phases) {
  if (!canMakeNamespaces) {
    process.stdout.write('  without the uplink, which needs root, iproute2, nftables, util-linux and e2fsprogs\n');
    return [];
  }
  const internet = await Internet.open();
  try {
    await internet.startSeeds();
    await startServices(internet);
    const router = await internet.addRouter({ range: '192.168.1', numbers: [101] });
    const shop = await internet.startHost('shop', router, 11);
    const figures = [];
    for (const { situation, waitMs, windowMs } of phases) {
      if (situation === 'scraped') keepScrapingSeed(internet);
      await sleep(waitMs);
      const before = await internet.uplinkBytes(router);
      await sleep(windowMs);
      figures.push({
        name: `uplink of a shop beside ${servicesBesideShop} programs, ${situation}`,
        value: (86.4 * ((await internet.uplinkBytes(router)) - before)) / windowMs,
        unit: 'MB a day',
        atMost,
        from: 'with IP headers and in both directions',
      });
    }
    await requireSnapshots(shop);
    return figures;
  } finally {
    await internet.close();
  }
}

async function startServices(internet) {
  const members = [];
  for (let number = 1; number <= servicesBesideShop; number++)
    members.push(await internet.admitProgram(`web-${number}`, 9_750 + number));
  const command = [process.execPath, join(import.meta.dirname, 'scale/services.mjs'), JSON.stringify(members)];
  internet.namespace.spawn(command, {}, ['ignore', 'ignore', 'inherit']);
}

function keepScrapingSeed(internet) {
  const request = `fetch('http://${publicRange}.1:9742/metrics/network').then((response) => response.text())`;
  const script = `const scrape = () => ${request}.catch(() => {}); scrape(); setInterval(scrape, ${scrapeIntervalMs});`;
  internet.namespace.spawn([process.execPath, '--eval', script]);
}

/** A request changes the pace of the network, so the shop is asked only after the measurement. */
async function requireSnapshots({ namespace, address }) {
  const script = `curl -fs http://${address}:9742/metrics/network | grep ^http_request_duration_seconds_bucket | cut -d, -f1 | sort -u | wc -l`;
  for (let attempt = 0; attempt < 60; attempt++, await sleep(1_000))
    if (Number(await namespace.run(script)) === servicesBesideShop) return;
  throw new Error('The shop lacks the snapshots of some programs.');
}
