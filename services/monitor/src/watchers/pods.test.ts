import type { V1ContainerStatus, V1OwnerReference, V1Pod } from '@kubernetes/client-node';
import { expect, it } from 'vitest';
import { sumAmounts, workloadPodOf } from './pods.ts';

const running = { ready: true, restartCount: 0, image: 'a', imageID: '', state: { running: {} } };
const crashing = {
  ...running,
  ready: false,
  restartCount: 3,
  state: { waiting: { reason: 'CrashLoopBackOff', message: 'hunter2' } },
  lastState: { terminated: { exitCode: 78, reason: 'Error', message: 'hunter2', finishedAt: new Date(5_000) } },
};
const waiting = (reason: string) => ({ ...running, ready: false, state: { waiting: { reason } } });

function podOf(containerStatuses: V1ContainerStatus[], initContainerStatuses: V1ContainerStatus[] = []): V1Pod {
  const containers = containerStatuses.map(({ name }) => ({ name, env: [{ name: 'PASSWORD', value: 'hunter2' }] }));
  return {
    metadata: { namespace: 'blog', name: 'web-1' },
    spec: { containers },
    status: { phase: 'Running', containerStatuses, initContainerStatuses },
  };
}

it('the status of a pod names its failing container or init container, and keeps no message', () => {
  const ofThree = workloadPodOf(
    podOf([
      { ...running, name: 'php', restartCount: 9 },
      { ...crashing, name: 'nginx' },
    ]),
  );
  expect(ofThree).toMatchObject({
    state: 'CrashLoopBackOff',
    obstacle: 'crash',
    restarts: 12,
    container: { container: 'nginx', exitCode: 78 },
    lastExit: { container: 'nginx', code: 78, reason: 'Error', atMs: 5_000 },
  });
  expect(JSON.stringify(ofThree)).not.toContain('hunter2');
  const ofInit = workloadPodOf(
    podOf([{ ...waiting('PodInitializing'), name: 'php' }], [{ ...crashing, name: 'migrate' }]),
  );
  expect(ofInit).toMatchObject({ state: 'Init:CrashLoopBackOff', container: { initContainer: 'migrate' } });
  const ofImage = podOf([
    { ...waiting('ContainerCreating'), name: 'a' },
    { ...waiting('ImagePullBackOff'), name: 'b' },
  ]);
  expect(workloadPodOf(ofImage)).toMatchObject({ obstacle: 'image-absent', container: { container: 'b' } });
});

it('a container that has been killed again is in a crash loop, also before its status says so', () => {
  const endedWith = (exitCode: number, restartCount: number, phase = 'Running') => {
    const terminated = { exitCode, reason: exitCode === 0 ? 'Completed' : 'OOMKilled' };
    const pod = podOf([{ ...running, name: 'php', ready: false, restartCount, state: { terminated } }]);
    return workloadPodOf({ ...pod, status: { ...pod.status, phase } });
  };
  expect(endedWith(137, 2)).toMatchObject({ obstacle: 'crash', lastEnd: 'out-of-memory' });
  expect(endedWith(137, 0).obstacle).toBeUndefined();
  expect(endedWith(0, 2).obstacle).toBeUndefined();
  expect(endedWith(137, 2, 'Failed').obstacle).toBeUndefined();
});

it('no container is named if the pod has only one, or if none stands out', () => {
  const unready = ['a', 'b'].map((name) => ({ ...running, name, ready: false }));
  for (const pod of [podOf([{ ...crashing, name: 'main' }]), podOf(unready)])
    expect(workloadPodOf(pod).container).not.toHaveProperty('container');
});

it.each([
  ['apps/v1 ReplicaSet web-5d4f', { 'pod-template-hash': '5d4f' }, 'Always', 'Deployment blog/web', false],
  ['apps/v1 StatefulSet db', {}, 'Always', 'StatefulSet blog/db', false],
  ['apps/v1 ReplicaSet web-5d4f', { 'rollouts-pod-template-hash': '5d4f' }, 'Always', 'ReplicaSet blog/web-5d4f', true],
  ['postgresql.cnpg.io/v1 Cluster pg', {}, 'Always', 'Cluster blog/pg', true],
  ['', {}, 'Always', 'Pod blog/web-1', true],
  ['batch/v1 Job backup', {}, 'OnFailure', null, false],
  ['v1 Node node-1', {}, 'Always', null, false],
])(
  'the pod of "%s" with the labels %j and the policy %s belongs to %s',
  (reference, labels, restartPolicy, expected, hasTemplate) => {
    const [apiVersion, kind, name] = reference.split(' ');
    const ownerReferences = reference === '' ? [] : [{ apiVersion, kind, name, controller: true } as V1OwnerReference];
    const { owner, template } = workloadPodOf({
      metadata: { namespace: 'blog', name: 'web-1', labels, ownerReferences },
      spec: { containers: [], restartPolicy },
    });
    expect([owner && `${owner.kind} ${owner.name}`, template !== undefined]).toEqual([expected, hasTemplate]);
  },
);

it('amounts are added up in every notation, and a container without a limit leaves the pod without one', () => {
  const { cpuCores, memoryBytes } = sumAmounts([
    { cpu: '250m', memory: '1.5Gi' },
    { cpu: '500000000n', memory: '1e6' },
    { cpu: '1', memory: '2M' },
  ]);
  expect(cpuCores).toBeCloseTo(1.75);
  expect(memoryBytes).toBe(1.5 * 2 ** 30 + 3e6);
  expect(sumAmounts([{ cpu: '1', memory: '1Ki' }, { memory: '1Ki' }])).toEqual({ memoryBytes: 2_048 });
});

it.each([
  ['fails its probe after an hour', 3_600_000, 0, 3_600_000],
  ['has never been ready', 0, 0, undefined],
  ['was ready for a moment before its first crash', 3_000, 1, undefined],
  ['has been crashing for an hour', 3_600_000, 16, undefined],
])('the status of a pod that %s shows whether the pod has served', (_, unreadyAtMs, restartCount, expected) => {
  const pod = podOf([{ ...running, name: 'main', ready: false, restartCount }]);
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: new Date(unreadyAtMs) }];
  const status = { ...pod.status, startTime: new Date(0), conditions };
  expect(workloadPodOf({ ...pod, status }).servedUntilMs).toBe(expected);
});
