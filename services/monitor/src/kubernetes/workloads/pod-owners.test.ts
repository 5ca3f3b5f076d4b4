import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { Graph } from '../../core/causes/graph.ts';
import { groupFindings } from '../../core/causes/grouping.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { type FinderView, finderViewOf, runFinders } from '../../core/findings/finder.ts';
import type { ClusterWarning, WorkloadSnapshot, WorkloadWatch } from '../../platform/kubernetes/cluster.ts';
import { withOwners } from '../common/finding-owners.ts';
import { applicationMapOf } from '../../records/kubernetes/pod-edges.ts';
import type { WorkloadPod } from '../../platform/kubernetes/pods.ts';
import { fact, type WorkloadReport, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { workloadFindings } from './findings.ts';
import { PodOwners } from './pod-owners.ts';
import { WorkloadReporter } from './reporter.ts';

const healthy: WorkloadPod = {
  name: 'shop/pg-1',
  uid: 'first',
  owner: { kind: 'Cluster', name: 'shop/pg' },
  machine: 'n1',
  createdAtMs: 0,
  isReady: true,
  isPending: false,
  isTerminating: false,
  lastEnd: null,
  state: 'Running',
  restarts: 0,
  limits: {},
  template: { revision: 'a', labels: {} },
};
const unready = { ...healthy, isReady: false };
const crashing: WorkloadPod = {
  ...unready,
  obstacle: 'crash',
  lastEnd: 'crashed',
  container: { image: 'pg', restarts: 3, exitCode: 2, initContainer: 'restore' },
};

/** Returns a function that shows the watcher these pods for some seconds, and resolves to the watcher's last reports. */
function startWatcher(checkedService = 'none/none') {
  const clock = new VirtualTime();
  let snapshot: WorkloadSnapshot;
  const watch = {
    snapshot: () => snapshot,
    service: () => ({ exists: true, endpoints: 1, pods: [{ pod: healthy.name, machine: 'n1' }], ports: [] }),
  } as unknown as WorkloadWatch;
  const reporter = new WorkloadReporter(watch, {
    clock,
    graceMs: 150_000,
    isSelected: (namespace) => namespace === 'shop',
    checkedServices: () => new Map([['check', checkedService]]),
    applicationMap: () => applicationMapOf({ nodes: [], record: () => undefined }),
    notifiesAboutApplications: true,
  });
  return async (seconds: number, pods: WorkloadPod[], events: Partial<ClusterWarning>[] = []) => {
    let reports: readonly WorkloadReport[] = [];
    for (let passed = 0; passed < seconds; passed += 10) {
      const common = {
        object: healthy.name,
        kind: 'Pod',
        machine: '',
        obstacle: 'readiness',
        atMs: clock.now().wallMs,
      } as const;
      snapshot = { workloads: [], pods, warnings: events.map((event) => ({ ...common, ...event })) };
      reports = (await reporter.report({ members: [], nodes: [], previous: [], agreed: [] }))?.reports ?? [];
      await clock.advance(10_000);
    }
    return reports;
  };
}

/** Returns a view in which two nodes of each cluster publish its reports. */
function viewOf(clusters: Record<string, readonly WorkloadReport[]>): FinderView {
  const ids = Object.keys(clusters).flatMap((scope) => [`${scope}1`, `${scope}2`]);
  const record = (kind: unknown, id: string) =>
    kind === workloadsKind ? { scope: id[0], isNotifying: true, reports: clusters[id[0] ?? ''] } : undefined;
  const nodes = ids.map((id) => ({ id, name: id, state: 'alive', labels: {} }));
  const view = finderViewOf({ asOf: { node: 'a1', name: 'a1', time: '2030-01-01T00:00:00.000Z' }, nodes } as never);
  return { ...view, record: record as never };
}

const sentencesOf = (reports: readonly WorkloadReport[]): string[] =>
  runFinders([workloadFindings], viewOf({ a: reports })).map(({ severity, sentence }) => `${severity} ${sentence}`);

it('an operator whose replaced pod crashes is reported without an event, and with the name of the init container', async () => {
  const show = startWatcher();
  await show(40, [healthy]);
  await show(20, []);
  expect(sentencesOf(await show(70, [{ ...crashing, uid: 'second' }]))).toEqual([
    'critical shop/pg: its only pod is not ready: the init container restore crashes with exit code 2',
  ]);
});

it('a ReplicaSet that its deleted Deployment has left behind is reported when its replaced pod crashes', async () => {
  const show = startWatcher();
  const ofDeployment = ({ template: _, ...pod }: WorkloadPod): WorkloadPod => ({
    ...pod,
    owner: { kind: 'Deployment', name: 'shop/pg' },
  });
  await show(70, [ofDeployment(healthy)]);
  await show(10, [ofDeployment({ ...healthy, isTerminating: true })]);
  expect(sentencesOf(await show(70, [ofDeployment({ ...crashing, uid: 'second' })]))).toEqual([
    expect.stringMatching(/^critical shop\/pg: its only pod is not ready.*crashes/),
  ]);
});

it('the reason never comes from a former pod of the same name', async () => {
  const show = startWatcher();
  await show(40, [healthy]);
  const event = { uid: 'first', obstacle: 'configuration' } as const;
  expect(sentencesOf(await show(70, [{ ...unready, isPending: true }], [event]))).toEqual([
    expect.stringMatching(/a Secret or ConfigMap/),
  ]);
  expect(sentencesOf(await show(10, [{ ...unready, isPending: true, uid: 'second' }], [event]))).toEqual([
    'critical shop/pg: its only pod is not ready',
  ]);
});

it('a deleted custom resource is a stop, and no fault', async () => {
  const show = startWatcher();
  await show(40, [healthy]);
  await show(200, [{ ...unready, isTerminating: true }]);
  expect((await show(50, [])).map(({ state }) => state)).toEqual(['watched', 'notifies', 'stopped']);
});

it.each([
  ['shop/pg', 1],
  ['none/none', 0],
])('a pod without an owner that crashes while %s is checked has %d findings', async (service, count) => {
  const show = startWatcher(service);
  const owner = { kind: 'Pod', name: healthy.name };
  await show(60, [{ ...healthy, owner }]);
  expect(sentencesOf(await show(70, [{ ...crashing, owner }]))).toHaveLength(count);
});

it('the ReplicaSets of one owner are one workload, which wants pods even while it has none', () => {
  const set = { owner: { kind: 'Rollout', name: 'shop/web' }, labels: {} };
  const replicaSets = [
    { ...set, name: 'shop/web-a', desired: 2, ready: 1, lacksPods: false },
    { ...set, name: 'shop/web-b', desired: 1, ready: 0, lacksPods: true },
  ];
  const pod = { ...healthy, owner: { kind: 'ReplicaSet', name: 'shop/web-a' } };
  const owned = new PodOwners().update({ workloads: [], warnings: [], pods: [pod], replicaSets }, 0);
  expect(owned.workloads).toMatchObject([
    { name: 'shop/web', kind: 'Rollout', desired: 3, ready: 1, isRollingOut: true, lacksPods: true },
  ]);
  expect(owned.workloadOf(pod)).toBe('shop/web');
});

it('equal names in two clusters keep their own details, labels and incidents', () => {
  const died = (name: string): WorkloadReport => ({
    ...fact(name, 'died', 'the containers crash', 1e12),
    isOverdue: true,
  });
  const view = viewOf({
    a: [
      died('shop/db'),
      fact('shop/db', 'detail', 'exitCode=1'),
      fact('shop', 'labelled', 'team=a'),
      fact('shop/web', 'serves', 'x'),
    ],
    b: [died('shop/db'), died('shop/web'), fact('shop', 'labelled', 'team=b')],
  });
  const findings = withOwners(runFinders([workloadFindings], view), view);
  expect(
    findings.map(({ text, owners = [] }) => [text, owners[0]?.cluster, owners[0]?.labels?.['team']]).sort(),
  ).toEqual([
    ['the containers crash with exit code 1, in the cluster of a1', 'a', 'a'],
    ['the containers crash, in the cluster of b1', 'b', 'b'],
    ['the containers crash, in the cluster of b1', 'b', 'b'],
  ]);
  const needsOf = ({ id }: { id: string }) => (id === 'workload//shop/web' ? [{ subject: 'workload//shop/db' }] : []);
  const causeOfWeb = (given: readonly Finding[]): string | undefined =>
    groupFindings(given, new Graph(view, [{ needsOf }]), { kindOf }).findings.find(({ name }) => name === 'shop/web')
      ?.causeKey;
  expect(causeOfWeb(findings)).toBe('network/workload-down:shop/db:b');
  expect(causeOfWeb(findings.filter(({ id }) => id !== 'workload-down:shop/db:b'))).toBeUndefined();
});
