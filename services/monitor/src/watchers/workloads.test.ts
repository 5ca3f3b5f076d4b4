import type { V1Pod } from '@kubernetes/client-node';
import type { WorkloadSnapshot, WorkloadWatch } from '../platform/kubernetes/cluster.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { eventually } from '../../../../test/support/eventually.ts';
import { FakeKubernetesApi } from '../../../../test/support/kubernetes-api.ts';
import { recorded } from '../../../../test/support/recorded-cluster.ts';
import { openClient } from '@starling/network/kubernetes';
import { podStateOf } from './pods.ts';
import { warningOf, watchWorkloads } from './workloads.ts';

let api: FakeKubernetesApi;
let watch: WorkloadWatch;

beforeEach(async () => void (api = await FakeKubernetesApi.start()));
afterEach(() => {
  watch?.stop();
  api.close();
});

function start(): void {
  const limits = { firstBackoffMs: 2, maxBackoffMs: 20 };
  watch = watchWorkloads(openClient(api.config), {
    nowMs: () => 0,
    random: () => 0.5,
    limits,
    onErrorChanged: () => undefined,
  });
}

function putRecorded(): void {
  for (const kind of ['Deployment', 'StatefulSet', 'DaemonSet'] as const)
    for (const object of recorded(kind)) api.put(`/apis/apps/v1/${kind.toLowerCase()}s`, object);
  for (const event of recorded('Event')) api.put('/api/v1/events', event);
}

it.each(['listed', 'watched'])(
  'the %s objects of a real cluster yield counts and obstacles, and no text of an event',
  async (how) => {
    if (how === 'listed') putRecorded();
    start();
    await eventually('twelve watches are open', () => api.watching === 12);
    if (how === 'watched') putRecorded();
    const snapshot = (): WorkloadSnapshot => watch.snapshot() as WorkloadSnapshot;
    const obstacles = (workload: string): string =>
      [...new Set(snapshot().warnings.flatMap(({ object, obstacle }) => (object.startsWith(workload) ? obstacle : [])))]
        .sort()
        .join();
    const describe = (): string[] =>
      snapshot()
        .workloads.map(({ name, ready, desired, isRollingOut, isPastDeadline }) =>
          [name, `${ready}/${desired}`, isRollingOut && 'rolling', isPastDeadline && 'late', obstacles(name)]
            .filter(Boolean)
            .join(' '),
        )
        .sort();
    await expect
      .poll(describe)
      .toEqual([
        'hooked/api 0/1 rolling volume,webhook',
        'hooked/cache 0/1 webhook',
        'hooked/ds 0/3 webhook',
        'quota/limited 0/1 rolling late quota',
        'shop/agent 3/3',
        'shop/badcmd 0/1 late configuration,crash',
        'shop/crash 0/3 crash',
        'shop/db 0/1 image',
        'shop/huge 0/1 late unschedulable',
        'shop/logs 2/3 no-address',
        'shop/noip 0/2 late no-address',
        'shop/pay 0/2 late image',
        'shop/probe 0/1 late readiness',
        'shop/secret 0/1 late configuration',
        'shop/stuck 2/2 rolling late image',
        'shop/volume 0/1 late configuration',
        'shop/web 2/2 volume',
        'shop/worker 0/1 crash',
      ]);
    const lacking = snapshot().workloads.flatMap(({ name, lacksPods }) => (lacksPods ? name : []));
    expect(lacking.sort()).toEqual(['hooked/api', 'hooked/cache', 'hooked/ds', 'quota/limited']);
    expect(JSON.stringify(recorded('Event'))).toMatch(/hunter2/);
    expect(JSON.stringify(snapshot())).not.toMatch(/hunter2|10\.244\./);
    expect(snapshot().warnings.filter(({ atMs }) => !(atMs > Date.UTC(2026, 0)))).toEqual([]);
  },
);

it('the pods, the labels of namespaces and the usage from the metrics API are read', async () => {
  const metadata = { namespace: 'shop', name: 'pg-1', uid: '1' };
  api.put('/api/v1/pods', { metadata, spec: { containers: [] } });
  api.put('/api/v1/namespaces', { metadata: { name: 'shop', uid: '2', labels: { team: 'pay' } } });
  const containers = [{ name: 'main', usage: { cpu: '2', memory: '3Ki' } }];
  api.put('/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods', { metadata, containers });
  start();
  await expect
    .poll(() => watch.snapshot())
    .toMatchObject({ pods: [{ name: 'shop/pg-1' }], namespaces: [{ name: 'shop', labels: { team: 'pay' } }] });
  expect([...(await watch.readUsage('shop'))]).toEqual([['shop/pg-1', { cpuCores: 2, memoryBytes: 3_072 }]]);
});

it('a role without the right to list workloads is told from an API server that fails', async () => {
  api.refusal = { to: 'all', status: 403, message: 'forbidden' };
  start();
  await eventually('the watch is forbidden', () => watch.snapshot() === 'forbidden');
  api.refusal = { to: 'all', status: 503, message: 'unavailable' };
  await eventually('the watch has no answer', () => watch.snapshot() === null);
});

it('a pod that waits for the network plugin of a new machine meets no obstacle', () => {
  const involvedObject = { kind: 'Pod', namespace: 'kube-system', name: 'logs-25mvr' };
  const obstacleOf = (reason: string): string | undefined => warningOf({ involvedObject, reason })?.obstacle;
  expect(['NetworkNotReady', 'FailedCreatePodSandBox'].map(obstacleOf)).toEqual([undefined, 'sandbox']);
});

it.each([
  [0, 40, 'Completed', 'finished'],
  [0, 1, 'Completed', 'crashed'],
  [1, 40, 'Error', 'crashed'],
  [137, 40, 'OOMKilled', 'out-of-memory'],
])('a container that ended with %d after %d s (%s) has %s', (exitCode, seconds, reason, lastEnd) => {
  const terminated = { exitCode, reason, startedAt: new Date(0), finishedAt: new Date(1_000 * seconds) };
  const status = { phase: 'Running', containerStatuses: [{ restartCount: 2, lastState: { terminated } }] };
  expect(podStateOf({ status } as V1Pod)).toMatchObject({ isPending: false, lastEnd });
});

it('a container that exits with 0 at the end of its startup probe has crashed', () => {
  const terminated = { exitCode: 0, startedAt: new Date(0), finishedAt: new Date(31_000) };
  const status = { containerStatuses: [{ name: 'main', restartCount: 1, lastState: { terminated } }] };
  const spec = { containers: [{ name: 'main', startupProbe: {} }] };
  expect(podStateOf({ spec, status } as V1Pod).lastEnd).toBe('crashed');
});

it.each([
  ['Failed', 'Error: secret "db" not found', 'configuration', 'Secret db'],
  ['Failed', "Error: couldn't find key url in ConfigMap shop/cart", 'configuration', 'key url of ConfigMap cart'],
  [
    'FailedCreate',
    'pods "a" is forbidden: exceeded quota: compute, requested: pods=1',
    'quota',
    'ResourceQuota compute',
  ],
  ['FailedScheduling', '0/3 nodes are available: 3 Insufficient memory.', 'unschedulable', 'too little memory'],
  ['Failed', 'Failed to pull image "a": 403 Forbidden', 'image-absent', undefined],
  ['Unhealthy', 'Startup probe failed: secret "hunter2" not found', 'startup', undefined],
])('the event %s "%s" is the obstacle %s, and names %s', (reason, message, obstacle, lacking) => {
  const warning = warningOf({ involvedObject: { kind: 'Pod' }, reason, message });
  expect([warning?.obstacle, warning?.lacking]).toEqual([obstacle, lacking]);
});

it('the rejected pod of a Job is a warning about that Job', () => {
  const involvedObject = { kind: 'Job', namespace: 'shop', name: 'dump-29982100' };
  const message = 'Error creating: pods "dump-29982100-x7k2p" is forbidden: failed quota: compute';
  const warning = warningOf({ involvedObject, reason: 'FailedCreate', message });
  expect(warning).toMatchObject({ object: 'shop/dump-29982100', kind: 'Job', obstacle: 'quota' });
});
