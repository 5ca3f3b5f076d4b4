/** These tests simulate notifying nodes on machines that are overloaded or suspended, in virtual time. */
import { expect, it } from 'vitest';
import { findingOf } from '../../../../test/support/findings.js';
import { SenderNetwork } from './notifier.fixture.js';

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
  ['nothing about a fault that was repaired meanwhile', [], []],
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
