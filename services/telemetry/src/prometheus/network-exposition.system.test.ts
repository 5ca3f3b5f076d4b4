import { spawnSync } from 'node:child_process';
import type { NodeSummary } from '@starling/contract';
import { describe, expect, it, vi } from 'vitest';
import { type ExpositionOptions, machineExposition, networkExposition } from './network-exposition.ts';
import type { MetricIdentity } from './prometheus-names.ts';

const metrics: Readonly<Record<string, MetricIdentity>> = {
  cpu: { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' },
  memory: { name: 'system.memory.usage', attributes: { 'system.memory.state': 'used' }, unit: 'By', type: 'gauge' },
  read: { name: 'system.disk.io', attributes: { 'disk.io.direction': 'read' }, unit: 'By', type: 'counter' },
  write: { name: 'system.disk.io', attributes: { 'disk.io.direction': 'write' }, unit: 'By', type: 'counter' },
  backup: { name: 'backup_age_seconds', attributes: { name: 'home' }, unit: 's', type: 'gauge' },
  jobs: { name: 'jobs', attributes: {}, unit: '1', type: 'gauge' },
  otherJobs: { name: 'jobs', attributes: {}, unit: '1', type: 'counter' },
  up: { name: 'up', attributes: {}, unit: '1', type: 'gauge' },
  forgedState: { name: 'starling.node.up', attributes: {}, unit: '', type: 'gauge' },
};

function summary(id: string, changes: Partial<NodeSummary> = {}): NodeSummary {
  const state = { state: 'alive', stateSinceSeconds: 1, ageSeconds: 0.5, view: null } as const;
  return {
    id,
    name: id,
    version: '1.2',
    labels: { zone: 'a', 'rack/row': '7', name: 'x' },
    ...state,
    incarnation: 1,
    sequence: 1,
    hops: 1,
    via: null,
    values: {},
    ...changes,
  } as NodeSummary;
}

function viewOf(nodes: readonly NodeSummary[]) {
  return { eachNode: () => nodes, metrics: () => metrics };
}

const linesOf = (text: string) => text.trimEnd().split('\n');
const seriesOf = (lines: readonly string[]) => lines.filter((line) => !line.startsWith('#'));

function expose(nodes: readonly NodeSummary[], options?: ExpositionOptions): string[] {
  return linesOf([...networkExposition(viewOf(nodes), options)].join(''));
}

describe('networkExposition', () => {
  it('gives each series of a named Kubernetes cluster the name once', () => {
    const node = summary('a', { labels: { 'k8s.cluster.name': 'west' }, values: { cpu: 0.5, own: 1 } });
    const own = { name: 'jobs', attributes: { 'k8s.cluster.name': 'x' }, unit: '1', type: 'gauge' } as const;
    const view = { eachNode: () => [node], metrics: () => ({ ...metrics, own }) };
    const series = seriesOf(linesOf([...networkExposition(view)].join('')));
    const labelled = series.filter((line) => line.includes('{'));
    expect(labelled.map((line) => line.match(/k8s_cluster_name="\w+"/g)?.join())).toEqual(
      labelled.map((line) => `k8s_cluster_name="${line.startsWith('jobs') ? 'x' : 'west'}"`),
    );
    expect(labelled.length).toBeGreaterThan(8);
  });

  it.each([
    ['a machine', {}, ''],
    ['a program on a host', { labels: { 'starling.mode': 'library' } }, ''],
    ['a program in a pod', { labels: { 'starling.mode': 'library' }, pod: 'shop/a' }, 'namespace="shop",pod="a",'],
  ])('lets no series of %s choose its namespace or its pod', (_, changes, ofCertificate) => {
    const own = { name: 'jobs', attributes: { namespace: 'bank', pod: 'vault' }, unit: '1', type: 'gauge' } as const;
    const node = summary('a', { ...changes, values: { own: 1, forged: 1 } });
    const view = { eachNode: () => [node], metrics: () => ({ own, forged: { ...own, name: 'system.jobs' } }) };
    const lines = seriesOf(linesOf([...networkExposition(view)].join(''))).filter((line) => line.includes('bank'));
    const claimed = 'exported_namespace="bank",exported_pod="vault"';
    expect(lines.map((line) => /\w*namespace=.*"/.exec(line)?.[0])).toEqual([claimed, ofCertificate + claimed]);
  });

  it('exports one family per metric, with the attributes as labels', () => {
    const values = { cpu: 0.25, read: 7, write: 8, memory: null, backup: 12 };
    const conditions = [
      {
        id: 'filesystem-full:/data',
        severity: 'critical' as const,
        since: '',
        metric: '',
        value: 1,
        threshold: 0.9,
        text: '',
      },
    ];
    const lines = expose([summary('a', { values, conditions }), summary('b', { values: { read: 9 } })]);
    expect(lines.slice(lines.indexOf('# TYPE starling_node_info gauge') + 1)).toEqual([
      'starling_node_info{node="a",id="a",version="1.2",zone="a",rack_row="7",name="x"} 1',
      'starling_node_info{node="b",id="b",version="1.2",zone="a",rack_row="7",name="x"} 1',
      '# HELP starling_node_condition 1 for each active condition of a node; absent once it is resolved',
      '# TYPE starling_node_condition gauge',
      'starling_node_condition{node="a",id="a",condition="filesystem-full:/data",severity="critical"} 1',
      '# HELP system_cpu_utilization_ratio system.cpu.utilization as measured by the nodes',
      '# TYPE system_cpu_utilization_ratio gauge',
      'system_cpu_utilization_ratio{node="a",id="a"} 0.25',
      '# HELP system_disk_io_bytes_total system.disk.io as measured by the nodes, in By',
      '# TYPE system_disk_io_bytes_total counter',
      'system_disk_io_bytes_total{node="a",id="a",disk_io_direction="read"} 7',
      'system_disk_io_bytes_total{node="a",id="a",disk_io_direction="write"} 8',
      'system_disk_io_bytes_total{node="b",id="b",disk_io_direction="read"} 9',
      '# HELP backup_age_seconds backup_age_seconds as measured by the nodes, in s',
      '# TYPE backup_age_seconds gauge',
      'backup_age_seconds{node="a",id="a",name="home"} 12',
      '# HELP starling_findings_omitted Findings that would raise an alert, but that only /metrics/network has room for',
      '# TYPE starling_findings_omitted gauge',
      'starling_findings_omitted 0',
      '# HELP starling_network_series_omitted Series omitted from this scrape because it reached its limit',
      '# TYPE starling_network_series_omitted gauge',
      'starling_network_series_omitted 0',
      expect.stringMatching(/^# HELP starling_incident /),
      '# TYPE starling_incident gauge',
    ]);
  });

  it.each(['suspect', 'failed', 'left'] as const)('exports only up, age and state of a node that is %s', (state) => {
    expect(seriesOf(expose([summary('a', { state, values: { cpu: 1 } })]))).toEqual([
      'starling_node_up{node="a",id="a"} 0',
      'starling_node_age_seconds{node="a",id="a"} 0.5',
      ...['alive', 'suspect', 'failed', 'left'].map(
        (other) => `starling_node_state{node="a",id="a",state="${other}"} ${other === state ? 1 : 0}`,
      ),
      'starling_findings_omitted 0',
      'starling_network_series_omitted 0',
    ]);
  });

  it('renames a metric of a node that has the name of another family', () => {
    const lines = expose([summary('a', { values: { forgedState: 0, jobs: 5, up: 0 } })], {
      reservedNames: new Set(['jobs']),
    });
    expect(lines).toContain('starling_node_up{node="a",id="a"} 1');
    expect(lines).toContain('exported_starling_node_up{node="a",id="a"} 0');
    expect(lines).toContain('exported_jobs{node="a",id="a"} 5');
    expect(lines).toContain('exported_up{node="a",id="a"} 0');
  });

  it("keeps a program's name that only the node's own process uses, and renames the program's other taken names", () => {
    const values = { forgedState: 0, jobs: 5, up: 0 };
    const nodes = [summary('a', { values }), summary('p', { labels: { 'starling.mode': 'library' }, values })];
    const lines = expose(nodes, { reservedNames: new Set(['jobs']) });
    expect(lines).toContain('exported_jobs{node="a",id="a"} 5');
    expect(lines).toContain('jobs{node="p",id="p",service="p",starling_replica="p"} 5');
    expect(lines).toContain('exported_starling_node_up{node="p",id="p"} 0');
    expect(lines).toContain('exported_up{node="p",id="p",service="p",starling_replica="p"} 0');
  });

  it('exports a metric without a type if nodes disagree about it', () => {
    const lines = expose([summary('a', { values: { jobs: 5 } }), summary('b', { values: { otherJobs: 6 } })]);
    expect(lines.filter((line) => /\bjobs\b.* (?:untyped|gauge|counter|\d)$/.test(line))).toEqual([
      '# TYPE jobs untyped',
      'jobs{node="a",id="a"} 5',
      'jobs{node="b",id="b"} 6',
    ]);
  });

  it('exports one series if two metrics of a node get the same name in Prometheus', () => {
    const series = seriesOf(expose([summary('a', { values: { jobs: 5, otherJobs: 6 } })]));
    expect(series.filter((line) => line.startsWith('jobs'))).toEqual(['jobs{node="a",id="a"} 5']);
  });

  it('omits and counts series beyond its limit', () => {
    const nodes = ['a', 'b', 'c'].map((id) => summary(id, { values: { cpu: 1, jobs: 2 } }));
    for (const maxSeries of [0, 4, 20, 23]) {
      const series = seriesOf(expose(nodes, { maxSeries }));
      expect(series).toHaveLength(maxSeries + 2);
      expect(series.at(-1)).toBe(`starling_network_series_omitted ${27 - maxSeries}`);
    }
  });
});

it('machineExposition has the metrics of one machine, as in networkExposition', () => {
  const node = summary('a', { values: { cpu: 0.25, read: 7 } });
  const lines = linesOf(machineExposition(viewOf([]), node));
  expect(expose([node])).toEqual(expect.arrayContaining(lines));
  expect(seriesOf(lines).map((line) => line.split('{')[0])).toEqual([
    'starling_node_info',
    'system_cpu_utilization_ratio',
    'system_disk_io_bytes_total',
    'starling_findings_omitted 0',
    'starling_network_series_omitted 0',
  ]);
});

it('machineExposition translates only the metrics of its node', () => {
  const read = vi.fn(() => metrics);
  machineExposition({ ...viewOf([]), metrics: read }, summary('a'));
  expect(read.mock.calls).toEqual([[['a']]]);
});

const hasPromtool = spawnSync('promtool', ['--version']).status === 0;

it.skipIf(!hasPromtool)(
  `promtool accepts the exposition${hasPromtool ? '' : ' (skipped: no promtool on the PATH)'}`,
  () => {
    const values = Object.fromEntries(Object.keys(metrics).map((id) => [id, 1.5]));
    const nodes = [summary('a', { name: 'x"} 1\nevil{y="\\', values }), summary('b', { values })];
    const input = expose(nodes).join('\n');
    const { stdout, stderr, status } = spawnSync('promtool', ['check', 'metrics'], {
      input: `${input}\n`,
      encoding: 'utf8',
    });
    expect({ stdout, stderr, status }).toEqual({ stdout: '', stderr: '', status: 0 });
  },
);
