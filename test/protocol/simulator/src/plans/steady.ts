import type { Plan } from '../plan.ts';

export const steady: Plan = {
  name: 'steady',
  about: 'all nodes start within two seconds, without faults',
  nodes: 1_000,
  seconds: 60,
  nightly: { nodes: 500, seconds: 60, seeds: 2 },
  run(run) {
    const { nodes, seconds } = run.options;
    run.populate(nodes, 2);
    run.observe(Math.min(20, seconds / 3));
    if (run.views.agreement() !== 1) run.invariants.fail('not every node lists every other');
    run.checkNoFalseDeaths();
  },
};
