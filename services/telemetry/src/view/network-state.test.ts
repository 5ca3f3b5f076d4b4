import { type CredentialFacts, type Descriptor, type EngineEvent, type NodeId, kinds, limits } from '@starling/gossip';
import { beforeEach, describe, expect, it } from 'vitest';
import type { MergedRecords } from '../../../../test/support/fake-core.ts';
import { createView, other, self, third, type ViewFixture } from '../../../../test/support/network-view.ts';
import type { ChangeListener } from './network-reader.ts';
import { clockLimits } from './clock-offsets.ts';
import { timelineLimits } from './event-timeline.ts';

const descriptor: Descriptor = {
  name: 'plover',
  version: '1.2.3',
  labels: { zone: 'north' },
  metrics: [
    { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge', exponent: -4 },
    { name: 'system.memory.usage', attributes: {}, unit: 'By', type: 'gauge', exponent: 3 },
  ],
  slowMetrics: [],
};

const facts: CredentialFacts = {
  nodeId: other,
  cluster: 'starling',
  leafFingerprint: new Uint8Array(32).fill(1),
  leafTbsFingerprint: new Uint8Array(32).fill(1),
  uri: `spiffe://starling/node/${other}`,
  binding: 'named',
  notBeforeMs: Date.UTC(2026, 0, 1),
  notAfterMs: Date.UTC(2027, 0, 1),
  rootFingerprint: new Uint8Array(32).fill(2),
};

/** Simulates the arrival of a gossip message. By default, the node `other` wrote it and the node `third` relayed it. */
const merged = (records: Omit<MergedRecords, 'origin' | 'via'> & { readonly origin?: NodeId }) => {
  const origin = records.origin ?? other;
  return core.merge({ ...records, origin, via: origin === self ? null : third }, now.monotonicMs);
};

let { now, core, view, apply }: ViewFixture = createView();
/** The reasons for absences, by pod uid. */
let absences: Record<string, { reason: 'evicted' | 'scaled-down'; sinceMs: number }> = {};

beforeEach(() => {
  absences = {};
  ({ now, core, view, apply } = createView({
    absenceOf: (podUid) => absences[podUid] ?? null,
    peerStatistics: (connection) =>
      connection === 7
        ? { roundTripMs: 12, lossRatio: 0.015, bytesSent: 10, bytesReceived: 20, tcpReason: 'no-quic' }
        : null,
  }));
});

it('names a wrong clock, in the timeline and at the node (PROTOCOL 5.12)', () => {
  // This test's gossip messages carry a timestamp of 1 ms after 1970, so a local time of 90 s makes the other clock
  // seem slow.
  now.wallMs = 90_000;
  let sequence = 0;
  const compareClocks = (time: { timeMs?: number }) => {
    for (let i = 0; i < clockLimits.comparisons; i++) {
      const records = { sequence: ++sequence, descriptor, ...time };
      apply(merged({ origin: self, ...records }), merged(records));
      apply({ type: 'views-compared', agreeing: 2, total: 2, views: 1 });
    }
  };
  compareClocks({});
  expect(view.node(other)?.clockOffsetSeconds).toBe(-90);
  expect(view.self().clockOffsetSeconds).toBe(90);
  now.monotonicMs += clockLimits.reportIntervalMs;
  compareClocks({ timeMs: now.wallMs });
  expect(view.node(other)).not.toHaveProperty('clockOffsetSeconds');
});

it.each([-1, 0, 1])('shows the past of a node at the right time if its clock is %i days ahead', async (days) => {
  const clockMs = now.wallMs + days * 86_400_000;
  const series = [{ metric: 'system.cpu.utilization', hour: [0.25, 0.5, 0.75], day: [], dayMaxima: [] }];
  apply(
    merged({ sequence: 1, descriptor }),
    merged({ sequence: 2, timeMs: clockMs, ageMs: 0, recap: { endMs: clockMs - 10_000, lag: 3, series } }),
  );
  now.monotonicMs += 60_000;
  now.wallMs += 60_000;
  const range = { fromMs: now.wallMs - 190_000, stepMs: 30_000, steps: 7 };
  expect(await view.history(range, { node: other })).toMatchObject([
    { means: [null, 0.25, 0.5, 0.75, null, null, null] },
  ]);
});

it('finds the past of the first predecessor that has a history', () => {
  const recap = {
    ...{ endMs: 5_000, lag: 1 },
    series: [{ metric: 'system.cpu.utilization', hour: [0.25], day: [], dayMaxima: [] }],
  };
  const predecessors: NodeId[] = [];
  const { view, core, apply, now } = createView({ predecessors: () => predecessors });
  const bundle = { via: other, sequence: 1, descriptor, timeMs: 8_000, ageMs: 2_000 };
  apply(core.merge({ ...bundle, origin: other, recap }, now.monotonicMs));
  apply(core.merge({ ...bundle, origin: third }, now.monotonicMs));
  expect(view.predecessor()).toBeNull();
  predecessors.push(third, other);
  expect(view.predecessor()).toMatchObject({ nodeId: other, recap: { endMs: now.wallMs - 5_000 } });
});

describe('a node', () => {
  it('has its values in their units, its name, its route, and its age by the monotonic clock', () => {
    apply(
      merged({ sequence: 1, descriptor }),
      merged({ sequence: 2, sample: { descriptorSequence: 1, multiples: [2_500, undefined] } }),
    );
    now.monotonicMs += 2_000;
    now.wallMs -= 3_600_000;
    expect(view.node(other)).toEqual({
      id: other,
      name: 'plover',
      version: '1.2.3',
      labels: { zone: 'north' },
      state: 'alive',
      stateSinceSeconds: 2,
      ageSeconds: 2.04,
      incarnation: 1,
      sequence: 2,
      hops: 2,
      via: third,
      values: { 'system.cpu.utilization': 0.25, 'system.memory.usage': null },
      sampleTime: '1970-01-01T00:00:00.001Z',
      slowSampleTime: null,
      view: 'abababababababab',
    });
  });

  it('gets its values from the descriptor that the sample refers to, even if a newer one has arrived', () => {
    const renamed = { ...descriptor, metrics: [descriptor.metrics[1] as Descriptor['metrics'][number]] };
    apply(
      merged({ sequence: 1, descriptor }),
      merged({ sequence: 3, descriptor: renamed }),
      merged({ sequence: 2, sample: { descriptorSequence: 1, multiples: [1, 2] } }),
    );
    expect(view.node(other)?.values).toEqual({ 'system.cpu.utilization': 0.0001, 'system.memory.usage': 2_000 });
    apply(merged({ sequence: 4, sample: { descriptorSequence: 3, multiples: [5] } }));
    expect(view.node(other)?.values).toEqual({ 'system.memory.usage': 5_000 });
  });

  it('has no values until the descriptor of its sample arrives', () => {
    apply(merged({ sequence: 2, sample: { descriptorSequence: 1, multiples: [1, 2] } }));
    expect(view.node(other)).toMatchObject({ name: 'bbbbbbbb', values: {} });
    apply(merged({ sequence: 1, descriptor }));
    expect(view.node(other)).toMatchObject({ name: 'plover', sequence: 2, values: { 'system.memory.usage': 2_000 } });
  });

  it('does not decode samples of a new incarnation with the old descriptor', () => {
    apply(
      merged({ sequence: 1, descriptor }),
      merged({ incarnation: 2, sequence: 5, sample: { descriptorSequence: 1, multiples: [1, 2] } }),
    );
    expect(view.node(other)).toMatchObject({ name: 'plover', incarnation: 2, sequence: 5, values: {} });
    expect(view.proof(other)?.bundles).toHaveLength(1);
  });

  it('has details: version, labels, metrics, certificate and roots', () => {
    const root = new Uint8Array(32).fill(9);
    apply(
      { type: 'credential-admitted', origin: other, credential: new Uint8Array([1, 2, 3]), facts },
      merged({ sequence: 1, descriptor, roots: [root] }),
    );
    expect(view.detail(other)).toMatchObject({
      version: '1.2.3',
      labels: { zone: 'north' },
      certificate: {
        fingerprint: '01'.repeat(32),
        uri: facts.uri,
        binding: 'named',
        notBefore: '2026-01-01T00:00:00.000Z',
        notAfter: '2027-01-01T00:00:00.000Z',
        rootFingerprint: '02'.repeat(32),
      },
      equivocated: false,
      roots: ['09'.repeat(32)],
    });
    expect(view.proof(other)?.credential).toBe('AQID');
  });

  it('has its current bundles as proof, newest first', () => {
    const first = merged({ sequence: 1, descriptor });
    const second = merged({ sequence: 2, sample: { descriptorSequence: 1, multiples: [1, 2] } });
    const last = merged({ sequence: 3, sample: { descriptorSequence: 1, multiples: [3, 4] } });
    apply(first, second, last);
    expect(view.proof(other)?.bundles.map(({ sequence, kinds: carried }) => [sequence, carried])).toEqual([
      [3, [kinds.sample]],
      [1, [kinds.descriptor]],
    ]);
    expect(view.proof(other)?.bundles[1]?.bytes).toBe(Buffer.from(first.bundle.bytes).toString('base64'));
  });

  it('has the proof of its equivocation', () => {
    apply(merged({ sequence: 1, descriptor }), {
      type: 'equivocation-proven',
      origin: other,
      first: new Uint8Array([1]),
      second: new Uint8Array([2]),
    });
    expect(view.detail(other)?.equivocated).toBe(true);
    expect(view.proof(other)?.equivocation).toEqual({ first: 'AQ==', second: 'Ag==' });
  });

  it('is unknown before its first record and after it is forgotten', () => {
    expect([view.node(other), view.detail(other), view.proof(other)]).toEqual([null, null, null]);
    apply(merged({ sequence: 1, descriptor }), { type: 'member-forgotten', origin: other });
    expect(view.nodes()).toEqual([]);
    expect(view.timeline().at(-1)).toMatchObject({
      type: 'forgotten',
      name: 'plover',
      text: 'plover was removed from the list of nodes.',
    });
  });

  it('is ignored above the limit of origins', () => {
    for (let i = 0; i <= limits.maxOrigins; i++)
      apply({
        type: 'member-changed',
        origin: i.toString(16).padStart(64, '0'),
        state: 'alive',
        previous: null,
        incarnation: 1,
      });
    expect(view.nodes()).toHaveLength(limits.maxOrigins);
    expect(view.timeline()).toHaveLength(timelineLimits.maxEvents);
  });
});

it('forgets connections before it forgets other events', () => {
  apply({ type: 'member-changed', origin: other, state: 'failed', previous: 'suspect', incarnation: 1 });
  for (let connection = 0; connection <= timelineLimits.maxEvents; connection++)
    apply({ type: 'peer-up', connection, peer: third, direction: 'dialled', address: '' });
  expect(view.timeline()).toHaveLength(timelineLimits.maxEvents);
  expect(view.timeline()[0]?.type).toBe('failed');
});

it('reports a new certificate, but not a new credential for the same certificate', () => {
  const credential = (leaf: number): EngineEvent => ({
    type: 'credential-admitted',
    origin: other,
    credential: new Uint8Array(1),
    facts: { ...facts, leafFingerprint: new Uint8Array(32).fill(leaf) },
  });
  apply(credential(1), credential(1));
  expect(view.timeline()).toEqual([]);
  apply(credential(2));
  expect(view.timeline().map(({ text }) => text)).toEqual([
    'bbbbbbbb has a new certificate, valid until 2027-01-01T00:00:00.000Z.',
  ]);
});

describe('this node', () => {
  it('is available before its first record', () => {
    expect(view.self()).toMatchObject({ id: self, name: 'here', hops: 0, via: null, values: {} });
    apply(merged({ origin: self, sequence: 1, descriptor, hops: 0, ageMs: 0 }));
    expect(view.self()).toMatchObject({ id: self, name: 'plover', hops: 0, via: null, sequence: 1 });
    expect(view.asOf()).toEqual({ node: self, name: 'plover', time: '2026-06-01T00:00:00.000Z' });
  });
});

describe('states', () => {
  it('are counted, timed and described in the timeline', () => {
    apply(
      merged({ sequence: 1, descriptor }),
      { type: 'member-changed', origin: other, state: 'alive', previous: null, incarnation: 1 },
      { type: 'member-changed', origin: other, state: 'suspect', previous: 'alive', incarnation: 1 },
    );
    now.monotonicMs += 5_000;
    expect(view.node(other)).toMatchObject({ state: 'suspect', stateSinceSeconds: 5 });
    expect(view.counts()).toEqual({ alive: 0, suspect: 1, failed: 0, left: 0 });
    apply(
      { type: 'member-changed', origin: other, state: 'alive', previous: 'suspect', incarnation: 1 },
      { type: 'member-changed', origin: other, state: 'left', previous: 'alive', incarnation: 1 },
      { type: 'member-changed', origin: other, state: 'alive', previous: 'left', incarnation: 2 },
    );
    expect(view.timeline().map((event) => event.type)).toEqual(['joined', 'suspect', 'recovered', 'left', 'joined']);
    expect(view.timeline()[1]?.text).toBe('plover is silent: its records stopped arriving.');
  });
});

describe('rejections', () => {
  const rejected: EngineEvent = {
    type: 'bundle-rejected',
    origin: other,
    via: third,
    verdict: 'reject',
    reason: 'signature-invalid',
  };

  it('are counted by reason, and throttled in the timeline', () => {
    for (let i = 0; i < 50; i++) apply(rejected);
    apply({ ...rejected, verdict: 'ignore', reason: 'superseded' });
    expect(view.refused()).toEqual({ 'signature-invalid': 50, superseded: 1 });
    expect(view.timeline()).toHaveLength(1);
    now.monotonicMs += timelineLimits.rejectionIntervalMs;
    apply(rejected);
    expect(view.timeline().map((event) => event.text)).toEqual([
      'Rejected a record of bbbbbbbb received from cccccccc: signature-invalid.',
      'Rejected a record of bbbbbbbb received from cccccccc: signature-invalid (49 similar events suppressed).',
    ]);
  });

  it('of a reused certificate are throttled together', () => {
    for (let i = 0; i < 50; i++)
      apply({ type: 'leaf-reused', fingerprint: new Uint8Array(32), first: other, second: `${i % 10}`.repeat(64) });
    expect(view.timeline()).toMatchObject([
      { type: 'certificate', text: '00000000 presents the certificate of bbbbbbbb and is rejected.' },
    ]);
  });
});

describe('peers', () => {
  it('are listed with the statistics of their connection while it is open', () => {
    apply(
      { type: 'peer-up', connection: 7, peer: other, direction: 'dialled', address: '127.0.0.1:1' },
      { type: 'peer-up', connection: 8, peer: third, direction: 'accepted', address: '127.0.0.1:2' },
    );
    now.monotonicMs += 3_000;
    apply(
      { type: 'peer-push-changed', connection: 7, peer: other, push: 'eager' },
      { type: 'peer-down', connection: 8, peer: third, reason: 'bye \u202e\n' },
    );
    expect(view.peers()).toEqual([
      {
        id: other,
        name: null,
        direction: 'dialled',
        push: 'eager',
        roundTripSeconds: 0.012,
        lossRatio: 0.015,
        tcpReason: 'no-quic',
        connectedSeconds: 3,
        bytesSent: 10,
        bytesReceived: 20,
      },
    ]);
    expect(view.timeline().at(-1)?.text).toBe('Disconnected from cccccccc: bye ??.');
  });

  it('have no statistics if the transport has none', () => {
    apply({ type: 'peer-up', connection: 9, peer: other, direction: 'accepted', address: '127.0.0.1:1' });
    expect(view.peers()[0]).toMatchObject({ roundTripSeconds: null, lossRatio: null, push: 'lazy' });
  });
});

describe('a listener', () => {
  it('is informed of changes until it ends its subscription', () => {
    const calls: unknown[] = [];
    const listener: ChangeListener = {
      onNodeChanged: (id, change) => calls.push([change, id]),
      onNodeForgotten: (id) => calls.push(['forgotten', id]),
      onPeersChanged: () => calls.push(['peers']),
      onTimelineEvent: (event) => calls.push(['event', event.type]),
      onStatisticsChanged: (change) => calls.push(['statistics', change.refused]),
    };
    const end = view.subscribe(listener);
    apply(
      merged({ sequence: 1, descriptor }),
      merged({ sequence: 2, sample: { descriptorSequence: 1, multiples: [] } }),
      { type: 'views-compared', agreeing: 1, total: 2, views: 2 },
      { type: 'peer-up', connection: 7, peer: other, direction: 'dialled', address: '127.0.0.1:1' },
      { type: 'member-forgotten', origin: other },
    );
    end();
    apply(merged({ sequence: 3, descriptor }));
    expect(calls).toEqual([
      ['description', other],
      ['record', other],
      ['statistics', false],
      ['peers'],
      ['event', 'peer-up'],
      ['event', 'forgotten'],
      ['forgotten', other],
    ]);
    expect(view.agreement()).toEqual({ agreeing: 1, total: 2, views: 2 });
  });
});

describe('a node whose pod is absent', () => {
  const member = (
    origin: NodeId,
    state: 'alive' | 'suspect' | 'failed' | 'left',
    previous: 'alive' | 'suspect' | null,
  ) => ({ type: 'member-changed', origin, state, previous, incarnation: 1 }) as const;
  const inPod = (uid: string) => ({ ...descriptor, labels: { 'k8s.pod.uid': uid } });
  const evicted = { reason: 'evicted', sinceMs: Date.UTC(2026, 5, 1) } as const;
  const absence = { reason: 'evicted', since: '2026-06-01T00:00:00.000Z' };

  it('has the reason while it is absent, but not while it is alive', () => {
    absences = { one: evicted };
    apply(merged({ sequence: 1, descriptor: inPod('one') }), member(other, 'alive', null));
    expect(view.node(other)).not.toHaveProperty('absence');
    apply(member(other, 'suspect', 'alive'));
    expect([view.node(other)?.absence, view.detail(other)?.absence, view.nodes()[0]?.absence]).toEqual([
      absence,
      absence,
      absence,
    ]);
    expect(view.timeline().at(-1)).toMatchObject({
      type: 'suspect',
      text: 'plover is silent: its records stopped arriving. Reason from Kubernetes: evicted.',
    });
  });

  it('has the reason of its own pod, not of another one with the same name', () => {
    absences = { one: evicted };
    apply(
      merged({ sequence: 1, descriptor: inPod('one') }),
      merged({ origin: third, sequence: 1, descriptor: inPod('two') }),
      member(other, 'left', 'alive'),
      member(third, 'left', 'alive'),
    );
    expect(view.node(other)?.absence).toEqual(absence);
    expect(view.node(third)).not.toHaveProperty('absence');
  });

  it('is updated when the reason becomes known later', () => {
    const changed: NodeId[] = [];
    apply(
      merged({ sequence: 1, descriptor: inPod('one') }),
      merged({ origin: third, sequence: 1, descriptor: inPod('two') }),
      member(other, 'failed', 'suspect'),
    );
    const quiet = {
      onNodeForgotten: () => undefined,
      onPeersChanged: () => undefined,
      onTimelineEvent: () => undefined,
      onRecordArrived: () => undefined,
      onStatisticsChanged: () => undefined,
    };
    view.subscribe({ ...quiet, onNodeChanged: (id) => changed.push(id) });
    absences = { one: { ...evicted, reason: 'scaled-down' }, two: evicted };
    expect(view.onAbsence('one')).toEqual([{ node: other, reason: 'scaled-down' }]);
    expect(view.timeline().at(-1)).toMatchObject({
      type: 'absence',
      node: other,
      text: 'plover is absent. Reason from Kubernetes: scaled down.',
    });
    // The node in this pod is alive, so Kubernetes' reason for an absence is ignored.
    expect(view.onAbsence('two')).toEqual([]);
    absences = {};
    expect(view.onAbsence('one')).toEqual([]);
    expect(changed).toEqual([other, other]);
  });
});

describe('a failed node', () => {
  const failed = (origin: NodeId) =>
    ({ type: 'member-changed', origin, state: 'failed', previous: 'suspect', incarnation: 1 }) as const;

  it('is missing since its last record, by the clock of this node', () => {
    apply(merged({ sequence: 1, descriptor, ageMs: 90_000 }), failed(other));
    now.monotonicMs += 3_600_000;
    now.wallMs += 3_600_000;
    expect(view.node(other)?.missingSince).toBe('2026-05-31T23:58:30.000Z');
    expect(view.self()).not.toHaveProperty('missingSince');
    expect(view.timeline().at(-1)?.text).toBe('plover has been missing since 2026-05-31 23:58 UTC.');
  });

  it('need not be missed if its pod was removed on purpose', () => {
    absences = { one: { reason: 'scaled-down', sinceMs: 0 }, two: { reason: 'evicted', sinceMs: 0 } };
    for (const [origin, uid] of [
      [other, 'one'],
      [third, 'two'],
    ] as const)
      apply(
        merged({ origin, sequence: 1, descriptor: { ...descriptor, labels: { 'k8s.pod.uid': uid } } }),
        failed(origin),
      );
    expect(view.removedWithPods()).toEqual([other]);
  });
});
