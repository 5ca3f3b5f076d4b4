import type { NodeSummary } from '@starling/contract';
import { expect, it } from 'vitest';
import { nodeExposition, scrapeTargets } from './scrape-targets.ts';

const node = (id: string, name: string, state: NodeSummary['state'] = 'alive') =>
  ({ id, name, state, version: '', labels: {}, ageSeconds: 90, values: { jobs: 3 } }) as unknown as NodeSummary;

/** `uris`: of the certificates, by node id. Other nodes have the shared certificate. */
const viewOf = (nodes: readonly NodeSummary[], uris: Readonly<Record<string, string>> = {}) => ({
  statuses: () => nodes,
  detail: (id: string) => {
    const uri = uris[id];
    return { certificate: { uri: uri ?? 'shared', binding: uri === undefined ? 'shared' : 'first-come' } as const };
  },
});
const instancesOf = (...view: Parameters<typeof viewOf>) =>
  scrapeTargets(viewOf(...view), 'here:9742').map(({ labels }) => labels['instance']);

it('each node that has not left is a target at the address of this node', () => {
  const nodes = [node('1', 'a'), node('2', 'b', 'failed'), node('3', 'c', 'left')];
  expect(scrapeTargets(viewOf(nodes), 'here:9742')).toEqual(
    ['a', 'b'].map((name) => ({
      targets: ['here:9742'],
      labels: { instance: name, __metrics_path__: '/metrics/node', __param_name: name },
    })),
  );
});

it('machines of one name in two clusters have the cluster in their instance', () => {
  const nodes = ['east', 'west'].map((id) => ({
    ...node(id, 'a'),
    id: `${id}-id`,
    labels: { 'k8s.cluster.name': id },
  }));
  expect(instancesOf(nodes)).toEqual(['east/a', 'west/a']);
});

it('a node and its replacement are one target, and two alive nodes of one name are two', () => {
  const nodes = [node('1', 'a', 'failed'), node('2', 'a'), node('3', 'b'), node('4', 'b')];
  expect(instancesOf(nodes, { 1: 'leaf/a', 2: 'leaf/a' })).toEqual(['a', '3', '4']);
  expect(instancesOf([node('1', 'a', 'failed'), node('2', 'a', 'failed')], { 1: 'leaf/a', 2: 'leaf/a' })).toEqual([
    'a',
  ]);
});

it('a node that takes the name of a failed one does not replace its target', () => {
  const nodes = [node('1', 'a', 'failed'), node('2', 'a')];
  expect(instancesOf(nodes, { 1: 'leaf/a', 2: 'leaf/b' })).toEqual(['1', '2']);
  expect(instancesOf(nodes)).toEqual(['1', '2']);
});

it('a target has the metrics of its node, and fails if the node is not alive', () => {
  const nodes = [node('1', 'a'), node('2', 'b', 'failed')];
  const view = {
    metrics: () => ({ jobs: { name: 'jobs', attributes: {}, unit: '1', type: 'gauge' as const } }),
    findId: (name: string) => nodes.find((each) => each.name === name)?.id ?? null,
    node: (id: string) => nodes.find((each) => each.id === id) ?? null,
  };
  const read = (query: string) => nodeExposition(view, new URLSearchParams(query), {});
  expect(read('name=a')).toContain('jobs{node="a",id="1"} 3');
  expect(() => read('name=b')).toThrow('b is not alive: its state is failed, and its last record 90 s old.');
  expect(() => read('name=c')).toThrow('This node does not know c.');
  expect(() => read('')).toThrow('/metrics/node?name=...');
});

it('a node that shut down is a target again once it is overdue', () => {
  const view = viewOf([node('1', 'a', 'left'), node('2', 'b', 'left')]);
  expect(scrapeTargets(view, 'here:9742', new Set(['2']))).toMatchObject([{ labels: { instance: 'b' } }]);
});

it('a member that has gone stays a target while its last counters are served, and yields its name to a successor', () => {
  const view = {
    ...viewOf([node('1', 'a', 'left'), node('2', 'b')]),
    metrics: () => ({}),
    findId: () => null,
    node: () => null,
  };
  const metrics = [
    { name: 'orders_total', unit: '1', type: 'counter', series: [{ labels: {}, value: 600 }] },
    { name: 'queue_length', unit: '1', type: 'gauge', series: [{ labels: {}, value: 1 }] },
  ];
  const served = {
    isEnding: () => true,
    departed: () => [node('3', 'b'), node('4', 'c')],
    snapshotOf: () => ({ metrics: () => metrics }),
  } as never;
  const instances = scrapeTargets(view, 'here:9742', new Set(), served).map(({ labels }) => labels['instance']);
  expect(instances).toEqual(['b', 'a', '3', 'c']);
  const page = nodeExposition(view, new URLSearchParams('name=c'), { served });
  expect(page.match(/^\w+\{.*/gm)).toEqual(['orders_total{node="c",id="4"} 600']);
});

it.each([
  [3_999, []],
  [4_000, ['on', 'off']],
])('a page with %i series of snapshots switches the compilers: %j', (length, expected) => {
  const view = { ...viewOf([]), metrics: () => ({}), findId: () => null, node: () => null };
  const series = Array.from({ length }, (_, queue) => ({ labels: { queue: `${queue}` }, value: 1 }));
  const metrics = () => [{ name: 'orders_total', unit: '1', type: 'counter', series }];
  const served = { isEnding: () => true, departed: () => [node('4', 'c')], snapshotOf: () => ({ metrics }) } as never;
  const switches: string[] = [];
  const beginLongLoop = () => {
    switches.push('on');
    return () => void switches.push('off');
  };
  nodeExposition(view, new URLSearchParams('name=c'), { served, beginLongLoop });
  expect(switches).toEqual(expected);
});
