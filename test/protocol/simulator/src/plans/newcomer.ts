import { limits } from '@starling/gossip';
import { credentialRecord, descriptorRecord, gauges, signedBundle } from '../bundles.ts';
import { isRepair, buildPush } from '../message-builders.ts';
import type { Plan } from '../plan.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { Run } from '../run.ts';

/** Nodes that store the records; the origins themselves do not run. */
const holders = 24;
const completeSeconds = 5;
/** About 45 kB. */
const bundlesPerMessage = 64;

/** Pushes the first bundle of so many origins to every node. */
function fill(run: Run, count: number): void {
  const metrics = gauges(30);
  const timeMs = Math.round((run.world.nodes[0] as SimulatedNode).wallMs(run.world.nowMs));
  const bundles = Array.from({ length: count }, (_, i) => {
    const key = run.world.newKey();
    const records = [credentialRecord(key), descriptorRecord(`origin-${i}`, metrics)];
    const bytes = signedBundle(key, { sequence: 1, timeMs, lifetimeMs: 3_600_000, records });
    run.invariants.record(bytes);
    run.views.ignore(key.id);
    return bytes;
  });
  for (const node of run.honest()) {
    const [connection] = node.links.keys();
    if (connection === undefined) continue;
    for (let i = 0; i < bundles.length; i += bundlesPerMessage) {
      const message = buildPush(
        bundles.slice(i, i + bundlesPerMessage).map((bytes) => ({ hops: limits.maxHops, ageMs: 0, bytes })),
      );
      run.world.schedule(
        run.world.nowMs + i / bundlesPerMessage,
        () => run.world.give(node, { type: 'message-received', connection, channel: 'stream', bytes: message }),
        node,
      );
    }
  }
}

export const newcomer: Plan = {
  name: 'newcomer',
  about: 'a node joins 24 others that hold so many origins (--nodes), and gets them all',
  nodes: 10_000,
  seconds: 40,
  nightly: { nodes: 10_000, seeds: 1 },
  run(run) {
    const { nodes, seconds } = run.options;
    run.populate(holders, 1);
    run.advance(10);
    fill(run, nodes);
    run.advance(5);
    run.measure();
    const total = nodes + holders + 1;
    const sentTo = new Map<number, number>();
    let bytesInRound = new Map<number, number>();
    const [node] = run.populate(1, 0) as [SimulatedNode];
    run.world.watch({
      onSend(from, link, _channel, bytes): void {
        if (link.ends[0] === node || link.ends[1] === node)
          if (from !== node && isRepair(bytes))
            bytesInRound.set(from.index, (bytesInRound.get(from.index) ?? 0) + bytes.length);
      },
    });
    const startMs = run.world.nowMs;
    let completeMs: number | null = null;
    while (completeMs === null && run.world.nowMs < startMs + (seconds - 15) * 1_000) {
      for (let i = 0; i < 10 && completeMs === null; i++) {
        run.world.run(run.world.nowMs + 100);
        if ((node.engine?.statistics().origins ?? 0) >= total) completeMs = run.world.nowMs - startMs;
      }
      for (const [index, bytes] of bytesInRound) sentTo.set(index, Math.max(sentTo.get(index) ?? 0, bytes));
      bytesInRound = new Map();
      run.invariants.round();
    }
    const maxBytes = Math.max(0, ...sentTo.values());
    run.figures['newcomer complete after, s'] = completeMs === null ? null : completeMs / 1_000;
    run.figures['peers that filled it'] = sentTo.size;
    run.figures['most that one peer sent it in a second, bytes'] = maxBytes;
    if (completeMs === null || completeMs > completeSeconds * 1_000)
      run.invariants.fail(
        `the newcomer holds ${node.engine?.statistics().origins ?? 0} of ${total} origins after ${completeMs ?? run.world.nowMs - startMs} ms`,
      );
    // A full token bucket allows a second's worth at once.
    if (maxBytes > 2 * limits.antiEntropyPeerBytesPerSecond)
      run.invariants.fail(`a peer sent the newcomer ${maxBytes} bytes in a second`);
  },
};
