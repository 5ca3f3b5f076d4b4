import { limits } from '@starling/gossip';
import type { Plan } from '../plan.ts';

const accusers = 5;

export const accusersPlan: Plan = {
  name: 'accusers',
  about: 'five nodes claim to have lost all others, and to show them to people',
  nodes: 300,
  seconds: 120,
  nightly: { nodes: 300, seeds: 2 },
  // So that samples are rare in a small network already.
  sampleIntervalMs: 250,
  run(run) {
    const { nodes, seconds } = run.options;
    const all = run.populate(nodes, 2);
    run.makeMalicious(run.some(all, accusers), ['accuse']);
    let published = 0;
    run.world.watch({
      onEvent: (node, event) => {
        if (event.type === 'bundle-merged' && event.path === 'own' && node.attack === null) published += 1;
      },
    });
    run.advance(20);
    run.measure();
    published = 0;
    run.advance(seconds - 20);
    const perSecond = published / (seconds - 20);
    run.figures['records per second of honest nodes'] = perSecond;
    // The samples, those of watched nodes, and as many refutations.
    const allowed = limits.maxSamplesPerSecond + 2 * limits.maxWatchedSamplesPerSecond;
    if (perSecond > allowed) run.invariants.fail(`honest nodes published ${perSecond} records per second`);
    run.checkNoFalseDeaths();
  },
};
