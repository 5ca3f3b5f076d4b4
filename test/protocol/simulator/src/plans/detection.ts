import { startNetwork } from '../distant-nodes.ts';
import type { Plan } from '../plan.ts';

const maxCrashes = 5;
const everySeconds = 15;
/** Until the network has settled. */
const warmUpSeconds = 35;
/** A crashed node has failed for everyone after this time, milliseconds. */
const maxDetectionMs = 12_000;

export const detection: Plan = {
  name: 'detection',
  about: 'up to five nodes crash, one after the other; everyone must know within 12 s',
  nodes: 1_000,
  seconds: 120,
  nightly: { nodes: 500, seeds: 2 },
  run(run) {
    const running = startNetwork(run);
    const crashes = Math.min(maxCrashes, Math.floor((run.options.seconds - warmUpSeconds) / everySeconds));
    run.advance(run.options.seconds - run.world.nowMs / 1_000 - crashes * everySeconds);
    run.measure();
    for (const node of run.some(run.honest(), crashes)) {
      run.world.crash(node);
      run.advance(everySeconds);
    }
    run.deliveryStatistics.stopCountingSamples();
    const { failedAfterMs } = run.detectorStatistics;
    const expected = (running - crashes) * crashes + (crashes * (crashes - 1)) / 2;
    if (failedAfterMs.total < expected) run.invariants.fail(`${failedAfterMs.total} of ${expected} failures detected`);
    if (failedAfterMs.largest > maxDetectionMs)
      run.invariants.fail(`a failure was detected after ${failedAfterMs.largest} ms`);
    run.checkNoFalseDeaths();
  },
};
