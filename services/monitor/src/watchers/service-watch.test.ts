import type { WorkloadSnapshot, WorkloadWatch } from '../platform/kubernetes/cluster.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { eventually } from '../../../../test/support/eventually.ts';
import { type ApiObject, FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { openClient } from '@starling/network/kubernetes';
import { watchWorkloads } from './workloads.ts';

let api: FakeKubernetesApi;
let watch: WorkloadWatch;

beforeEach(async () => void (api = await FakeKubernetesApi.start()));
afterEach(() => {
  watch.stop();
  api.close();
});

const slices = '/apis/discovery.k8s.io/v1/endpointslices';

function start(namespaces?: readonly string[]): void {
  const limits = { firstBackoffMs: 20, maxBackoffMs: 100 };
  const options = { nowMs: () => 0, random: () => 0.5, limits, namespaces, onErrorChanged: () => undefined };
  watch = watchWorkloads(openClient(api.config), options);
}

function sliceOf(uid: string, pod: string): ApiObject {
  return {
    metadata: { uid, name: uid, namespace: 'shop', labels: { 'kubernetes.io/service-name': 'db' } },
    endpoints: [{ addresses: ['10.0.0.1'], nodeName: 'n2', targetRef: { kind: 'Pod', namespace: 'shop', name: pod } }],
    ports: [{ port: 5_432 }, { port: 53, protocol: 'UDP' }],
  };
}

const podsOfDb = (): string[] | undefined => watch.service('shop/db')?.pods.map(({ pod }) => pod);

it('a Service follows its EndpointSlices, and is unknown until they have been listed', async () => {
  api.put(slices, sliceOf('a', 'db-0'));
  start();
  expect(watch.service('shop/db')).toBeUndefined();
  await expect
    .poll(() => watch.service('shop/db'))
    .toEqual({ exists: true, endpoints: 1, pods: [{ pod: 'shop/db-0', machine: 'n2' }], ports: [5_432] });
  api.put(slices, sliceOf('b', 'db-1'));
  await expect.poll(podsOfDb).toEqual(['shop/db-0', 'shop/db-1']);
  api.remove(slices, 'a');
  api.put(slices, { ...sliceOf('b', ''), endpoints: null, ports: null });
  await expect.poll(() => watch.service('shop/db')).toEqual({ exists: true, endpoints: 0, pods: [], ports: [] });
  api.remove(slices, 'b');
  await expect.poll(() => watch.service('shop/db')?.exists).toBe(false);
});

it('a role that may list EndpointSlices, but not watch them, still sees a Service change', async () => {
  api.refusal = { to: 'watch', status: 403, message: 'forbidden', path: /endpointslices$/ };
  start();
  await eventually('the Services are known', () => watch.service('shop/db')?.exists === false);
  api.put(slices, sliceOf('a', 'db-0'));
  await expect.poll(podsOfDb, { timeout: 10_000 }).toEqual(['shop/db-0']);
});

it('rights for some namespaces cause no request for others, and a namespace without its role blinds no other', async () => {
  for (const namespace of ['shop', 'blog'])
    api.put(`/apis/apps/v1/namespaces/${namespace}/deployments`, {
      metadata: { uid: namespace, name: 'web', namespace },
    });
  api.refusal = { to: 'all', status: 403, message: 'forbidden', path: /\/blog\// };
  start(['shop', 'blog']);
  await eventually('the workloads are listed', () => watch.snapshot() !== null);
  const snapshot = watch.snapshot() as WorkloadSnapshot;
  expect(snapshot.workloads.map(({ name }) => name)).toEqual(['shop/web']);
  expect(snapshot.forbiddenNamespaces).toEqual(['blog']);
  await eventually('the Services are known', () => watch.service('shop/db')?.exists === false);
  expect([watch.service('blog/db'), watch.service('other/db')]).toEqual([undefined, undefined]);
  expect(api.requests.filter(({ path }) => !/\/namespaces(?:$|\/(?:shop|blog)\b)/.test(path))).toEqual([]);
});
