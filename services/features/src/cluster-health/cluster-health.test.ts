/**
 * These tests simulate the DNS and API probes of several machines, and check the resulting findings, in virtual time.
 */
import type { Finding, NodeStatus } from '@starling/contract';
import { beforeEach, expect, it } from 'vitest';
import { completeFinding, type FinderView, finderViewOf, runFinders } from '../finder.js';
import type { ApiServerAnswer } from '../shared/kubernetes/api-server.js';
import { clusterHealthFindings, explainNotReady } from './findings.js';
import { ClusterProber, maxRoundsPerSecond } from './prober.js';
import { type ClusterHealth, clusterHealthKind } from './record.js';
import { clusterCheckRows } from './rows.js';
import { nothingSaved, parseSavedHealth } from './saved-health.js';

type Fault = 'dns' | 'wrong-domain' | 'kube-proxy' | 'api-server' | 'overload' | 'cut-off' | 'not-ready';

interface Machine {
  readonly faults: Set<Fault>;
  prober: ClusterProber;
  dueMs: number;
  record?: ClusterHealth | undefined;
  file?: string;
}

const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
let nowMs: number;
let nodeCount: number;
let urgentRecords: number;
let machines: Map<string, Machine>;
/** The keys of all findings that would have caused a notification. */
let alerted: Set<string>;

beforeEach(async () => {
  nowMs = 1_800_000_000_000;
  nodeCount = names.length;
  urgentRecords = 0;
  alerted = new Set();
  // Spread the machines' probe times over the whole interval.
  machines = new Map(
    names.map((name, i) => [name, { faults: new Set(), prober: startProber(name), dueMs: nowMs + i * 7_000 }]),
  );
  await pass(60);
});

const machineOf = (name: string): Machine => machines.get(name) as Machine;

function startProber(name: string, file?: string): ClusterProber {
  const has = (...faults: Fault[]): boolean => faults.some((fault) => machineOf(name).faults.has(fault));
  const request = async (): Promise<ApiServerAnswer> => {
    if (has('kube-proxy', 'api-server', 'cut-off')) return { ok: false, stage: 'connect', reason: 'no answer' };
    if (has('overload')) return { ok: false, stage: 'answer', reason: 'status 429' };
    return { ok: true, endpoints: [{ host: '192.0.2.1', port: 6443 }] };
  };
  return new ClusterProber({
    probes: {
      queryDns: async () =>
        has('dns', 'kube-proxy', 'cut-off', 'wrong-domain')
          ? { ok: false, isAnswered: has('wrong-domain'), reason: 'no address' }
          : { ok: true },
      connectsTo: async () => !has('api-server', 'cut-off'),
      apiServer: { usesServiceAddress: true, request },
    },
    network: { nodeCount: () => nodeCount, asOf: () => (has('cut-off') ? { cutOffSince: 'now' } : {}) },
    publish: (_kind, value, options) => {
      urgentRecords += Number(options?.isUrgent);
      machineOf(name).record = clusterHealthKind.decode(clusterHealthKind.encode(value as ClusterHealth)) ?? undefined;
    },
    clock: { now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) },
    random: () => 1,
    windowMs: 60_000,
    file: { write: async (text) => void (machineOf(name).file = text) },
    saved: file === undefined ? nothingSaved : parseSavedHealth(file),
  });
}

function currentView(): FinderView {
  return finderViewOf({
    asOf: { node: 'n1', name: 'n1', time: new Date(nowMs).toISOString() },
    nodes: names.map((id) => ({ id, name: id, state: 'alive', labels: {} }) as NodeStatus),
    record: (kind, id) => (kind.name === clusterHealthKind.name ? machineOf(id).record : undefined) as never,
  });
}

function findings(): readonly Finding[] {
  const view = currentView();
  const notReady = names
    .filter((name) => machineOf(name).faults.has('not-ready'))
    .map((subject) =>
      completeFinding({ subject, cause: 'machine-not-ready', severity: 'critical', text: 'NotReady' }, view),
    );
  return explainNotReady([...runFinders([clusterHealthFindings], view), ...notReady], view);
}

const sentences = (): string[] => findings().map(({ sentence }) => sentence);

async function pass(seconds: number): Promise<void> {
  for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += 1_000) {
    for (const machine of machines.values())
      if (nowMs >= machine.dueMs) machine.dueMs = nowMs + (await machine.prober.runRound());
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
])('the fault %s on %j is one alert from its start to its end, within 100 s', async (fault, on, sentence) => {
  const repair = stage(fault, on);
  await pass(100);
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
  await pass(100);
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
  machine.prober = startProber('n3', machine.file);
  expect(findings()).toEqual(before);
  await pass(100);
  expect(findings()).toEqual(before);
});

it('a name that never existed is no fault of DNS, but a name that has vanished is', async () => {
  machineOf('n1').prober = startProber('n1');
  stage('wrong-domain', ['n1', 'n2']);
  await pass(100);
  expect(sentences()).toEqual(['n2: pods cannot resolve names; the other machines can']);
});

it.each([500, 5_000, 20_000])('%d failing nodes together stay within the limit of rounds per second', async (count) => {
  nodeCount = count;
  stage('dns', ['n1']);
  const intervalMs = await machineOf('n1').prober.runRound();
  expect((1_000 * count) / intervalMs).toBeLessThanOrEqual(maxRoundsPerSecond);
  expect(machineOf('n1').record?.windowMs).toBeGreaterThan(1.5 * intervalMs);
});

it.each(['{', '{}', '{"endpoints":[{"host":"example.com","port":1}],"failed":[]}'])(
  'the file %s is rejected',
  (text) => {
    expect(() => parseSavedHealth(text)).toThrow();
  },
);

it('the overview has a row for each part, whose strips grow without a new record', async () => {
  nowMs += 3_600_000;
  stage('dns', ['n2']);
  await pass(100);
  const { record } = machineOf('n2');
  nowMs += 3_600_000;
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
