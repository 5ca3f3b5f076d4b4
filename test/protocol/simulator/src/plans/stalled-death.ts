/** A node dies while all nodes keep stalling (PROTOCOL 8.4). */
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';

/** Until the nodes are idle. */
const settlingSeconds = 90;
const stallingBeforeDeathSeconds = 45;

type Range = readonly [minMs: number, maxMs: number];

interface Stalls {
  readonly pausedMs: Range;
  readonly runningMs: Range;
}

function keepStalling(run: Run, node: SimulatedNode, { pausedMs, runningMs }: Stalls): void {
  const { world } = run;
  const between = ([minMs, maxMs]: Range): number => Math.round(minMs + (maxMs - minMs) * run.random());
  const stall = (): void => {
    const durationMs = between(pausedMs);
    world.pause(node, durationMs);
    world.schedule(world.nowMs + durationMs + between(runningMs), stall);
  };
  world.schedule(world.nowMs + between([0, pausedMs[1]]), stall);
}

/** Every survivor must judge the dead node failed within the plan's duration, which begins with the death. */
function dieDuringStalls(run: Run, stalls: Stalls): void {
  const nodes = run.populate(run.options.nodes, 2);
  run.advance(settlingSeconds);
  run.measure();
  run.deliveryStatistics.stopCountingSamples();
  for (const node of nodes) keepStalling(run, node, stalls);
  run.advance(stallingBeforeDeathSeconds);
  for (const node of run.some(nodes, 1)) run.world.crash(node);
  run.advance(run.options.seconds);
  const survivors = nodes.length - 1;
  const { total } = run.detectorStatistics.failedAfterMs;
  if (total < survivors) run.invariants.fail(`${total} of ${survivors} survivors have detected the death`);
}

export const shortStalls: Plan = {
  name: 'short-stalls',
  about:
    'idle nodes pause for 1.5 s of every 2.2 s, and one dies; all must know within 60 s, and no other node may fail',
  nodes: 10,
  seconds: 60,
  metrics: 4,
  isIdle: true,
  nightly: { nodes: 30, seeds: 4 },
  run(run) {
    dieDuringStalls(run, { pausedMs: [1_500, 1_500], runningMs: [700, 700] });
    run.checkNoFalseDeaths();
  },
};

export const longStalls: Plan = {
  ...shortStalls,
  name: 'long-stalls',
  about: 'idle nodes pause for 3 to 6 s at a time, and one dies; all must know within 75 s',
  seconds: 75,
  run: (run) => dieDuringStalls(run, { pausedMs: [3_000, 6_000], runningMs: [500, 2_000] }),
};
