import { paths } from '@starling/contract';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { makeAuthority, createCheckInput, nowMs } from '../../../services/verification/src/authority.fixture.js';
import type { RecordCheckInput } from '../../../services/verification/src/record-check.js';
import type { ShownNode } from '../domain/network-view.js';
import { changesOf, snapshotOf } from '../domain/sample-network.fixture.js';
import { NetworkRig } from './network-rig.fixture.js';
import { useNodeDetail } from './node-detail.js';
import { usePage } from './page.js';
import { useVerification } from './verification.js';

let question: RecordCheckInput;
let node: ShownNode;
let rig: NetworkRig;
let verification: ReturnType<typeof useVerification>;
let sequence: number;

beforeEach(async () => {
  question = await createCheckInput(await makeAuthority('CN=root'));
  node = question.shown[0] as ShownNode;
  sequence = 5;
  const { nodeId } = question;
  rig = new NetworkRig('', undefined, () => (verification = useVerification(nodeId, useNodeDetail(nodeId))));
  vi.setSystemTime(nowMs);
  rig.answers.set(paths.trust, question.trust);
  answerWith(node);
  rig.receive(JSON.stringify(snapshotOf([node], { sequence })));
  await eventually(() => expect(verification.checked.value.verdict).toBe('verified'));
  rig.asked.length = 0;
});

afterEach(() => {
  rig.leave();
  expect(rig.warnings).toEqual([]);
});

/** Signature checks take real time, during which the virtual time advances a little. */
const eventually = (holds: () => void) => vi.waitFor(holds, { interval: 1, timeout: 10_000 });
/** Number of requests for the record after the first check. */
const requests = () => rig.asked.filter((address) => address === paths.record(question.nodeId)).length;

/** The gateway answers with this node, and with its record. */
function answerWith(shown: ShownNode): void {
  const { nodeId, record, metrics } = question;
  const [newest, ...older] = record.bundles;
  const more = { view: null, certificate: null, equivocated: false, roots: [] };
  rig.answers.set(paths.node(nodeId), {
    metrics: Object.fromEntries(metrics),
    node: { ...shown, ...more },
  });
  if (!(rig.answers.get(paths.record(nodeId)) instanceof Promise))
    rig.answers.set(paths.record(nodeId), {
      ...record,
      bundles: [{ ...newest, sequence: shown.sequence }, ...older],
    });
}

function receive(shown: ShownNode): void {
  answerWith(shown);
  rig.receive(JSON.stringify(changesOf({ sequence: ++sequence, nodes: [shown] })));
}

/** Receives an update of the node each second. */
async function receiveUpdates(seconds: number, fields: Partial<ShownNode> = {}): Promise<void> {
  for (let i = 0; i < seconds; i++) {
    receive({ ...node, ...fields });
    await vi.advanceTimersByTimeAsync(1_000);
  }
}

it('reports the verified record, and does not verify it twice', async () => {
  expect(verification.checked.value.newest).toEqual({ incarnation: 1, sequence: 9 });
  await receiveUpdates(30);
  expect(requests()).toBe(0);
});

it('verifies newer records at intervals, and stays verified meanwhile', async () => {
  const verdicts = new Set<string>();
  await receiveUpdates(8, { sequence: 10 });
  expect(requests()).toBe(0);
  for (const times of [1, 2]) {
    const { checkedMs } = verification.checked.value;
    while (requests() < times) {
      await receiveUpdates(1, { sequence: 10 });
      verdicts.add(verification.checked.value.verdict);
      expect(rig.network.nowMs.value - (checkedMs ?? 0)).toBeLessThan(12_000);
    }
    expect(rig.network.nowMs.value - (checkedMs ?? 0)).toBeGreaterThanOrEqual(10_000);
    await eventually(() => expect(verification.checked.value.checkedMs).toBeGreaterThan(checkedMs ?? Infinity));
  }
  expect([...verdicts]).toEqual(['verified']);
});

it('does not send a second request while the first is pending', async () => {
  rig.answers.set(paths.record(question.nodeId), new Promise(() => undefined));
  await receiveUpdates(60, { sequence: 10 });
  expect(requests()).toBe(1);
});

it('does not verify while disconnected, while the page is hidden, or for past records', async () => {
  receive({ ...node, sequence: 10 });
  await vi.advanceTimersByTimeAsync(30_000);
  expect([rig.network.status.value.state, requests()]).toEqual(['reconnecting', 0]);

  usePage().pastMs = rig.network.nowMs.value - 20_000;
  await receiveUpdates(15, { sequence: 10 });
  expect(requests()).toBe(0);
  expect(verification.checked.value).toMatchObject({
    verdict: 'unavailable',
    newest: null,
    checks: [{ text: 'Past records cannot be verified. Return to live to verify the newest one.' }],
  });

  Object.assign(document, { hidden: true });
  document.dispatchEvent(new Event('visibilitychange'));
  await vi.advanceTimersByTimeAsync(0);
  usePage().pastMs = null;
  await receiveUpdates(15, { sequence: 10 });
  expect([requests(), verification.checked.value.verdict]).toEqual([0, 'verified']);
});

it('requests the details of a node again after a reconnection, although the node has no new record', async () => {
  const address = paths.node(question.nodeId);
  rig.socket().close();
  await vi.advanceTimersByTimeAsync(0);
  expect(rig.asked).not.toContain(address);
  await receiveUpdates(1);
  expect(rig.asked).toContain(address);
});

it('keeps a failed result until the user verifies again', async () => {
  rig.answers.set(paths.trust, { roots: [] });
  verification.checkAgain();
  await eventually(() => expect(verification.checked.value.verdict).toBe('refused'));
  rig.answers.set(paths.trust, question.trust);
  await receiveUpdates(30, { sequence: 10 });
  expect([requests(), verification.checked.value.verdict]).toEqual([1, 'refused']);
  verification.checkAgain();
  await eventually(() => expect(verification.checked.value.verdict).toBe('verified'));
});

it('asks again before it calls the shown values unsigned, because the node may have published meanwhile', async () => {
  answerWith({ ...node, labels: { zone: 'unsigned' } });
  verification.checkAgain();
  await eventually(() => expect(verification.checked.value.verdict).toBe('refused'));
  expect(requests()).toBe(3);
});
