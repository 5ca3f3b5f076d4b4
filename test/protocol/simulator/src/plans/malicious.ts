import { attackNames } from '../attacks.ts';
import type { Plan } from '../plan.ts';

export const malicious: Plan = {
  name: 'malicious',
  about: 'a fifth of the nodes forges, alters, replays, floods, lies and poisons',
  nodes: 100,
  seconds: 60,
  nightly: { nodes: 200, seeds: 5 },
  run(run) {
    const { nodes, seconds } = run.options;
    run.invariants.longestFalseDeathMs = 20_000;
    const all = run.populate(nodes, 2);
    // Each attack at least once, but at most half of the nodes.
    const malicious = run.some(
      all,
      Math.min(Math.floor(nodes / 2), Math.max(attackNames.length, Math.floor(nodes / 5))),
    );
    run.makeMalicious(malicious, attackNames);
    run.measure();
    run.advance(Math.floor(seconds / 2));
    const newcomers = run.populate(2, 1);
    // Newcomers discover many malicious nodes and one honest node.
    const honest = run.honest()[0];
    run.world.discovery = (node) =>
      newcomers.includes(node) && honest !== undefined
        ? [honest.address, ...malicious.slice(0, 20).map((other) => other.address)]
        : run.someAddresses(node, 8);
    run.advance(Math.ceil(seconds / 2) - 10);
    run.waitForAgreement(20);
    run.figures['malicious nodes'] = malicious.length;
    for (const { attack } of malicious)
      if (attack?.tamperedCount === 0) run.invariants.fail(`the attack "${attack.name}" never happened`);
  },
};
