/** How fast nodes find their peers when they know only the seeds, and so depend on joins (PROTOCOL 6.6, 6.15). */
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { zoneOf } from './zones.ts';

const seedCount = 3;
const startSeconds = 5;
const maxRounds = 120;
const stepSeconds = 0.25;
/** One newcomer starts in each second. */
const newcomerSeconds = 1;

/** Starts a network whose nodes know only three seeds. Returns when all nodes agree. */
export function formFromSeeds(run: Run, count: number, hasZones: boolean): void {
  const nodes = Array.from({ length: count }, () => run.world.add());
  const seeds = nodes.slice(0, seedCount).map(({ address }) => address);
  run.world.discovery = (node) => seeds.filter((address) => address !== node.address);
  for (const node of nodes) {
    const atMs = node.index < seedCount ? 0 : 1_000 * startSeconds * run.random();
    run.world.schedule(atMs, () => startAndSample(run, node, hasZones));
  }
  run.advance(startSeconds);
  run.waitForAgreement(maxRounds);
  run.figures['agreement after the first start, s'] = run.world.nowMs / 1_000;
}

/** A real node measures itself at its start, however long its interval is. */
export function startAndSample(run: Run, node: SimulatedNode, hasZones: boolean): void {
  const { world } = run;
  node.labels = hasZones ? { zone: zoneOf(node) } : {};
  world.start(node);
  world.give(node, { type: 'sampled', values: Array<number>(world.options.metrics).fill(0) });
}

function hasAllPeers({ engine }: SimulatedNode, members: number): boolean {
  const { peers = 0, origins = 0, targetDegree = 1 } = engine?.statistics() ?? {};
  return origins >= members && peers >= targetDegree;
}

function measureJoining(run: Run, hasZones: boolean): void {
  const { world, figures } = run;
  const { nodes, seconds } = run.options;
  formFromSeeds(run, nodes, hasZones);
  const isFormed = (): boolean => world.nodes.filter((node) => hasAllPeers(node, nodes)).length >= 0.95 * nodes;
  while (!isFormed() && world.nowMs < 1_000 * maxRounds) world.run(world.nowMs + 1_000 * stepSeconds);
  figures['95 % have all their peers after, s'] = world.nowMs / 1_000;
  run.measure();

  const startsMs = new Map<SimulatedNode, number>();
  const durations: number[] = [];
  const newcomers = Math.ceil(seconds / 2 / newcomerSeconds);
  for (let step = 0; durations.length < newcomers && step < (seconds + maxRounds) / stepSeconds; step++) {
    if (step % (newcomerSeconds / stepSeconds) === 0 && world.nodes.length < nodes + newcomers) {
      const node = world.add();
      startsMs.set(node, world.nowMs);
      startAndSample(run, node, hasZones);
    }
    world.run(world.nowMs + 1_000 * stepSeconds);
    for (const [node, startMs] of startsMs) {
      if (!hasAllPeers(node, nodes)) continue;
      durations.push((world.nowMs - startMs) / 1_000);
      startsMs.delete(node);
    }
  }
  if (durations.length < newcomers) run.invariants.fail(`${newcomers - durations.length} newcomers lack peers`);
  figures['a newcomer has all its peers after, mean, s'] = durations.reduce((a, b) => a + b, 0) / durations.length;
  run.advance(seconds / 2);
  run.waitForAgreement(maxRounds);
  if (!hasZones) return;
  const links = world.nodes.flatMap((node) => [...node.links.values()]);
  const near = links.filter(({ ends: [a, b] }) => zoneOf(a) === zoneOf(b));
  figures['share of the connections within a zone'] = near.length / links.length;
}

export const joining: Plan = {
  name: 'joining',
  about: 'all nodes start within 5 s and know only three seeds; then a newcomer starts each second',
  nodes: 100,
  seconds: 40,
  sampleIntervalMs: 5_000,
  metrics: 1,
  nightly: { nodes: 300, seeds: 2 },
  run: (run) => measureJoining(run, false),
};

export const joiningInZones: Plan = {
  ...joining,
  name: 'joining-in-zones',
  about: 'as joining, with four zones',
  run: (run) => measureJoining(run, true),
};
