import { limits } from '@starling/gossip';
import type { Plan } from '../plan.ts';

const watched = 5;
const countedSeconds = 10;

export const watchedNodes: Plan = {
  name: 'watched',
  about: 'somebody looks at five nodes: they publish more often, slow down again, and nobody suspects them',
  nodes: 200,
  seconds: 120,
  nightly: { nodes: 200, seeds: 1 },
  // So that samples are rare in a small network already.
  sampleIntervalMs: 250,
  run(run) {
    const { nodes, seconds } = run.options;
    run.populate(nodes, 2);
    run.advance(seconds - limits.watchMs / 1_000 - 4 * countedSeconds);
    run.measure();
    const countSamples = (): number => {
      const before = run.deliveryStatistics.samples;
      run.advance(countedSeconds);
      return (run.deliveryStatistics.samples - before) / countedSeconds;
    };
    const usual = countSamples();
    const [shown, ...others] = run.some(run.honest(), watched + 1);
    for (const { key } of others) if (shown) run.world.give(shown, { type: 'node-watched', node: key.id });
    run.advance(2);
    const whileWatched = countSamples();
    run.advance(limits.watchMs / 1_000);
    const afterwards = countSamples();
    Object.assign(run.figures, {
      'samples per second, usual': usual,
      'samples per second, while five nodes are watched': whileWatched,
      'samples per second, afterwards': afterwards,
    });
    if (whileWatched < usual + watched / 4) run.invariants.fail('watched nodes do not publish more often');
    if (whileWatched > usual + limits.maxWatchedSamplesPerSecond)
      run.invariants.fail('watched nodes publish too often');
    if (afterwards > usual + 1) run.invariants.fail('nodes still publish more often when nobody looks any longer');
    // Everybody suspects a node that publishes later than it promised. Periods are so short here that one late sample may cause
    // a single suspicion.
    if (run.detectorStatistics.falseSuspicions >= nodes - 1) run.invariants.fail('everybody suspected a running node');
    run.checkNoFalseDeaths();
  },
};
