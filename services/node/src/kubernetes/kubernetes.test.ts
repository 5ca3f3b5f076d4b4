import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../../test/support/eventually.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { connectToKubernetes, type Kubernetes } from './kubernetes.ts';

const slices = '/apis/discovery.k8s.io/v1/namespaces/demo/endpointslices';
const pods = '/api/v1/namespaces/demo/pods';
const sets = '/apis/apps/v1/namespaces/demo/statefulsets';
let api: FakeKubernetesApi;
let kubernetes: Kubernetes | null = null;
let absent: string[] = [];
let errors: string[] = [];
let wallMs = 1_000;

beforeEach(async () => {
  api = await FakeKubernetesApi.start();
  absent = [];
  errors = [];
  wallMs = 1_000;
});
afterEach(() => {
  kubernetes?.stop();
  api.close();
});

function open(statefulSet: string | null = 'starling'): Kubernetes {
  kubernetes = connectToKubernetes(openClient(api.config)).watch({
    namespace: 'demo',
    service: 'starling-gossip',
    absences: { podSelector: 'app=starling', statefulSet },
    clock: { now: () => ({ monotonicMs: 0, wallMs }) },
    random: () => 0.5,
    limits: { firstBackoffMs: 2, maxBackoffMs: 20 },
    onErrorChanged: (resource, error) => errors.push(`${resource}: ${error}`),
    onAbsence: (podUid) => absent.push(`${podUid} ${kubernetes?.absenceOf(podUid)?.reason}`),
  });
  return kubernetes;
}

const slice = (uid: string, ...addresses: string[]) => ({
  metadata: { uid, name: uid },
  ports: [{ name: 'gossip', port: 9_740 }],
  endpoints: addresses.map((address) => ({ addresses: [address] })),
});
const pod = (ordinal: number, metadata: object = {}, status: object = {}) => ({
  metadata: { uid: `pod-${ordinal}`, name: `starling-${ordinal}`, ...metadata },
  status: { phase: 'Running', containerStatuses: [{ name: 'node', state: { running: {} } }], ...status },
});
const set = (replicas: number) => ({ metadata: { uid: 'set', name: 'starling' }, spec: { replicas }, status: {} });
const deleted = { deletionTimestamp: '2026-11-25T00:00:00Z' };
const watching = (count: number) => eventually('every watch is open', () => api.watching === count);

it('requests only what the role permits', async () => {
  open();
  await watching(3);
  const requested = new Set(
    api.requests.map(({ path, query }) => `${path} ${query.get('labelSelector') ?? query.get('fieldSelector')}`),
  );
  expect([...requested].sort()).toEqual([
    `${pods} app=starling`,
    `${sets} metadata.name=starling`,
    `${slices} kubernetes.io/service-name=starling-gossip`,
  ]);
});

it('merges the slices of a service, and follows their changes', async () => {
  api.put(slices, slice('one', '10.0.0.1', '10.0.0.2'));
  api.put(slices, slice('two', '10.0.0.2', 'fd00::3'));
  const { addresses } = open();
  await eventually(
    'all are known',
    () => [...addresses()].sort().join() === '10.0.0.1:9740,10.0.0.2:9740,[fd00::3]:9740',
  );
  await watching(3);
  api.remove(slices, 'one');
  api.put(slices, slice('two', '10.0.0.4'));
  await eventually('the new one is known', () => addresses().join() === '10.0.0.4:9740');
});

describe('the reason why a pod is absent', () => {
  it('is known while the pod terminates, and final once it is deleted, even if the StatefulSet changes later', async () => {
    api.put(sets, set(2));
    for (const ordinal of [0, 1, 2]) api.put(pods, pod(ordinal));
    const { absenceOf } = open();
    await watching(3);
    expect(absenceOf('pod-2')).toBeNull();
    wallMs = 5_000;
    api.put(pods, pod(2, deleted));
    await eventually('the pod is terminating', () => absenceOf('pod-2')?.reason === 'scaled-down');
    wallMs = 9_000;
    api.remove(pods, 'pod-2');
    api.put(sets, set(3));
    api.put(pods, pod(1, deleted));
    await eventually('the next pod is terminating', () => absenceOf('pod-1')?.reason === 'deleted');
    expect(absenceOf('pod-2')).toEqual({ reason: 'scaled-down', sinceMs: 5_000 });
    expect(absent).toEqual(['pod-2 scaled-down', 'pod-1 deleted']);
  });

  it('is corrected when the change of the StatefulSet arrives after that of the pod', async () => {
    api.put(sets, set(3));
    api.put(pods, pod(2, deleted));
    const { absenceOf } = open();
    await eventually('it is deleted', () => absenceOf('pod-2')?.reason === 'deleted');
    await watching(3);
    api.put(sets, set(2));
    await eventually('it was scaled down', () => absenceOf('pod-2')?.reason === 'scaled-down');
  });

  it('is removed when the container runs again', async () => {
    api.put(
      pods,
      pod(0, {}, { containerStatuses: [{ name: 'node', state: { waiting: { reason: 'CrashLoopBackOff' } } }] }),
    );
    const { absenceOf } = open(null);
    await eventually('it has ended', () => absenceOf('pod-0')?.reason === 'container-ended');
    await watching(2);
    api.put(pods, pod(0));
    await eventually('it runs', () => absenceOf('pod-0') === null);
    expect(absent).toEqual(['pod-0 container-ended', 'pod-0 undefined']);
  });

  it('is derived from the last known state of a pod that was replaced during a break of the watch', async () => {
    api.put(sets, set(2));
    api.put(
      pods,
      pod(2, {}, { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' }] }),
    );
    const { absenceOf } = open();
    await watching(3);
    api.breakWatches();
    api.remove(pods, 'pod-2');
    api.put(pods, pod(2, { uid: 'next-pod-2' }));
    api.compact();
    await eventually('it is gone', () => absenceOf('pod-2')?.reason === 'evicted');
  });
});
