import { expect, it } from 'vitest';
import type { NodeSummary } from '@starling/contract';
import { describeGroup, groupByCause } from '@starling/monitor/api';
import { findingsOf } from './status-findings.ts';

const now = '2026-12-18T15:00:00.000Z';
const condition = (id: string, text: string) =>
  ({ id, severity: 'warning', since: '2026-12-18T14:20:00Z', metric: 'm', value: 1, threshold: 0.9, text }) as const;

function view(nodes: readonly Partial<NodeSummary>[], cutOffSince?: string) {
  const asOf = { node: '0', name: 'node-0', time: now, ...(cutOffSince !== undefined && { cutOffSince }) };
  const all = nodes.map((node, i) => ({
    id: String(i),
    name: `node-${i}`,
    state: 'alive',
    ageSeconds: 1,
    labels: {},
    ...node,
  }));
  return { asOf, nodes: all as NodeSummary[] };
}

const describe = (answer: ReturnType<typeof view>) =>
  groupByCause(findingsOf(answer)).map((group) => describeGroup(group, now));

it('names each cause once, with all its nodes, critical ones first', () => {
  const full = condition('filesystem-full:/data', '/data is 97.1 % full');
  const nodes = [
    { conditions: [full, condition('cpu-busy', 'busy')] },
    { conditions: [full] },
    { conditions: [condition('filesystem-full:/', '/ is 92.0 % full')] },
    { state: 'failed' as const, missingSince: '2026-12-18T14:24:00Z', conditions: [full] },
    { state: 'suspect' as const, ageSeconds: 8 },
  ];
  expect(describe(view(nodes))).toEqual([
    'node-3 is missing, since 14:24 UTC',
    'node-0: /data is 97.1 % full, since 14:20 UTC; also node-1 and node-2',
    'node-0: busy, since 14:20 UTC',
    'node-4 is silent: no update for 8.0 s',
  ]);
});

it('names a wrong clock and a shared key', () => {
  expect(describe(view([{ clockOffsetSeconds: 90 }, { isKeyShared: true }]))).toEqual([
    'Starling on node-1 shares its key with another process; stop one of the two processes',
    'the clock of node-0 is wrong (90 s ahead of the others)',
  ]);
});

it('names both sides of a partition, since nodes that are missing together may run', () => {
  const missing = (time: string) => ({ state: 'failed' as const, missingSince: `2026-12-18T${time}Z` });
  expect(describe(view([{}, {}, {}, missing('14:20:08'), missing('14:20:07'), missing('14:20:07')]))).toEqual([
    'node-4 is missing, since 14:20 UTC; it may only be cut off from node-0 and 2 more; also node-5 and node-3',
  ]);
  expect(describe(view([{}, missing('14:20:00'), missing('14:24:00')]))).toEqual([
    'node-1 is missing, since 14:20 UTC; also node-2',
  ]);
});

it.each([
  [
    'node-0 is cut off from all 4 other machines',
    [{}, {}, {}, { state: 'suspect' as const }, { state: 'left' as const }],
  ],
  ['node-1 is unreachable from node-0', [{}]],
  ['node-2 is unreachable from node-0', [{ state: 'failed' as const }, {}]],
  ['node-0 is cut off: no other machine can be reached', []],
])('says whom a node has lost: %s', (text, others) => {
  expect(describe(view([{}, ...others], '2026-12-17T14:22:05Z'))).toContain(`${text}, since 2026-12-17 14:22 UTC`);
});

it('corrects the start of a condition for the clock offset of its node, and never dates it in the future', () => {
  const last = '+275760-09-13T00:00:00.000Z';
  const sinceOf = (clockOffsetSeconds: number, since: string) =>
    findingsOf(view([{}, { clockOffsetSeconds, conditions: [{ ...condition('cpu-busy', 'busy'), since }] }])).find(
      ({ isCondition }) => isCondition,
    )?.since;
  expect(sinceOf(3_600, '2026-12-18T14:20:00Z')).toBe('2026-12-18T13:20:00.000Z');
  expect(sinceOf(-10, last)).toBe('2026-12-18T15:00:00.000Z');
});

it('tells nodes of one name apart', () => {
  const twins = [
    { id: 'a'.repeat(64), name: 'web' },
    { id: 'b'.repeat(64), name: 'web', state: 'failed' as const },
  ];
  expect(findingsOf(view(twins)).map(({ name }) => name)).toEqual(['bbbbbbbb · web']);
});

it('a machine has its plain name if the other machine of that name has left for good', () => {
  const nodes = [
    { id: 'a'.repeat(64), name: 'db' },
    { id: 'b'.repeat(64), name: 'web', state: 'failed' as const },
    { id: 'c'.repeat(64), name: 'web', state: 'left' as const, stopReason: 'retired' as const },
  ];
  expect(findingsOf(view(nodes)).map(({ name }) => name)).toEqual(['web']);
});

it('reports a node that shut down after five minutes, and never one that is retired', () => {
  const left = (stopReason: string, ageSeconds: number) =>
    ({ state: 'left', stopReason, ageSeconds, leftSince: '2026-12-18T14:55:00Z' }) as const;
  expect(describe(view([{}, left('shut-down', 299), left('shut-down', 300), left('retired', 400)]))).toEqual([
    'node-2 shut down at 14:55 UTC; it has not returned',
  ]);
});

it('names the reason why a node is missing, under one key', () => {
  const failed = (stopReason: string) => ({ state: 'failed', stopReason, missingSince: now }) as const;
  expect(findingsOf(view([{}, failed('stopped-answering'), failed('certificate-expired')]))).toMatchObject([
    { key: '1/missing', cause: 'missing', text: 'missing because it stopped answering' },
    {
      key: '2/missing',
      cause: 'certificate-expired',
      text: 'its certificate has expired, so the other nodes no longer hear it',
    },
  ]);
});
