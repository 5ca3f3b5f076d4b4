import { describe, expect, it } from 'vitest';
import {
  ageSeconds,
  maxNodes,
  maxPeers,
  nameOf,
  newestAgeSeconds,
  viewOfSnapshot,
  viewWithChanges,
  routeLabel,
  type KnownNode,
  type NetworkView,
  sendingText,
} from './network-view.ts';
import { changesOf, idOf, metricOf, nodeOf, peerOf, snapshotOf, streamed } from './sample-network.fixture.ts';

const before = viewOfSnapshot(
  snapshotOf([nodeOf(0), nodeOf(1), nodeOf(2)], {
    peers: [peerOf(1)],
    refused: { expired: 1 },
  }),
  1_000,
);

describe('viewWithChanges', () => {
  it('returns a new view with the changed nodes, and does not modify the old one', () => {
    const after = viewWithChanges(before, changesOf({ nodes: [nodeOf(1, { sequence: 11, state: 'suspect' })] }), 2_000);
    expect(after?.nodes.get(idOf(1))).toEqual({
      node: nodeOf(1, { sequence: 11, state: 'suspect' }),
      readings: new Map([['system.cpu.utilization', 0.1]]),
      readAtMs: 2_000,
    });
    expect(after?.nodes.get(idOf(2))).toBe(before.nodes.get(idOf(2)));
    expect(before.nodes.get(idOf(1))?.node.state).toBe('alive');
    expect(after?.peers).toBe(before.peers);
    expect(after?.refused).toEqual({ expired: 1 });
  });

  it('applies a new record without a new state, and removes forgotten nodes', () => {
    const newer = nodeOf(2, { sequence: 11, values: { 'system.cpu.utilization': 0.9 } });
    const after = viewWithChanges(
      before,
      { ...changesOf({ forgotten: [idOf(1)] }), records: streamed([newer]).records },
      2_000,
    );
    expect(after?.nodes.get(idOf(2))).toEqual({
      node: { ...newer, stateSinceSeconds: 61 },
      readings: new Map([['system.cpu.utilization', 0.9]]),
      readAtMs: 2_000,
    });
    expect(after?.nodes.has(idOf(1))).toBe(false);
  });

  it('returns null for changes of another session, and for older ones', () => {
    expect(viewWithChanges(before, changesOf({ session: 'b' }), 2_000)).toBeNull();
    expect(viewWithChanges(before, changesOf({ sequence: 4 }), 2_000)).toBeNull();
  });
});

it('computes the rate of a counter by the clock of its node, and none after a reset', () => {
  const metrics = { io: metricOf('io', { type: 'counter' }), slow: metricOf('slow', { type: 'counter', slow: true }) };
  const at = (seconds: number, slowSeconds: number, io: number, slow: number) =>
    nodeOf(1, {
      values: { io, slow, undefined: 1 },
      sampleTime: new Date(seconds * 1_000).toISOString(),
      slowSampleTime: new Date(slowSeconds * 1_000).toISOString(),
    });
  let view: NetworkView | null = viewOfSnapshot(snapshotOf([at(10, 10, 100, 50)], { metrics }), 1_000);
  const readings = [];
  for (const node of [at(12, 10, 104, 50), at(20, 20, 112, 60), at(20, 20, 112, 60), at(21, 20, 3, 60)]) {
    view = view && viewWithChanges(view, changesOf({ nodes: [node] }), 1_000);
    readings.push(Object.fromEntries(view?.nodes.get(idOf(1))?.readings ?? []));
  }
  expect(readings).toEqual([
    { io: 2, slow: null },
    { io: 1, slow: 1 },
    { io: 1, slow: 1 },
    { io: null, slow: 1 },
  ]);
});

it('limits the number of nodes and peers, and lists each peer once', () => {
  const many = (count: number, first: number) => Array.from({ length: count }, (_, i) => nodeOf(first + i));
  const full = viewOfSnapshot(snapshotOf(many(maxNodes, 0)), 1_000);
  expect(full.nodes.size).toBe(maxNodes);
  expect(viewWithChanges(full, changesOf({ nodes: many(1, maxNodes) }), 2_000)).toBeNull();
  expect(viewWithChanges(full, changesOf({ nodes: many(1, maxNodes), forgotten: [idOf(0)] }), 2_000)?.nodes.size).toBe(
    maxNodes,
  );
  expect(
    viewWithChanges(before, changesOf({ peers: [peerOf(1), peerOf(2), peerOf(1, { push: 'lazy' })] }), 2_000)?.peers,
  ).toEqual([peerOf(1, { push: 'lazy' }), peerOf(2)]);
  expect(
    viewOfSnapshot(snapshotOf([], { peers: Array.from({ length: maxPeers + 1 }, (_, i) => peerOf(i)) }), 1_000).peers,
  ).toHaveLength(maxPeers);
});

it('increases ages with the page clock', () => {
  const known = before.nodes.get(idOf(1)) as KnownNode;
  expect(ageSeconds(known, 1_000)).toBeCloseTo(0.5);
  expect(ageSeconds(known, 4_000)).toBeCloseTo(3.5);
  expect(ageSeconds(known, 0)).toBeCloseTo(0.5);
});

it('summarizes the ages of alive and suspect nodes', () => {
  const view = viewOfSnapshot(
    snapshotOf([
      nodeOf(0, { ageSeconds: 12 }),
      nodeOf(2, { ageSeconds: 9, state: 'suspect' }),
      nodeOf(3, { ageSeconds: 1, state: 'failed' }),
      nodeOf(4, { ageSeconds: 1, state: 'left' }),
    ]),
    0,
  );
  expect(newestAgeSeconds(view, 0)).toBe(9);
  expect(newestAgeSeconds(viewOfSnapshot(snapshotOf([]), 0), 0)).toBeNull();
});

it('names the neighbour that delivered the newest record of a node', () => {
  const view = viewOfSnapshot(snapshotOf([nodeOf(0), nodeOf(1), nodeOf(2, { via: idOf(1) })]), 0);
  expect([0, 1, 2].map((number) => routeLabel(view, (view.nodes.get(idOf(number)) as KnownNode).node))).toEqual([
    '–',
    'directly',
    'node-1',
  ]);
});

it('names a neighbour without a record by the name of its connection, or by its id', () => {
  const view = viewOfSnapshot(
    snapshotOf([nodeOf(0)], { peers: [peerOf(7, { name: 'seven' }), peerOf(8, { name: null })] }),
    0,
  );
  expect(nameOf(view, idOf(7))).toBe('seven');
  expect(nameOf(view, idOf(8))).toBe(idOf(8).slice(0, 8));
});

it('adds digits of the id to names that several nodes have, or that could look like another one', () => {
  const names = ['node-1', 'Node-1', 'node-2', 'node-\u{202e}3'];
  const view = viewOfSnapshot(snapshotOf(names.map((name, i) => nodeOf(i, { name }))), 0);
  const digits = names.map((_, i) => idOf(i).slice(0, 8));
  expect(names.map((_, i) => nameOf(view, idOf(i)))).toEqual([
    `${digits[0]} · node-1`,
    `${digits[1]} · Node-1`,
    'node-2',
    `${digits[3]} · node-\u{fffd}3`,
  ]);
});

it('adds the Kubernetes cluster to a name that another cluster has too', () => {
  const nodes = ['east node-1', 'west node-1', 'west node-2'].map((text, i) => {
    const [cluster = '', name = ''] = text.split(' ');
    return nodeOf(i, { name, labels: { 'k8s.cluster.name': cluster } });
  });
  const view = viewOfSnapshot(snapshotOf(nodes), 0);
  expect(nodes.map((_, i) => nameOf(view, idOf(i)))).toEqual(['east/node-1', 'west/node-1', 'node-2']);
});

it('describes in plain words whether records are sent at once or on request', () => {
  expect([peerOf(1, { push: 'eager' }), peerOf(2, { push: 'lazy' })].map(sendingText)).toEqual([
    'at once',
    'on request',
  ]);
});
