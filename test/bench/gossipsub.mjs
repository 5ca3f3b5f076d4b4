/**
 * Starling beside libp2p gossipsub, which a user might choose instead: as many nodes that publish as many signed records over
 * QUIC. Its packages belong to this part alone and are installed when it first runs.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { quantile, runFleet } from './fleet.mjs';
import { skipPart } from './skip.mjs';

const folder = fileURLToPath(new URL('gossipsub/', import.meta.url));
const seconds = 15;
const installTimeoutMs = 300_000;
/** Between two records of a node: 960 to 12,000 deliveries per second. Too high a load lowers what arrives. */
const intervalsMs = [250, 80, 35, 20];

export async function measure({ quick }) {
  const obstacle = install();
  if (obstacle !== null) return skipPart(obstacle);
  const run = async (intervalMs, program) => {
    const fleet = await runFleet({ program, seconds, intervalMs, reports: 1, reportBytes: 130, isUrgent: true, quick });
    return {
      cpu: fleet.cpuMs / fleet.bundles,
      rate: fleet.bundles / (quick ? 1 : seconds),
      latencyMs: quantile(fleet.samplesMs, 0.5),
    };
  };
  const runs = [];
  for (const intervalMs of quick ? intervalsMs.slice(0, 1) : intervalsMs)
    runs.push({ ours: await run(intervalMs), theirs: await run(intervalMs, './gossipsub/node.mjs') });
  const [{ ours, theirs }] = runs;
  const rates = `${Math.round(ours.rate)} and ${Math.round(theirs.rate)} deliveries/s`;
  const maxRate = (side) => Math.max(...runs.map((one) => one[side].rate));
  return [
    {
      name: 'processor time of a delivery against gossipsub',
      value: ours.cpu / theirs.cpu,
      unit: 'x',
      atMost: 0.45,
      from: `${ours.cpu.toFixed(2)} s against ${theirs.cpu.toFixed(2)} s for 1,000 deliveries, at ${rates}`,
    },
    {
      name: 'median latency against gossipsub',
      value: ours.latencyMs / theirs.latencyMs,
      unit: 'x',
      atMost: 1,
      from: `${ours.latencyMs.toFixed(1)} ms against ${theirs.latencyMs.toFixed(1)} ms, at ${rates}`,
    },
    {
      name: 'most deliveries per second of gossipsub against those of Starling',
      value: maxRate('theirs') / maxRate('ours'),
      unit: 'x',
      atMost: 0.5,
      from: runs.map((one) => `${Math.round(one.theirs.rate)}/s against ${Math.round(one.ours.rate)}/s`).join(', '),
    },
  ];
}

/** Returns why the packages are not there, or null. npm writes the file that is checked when it has installed everything. */
function install() {
  if (existsSync(`${folder}node_modules/.package-lock.json`)) return null;
  const { status, error, stderr } = spawnSync('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: folder,
    encoding: 'utf8',
    timeout: installTimeoutMs,
  });
  if (status === 0) return null;
  if (error?.code === 'ETIMEDOUT') return `its packages were not installed within ${installTimeoutMs / 1_000} s`;
  return `its packages cannot be installed: ${error?.message ?? stderr.trim().split('\n')[0]}`;
}
