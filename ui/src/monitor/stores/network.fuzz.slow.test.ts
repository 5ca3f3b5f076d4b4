/**
 * Feeds arbitrary messages to the network store. It must never throw, must keep its limits, and must show the network again
 * after the next valid snapshot.
 */
import type { MetricInfo } from '@starling/contract';
import type { Random } from '@starling/gossip';
import {
  type MonitorChangesMessage,
  monitorSchemas,
  type MonitorSnapshotMessage,
  type MonitorStreamMessage,
} from '@starling/monitor/api';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { pick as pickFrom } from '../../../../services/gossip/src/state/random.ts';
import { fuzzRandom, mutate, runCount } from '../../../../test/protocol/fuzz/mutation.ts';
import { contractError } from '../../../../test/support/contract-check.ts';
import { createMessageReader } from '../../api/stream-message.ts';
import { monitorData } from '../data.ts';
import { valueRangeOf, positionIn, colourAt } from '../../domain/colour-scale.ts';
import { formatDateTime, formatMetric, formatTimeOfDay } from '../../domain/format.ts';
import { layoutGraph } from '../../domain/graph-layout.ts';
import { reseat } from '../../domain/graph-seats.ts';
import { meshOf } from '../../domain/mesh.ts';
import { shownMetric } from '../../domain/metric-choice.ts';
import { maxNodes, maxPeers, newestAgeSeconds, type NetworkView, type ShownNode } from '../../domain/network-view.ts';
import { rowsOf } from '../../domain/node-rows.ts';
import { absenceReason, absenceDescriptions } from '../../domain/node-state.ts';
import { changesOf, idOf, metricOf, nodeOf, peerOf, snapshotOf } from '../../domain/sample-network.fixture.ts';
import { maxEvents } from '../../domain/timeline.ts';
import { MonitorRig } from './monitor-rig.fixture.ts';
import type { MonitorNetwork } from './network.ts';

const time = '2026-11-24T12:00:00.000Z';
const nodeCount = 6;
const readMessage = createMessageReader(monitorData.streamSchemas);
let rig: MonitorRig;
let network: MonitorNetwork;
const receive = (data: unknown) => rig.receive(data);

beforeEach(async () => {
  rig = new MonitorRig();
  network = rig.network;
  await vi.advanceTimersByTimeAsync(0);
});

afterEach(() => {
  rig.leave();
  expect(rig.warnings).toEqual([]);
});

const pick = <T>(random: Random, items: readonly T[]) => pickFrom(random, items) as T;
const below = (random: Random, max: number) => Math.floor(random() * max);

const metrics = {
  'system.cpu.utilization': metricOf('system.cpu.utilization'),
  'system.network.io': metricOf('system.network.io', { unit: 'By', type: 'counter' }),
};

function validNodes(random: Random): ShownNode[] {
  return Array.from({ length: nodeCount }, (_, i) =>
    nodeOf(i, {
      labels: { zone: 'a' },
      state: i === 5 ? pick(random, ['suspect', 'failed', 'left']) : 'alive',
      sequence: below(random, 1_000),
      via: i < 3 ? null : idOf(1 + below(random, 2)),
      hops: i === 0 ? 0 : 1 + below(random, 4),
      values: { 'system.cpu.utilization': random(), 'system.network.io': below(random, 1e9) },
      ...(i === 5 ? { absence: { reason: 'evicted' as const, since: time } } : {}),
    }),
  );
}

const validSnapshot = (
  random: Random,
  fields: Partial<MonitorSnapshotMessage> = {},
  nodes = validNodes(random),
): MonitorSnapshotMessage =>
  snapshotOf(nodes, {
    metrics,
    peers: [peerOf(1), peerOf(2, { roundTripSeconds: null, lossRatio: 0.5, push: 'lazy' })],
    events: [{ type: 'joined', node: idOf(2), name: 'node-2', time, text: 'node-2 joined' }],
    refused: { expired: 2 },
    ...fields,
  });

const validChanges = (random: Random, fields: Parameters<typeof changesOf>[0] = {}): MonitorChangesMessage =>
  changesOf({
    sequence: 6 + below(random, 100),
    nodes: validNodes(random).filter(() => random() < 0.5),
    peers: random() < 0.5 ? null : [peerOf(1)],
    events: [{ type: 'suspect', node: idOf(5), name: 'node-5', time, text: 'node-5 is late' }],
    ...fields,
  });

function validMessage(random: Random): MonitorStreamMessage {
  const kind = random();
  if (kind < 0.3) return validSnapshot(random);
  if (kind < 0.8) return validChanges(random);
  if (kind < 0.9)
    return {
      type: 'upstream',
      upstream: { state: pick(random, ['up', 'unreachable', 'connecting']), since: time, detail: null },
    };
  return { type: 'targets', targets: [{ name: 'node-1' }, { name: 'node-2' }] };
}

const strange: readonly unknown[] = [
  null,
  '',
  'x',
  '__proto__',
  'constructor',
  '\u0000',
  '9'.repeat(400),
  -1,
  0.5,
  1e308,
  -1e308,
  5e-324,
  2 ** 53,
  Number.MAX_SAFE_INTEGER,
  [],
  {},
  [[]],
  true,
  idOf(1),
  idOf(77),
  time,
  '+275760-09-13T00:00:00.000Z',
  '-000001-01-01T00:00:00Z',
  { ['constructor']: 1 },
];

/** Replaces, removes, repeats or moves values anywhere in the message. */
function distort(random: Random, message: MonitorStreamMessage): unknown {
  const copy = structuredClone(message) as unknown;
  for (let i = below(random, 3); i >= 0; i--) {
    const places = placesOf(copy);
    if (places.length === 0) break;
    const [parent, key] = pick(random, places);
    const fields = parent as Record<string, unknown>;
    const [other, otherKey] = pick(random, places);
    const value =
      random() < 0.7 ? pick(random, strange) : structuredClone((other as Record<string, unknown>)[otherKey]);
    const kind = random();
    if (kind < 0.6) fields[key] = value;
    else if (kind < 0.75 && !Array.isArray(parent)) delete fields[key];
    else if (Array.isArray(parent)) parent.push(...parent.slice(0, 20));
    else
      Object.defineProperty(fields, random() < 0.5 ? '__proto__' : `later-${i}`, {
        value,
        enumerable: true,
        configurable: true,
        writable: true,
      });
  }
  return copy;
}

function placesOf(value: unknown, found: [object, string][] = []): [object, string][] {
  if (typeof value !== 'object' || value === null) return found;
  for (const key of Object.keys(value)) {
    found.push([value, key]);
    placesOf((value as Record<string, unknown>)[key], found);
  }
  return found;
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const bytes = (message: unknown) => new TextEncoder().encode(JSON.stringify(message));

/** Data of a socket: valid, distorted or damaged text, and sometimes no text at all. */
function anyData(random: Random): unknown {
  const kind = random();
  if (kind < 0.2) return JSON.stringify(validMessage(random));
  if (kind < 0.7) return JSON.stringify(distort(random, validMessage(random)));
  if (kind < 0.85) return text(mutate(random, bytes(validMessage(random)), [bytes(validMessage(random))]));
  if (kind < 0.9)
    return JSON.stringify(validChanges(random, { sequence: 7 })).replace(
      ':7',
      pick(random, [':1e999', ':-1e999', ':007', ':7.0', ':"7"', ':7e300', ':NaN']),
    );
  return pick(random, [
    '',
    'null',
    '[]',
    '1',
    '"snapshot"',
    '{"type":"snapshot"}',
    '{"type":"__proto__"}',
    '{"type":"constructor"}',
    '{"type":["changes"]}',
    '['.repeat(50_000),
    '{"a":'.repeat(50_000),
    new ArrayBuffer(8),
    undefined,
    null,
    7,
    {},
  ]);
}

/** Calls what the components call to draw a view, and checks the limits of the results. */
function computeDisplay(view: NetworkView, nowMs: number): void {
  expect(network.attention.value.every(({ title }) => title !== '')).toBe(true);
  newestAgeSeconds(view, nowMs);
  const metric = network.metric.value;
  const facts = { problems: network.findingsByNode.value };
  for (const column of ['state', 'name', 'cpu', 'disk'] as const)
    expect(rowsOf(view, facts, '-x a', { column, direction: 'descending' }).length).toBeLessThanOrEqual(
      view.nodes.size,
    );
  const scale = valueRangeOf(
    [...view.nodes.values()].flatMap(({ readings }) => readings.get(metric?.id ?? '') ?? []),
    false,
  );
  for (const [id, { node, readings }] of view.nodes) {
    expect(id).toMatch(/^[0-9a-f]{64}$/);
    colourAt(positionIn(scale, readings.get(metric?.id ?? '') ?? 0), 'dark');
    if (node.absence !== undefined)
      expect(
        [absenceReason(node), absenceDescriptions[node.absence.reason]].every((words) => typeof words === 'string'),
      ).toBe(true);
    for (const [metricId, value] of readings) {
      const { name, unit, title } = shownMetric(metricId, view.metrics.get(metricId) as MetricInfo);
      expect(formatMetric(value, unit, name).number).toBeTypeOf('string');
      expect(title).toBeTypeOf('string');
    }
    if (node.missingSince !== undefined) formatDateTime(node.missingSince);
  }
  const { places } = meshOf({ view, reports: [], gossiped: null, sides: [] });
  const room = { width: 600, height: 400, maxHeight: 400, folded: new Set<string>(), opened: null };
  const { spots } = layoutGraph(places, reseat(new Map(), places), room);
  for (const { x, y } of spots.values()) expect([Number.isFinite(x), Number.isFinite(y)]).toEqual([true, true]);
}

function expectWithinBounds(): void {
  const view = network.newest.value;
  const nowMs = network.nowMs.value;
  expect(network.timeline.value.events.length).toBeLessThanOrEqual(maxEvents);
  for (const { text, fromMs, untilMs } of network.entries.value)
    expect(`${text} ${formatTimeOfDay(fromMs)} ${formatTimeOfDay(untilMs ?? nowMs)}`).not.toMatch(/NaN|undefined/);
  expect(network.status.value.detail ?? '').not.toMatch(/NaN|undefined/);
  expect(network.targets.value.length).toBeLessThanOrEqual(monitorSchemas.gatewayStatus.properties.targets.maxItems);
  if (view === null) return;
  expect(view.nodes.size).toBeLessThanOrEqual(maxNodes);
  expect(view.peers.length).toBeLessThanOrEqual(maxPeers);
  computeDisplay(view, nowMs);
  const past = network.past.at(nowMs - 10_000);
  if (past !== null) computeDisplay(past, nowMs);
}

/** A valid snapshot and its changes are shown, whatever came before. */
function expectRecovery(random: Random, session: string): void {
  const nodes = validNodes(random);
  const snapshot = validSnapshot(random, { session, sequence: 5, peers: [peerOf(1)] }, nodes);
  receive(JSON.stringify(snapshot));
  expect([...(network.newest.value?.nodes.values() ?? [])].map(({ node }) => node)).toEqual(nodes);
  const node = nodeOf(3, { sequence: 5_000 });
  receive(JSON.stringify(changesOf({ session, sequence: 6, nodes: [node] })));
  expect(network.newest.value).toMatchObject({ session, sequence: 6, peers: [peerOf(1)] });
  expect(network.newest.value?.nodes.get(node.id)?.node).toEqual(node);
  receive(JSON.stringify({ type: 'upstream', upstream: { state: 'up', since: time, detail: null } }));
  vi.advanceTimersByTime(500);
  expect(network.status.value).toMatchObject({ state: 'live', detail: null });
}

it('survives arbitrary data', () => {
  const random = fuzzRandom(41);
  const verdicts = { message: 0, unknown: 0, malformed: 0 };
  let viewChanges = 0;
  for (let i = 1; i <= runCount(4_000); i++) {
    const data = anyData(random);
    const { verdict } = readMessage(data);
    verdicts[verdict] += 1;
    const before = network.newest.value;
    try {
      receive(data);
      if (verdict !== 'message') expect(rig.isOpen).toBe(verdict === 'unknown');
      if (random() < 0.3) vi.advanceTimersByTime(below(random, 3_000));
      if (verdict !== 'message') expect(network.newest.value).toBe(before);
      else if (network.newest.value !== before) viewChanges += 1;
      if (verdict === 'message') expectWithinBounds();
      if (i % 50 === 0) expectRecovery(random, `session ${i}`);
    } catch (error) {
      throw new Error(`message ${i}: ${typeof data === 'string' ? data.slice(0, 5_000) : String(data)}`, {
        cause: error,
      });
    }
  }
  // The test is meaningful only if all kinds of messages occurred.
  expect(verdicts.message).toBeGreaterThan(100);
  expect(verdicts.malformed).toBeGreaterThan(100);
  expect(verdicts.unknown).toBeGreaterThan(0);
  expect(viewChanges).toBeGreaterThan(50);
});

it('keeps its limits when a node keeps inventing names', () => {
  const random = fuzzRandom(42);
  receive(JSON.stringify(validSnapshot(random)));
  for (let i = 1; i <= runCount(800); i++) {
    const invented = Array.from({ length: 20 }, (_, j) =>
      nodeOf(j, {
        sequence: i,
        values: Object.fromEntries(Array.from({ length: 30 }, (_unused, k) => [`m${i}.${k}`, k])),
      }),
    );
    receive(
      JSON.stringify(
        validChanges(random, {
          sequence: 5 + i,
          metrics: Object.fromEntries(Object.keys(invented[0]?.values ?? {}).map((id) => [id, metricOf(id)])),
          nodes: invented,
          peers: Array.from({ length: 300 }, (_, j) => peerOf(i * 300 + j)),
          events: Array.from({ length: 50 }, () => ({
            type: 'refused' as const,
            node: null,
            name: null,
            time,
            text: '',
          })),
        }),
      ),
    );
    vi.advanceTimersByTime(1_000);
    if (i % 20 === 0) expectWithinBounds();
  }
  expect(network.newest.value?.sequence).toBe(5 + runCount(800));
  expect(network.timeline.value.events).toHaveLength(maxEvents);
  expectRecovery(random, 'afterwards');
});

/** Removes the rules that `compileValidator` ignores on purpose. */
function lenient(schema: unknown): unknown {
  if (typeof schema !== 'object' || schema === null) return schema;
  if (Array.isArray(schema)) return schema.map(lenient);
  return Object.fromEntries(
    Object.entries(schema).flatMap(([key, value]) =>
      key === 'format' || (key === 'additionalProperties' && value === false) ? [] : [[key, lenient(value)]],
    ),
  );
}

it('accepts only messages that a second validator of the same schemas accepts', () => {
  const random = fuzzRandom(43);
  const lenientSchemas: Readonly<Record<string, unknown>> = {
    snapshot: lenient(monitorSchemas.snapshotMessage),
    changes: lenient(monitorSchemas.changesMessage),
    upstream: lenient(monitorSchemas.upstreamMessage),
    targets: lenient(monitorSchemas.targetsMessage),
  };
  let taken = 0;
  for (let i = 0; i < runCount(200); i++) {
    const message = validMessage(random);
    expect(readMessage(JSON.stringify(message)).verdict, JSON.stringify(message)).toBe('message');
    expect(contractError(lenientSchemas[message.type] as object, message)).toBeNull();
    const reading = readMessage(JSON.stringify(distort(random, message)));
    if (reading.verdict !== 'message') continue;
    taken += 1;
    expect(
      contractError(lenientSchemas[reading.message.type] as object, reading.message),
      JSON.stringify(reading.message),
    ).toBeNull();
  }
  expect(taken).toBeGreaterThan(5);
});
