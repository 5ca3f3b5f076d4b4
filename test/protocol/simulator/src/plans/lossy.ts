import type { Plan } from '../plan.ts';

/**
 * A lost sample is recovered by an announcement or superseded by the next. Two or three late samples in a row are rare, but
 * happen to some pair in a large network: a figure below counts the pairs that wait for 2.5 s.
 */
const maxStalenessMs = 4_000;

export const lossy: Plan = {
  name: 'lossy',
  about: 'one datagram in twenty is lost; some come twice or late',
  nodes: 300,
  seconds: 60,
  nightly: { nodes: 300, seeds: 3 },
  run(run) {
    const { nodes, seconds } = run.options;
    run.world.transport.faults = { minLatencyMs: 5, tailLatencyMs: 5, loss: 0.05, duplication: 0.01, reordering: 0.02 };
    run.populate(nodes, 2);
    run.observe(Math.min(20, seconds / 2));
    run.waitForAgreement(5);
    if (run.deliveryStatistics.delivered < run.deliveryStatistics.expected)
      run.figures['samples overtaken by newer ones'] =
        run.deliveryStatistics.expected - run.deliveryStatistics.delivered;
    run.checkNoFalseDeaths();
    run.figures['pairs of nodes of which one knows nothing of the other from the last 2.5 s'] =
      run.deliveryStatistics.stale(2_500);
    run.checkFreshness(maxStalenessMs);
  },
};
