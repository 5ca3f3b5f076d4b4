import type { Plan } from '../plan.ts';

/**
 * At least ten times what a message and a signature check take, milliseconds: together 0.35 ms
 * (docs/develop/decisions/what-an-idle-node-costs.md).
 */
const messageCostMs = 3;
const verificationMs = 1.3;
const warmUpSeconds = 20;

export const slow: Plan = {
  name: 'slow',
  about: 'a fifth of the nodes has a tenth of a processor',
  nodes: 100,
  seconds: 60,
  nightly: { nodes: 100, seeds: 2 },
  run(run) {
    const { nodes, seconds } = run.options;
    for (const node of run.populate(nodes, 2).slice(0, Math.ceil(nodes / 5)))
      Object.assign(node, { messageCostMs, verificationMs });
    run.observe(Math.min(warmUpSeconds, seconds / 2));
    run.waitForAgreement(5);
    run.checkNoFalseDeaths();
  },
};
