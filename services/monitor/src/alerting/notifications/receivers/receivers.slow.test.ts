import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../../test/support/findings.ts';
import { imitatedTypes, imitateReceivers } from '../../../../../../test/support/receiver-imitations.ts';
import { readSink, receivers } from '../addresses.ts';
import { HttpClient } from '../http-client.ts';
import type { Notification, MessageItem } from '../message.ts';
import { alertmanager, ntfy, webhook } from './index.ts';

const node = 'ab'.repeat(32);
const now = new Date('2026-12-18T15:00:00Z');
const context = { cluster: 'lab', sender: 'node-1', pageUrl: 'https://page.example/', now };
const client = new HttpClient({ environment: {}, userAgent: 'test' });

function item(text: string, fields: Partial<MessageItem> = {}): MessageItem {
  const since = '2026-12-18T14:20:00Z';
  return {
    finding: findingOf(node, 'filesystem-full:/data', { name: 'node-4', text, since }),
    status: 'begun',
    ...fields,
  };
}

it('every receiver but Alertmanager and mail, whose real servers are tested, has an imitation', () => {
  expect(receivers.map(({ type }) => type).sort()).toEqual([...imitatedTypes, 'alertmanager', 'mail'].sort());
});

async function sendTo(type: string, items: Notification['items'], pageUrl = context.pageUrl, parameters = '') {
  const imitations = await imitateReceivers();
  const address = imitations.addressOf(type) + parameters;
  const { receiver, url } = sinkOf(address);
  await client.send({ url: url(), ...receiver.request({ items }, { ...context, pageUrl }, url()) });
  return imitations.outcomes(type)[0];
}

function sinkOf(address: string) {
  const sink = readSink(address);
  if (!sink.ok) throw new Error(sink.reason);
  return sink.value;
}

function requestTo(address: string, ...items: Notification['items']) {
  const { receiver, url } = sinkOf(address);
  return receiver.request({ items }, context, url());
}

it('the text for Slack names the network unless the network has the default name', () => {
  const { receiver, url } = sinkOf('slack:https://chat.example/hook');
  const requestIn = (cluster: string) =>
    JSON.stringify(receiver.request({ items: [item('/data is full')] }, { ...context, cluster }, url()));
  expect(requestIn('lab')).toContain('Cluster lab');
  expect(requestIn('starling')).not.toContain('Cluster');
});

describe.each(imitatedTypes.filter((type) => type !== 'pagerduty'))('%s', (type) => {
  const send = (items: Notification['items']) => sendTo(type, items);

  it('shows both full disks of one machine, with severity, zone and link', async () => {
    const outcome = await send([item('/data is 97.1 % full', { zone: 'b' }), item('/var_log is 95 % full')]);
    expect(outcome?.shown).toContain(
      `${type === 'webhook' ? '' : 'Critical: '}node-4: /data is 97.1 % full, since 14:20 UTC (zone b)`,
    );
    expect(outcome?.shown).toContain('node-4: /var_log is 95 % full');
    expect(outcome?.shown).toContain(`https://page.example/?node=${node}`);
  });

  it.each(['a', '&', '\\', '"', '😀'])(
    'shows the first of 3,000 long problems of %s, and counts the others',
    async (letter) => {
      const long = item(letter.repeat(2_000));
      const shown = (await send([long, ...Array<MessageItem>(2_999).fill(long)]))?.shown ?? '';
      const named = shown.split(/(?<!on )node-4: /).length - 1;
      expect(named).toBeGreaterThan(0);
      expect(shown).toContain(`and ${3_000 - named} more`);
    },
  );

  it('shows the text of a user as text', async () => {
    const outcome = await send([item('<!channel> R&D @all @everyone <users/all> [x](http://x.example) {{DATE(1)}}')]);
    expect(outcome?.hasMarkup ?? false).toBe(false);
    expect(outcome?.shown).toMatch(/!channel. R&D/);
  });
});

const crash = (service: string, fields: Partial<MessageItem> = {}): MessageItem => ({
  finding: {
    ...findingOf(node, 'port-closed:5432', {
      name: 'db-1',
      about: `port/${node}/5432`,
      evidence: { unit: 'postgresql.service' },
    }),
    title: `${service} on db-1 is down`,
  },
  status: 'begun',
  ...fields,
});

describe.each(imitatedTypes.filter((type) => type !== 'pagerduty' && type !== 'webhook'))('%s', (type) => {
  it.each(['https://page.example/', 'http://web-1:8080/'])(
    'shows the title, the first command, and a link at %s that offers to acknowledge',
    async (pageUrl) => {
      const shown = (await sendTo(type, [crash('Bücher')], pageUrl))?.shown;
      expect(shown).toContain('Critical: Bücher on db-1 is down');
      expect(shown).toMatch(/Try first, on db-1:`?\n`?journalctl -u postgresql.service -n 50`?$/m);
      expect(shown).toMatch(new RegExp(`${pageUrl}\\?\\S*incident=\\S+&action=acknowledge`));
    },
  );

  it('shows a command with @ unchanged, so that people can copy it', async () => {
    const { finding } = crash('db');
    const templated = { ...finding, since: '2026-12-18T14:20:00Z', evidence: { unit: 'postgresql@16-main.service' } };
    const shown = (await sendTo(type, [{ finding: templated, status: 'begun' }]))?.shown;
    expect(shown).toContain('journalctl -u postgresql@16-main.service --since "2026-12-18 14:19 UTC"');
  });

  it('repeats the title in a resolved message, adds the duration, and offers no action', async () => {
    const shown = (await sendTo(type, [crash('db', { status: 'ended', durationSeconds: 92 })]))?.shown;
    expect(shown).toMatch(/Resolved: db on db-1 is down[^]* after 1 min 32 s/);
    expect(shown).not.toMatch(/acknowledge|Try first/i);
  });

  it.each(['<!channel> @all [x](http://x.example) {{DATE(1)}}\n', '😀&'.repeat(200)])(
    'shows the service %j as text in the title',
    async (service) => {
      const outcome = await sendTo(type, [crash(service, { status: 'ended', durationSeconds: 1e7 }), item('full')]);
      expect([outcome?.shown?.includes('db-1'), outcome?.hasMarkup ?? false]).toEqual([true, false]);
    },
  );
});

function afterRelease(command: string): MessageItem {
  const { finding } = item('full');
  const wayBack = { text: 'go back', command, note: 'Mind the data.' };
  const lead = { type: 'change', title: 'a release', text: 'Changed just before: a release', wayBack } as const;
  return { finding: { ...finding, leads: [lead] }, status: 'begun' };
}

it.each(imitatedTypes.filter((type) => type !== 'pagerduty'))(
  '%s shows a way back unchanged, with its note',
  async (type) => {
    const command = `cd "$(docker ps --format '{{.Label "a_b"}}')/" && echo 'a: {"b": 1}' | docker compose --profile '*' -f - up`;
    const shown = (await sendTo(type, [afterRelease(command)]))?.shown ?? '';
    expect(shown.replaceAll('`', '')).toContain(`${command}\nMind the data.`);
  },
);

it('the text of a webhook has a command that works without decoding, or no command', () => {
  const textOf = (command: string): string =>
    JSON.parse(requestTo('https://hook.example', afterRelease(command)).body).text;
  expect(textOf('test -d a && ln -sfn a b')).toContain('Way back: test -d a && ln -sfn a b\n');
  expect(textOf('systemctl restart shop@all.service')).not.toMatch(/Way back|Mind/);
});

it('the subject of a mail names the service, and a webhook gets the same parts as fields', () => {
  expect(requestTo('smtp://mail.example.org?to=ops@example.org', crash('postgresql'))).toMatchObject({
    headers: { subject: '[Critical] postgresql on db-1 is down (Starling: lab)' },
    body: expect.stringMatching(/\nTry first.*\njournalctl.*\n\nOpen: https:.*\nAcknowledge: https:/),
  });
  expect(JSON.parse(requestTo('https://hook.example', crash('postgresql')).body)).toMatchObject({
    title: 'Critical: postgresql on db-1 is down',
    firstCommand: expect.stringContaining('journalctl'),
    acknowledgeLink: expect.stringContaining('action=acknowledge'),
  });
});

it('a webhook gets the documented fields, and limits its findings', () => {
  const one = item('/data is 97.1 % full');
  const bodyOf = (...items: Notification['items']): unknown =>
    JSON.parse(webhook.request({ items }, { ...context, pageUrl: null }).body);
  expect(bodyOf(one)).toMatchObject({
    ...{ status: 'begun', cluster: 'lab', sender: 'node-1', severity: 'critical', findings: [one.finding], omitted: 0 },
    text: 'node-4: /data is 97.1 % full, since 14:20 UTC\nTry first, on node-4: df -h',
  });
  expect(bodyOf(one, ...Array<MessageItem>(119).fill(one))).toMatchObject({ findings: { length: 100 }, omitted: 20 });
  expect(bodyOf(one, item('x', { status: 'ended', note: 'missed' }))).toMatchObject({
    findings: [{ text: one.finding.text }],
    missed: [{ text: 'x' }],
  });
});

it('ntfy has a high priority only while something is critical', () => {
  const requestOf = (status: MessageItem['status']) => ntfy.request({ items: [item('full', { status })] }, context);
  expect(requestOf('begun').headers).toMatchObject({
    priority: 'high',
    title: expect.stringMatching(/^Critical: node-4 /),
  });
  expect(requestOf('ended')).toMatchObject({
    headers: { priority: 'default' },
    body: 'node-4 no longer has this problem: "full"',
  });
});

it('Alertmanager gets the labels of a finding, gets no empty label, and ends a test by itself', () => {
  const alertOf = (one: MessageItem) =>
    (JSON.parse(alertmanager.request({ items: [one] }, context).body) as object[])[0];
  const labels = {
    alertname: 'StarlingFileSystemFull',
    cluster: 'lab',
    severity: 'critical',
    incident: expect.stringMatching(/^[0-9a-f]{8}$/),
    role: 'cause',
  };
  expect(alertOf(item('full', { zone: 'b' }))).toHaveProperty('labels', {
    ...{ ...labels, cause: 'filesystem-full', problem: 'filesystem-full:/data', node, name: 'node-4' },
    ...{ id: node, subject: 'node', zone: 'b' },
  });
  const finding = findingOf('', 'loss:a', { subject: { type: 'zone', nodes: [], name: 'zone a' } });
  expect(alertOf({ finding, status: 'begun' })).toHaveProperty('labels', {
    ...labels,
    alertname: 'StarlingLoss',
    cause: 'loss',
    problem: 'loss:a',
    name: 'zone a',
    subject: 'zone',
  });
  expect(alertOf(item('test', { note: 'test' }))).toHaveProperty('endsAt', '2026-12-18T15:01:00.000Z');
});

it('a priority, title or tag in the address wins over the default', () => {
  const full = item('full');
  const { headers } = requestTo('https://ntfy.sh/topic?priority=max&t=Lab', full);
  expect(Object.keys(headers)).toEqual(['content-type', 'tags', 'click', 'actions']);
  const bodyOf = (address: string): unknown => JSON.parse(requestTo(address, full).body);
  expect(bodyOf('https://api.pushover.net?token=a&user=b')).toMatchObject({ priority: 1 });
  expect(bodyOf('https://api.pushover.net?token=a&user=b&priority=0')).toMatchObject({ priority: '0' });
  expect(bodyOf('gotify:https://a.example?token=a&priority=3')).toMatchObject({ priority: 3 });
});

it.each([
  ['pushover', '&priority=2', {}, 2],
  ['pushover', '&priority=2&retry=30&expire=600', {}, 2],
  ['pushover', '&priority=2', { status: 'ended' }, -1],
  ['pushover', '&priority=2', { note: 'acknowledged' }, -1],
  ['pushover', '', { note: 'acknowledged' }, -1],
  ['gotify', '', { note: 'acknowledged' }, 2],
] as const)('%s with "%s" gets the item %j with the priority %d', async (type, parameters, fields, priority) => {
  expect(await sendTo(type, [item('full', fields)], context.pageUrl, parameters)).toMatchObject({ priority });
});

it('Pushover shows the text of a user as text, also if the address switches HTML on', async () => {
  expect(await sendTo('pushover', [item('<b>full</b>')], context.pageUrl, '&html=1')).toMatchObject({
    hasMarkup: false,
  });
});

it('Mattermost and mail mark only a critical message as urgent', () => {
  const marksOf = (one: MessageItem) => [
    JSON.parse(requestTo('mattermost:https://chat.example/hooks/a', one).body).priority,
    requestTo('smtp://mail.example.org?to=ops@example.org', one).headers['importance'],
  ];
  expect(marksOf(item('full'))).toEqual([{ priority: 'urgent' }, 'high']);
  expect(marksOf(item('full', { status: 'ended' }))).toEqual([undefined, undefined]);
});

describe('PagerDuty', () => {
  function eventsOf(severity: 'warning' | 'critical', fields: Partial<MessageItem> = {}, id = 'filesystem-full:/data') {
    const finding = findingOf(node, id, { severity });
    const address = `https://events.eu.pagerduty.com?routing_key=${'k'.repeat(32)}`;
    const { body, next } = requestTo(address, { finding, status: 'begun', ...fields });
    const bodies = [body, next?.body, next?.next?.body].filter((text) => text !== undefined);
    return bodies.map((text) => JSON.parse(text) as { event_action: string; dedup_key: string });
  }

  it('gets a valid event with the sentence and the link, also for a very long text', async () => {
    const outcome = await sendTo('pagerduty', [item('/data is 97.1 % full', { zone: 'b' })]);
    expect(outcome?.shown).toContain('node-4: /data is 97.1 % full, since 14:20 UTC (zone b)');
    expect(outcome?.shown).toContain('https://page.example/');
    expect(await sendTo('pagerduty', [item('😀'.repeat(2_000))])).toMatchObject({ status: 202 });
  });

  it('has one open alert for each problem, gets a new alert when a warning becomes critical, and resolves all', () => {
    const open = new Set<string>();
    const apply = (events: ReturnType<typeof eventsOf>) => {
      for (const { event_action: action, dedup_key: key } of events) open[action === 'trigger' ? 'add' : 'delete'](key);
      return [...open];
    };
    const [warning] = apply(eventsOf('warning'));
    const afterUpdate = apply(eventsOf('critical', { isUpdate: true }));
    expect(afterUpdate).toHaveLength(1);
    expect(afterUpdate).not.toContain(warning);
    expect(apply(eventsOf('critical', {}, 'filesystem-full:/var'))).toHaveLength(2);
    // The first problem has dropped from critical to warning by the time it resolves.
    expect(apply(eventsOf('warning', { status: 'ended' }))).toHaveLength(1);
    expect(apply(eventsOf('critical', { status: 'ended' }, 'filesystem-full:/var'))).toEqual([]);
  });

  it.each(['unacknowledged', 'new-harm'] as const)(
    'gets a new alert, because an acknowledged one pages nobody: %s',
    (note) => {
      const key = eventsOf('critical')[0]?.dedup_key;
      const events = eventsOf('critical', { note, isUpdate: true });
      expect(events.filter((event) => event.dedup_key === key).map((event) => event.event_action)).toEqual([
        'resolve',
        'trigger',
      ]);
    },
  );

  it('gets the service as its component, and a link that acknowledges in Starling', async () => {
    const { finding } = crash('db');
    const items: Notification['items'] = [{ finding: { ...finding, evidence: { service: 'db' } }, status: 'begun' }];
    expect((await sendTo('pagerduty', items))?.shown).toContain('action=acknowledge');
    const { body } = requestTo(`https://events.pagerduty.com?routing_key=${'k'.repeat(32)}`, ...items);
    expect(JSON.parse(body)).toMatchObject({ payload: { component: 'db' } });
  });

  it('gets the acknowledgement of a critical alert whose incident has dropped to a warning', () => {
    const [critical] = eventsOf('critical');
    expect(eventsOf('warning', { note: 'acknowledged', isUpdate: true })).toContainEqual(
      expect.objectContaining({ event_action: 'acknowledge', dedup_key: critical?.dedup_key }),
    );
  });
});

it.each([
  ['', 'raid-degraded:md0', 'StarlingRaidDegraded'],
  ['?names=shared', 'raid-degraded:md0', 'StarlingFinding'],
  ['?names=cause', 'raid-degraded:md0', 'StarlingRaidDegraded'],
  ['?names=cause', 'missing', 'StarlingMachineMissing'],
])('Alertmanager at an address with "%s" gets %s as %s', (query, id, alertname) => {
  const { body } = requestTo(`alertmanager:http://a.example${query}`, {
    finding: findingOf(node, id),
    status: 'begun',
  });
  expect(JSON.parse(body)).toMatchObject([{ labels: { alertname } }]);
});

it('the mail about an incident whose victims have recovered says "Resolved" in its subject', () => {
  const ended = item('full', { status: 'ended', note: 'harmless' });
  expect(requestTo('smtp://mail.example.org?to=ops@example.org', ended).headers['subject']).toContain('[Resolved]');
});
