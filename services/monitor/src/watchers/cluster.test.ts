import type { V1Pod } from '@kubernetes/client-node';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { eventually } from '../../../../test/support/eventually.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { evictionOf, machineOf, openCluster, podOf } from './cluster.ts';
import { volumeClaims } from '@starling/telemetry/kubernetes';

let api: FakeKubernetesApi;
beforeEach(async () => void (api = await FakeKubernetesApi.start()));
afterEach(() => api.close());

const sets = '/apis/apps/v1/namespaces/demo/daemonsets';
const cluster = (daemonSet = 'starling') =>
  openCluster(openClient(api.config), {
    namespace: 'demo',
    daemonSet,
    machine: 'node-1',
    nowMs: () => 0,
    random: () => 0.5,
    limits: { firstBackoffMs: 2, maxBackoffMs: 20 },
    onErrorChanged: () => undefined,
  });

it('watches the Nodes and the pods of the DaemonSet, and gives no snapshot while the API fails', async () => {
  const set = {
    metadata: { uid: 's', name: 'starling' },
    spec: { selector: { matchLabels: { app: 'starling' } } },
    status: { desiredNumberScheduled: 1 },
  };
  api.respond(`${sets}/starling`, set);
  api.put(sets, set);
  api.put('/api/v1/nodes', { metadata: { uid: 'n', name: 'node-1' } });
  api.put('/api/v1/namespaces/demo/pods', { metadata: { uid: 'p', name: 'p' }, spec: { nodeName: 'node-1' } });
  const watch = (await cluster().open()).watch();
  try {
    expect(watch.snapshot()).toBeNull();
    await eventually('all is listed', () => api.watching === 3);
    expect(watch.snapshot()).toMatchObject({ machines: [{ name: 'node-1' }], pods: [{ machine: 'node-1' }] });
    expect(api.requests.find(({ path }) => path.endsWith('/pods'))?.query.get('labelSelector')).toBe('app=starling');
    api.refusal = { to: 'all', status: 503, message: 'unavailable' };
    api.breakWatches();
    await eventually('there is no snapshot', () => watch.snapshot() === null);
  } finally {
    watch.stop();
  }
});

it('watches the pods of its own machine in all namespaces, and keeps only their annotations about metrics', async () => {
  const metadata = { uid: 'p', namespace: 'shop', name: 'api-0', annotations: { token: 'secret' } };
  const pod = {
    metadata,
    spec: { containers: [{ ports: [{ name: 'metrics', containerPort: 9_100 }] }] },
    status: { phase: 'Running', podIP: '10.244.0.5', containerStatuses: [{ state: { running: {} } }] },
  };
  api.put('/api/v1/pods', pod);
  const watch = cluster().watchOwnPods!();
  try {
    await eventually('the pods are watched', () => api.watching === 1);
    expect(api.requests.map(({ query }) => query.get('fieldSelector'))).toEqual(Array(2).fill('spec.nodeName=node-1'));
    expect(watch.pods()).toMatchObject([{ name: 'shop/api-0', address: '10.244.0.5', phase: 'running' }]);
    api.put('/api/v1/pods', {
      ...pod,
      metadata: { ...metadata, annotations: { token: 'secret', 'starling.metrics': 'on' } },
    });
    await eventually('the annotation is known', () => watch.pods()[0]?.metricsLabels !== undefined);
    expect(watch.pods()[0]?.metricsLabels).toEqual({ 'starling.metrics': 'on' });
    api.put('/api/v1/pods', { ...pod, status: { ...pod.status, phase: 'Succeeded' } });
    await eventually('the pod has ended', () => watch.pods()[0]?.phase === 'ended');
  } finally {
    watch.stop();
  }
});

it('reads the taints of a Node, and takes only the answer 404 for a deleted Node', async () => {
  const taints = [
    { key: 'dedicated', value: 'gpu', effect: 'NoSchedule' },
    { key: 'spot', effect: 'NoExecute' },
  ];
  api.respond('/api/v1/nodes/node-1', { metadata: { uid: 'n', name: 'node-1' }, spec: { taints } });
  expect((await cluster().readMachine('node-1'))?.taints).toEqual(['dedicated=gpu:NoSchedule', 'spot:NoExecute']);
  api.refusal = { to: 'all', status: 404, message: 'not found' };
  expect(await cluster().readMachine('node-2')).toBeNull();
  api.refusal = { to: 'all', status: 403, message: 'forbidden' };
  await expect(cluster().readMachine('node-2')).rejects.toThrow('forbidden');
});

it('gives another scope to another DaemonSet, and to the same one in another cluster', () => {
  const { scope } = cluster();
  expect([cluster().scope, cluster('other').scope].map((one) => one === scope)).toEqual([true, false]);
  api.trust('another authority');
  expect(cluster().scope).not.toBe(scope);
});

it.each([
  ['ToBeDeletedByClusterAutoscaler', true],
  ['karpenter.sh/disrupted', true],
  ['DeletionCandidateOfClusterAutoscaler', false],
  ['node.kubernetes.io/unschedulable', false],
  ['node.cloudprovider.kubernetes.io/shutdown', false],
])('the taint %s announces a removal: %s', (key, isBeingRemoved) => {
  expect(machineOf({ spec: { taints: [{ key, effect: 'NoSchedule' }] } })).toMatchObject({ isBeingRemoved });
});

const waiting = (reason: string, lastState = {}) => [{ state: { waiting: { reason } }, lastState }];
it.each([
  [
    { conditions: [{ type: 'PodScheduled', status: 'False', message: 'Too many pods' }] },
    'cannot be scheduled: Too many pods',
  ],
  [
    { initContainerStatuses: waiting('ErrImagePull'), containerStatuses: waiting('PodInitializing') },
    'waits: ErrImagePull',
  ],
  [
    { containerStatuses: waiting('CrashLoopBackOff', { terminated: { exitCode: 137, reason: 'OOMKilled' } }) },
    'waits: CrashLoopBackOff (last exit code 137, OOMKilled)',
  ],
  [{ phase: 'Running' }, 'is not ready; its log says why'],
  [{ phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }, null],
])('a pod with the status %j %s', (status, problem) => {
  expect(podOf({ status } as V1Pod).problem).toBe(problem);
});

it('reads the claim of a volume once, and gives the name of the volume until the API tells it', async () => {
  let nowMs = 0;
  const claimOf = volumeClaims(openClient(api.config), () => nowMs);
  const claimRef = { namespace: 'shop', name: 'data' };
  api.respond('/api/v1/persistentvolumes/pvc-1', { metadata: { uid: 'v', name: 'pvc-1' }, spec: { claimRef } });
  api.refusal = { to: 'all', status: 403, message: 'forbidden' };
  expect(claimOf('pvc-1')).toBeUndefined();
  await eventually('it has its own name', () => claimOf('pvc-1') === 'pvc-1');
  [api.refusal, nowMs] = [null, 300_000];
  await eventually('it has its claim', () => claimOf('pvc-1') === 'shop/data');
  nowMs *= 100;
  expect([claimOf('pvc-1'), api.requests.length]).toEqual(['shop/data', 2]);
});

it('reads the conditions of a Node whose status is known', () => {
  const conditions = Object.entries({ Ready: 'True', DiskPressure: 'True', PIDPressure: 'False', Other: 'Unknown' });
  expect(
    machineOf({ status: { conditions: conditions.map(([type, status]) => ({ type, status })) } }).conditions,
  ).toEqual([
    { type: 'DiskPressure', isTrue: true },
    { type: 'PIDPressure', isTrue: false },
  ]);
});

it('reads the machine, the pod and the time of an eviction', () => {
  const event = {
    involvedObject: { namespace: 'shop', name: 'web' },
    source: { host: 'node-2' },
    lastTimestamp: new Date(5_000),
  };
  expect(evictionOf(event)).toEqual({ machine: 'node-2', pod: 'shop/web', atMs: 5_000 });
});

it.each([
  [undefined, true],
  [btoa('PEM'), false],
])('a pod whose request has the certificate %s awaits cert-manager: %s', async (certificate, isWaiting) => {
  const requests = '/apis/cert-manager.io/v1/namespaces/demo/certificaterequests';
  const request = { metadata: { uid: 'r', name: 'p-1' }, status: { certificate } };
  api.put(requests, request);
  api.respond(`${requests}/p-1`, request);
  expect(await cluster().awaitsCertManager('p')).toBe(isWaiting);
  expect(api.requests[0]?.query.get('labelSelector')).toBe('starling-pod-uid=p');
});
