/**
 * What real nodes cost during an outage, against the same nodes at rest just before. The cases (outage/cases.mjs) run side
 * by side, each in its own network namespace. `--profiles DIR` saves the CPU profiles of a sender and of a bystander; the
 * start of the profiler then counts as a stall.
 */
import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../../scripts/setup.ts';
import { canCountBytes } from './idle.mjs';
import { cases } from './outage/cases.mjs';
import { noNamespace, skipPart } from './skip.mjs';

/** An entrance proves itself a minute after its first request, and its outage counts after 70 s. */
const times = { settleMs: 150_000, restMs: 60_000, outageMs: 150_000 };
const quickTimes = { settleMs: 15_000, restMs: 3_000, outageMs: 3_000 };
const prepareNamespace = 'ip link set lo up && ip address add 192.0.2.1/32 dev lo && exec "$@"';

export async function measure({ quick, profiles, program = join(root, 'services/node/dist/bundle.js') }) {
  // The nodes send probes, so they run only in a network namespace.
  if (!canCountBytes()) return skipPart(noNamespace);
  if (profiles !== undefined) mkdirSync(profiles, { recursive: true });
  const { settleMs, ...spans } = quick ? quickTimes : times;
  const options = { ...spans, restAtMs: Date.now() + settleMs, quick, profiles, program };
  return (await Promise.all(Object.keys(cases).map((caseName) => measureCase({ ...options, caseName })))).flat();
}

async function measureCase(options) {
  const { title, mustNotify } = cases[options.caseName];
  const command = [process.execPath, join(import.meta.dirname, 'outage/network.mjs'), JSON.stringify(options)];
  const { stdout } = await promisify(execFile)('unshare', ['-rnm', 'sh', '-c', prepareNamespace, 'sh', ...command]);
  const { nodes, stallMs, told } = JSON.parse(stdout);
  const bystanders = nodes.filter(({ isBystander }) => isBystander);
  const figures = [
    { name: 'CPU of a bystander', ...ratioOfBusiest(bystanders, 'cpuMs', 'ms'), atMost: 2 },
    { name: 'traffic of a bystander', ...ratioOfBusiest(bystanders, 'bytes', 'bytes'), atMost: 2 },
    { name: 'CPU of the busiest node', ...ratioOfBusiest(nodes, 'cpuMs', 'ms'), atMost: 5 },
    { name: 'traffic of the busiest node', ...ratioOfBusiest(nodes, 'bytes', 'bytes'), atMost: 5 },
    { name: 'longest stall', value: stallMs, unit: 'ms', atMost: 250, from: `load ${loadavg()[0].toFixed(1)}` },
    ...(mustNotify && !options.quick ? [firstMessage(told)] : []),
  ];
  return figures.map((figure) => ({ ...figure, name: `${title}: ${figure.name}` }));
}

function ratioOfBusiest(nodes, quantity, unit) {
  const [{ rest, outage }] = nodes.toSorted((a, b) => b.outage[quantity] - a.outage[quantity]);
  const from = `${outage[quantity].toFixed(0)} against ${rest[quantity].toFixed(0)} ${unit} a minute`;
  return { value: outage[quantity] / Math.max(1, rest[quantity]), unit: 'x', from };
}

/** A network that has missed the outage would look cheap. */
function firstMessage(told) {
  const first = told.find(({ afterMs, text }) => afterMs > 0 && /site-\d|team-\d/.test(text));
  const from = `${first?.text.split('\n')[0].slice(0, 100) ?? 'none'}; ${told.length} messages in all`;
  return { name: 'first message', value: (first?.afterMs ?? Infinity) / 1_000, unit: 's', atMost: 120, from };
}
