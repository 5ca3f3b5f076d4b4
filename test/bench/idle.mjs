/** Ten nodes that nobody looks at, beside a node_exporter that is scraped every 15 s, if one is on the PATH. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

const contestant = fileURLToPath(new URL('idle/contestant.mjs', import.meta.url));
/** In its own network namespace, the bytes of a contestant can be counted. */
const inNamespace = ['unshare', '-rn', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

export function canCountBytes() {
  return spawnSync(inNamespace[0], [...inNamespace.slice(1), 'true']).status === 0;
}

export async function runContestant(options) {
  const [command, ...args] = [...(canCountBytes() ? inNamespace : []), process.execPath, contestant];
  const child = spawn(command, [...args, JSON.stringify(options)], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [output, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  if (code !== 0) throw new Error(`a contestant ended with exit code ${code}`);
  return JSON.parse(output.join(''));
}

export async function measure({ quick }) {
  const isIsolated = canCountBytes();
  const exporter = ['node_exporter', 'prometheus-node-exporter'].find(
    (name) => spawnSync(name, ['--version']).status === 0,
  );
  const run = (options) => runContestant({ ...options, quick });
  const [ours, theirs] = await Promise.all([run({}), exporter === undefined || quick ? null : run({ exporter })]);
  const ratio = (name, field, unit, atMost) => ({
    name: `${name} against node_exporter`,
    value: ours.quiet[field] / theirs.quiet[field],
    unit: 'x',
    atMost,
    from: `${ours.quiet[field].toPrecision(3)} against ${theirs.quiet[field].toPrecision(3)} ${unit}`,
  });
  const { quiet, wakeSeconds, detectionSeconds } = ours;
  const traffic = ({ bytesPerSecond }) => (isIsolated ? `${bytesPerSecond.toFixed(0)} B/s sent` : undefined);
  return [
    { name: 'memory of a quiet node', value: quiet.residentMiB, unit: 'MiB', atMost: 100 },
    { name: 'CPU of a quiet node', value: quiet.cpuPercent, unit: '% of a core', atMost: 0.3, from: traffic(quiet) },
    { name: 'from a read until all values are fresh', value: wakeSeconds, unit: 's', atMost: 2 },
    { name: 'from a death until it is known everywhere', value: detectionSeconds, unit: 's', atMost: quick ? 60 : 12 },
    ...(theirs === null ? [] : [ratio('CPU', 'cpuPercent', '%', 5), ratio('memory', 'residentMiB', 'MiB', 3.5)]),
    ...(theirs === null || !isIsolated ? [] : [ratio('bytes', 'bytesPerSecond', 'B/s', 1)]),
  ];
}
