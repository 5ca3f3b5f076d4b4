import { type MetricInfo, paths } from '@starling/contract';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { encodeDescriptor, encodeSample, kinds } from '../../../services/gossip/src/format/index.ts';
import {
  type CheckFixture,
  cluster,
  createCheckInput,
  makeAuthority,
  nowMs,
} from '../../../services/verification/src/authority.fixture.ts';
import type { ShownNode } from '../domain/network-view.ts';
import { changesOf, snapshotOf } from '../domain/sample-network.fixture.ts';
import { NetworkRig } from './network-rig.fixture.ts';
import { usePage } from './page.ts';
import { type Proof, useProof } from './proof.ts';

const cpu = 'system.cpu.utilization';
let fixture: CheckFixture;
let rig: NetworkRig;
let proof: Proof;
let frame: number;
/** The node as an honest gateway describes it. */
let node: ShownNode;

beforeEach(async () => {
  fixture = await createCheckInput(await makeAuthority('CN=root'));
  const { nodeId, trust, record } = fixture;
  node = fixture.status;
  frame = 5;
  rig = new NetworkRig('', undefined, () => (proof = useProof(nodeId)));
  vi.setSystemTime(nowMs);
  rig.answers.set(paths.trust, trust);
  rig.answers.set(paths.record(nodeId), record);
  answerWithDetails(node);
  const metrics = Object.fromEntries(fixture.metrics);
  rig.receive(JSON.stringify(snapshotOf([node], { sequence: frame, cluster, metrics })));
  await eventually(() => expect(proof.verdict.value).toBe('verified'));
  rig.asked.length = 0;
});

afterEach(() => {
  rig.leave();
  expect(rig.warnings).toEqual([]);
});

/** Signature checks take real time, during which the virtual time advances a little. */
const eventually = (holds: () => void) => vi.waitFor(holds, { interval: 1, timeout: 30_000 });
const requests = (path = paths.record(fixture.nodeId)): number => rig.asked.filter((one) => one === path).length;
const definition = (): MetricInfo | undefined => fixture.metrics.get(cpu);

function answerWithDetails(shown: ShownNode): void {
  const more = { view: null, certificate: null, equivocated: false, roots: [] };
  rig.answers.set(paths.node(fixture.nodeId), {
    metrics: Object.fromEntries(fixture.metrics),
    node: { ...shown, ...more },
  });
}

/** The node signs a sample, a second after the previous one. The routes have it, but the stream not yet. */
async function publish(percent: number): Promise<ShownNode> {
  const timeMs = Date.parse(node.sampleTime ?? '') + 1_000;
  const payload = encodeSample({
    descriptorSequence: 1,
    viewDigest: new Uint8Array(8),
    multiples: [100 * percent, undefined],
  });
  const bundle = await fixture.signBundle(node.sequence + 1, timeMs, [{ kind: kinds.sample, payload }]);
  rig.answers.set(paths.record(fixture.nodeId), {
    ...fixture.record,
    bundles: [bundle, ...fixture.record.bundles.slice(1)],
  });
  const values = { ...node.values, [cpu]: percent / 100 };
  node = { ...node, sequence: bundle.sequence, sampleTime: new Date(timeMs).toISOString(), values };
  answerWithDetails(node);
  return node;
}

function send(shown: ShownNode): void {
  rig.receive(
    JSON.stringify(changesOf({ sequence: ++frame, nodes: [shown], metrics: Object.fromEntries(fixture.metrics) })),
  );
}

/** Sends a node in the stream, and waits for the check that follows. */
async function stream(shown: ShownNode): Promise<void> {
  const { value: before } = proof.checkedMs;
  await vi.advanceTimersByTimeAsync(1_000);
  send(shown);
  await eventually(() => expect(proof.checkedMs.value).not.toBe(before));
}

it('an honest member stays verified although each record is ahead of the stream, and its details are rarely requested', async () => {
  for (let percent = 1; percent <= 10; percent += 2) {
    const streamed = await publish(percent);
    await publish(percent + 1);
    await stream(streamed);
    expect([proof.verdict.value, proof.readingOf(definition())]).toEqual(['verified', (percent + 1) / 100]);
  }
  expect([requests(), requests(paths.trust)]).toEqual([5, 0]);
  expect(requests(paths.node(fixture.nodeId))).toBeLessThan(3);
});

it('an altered value is marked and replaced by the signed value, and stays marked until the user verifies again', async () => {
  await stream({ ...(await publish(16)), values: { ...node.values, [cpu]: 0.77 } });
  expect([proof.verdict.value, proof.readingOf(definition())]).toEqual(['refused', 0.16]);
  await stream(await publish(17));
  expect(proof.alterationOf(definition())).toMatchObject({ sent: 0.77, signed: 0.16 });
  proof.checkAgain();
  await eventually(() => expect(proof.verdict.value).toBe('verified'));
});

it('a value with a forged time cannot be compared, and the signed value is drawn in its place', async () => {
  await publish(16);
  const forged = {
    ...node,
    sampleTime: new Date(nowMs + 1_001).toISOString(),
    values: { ...node.values, [cpu]: 0.77 },
  };
  answerWithDetails(forged);
  await stream(forged);
  await proof.details.refresh();
  expect([proof.readingOf(definition()), proof.details.detail.value?.node.values[cpu]]).toEqual([0.16, 0.16]);
});

it('a value with another unit counts as altered', async () => {
  fixture = { ...fixture, metrics: new Map([[cpu, { ...(definition() as MetricInfo), unit: 'By' }]]) };
  await stream(await publish(16));
  expect(proof.alterationOf(definition())).toMatchObject({ sent: 0.16, signed: null });
});

it('an altered name ends "Verified" before any request, and is marked after two records', async () => {
  send({ ...node, name: 'prod-db' });
  expect(proof.verdict.value).toBe('unavailable');
  for (const percent of [1, 2, 3]) await stream({ ...(await publish(percent)), name: 'prod-db' });
  expect([proof.verdict.value, proof.evidence.value?.alteredTexts.get('name')?.signed]).toEqual(['refused', 'node-1']);
});

it('a label that the member has changed is not marked, although the stream is late', async () => {
  const labels = { zone: 'b' };
  const payload = encodeDescriptor({ name: node.name, version: node.version, labels, metrics: [], slowMetrics: [] });
  const described = await fixture.signBundle(10, nowMs, [{ kind: kinds.descriptor, payload }]);
  rig.answers.set(paths.record(fixture.nodeId), { ...fixture.record, bundles: [described, ...fixture.record.bundles] });
  for (const shown of [{ sequence: 10 }, { sequence: 11 }, { sequence: 12, labels }]) {
    await stream({ ...node, ...shown });
    expect(proof.verdict.value).toBe('verified');
  }
});

it('an old record does not verify newer values', async () => {
  await stream({ ...node, sequence: 99, sampleTime: new Date(nowMs + 60_000).toISOString() });
  expect([proof.verdict.value, proof.signed.value]).toEqual(['unavailable', null]);
});

it('a failed request for the record ends "Verified" until a later request succeeds', async () => {
  await publish(16);
  const record = rig.answers.get(paths.record(fixture.nodeId));
  rig.answers.set(paths.record(fixture.nodeId), Promise.resolve(null));
  await stream(node);
  expect([proof.verdict.value, proof.signed.value]).toEqual(['unavailable', null]);
  rig.answers.set(paths.record(fixture.nodeId), record);
  await vi.advanceTimersByTimeAsync(6_000);
  await eventually(() => expect(proof.verdict.value).toBe('verified'));
});

it('no record is requested twice, beside a pending request, for a hidden page, or for the past', async () => {
  const sendAndWait = async (shown: ShownNode): Promise<void> => {
    send(shown);
    await vi.advanceTimersByTimeAsync(1_000);
  };
  await sendAndWait(node);
  usePage().pastMs = rig.network.nowMs.value - 20_000;
  await sendAndWait(await publish(1));
  expect([proof.verdict.value, proof.obstacle.value]).toEqual(['unavailable', expect.stringMatching(/^Past records/)]);
  Object.assign(document, { hidden: true });
  usePage().pastMs = null;
  await sendAndWait(await publish(2));
  expect(requests()).toBe(0);
  Object.assign(document, { hidden: false });
  rig.answers.set(paths.record(fixture.nodeId), new Promise(() => undefined));
  for (const sequence of [20, 21, 22]) await sendAndWait({ ...node, sequence });
  expect(requests()).toBe(1);
});

it('the details are requested again after a reconnection, although the member has no new record', async () => {
  rig.socket().close();
  await vi.advanceTimersByTimeAsync(0);
  expect(requests(paths.node(fixture.nodeId))).toBe(0);
  send(node);
  await vi.advanceTimersByTimeAsync(0);
  expect(requests(paths.node(fixture.nodeId))).toBe(1);
});

it('a credential that leads to no root stays refused until the user verifies again', async () => {
  rig.answers.set(paths.trust, { roots: [] });
  proof.checkAgain();
  await eventually(() => expect(proof.verdict.value).toBe('refused'));
  rig.answers.set(paths.trust, fixture.trust);
  send(await publish(1));
  await vi.advanceTimersByTimeAsync(10_000);
  expect([requests(), proof.verdict.value]).toEqual([1, 'refused']);
  proof.checkAgain();
  await eventually(() => expect(proof.verdict.value).toBe('verified'));
});
