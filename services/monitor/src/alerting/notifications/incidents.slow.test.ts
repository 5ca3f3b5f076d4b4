/** These tests check that a cause and its victims are one message for people, and stay single findings for programs. */
import { type Finding, happened, incidentLabelOf, inState } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { linesOf } from './message.ts';
import { type FakeReceiver, SenderNetwork } from './notifier.fixture.ts';

const chatAndWebhook = 'slack:http://chat,http://other';
const port = findingOf('a', 'port-closed:6379', { severity: 'warning', text: 'port 6379 is closed' });
const service = (name: string, fields: Partial<Finding> = {}): Finding => ({
  ...findingOf('', `down:${name}`, {
    subject: { type: 'network', nodes: [], name },
    text: 'down',
    statement: { subject: name, ...inState('down'), end: 'works again' },
    evidence: { check: name },
  }),
  ...fields,
});
const victim = (name: string, cause = port, fields: Partial<Finding> = {}): Finding =>
  service(name, { role: 'affected', causeKey: cause.key, certainty: 'certain', ...fields });
const textsOf = ({ messages }: FakeReceiver): string[] =>
  messages.map((message) =>
    linesOf(message, new Date(), { maxBytes: 4_000 })
      .join(' | ')
      .replace(/ after \d[\d mins]*(?:min|s)/g, ''),
  );

async function pass(network: SenderNetwork, seconds: number, ...findings: Finding[]): Promise<void> {
  network.findings = findings;
  await network.run(seconds);
}

const begun = 'Critical: a: port 6379 is closed | Affected: shop';
const resolved = 'Resolved: a no longer has this problem: "port 6379 is closed"';

describe('an incident', () => {
  it('is one message at each end for people, while a webhook gets every finding', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    await pass(network, 10, service('shop', { awaitsCause: true }));
    await pass(network, 60, port, victim('shop'));
    await pass(network, 60, port, victim('shop'), victim('blog'));
    await pass(network, 40, service('blog'));
    await pass(network, 300);
    expect(textsOf(network.receivers.chat)).toEqual([begun, `${resolved} | Affected until then: blog, shop`]);
    expect(network.receivers.other.told).toEqual([
      'begun a port-closed:6379, down:shop',
      'begun down:blog',
      'ended down:shop',
      'ended a port-closed:6379, down:blog',
    ]);
  });

  it('waits at most 15 s longer for a cause that never comes', async () => {
    const secondsUntilSent = async (finding: Finding): Promise<number> => {
      const network = await SenderNetwork.start(3, chatAndWebhook);
      await pass(network, 60, finding);
      return network.receivers.chat.requests[0]?.second ?? Number.NaN;
    };
    const heldFor =
      (await secondsUntilSent(service('shop', { awaitsCause: true }))) - (await secondsUntilSent(service('shop')));
    expect(heldFor).toBeGreaterThan(10);
    expect(heldFor).toBeLessThanOrEqual(15);
  });

  it.each([
    [5, ['begun down:blog, down:shop']],
    [15, ['begun down:blog', 'begun down:shop']],
  ])('joins the message of a site that failed %i s earlier only if its leads have had time', async (seconds, told) => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const blog = service('blog', { awaitsCause: true });
    await pass(network, seconds, blog);
    await pass(network, 60, blog, service('shop', { awaitsCause: true }));
    expect(network.receivers.chat.told).toEqual(told);
  });

  it('closes its alert at PagerDuty when it is muted for good, and opens the alert again when the mute is removed', async () => {
    const network = await SenderNetwork.start(
      3,
      `slack:http://chat,pagerduty:http://other?routing_key=${'k'.repeat(32)}`,
    );
    const silence = { id: 'mute:old', until: '9999-01-01T00:00:00.000Z', reason: '', by: 'a' };
    const notesOf = ({ messages }: FakeReceiver): string[] =>
      messages.map(({ items: [{ status, note }] }) => note ?? status);
    await pass(network, 60, port);
    await pass(network, 60, { ...port, isQuiet: true, silence });
    // PagerDuty gets the note `superseded` as the event `resolve`.
    expect([notesOf(network.receivers.chat), notesOf(network.receivers.other)]).toEqual([
      ['begun'],
      ['begun', 'superseded'],
    ]);
    await pass(network, 60, port);
    await pass(network, 60);
    expect(notesOf(network.receivers.other)).toEqual(['begun', 'superseded', 'begun', 'ended']);
  });

  it('ends under the title that was sent, although the title has changed and the senders have restarted', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    const killed = { subject: 'shop', ...happened('was killed'), end: 'runs again' };
    await pass(network, 60, service('shop'));
    await pass(network, 120, service('shop', { text: 'killed', statement: killed }));
    network.loseRecords();
    for (const id of network.senders.keys()) network.start(id);
    await pass(network, 300);
    expect(network.receivers.chat.messages.map(({ items: [{ title }] }) => title)).toEqual([undefined, 'shop is down']);
  });

  it('sends no message for a node that is late for seconds while the victims of its machine recover', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const silent = findingOf('a', 'silent', { severity: 'warning', isQuiet: true });
    const late: Finding = { ...silent, role: 'cause', awaitsCause: true };
    await pass(network, 60, port, victim('shop'));
    await pass(network, 20, port);
    await pass(network, 8, late, { ...port, role: 'affected', causeKey: late.key, certainty: 'certain' });
    await pass(network, 60, port);
    expect(textsOf(network.receivers.chat)).toEqual([begun]);
  });

  it('keeps its id and its end after a node was late for seconds', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const silent = findingOf('a', 'silent', { severity: 'warning', isQuiet: true });
    const late: Finding = { ...silent, role: 'cause', awaitsCause: true };
    await pass(network, 60, port, victim('shop'));
    await pass(network, 5, late, { ...port, role: 'affected', causeKey: late.key }, victim('shop', late));
    await pass(network, 20, port, victim('shop'));
    await pass(network, 40, service('shop'));
    await pass(network, 20);
    expect(textsOf(network.receivers.chat)).toEqual([begun, `${resolved} | Affected until then: shop`]);
    expect(new Set(network.receivers.chat.messages.map(({ items }) => items[0].incident?.id)).size).toBe(1);
  });

  it('of a missing node has the id of that absence, although the node was late first', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const silent = findingOf('a', 'silent', { severity: 'warning', isQuiet: true });
    const late: Finding = { ...silent, role: 'cause', awaitsCause: true };
    const missing = findingOf('a', 'missing');
    await pass(network, 2, late, victim('shop', late));
    await pass(network, 30, missing, victim('shop', missing));
    const ids = network.receivers.chat.messages.map(({ items }) => items[0].incident?.id);
    expect(ids).toEqual([expect.stringContaining(incidentLabelOf(missing.key))]);
  });

  it('of a victim whose cause is silenced has the id of that victim', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const silenced = { ...port, silence: { id: '1', until: '', reason: '', by: '' } };
    await pass(network, 30, silenced);
    await pass(network, 30, silenced, victim('shop'));
    const ids = network.receivers.chat.messages.map(({ items }) => items[0].incident?.id);
    expect(ids).toEqual([expect.stringContaining(incidentLabelOf(service('shop').key))]);
  });

  it('gets an update with the same id for a late cause, and another for a higher severity', async () => {
    const network = await SenderNetwork.start(
      3,
      `slack:http://chat,pagerduty:http://other?routing_key=${'k'.repeat(32)}`,
    );
    const warning = { severity: 'warning' } as const;
    await pass(network, 60, service('shop', warning));
    await pass(network, 60, port, victim('shop', port, warning));
    await pass(network, 60, port, victim('shop'));
    await pass(network, 300);
    expect(textsOf(network.receivers.chat)).toEqual([
      'Warning: shop is down',
      'Warning: a: port 6379 is closed. This is the cause of an earlier message | Affected: shop',
      begun,
      `${resolved} | Affected until then: shop`,
    ]);
    expect(new Set(network.receivers.chat.messages.map(({ items }) => items[0].incident?.id)).size).toBe(1);
    expect(network.receivers.other.told).toEqual([
      'begun down:shop',
      'begun a port-closed:6379 (new-cause)',
      'begun down:shop (superseded)',
      'begun a port-closed:6379',
      'ended a port-closed:6379',
    ]);
  });

  it('gives a victim that outlasts the cause a message and an end of its own', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    await pass(network, 60, port, victim('shop'));
    await pass(network, 150, service('shop'));
    await pass(network, 30);
    expect(textsOf(network.receivers.chat)).toEqual([
      begun,
      'Critical: shop is down. It has not recovered with its cause',
      resolved,
      'Resolved: shop works again',
    ]);
  });

  it('does not delay a victim for a cause that vanished before anybody heard of it', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    await pass(network, 2, port, victim('shop'));
    await pass(network, 5, service('shop'));
    expect(textsOf(network.receivers.chat)).toEqual(['Critical: shop is down']);
  });

  it('under a non-alerting cause lasts as long as its victims', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    const quiet = { ...port, isQuiet: true };
    await pass(network, 60, quiet, victim('shop'));
    await pass(network, 600, quiet);
    expect(textsOf(network.receivers.chat)).toEqual([
      begun,
      'Nothing is affected any more: a: port 6379 is closed | Affected until then: shop',
    ]);
  });

  it('does not end when its victims have recovered and only one sender sees the cause alert', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    await pass(network, 60, port, victim('shop'));
    network.ownFindings.set('sender-1', [{ ...port, isQuiet: true }]);
    await pass(network, 100, port);
    expect(textsOf(network.receivers.chat)).toEqual([begun]);
  });

  it('is not repeated while one sender takes a finding for a victim, and another sender does not', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    await pass(network, 30, port, service('shop'));
    network.ownFindings.set('sender-1', [port, victim('shop')]);
    await network.run(30);
    const before = [...network.told];
    await network.run(300);
    expect(network.told).toEqual(before);
  });

  it('does not delay a victim that has recovered and fails again by itself', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    await pass(network, 60, port, victim('shop'));
    await pass(network, 5, port);
    await pass(network, 10, port, service('shop'));
    expect(textsOf(network.receivers.chat)).toEqual([begun, 'Critical: shop is down']);
  });

  it('is not repeated when a condition confirms the suspicion that was its cause', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const critical = { ...port, severity: 'critical' } as const;
    await pass(network, 30, { ...critical, isCondition: false, suspicion: 'early' }, victim('shop'));
    await pass(network, 30, { ...critical, isCondition: true }, victim('shop'));
    expect(textsOf(network.receivers.chat)).toEqual([begun]);
  });

  it('is one message for the victims of a cause that vanished before anybody heard of it', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const disk = findingOf('a', 'filesystem-full:/');
    await pass(network, 2, disk, { ...port, role: 'affected', causeKey: disk.key }, victim('shop', disk));
    await pass(network, 30, port, victim('shop'));
    expect(textsOf(network.receivers.chat)).toEqual([begun]);
  });

  it('reaches a new receiver although it has just looked like the victim of another incident', async () => {
    const network = await SenderNetwork.start(1, 'slack:http://chat');
    const warning = { severity: 'warning' } as const;
    await pass(network, 30, port, service('shop', warning));
    await pass(network, 1, port, victim('shop', port, warning));
    network.addresses += `,pagerduty:http://other?routing_key=${'k'.repeat(32)}`;
    network.start('sender-0');
    await pass(network, 60, port, service('shop', warning));
    expect(network.receivers.other.told.sort()).toEqual(['begun a port-closed:6379', 'begun down:shop']);
  });

  it('reaches a new receiver although nobody can tell at that moment whether it lasts', async () => {
    const network = await SenderNetwork.start(1, 'slack:http://chat');
    await pass(network, 30, port);
    network.set('a', { state: 'failed' });
    await pass(network, 1);
    network.addresses += `,pagerduty:http://other?routing_key=${'k'.repeat(32)}`;
    network.start('sender-0');
    await pass(network, 100);
    expect(network.receivers.other.told).toEqual(['begun a port-closed:6379']);
    network.set('a', { state: 'alive' });
    await pass(network, 60, port);
    expect(network.receivers.other.told).toEqual(['begun a port-closed:6379']);
  });

  it('gets one update when it turns out to explain a finding that had a message of its own', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    await pass(network, 60, port);
    await pass(network, 60, port, service('shop', { severity: 'warning' }));
    await pass(network, 300, port, victim('shop', port, { severity: 'warning' }));
    expect(textsOf(network.receivers.chat).slice(2)).toEqual([
      'Warning: a: port 6379 is closed. This is the cause of an earlier message | Affected: shop',
    ]);
  });

  it('gets no update for a victim that had a message of its own before this sender started', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    await pass(network, 60, port, service('shop', { severity: 'warning' }));
    const before = [...network.told];
    network.start('sender-0');
    await pass(network, 300, port, victim('shop', port, { severity: 'warning' }));
    expect(network.told).toEqual(before);
  });

  it('gets no update for the check of a finding that was its victim only for some seconds', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const app = findingOf('b', 'port-closed:80', { text: 'port 80 is closed', severity: 'warning' });
    const check = (cause: Finding) => victim('shop', cause, { cause: 'check-down', severity: 'warning' });
    await pass(network, 60, port, app, check(app));
    const before = textsOf(network.receivers.chat);
    await pass(network, 5, port, { ...app, role: 'affected', causeKey: port.key }, check(port));
    await pass(network, 60, port, app, check(app));
    expect(textsOf(network.receivers.chat)).toEqual(before);
  });

  it('gets one update when it takes over a failed check, so that the end of the former cause is no all-clear', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    const other = findingOf('b', 'port-closed:80', { text: 'port 80 is closed' });
    const check = (cause: Finding) => victim('shop', cause, { cause: 'check-down' });
    await pass(network, 60, other);
    await pass(network, 60, other, port, check(port));
    await pass(network, 300, other, check(other));
    expect(textsOf(network.receivers.chat).slice(2)).toEqual([
      resolved,
      'Critical: b: port 80 is closed. This is the cause of an earlier message | Affected: shop',
    ]);
  });

  it('gets an update for a late victim whose link to the cause is only possible', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    await pass(network, 60, port, victim('shop'));
    await pass(network, 300, port, victim('shop'), victim('blog', port, { certainty: 'possible' }));
    expect(textsOf(network.receivers.chat)).toEqual([
      begun,
      'Critical: a: port 6379 is closed. More is affected now | Affected: blog, shop',
    ]);
  });

  it.each([
    ['announced', port],
    ['acknowledged', { ...port, acknowledged: { by: 'kim', comment: '', time: '2026-12-23T00:01:00.000Z' } }],
  ])('that was %s gets one update for a check that goes down later', async (_, cause) => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    const down = { cause: 'check-down' };
    await pass(network, 60, cause, victim('shop', port, down), victim('wiki', port, { cause: 'check-slow' }));
    const before = network.told.length;
    const open = [cause, victim('shop', port, down), victim('blog', port, down)];
    await pass(network, 100, ...open, victim('wiki', port, { cause: 'check-slow' }));
    await pass(network, 100, ...open, victim('wiki', port, down));
    const update = 'Critical: a: port 6379 is closed. More is affected now | Affected: blog, shop, wiki';
    expect(textsOf(network.receivers.chat).slice(before)).toEqual([update, update]);
  });

  it('gets an update when an unreliable check goes down, although both are warnings', async () => {
    const network = await SenderNetwork.start(3, chatAndWebhook);
    const unreliable = {
      cause: 'check-unreliable',
      text: 'unreliable',
      sentence: 'shop: unreliable',
      statement: { subject: 'shop', ...inState('unreliable'), end: '' },
    };
    await pass(network, 60, service('shop', { severity: 'warning', ...unreliable }));
    await pass(network, 100, service('shop', { severity: 'warning', cause: 'check-down' }));
    expect(textsOf(network.receivers.chat)).toEqual(['Warning: shop is unreliable', 'Warning: shop is down']);
  });

  it('ends in one message after all senders have restarted', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    await pass(network, 60, port, victim('shop'));
    network.loseRecords();
    for (const id of network.senders.keys()) network.start(id);
    await pass(network, 300);
    expect(textsOf(network.receivers.chat)).toEqual([begun, `${resolved} | Affected until then: shop`]);
  });

  it('ends in time and with its id if the sender restarts while a victim may still recover', async () => {
    const network = await SenderNetwork.start(1, chatAndWebhook);
    const unit = findingOf('a', 'unit-failed:redis', { text: port.text });
    await pass(network, 60, unit, victim('shop', unit));
    await pass(network, 100, service('shop'));
    network.start('sender-0');
    await network.run(45);
    expect(textsOf(network.receivers.chat)).toEqual([
      begun,
      'Critical: shop is down. It has not recovered with its cause',
      resolved,
    ]);
    const [first, , last] = network.receivers.chat.messages.map(({ items }) => items[0].incident?.id);
    expect(last).toBe(first);
  });

  it('sends nothing while its cause is silenced, nor while its victims recover', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    const silence = { id: '1', until: '', reason: '', by: '' };
    network.silence = silence;
    await pass(network, 60, { ...port, silence }, victim('shop', port, { silence }), victim('blog', port, { silence }));
    await pass(network, 100, service('shop'), service('blog'));
    expect(network.told).toEqual([]);
    await pass(network, 60, service('blog'));
    expect(textsOf(network.receivers.chat)).toEqual(['Critical: blog is down. Its silence has ended']);
  });

  it('has one label at Alertmanager, which tells the cause from its victims', async () => {
    const network = await SenderNetwork.start(1, 'alertmanager:http://chat');
    await pass(network, 90, port, victim('shop'));
    const labels = network.receivers.chat.messages.at(-1)?.items.map((item) => item.labels);
    const incident = labels?.[0]?.['incident'];
    expect(incident).toMatch(/^[0-9a-f]{8}$/);
    expect(labels).toMatchObject([
      { incident, role: 'cause', severity: 'warning' },
      { incident, role: 'affected', severity: 'critical' },
    ]);
  });
});

describe('the end of a problem', () => {
  it('is sent by a sender that was missing itself, if the sender that has reported this is gone', async () => {
    const network = await SenderNetwork.start(2);
    network.kill('sender-1');
    await pass(network, 30, findingOf('sender-1', 'missing'));
    network.kill('sender-0');
    network.findings = [];
    network.start('sender-1');
    network.publish('sender-0', notificationsKind, network.recordOf('sender-0', notificationsKind));
    await network.run(60);
    expect(network.told).toEqual(['begun sender-1 missing', 'ended sender-1 missing']);
  });

  it('is sent to programs, and not to people, when another finding has replaced it', async () => {
    const network = await SenderNetwork.start(2, chatAndWebhook);
    await pass(network, 60, findingOf('a', 'missing'));
    await pass(network, 120, findingOf('a', 'crash-loop'));
    expect(network.told).toEqual(['begun a missing', 'begun a crash-loop']);
    expect(network.receivers.other.told).toEqual([...network.told, 'ended a missing (replaced)']);
  });

  it('is sent for a check of each machine while an ordinary check still fails', async () => {
    const network = await SenderNetwork.start(1);
    await pass(network, 30, findingOf('a', 'down:app', { evidence: { check: 'app' } }), service('shop'));
    await pass(network, 10, service('shop'));
    expect(network.told.at(-1)).toBe('ended a down:app');
    expect(network.receivers.chat.messages.at(-1)?.items[0].durationSeconds).toBe(30);
  });

  it('is sent when its machine retires', async () => {
    const network = await SenderNetwork.start(1);
    await pass(network, 30, port);
    network.set('a', { state: 'left', stopReason: 'retired' });
    await pass(network, 10);
    expect(network.told.at(-1)).toBe('ended a port-closed:6379 (removed)');
  });

  it('has the text that stood longest, not the text of its last seconds', async () => {
    const network = await SenderNetwork.start(1);
    await pass(
      network,
      60,
      service('shop', {
        text: 'down from 3 of 3 machines',
        statement: { subject: 'shop', ...inState('down'), figures: 'from 3 of 3 machines', end: 'works again' },
      }),
    );
    await pass(
      network,
      5,
      service('shop', {
        text: 'down from 2 of 3 machines',
        statement: { subject: 'shop', ...inState('down'), figures: 'from 2 of 3 machines', end: 'works again' },
      }),
    );
    await pass(network, 10);
    expect(textsOf(network.receivers.chat).at(-1)).toBe(
      'Resolved: shop works again. It was down (from 3 of 3 machines)',
    );
  });
});

it('damping announces a flapping outage again once it lasts', async () => {
  const network = await SenderNetwork.start(3);
  for (let i = 0; i < 8; i++) await pass(network, 30, ...(i % 2 === 0 ? [service('shop')] : []));
  expect(network.told.at(-1)).toBe('begun down:shop (flapping)');
  await pass(network, 100, service('shop'));
  expect(network.told.slice(5)).toEqual(['begun down:shop (lasting)']);
  await network.run(600);
  await pass(network, 10);
  expect(network.told.slice(6)).toEqual(['ended down:shop']);
});
