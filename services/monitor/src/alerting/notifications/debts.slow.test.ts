/** These tests check that each receiver gets every alert and its end, whichever sender has begun the message. */
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { readPolicy } from '../../core/policy/policy.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { receiptLimits, receiptsKind } from '../common/receipts-record.ts';
import { DeliveryError } from './delivery-queue.ts';
import { sentenceOf } from './message.ts';
import { SenderNetwork } from './notifier.fixture.ts';
import { lacksAlert, receiptKeyOf } from './receipts.ts';
import type { StoredState } from './stored-state.ts';

const chat = 'slack:http://chat';
const pager = 'pager=slack:http://other';
const disk = findingOf('a', 'disk');
const wholeStory = ['begun a disk', 'ended a disk'];

async function pass(network: SenderNetwork, seconds: number, ...findings: Finding[]): Promise<void> {
  network.findings = findings;
  await network.run(seconds);
}

/** Starts one sender for each list of receivers. */
async function startWith(...addresses: string[]): Promise<SenderNetwork> {
  const network = await SenderNetwork.start(0);
  for (const [i, own] of addresses.entries()) {
    network.addresses = own;
    network.start(`sender-${i}`);
  }
  await network.run(18);
  return network;
}

/** Returns three senders whose chat has taken an alert, which the pager has rejected. */
async function startWithFailingPager(): Promise<{ network: SenderNetwork; first: string }> {
  const network = await SenderNetwork.start(3, `${chat},${pager}`);
  network.receivers.other.fail();
  await pass(network, 8, disk);
  expect(network.told).toEqual(['begun a disk']);
  return { network, first: network.receivers.chat.requests[0]?.sender ?? '' };
}

describe('a receiver that has failed while another receiver took the message', () => {
  it.each([0, 20, 400])('gets the alert once, although the sender dies after %d s', async (seconds) => {
    const { network, first } = await startWithFailingPager();
    await network.run(seconds);
    network.kill(first);
    network.receivers.other.recover();
    await pass(network, 150, disk);
    await pass(network, 60);
    expect([network.told, network.receivers.other.told]).toEqual([wholeStory, wholeStory]);
  });

  it('gets the alert once while all senders live', async () => {
    const { network } = await startWithFailingPager();
    await network.run(60);
    network.receivers.other.recover();
    await network.run(300);
    expect(network.receivers.other.told).toEqual(['begun a disk']);
  });

  it('gets the alert from the only sender that reaches it', async () => {
    for (const able of ['sender-0', 'sender-1', 'sender-2']) {
      const network = await SenderNetwork.start(3, `${chat},${pager}`);
      network.receivers.other.errorFor = (sender) => (sender === able ? null : new DeliveryError('down'));
      await pass(network, 40, disk);
      await pass(network, 60);
      expect([network.told, network.receivers.other.told]).toEqual([wholeStory, wholeStory]);
    }
  });

  it('gets the end with its duration, although the sender of the end dies', async () => {
    const network = await SenderNetwork.start(3, `${chat},${pager}`);
    await pass(network, 60, disk);
    network.receivers.other.fail();
    await pass(network, 8);
    network.kill(network.receivers.chat.requests[1]?.sender ?? '');
    network.receivers.other.recover();
    await network.run(60);
    expect(network.receivers.other.told).toEqual(wholeStory);
    expect(network.receivers.other.messages[1]?.items[0].durationSeconds).toBe(60);
  });

  it('gets the end from a sender that has never seen the problem, after two generations of senders', async () => {
    const network = await SenderNetwork.start(1, `${chat},${pager}`);
    await pass(network, 60, disk);
    network.receivers.other.fail();
    await pass(network, 20);
    for (const [former, next] of [
      ['sender-0', 'sender-1'],
      ['sender-1', 'sender-2'],
    ] as const) {
      network.start(next);
      network.publish(former, receiptsKind, network.recordOf(former, receiptsKind));
      network.kill(former);
      await network.run(40);
    }
    network.receivers.other.recover();
    await network.run(150);
    expect([network.told, network.receivers.other.told]).toEqual([wholeStory, wholeStory]);
    expect(network.receivers.other.messages[1]?.items[0].finding).toMatchObject({ key: disk.key, text: disk.text });
    expect(network.recordOf('sender-2', receiptsKind).endedProblems).toEqual([]);
  });

  it('gets the outage of a check, although that check has no result when another sender takes over', async () => {
    const down = findingOf('a', 'check:shop', { cause: 'check-down' });
    const network = await SenderNetwork.start(2, `${chat},${pager}`);
    network.receivers.other.fail();
    network.deaf.add('sender-0').add('sender-1');
    network.ownFindings.set('sender-1', []);
    await pass(network, 20, down);
    network.ownFindings.clear();
    await network.run(1);
    await pass(network, 1, { ...down, cause: 'check-unknown', severity: 'warning', isQuiet: true });
    network.deaf.clear();
    network.publish('sender-0', notificationsKind, network.recordOf('sender-0', notificationsKind));
    network.publish('sender-0', receiptsKind, network.recordOf('sender-0', receiptsKind));
    network.kill('sender-0');
    network.receivers.other.recover();
    await network.run(60);
    expect(network.receivers.other.messages.map(({ items }) => items[0].finding.cause)).toEqual(['check-down']);
  });

  it('gets "began and ended" after a long failure, in which every sender has restarted or died', async () => {
    const { network, first } = await startWithFailingPager();
    await pass(network, 600);
    network.kill(first);
    network.loseRecords();
    for (const id of network.senders.keys()) network.start(id);
    network.receivers.other.recover();
    await network.run(200);
    expect([network.told, network.receivers.other.told]).toEqual([wholeStory, ['ended a disk (missed)']]);
  });

  it('gets the alert from a sender whose state release 0.6.0 has saved', async () => {
    const { network } = await startWithFailingPager();
    await network.run(20);
    const states = [...network.files].map(([id, text]) => [id, JSON.parse(text) as StoredState] as const);
    const marks = states.flatMap(([, { queues }]) => queues['pager other']?.map((item) => item.isUndelivered));
    expect(marks.toSorted()).toEqual([false, true, true]);
    network.loseRecords();
    for (const [id, { receipts: _, ...released }] of states) {
      network.files.set(id, JSON.stringify(released));
      network.start(id);
    }
    network.receivers.other.recover();
    await network.run(200);
    expect([network.told, network.receivers.other.told]).toEqual([['begun a disk'], ['begun a disk']]);
  });
});

describe('senders with different receivers', () => {
  it.each([
    [chat, pager],
    [pager, chat],
    [chat, `${chat},${pager}`, pager],
  ])('tell each receiver once: %s and %s', async (...addresses) => {
    const network = await startWith(...addresses);
    await pass(network, 60, disk);
    await pass(network, 60);
    expect([network.told, network.receivers.other.told]).toEqual([wholeStory, wholeStory]);
  });

  it.each([
    [chat, pager],
    [pager, chat],
  ])('obey the routes: %s and %s', async (...addresses) => {
    const network = await startWith(...addresses);
    const policy = await readPolicy('routes: { pager: { severity: critical } }');
    network.routes = policy.ok ? policy.value.routes : [];
    await pass(network, 60, findingOf('b', 'cpu', { severity: 'warning' }));
    await pass(network, 60);
    await pass(network, 60, disk);
    await pass(network, 60);
    expect(network.told).toEqual(['begun b cpu', 'ended b cpu', ...wholeStory]);
    expect(network.receivers.other.told).toEqual(wholeStory);
  });

  it.each([
    [chat, 'http://other'],
    ['http://other', chat],
  ])('give a victim only to the program: %s and %s', async (...addresses) => {
    const network = await startWith(...addresses);
    await pass(network, 60, disk, { ...findingOf('b', 'job'), role: 'affected', causeKey: disk.key });
    await pass(network, 90);
    expect(network.told).toEqual(wholeStory);
    expect(network.receivers.chat.messages.map(({ items }) => items[0].incident?.affected)).not.toContain(undefined);
    const items = network.receivers.other.messages.flatMap((message) => message.items);
    expect(items.map(({ status, finding }) => `${status} ${finding.id}`).toSorted()).toEqual([
      'begun disk',
      'begun job',
      'ended disk',
      'ended job',
    ]);
  });
});

it('no sender repeats what a sender without receipts has delivered', async () => {
  const network = await SenderNetwork.start(2, `${chat},${pager}`);
  const publish = network.publish.bind(network);
  network.publish = (node, kind, value) =>
    node === 'sender-0' && kind.number === receiptsKind.number ? undefined : publish(node, kind, value);
  for (const receiver of [network.receivers.chat, network.receivers.other])
    receiver.errorFor = (sender) => (sender === 'sender-0' ? null : new DeliveryError('down'));
  await pass(network, 20, disk);
  for (const receiver of [network.receivers.chat, network.receivers.other]) receiver.recover();
  await network.run(300);
  expect([network.told, network.receivers.other.told]).toEqual([['begun a disk'], ['begun a disk']]);
});

it('a slow receiver gets each of many messages once, although its queue outlasts the claim of its sender', async () => {
  const network = await SenderNetwork.start(3, `${chat},ntfy:http://other`);
  await pass(network, 160, ...Array.from({ length: 24 }, (_, i) => findingOf('a', `fault-${i}`)));
  expect(network.receivers.other.told.toSorted()).toEqual(network.told.toSorted());
  expect(network.told).toHaveLength(24);
});

it.each([
  [chat, pager],
  [pager, chat],
])("the reminders of one sender's receiver do not reach the receiver of another: %s and %s", async (...addresses) => {
  const network = await startWith(...addresses);
  const policy = await readPolicy('routes: { pager: { repeat: 1m } }');
  network.routes = policy.ok ? policy.value.routes : [];
  await pass(network, 100, disk);
  expect(network.told).toEqual(['begun a disk']);
  expect(network.receivers.other.told).toEqual(['begun a disk', 'begun a disk (reminder)']);
});

it('a pager that the routes have left out of a warning lacks the alert until it takes the critical update', async () => {
  const network = await SenderNetwork.start(1, `${chat},${pager}`);
  const policy = await readPolicy('routes: { pager: { severity: critical } }');
  network.routes = policy.ok ? policy.value.routes : [];
  const lacks = (): boolean => {
    const { receipts } = network.recordOf('sender-0', receiptsKind);
    const receipt = receipts.find(({ key }) => key === receiptKeyOf(disk, 'pager=slack'));
    return lacksAlert(receipt, 1);
  };
  network.receivers.other.fail();
  await pass(network, 70, { ...disk, severity: 'warning' });
  await pass(network, 70, disk);
  expect([network.told.length, lacks()]).toEqual([2, true]);
  network.receivers.other.recover();
  await network.run(130);
  expect([network.receivers.other.told, lacks()]).toEqual([['begun a disk'], false]);
});

it('the receipts of many victims do not displace the receipt that a pager is owed about their cause', async () => {
  const network = await SenderNetwork.start(1, `http://chat,${pager}`);
  const victims = Array.from({ length: receiptLimits.maxReceipts }, (_, i): Finding => ({
    ...findingOf('b', `job-${i}`),
    role: 'affected',
    causeKey: disk.key,
  }));
  network.receivers.other.fail();
  await pass(network, 6, disk, ...victims);
  const { receipts } = network.recordOf('sender-0', receiptsKind);
  expect(receipts).toHaveLength(receiptLimits.maxReceipts);
  expect(receipts.filter(({ isTaken }) => !isTaken).map(({ key }) => key)).toEqual([receiptKeyOf(disk, 'pager=slack')]);
});

it('the descriptions of many long ends fit into the record, and the end of the worst problem stays', async () => {
  const network = await SenderNetwork.start(1, `${chat},${pager}`);
  const text = 'x'.repeat(500);
  const warnings = Array.from({ length: 20 }, (_, i) => findingOf('b', `disk:${i}`, { severity: 'warning', text }));
  await pass(network, 60, ...warnings, disk);
  network.receivers.other.fail();
  await pass(network, 20);
  const { endedProblems } = network.recordOf('sender-0', receiptsKind);
  expect(endedProblems.length).toBeLessThan(receiptLimits.maxEndedProblems);
  expect(endedProblems.at(-1)).toMatchObject({ node: 'a', id: 'disk' });
});

it('an unknown note in a receipt reaches no receiver', async () => {
  const { network, first } = await startWithFailingPager();
  const { receipts, ...record } = network.recordOf(first, receiptsKind);
  network.kill(first);
  const altered = receipts.map((receipt) => ({ ...receipt, serial: receipt.serial + 1, note: 'constructor' }));
  network.publish(first, receiptsKind, { ...record, receipts: altered });
  network.receivers.other.recover();
  await network.run(60);
  expect(network.receivers.other.told).toEqual(['begun a disk']);
});

/** Lets every sender hear the present records of all senders, as after a partition. */
function reconnect(network: SenderNetwork): void {
  network.deaf.clear();
  for (const id of network.senders.keys()) {
    network.publish(id, notificationsKind, network.recordOf(id, notificationsKind));
    network.publish(id, receiptsKind, network.recordOf(id, receiptsKind));
  }
}

it.each([false, true])(
  'a receiver gets the end again if an isolated sender has delivered the alert after that end (restart: %s)',
  async (restarts) => {
    const network = await SenderNetwork.start(2, `${chat},${pager}`);
    network.receivers.other.fail();
    await pass(network, 20, disk);
    network.deaf.add('sender-0').add('sender-1');
    network.ownFindings.set('sender-1', [disk]);
    network.receivers.other.errorFor = (sender) => (sender === 'sender-0' ? null : new DeliveryError('down'));
    await pass(network, 60);
    network.receivers.other.recover();
    await network.run(130);
    expect(network.receivers.other.told.at(-1)).toBe('begun a disk');
    network.ownFindings.clear();
    if (restarts) network.start('sender-1');
    reconnect(network);
    await network.run(60);
    expect(network.receivers.other.told.slice(-2)).toEqual(wholeStory);
    expect(network.told).toEqual(wholeStory);
  },
);

it('a receiver that lacks the alert is not led to believe that the problem of a removed machine is over', async () => {
  const { network, first } = await startWithFailingPager();
  network.set('a', { state: 'left', stopReason: 'retired' });
  await pass(network, 20);
  network.kill(first);
  network.receivers.other.recover();
  await network.run(150);
  const items = network.receivers.other.messages.flatMap((message) => message.items);
  expect(items).toMatchObject([{ status: 'ended', note: 'missed', endNote: 'removed' }]);
  expect(items.map((item) => sentenceOf(item, new Date(0))).join()).toMatch(
    /^Its alert did not arrive. No longer watched/,
  );
});

describe('the end of a problem that only one sender has announced', () => {
  async function startWithLoneTeller(seenByOther: Finding[]): Promise<SenderNetwork> {
    const network = await SenderNetwork.start(2, chat);
    network.ownFindings.set('sender-1', seenByOther);
    await pass(network, 30, disk);
    return network;
  }

  it('is sent by a sender that has seen the problem only as a note', async () => {
    const network = await startWithLoneTeller([{ ...disk, isQuiet: true }]);
    network.kill('sender-0');
    network.ownFindings.clear();
    await pass(network, 30);
    expect(network.told).toEqual(wholeStory);
  });

  it('is sent when that sender leaves, if the problem is about its own machine', async () => {
    const network = await SenderNetwork.start(2, chat);
    network.ownFindings.set('sender-0', [findingOf('sender-0', 'clock')]);
    await network.run(60);
    network.kill('sender-0');
    await network.run(30);
    expect(network.told).toEqual(['begun sender-0 clock']);
    network.set('sender-0', { state: 'left', stopReason: 'retired' });
    await network.run(30);
    expect(network.told).toEqual(['begun sender-0 clock', 'ended sender-0 clock (removed)']);
  });

  it('outlives that sender, although no receiver has taken the end', async () => {
    const network = await startWithLoneTeller([]);
    network.receivers.chat.fail();
    await pass(network, 20);
    network.kill('sender-0');
    network.receivers.chat.recover();
    await network.run(150);
    expect(network.told).toEqual(wholeStory);
  });
});

describe('one name for addresses with different hosts', () => {
  it('is one receiver if each sender has one of the addresses', async () => {
    const network = await startWith('team=slack:http://chat', 'team=slack:http://other');
    await pass(network, 60, disk);
    network.receivers.chat.fail();
    await pass(network, 60);
    expect([...network.told, ...network.receivers.other.told]).toEqual(wholeStory);
  });

  it.each([
    ['team=slack:http://chat,team=slack:http://other', 'team=slack:http://other,team=slack:http://chat'],
    ['team=slack:http://chat', 'team=discord:http://other'],
    ['slack:http://chat', 'slack:http://other'],
  ])('is two receivers with %s and %s', async (...addresses) => {
    const network = await startWith(...addresses);
    await pass(network, 60, disk);
    await pass(network, 60);
    expect([network.told, network.receivers.other.told]).toEqual([wholeStory, wholeStory]);
  });
});
