import { expect, it } from 'vitest';
import type { NodeSummary } from '@starling/contract';
import { groupByCause, headlineOf, titleOf, traitsOf } from '@starling/monitor/api';
import { findingsOf } from './status-findings.ts';

const now = '2026-12-18T15:00:00.000Z';
const failed = { state: 'failed', missingSince: '2026-12-18T14:22:00Z' } as const;
const waiting = {
  conditions: [
    {
      id: 'io-pressure',
      severity: 'warning',
      since: '2026-12-18T14:25:00Z',
      metric: 'm',
      value: 1,
      threshold: 0.9,
      text: 'x',
    },
  ],
} as const;
const throttled = { conditions: [{ ...waiting.conditions[0], id: 'cpu-throttled' }] };
const ofOwnRule = { ...waiting.conditions[0], id: 'queue-long', since: '?', text: 'The queue holds 250 orders' };

function view(nodes: readonly object[]) {
  const common = { version: '1', labels: {}, state: 'alive', ageSeconds: 1 };
  const all = nodes.map((node, i) => ({ id: String(i), name: `node-${i}`, ...common, ...node }));
  return { asOf: { node: '0', name: 'node-0', time: now }, nodes: all as unknown as NodeSummary[] };
}

const repeat = (count: number, node: object) => Array.from({ length: count }, () => node);
const inZone = (zone: string, version: string) => ({ labels: { zone }, version });

it.each([
  ['No machine is known yet.', []],
  ['The only machine reports.', [{}]],
  ['All 1,200 machines report.', repeat(1_200, {})],
  ['node-1 is missing (since 14:22).', [{}, failed, {}]],
  ['node-1 is missing (since 14:22); 1 other problem.', [{}, failed, waiting]],
  ['node-0 and node-1 wait for their disks (since 14:25).', [waiting, waiting]],
  ['4 machines are missing (since 14:22); 5 other problems.', [...repeat(4, failed), ...repeat(5, waiting)]],
  ['node-0: The queue holds 250 orders.', [{ conditions: [ofOwnRule] }]],
  ['1 of 2 machines reports; node-1 stopped reporting.', [{}, { state: 'suspect' }]],
  ['All 2 machines report. Note: node-1 is throttled by its hypervisor (since 14:25).', [{}, throttled]],
  ['node-0 waits for its disks (since 14:25).', [waiting, throttled]],
])('answers: %s', (sentence, nodes) => {
  const shown = view([...nodes, { state: 'left' }]);
  expect(headlineOf(shown.nodes, findingsOf(shown), (iso) => iso.slice(11, 16))).toBe(sentence);
});

it('omits the time of findings that have nothing to do with each other', () => {
  const shown = view([{}, failed, { ...failed, missingSince: '2026-12-17T14:22:00Z' }]);
  expect(headlineOf(shown.nodes, findingsOf(shown), (iso) => iso)).toBe('node-2 and node-1 are missing.');
});

it('names a cause by its node, or by the number of its nodes', () => {
  const titles = (nodes: readonly object[]) => groupByCause(findingsOf(view(nodes))).map((group) => titleOf(group));
  expect(titles([failed, waiting, waiting])).toEqual(['node-0 is missing', '2 machines wait for their disks']);
});

it('does not call common what most other nodes have too, or what few nodes have', () => {
  const nodes = view([...repeat(3, inZone('b', '1')), ...repeat(9, inZone('a', '1'))]).nodes;
  expect(traitsOf(nodes, new Set(['0', '1', '2']))).toEqual(['zone b']);
  expect(traitsOf(nodes, new Set(['0', '1']))).toEqual([]);
});

it('counts a node that shut down, but not one that is retired', () => {
  const left = (stopReason: string) => ({ state: 'left', stopReason, leftSince: '2026-12-18T14:59:00Z' });
  const { nodes } = view([{}, {}, left('shut-down'), left('retired')]);
  expect(headlineOf(nodes, [], (iso) => iso.slice(11, 16))).toBe('2 of 3 machines report; node-2 shut down at 14:59.');
});

it('names a node that shut down beside the findings of others', () => {
  const network = view([{}, failed, { state: 'left', stopReason: 'shut-down', leftSince: '2026-12-18T14:59:00Z' }]);
  expect(headlineOf(network.nodes, findingsOf(network), (iso) => iso.slice(11, 16))).toMatch(
    /^node-1 is missing \(since 14:22\); node-2 shut down at 14:59\.$/,
  );
});

it.each([
  ['2 of 3 machines report; node-2 stopped reporting at 14:22.', [failed]],
  ['2 of 3 machines report; node-2 stopped reporting.', [{ state: 'suspect' }]],
  [
    '2 of 5 machines report; node-4 shut down; node-2 and node-3 stopped reporting.',
    [failed, failed, { state: 'left', stopReason: 'shut-down' }],
  ],
])('does not count a node as reporting whose absence is planned, and so no finding: %s', (sentence, absent) => {
  expect(headlineOf(view([{}, {}, ...absent]).nodes, [], (iso) => iso.slice(11, 16))).toBe(sentence);
});
