/** The pure rules. test/fleet/kubernetes.test.ts has whole incidents. */
import { type AsOf, type NodeStatus, workloadOfPod } from '@starling/contract';
import { expect, it } from 'vitest';
import { type FinderView, finderViewOf } from '../../core/findings/finder.ts';
import type {
  ClusterWarning,
  ClusterWorkload,
  WorkloadSnapshot,
  WorkloadWatch,
} from '../../platform/kubernetes/cluster.ts';
import { agreeOnReports } from '../../records/kubernetes/agreement.ts';
import { applicationMapOf, podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { clusterViewOf } from '../../records/kubernetes/reported-clusters.ts';
import type { CronJobFailure } from '../../records/kubernetes/workload-types.ts';
import { fact, readClusterState, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { CronJobReporter, findBlockedPods, findRejectedJobs } from './cron-jobs.ts';
import { workloadFindings } from './findings.ts';
import { WorkloadHistory } from './history.ts';
import { hasOwnFault, placesOf } from './obstacles.ts';
import { WorkloadReporter } from './reporter.ts';
import { namespaceFilter, serviceOfHost } from '../../platform/kubernetes/selection.ts';
import type { Obstacle } from '../../platform/kubernetes/pods.ts';

const healthy: ClusterWorkload = {
  name: '',
  kind: 'Deployment',
  desired: 3,
  ready: 2,
  isRollingOut: false,
  lacksPods: false,
  isPastDeadline: false,
  revision: '1',
};
const statuses: Readonly<Record<string, ClusterWorkload>> = {
  web: healthy,
  rolling: { ...healthy, isRollingOut: true },
  db: { ...healthy, kind: 'StatefulSet' },
};

it.each<[Obstacle, string, string[]]>([
  ['image', 'web@n2', ['n2']],
  ['image', 'rolling@n2', []],
  ['image', 'a@n2 b@n2', []],
  ['image', 'a@n2 b@n2 c@n2', ['n2']],
  ['image', 'web@n1 web@n2 web@n3', []],
  ['image', 'a@n1 b@n2 c@n2', ['']],
  ['image', 'shop/a@n1 shop/b@n2 shop/c@n2', []],
  ['image-absent', 'web@n2', []],
  ['volume', 'db@n2', []],
  ['no-address', 'a@n2', ['n2']],
  ['no-address', 'a@n1 a@n2', ['']],
  ['webhook', 'shop/a@ shop/b@', []],
  ['webhook', 'shop/a@ blog/b@', ['']],
  ['quota', 'a@ b@ c@', []],
])('among three machines, the obstacle %s of the pods %s has the places %j', (reason, pods, machines) => {
  const hindrances = pods.split(' ').map((pod) => {
    const [workload = '', machine = ''] = pod.split('@');
    return { workload, machine, reason };
  });
  expect(placesOf(hindrances, (name) => statuses[name], 3).map(({ machine }) => machine)).toEqual(machines);
});

/** Returns the states that are overdue 70 s after a healthy workload has changed and has got a warning twice. */
async function overdueAfter(
  change: Partial<ClusterWorkload>,
  warning: Pick<ClusterWarning, 'object' | 'kind' | 'obstacle'>,
  isPending = false,
  namespaces = ['shop'],
): Promise<string[] | undefined> {
  const clock = new VirtualTime();
  const workloads = namespaces.map((namespace) => ({ ...healthy, name: `${namespace}/web` }));
  let snapshot: WorkloadSnapshot = { workloads, warnings: [] };
  const watch: WorkloadWatch = {
    snapshot: () => snapshot,
    readPod: async () => ({ machine: 'n2', isPending, lastEnd: null }),
    service: () => undefined,
    readUsage: async () => new Map(),
    stop: () => undefined,
  };
  const options = {
    clock,
    graceMs: 150_000,
    isSelected: () => true,
    checkedServices: () => new Map(),
    applicationMap: () => applicationMapOf({ nodes: [], record: () => undefined }),
    notifiesAboutApplications: true,
  };
  const reporter = new WorkloadReporter(watch, options);
  const round = { members: [], nodes: [], previous: [], agreed: [] };
  await reporter.report(round);
  for (let i = 0; i < 2; i++) {
    const warnings = namespaces.map((namespace) => ({
      ...warning,
      object: warning.object.replace('shop', namespace),
      machine: '',
      atMs: clock.now().wallMs,
    }));
    snapshot = { workloads: workloads.map((workload) => ({ ...workload, ...change })), warnings };
    await reporter.report(round);
    await clock.advance(35_000);
  }
  return (await reporter.report(round))?.reports.flatMap(({ state, isOverdue }) => (isOverdue ? state : []));
}

it('a failed call of a webhook counts during a rollout only until the pods have been created', async () => {
  const warning = { object: 'shop/web-568b57c6d5', kind: 'ReplicaSet', obstacle: 'webhook' } as const;
  expect(await overdueAfter({ isRollingOut: true, lacksPods: true }, warning, false, ['shop', 'blog'])).toEqual([
    'blocked',
  ]);
  expect(await overdueAfter({ isRollingOut: true }, warning, false, ['shop', 'blog'])).toEqual([]);
});

it.each<Obstacle>(['configuration', 'image-absent'])(
  'the obstacle %s shortens the grace time only until the pod has started',
  async (obstacle) => {
    const warning = { object: 'shop/web-568b57c6d5-fdws8', kind: 'Pod', obstacle };
    expect(await overdueAfter({ ready: 0 }, warning, true)).toEqual(['died']);
    expect(await overdueAfter({ ready: 0 }, warning, false)).toEqual([]);
  },
);

it.each([
  ['shop/pay-568b57c6d5-fdws8', 'shop/pay'],
  ['shop/logs-25mvr', 'shop/logs'],
  ['shop/db-0', 'shop/db'],
  ['shop/report-29981234-x7k2p', 'shop/report'],
  [`shop/${'a'.repeat(52)}-568b5fdws8`, `shop/${'a'.repeat(52)}`],
  ['shop/alone', 'shop/alone'],
])('the pod %s belongs to %s', (pod, workload) => {
  expect(workloadOfPod(pod)).toBe(workload);
});

it.each([
  ['*', ['shop', 'team-a', 'team-test']],
  ['shop,team-*,!team-test', ['shop', 'team-a']],
  ['!team-*', ['shop']],
])('the list %s selects the namespaces %j', (list, selected) => {
  expect(['shop', 'team-a', 'team-test'].filter(namespaceFilter(list))).toEqual(selected);
});

it('only the host name of a Service yields a Service', () => {
  const hosts = ['pay.shop', 'pay.shop.svc', 'pay.shop.svc.cluster.local', 'pay.shop.example', 'db-1', '10.0.0.1'];
  expect(hosts.map(serviceOfHost)).toEqual(['shop/pay', 'shop/pay', 'shop/pay', null, null, null]);
});

it.each([
  ['+-', false],
  ['+--', true],
  ['+-+-', false],
  ['+--+', false],
  ['---', false],
])('a CronJob with the runs %s is reported: %s', (runs, isReported) => {
  expect(isCronJobReported(runs, 20)).toBe(isReported);
});

it.each([
  ['++++++', false],
  ['+-+-+-', false],
  ['+-----', true],
])('a CronJob with the overlapping runs %s is reported: %s', (runs, isReported) => {
  // Further runs keep the list of running Jobs from becoming empty.
  expect(isCronJobReported(`${runs}..`, 150)).toBe(isReported);
});

it.each([
  ['image', 5, 0, 'a/b-1-x7k2p', true],
  ['configuration', 5, 0, 'a/b-1-x7k2p', true],
  ['image', 4, 0, 'a/b-1-x7k2p', false],
  ['unschedulable', 60, 0, 'a/b-1-x7k2p', false],
  ['image', 5, 2_000, 'a/b-1-x7k2p', false],
  ['image', 5, 0, 'other/b-1-x7k2p', false],
])('a run with the obstacle %s for %d min, a success at %d ms and the pod %s is reported: %s', (...row) => {
  const [obstacle, minutes, succeededAtMs, name, isReported] = row;
  const cronJob = { name: 'a/b', scheduledAtMs: 1_000, succeededAtMs, activeJobs: ['b-1'], isSuspended: false };
  const blocked = findBlockedPods(
    [{ name, owner: null, obstacle, createdAtMs: 1_000 } as never],
    1_000 + 60_000 * minutes,
  );
  expect(new CronJobReporter().report([cronJob], [], 0, blocked).some(({ isOverdue }) => isOverdue)).toBe(isReported);
});

it('a run whose pods are rejected is reported five minutes after the next run is due, unless it has got a pod', () => {
  const cronJob = {
    name: 'a/b',
    scheduledAtMs: 60_000,
    succeededAtMs: 1,
    secondDueAtMs: 600_000,
    activeJobs: ['b-1'],
    isSuspended: false,
  };
  const warnings = [{ object: 'a/b-1', kind: 'Job', machine: '', obstacle: 'quota', atMs: 60_000 }] as const;
  const reportsBeside = (pod: string) => {
    const reporter = new CronJobReporter();
    const rejected = findRejectedJobs({ warnings, pods: [{ name: pod, owner: null } as never] });
    return [10, 14, 15].map((minute) => reporter.report([cronJob], [], minute * 60_000, [], rejected));
  };
  expect(reportsBeside('a/other-1-x7k2p')).toMatchObject([[], [], [{ isOverdue: true, reason: '' }]]);
  expect(reportsBeside('a/b-1-x7k2p')).toEqual([[], [], []]);
});

it('a daily CronJob whose run hangs is reported six hours after its second run was due, also by the next watcher', () => {
  const hourMs = 3_600_000;
  const cronJob = { name: 'a/b', scheduledAtMs: 24 * hourMs, activeJobs: ['b-1'], isSuspended: false };
  const hanging = { ...cronJob, succeededAtMs: 1, secondDueAtMs: 48 * hourMs };
  const reporter = new CronJobReporter();
  const reports = [24, 47, 48, 53, 54].map((hour) => reporter.report([hanging], [], hour * hourMs));
  expect(reports).toMatchObject([[], [], [], [], [{ isOverdue: true, reason: 'a run does not end' }]]);
  const earlier = reports.flat();
  expect(new CronJobReporter().report([hanging], earlier, 55 * hourMs)).toEqual(earlier);
  const recovered = { ...cronJob, succeededAtMs: 56 * hourMs, secondDueAtMs: 96 * hourMs };
  expect(reporter.report([recovered], earlier, 56 * hourMs)).toEqual([]);
});

it('a CronJob whose runs never start is reported six hours after its second run was due', () => {
  const cronJob = {
    name: 'a/b',
    scheduledAtMs: 0,
    succeededAtMs: 1,
    secondDueAtMs: 2,
    activeJobs: [],
    isSuspended: false,
  };
  const reporter = new CronJobReporter();
  const reports = [1, 6, 7].map((hour) => reporter.report([cronJob], [], hour * 3_600_000));
  expect(reports).toMatchObject([[], [], [{ isOverdue: true, reason: '' }]]);
});

/** A run begins each minute. `+` succeeds, `-` fails, and `.` never ends. */
function isCronJobReported(runs: string, runSeconds: number): boolean {
  const reporter = new CronJobReporter();
  const jobs = [...runs].map((run, index) => {
    const start = 60 * (index + 1);
    return { run, start, end: run === '.' ? Infinity : start + runSeconds };
  });
  let reports: CronJobFailure[] = [];
  let succeededAtMs: number | null = null;
  for (let now = 60; now < 60 * (runs.length + 1); now += 10) {
    if (jobs.some(({ run, end }) => run === '+' && end === now)) succeededAtMs = 1_000 * now;
    const activeJobs = jobs.flatMap(({ start, end }) => (start <= now && now < end ? `b-${start / 60}` : []));
    const scheduledAtMs = 60_000 * Math.floor(now / 60);
    reports = reporter.report(
      [{ name: 'a/b', scheduledAtMs, succeededAtMs, activeJobs, isSuspended: false }],
      reports,
      1_000 * now,
    );
  }
  return reports.some(({ isOverdue }) => isOverdue);
}

it('a workload whose only pod keeps being killed is reported at the third kill, and until the kills have ended', () => {
  const history = new WorkloadHistory({ ...healthy, desired: 1, ready: 1 }, false, undefined, 0);
  const kill = { workload: '', machine: '', reason: 'out-of-memory' } as const;
  const overdueSeconds: number[] = [];
  for (let second = 0; second < 600; second += 5) {
    const isKilled = [60, 120, 180].includes(second);
    history.workload = { ...history.workload, ready: Number(!isKilled) };
    if (history.evaluate(isKilled ? kill : undefined, false, 1_000 * second, 150_000)?.isOverdue)
      overdueSeconds.push(second);
  }
  expect([overdueSeconds[0], overdueSeconds.at(-1), overdueSeconds.length]).toEqual([180, 475, 60]);
});

it('a Service that is scaled to zero in one cluster is no reason for its namesake in another cluster', () => {
  const use = { target: 'shop/pay', port: 80, state: 'failing', sinceMs: 0, isRefused: false, awaitsServer: false };
  const record = (kind: unknown, node: string): unknown => {
    const scope = node.slice(0, -1);
    const reports = scope === 'test' ? [fact('shop/pay', 'unserved', 'was scaled to zero')] : [];
    if (kind === workloadsKind) return { scope, isNotifying: true, reports };
    return kind === podEdgesKind && node === 'live1' ? [{ owner: 'shop/checkout', ports: [], uses: [use] }] : undefined;
  };
  const view = finderViewOf({
    asOf: { node: 'test1', name: 'test1', time: '2027-01-15T08:00:00Z' } as AsOf,
    nodes: ['live1', 'live2', 'test1', 'test2'].map(
      (id) => ({ id, name: id, state: 'alive', labels: {} }) as NodeStatus,
    ),
    record: record as FinderView['record'],
  });
  expect(workloadFindings(view).map(({ text }) => text)).toEqual([
    'shop/checkout cannot reach shop/pay: connections to port 80 get no answer, in the cluster of live1',
    'shop/pay was scaled to zero, in the cluster of test1',
  ]);
  expect(applicationMapOf(clusterViewOf(view)).byService.size).toBe(0);
});

it('one of three watchers cannot move the start of a problem', () => {
  const members = [5, 1_000, 1_002].map((sinceMs, i) => ({
    node: { id: String(i), state: 'alive' as const, ageSeconds: 0 },
    isStarting: false,
    reports: [fact('shop/web', 'died', '', sinceMs)],
  }));
  expect(agreeOnReports(workloadsKind, members, (unixMs) => unixMs <= 2_000).reports).toMatchObject([
    { sinceMs: 1_000 },
  ]);
});

it('a wrong image stays the fault of its workload while the API server is away', () => {
  const report = fact('shop/web', 'died', '0 of 2 pods are ready: the image cannot be pulled (last known)');
  expect(readClusterState([report]).problems.map(hasOwnFault)).toEqual([true]);
});
