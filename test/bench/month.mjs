/**
 * Plays the events of a month on three real nodes, and lets the nodes rest after each third. Three fresh nodes with the
 * same roles run beside the last rest. The part needs nftables, and takes about 55 minutes.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { root } from '../../scripts/setup.ts';
import { canCountBytes, inNamespace } from './idle.mjs';
import { roles } from './month/network.mjs';
import { noNamespace, skipPart } from './skip.mjs';

const quickTimes = { eventsMs: 1_000, settleMs: 1_000, restMs: 1_000 };

export async function playStory({ quick, program = join(root, 'services/node/dist/bundle.js'), ...story }) {
  const options = JSON.stringify({ ...story, ...(quick && quickTimes), program });
  const [command, ...args] = [
    ...inNamespace,
    process.execPath,
    join(import.meta.dirname, 'month/stories.mjs'),
    options,
  ];
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const [output, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  if (code !== 0) throw new Error(`the story ended with exit code ${code}`);
  return JSON.parse(output.join(''));
}

/** Returns a figure for each role. The unit `x` gives a ratio, and any other unit a difference. */
export function compareRoles(measured, reference, { name, field, unit, atMost }) {
  return roles.map((role, index) => {
    const [ours, theirs] = [measured, reference].map(({ costs }) => costs[index][field]);
    const from = `${Number(ours.toFixed(2))} against ${Number(theirs.toFixed(2))}`;
    return { name: `${role}: ${name}`, value: unit === 'x' ? ours / theirs : ours - theirs, unit, atMost, from };
  });
}

export async function measure({ quick, minutes, program }) {
  // The nodes send probes, so they run only in a network namespace.
  if (!canCountBytes()) return skipPart(noNamespace);
  // A node collects the charts of an incident until four minutes after its end, so a rest begins only then.
  const times = { eventsMs: 5 * minutes * 60_000, settleMs: 270_000, restMs: 120_000 };
  const { rests, counts, failures, messageCount } = await playStory({ story: 'month', quick, program, ...times });
  const [, second, third, fresh] = rests;
  const growth = (quantity, field, unit) =>
    compareRoles(third, second, { name: `${quantity} against the second rest`, field, unit, atMost: 0 });
  const ageing = (quantity, field, unit, atMost) =>
    compareRoles(third, fresh, { name: `${quantity} against a fresh node`, field, unit, atMost });
  const played = Object.entries({ ...counts, messages: messageCount }).map(([kind, count]) => `${count} ${kind}`);
  return [
    { name: 'failed events', value: failures.length, unit: '', atMost: 0, from: [...played, ...failures].join(', ') },
    ...growth('anonymous memory', 'anonymousMiB', 'MiB more'),
    ...growth('descriptors', 'descriptors', 'more'),
    ...growth('series', 'series', 'more'),
    ...ageing('anonymous memory', 'anonymousMiB', 'MiB more', 20),
    ...ageing('CPU', 'cpuPercent', 'x', 1.3),
  ];
}
