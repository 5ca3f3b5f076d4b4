/**
 * Discovery by EndpointSlices alone, and the reason why Kubernetes removed the pod of an absent node. A node that is stopped on
 * purpose leaves, and is never judged failed.
 */
import type { NodeSummary } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kubectl, run } from './support/kubectl.ts';
import { asPod } from './support/pod-token.ts';
import { type Forward, portForward } from './support/port-forward.ts';
import {
  createNamespace,
  expectNoFailure,
  install,
  metricOf,
  nodesSeenBy,
  podNames,
  release,
  removeNamespace,
  waitForRollout,
  waitForNetwork,
} from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';
import { allEvents, allNodes } from './support/visualizer.ts';

const namespace = 'starling-absence';
const nodes = 4;
let forward: Forward;

beforeAll(async () => {
  await createNamespace(namespace);
  // Without the service record they would never meet.
  await install(namespace, [
    `node.replicas=${nodes}`,
    'discovery.endpointSlices.enabled=true',
    'node.env.STARLING_SEEDS=',
  ]);
  await waitForNetwork(namespace, nodes);
  await waitForRollout(namespace, `deployment/${release}-ui`);
  forward = await portForward(namespace, `svc/${release}-ui`, 8080);
});
afterAll(async () => {
  forward?.close();
  await removeNamespace(namespace);
});

function inNamespace(...args: readonly string[]): Promise<string> {
  return kubectl(['--namespace', namespace, ...args]);
}

/** The node that now runs in a pod, as pod 0 sees it. */
async function aliveIn(pod: string): Promise<NodeSummary> {
  const found = (await allNodes(forward)).find(({ name, state }) => name === pod && state === 'alive');
  if (found === undefined) throw new Error(`no node in ${pod} is alive`);
  return found;
}

/** Waits until the events of pod 0 say why a node has left, and until pod 0 no longer lists that node. */
async function waitForAbsence(id: string, reason: string): Promise<void> {
  await waitUntil(`the node has left, ${reason}`, async () => {
    const texts = (await allEvents(forward)).flatMap(({ node, text }) => (node === id ? text : []));
    if (!texts.some((text) => text.includes(`Reason from Kubernetes: ${reason}.`))) return texts.join(' ');
    return (await allNodes(forward)).some((node) => node.id === id) ? 'it is still listed' : null;
  });
}

async function evict(pod: string): Promise<void> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod, namespace } };
  await kubectl(
    ['create', '--raw', `/api/v1/namespaces/${namespace}/pods/${pod}/eviction`, '--filename', '-'],
    JSON.stringify(eviction),
  );
}

describe('nodes that know only the service', () => {
  it('discover each other through its EndpointSlices', async () => {
    expect(
      await inNamespace(
        'get',
        'pod',
        `${release}-0`,
        '--output',
        'jsonpath={.spec.containers[0].env[?(@.name=="STARLING_SEEDS")].value}',
      ),
    ).toBe('');
    for (const pod of podNames(nodes))
      expect(await metricOf(namespace, pod, 'starling_peers'), `peers of ${pod}`).toBeGreaterThanOrEqual(1);
  });

  it('can read only the objects that they watch', async () => {
    const asked = [
      `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`,
      `/api/v1/namespaces/${namespace}/pods`,
      `/apis/apps/v1/namespaces/${namespace}/statefulsets/${release}`,
    ];
    const refused = [
      `/api/v1/namespaces/${namespace}/secrets`,
      `/apis/apps/v1/namespaces/${namespace}/statefulsets`,
      `/api/v1/namespaces/kube-system/pods`,
      `/api/v1/namespaces/${namespace}/configmaps`,
    ];
    const answers = await asPod(
      namespace,
      `${release}-1`,
      [...asked, ...refused].map((path) => ({ method: 'GET', path })),
    );
    expect(answers.map(({ code }) => code)).toEqual([200, 200, 200, 403, 403, 403, 403]);
  });
});

describe('the reason why a node is absent', () => {
  it('evicted: its replacement has no reason', async () => {
    const { id } = await aliveIn(`${release}-2`);
    await evict(`${release}-2`);
    await waitForAbsence(id, 'evicted');
    await waitForNetwork(namespace, nodes);
    expect(await aliveIn(`${release}-2`)).not.toHaveProperty('absence');
  });

  it('deleted: the new pod joins as a new node', async () => {
    const { id } = await aliveIn(`${release}-1`);
    await inNamespace('delete', 'pod', `${release}-1`, '--wait=false');
    await waitForAbsence(id, 'deleted');
    await waitForNetwork(namespace, nodes);
    expect((await aliveIn(`${release}-1`)).id).not.toBe(id);
    await expectNoFailure(namespace);
  });

  it('scaled down, after a scale-up: every remaining node forgets the removed nodes', async () => {
    await inNamespace('scale', 'statefulset', release, '--replicas=5');
    await waitForNetwork(namespace, 5, 120_000);
    const removed = await Promise.all(podNames(5).slice(3).map(aliveIn));
    await inNamespace('scale', 'statefulset', release, '--replicas=3');
    for (const { id } of removed) await waitForAbsence(id, 'scaled down');
    await waitForNetwork(namespace, 3);
    for (const pod of podNames(3))
      await expect.poll(() => nodesSeenBy(namespace, pod), { timeout: 60_000, interval: 1_000 }).toHaveLength(3);
    await expectNoFailure(namespace);
  });

  it('updated', async () => {
    const { id } = await aliveIn(`${release}-2`);
    await inNamespace('rollout', 'restart', `statefulset/${release}`);
    await waitForAbsence(id, 'updated');
    await waitForRollout(namespace);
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
  await expectNoFailure(namespace);
});
