/**
 * The series that nodes keep of their own services. First ten real nodes, each with a stored day of 200 series, answer the
 * question of a chart. Ten idle nodes with about 200 series then run beside ten nodes of the last release, or of
 * `--program`: once on hosts with custom metrics, and once in pods beside other pods.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../services/cli/src/authority/authority.ts';
import { root } from '../../scripts/setup.ts';
import { cluster } from './bench-node.mjs';
import { canCountBytes, runContestant } from './idle.mjs';
import { prepareNode, RealNode } from './scale/real-node.mjs';
import { storeDay } from './stored-day.ts';

const metric = 'bench.memory.usage';
const storedSeries = 200;
const minuteMs = 60_000;
const patienceMs = 120_000;
/** The machine's own metrics make up the rest of the 200 series. Each pod has two series. */
const settings = { 'on a host': { customSeries: 140 }, 'in a pod': { customSeries: 0, pods: 70 } };

export async function measure(options) {
  const figures = await measureChart(options.quick ? 3 : 10, options.quick ? 2 : 9);
  const program = options.program ?? options.releasedProgram;
  if (program === undefined) return figures;
  for (const [place, setting] of Object.entries(settings))
    if (setting.pods === undefined || (canCountBytes() && !options.quick))
      figures.push(...(await measureIdleCost(place, setting, { ...options, program })));
  return figures;
}

/** The services of each machine have other sizes, so that the chart needs the second round of questions. */
function storeServices(dataDir, machine) {
  const metrics = Array.from({ length: storedSeries }, (_, i) => ({
    name: metric,
    attributes: { service: `service-${(i + 3 * machine) % storedSeries}` },
    unit: 'By',
    type: 'gauge',
  }));
  return storeDay(dataDir, () =>
    metrics.map((one, i) => ({ metric: one, value: 1e6 * (i + 1) * (1 + Math.random()), source: 'bench' })),
  );
}

async function measureChart(machines, requests) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const nodes = [];
  try {
    const authority = await openAuthority(folder, cluster);
    const seeds = [];
    for (const variant of [0, 1]) await storeServices(join(folder, `day-${variant}`), variant);
    for (let i = 0; i < machines; i++) {
      const options = await prepareNode({ folder, authority, name: `node-${i}`, seeds: seeds.slice(0, 3) });
      seeds.push(options.settings.STARLING_LISTEN);
      cpSync(join(folder, `day-${i % 2}`, 'series-0'), join(options.settings.STARLING_DATA_DIR, 'series-0'));
      nodes.push(new RealNode({ ...options, program: join(root, 'services/node/dist/bundle.js') }));
    }
    const answered = async () => JSON.parse(await nodes[0].get('/v1/series?search=nothing')).machines.answered;
    for (
      const deadlineMs = performance.now() + patienceMs;
      (await answered().catch(() => 0)) < machines;
      await sleep(1_000)
    )
      if (performance.now() > deadlineMs) throw new Error('not all nodes answer');
    // The ten nodes share the cores, which the rest of their start would keep busy.
    await sleep(15_000);
    const seconds = [];
    for (let i = 0; i < requests; i++) {
      // Equal requests would share their answers.
      const path = `/v1/series/values?metric=${metric}&by=service&from=24h&filter=service=service-*,other=,other=${i}`;
      const startMs = performance.now();
      const chart = JSON.parse(await nodes[0].get(path));
      seconds.push((performance.now() - startMs) / 1_000);
      const isWhole = chart.lines.length === 8 && chart.lines.every(({ series }) => series === machines);
      const lines = chart.lines.map(({ name, series }) => `${name} of ${series} machines`);
      if (!isWhole) throw new Error(`the chart is incomplete after ${seconds.join()} s: ${lines.join(', ')}`);
      await sleep(500);
    }
    const from = `${machines} nodes with ${storedSeries} matching series each; the first took ${seconds[0].toFixed(2)} s`;
    const sorted = seconds.toSorted((a, b) => a - b);
    return [
      { name: "the slowest of a day's charts", value: sorted.at(-1), unit: 's', atMost: 1, from },
      { name: "the median of a day's charts", value: sorted[requests >> 1], unit: 's', atMost: 1 },
    ];
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function measureIdleCost(place, setting, { quick, minutes, program }) {
  const common = { ...setting, quick, onlyQuiet: true, observationMs: quick ? undefined : minuteMs * minutes };
  const [ours, theirs] = await Promise.all([runContestant(common), runContestant({ ...common, program })]);
  const figure = (quantity, field, unit, atMost) => ({
    name: `${quantity} of an idle node ${place} against the other program`,
    value: unit === 'x' ? ours.quiet[field] / theirs.quiet[field] : ours.quiet[field] - theirs.quiet[field],
    unit,
    atMost,
    ...(unit === 'x' && { baseline: 1 }),
    from: `${ours.quiet[field].toPrecision(3)} against ${theirs.quiet[field].toPrecision(3)}; ${ours.storedSeries} series`,
  });
  return [
    figure('CPU', 'cpuPercent', 'x', 1),
    figure('memory', 'residentMiB', 'MiB more', 5),
    ...(canCountBytes() ? [figure('bytes', 'bytesPerSecond', 'x', 1)] : []),
  ];
}
