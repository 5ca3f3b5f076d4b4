/** What it costs one real node to be read during an incident in a large network, which `scale/feeder.mjs` plays. */
import { recentSampleLimits } from '../../services/telemetry/src/past/copies/recent-samples.ts';
import { inPlayedNetwork, waitForIncident, waitForJoin } from './scale/network.mjs';
import { pathsToRead } from './scale/reads.mjs';

const maxStallMs = 250;

/** The last release runs under today's script, so that both programs answer the same requests. */
export const statesOwnBaseline = true;

export async function measure({ releasedProgram, ...options }) {
  const figures = await measureProgram(options);
  if (releasedProgram === undefined) return figures;
  const baselines = await measureProgram({ ...options, program: releasedProgram }, { mayLackRoutes: true });
  return figures.map((figure) => ({ ...figure, baseline: baselines.find(({ name }) => name === figure.name)?.value }));
}

function measureProgram(options, { mayLackRoutes = false } = {}) {
  return inPlayedNetwork(options, async ({ machines, startNode, askFeeder }) => {
    const node = startNode();
    await waitForJoin(node, machines);
    await askFeeder('relay');
    const cause = await waitForIncident(node, (await askFeeder('incident')).victims);
    const reads = await measureReads(node, machines, await pathsToRead(node, cause), mayLackRoutes);
    return [...reads, peakMemory(node, machines)];
  });
}

async function measureReads(node, machines, paths, mayLackRoutes) {
  const figures = [];
  for (const path of paths) {
    const { body, stallMs, cpuMs } = await node.timeRead(path);
    if (body === null && mayLackRoutes) continue;
    if (body === null) throw new Error(`the node did not answer ${path}`);
    const from = `${megabytes(body.length)} in ${cpuMs} ms of CPU, ${node.usage().peakMiB.toFixed(0)} MiB`;
    figures.push({ name: `longest stall from ${path}`, value: stallMs, unit: 'ms', atMost: maxStallMs, from });
    if (path !== '/metrics/network') continue;
    const listed = body.toString().match(/^system_memory_utilization_ratio\{/gm)?.length ?? 0;
    const name = `machines against those with values in ${path}`;
    figures.push({ name, value: machines / listed, unit: 'x', atMost: 1, from: `${listed} of ${machines}` });
  }
  return figures;
}

/** The recent samples reach their limit only after 15 minutes, so it is added. Their references take an eighth more. */
function peakMemory(node, machines) {
  const { peakMiB } = node.usage();
  const recentMiB = (1.125 * recentSampleLimits.chunks * recentSampleLimits.chunkBytes) / 2 ** 20;
  return {
    name: `peak memory with ${machines}`,
    value: peakMiB + recentMiB,
    unit: 'MiB',
    atMost: 170 + machines * 0.028,
    from: `${peakMiB.toFixed(0)} MiB measured, and ${recentMiB.toFixed(0)} MiB for 15 minutes of samples`,
  };
}

function megabytes(bytes) {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}
