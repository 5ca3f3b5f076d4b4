/**
 * These tests simulate the DNS and API probes of several machines, and check the resulting findings, in virtual time.
 */
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { TaskGroup } from '@starling/runtime';
import { beforeEach, expect, it } from 'vitest';
import { completeFinding, type FinderView, finderViewOf, runFinders } from '../../core/findings/finder.ts';
import type { ApiServerAnswer } from '../../platform/kubernetes/api-server.ts';
import { parseState } from '../../../../telemetry/src/feature/state.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import type { ClusterDetails } from './details-record.ts';
import { clusterHealthFindings, explainNotReady } from './findings.ts';
import { ClusterProber, maxRoundsPerSecond } from './prober.ts';
import { type ClusterHealth, clusterHealthKind } from './record.ts';
import { clusterCheckRows } from './rows.ts';
import { healthFile } from './saved-health.ts';

type Fault = 'dns' | 'wrong-domain' | 'kube-proxy' | 'api-server' | 'overload' | 'cut-off' | 'not-ready';

interface Machine {
  readonly faults: Set<Fault>;
  readonly files: Map<string, string>;
  tasks?: TaskGroup;
  record?: ClusterHealth | undefined;
  details?: ClusterDetails | undefined;
}

const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
let time: VirtualTime;
let nodeCount: number;
let urgentRecords: number;
let apiRequests: number;
let machines: Map<string, Machine>;
/** The keys of all findings that would have caused a notification. */
let alerted: Set<string>;

beforeEach(async () => {
  time = new VirtualTime(1_800_000_000_000);
  nodeCount = names.length;
  urgentRecords = 0;
  alerted = new Set();
  machines = new Map(names.map((name) => [name, { faults: new Set(), files: new Map() }]));
  // Spread the machines' probe times over the whole interval.
  for (const name of names) {
    await startProber(name);
    await time.advance(7_000);
  }
  await pass(60);
});

const machineOf = (name: string): Machine => machines.get(name) as Machine;

async function startProber(name: string): Promise<void> {
  const machine = machineOf(name);
  const has = (...faults: Fault[]): boolean => faults.some((fault) => machine.faults.has(fault));
  const request = async (): Promise<ApiServerAnswer> => {
    apiRequests += 1;
    if (has('kube-proxy', 'api-server', 'cut-off')) return { ok: false, stage: 'connect', reason: 'no answer' };
    if (has('overload')) return { ok: false, stage: 'answer', reason: 'status 429' };
    return { ok: true, endpoints: [{ host: '192.0.2.1', port: 6443 }] };
  };
  machine.tasks?.cancelAll();
  machine.tasks = new TaskGroup(time.scheduler, (error) => expect.unreachable(String(error)));
  void new ClusterProber({
    probes: {
      queryDns: async () =>
        has('dns', 'kube-proxy', 'cut-off', 'wrong-domain')
          ? { ok: false, isAnswered: has('wrong-domain'), reason: 'no address' }
          : { ok: true },
      probe: async () => ({
        outcome: has('api-server', 'cut-off') ? 'connect-timeout' : 'passed',
        status: 0,
        durationMs: 1,
        certificate: null,
      }),
    },
    apiServer: { usesServiceAddress: true, request },
    domain: 'cluster.local',
    hostIp: null,
    leases: () => null,
    network: { nodeCount: () => nodeCount, asOf: () => (has('cut-off') ? { cutOffSince: 'now' } : {}) },
    publish: (kind, value, options) => {
      urgentRecords += Number(options?.isUrgent);
      machine[kind.name === clusterHealthKind.name ? 'record' : 'details'] = kind.decode(kind.encode(value)) as never;
    },
    clock: time,
    scheduler: machine.tasks,
    random: () => 1,
    windowMs: 60_000,
    isNotifying: true,
    saved: await new MemoryDirectory(time, machine.files).state(healthFile),
  });
}

function currentView(): FinderView {
  return finderViewOf({
    asOf: { node: 'n1', name: 'n1', time: new Date(time.now().wallMs).toISOString() },
    nodes: names.map((id) => ({ id, name: id, state: 'alive', labels: {} }) as NodeStatus),
    record: (kind, id) =>
      ({ 'cluster-health': machineOf(id).record, 'cluster-details': machineOf(id).details })[kind.name] as never,
  });
}

function findings(): readonly Finding[] {
  const view = currentView();
  const notReady = names
    .filter((name) => machineOf(name).faults.has('not-ready'))
    .map((subject) =>
      completeFinding({ subject, cause: 'machine-not-ready', severity: 'critical', text: 'NotReady' }, view),
    );
  return explainNotReady([...runFinders([clusterHealthFindings], view), ...notReady]).filter(
    ({ suspicion }) => suspicion === undefined,
  );
}

const sentences = (): string[] => findings().map(({ sentence }) => sentence);

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await time.advance(1_000);
    for (const { key, isQuiet } of findings()) if (isQuiet !== true) alerted.add(key);
  }
}

function stage(fault: Fault, on: readonly string[]): () => void {
  for (const name of on) machineOf(name).faults.add(fault);
  return () => on.forEach((name) => machineOf(name).faults.delete(fault));
}

it.each<[Fault, readonly string[], string]>([
  ['dns', ['n2'], 'n2: pods cannot resolve names; the other machines can'],
  ['dns', names, 'cluster DNS fails on all machines'],
  ['dns', names.slice(1), 'cluster DNS fails on 4 of 5 machines'],
  ['kube-proxy', ['n3'], 'n3: Service addresses do not work; they work on the other machines'],
  ['kube-proxy', names, 'Service addresses do not work on all machines'],
  ['api-server', ['n3'], 'n3: cannot reach the API server; the other machines can'],
  ['api-server', names, 'the API server is unavailable to all machines'],
  ['overload', names, 'the API server is unavailable to all machines'],
])('the fault %s on %j is one alert from its start to its end, within 130 s', async (fault, on, sentence) => {
  const repair = stage(fault, on);
  await pass(130);
  expect(sentences()).toEqual([sentence]);
  await pass(200);
  repair();
  await pass(25);
  expect(sentences()).toEqual([]);
  await pass(100);
  expect(alerted.size).toBe(1);
});

it.each<Fault>(['dns', 'api-server'])(
  'an outage of %s for 55 s is no finding, and wakes no idle network',
  async (fault) => {
    const repair = stage(fault, names);
    await pass(55);
    repair();
    await pass(120);
    expect([alerted.size, urgentRecords]).toEqual([0, 0]);
  },
);

it.each([65, 79, 85, 95, 105, 115])(
  'an API server that is away for %d s is never a fault of one machine',
  async (seconds) => {
    const repair = stage('api-server', names);
    await pass(seconds);
    repair();
    await pass(120);
    expect([...alerted].filter((key) => seconds < 90 || !key.startsWith('network/'))).toEqual([]);
  },
);

it('an absent API server is a warning for the 15 minutes that an upgrade may take, and then critical', async () => {
  stage('api-server', names);
  await pass(14 * 60);
  expect(findings().map(({ severity }) => severity)).toEqual(['warning']);
  await pass(2 * 60);
  expect(findings().map(({ severity }) => severity)).toEqual(['critical']);
});

it('a short outage everywhere does not disturb the finding of one machine', async () => {
  stage('dns', ['n2']);
  await pass(200);
  const repair = stage('dns', ['n1', 'n3', 'n4', 'n5']);
  await pass(50);
  expect(findings().map(({ key, isQuiet }) => [key, isQuiet])).toEqual([['n2/cluster-dns', undefined]]);
  repair();
  await pass(60);
  expect([...alerted]).toEqual(['n2/cluster-dns']);
});

it('a machine that is NotReady because it cannot reach the API server has one finding with that cause', async () => {
  stage('api-server', ['n3']);
  await pass(130);
  stage('not-ready', ['n3', 'n4']);
  await pass(1);
  expect(sentences()).toEqual([
    'n3: runs, but Kubernetes reports NotReady: it cannot reach the API server',
    'n4: NotReady',
  ]);
  expect([...alerted]).toEqual(['n3/machine-not-ready', 'n4/machine-not-ready']);
});

it('a machine that was cut off does not report DNS or the API server when it returns', async () => {
  const repair = stage('cut-off', ['n3']);
  await pass(600);
  repair();
  await pass(60);
  expect(alerted.size).toBe(0);
});

it('a pod that is replaced during a fault keeps its finding and its diagnosis', async () => {
  stage('kube-proxy', ['n3']);
  await pass(100);
  const before = findings();
  const machine = machineOf('n3');
  machine.record = undefined;
  await startProber('n3');
  expect(findings()).toEqual(before);
  await pass(100);
  expect(findings()).toEqual(before);
});

it('a name that never existed is no fault of DNS, but a name that has vanished is', async () => {
  machineOf('n1').files.clear();
  await startProber('n1');
  stage('wrong-domain', ['n1', 'n2']);
  await pass(100);
  expect(sentences()).toEqual(['n2: pods cannot resolve names; the other machines can']);
});

it.each([500, 5_000, 20_000])('%d failing nodes together stay within the limit of rounds per second', async (count) => {
  nodeCount = count;
  stage('dns', names);
  await time.advance(40_000);
  apiRequests = 0;
  const minIntervalMs = (1_000 * count) / maxRoundsPerSecond;
  await time.advance(20 * minIntervalMs);
  expect(apiRequests / names.length).toSatisfy((rounds: number) => rounds > 10 && rounds <= 20);
  expect(machineOf('n1').record?.windowMs).toBeGreaterThan(1.6 * minIntervalMs);
});

it.each(['{', '{}', '{"endpoints":[{"host":"example.com","port":1}],"hasNameResolved":true,"failed":[]}'])(
  'the file %s is rejected',
  (text) => {
    expect(() => parseState(healthFile, text)).toThrow();
  },
);

it('the overview has a row for each part, whose strips grow without a new record', async () => {
  time.epochMs += 3_600_000;
  stage('dns', ['n2']);
  await pass(100);
  const { record } = machineOf('n2');
  time.epochMs += 3_600_000;
  await pass(60);
  expect(machineOf('n2').record).toBe(record);
  const rows = clusterCheckRows(currentView());
  expect(rows.map(({ name, state, summary }) => `${name}, ${state}: ${summary}`)).toEqual([
    'Cluster DNS, partial: down on 1 of 5 machines',
    'Service addresses, up: up on 5 machines',
    'API server, up: up on 5 machines',
  ]);
  expect(rows[0]?.places.slice(0, 2).map(({ strip }) => strip.slice(-6))).toEqual(['011111', '011322']);
});

it('the rows do not count pods as machines', async () => {
  await pass(100);
  const view = currentView();
  const nodes = view.nodes.map((node) => ({ ...node, labels: { ...node.labels, 'starling.replica': 'true' } }));
  expect(clusterCheckRows({ ...view, nodes })[0]?.summary).toBe('up on 5 pods');
});

it('one member cannot pose as most machines by repeating a part', async () => {
  stage('dns', ['n2']);
  await pass(100);
  const record = machineOf('n2').record as ClusterHealth;
  const failed = record.parts.filter(({ state }) => state === 'failed');
  const decodeWith = (parts: ClusterHealth['parts']) =>
    clusterHealthKind.decode(clusterHealthKind.encode({ ...record, parts }));
  expect(decodeWith(failed)?.parts).toHaveLength(1);
  expect(decodeWith([...failed, ...failed])).toBeNull();
});

it('one member with a cluster of its own cannot call the API server slow', () => {
  const quality = { usualMs: 20, slow: { isConfirmed: true, sinceMs: 1, typicalMs: 3_000 }, unreliable: null };
  machineOf('n5').details = {
    isNotifying: true,
    parts: [{ part: 'api-server', state: 'working', sinceMs: 0, quality }],
  };
  const { record, ...view } = currentView();
  const withScope: FinderView['record'] = (kind, id) =>
    kind.name === 'machines' && id === 'n5' ? ({ scope: 'other', machines: [] } as never) : record(kind, id);
  expect(clusterHealthFindings({ ...view, record: withScope })).toEqual([]);
  expect(clusterHealthFindings({ ...view, record: withScope, asOf: { ...view.asOf, node: 'n5' } })).toHaveLength(1);
});
