import { inState } from '@starling/monitor/api';
import { findingsOf } from '../../../../services/monitor/src/status-findings.ts';
import { rejectionReasons } from '@starling/gossip/format';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../test/support/findings.ts';
import { attentionOf, ownCheckNotesOf, transientMs, victimRowsOf } from './attention.ts';
import { viewOfSnapshot, viewWithChanges, type NetworkView, type ShownNode } from '../../domain/network-view.ts';
import { changesOf, idOf, nodeOf, snapshotOf } from '../../domain/sample-network.fixture.ts';

const nowMs = Date.parse('2026-11-24T12:00:00Z');

const condition = (id: string, severity: 'warning' | 'critical', text = id) => ({
  id,
  severity,
  since: '2026-11-24T11:00:00Z',
  metric: 'm',
  value: 1,
  threshold: 0.9,
  text,
});

const itemsIn = (view: NetworkView) =>
  attentionOf(view, findingsOf({ asOf: view.asOf, nodes: [...view.nodes.values()].map(({ node }) => node) }));
const itemsOf = (nodes: readonly ShownNode[]) => itemsIn(viewOfSnapshot(snapshotOf(nodes), nowMs));
const many = (count: number, first: number, fields: Partial<ShownNode> = {}) =>
  Array.from({ length: count }, (_, i) => nodeOf(first + i, { values: {}, ...fields }));

it('is empty for a healthy network', () => {
  expect(itemsOf([nodeOf(0), nodeOf(1, { state: 'left', ageSeconds: 500 })])).toEqual([]);
});

it('lists an incident once under its cause, with the severity of its victims', () => {
  const view = viewOfSnapshot(
    snapshotOf([
      nodeOf(0, { conditions: [condition('unit-failed', 'warning'), condition('port-closed', 'critical')] }),
    ]),
    nowMs,
  );
  const findings = findingsOf({ asOf: view.asOf, nodes: [...view.nodes.values()].map(({ node }) => node) }).map(
    (finding) =>
      finding.cause === 'unit-failed'
        ? finding
        : { ...finding, about: 'port/0/80', causeKey: `${idOf(0)}/unit-failed` },
  );
  expect(attentionOf(view, findings)).toMatchObject([
    { title: 'node-0: unit-failed', severity: 'critical', affected: [{ cause: 'port-closed' }] },
  ]);
});

it('names the service first, as the chat does, and gives the evidence below the title', () => {
  const closed = findingOf(idOf(0), 'port-closed:5432', {
    name: 'db-1',
    about: `port/${idOf(0)}/5432`,
    statement: {
      subject: 'postgresql on db-1',
      ...inState('down'),
      detail: 'port 5432 has stopped listening',
      end: '',
    },
  });
  expect(attentionOf(viewOfSnapshot(snapshotOf([nodeOf(0)]), nowMs), [closed])).toMatchObject([
    { title: 'postgresql on db-1 is down', text: 'port 5432 has stopped listening' },
  ]);
});

it('a victim repeats neither its name nor the reason of its cause', () => {
  const checkOf = (name: string, detail: string, figures = '') => ({
    ...findingOf('', `check-down:${name}`, {
      name,
      about: `check//${name}`,
      statement: { subject: name, ...inState('down'), figures, detail, end: '' },
    }),
    node: '',
  });
  const victims = [checkOf('blog', 'connection refused'), checkOf('shop', 'HTTP status 503', 'from 2 of 3 machines')];
  expect(victimRowsOf(victims, checkOf('api', 'connection refused'))).toMatchObject([
    { name: 'blog', text: 'is down', label: 'down' },
    {
      name: 'shop',
      text: 'is down (from 2 of 3 machines): HTTP status 503',
      label: 'down (from 2 of 3 machines): HTTP status 503',
    },
  ]);
  const harm = { statement: checkOf('front', 'HTTP status 503').statement };
  const cause = { ...checkOf('api', 'connection refused'), harm } as Parameters<typeof victimRowsOf>[1];
  expect(victimRowsOf(victims, cause)).toMatchObject([{ label: 'down' }, { label: 'down (from 2 of 3 machines)' }]);
  expect(ownCheckNotesOf([checkOf('api', 'HTTP status 503')], [], cause)).toEqual(['Its check is down']);
});

it('has one item for a shared cause, critical ones first, with its nodes, its start, and what they have in common', () => {
  const full = condition('filesystem-full:/data', 'critical', '/data is 98.0 % full');
  const waiting = condition('io-pressure', 'warning', 'Waits for disks 60 % of the time');
  const items = itemsOf([
    ...many(5, 0, { labels: { zone: 'a' } }),
    ...many(3, 5, { labels: { zone: 'b' }, conditions: [waiting] }),
    nodeOf(8, { conditions: [full], values: {} }),
  ]);
  expect(items).toMatchObject([
    {
      key: `${idOf(8)}/filesystem-full:/data`,
      severity: 'critical',
      title: 'node-8: /data is 98.0 % full',
      text: '',
      traits: [],
      since: '2026-11-24T11:00:00.000Z',
      nodes: [{ id: idOf(8), name: 'node-8' }],
    },
    {
      key: 'io-pressure',
      severity: 'warning',
      title: '3 machines wait for their disks',
      text: 'for example, node-5: Waits for disks 60 % of the time',
      traits: ['zone b'],
      since: '2026-11-24T11:00:00.000Z',
      nodes: [5, 6, 7].map((number) => ({ id: idOf(number), name: `node-${number}` })),
    },
  ]);
});

it('lists the findings of a machine together under its name, the worst machine first', () => {
  const volumes = [1, 2, 3, 4, 5].map((number) =>
    condition(`filesystem-full:/${number}`, 'warning', `/${number} is full`),
  );
  const items = itemsOf([
    nodeOf(0, { conditions: [condition('temperature', 'warning', 'hot'), ...volumes] }),
    nodeOf(1, {
      conditions: [condition('temperature', 'warning', 'hot'), condition('raid-degraded', 'critical', 'md0')],
    }),
  ]);
  expect(items.map(({ title }) => title)).toEqual([
    'node-1: md0',
    'node-1: hot',
    'node-0: hot',
    'node-0: /1 is full',
    'node-0: /2 is full',
    'node-0: /3 is full, and 2 more like it',
  ]);
});

it('lists nodes that differ clearly from the others, unless the others differ from each other too', () => {
  const withCpu = (count: number, first: number, cpu: number) =>
    many(count, first, { values: { 'system.cpu.utilization': cpu } });
  expect(itemsOf([...withCpu(9, 0, 0.1), ...withCpu(1, 9, 0.9)])).toMatchObject([
    { severity: 'info', title: 'node-9 differs from the rest', text: 'CPU busy: 90.0 %, median 10.0 %' },
  ]);
  expect(itemsOf([...withCpu(9, 0, 0.1), ...withCpu(1, 9, 0.3)])).toEqual([]);
  expect(itemsOf([0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9].flatMap((cpu, i) => withCpu(1, i, cpu)))).toEqual([]);
  expect(itemsOf([...withCpu(4, 0, 0.1), ...withCpu(1, 9, 0.9)])).toEqual([]);
});

describe('rejected records', () => {
  const first = viewOfSnapshot(
    snapshotOf([nodeOf(0)], { refused: { 'own-identity': 1, 'credential-missing': 11, superseded: 3 } }),
    nowMs,
  );
  const after = (view: NetworkView, atMs: number, refused: Record<string, number> | null) =>
    viewWithChanges(view, changesOf({ nodes: [nodeOf(0)], refused }), atMs) as NetworkView;
  const rejectionsIn = (view: NetworkView) =>
    itemsIn(view).map(({ severity, title, text }) => `${severity}: ${title} ${text.replace(/:.*/, '')}`);
  const ownIdentity = 'info: 1 record rejected by node-0 since it started';

  it('stay listed if they never happen in a healthy network, otherwise only while they are recent', () => {
    expect(rejectionsIn(first)).toEqual([ownIdentity]);
    const grown = after(first, nowMs + 1_000, {
      'own-identity': 1,
      'credential-missing': 12,
      superseded: 4,
      departed: 1,
    });
    expect(rejectionsIn(grown)).toEqual([
      ownIdentity,
      'info: 12 records rejected by node-0 since it started, last 0.0 s ago',
    ]);
    const last = after(grown, nowMs + 1_000 + transientMs, {
      'own-identity': 1,
      'credential-missing': 12,
      superseded: 9,
    });
    expect(rejectionsIn(last)).toEqual([
      ownIdentity,
      'info: 12 records rejected by node-0 since it started, last 10 min 00 s ago',
    ]);
    expect(rejectionsIn(after(last, nowMs + 2_000 + transientMs, null))).toEqual([ownIdentity]);
  });

  it('are counted across a new snapshot', () => {
    const resumed = viewOfSnapshot(
      snapshotOf([nodeOf(0)], { refused: { 'too-old': 2, 'credential-missing': 11 } }),
      nowMs + 5_000,
      first,
    );
    expect(rejectionsIn(resumed)).toEqual(['info: 2 records rejected by node-0 since it started, last 0.0 s ago']);
  });

  it('each have an explanation', () => {
    const reasons = [
      ...rejectionReasons,
      ...['malformed', 'untrusted-chain', 'expired', 'bad-signature', 'of-a-later-version'].map(
        (name) => `credential-${name}`,
      ),
    ];
    const items = itemsIn(after(first, nowMs, Object.fromEntries(reasons.map((reason) => [reason, 20]))));
    // Superseded, departed and revoked records are normal, and a program over its budget has a finding of its own.
    expect(items.length).toBe(reasons.length - 4);
    for (const { key, text } of items) {
      const [, name = ''] = key.split(':');
      expect(text).toMatch(/: [a-z].{20}/);
      if (name.includes('-')) expect(text).not.toContain(name);
    }
  });
});

it('a row of several victims names them with the noun of the members', () => {
  const victims = [1, 2, 3].map((number) => findingOf(idOf(number), 'overloaded', { name: `starling-${number}` }));
  expect(victimRowsOf(victims, undefined, 'pod')).toMatchObject([{ name: '3 pods' }]);
});
