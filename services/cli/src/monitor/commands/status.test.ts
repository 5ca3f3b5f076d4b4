import type { NodeSummary, Peer } from '@starling/contract';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { happened, inState } from '@starling/monitor/api';
import { completeFinding, type FindingDraft } from '../../../../monitor/src/core/findings/finder.ts';
import { findingsOf } from '../../../../monitor/src/status-findings.ts';
import { Graph } from '../../../../monitor/src/core/causes/graph.ts';
import { groupFindings } from '../../../../monitor/src/core/causes/grouping.ts';
import { kindOf } from '../../../../monitor/src/core/findings/finding-kinds.ts';
import { quietIf } from '../../../../monitor/src/core/findings/quiet.ts';
import { expect, it } from 'vitest';
import { formatTcpPeers } from '../../commands/status.ts';
import { formatStatusOfOne } from '../status-of-one.ts';
import { formatStatus } from './status.ts';

const id = 'ab'.repeat(32);
const node = (name: string): NodeSummary => ({
  id,
  name,
  version: '0.1.0',
  labels: {},
  state: 'alive',
  stateSinceSeconds: 1,
  ageSeconds: 0.25,
  incarnation: 1,
  sequence: 1,
  hops: 1,
  via: null,
  values: { 'system.cpu.utilization': 0.5 },
  sampleTime: null,
  slowSampleTime: null,
  view: null,
});
const answer = (...names: string[]): MonitorNodesResponse => ({
  asOf: { node: id, name: names[0] as string, time: '2026-11-30T00:00:00Z' },
  counts: { alive: names.length, suspect: 0, failed: 0, left: 0 },
  agreement: { agreeing: 1, total: 2, views: 1 },
  metrics: {},
  nodes: names.map(node),
});

it('answers in one sentence, then names what needs attention, then lists the nodes by name', () => {
  const condition = {
    id: 'filesystem-full:/data',
    severity: 'critical' as const,
    since: '2026-11-29T23:50:00Z',
    metric: '',
    value: 0.98,
    threshold: 0.97,
    text: '/data is 98.0 % full',
  };
  const full = { ...node('node-10'), conditions: [condition] };
  const nodes = [
    full,
    { ...full, name: 'node-3' },
    { ...node('node-2'), state: 'failed' as const, ageSeconds: 600, missingSince: '2026-11-29T23:50:00Z' },
  ].map((one, i) => ({ ...one, id: `${i}`.repeat(64) }));
  const seen = { ...answer('node-10'), nodes };
  expect(formatStatus(seen, findingsOf(seen), 2)).toBe(
    [
      'node-2 is missing (since 2026-11-29 23:50 UTC); 2 other problems.',
      '',
      '  critical  node-2 is missing, since 2026-11-29 23:50 UTC',
      '            Try first: ping -c 3 node-2',
      '  critical  node-3: /data is 98.0 % full, since 2026-11-29 23:50 UTC; also node-10',
      '',
      'NAME    STATE      AGE          CPU     MEMORY  DISK  ID',
      'node-2  missing    10 min 00 s  50.0 %  -       -     2222222222222222',
      'node-3  reporting  0.3 s        50.0 %  -       -     1111111111111111',
      '... and 1 more (--all shows them)',
      '',
      'Answered by the machine node-10 at 2026-11-30T00:00:00Z; 1 of 2 views agree',
      '',
    ].join('\n'),
  );
});

it('lists an incident once with its cause first, and a finding without a notification as a note with its reason', () => {
  const check = (name: string): FindingDraft => ({
    subject: { type: 'network', nodes: [], name },
    id: name,
    about: `check//${name}`,
    cause: 'check-down',
    severity: 'critical',
    text: 'down',
  });
  const drafts: FindingDraft[] = [
    {
      subject: id,
      cause: 'cpu-throttled',
      severity: 'warning',
      text: '',
      statement: { subject: 'db-1', ...inState('throttled'), end: '' },
      ...quietIf({ 'often-harmless': true }),
    },
    check('shop'),
    check('checkout'),
    {
      subject: id,
      cause: 'unit-failed',
      severity: 'warning',
      text: '',
      statement: { subject: 'redis on db-1', ...happened('has failed'), end: '' },
    },
  ];
  const graph = new Graph({ nodes: [] }, [
    { needsOf: ({ node }) => (node === '' ? [{ subject: `unit/${id}/` }] : []) },
  ]);
  const { findings } = groupFindings(
    drafts.map((draft) => completeFinding(draft, { nameOf: () => 'db-1' })),
    graph,
    { kindOf },
  );
  expect(formatStatus(answer('db-1'), findings, 0).split('\n').slice(0, 6)).toEqual([
    'redis on db-1 has failed, which affects checkout and 1 more.',
    '',
    '  critical  redis on db-1 has failed',
    '            Affected: checkout, shop',
    '  note      db-1 is throttled',
    '            No message (often harmless): Healthy machines often have this finding too.',
  ]);
});

it('replaces control characters in names', () => {
  const names = ['node-7  reporting  0.1 s  1\nnode-8', 'x\u001b[1A\u001b[2K', '\u009b2J', '\u202e1-edon'];
  const text = formatStatus(answer(...names), [], 10);
  expect(text.split('\n')).toHaveLength(1 + 1 + 1 + 4 + 3);
  expect(text).not.toMatch(/[\u001b\u009b\u202e]/);
});

it('formatTcpPeers names each connection over TCP, and why', () => {
  const peer: Peer = {
    id,
    name: 'node-2',
    direction: 'dialled',
    push: 'eager',
    roundTripSeconds: null,
    lossRatio: null,
    connectedSeconds: 1,
    bytesSent: 0,
    bytesReceived: 0,
  };
  const peers = [peer, { ...peer, name: 'node-3', tcpReason: 'udp-unanswered' as const }];
  expect(formatTcpPeers({ asOf: answer('node-1').asOf, peers })).toBe(
    'node-1 is connected to node-3 over TCP: UDP gets no answer.\n',
  );
});

it('names each full disk of one machine, up to five', () => {
  const disks = (count: number) => {
    const conditions = Array.from({ length: count }, (_, i) => ({
      ...{ id: `filesystem-full:/d${i}`, severity: 'critical' as const },
      ...{ since: '2026-11-29T23:50:00Z', text: `/d${i} is full` },
    }));
    const seen = { ...answer('node-1'), nodes: [{ ...node('node-1'), conditions }] };
    return formatStatus(seen, findingsOf(seen), 2);
  };
  expect(disks(2).match(/\/d\d is full/g)).toEqual(['/d0 is full', '/d1 is full']);
  expect(disks(8)).toMatch(/\/d4 is full.*\n +Try first.*\n +\.\.\. and 3 more like these/);
});

it.each([
  ['shut-down', 'shut down'],
  ['retired', 'retired'],
])('names the state of a node that is %s as the page does', (stopReason, word) => {
  const nodes = [{ ...node('node-1'), state: 'left' as const, stopReason }];
  expect(formatStatus({ ...answer('node-1'), nodes }, [], 1)).toContain(`node-1  ${word}  `);
});

it('the status of one machine gives the reason and the remedy of a note', () => {
  const draft = { subject: id, cause: 'check-down', severity: 'critical', text: 'the site is down' } as const;
  const note = completeFinding({ ...draft, ...quietIf({ 'entrances-only-shown': true }) }, { nameOf: () => 'db-1' });
  const graph = { subjects: [], neededBy: [], indirectlyNeededBy: [], needs: [], isTruncated: false };
  const status = { ...graph, name: 'db-1', findings: [note], services: [], caveats: [] };
  const { asOf } = answer('db-1');
  expect(formatStatusOfOne(status, 'alive', asOf.time, false)).toMatch(
    /note .*\n +No message \(entrances only shown\): .*\n +Set "STARLING_ENTRANCES=notify"/,
  );
});

it('the row of a replica has the CPU usage and the memory of its process', () => {
  const values = { 'starling.process.cpu.utilization': 0.012, 'process.memory.usage': 2 ** 27 };
  const nodes = [{ ...node('pod-0'), labels: { 'starling.replica': 'true' }, values }];
  expect(formatStatus({ ...answer('pod-0'), nodes }, [], 1)).toMatch(/^pod-0 +reporting +0\.3 s +1\.2 % +128 MiB /m);
});
