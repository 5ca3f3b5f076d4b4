/** These tests simulate the nodes that watch the Kubernetes API, and check the resulting findings, in virtual time. */
import type { NodeStatus } from '@starling/contract';
import { beforeEach, expect, it } from 'vitest';
import { completeFinding, finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { containerFindings } from '../pods/findings.ts';
import type { ClusterEviction, ClusterMachine, ClusterPod } from '../../platform/kubernetes/cluster.ts';
import { machineFindings, reviewAbsences } from './findings.ts';
import { kubeletDiskReadings } from './kubelet-disk.ts';
import { type MachineReport, type MachinesRecord, machinesKind } from '../../records/kubernetes/machines-record.ts';
import { encodeWithin } from '@starling/telemetry/records';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { watchMachines } from './watcher.ts';

const graceSeconds = 300;
let time: VirtualTime;
let [watches, isApiDown] = [0, false];
let machines: Map<
  string,
  Partial<ClusterMachine & ClusterPod> & {
    hasPod?: boolean;
    isUnlisted?: boolean;
    isDead?: boolean;
    awaitsCertManager?: boolean;
  }
>;
let evictions: ClusterEviction[];
let nodes: Map<string, NodeStatus>;
let records: Map<string, MachinesRecord | null>;
let watchers: Map<string, ReturnType<typeof watchMachines>>;
let retired: Set<string>;

beforeEach(() => {
  evictions = [];
  time = new VirtualTime(0);
  [watches, isApiDown] = [0, false];
  [machines, nodes, records, watchers, retired] = [new Map(), new Map(), new Map(), new Map(), new Set()];
});

const record = (_kind: unknown, id: string) => (records.get(id) ?? undefined) as never;

function snapshot() {
  const listed = [...machines].filter(([, { isUnlisted }]) => !isUnlisted);
  return {
    machines: listed.map(([name, given]) => ({ name, isBeingRemoved: false, notReady: null, ...given })),
    pods: listed.flatMap(([machine, { hasPod = true, problem = null }]) =>
      hasPod ? { machine, problem, uid: machine, isRunning: !problem?.startsWith('waits') } : [],
    ),
    evictions,
    desiredPods: listed.length,
  };
}

function addNodes(names: readonly string[], { scope = 'a', isIsolated = false } = {}) {
  for (const id of names) {
    machines.set(id, {});
    nodes.set(id, { id, name: id, state: 'alive', ageSeconds: 1, labels: { machine: id } } as unknown as NodeStatus);
    const watch = () => {
      watches += 1;
      return { snapshot: () => (isApiDown ? null : snapshot()), stop: () => void (watches -= 1) };
    };
    const context = {
      self: { id },
      network: {
        record,
        nodeCount: () => nodes.size,
        statuses: () => [...nodes.values()].filter((node) => !isIsolated || node.id === id),
      },
      publish: (_kind: unknown, value: unknown) => {
        const payload = encodeWithin(machinesKind, value as MachinesRecord, machinesKind.maxBytes);
        expect(payload.length).toBeLessThanOrEqual(machinesKind.maxBytes);
        records.set(id, machinesKind.decode(payload));
      },
      retire: (ids: readonly string[]) => ids.forEach((one) => retired.add(one)),
      clock: time,
      scheduler: time.scheduler,
      isIdle: () => false,
      random: () => 0.5,
      log: { info: () => undefined, warn: () => undefined },
    };
    const open = async () => ({
      desiredPods: machines.size,
      watch,
      watchWorkloads: () => expect.unreachable(),
      watchRoutes: () => expect.unreachable(),
    });
    const cluster = {
      scope,
      open,
      readMachine: async (name: string) =>
        machines.has(name) ? { name, isBeingRemoved: false, notReady: null } : null,
      leaseRenewal: async (name: string) =>
        String(machines.get(name)?.isDead ? 0 : Math.floor(time.now().wallMs / 10_000)),
      awaitsCertManager: async (pod: string) => machines.get(pod)?.awaitsCertManager === true,
    };
    watchers.set(id, watchMachines(context, cluster, graceSeconds * 1_000));
  }
}

function setState(id: string, state: NodeStatus['state'], ageSeconds = 20) {
  nodes.set(id, { ...(nodes.get(id) as NodeStatus), state, ageSeconds });
  if (state === 'failed') machines.set(id, { isDead: true, ...machines.get(id) });
  watchers.get(id)?.stop();
  watchers.delete(id);
  for (const watcher of watchers.values()) watcher.hurry();
}

const pass = (seconds: number) => time.advance(seconds * 1_000);

/** Returns the sentences of the findings from the viewpoint of the node `n1`, which can be made to have no peers. */
function sentences({ isCutOff = false, hasWrongClock = '', sharesKey = '' } = {}) {
  const asOf = { node: 'n1', name: 'n1', time: new Date(time.now().wallMs).toISOString() };
  const view = finderViewOf({ asOf, nodes: [...nodes.values()], record });
  const finding = (subject: string, cause: string) =>
    completeFinding({ subject, cause, text: cause, severity: 'critical', phrases: ['', ''] }, view);
  const missing = view.nodes.flatMap(({ id, state }) => (state === 'failed' ? finding(id, 'missing') : []));
  const all = [
    ...runFinders([machineFindings, containerFindings], view),
    ...missing,
    ...(isCutOff ? [finding('n1', 'cut-off')] : []),
  ];
  if (hasWrongClock !== '') all.push(finding(hasWrongClock, 'clock'));
  if (sharesKey !== '') all.push(finding(sharesKey, 'key-shared'));
  return reviewAbsences(all, view, graceSeconds * 1_000).map(({ sentence, isQuiet }) =>
    isQuiet ? `(${sentence})` : sentence,
  );
}

const names = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

it('three nodes watch, however many there are, and another takes over from one that fails', async () => {
  addNodes(names(30));
  await pass(10);
  expect(watches).toBe(3);
  setState('n1', 'failed');
  expect(watches).toBe(2);
  await pass(10);
  expect(watches).toBe(3);
});

it('no node of a large cluster watches while gossip does not connect them', async () => {
  addNodes(names(30), { isIsolated: true });
  await pass(60);
  expect(watches).toBe(0);
});

it('an announced removal is quiet, also for the last node, and a deleted Node is retired', async () => {
  addNodes(names(2));
  machines.set('n2', { isBeingRemoved: true });
  await pass(10);
  setState('n2', 'failed');
  expect(sentences({ isCutOff: true })).toEqual([]);
  await pass(10);
  expect([...retired]).toEqual([]);
  machines.delete('n2');
  await pass(4);
  expect([...retired]).toEqual(['n2']);
  expect(sentences({ isCutOff: true })).toEqual([]);
});

it('a machine whose removal gets stuck is missed after half an hour', async () => {
  addNodes(names(2));
  machines.set('n2', { isBeingRemoved: true });
  await pass(10);
  setState('n2', 'failed', 1_801);
  expect(sentences()).toEqual(['n2: missing']);
});

it('a cordoned machine that stops answering gets the grace time', async () => {
  addNodes(names(3));
  machines.set('n2', { isCordoned: true });
  await pass(10);
  expect(sentences({ hasWrongClock: 'n2' })).toEqual(['n2: clock']);
  setState('n2', 'failed', graceSeconds - 1);
  await pass(20);
  expect(sentences()).toEqual([]);
  setState('n2', 'failed', graceSeconds);
  expect(sentences()).toEqual(['n2: missing']);
});

it('a node is not retired because of an outdated copy, or because it belongs to another cluster', async () => {
  addNodes(names(2));
  addNodes(['other'], { scope: 'b' });
  await pass(2);
  for (const id of ['n2', 'other']) setState(id, 'failed');
  machines.set('n2', { isUnlisted: true });
  machines.delete('other');
  await pass(10);
  expect([...retired]).toEqual([]);
  expect(sentences()).toEqual(['n2: missing', 'other: missing']);
});

it('names a machine on which no node starts, after the grace time and with the reason', async () => {
  addNodes(names(2));
  machines.set('n3', { problem: 'waits: ImagePullBackOff' }).set('n4', { hasPod: false });
  await pass(graceSeconds);
  expect(sentences()).toEqual([]);
  await pass(10);
  expect(sentences()).toEqual([
    'n3: not monitored: its pod waits: ImagePullBackOff',
    'n4: not monitored: the DaemonSet has created no pod; its events say why',
  ]);
});

it('counts the machines that do not fit in a record', async () => {
  addNodes(names(1));
  await pass(10);
  for (const name of names(500).slice(1)) machines.set(name, { problem: 'waits: ImagePullBackOff' });
  await pass(2);
  time.epochMs += graceSeconds * 1_000;
  await pass(2);
  const listed = sentences();
  expect(listed).toContainEqual(expect.stringContaining(`${500 - listed.length} more machines: not monitored`));
});

it('tells a kubelet that hangs from a machine that is down', async () => {
  addNodes(names(3));
  await pass(10);
  setState('n2', 'failed');
  await pass(10);
  expect(sentences()).toEqual(['(n2: missing)']);
  await pass(10);
  expect(sentences()).toEqual(['n2: missing']);
  for (const name of ['n2', 'n3']) machines.set(name, { notReady: 'Kubelet stopped posting node status.' });
  await pass(50);
  expect(sentences()).toEqual(['n2: missing; Kubernetes reports NotReady']);
  await pass(graceSeconds);
  expect(sentences()).toEqual([
    'n3: runs, but Kubernetes reports NotReady: Kubelet stopped posting node status.',
    'n2: missing; Kubernetes reports NotReady',
  ]);
});

const notMonitored = 'bad: not monitored: its pod waits: ErrImagePull';
async function addBadMachine() {
  machines.set('bad', { problem: 'waits: ErrImagePull' });
  await pass(graceSeconds + 10);
}

it('an outage of the API does not resolve a finding, and leaves the rest to gossip', async () => {
  addNodes(names(3));
  machines.set('n3', { isBeingRemoved: true });
  await addBadMachine();
  setState('n3', 'failed', 90);
  isApiDown = true;
  await pass(600);
  expect(sentences()).toEqual([`${notMonitored} (last known)`, 'n3: missing']);
  isApiDown = false;
  await pass(2);
  expect(sentences()).toEqual([notMonitored]);
  isApiDown = true;
  await pass(1_804);
  expect(sentences()).toEqual(['n3: missing']);
});

it('a finding outlasts all three nodes that watch', async () => {
  addNodes(names(6));
  await addBadMachine();
  for (const id of names(3)) setState(id, 'left', 1);
  expect(sentences()).toEqual([notMonitored]);
  await pass(4);
  for (const id of names(3)) setState(id, 'left', 61);
  expect(sentences()).toEqual([notMonitored]);
});

it('a drain that is blocked hides the faults of its machine only for half an hour', async () => {
  addNodes(names(2));
  machines.set('n2', { isBeingRemoved: true });
  await pass(1_790);
  expect(sentences({ hasWrongClock: 'n2' })).toEqual([]);
  await pass(20);
  expect(sentences({ hasWrongClock: 'n2' })).toEqual(['n2: clock']);
  setState('n2', 'failed');
  expect(sentences()).toEqual([]);
});

it('a finding stays while two of the three watchers restart', async () => {
  addNodes(names(3));
  await addBadMachine();
  for (const id of names(2)) watchers.get(id)?.stop();
  addNodes(names(2));
  for (let round = 0; round < 10; round++) {
    await pass(2);
    expect(sentences()).toEqual([notMonitored]);
  }
});

it('tells a broken pod network from a loss of power by the lease of the kubelet', async () => {
  addNodes(names(5));
  await pass(10);
  machines.set('n3', { isDead: false });
  for (const id of ['n3', 'n4']) setState(id, 'failed');
  await pass(24);
  expect(sentences()).toEqual(['n3: up according to Kubernetes, but its pods are unreachable', 'n4: missing']);
  machines.set('n3', { isDead: true });
  await pass(50);
  expect(sentences()).toEqual(['n3: missing', 'n4: missing']);
});

it('names cert-manager for a new machine after a minute of waiting, but not after a slow start', async () => {
  addNodes(names(2));
  machines.set('new', { problem: 'waits: ContainerCreating' });
  await pass(200);
  machines.set('new', { problem: 'is not ready', awaitsCertManager: true });
  await pass(56);
  expect(sentences()).toEqual([]);
  await pass(10);
  expect(sentences()).toEqual(['new: not monitored: its pod gets no certificate from cert-manager']);
});

it.each([
  ['DiskPressure', true, ['n2: Kubernetes reports DiskPressure: the kubelet evicts pods to free disk space']],
  ['DiskPressure', false, []],
  ['KernelDeadlock', true, ['n2: Kubernetes reports KernelDeadlock']],
  ['GpuFellOffBus', true, ['(n2: Kubernetes reports GpuFellOffBus)']],
  ['UpdateAvailable', false, ['(n2: Kubernetes reports UpdateAvailable=False)']],
  ['KubeletConfigChanged', true, []],
  ['GpuNotReady', false, []],
  ['GpuNotReady', true, ['n2: Kubernetes reports GpuNotReady']],
  ['StorageReady', false, ['n2: Kubernetes reports StorageReady=False']],
  ['StorageReady', true, []],
  ['EtcdIsVoter', true, []],
])('the Node condition %s=%s gives %j after a minute', async (type, isTrue, expected) => {
  addNodes(names(3));
  await pass(10);
  machines.set('n2', { conditions: [{ type, isTrue }] });
  await pass(56);
  expect(sentences()).toEqual([]);
  await pass(10);
  expect(sentences()).toEqual(expected);
});

it('a bad condition of most machines is one finding, and an unknown property of all machines is none', async () => {
  addNodes(names(4));
  await pass(10);
  const conditions = ['PIDPressure', 'HasGpu'].map((type) => ({ type, isTrue: true }));
  for (const name of names(3)) {
    machines.set(name, { conditions });
    await pass(10);
  }
  await pass(36);
  expect(sentences()).toEqual(['(n1: Kubernetes reports PIDPressure: the kubelet evicts pods to free process ids)']);
  await pass(30);
  expect(sentences()).toEqual(['Kubernetes reports PIDPressure on 3 of 4 machines']);
});

it('unknown conditions of most machines send no notification, and do not displace a fault', async () => {
  addNodes(names(3));
  await pass(10);
  const conditions = ['A', 'B', 'C', 'D', 'DiskPressure'].map((type) => ({ type, isTrue: true }));
  machines.set('n1', { conditions: [{ type: 'A', isTrue: true }] });
  machines.set('n2', { conditions });
  machines.set('n3', { conditions: [{ type: 'A', isTrue: false }] });
  await pass(70);
  expect(sentences()).toContain('(Kubernetes reports A on 2 of 3 machines)');
  expect(sentences().filter((sentence) => !sentence.startsWith('('))).toEqual([
    'n2: Kubernetes reports DiskPressure: the kubelet evicts pods to free disk space',
  ]);
});

it('shows evicted pods with their machine for an hour, without a notification', async () => {
  addNodes(names(2));
  evictions = ['shop/a', 'shop/b'].map((pod, i) => ({ machine: 'n2', pod, atMs: i }));
  await pass(10);
  expect(sentences()).toEqual(['(n2: the kubelet has evicted shop/b and 1 more)']);
  time.epochMs += 3_600_000;
  await pass(4);
  expect(sentences()).toEqual([]);
});

/** Turns a node into a liar, which publishes the given machine reports and nothing else from now on. */
function lie(id: string, reports: readonly Partial<MachineReport>[], scope = 'a') {
  watchers.get(id)?.stop();
  const base = {
    name: 'n2',
    state: 'removed',
    isOverdue: true,
    sinceMs: time.now().wallMs,
    reason: 'call 555',
  } as const;
  records.set(id, { scope, machines: reports.map((report) => ({ ...base, ...report })) });
}

it.each([
  ['a watcher', ['n3'], 'a'],
  ['two members that are not elected', ['n4', 'n5'], 'a'],
  ['a member with a scope of its own', ['n5'], 'other'],
])('%s can neither invent nor hide a finding about another machine', async (_who, liars, scope) => {
  addNodes(names(5));
  await pass(10);
  const reports = [{}, { state: 'not-ready' }, { name: 'ghost', state: 'no-node' }] as const;
  for (const id of liars) lie(id, [...reports, ...reports], scope);
  await pass(10);
  expect(sentences({ hasWrongClock: 'n2' })).toEqual(['n2: clock']);
});

it('one watcher can neither shorten the grace time nor choose the text of a finding', async () => {
  addNodes(names(3));
  machines.set('bad', { problem: 'waits: ErrImagePull' });
  await pass(10);
  lie('n3', [{ name: 'bad', state: 'no-node', sinceMs: 0 }]);
  await pass(20);
  expect(sentences()).toEqual([]);
  await pass(graceSeconds);
  expect(sentences()).toEqual([notMonitored]);
});

it('a removal that is dated in the future hides nothing, and no removal hides a shared key', async () => {
  addNodes(names(3));
  machines.set('n2', { isBeingRemoved: true });
  await pass(10);
  expect(sentences({ hasWrongClock: 'n2', sharesKey: 'n2' })).toEqual(['n2: key-shared']);
  for (const id of names(3)) lie(id, [{ sinceMs: time.now().wallMs + 3_600_000 }]);
  expect(sentences({ hasWrongClock: 'n2' })).toEqual(['n2: clock']);
});

it.each([
  [['/', '/var/lib2', 'volume shop/data'], ['/']],
  [['/', '/var', '/var/lib'], ['/var/lib']],
  [
    ['/', '/var/lib/containerd'],
    ['/', '/var/lib/containerd'],
  ],
])('of the file systems %j, the kubelet uses %j', (mountpoints, used) => {
  const readings = mountpoints.map((mountpoint) => ({
    metric: {
      name: 'system.filesystem.utilization',
      attributes: { 'system.filesystem.mountpoint': mountpoint },
      unit: '1',
      type: 'gauge',
      exponent: -3,
    } as const,
    value: 0.5,
  }));
  expect(kubeletDiskReadings(readings).flatMap(({ metric }) => Object.values(metric.attributes))).toEqual(used);
});
