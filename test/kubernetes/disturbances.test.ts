/** Pods are scaled and deleted. A node that is stopped on purpose leaves and is never judged failed. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kubectl, run } from './support/kubectl.js';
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
  waitForNetwork,
} from './support/release.js';
import { waitUntil } from './support/wait-until.js';

const namespace = 'starling-disturbed';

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

it('the Secret of the root is deleted: new nodes get certificates under the next root, and join the others', async () => {
  await kubectl(['--namespace', namespace, 'delete', 'secret', `${release}-ca-a`]);
  await waitUntil('cert-manager makes another root', async () =>
    (await run('kubectl', ['--namespace', namespace, 'get', 'secret', `${release}-ca-a`])).status === 0 ? null : 'none',
  );
  await kubectl(['--namespace', namespace, 'delete', 'pod', `${release}-2`]);
  // The kubelet updates the trusted roots in running pods within a minute and a half.
  await waitForNetwork(namespace, 3, 150_000);
  expect(await failuresDeclared(namespace)).toBe(0);
});
