/** Injected faults: crashes, lost disks, partitions, wrong clocks, slow machines. */
import type { Run } from './run.ts';
import type { Disk, Roots, SimulatedNode } from './simulated-node.ts';
import { toyCredentialUnder } from './toy-crypto.ts';
import { faultFreeLinks } from './link-faults.ts';

export const diskFates = ['kept', 'old', 'lost'] as const;
/** The disk of a restarted node: its own, one restored from a backup, or an empty one. */
export type DiskFate = (typeof diskFates)[number];

/** Crashes the nodes and restarts them later with such a disk. */
export function restart(run: Run, nodes: readonly SimulatedNode[], downSeconds: number, fate: DiskFate): void {
  for (const node of nodes) {
    if (!node.isRunning) continue;
    run.world.crash(node);
    const { life } = node;
    run.world.schedule(run.world.nowMs + downSeconds * 1_000, () => {
      if (node.life !== life) return;
      if (fate === 'lost') node.disk = { key: run.world.newKey(), incarnation: 0 };
      if (fate === 'old') node.disk.incarnation = Math.max(0, node.disk.incarnation - 1);
      run.world.start(node);
    });
  }
}

/** A second machine runs from a copy of this node's disk. */
export function clone(run: Run, node: SimulatedNode): SimulatedNode {
  const copy = run.world.add();
  const disk: Disk = { ...node.disk };
  copy.disk = disk;
  run.world.start(copy);
  return copy;
}

/** Gives a machine the roots of the next step of a rotation. A running process renews its credential if the signer is new. */
export function changeRoots({ world }: Run, node: SimulatedNode, roots: Roots): void {
  const isNewSigner = roots.signer !== node.roots.signer;
  node.roots = roots;
  if (isNewSigner)
    world.give(node, { type: 'credential-renewed', credential: toyCredentialUnder(node.key, roots.signer) });
  else world.give(node, { type: 'trust-changed' });
}

/** Splits the network into parts that do not reach each other. With `one-way`, part 0 reaches the others but receives nothing. */
export function partitionNetwork(
  run: Run,
  partOf: (node: SimulatedNode) => number,
  directions: 'both-ways' | 'one-way',
): void {
  run.world.transport.reaches =
    directions === 'both-ways'
      ? (from, to) => partOf(from) === partOf(to)
      : (from, to) => partOf(from) === partOf(to) || partOf(from) === 0;
}

/** Ends all faults of links, clocks and machines, and excuses the false deaths that they caused. */
export function healNetwork(run: Run): void {
  run.world.transport.reaches = null;
  run.world.transport.faults = { ...faultFreeLinks };
  for (const node of run.world.nodes) {
    node.messageCostMs = 0;
    node.verificationMs = 0;
    node.bytesPerSecond = Number.POSITIVE_INFINITY;
    node.drift(run.world.nowMs, 1);
    node.wallOffsetMs = 0;
  }
  run.detectorStatistics.restartFalseDeathTimers();
}
