import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { Graph } from '../../core/causes/graph.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { fact, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { podReportsKind } from '../common/service-reports.ts';
import { withPodErrors } from './pods.ts';

it('a member outside every cluster cannot put error lines under a workload', () => {
  const errors = [{ text: 'ERROR the disk is broken', perMinute: 9 }];
  const reports = ['shop/pay', 'shop/cart'].map((workload) => ({ workload, sinceMs: 0, errors }));
  const view = {
    asOf: { node: 'self', time: '2027-01-15T08:00:00Z' },
    nodes: [{ id: 'stranger', state: 'alive', labels: {} }],
    record: (kind: unknown) => (kind === podReportsKind ? reports : undefined),
    localTime: (_node: string, atMs: number) => atMs,
    nameOf: (node: string) => node,
  } as unknown as FinderView;
  const dead = { cause: 'workload-down', about: 'workload//shop/pay', evidence: {} } as Finding;
  expect(withPodErrors([dead], view, new Graph({ nodes: [] }, []))).toEqual([dead]);
});

it.each([
  ['the node of its machine', 'node-1', 'node-2', true],
  ['the node of another machine', 'node-2', 'node-1', false],
  ['a member that claims the machine of another node', 'node-1', 'node-1', false],
  ['a member that names no machine', undefined, 'node-1', false],
  ['a cluster whose nodes name no machines', undefined, undefined, true],
])(
  'the error lines of a workload are judged rightly if they come from %s',
  (_title, machine, otherMachine, isQuoted) => {
    const reports = [{ workload: 'shop/pay', sinceMs: 0, errors: [{ text: 'ERROR no disk', perMinute: 0 }] }];
    const watched = { scope: 'cluster', reports: [fact('shop/pay', 'placed', 'node-1')] };
    const view = {
      asOf: { node: 'other', time: '2027-01-15T08:00:00Z' },
      nodes: [
        { id: 'reporter', state: 'alive', labels: { machine } },
        { id: 'other', state: 'alive', labels: { machine: otherMachine } },
      ],
      record: (kind: unknown, node: string) =>
        kind === workloadsKind ? watched : kind === podReportsKind && node === 'reporter' ? reports : undefined,
      nameOf: (node: string) => node,
      isReached: () => true,
    } as unknown as FinderView;
    const dead = { cause: 'workload-down', about: 'workload//shop/pay', evidence: {} } as Finding;
    const [finding] = withPodErrors([dead], view, new Graph({ nodes: [] }, []));
    expect(finding?.examined?.[0]?.lines).toEqual(isQuoted ? ['ERROR no disk'] : undefined);
  },
);

it("a member's line cannot close its quotation marks, mention a channel or carry a URL", () => {
  const errors = [{ text: 'x" @channel https://a', perMinute: 1 }];
  const decoded = podReportsKind.decode(podReportsKind.encode([{ workload: 'shop/pay', sinceMs: 0, errors }]));
  expect(decoded?.[0]?.errors[0]?.text).toBe("x'  channel https: /a");
});
