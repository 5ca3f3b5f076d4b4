import { startNetwork } from '../distant-nodes.ts';
import type { Plan } from '../plan.ts';
import { RelayStatistics } from '../relay-statistics.ts';

/** The cost of a node, whatever the size of the network. */
const maxBytesPerSecond = 60_000;

export const cost: Plan = {
  name: 'cost',
  about: 'what a node of a quiet network of any size (--nodes) sends and computes',
  nodes: 1_000,
  seconds: 90,
  nightly: { nodes: 10_000, seeds: 1 },
  run(run) {
    const running = startNetwork(run);
    run.measure();
    const relays = new RelayStatistics();
    run.world.watch(relays);
    const steps = run.world.steps;
    run.advance(run.options.seconds - run.world.nowMs / 1_000);
    const { deliveries, duplicates, bytesByKind, nodeHours } = run.deliveryStatistics;
    const nodeSeconds = nodeHours * 3_600;
    const bytes = [...bytesByKind.values()].reduce((sum, one) => sum + one, 0) / nodeSeconds;
    Object.assign(run.figures, {
      'nodes that run': running,
      'records received per node and second': (deliveries + duplicates) / nodeSeconds,
      'steps per node and second': (run.world.steps - steps) / nodeSeconds,
      ...relays.figures(deliveries),
    });
    if (bytes > maxBytesPerSecond) run.invariants.fail(`a node sends ${Math.round(bytes)} bytes per second`);
    run.checkNoFalseDeaths();
  },
};
