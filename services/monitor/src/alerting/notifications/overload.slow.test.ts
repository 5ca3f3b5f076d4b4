/** These tests simulate notifying nodes on machines that are overloaded or suspended, in virtual time. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { notificationsKind, senderKind } from '../../records/notification-records.ts';
import { stallsKind } from '../../records/stalls.ts';
import { SenderNetwork } from './notifier.fixture.ts';

it.each([6, 12, 14])('three senders send one message for one death while records take %d s', async (seconds) => {
  const network = await SenderNetwork.start(3);
  network.recordDelayMs = 1_000 * seconds;
  await network.run(15);
  network.findings = [findingOf('a', 'missing')];
  await network.run(120);
  expect(network.told).toEqual(['begun a missing']);
});

it('the next sender takes over within a minute although records are late', async () => {
  for (const dead of ['sender-0', 'sender-1']) {
    const network = await SenderNetwork.start(2);
    network.recordDelayMs = 20_000;
    await network.run(25);
    network.senders.delete(dead);
    network.findings = [findingOf('a', 'missing')];
    await network.run(60);
    expect(network.told).toEqual(['begun a missing']);
  }
});

/**
 * The only notifying node sees a full disk on the node `a`, and is suspended for an hour before it can send the alert.
 */
async function wakeWithStaleView(): Promise<SenderNetwork> {
  const network = await SenderNetwork.start(1);
  network.findings = [findingOf('a', 'disk')];
  await network.run(2);
  network.nowMs += 3_600_000;
  for (const node of 'abcd') network.set(node, { ageSeconds: 3_600 });
  await network.run(40);
  return network;
}

it.each([
  ['a fault that was repaired meanwhile as past', [], ['ended a disk (missed)']],
  ['a fault that lasts', [findingOf('a', 'disk')], ['begun a disk']],
])('a sender that wakes from suspend reports %s', async (_name, findings, told) => {
  const network = await wakeWithStaleView();
  expect(network.told).toEqual([]);
  for (const node of 'abcd') network.set(node, { ageSeconds: 0 });
  network.findings = findings;
  await network.run(25);
  expect(network.told).toEqual(told);
});

it('a sender that wakes without a network reports after two minutes that it is cut off', async () => {
  const network = await wakeWithStaleView();
  for (const node of 'abcd') network.set(node, { state: 'suspect' });
  network.findings = [findingOf('sender-0', 'cut-off')];
  await network.run(110);
  expect(network.told).toEqual(['begun sender-0 cut-off']);
});

/** Returns a network of two senders, and the sender whose turn is first. That sender has just claimed a message. */
async function startClaiming(): Promise<{ network: SenderNetwork; first: string }> {
  const network = await SenderNetwork.start(2);
  network.findings = [findingOf('a', 'missing')];
  const claims = (id: string): boolean => network.recordOf(id, senderKind).sending.length > 0;
  while (!['sender-0', 'sender-1'].some(claims)) await network.run(0.5);
  return { network, first: claims('sender-0') ? 'sender-0' : 'sender-1' };
}

it('a sender that stalls between its request and its record keeps its claim, although it seems to have failed', async () => {
  const { network, first } = await startClaiming();
  network.recordDelayMs = 25_000;
  await network.run(1);
  expect(network.told).toEqual(['begun a missing']);
  network.set(first, { state: 'failed', ageSeconds: 10 });
  await network.run(60);
  expect(network.told).toEqual(['begun a missing']);
});

it('the claim of a sender that has died lapses after 45 s of silence', async () => {
  const { network, first } = await startClaiming();
  network.kill(first);
  network.set(first, { ageSeconds: 45 });
  await network.run(15);
  expect(network.told).toEqual(['begun a missing']);
});

it('an alert whose problem has ended while the receiver was down is sent as "began and ended"', async () => {
  const network = await SenderNetwork.start(1);
  network.receivers.chat.fail();
  network.findings = [findingOf('a', 'missing')];
  await network.run(32);
  network.findings = [];
  network.receivers.chat.recover();
  await network.run(60);
  expect(network.told).toEqual(['ended a missing (missed)']);
});

it('a sender that stalls before its claim has spread first listens whether the other sender has stepped in', async () => {
  const { network, first } = await startClaiming();
  const stalled = network.senders.get(first)!;
  network.senders.delete(first);
  network.publish(first, senderKind, { heartbeat: 'none', sending: [] });
  network.deaf.add(first);
  await network.run(8.5);
  expect(network.told).toEqual(['begun a missing']);
  // The timers of the stalled sender fire before it reads its sockets.
  network.senders.set(first, stalled);
  stalled.update();
  network.deaf.clear();
  const other = first === 'sender-0' ? 'sender-1' : 'sender-0';
  network.publish(other, notificationsKind, network.recordOf(other, notificationsKind));
  await network.run(30);
  expect(network.told).toEqual(['begun a missing']);
});

it.each([10, 100])('a stalling sender that has been silent for %d s keeps its longer turn', async (ageSeconds) => {
  const { first } = await startClaiming();
  const network = await SenderNetwork.start(2);
  network.publish(first, stallsKind, [{ atMs: Date.UTC(2026, 11, 23), durationMs: 15_000 }]);
  network.senders.delete(first);
  network.set(first, { state: 'failed', ageSeconds });
  network.findings = [findingOf('a', 'missing')];
  await network.run(35);
  expect(network.told).toEqual([]);
  await network.run(10);
  expect(network.told).toEqual(['begun a missing']);
});

it('a sender that keeps stalling for 12 s still sends', async () => {
  const network = await SenderNetwork.start(1);
  network.findings = [findingOf('a', 'missing')];
  for (let stall = 0; stall < 6; stall++) {
    network.nowMs += 12_000;
    await network.run(2);
  }
  expect(network.told).toEqual(['begun a missing']);
});

/** Lets all senders see a fault for a moment, and then stall until the fault is over. */
async function stallThrough(finding: Finding, senders: number): Promise<string[]> {
  const network = await SenderNetwork.start(senders, 'slack:http://chat');
  network.findings = [finding];
  await network.run(1);
  network.nowMs += 70_000;
  network.findings = [];
  await network.run(180);
  return network.told;
}

it.each([1, 3])('a critical fault that ends while %d senders stall is told afterwards, once', async (senders) => {
  expect(await stallThrough(findingOf('a', 'disk'), senders)).toEqual(['ended a disk (missed)']);
});

it.each([
  ['a warning', findingOf('a', 'disk', { severity: 'warning' })],
  ['an absence, which the stall itself can cause,', findingOf('a', 'missing')],
  ['a silenced fault', { ...findingOf('a', 'disk'), silence: { id: '1', until: '', reason: '', by: '' } }],
])('%s is not told afterwards', async (_, finding) => {
  expect(await stallThrough(finding, 1)).toEqual([]);
});

it('a sender that has stalled does not repeat a fault that another sender has told meanwhile', async () => {
  const network = await SenderNetwork.start(2);
  network.findings = [findingOf('a', 'disk')];
  await network.run(1);
  const stalled = network.senders.get('sender-0')!;
  network.senders.delete('sender-0');
  await network.run(70);
  network.findings = [];
  await network.run(20);
  network.senders.set('sender-0', stalled);
  await network.run(120);
  expect(network.told).toEqual(['begun a disk', 'ended a disk']);
});

it('a missing node that counts as alive again is resolved only by a new record', async () => {
  const network = await SenderNetwork.start(1);
  network.set('a', { sequence: 7 });
  network.findings = [findingOf('a', 'missing', { evidence: { incarnation: 1, sequence: 7 } })];
  await network.run(10);
  network.findings = [];
  await network.run(30);
  expect(network.told).toEqual(['begun a missing']);
  network.set('a', { sequence: 8 });
  await network.run(10);
  expect(network.told).toEqual(['begun a missing', 'ended a missing']);
});

it.each([4, 5, 6])('a late cause is told once, although one sender has seen it %d s before the other', async (lead) => {
  const shop = findingOf('', 'check-down:shop', { subject: { type: 'network', nodes: [], name: 'shop' } });
  const cause = { ...findingOf('a', 'service-errors'), role: 'cause' } as const;
  for (const early of ['sender-0', 'sender-1']) {
    const network = await SenderNetwork.start(2, 'slack:http://chat');
    network.findings = [shop];
    await network.run(20);
    const explained = [cause, { ...shop, role: 'affected', causeKey: cause.key } as const];
    network.ownFindings.set(early, explained);
    await network.run(lead);
    network.findings = explained;
    await network.run(30);
    expect(network.told).toEqual(['begun check-down:shop', 'begun a service-errors (new-cause)']);
  }
});

it('a stalling sender calls a machine back only when it has just heard that machine', async () => {
  const network = await SenderNetwork.start(1);
  network.findings = [findingOf('a', 'missing')];
  await network.run(20);
  network.publish('sender-0', stallsKind, [{ atMs: Date.UTC(2026, 11, 23) + network.nowMs, durationMs: 8_000 }]);
  network.set('a', { ageSeconds: 12 });
  network.findings = [];
  await network.run(90);
  expect(network.told).toEqual(['begun a missing']);
  network.set('a', { ageSeconds: 1 });
  await network.run(3);
  expect(network.told).toEqual(['begun a missing', 'ended a missing']);
});
