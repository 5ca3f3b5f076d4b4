/** All pods restart while the web UI is read. This file bounds the delay of records, so ci.sh runs it alone. */
import { limits } from '@starling/gossip';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isReady, kubectl, nodePods } from './support/kubectl.js';
import { type Forward, portForward } from './support/port-forward.js';
import {
  createNamespace,
  failuresDeclared,
  install,
  release,
  removeNamespace,
  waitForNetwork,
  waitForRollout,
} from './support/release.js';
import { waitUntil } from './support/wait-until.js';
import { NetworkWatch } from './support/watch.js';

const namespace = 'starling-restarted';
const gapBoundMs = 3 * limits.liveIntervalMs;

beforeAll(async () => {
  await createNamespace(namespace);
  await install(namespace, ['node.replicas=5']);
  await waitForRollout(namespace, `deployment/${release}-ui`);
  await waitForNetwork(namespace, 5);
});
afterAll(() => removeNamespace(namespace));

describe('a rolling restart under load', () => {
  it('judges no node failed, and never delays records by more than three intervals', async () => {
    const forward = await portForward(namespace, `svc/${release}-ui`, 8080);
    const load = startLoad(forward, 4);
    // The first pod goes last: it sees all others go. The last one comes back first, and sees the rest.
    const first = new NetworkWatch(forward, `${release}-0`);
    let second: NetworkWatch | null = null;
    try {
      await first.opened();
      const before = (await nodePods(namespace)).find(({ metadata }) => metadata.name === `${release}-4`)?.metadata.uid;
      await kubectl(['--namespace', namespace, 'rollout', 'restart', `statefulset/${release}`]);
      await waitUntil('the last pod is back', async () => {
        const pod = (await nodePods(namespace)).find(({ metadata }) => metadata.name === `${release}-4`);
        return pod !== undefined && pod.metadata.uid !== before && isReady(pod) ? null : 'the old one or none';
      });
      second = new NetworkWatch(forward, `${release}-4`);
      await second.opened();
      await waitForRollout(namespace);
      await waitForNetwork(namespace, 5);
      for (const watch of [first, second]) {
        const { name, milliseconds } = watch.longestGap();
        process.stdout.write(
          `figure: rolling restart seen from ${watch.from}: longest wait ${Math.round(milliseconds)} ms, for ${name}\n`,
        );
        expect(milliseconds, `wait for ${name} at ${watch.from}`).toBeLessThanOrEqual(gapBoundMs);
        expect(
          [...watch.states].filter((state) => state.endsWith(' failed')),
          `seen from ${watch.from}`,
        ).toEqual([]);
        expect(
          [...watch.states].some((state) => state.endsWith(' left')),
          `${watch.from} saw nodes go`,
        ).toBe(true);
      }
      expect(await failuresDeclared(namespace)).toBe(0);
      expect(load.answered(), 'answers under load').toBeGreaterThan(100);
    } finally {
      load.end();
      first.close();
      second?.close();
      forward.close();
    }
  });
});

/** Starts clients that request /v1/nodes from the gateway in a loop. */
function startLoad(forward: Forward, clients: number): { answered: () => number; end: () => void } {
  const stop = new AbortController();
  let answers = 0;
  const ask = async (number: number) => {
    while (!stop.signal.aborted) {
      // A node that restarts is away for a moment; what matters is that the requests continue.
      const answer = await fetch(`${forward.origin}/v1/nodes?target=${release}-${number}`, {
        signal: stop.signal,
      }).catch(() => null);
      await answer?.arrayBuffer().catch(() => null);
      if (answer?.ok === true) answers += 1;
    }
  };
  for (let number = 0; number < clients; number++) void ask(number);
  return { answered: () => answers, end: () => stop.abort() };
}
