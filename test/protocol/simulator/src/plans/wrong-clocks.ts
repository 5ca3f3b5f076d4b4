import type { Plan } from '../plan.ts';

const dayMs = 86_400_000;

export const wrongClocks: Plan = {
  name: 'wrong-clocks',
  about: 'every wall clock is up to a day ahead or behind, and jumps while the nodes run; nobody may fail',
  nodes: 200,
  seconds: 60,
  nightly: { nodes: 300, seeds: 2 },
  run(run) {
    const { nodes, seconds } = run.options;
    const jump = () => {
      for (const node of run.world.nodes) node.wallOffsetMs = (2 * run.random() - 1) * dayMs;
    };
    run.populate(nodes - 2, 2);
    jump();
    run.measure();
    run.advance(seconds / 2);
    jump();
    // Nodes that join now know nobody yet.
    run.populate(2, 1);
    run.advance(seconds / 2);
    if (run.views.agreement() !== 1) run.invariants.fail('not every node lists every other');
    run.checkNoFalseDeaths();
  },
};
