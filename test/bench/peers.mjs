/**
 * The library beside libp2p's gossipsub in Go and in JavaScript, NATS and Serf, which a user might choose instead. Every
 * contender is installed as its users install it, and is used only through its public interface. peers/trials.mjs has the
 * methods, and peers/figures.mjs the goals.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { figuresOf } from './comparison.ts';
import { canCountBytes } from './idle.mjs';
import { comparisons, slowPeers } from './peers/figures.mjs';
import { Group } from './peers/group.mjs';
import { installPeers, installStarling } from './peers/install.mjs';
import { trials } from './peers/trials.mjs';
import { whileProfiling } from './profiles.ts';
import { noNamespace, skipPart } from './skip.mjs';

export const statesOwnBaseline = true;

/** Starling closes surplus connections after ten seconds, and gossipsub shapes its mesh meanwhile. */
const settleMs = 12_000;
/** Serf allows 512 bytes for an encoded event, including its name and its clock. */
const maxSerfBytes = 470;

export async function measure({ quick, rounds, field, profiles, trials: named, members, bytes }) {
  if (!canCountBytes()) return skipPart(noNamespace);
  const chosen = named.filter((trial) => trial in comparisons);
  const runs = chosen.flatMap((trial) =>
    (members ?? [quick ? 3 : comparisons[trial].members]).flatMap((count) =>
      (comparisons[trial].hasMessages ? bytes : [undefined]).map((size) => ({ trial, count, bytes: size })),
    ),
  );
  const installation = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  try {
    installStarling(installation, Math.max(...runs.map(({ count }) => count)));
    const obstacles = installPeers(installation, [...new Set(chosen.flatMap((trial) => peersOf(trial, field)))]);
    const figures = [];
    for (const run of runs)
      figures.push(...(await compare({ ...run, quick, rounds, field, installation, obstacles, profiles })));
    return figures;
  } finally {
    rmSync(installation, { recursive: true });
  }
}

function peersOf(trial, field) {
  const { peers, rivals } = comparisons[trial];
  if (field === 'rivals') return rivals;
  return field === 'fastest' ? peers.filter((peer) => !slowPeers.includes(peer)) : peers;
}

async function compare({ trial, count, bytes, quick, rounds, field, installation, obstacles, profiles }) {
  const comparison = comparisons[trial];
  const size = `${count} members${bytes === undefined ? '' : `, ${bytes} bytes`}`;
  const peers = peersOf(trial, field).filter((peer) => {
    const obstacle = peer === 'serf' && bytes > maxSerfBytes ? 'its events are smaller' : obstacles[peer];
    if (obstacle !== null) process.stdout.write(`  ${trial}, ${size}: without ${peer}, because ${obstacle}\n`);
    return obstacle === null;
  });
  if (!comparison.rivals.some((rival) => peers.includes(rival)))
    return skipPart(`${trial} has no peer to compare with`);

  const { favours = 'cost' } = comparison;
  const setting = { installation, favours, profiles, title: `${trial} ${size}` };
  const groups = ['starling', ...peers].map((contender) => new Group({ ...setting, contender }));
  try {
    await Promise.all(groups.map((group) => group.start(count)));
    await sleep(quick ? 2_000 : settleMs);
    // The trial `death` kills the members, and so their profiles.
    const pids = trial === 'death' ? [] : groups[0].members.map(({ pid }) => pid);
    const results = await whileProfiling(pids, () => trials[trial](groups, { bytes, quick, rounds }));
    process.stdout.write(`  ${trial}, ${size}: measured at a load of ${loadavg()[0].toFixed(1)}\n`);
    return figuresOf(comparison, Object.fromEntries(groups.map(({ contender }, i) => [contender, results[i]])), size);
  } finally {
    await Promise.all(groups.map((group) => group.stop()));
  }
}
