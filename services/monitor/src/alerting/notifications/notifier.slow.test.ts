/** These tests check how notifications reach services that are slow, fail or limit their rate. */
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { DeliveryError } from './delivery-queue.ts';
import { type FakeReceiver, SenderNetwork } from './notifier.fixture.ts';
import { turnMs } from './turns.ts';

const both = 'http://chat,http://other';
const gapsOf = ({ requests }: FakeReceiver) =>
  requests.slice(1).map(({ second }, i) => second - (requests[i]?.second ?? 0));
const reasonsOf = (network: SenderNetwork) =>
  [...network.senders.values()].flatMap(({ statuses }) => statuses.flatMap(({ failureReason }) => failureReason ?? []));

describe('several senders', () => {
  it('send one message to a healthy receiver while another one hangs', async () => {
    const network = await SenderNetwork.start(3, both);
    network.receivers.other.fail();
    network.receivers.other.answerMs = 10_000;
    network.findings = [findingOf('a', 'missing')];
    await network.run(300);
    expect(network.told).toEqual(['begun a missing']);
    expect(reasonsOf(network)).toEqual(['down', 'down', 'down']);
  });

  it('send one message to a receiver that takes 8 s to answer', async () => {
    const network = await SenderNetwork.start(3);
    network.receivers.chat.answerMs = 8_000;
    network.findings = [findingOf('a', 'missing'), findingOf('a', 'disk'), findingOf('a', 'cpu')];
    await network.run(120);
    expect(network.told.sort()).toEqual(['begun a cpu', 'begun a disk', 'begun a missing']);
  });

  it.each(['sender-0', 'sender-1'])('send one message if %s sees the problem a turn late', async (late) => {
    const network = await SenderNetwork.start(2);
    network.lagging.add(late);
    network.findings = [findingOf('a', 'missing')];
    await network.run(turnMs / 1_000);
    network.lagging.clear();
    await network.run(60);
    expect(network.told).toEqual(['begun a missing']);
  });

  it.each([0, 10_000])('take over from those that fail after %d ms', async (answerMs) => {
    for (const healthy of ['sender-0', 'sender-1', 'sender-2', 'sender-3']) {
      const network = await SenderNetwork.start(4);
      network.receivers.chat.errorFor = (sender) => (sender === healthy ? null : new DeliveryError('down'));
      network.receivers.chat.answerMs = answerMs;
      network.findings = [findingOf('a', 'missing')];
      await network.run(answerMs === 0 ? 20 : 240);
      expect(network.told).toEqual(['begun a missing']);
    }
  });

  it('do not all keep retrying a receiver that is down', async () => {
    const network = await SenderNetwork.start(30);
    network.receivers.chat.fail();
    network.findings = [findingOf('a', 'missing')];
    await network.run(600);
    const counts = [...network.senders.keys()].map(
      (id) => network.receivers.chat.requests.filter(({ sender }) => sender === id).length,
    );
    expect(counts.filter((count) => count > 3)).toHaveLength(3);
    expect(Math.min(...counts)).toBe(1);
  });
});

describe('a queue', () => {
  it('keeps the pace of its receiver, and sends what is critical first', async () => {
    const network = await SenderNetwork.start(1, 'ntfy:http://chat');
    network.findings = ['x', 'y', 'z'].map((id) =>
      findingOf('a', id, { severity: id === 'z' ? 'critical' : 'warning' }),
    );
    await network.run(30);
    expect(network.told).toEqual(['begun a z', 'begun a x', 'begun a y']);
    expect(gapsOf(network.receivers.chat)).toEqual([5, 5]);
  });

  it('obeys Retry-After, and so do the other senders', async () => {
    const network = await SenderNetwork.start(3);
    network.receivers.chat.fail({ retryAfterMs: 45_000 });
    network.findings = [findingOf('a', 'missing')];
    await network.run(10);
    network.receivers.chat.recover();
    await network.run(120);
    expect([network.told, gapsOf(network.receivers.chat)]).toEqual([['begun a missing'], [45]]);
  });

  it('reports a pause of more than a minute at once', async () => {
    const network = await SenderNetwork.start(1);
    network.receivers.chat.fail({ retryAfterMs: 1_500_000 });
    network.findings = [findingOf('a', 'missing')];
    await network.run(5);
    expect(reasonsOf(network)).toEqual(['it asks for a pause of 25 minutes; down']);
  });

  it('for PagerDuty sends each problem alone, and other senders repeat none', async () => {
    const network = await SenderNetwork.start(3, `pagerduty:http://chat?routing_key=${'k'.repeat(32)}`);
    network.findings = ['a', 'b', 'c'].map((node) => findingOf(node, 'missing'));
    await network.run(40);
    expect(network.told).toEqual(['begun a missing', 'begun b missing', 'begun c missing']);
  });

  it('reports a lasting rejection at once, retries it rarely, and goes on after a test', async () => {
    const network = await SenderNetwork.start(1);
    network.receivers.chat.fail({ isLasting: true });
    network.findings = [findingOf('a', 'missing')];
    await network.run(5);
    expect(reasonsOf(network)).toEqual(['down']);
    await network.run(1_800);
    expect(gapsOf(network.receivers.chat)).toEqual([120, 240, 480, 900]);
    network.receivers.chat.recover();
    await network.senders.get('sender-0')?.test();
    await network.run(2);
    expect([network.told, reasonsOf(network)]).toEqual([['begun sender-0 test (test)', 'begun a missing'], []]);
  });

  it.each([
    ['the only receiver of three senders', 3, 'slack:http://chat'],
    ['one of two receivers', 1, 'slack:http://chat,http://other'],
  ])('tells %s in one message what it has missed', async (_, senders, addresses) => {
    const network = await SenderNetwork.start(senders, addresses);
    network.findings = [findingOf('c', 'old')];
    await network.run(30);
    network.receivers.chat.fail();
    network.findings = [findingOf('a', 'missing'), findingOf('b', 'disk')];
    await network.run(75);
    network.findings = [findingOf('b', 'disk')];
    await network.run(75);
    network.receivers.chat.recover();
    await network.run(600);
    expect(network.told).toEqual(['begun c old', 'begun b disk, ended a missing (missed), c old']);
    expect(network.receivers.chat.messages[1]?.missedSince).toMatch(/^2026-12-23T00:0/);
    expect(reasonsOf(network)).toEqual([]);
  });

  it('gives a webhook the end of what it knows with the status ended, also after an outage', async () => {
    const network = await SenderNetwork.start(1);
    network.findings = [findingOf('c', 'old')];
    await network.run(30);
    network.receivers.chat.fail();
    network.findings = [findingOf('b', 'disk')];
    await network.run(10);
    network.receivers.chat.recover();
    await network.run(60);
    expect(network.told).toEqual(['begun c old', 'begun b disk', 'ended c old']);
  });

  it('outlasts a restart of its sender', async () => {
    const network = await SenderNetwork.start(1, both);
    network.receivers.chat.fail();
    network.findings = [findingOf('a', 'missing')];
    await network.run(10);
    network.start('sender-0');
    network.receivers.chat.recover();
    await network.run(60);
    expect([network.told, network.receivers.other.told]).toEqual([['begun a missing'], ['begun a missing']]);
  });

  it('keeps an undelivered resolution across a restart, and notifies when the problem recurs', async () => {
    const network = await SenderNetwork.start(1, both);
    const receivers = [network.receivers.chat, network.receivers.other];
    network.findings = [findingOf('a', 'disk')];
    await network.run(10);
    for (const receiver of receivers) receiver.fail();
    network.findings = [];
    await network.run(10);
    network.start('sender-0');
    network.receivers.chat.recover();
    await network.run(30);
    network.receivers.other.recover();
    await network.run(70);
    network.findings = [findingOf('a', 'disk')];
    await network.run(10);
    for (const { told } of receivers) expect(told).toEqual(['begun a disk', 'ended a disk', 'begun a disk']);
  });

  it('does not repeat after a restart what another sender has sent meanwhile', async () => {
    for (const failing of ['sender-0', 'sender-1']) {
      const network = await SenderNetwork.start(2);
      network.receivers.chat.errorFor = (sender) => (sender === failing ? new DeliveryError('down') : null);
      network.findings = [findingOf('a', 'disk')];
      await network.run(6);
      network.start(failing);
      await network.run(10);
      network.receivers.chat.recover();
      await network.run(60);
      expect(network.told).toEqual(['begun a disk']);
    }
  });

  it('holds a queued notification while its absent machine is silenced', async () => {
    const network = await SenderNetwork.start(1);
    network.receivers.chat.fail();
    network.findings = [findingOf('a', 'disk')];
    await network.run(10);
    network.set('a', { state: 'left' });
    [network.findings, network.silence] = [[], { id: '1', until: '', reason: '', by: '' }];
    network.receivers.chat.recover();
    await network.run(600);
    expect(network.told).toEqual([]);
    network.silence = undefined;
    await network.run(10);
    expect(network.told).toEqual(['begun a disk']);
  });

  it('notifies again if a silence expired while its machine was absent', async () => {
    const network = await SenderNetwork.start(2);
    network.findings = [findingOf('a', 'disk')];
    await network.run(30);
    network.set('a', { state: 'left' });
    [network.findings, network.silence] = [[], { id: '1', until: '', reason: '', by: '' }];
    await network.run(60);
    network.silence = undefined;
    await network.run(60);
    network.set('a', { state: 'alive' });
    network.findings = [findingOf('a', 'disk')];
    await network.run(60);
    expect(network.told).toEqual(['begun a disk', 'begun a disk (silence-ended)']);
  });

  it('does not hold the news that its own receiver fails', async () => {
    const network = await SenderNetwork.start(1, both);
    network.findings = [findingOf('a', 'notifications-failing:webhook other')];
    await network.run(30);
    expect([network.told.length, network.receivers.other.told]).toEqual([1, []]);
  });
});

describe('Alertmanager', () => {
  const disk = (severity: 'warning' | 'critical') => findingOf('a', 'disk', { isCondition: true, severity });
  /** Returns the notifications that a fake service has received since the last call. */
  const take = ({ messages }: FakeReceiver) =>
    messages.splice(0).flatMap(({ items }) => items.map(({ status, finding }) => `${status} ${finding.severity}`));

  it('alone is reminded each minute, gets an end for each severity, and gets the end repeated', async () => {
    const network = await SenderNetwork.start(1, 'http://chat,alertmanager:http://other');
    const { other } = network.receivers;
    network.findings = [disk('warning')];
    await network.run(240);
    expect(take(other)).toEqual(Array(5).fill('begun warning'));
    network.findings = [disk('critical')];
    await network.run(10);
    expect(new Set(take(other))).toEqual(new Set(['begun critical', 'ended warning']));
    await network.run(600);
    take(other);
    network.findings = [];
    await network.run(900);
    expect(take(other).filter((item) => item === 'ended critical').length).toBeGreaterThan(4);
    await network.run(120);
    expect([take(other), network.told.length]).toEqual([[], 3]);
  });

  it('is no longer reported as failing after an outage in which the last reminder has expired', async () => {
    const network = await SenderNetwork.start(1, 'alertmanager:http://chat');
    const failureReason = () => network.senders.get('sender-0')?.statuses[0]?.failureReason;
    network.findings = [disk('warning')];
    await network.run(30);
    network.findings = [];
    await network.run(120);
    network.receivers.chat.fail();
    await network.run(900);
    expect(failureReason()).toBe('down');
    network.receivers.chat.recover();
    await network.run(180);
    expect(failureReason()).toBeNull();
  });

  it.each(['alive', 'failed'] as const)('does not keep a silenced alert firing if its node is %s', async (state) => {
    const network = await SenderNetwork.start(1, 'alertmanager:http://chat');
    network.findings = [disk('warning')];
    await network.run(30);
    take(network.receivers.chat);
    network.silence = { id: '1', until: '', reason: '', by: '' };
    network.set('a', { state });
    network.findings = state === 'alive' ? [{ ...disk('warning'), silence: network.silence }] : [];
    await network.run(600);
    expect(new Set(take(network.receivers.chat))).toEqual(new Set(['ended warning']));
  });
});

describe('the heartbeat', () => {
  const callers = (network: SenderNetwork) =>
    network.receivers.heartbeat.requests.splice(0).map(({ sender }) => sender);

  it('is called each minute by one sender, and by the next when that one dies', async () => {
    const network = await SenderNetwork.start(3);
    await network.run(120);
    expect(callers(network)).toEqual(['sender-0', 'sender-0', 'sender-0']);
    network.kill('sender-0');
    await network.run(100);
    expect(callers(network)).toEqual(['sender-1', 'sender-1']);
  });

  it('is called by the next sender while the first cannot reach it', async () => {
    const network = await SenderNetwork.start(3);
    network.receivers.heartbeat.errorFor = (sender) => (sender === 'sender-0' ? new DeliveryError('down') : null);
    await network.run(120);
    expect(new Set(callers(network))).toEqual(new Set(['sender-0', 'sender-1']));
  });
});

it('neither tells nor resolves a problem while its node catches up', async () => {
  const network = await SenderNetwork.start(1);
  network.findings = [findingOf('a', 'disk')];
  await network.run(60);
  network.isCatchingUp = true;
  network.findings = [findingOf('a', 'cpu')];
  await network.run(120);
  expect(network.told).toEqual(['begun a disk']);
  network.isCatchingUp = false;
  network.findings = [findingOf('a', 'disk'), findingOf('a', 'cpu')];
  await network.run(60);
  expect(network.told).toEqual(['begun a disk', 'begun a cpu']);
});
