/**
 * Ten nodes, first at rest and then scraped. Beside them run a scraped node_exporter, and a whole Prometheus stack
 * for ten machines, if these programs are on the PATH. So do ten nodes that each run in a pod beside 110 pods.
 * Ten nodes of the last release, or of the bundle in `--program`, run at the same time, and so do ten nodes with telemetry only.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

export const statesOwnBaseline = true;

const contestant = fileURLToPath(new URL('idle/contestant.mjs', import.meta.url));
/** In its own network namespace, the bytes of a contestant can be counted. */
export const inNamespace = ['unshare', '-rnm', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** The default limit of a kubelet. */
const podCount = 110;

const quantities = {
  CPU: ['cpuPercent', '%'],
  memory: ['residentMiB', 'MiB'],
  'anonymous memory': ['anonymousMiB', 'MiB'],
  bytes: ['bytesPerSecond', 'B/s'],
};

const situations = { quiet: 'at rest', scraped: 'scraped' };

export function canCountBytes() {
  return spawnSync(inNamespace[0], [...inNamespace.slice(1), 'true']).status === 0;
}

export async function runContestant(options) {
  const isIsolated = canCountBytes();
  const [command, ...args] = [...(isIsolated ? inNamespace : []), process.execPath, contestant];
  const child = spawn(command, [...args, JSON.stringify({ ...options, isIsolated })], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  if (code !== 0) throw new Error(`a contestant ended with exit code ${code}`);
  return JSON.parse(output.join(''));
}

function findProgram(...names) {
  return names.find((name) => spawnSync(name, ['--version']).status === 0);
}

export async function measure({ quick, minutes, releasedProgram, program = releasedProgram }) {
  const isIsolated = canCountBytes();
  const programs = {
    exporter: findProgram('node_exporter', 'prometheus-node-exporter'),
    prometheus: findProgram('prometheus'),
    alertmanager: findProgram('alertmanager', 'prometheus-alertmanager'),
  };
  const run = (options) =>
    runContestant({ ...options, quick, isScraped: true, observationMs: quick ? undefined : 60_000 * minutes });
  const [ours, exporter, stack, other, inPod, telemetryOnly] = await Promise.all([
    run({}),
    quick || programs.exporter === undefined ? null : run({ exporter: programs.exporter }),
    quick || Object.values(programs).includes(undefined) ? null : run({ stack: programs }),
    program === undefined ? null : run({ program, onlyQuiet: true }),
    isIsolated ? run({ pods: quick ? 3 : podCount, onlyQuiet: true }) : null,
    run({ isTelemetryOnly: true, onlyQuiet: true }),
  ]);
  const { quiet, wakeUps, wakeSeconds, detectionSeconds } = ours;
  const compare = (rival, theirs, limits) =>
    Object.entries(theirs === null ? {} : limits)
      .filter(([quantity]) => isIsolated || quantity !== 'bytes')
      .map(([quantity, atMost]) => {
        const [field, unit] = quantities[quantity];
        const from = `${quiet[field].toPrecision(3)} against ${theirs.quiet[field].toPrecision(3)} ${unit}`;
        return {
          name: `${quantity} against ${rival}`,
          value: quiet[field] / theirs.quiet[field],
          unit: 'x',
          atMost,
          from,
        };
      });
  const traffic = isIsolated ? `${quiet.bytesPerSecond.toFixed(0)} B/s sent` : undefined;
  const sources = wakeUps.sort(([, a], [, b]) => b - a).map(([source, rate]) => `${source} ${rate.toFixed(2)}`);
  const disk = { name: 'written to the disk', value: quiet.writtenMegabytesPerDay, unit: 'MB a day', atMost: 20 };
  return [
    { name: 'memory of a quiet node', value: quiet.residentMiB, unit: 'MiB', atMost: 100 },
    { name: 'CPU of a quiet node', value: quiet.cpuPercent, unit: '% of a core', atMost: 0.3, from: traffic },
    {
      name: 'wake-ups of the main thread',
      value: quiet.wakeUpsPerSecond,
      unit: 'per second',
      atMost: 4,
      from: `in one node, ${sources.join(', ')}`,
    },
    // Some files are written only a few times in an hour.
    ...(minutes >= 15 && !quick ? [disk] : []),
    { name: 'from a read until all values are fresh', value: wakeSeconds, unit: 's', atMost: 2 },
    { name: 'from a death until it is known everywhere', value: detectionSeconds, unit: 's', atMost: quick ? 60 : 12 },
    ...(inPod === null ? [] : Object.keys(situations).flatMap((situation) => podFigures(inPod, ours, situation))),
    figureOfTelemetryOnly('CPU', 0.6, telemetryOnly, ['a full node', ours]),
    figureOfTelemetryOnly('anonymous memory', 0.8, telemetryOnly, ['a full node', ours]),
    ...(exporter === null ? [] : [figureOfTelemetryOnly('CPU', 4, telemetryOnly, ['node_exporter', exporter])]),
    ...compare('node_exporter', exporter, { CPU: 4, 'anonymous memory': 4.2, bytes: 1 }),
    ...compare('a tenth of the Prometheus stack', stack, { CPU: 2.5, memory: 2.5, bytes: 1 }),
    ...Object.keys(situations).flatMap((situation) => figuresBesideRelease(ours, other, situation)),
  ];
}

/** Compares a node with telemetry only with another contestant, both at rest. */
function figureOfTelemetryOnly(quantity, atMost, { quiet: own }, [rival, { quiet: theirs }]) {
  const [field, unit] = quantities[quantity];
  return {
    name: `${quantity} with telemetry only, against ${rival}`,
    value: own[field] / theirs[field],
    unit: 'x',
    atMost,
    from: `${own[field].toPrecision(3)} against ${theirs[field].toPrecision(3)} ${unit}`,
  };
}

function figuresBesideRelease(ours, released, situation) {
  return ['CPU', 'memory', ...(canCountBytes() ? ['bytes'] : [])].map((quantity) => {
    const [field, unit] = quantities[quantity];
    return {
      name: `${quantity} of a node, ${situations[situation]}`,
      value: ours[situation][field],
      unit,
      atMost: Number.POSITIVE_INFINITY,
      baseline: released?.[situation][field],
      // The bytes depend on the number of connections, which is random.
      isSideBySide: quantity !== 'bytes',
    };
  });
}

/** The limits are the requests of the chart. */
function podFigures(inPod, onHost, situation) {
  const { cpuPercent, residentMiB, anonymousMiB } = inPod[situation];
  const name = `of a node in a pod beside ${podCount} pods, ${situations[situation]}`;
  const cpuRatio = `${(cpuPercent / onHost[situation].cpuPercent).toFixed(1)} times a node on a host`;
  return [
    { name: `CPU ${name}`, value: cpuPercent, unit: '% of a core', atMost: 2.5, from: cpuRatio },
    {
      name: `memory ${name}`,
      value: residentMiB,
      unit: 'MiB',
      atMost: 128,
      from: `${anonymousMiB.toFixed(0)} MiB anonymous`,
    },
  ];
}
