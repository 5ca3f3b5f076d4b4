/** Pods are scaled, deleted and restarted. A node that is stopped on purpose leaves and is never judged failed. */
import { limits } from '@starling/gossip';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isReady, kubectl, nodePods, run } from './support/kubectl.js';
import { type Forward, portForward } from './support/port-forward.js';
import {
  createNamespace,
  failuresDeclared,
  install,
  podNames,
  release,
  removeNamespace,
  waitForRollout,
  type ObservedNode,
  nodesSeenBy,
  upgrade,
  waitForNetwork,
} from './support/release.js';
import { waitUntil } from './support/wait-until.js';
import { NetworkWatch } from './support/watch.js';

const namespace = 'starling-disturbed';
const gapBoundMs = 3 * limits.liveIntervalMs;

beforeAll(async () => {
  await createNamespace(namespace);
  await install(namespace, ['node.replicas=3']);
  await waitForRollout(namespace, `deployment/${release}-ui`);
  await waitForNetwork(namespace, 3);
});
afterAll(() => removeNamespace(namespace));

async function seen(name: string): Promise<ObservedNode | undefined> {
  const nodes = (await nodesSeenBy(namespace, `${release}-0`)).filter((node) => node.name === name);
  return nodes.find(({ state }) => state === 'alive') ?? nodes[0];
}

async function scale(replicas: number): Promise<void> {
  await kubectl(['--namespace', namespace, 'scale', 'statefulset', release, `--replicas=${replicas}`]);
  await waitForNetwork(namespace, replicas, 120_000);
}

describe('pods come and go', () => {
  it('scaled from 3 to 6 and back: the removed nodes leave and do not fail', async () => {
    await scale(6);
    const joined = new Map(
      (await nodesSeenBy(namespace, `${release}-0`))
        .filter(({ state }) => state === 'alive')
        .map(({ name, id }) => [name, id]),
    );
    await scale(3);
    for (const pod of podNames(3)) {
      const states = new Map((await nodesSeenBy(namespace, pod)).map(({ id, state }) => [id, state]));
      for (const name of podNames(6).slice(3))
        expect(states.get(joined.get(name) ?? ''), `${name} as ${pod} sees it`).toBe('left');
    }
    expect(await failuresDeclared(namespace)).toBe(0);
  });

  it('deleted: the old node leaves, and the new pod joins as a new node', async () => {
    const old = await seen(`${release}-1`);
    await kubectl(['--namespace', namespace, 'delete', 'pod', `${release}-1`]);
    await waitForNetwork(namespace, 3);
    const nodes = await nodesSeenBy(namespace, `${release}-0`);
    expect(nodes.find(({ id }) => id === old?.id)?.state).toBe('left');
    expect((await seen(`${release}-1`))?.id).not.toBe(old?.id);
    expect(await failuresDeclared(namespace)).toBe(0);
  });
});

describe('a rolling restart under load', () => {
  it('judges no node failed, and never delays records by more than three intervals', async () => {
    // By the chart, so that the visualizer may look from all of them.
    await upgrade(namespace, ['node.replicas=5']);
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await waitForNetwork(namespace, 5);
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

it('the Secret of the root is deleted: new nodes get certificates under the next root, and join the others', async () => {
  await kubectl(['--namespace', namespace, 'delete', 'secret', `${release}-ca-a`]);
  await waitUntil('cert-manager makes another root', async () =>
    (await run('kubectl', ['--namespace', namespace, 'get', 'secret', `${release}-ca-a`])).status === 0 ? null : 'none',
  );
  await kubectl(['--namespace', namespace, 'delete', 'pod', `${release}-2`]);
  // The kubelet updates the trusted roots in running pods within a minute and a half.
  await waitForNetwork(namespace, 5, 150_000);
  expect(await failuresDeclared(namespace)).toBe(0);
});

/** So many clients that ask the visualizer for everything, one answer after the other. */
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
