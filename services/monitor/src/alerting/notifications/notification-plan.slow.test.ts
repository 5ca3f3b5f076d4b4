/** These tests check when notifications are sent, assuming that every delivery succeeds. */
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { SenderNetwork } from './notifier.fixture.ts';
import { notificationsKind } from '../../records/notification-records.ts';

const missing = (node: string) => findingOf(node, 'missing');
const silent = (node: string) => findingOf(node, 'silent', { isQuiet: true });
const disk = (node: string, severity: Finding['severity'] = 'warning') =>
  findingOf(node, 'disk:/', { isCondition: true, severity });
const silenced = (finding: Finding): Finding => ({ ...finding, silence: { id: '1', until: '', reason: '', by: '' } });

async function pass(network: SenderNetwork, seconds: number, findings: Finding[], statusOfA: Partial<NodeStatus> = {}) {
  network.findings = findings;
  network.set('a', statusOfA);
  await network.run(seconds);
}

describe('a beginning', () => {
  it('is told once, with the others of its cause, and so is the end', async () => {
    const network = await SenderNetwork.start(5);
    await pass(network, 60, [disk('a'), disk('b')]);
    await pass(network, 60, [disk('b')]);
    await pass(network, 60, [disk('a'), disk('b')]);
    expect(network.told).toEqual(['begun a disk:/, b disk:/', 'ended a disk:/', 'begun a disk:/']);
  });

  it('names nodes together that are missing within seconds, as after a partition', async () => {
    const network = await SenderNetwork.start(2);
    await pass(network, 2, [missing('a')]);
    await pass(network, 60, [missing('a'), missing('b')]);
    expect(network.told).toEqual(['begun a missing, b missing']);
  });

  it('waits for nodes that are silent, but not for ever', async () => {
    const network = await SenderNetwork.start(3);
    await pass(network, 7, [missing('a'), silent('b')]);
    await pass(network, 60, [missing('a'), missing('b')]);
    await pass(network, 30, [missing('a'), missing('b'), missing('c'), silent('d')]);
    expect(network.told).toEqual(['begun a missing, b missing', 'begun c missing']);
  });

  it('does not wait for other senders if this node is cut off, since they do not know of it', async () => {
    const network = await SenderNetwork.start(2);
    await pass(network, 4, [findingOf('a', 'cut-off')]);
    expect(network.told).toHaveLength(2);
  });

  it('is not told if it lasts a moment, is quiet, or is replaced by a common cause', async () => {
    const network = await SenderNetwork.start(2);
    const zone = findingOf('', 'zone-unreachable', { subject: { type: 'zone', nodes: ['a'], name: 'b' } });
    await pass(network, 2, [missing('a'), silent('b')], { state: 'failed' });
    await pass(network, 60, [zone, silent('b')]);
    await pass(network, 60, []);
    expect(network.told).toEqual(['begun zone-unreachable', 'ended zone-unreachable']);
  });

  it('is told within 30 seconds for every death, in whatever order the senders die', async () => {
    for (let first = 0; first < 5; first++) {
      const network = await SenderNetwork.start(5);
      for (const node of Array.from({ length: 4 }, (_, i) => `sender-${(first + i) % 5}`)) {
        network.kill(node);
        await pass(network, 30, [...network.findings, missing(node)]);
        expect(network.told.filter((text) => text.includes(`${node} missing`))).toHaveLength(1);
      }
    }
  });

  it('is repeated only if its sender dies before the others know of it', async () => {
    const network = await SenderNetwork.start(2);
    while (network.told.length === 0) await pass(network, 0.5, [missing('a')]);
    network.kill(network.receivers.chat.requests[0]?.sender ?? '');
    await network.run(30);
    expect(network.told).toEqual(['begun a missing', 'begun a missing']);
  });

  it('is told once while all senders start', async () => {
    const network = await SenderNetwork.start(0);
    for (const node of ['s', 't', 'u', 'v']) network.start(node);
    await network.run(2);
    await pass(network, 2, [missing('a')]);
    network.start('w');
    await network.run(60);
    expect(network.told).toEqual(['begun a missing']);
  });

  it('is told again when a warning becomes critical, but not when the severity comes and goes', async () => {
    const network = await SenderNetwork.start(3);
    for (const severity of ['warning', 'critical', 'warning', 'critical'] as const)
      await pass(network, 40, [disk('a', severity)]);
    await pass(network, 40, []);
    await pass(network, 40, [disk('a', 'critical')]);
    expect(network.told).toEqual(['begun a disk:/', 'begun a disk:/', 'ended a disk:/', 'begun a disk:/']);
  });

  it.each(['before', 'after'])('is not repeated if its check has no result just %s a restart', async (moment) => {
    const network = await SenderNetwork.start(1);
    const down = findingOf('a', 'check:shop', { cause: 'check-down' });
    const unknown = findingOf('a', 'check:shop', { cause: 'check-unknown', severity: 'warning', isQuiet: true });
    await pass(network, 30, [down]);
    await pass(network, moment === 'before' ? 2 : 0, [unknown]);
    network.hasEarlyFindings = moment === 'after';
    network.start('sender-0');
    await pass(network, 60, [down]);
    expect(network.told).toEqual(['begun a check:shop']);
  });

  it('of thousands of problems is one message', async () => {
    const network = await SenderNetwork.start(1);
    await pass(
      network,
      10,
      Array.from({ length: 3_000 }, (_, i) => missing(`node-${i}`)),
    );
    expect(network.receivers.chat.messages.map(({ items }) => items.length)).toEqual([3_000]);
  });

  it('is not hidden by an earlier occurrence whose end nobody told', async () => {
    const [earlier, network] = [await SenderNetwork.start(1), await SenderNetwork.start(2)];
    await pass(earlier, 10, [disk('a')]);
    network.publish('gone', notificationsKind, earlier.recordOf('sender-0', notificationsKind));
    await network.run(600);
    await pass(network, 60, [disk('a')]);
    expect(network.told).toEqual(['begun a disk:/']);
  });
});

describe('an end', () => {
  it('is not told while the machine is missing, but when it is forgotten', async () => {
    const network = await SenderNetwork.start(3);
    await pass(network, 30, [disk('a')]);
    await pass(network, 600, [missing('a')], { state: 'failed' });
    expect(network.told).toEqual(['begun a disk:/', 'begun a missing']);
    network.findings = [];
    network.nodes.delete('a');
    await network.run(60);
    expect(network.told.slice(2).sort()).toEqual(['ended a disk:/ (removed)', 'ended a missing (removed)']);
  });

  it.each<[string, Finding[], Partial<NodeStatus>]>([
    ['the conditions cannot be read', [], { unreadable: ['conditions'] }],
    ['the finding is quiet', [{ ...disk('a'), isQuiet: true }], {}],
    ['worse conditions displace it', [findingOf('a', 'more-conditions', { isQuiet: true })], {}],
  ])('is not told while %s', async (_, findings, status) => {
    const network = await SenderNetwork.start(1);
    await pass(network, 30, [disk('a')]);
    await pass(network, 600, findings, status);
    expect(network.told).toEqual(['begun a disk:/']);
    await pass(network, 30, [], { unreadable: [] });
    expect(network.told.slice(1)).toEqual(['ended a disk:/']);
  });

  it('of a bad link is not told while one of its nodes is missing', async () => {
    const network = await SenderNetwork.start(1);
    await pass(network, 30, [findingOf('', 'loss', { subject: { type: 'pair', nodes: ['b', 'a'], name: 'b and a' } })]);
    await pass(network, 60, [], { state: 'failed' });
    expect(network.told).toEqual(['begun loss']);
    await pass(network, 30, [], { state: 'alive' });
    expect(network.told.slice(1)).toEqual(['ended loss']);
  });

  it('waits after a restart of the node until its rule can have a result again', async () => {
    const network = await SenderNetwork.start(1);
    const busy = [findingOf('a', 'cpu-busy', { isCondition: true })];
    await pass(network, 30, busy);
    await pass(network, 30, [], { state: 'left' });
    await pass(network, 600, [], { state: 'alive', incarnation: 2 });
    await pass(network, 30, busy);
    expect(network.told).toEqual(['begun a cpu-busy']);
    await pass(network, 630, [], { incarnation: 3 });
    expect(network.told.slice(1)).toEqual(['ended a cpu-busy']);
  });

  it('is told after a restart of all senders, which repeat no beginning', async () => {
    const network = await SenderNetwork.start(2);
    await pass(network, 30, [disk('a'), disk('b')]);
    network.loseRecords();
    for (const id of network.senders.keys()) network.start(id);
    await pass(network, 90, [disk('b')]);
    expect(network.told).toEqual(['begun a disk:/, b disk:/', 'ended a disk:/']);
  });

  it('of a problem that flaps is told when it has stayed away, and the flapping once', async () => {
    const network = await SenderNetwork.start(3);
    for (let i = 0; i < 40; i++) await pass(network, 8, i % 2 === 0 ? [disk('a')] : []);
    await network.run(500);
    const [begun, ended] = ['begun a disk:/', 'ended a disk:/'];
    expect(network.told).toEqual([begun, ended, begun, ended, `${begun} (flapping)`]);
    await network.run(120);
    await pass(network, 20, [disk('a')]);
    await pass(network, 20, []);
    expect(network.told.slice(5)).toEqual([ended, begun, ended]);
  });
});

describe('a silence', () => {
  it('mutes a problem across a restart of the sender, and what is still wrong at its end is told', async () => {
    const network = await SenderNetwork.start(2);
    await pass(network, 60, [silenced(missing('a')), silenced(disk('b'))]);
    network.start('sender-0');
    await pass(network, 600, [silenced(missing('a'))]);
    expect(network.told).toEqual([]);
    await pass(network, 60, [missing('a')]);
    expect(network.told).toEqual(['begun a missing (silence-ended)']);
  });

  it('that begins after the message mutes worse news, and ends with another message each time', async () => {
    const network = await SenderNetwork.start(3);
    await pass(network, 30, [disk('a')]);
    for (let i = 0; i < 2; i++) {
      await pass(network, 60, [silenced(disk('a', 'critical'))]);
      await pass(network, 60, [disk('a', 'critical')]);
    }
    await pass(network, 60, [silenced(disk('a'))]);
    await pass(network, 60, []);
    const again = 'begun a disk:/ (silence-ended)';
    expect(network.told).toEqual(['begun a disk:/', again, again, 'ended a disk:/']);
  });

  it('also mutes a message that waits for a receiver', async () => {
    const network = await SenderNetwork.start(1);
    network.receivers.chat.fail();
    await pass(network, 10, [disk('a')]);
    network.receivers.chat.recover();
    await pass(network, 300, [silenced(disk('a'))]);
    expect(network.told).toEqual([]);
  });
});
