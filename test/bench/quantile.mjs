/**
 * A day's chart of a quantile, from real nodes. A node adds up the buckets of its replicas, so the cost follows from the
 * nodes that store them. This part takes the costlier case of annotated pods, in which every node has all buckets of the
 * service. The buckets of a program lie on one node, with any number of replicas.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { bucketLabel, bucketNames } from '@starling/contract';
import { openAuthority } from '../../services/cli/src/authority/authority.ts';
import { root } from '../../scripts/setup.ts';
import { cluster } from './bench-node.mjs';
import { prepareNode, RealNode, stallSettings } from './scale/real-node.mjs';
import { storeDay } from './stored-day.ts';

const metric = 'http_request_duration_seconds';
/** Eight buckets have counted for each of 20 routes and 4 statuses. */
const buckets = bucketNames([0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1]);
const labelSets = 80;
const sizes = [
  { replicas: 3, machines: 3 },
  { replicas: 100, machines: 10 },
];
const patienceMs = 120_000;

export async function measure({ quick }) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const nodes = [];
  try {
    const authority = await openAuthority(folder, cluster);
    await storeBuckets(join(folder, 'day'));
    const seeds = [];
    const figures = [];
    for (const { replicas, machines } of quick ? sizes.slice(0, 1) : sizes) {
      while (nodes.length < machines) {
        const name = `node-${nodes.length}`;
        const options = await prepareNode({ folder, authority, name, seeds: seeds.slice(0, 3) });
        seeds.push(options.settings.STARLING_LISTEN);
        mkdirSync(options.settings.STARLING_DATA_DIR, { mode: 0o700 });
        cpSync(join(folder, 'day'), options.settings.STARLING_DATA_DIR, { recursive: true });
        const settings = { ...options.settings, ...stallSettings(join(folder, name)) };
        nodes.push(new RealNode({ ...options, settings, program: join(root, 'services/node/dist/bundle.js') }));
      }
      await untilAllAnswer(nodes);
      figures.push(...(await timeCharts(nodes, replicas, quick ? 1 : 5)));
    }
    return figures;
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

function storeBuckets(dataDir) {
  const readings = Array.from({ length: labelSets }, (_, i) =>
    buckets.map((bucket) => {
      const attributes = {
        service: 'shop/orders',
        route: `/${i >> 2}`,
        status: `${2 + (i % 4)}00`,
        [bucketLabel]: bucket,
      };
      return {
        metric: { name: `${metric}_bucket`, attributes, unit: '1', type: 'counter' },
        value: 0,
        source: 'bench',
      };
    }),
  ).flat();
  return storeDay(dataDir, () => {
    for (const reading of readings) reading.value += Math.floor(100 * Math.random());
    return readings;
  });
}

async function untilAllAnswer(nodes) {
  const answered = async () => JSON.parse(await nodes[0].get('/v1/series?search=nothing')).machines.answered;
  const deadlineMs = performance.now() + patienceMs;
  while ((await answered().catch(() => 0)) < nodes.length) {
    if (performance.now() > deadlineMs) throw new Error('not all nodes answer');
    await sleep(1_000);
  }
  // The nodes share the cores, which the rest of their start would keep busy.
  await sleep(10_000);
}

async function timeCharts(nodes, replicas, requests) {
  const reads = [];
  for (let i = 0; i < requests; i++) {
    // Equal requests would share their answers.
    const path = `/v1/series/values?metric=${metric}&quantile=0.99&by=service&from=24h&filter=other=,other=${i}`;
    const startMs = performance.now();
    const { body, stallMs, cpuMs } = await nodes[0].timeRead(path);
    const { lines, machines } = JSON.parse(body);
    const isWhole = lines[0]?.series === nodes.length * labelSets * buckets.length;
    if (!isWhole) throw new Error(`the chart is incomplete: ${JSON.stringify(machines)}`);
    reads.push({ seconds: (performance.now() - startMs) / 1_000, stallMs, cpuMs });
    await sleep(1_000);
  }
  const highest = (field) => Math.max(...reads.map((read) => read[field]));
  const from = [
    `${nodes.length} nodes with ${labelSets * buckets.length} buckets each`,
    `the charts took ${reads.map(({ seconds }) => seconds.toFixed(2)).join(', ')} s`,
    `up to ${highest('cpuMs')} ms of CPU time on the asked node`,
  ].join('; ');
  return [
    {
      name: `the slowest day of p99 among ${replicas} replicas`,
      value: highest('seconds'),
      unit: 's',
      atMost: 1,
      from,
    },
    { name: `longest stall for p99 among ${replicas} replicas`, value: highest('stallMs'), unit: 'ms', atMost: 250 },
  ];
}
