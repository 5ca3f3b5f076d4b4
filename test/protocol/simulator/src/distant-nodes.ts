/**
 * Members of a large network of which only the records exist: they reach the running nodes through one of them. So a hundred
 * nodes show what each node of 10,000 costs, which together would need 100 million entries.
 */
import { encodeSample, kinds, limits } from '@starling/gossip';
import { credentialRecord, descriptorRecord, gauges, signedBundle } from './bundles.ts';
import { buildPush } from './message-builders.ts';
import type { Run } from './run.ts';
import type { SimulatedNode } from './simulated-node.ts';

const metrics = 30;

/** Of a larger network, only this many nodes run. */
const maxRunning = 100;
const startSeconds = 25;

/** Starts a network of `--nodes`, and lets it settle. Returns how many of them run. */
export function startNetwork(run: Run): number {
  const { nodes } = run.options;
  const running = Math.min(nodes, maxRunning);
  run.populate(running, 2);
  run.advance(5);
  addDistantNodes(run, nodes - running, startSeconds - 5);
  run.advance(startSeconds);
  return running;
}

/** Adds this many, each of which publishes once within this time and then at the interval of the whole network. */
function addDistantNodes(run: Run, count: number, withinSeconds: number): void {
  const { world } = run;
  const intervalMs = 1_000 * Math.max(1, run.options.nodes / limits.maxSamplesPerSecond);
  const sample = {
    kind: kinds.sample,
    payload: encodeSample({
      descriptorSequence: 1,
      viewDigest: new Uint8Array(8),
      multiples: Array.from({ length: metrics }, (_, i) => 1_000 * i),
    }),
  };
  for (let i = 0; i < count; i++) {
    const key = world.newKey();
    run.views.ignore(key.id);
    run.detectorStatistics.addDistant(key.id);
    let sequence = 0;
    let entry: SimulatedNode | undefined;
    const publish = (): void => {
      sequence += 1;
      const first = [credentialRecord(key), descriptorRecord(`distant-${i}`, gauges(metrics))];
      const bytes = signedBundle(key, {
        sequence,
        timeMs: Math.round((world.nodes[0] as SimulatedNode).wallMs(world.nowMs)),
        lifetimeMs: 1.2 * intervalMs,
        records: sequence === 1 ? [...first, sample] : [sample],
      });
      run.invariants.record(bytes);
      if (entry?.isRunning !== true || entry.links.size === 0) entry = run.some(run.honest(), 1)[0];
      const connection = entry?.links.keys().next().value;
      const push = buildPush([{ hops: 1, ageMs: 0, bytes }]);
      if (entry !== undefined && connection !== undefined)
        world.give(entry, { type: 'message-received', connection, channel: 'stream', bytes: push });
      const waits = sequence === 1 ? run.random() : 0.9 + 0.2 * run.random();
      world.schedule(world.nowMs + waits * intervalMs, publish);
    };
    world.schedule(world.nowMs + run.random() * withinSeconds * 1_000, publish);
  }
}
