import { partitionNetwork } from '../faults.ts';
import type { Plan } from '../plan.ts';
import { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';

/** One entry for each tenth of the nodes. */
const zoneNames = ['a', 'a', 'a', 'a', 'b', 'b', 'b', 'c', 'c', 'd'] as const;
const cutZone = 'b';
const smallestZone = 'd';
const settlingSeconds = 30;
const cutSeconds = 30;
/** Longer than the detection of a failure takes. */
const crashSeconds = 20;
/** All nodes must agree within so many anti-entropy rounds after the zone is reachable again. */
const maxRounds = 2;
/** With labels, at most this share of the traffic between zones is left. Small networks save less than large ones. */
const maxShare = 0.4;

export const zones: Plan = {
  name: 'zones',
  about: 'four zones; one is cut off for 30 s. Compares the traffic between them with that of nodes without labels',
  nodes: 100,
  seconds: 60,
  nightly: { nodes: 200, seeds: 2 },
  run(run) {
    const reference = new Run(run.options);
    const without = measure(reference, () => ({}));
    const labelled = measure(run, (node) => ({ zone: zoneOf(node) }));
    run.figures['bytes between zones per node and second'] = labelled;
    run.figures['the same, without labels'] = without;
    run.figures['share that is left'] = labelled / without;
    run.figures['to 99 %, median, ms, without labels'] = reference.deliveryStatistics.to99Ms.quantile(0.5);
    if (labelled > maxShare * without) run.invariants.fail('the labels save too little traffic between zones');
    cutOff(run);
    crashBridges(run);
  },
};

export function zoneOf(node: SimulatedNode): string {
  return zoneNames[node.index % zoneNames.length] as string;
}

/** Returns the bytes that each node sends to other zones in a second. */
function measure(run: Run, labelsOf: (node: SimulatedNode) => SimulatedNode['labels']): number {
  const { nodes, seconds } = run.options;
  for (const node of run.populate(nodes, 2)) node.labels = labelsOf(node);
  const startMs = settlingSeconds * 1_000;
  let total = 0;
  run.world.watch({
    onSend(_node, { ends: [a, b] }, _channel, bytes): void {
      if (run.world.nowMs >= startMs && zoneOf(a) !== zoneOf(b)) total += bytes.length;
    },
  });
  run.observe(settlingSeconds);
  return total / nodes / (seconds - settlingSeconds);
}

function cutOff(run: Run): void {
  run.invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
  partitionNetwork(run, (node) => Number(zoneOf(node) === cutZone), 'both-ways');
  run.advance(cutSeconds);
  run.world.transport.reaches = null;
  run.detectorStatistics.restartFalseDeathTimers();
  run.invariants.longestFalseDeathMs = 30_000;
  run.figures['agreement after the zone was cut off, s'] = run.waitForAgreement(maxRounds);
}

/** In the smallest zone, the half of the nodes with the most links to other zones crashes. */
function crashBridges(run: Run): void {
  const bridges = (node: SimulatedNode) =>
    [...node.links.values()].filter(({ ends: [a, b] }) => zoneOf(a) !== zoneOf(b)).length;
  const members = run.world.nodes.filter((node) => zoneOf(node) === smallestZone);
  members.sort((a, b) => bridges(b) - bridges(a));
  const before = run.detectorStatistics.falseDeaths;
  for (const node of members.slice(0, members.length / 2)) run.world.crash(node);
  run.advance(crashSeconds);
  const falseDeaths = run.detectorStatistics.falseDeaths - before;
  if (falseDeaths > 0) run.invariants.fail(`${falseDeaths} false deaths after nodes with links to other zones crashed`);
}
