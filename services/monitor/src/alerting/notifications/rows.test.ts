/** The four rows of an incident, as the receivers get them. */
import { type Finding, inState, timeless } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import type { MessageItem, Notification } from './message.ts';
import { bodyLinesOf } from './presentation.ts';
import * as receivers from './receivers/index.ts';

const since = '2026-12-18T14:20:00Z';
const context = { cluster: 'lab', sender: 'a', pageUrl: null, now: new Date(since) };
const address = new URL('https://receiver.example/?routing_key=k&chat_id=1&token=t&user=u');
const command = `echo 'services: {my_app: {image: shop@sha256:${'ab'.repeat(32)}}}' | docker compose -f /srv/${'a'.repeat(280)}.yaml -f - up -d`;
const note = 'The next plain up brings the new image back.';
const shop = findingOf('', 'check-down:shop', {
  name: 'shop',
  since,
  statement: { subject: 'shop', ...inState('down'), ...timeless('HTTP status 502'), end: '' },
});

function crashOn(name: string, fields: Partial<Finding> = {}): MessageItem {
  const statement = { subject: `app on ${name}`, ...inState('down'), detail: 'port 80 has stopped listening', end: '' };
  const change = { type: 'edited', subject: '', detail: '', time: since, node: name, name, signer: name };
  const wayBack = { text: '', command, note };
  const changes = [{ ...change, text: `/etc/${name}.conf was changed`, wayBack }];
  const finding = findingOf(name, 'port-closed:80', { name, since, statement, about: `unit/${name}/app.service` });
  return { finding: { ...finding, changes, ...fields }, status: 'begun' };
}

const bodyOf = (items: Notification['items'], maxBytes = 4_000): string[] =>
  bodyLinesOf({ items }, context, { maxBytes });
const tryFirst = 'journalctl -u app.service --since "2026-12-18 14:19 UTC"';

it('a crashing service has the four rows, and none repeats the title', () => {
  const item = crashOn('web-1', { harm: { ...shop, link: 'cause' } });
  const incident = { id: '', causeKey: item.finding.key, kind: '', severity: 'critical' } as const;
  expect(bodyOf([{ ...item, incident: { ...incident, affected: 'Also affected: blog' } }])).toEqual([
    'Since 14:20 UTC: HTTP status 502',
    'Also affected: blog',
    'Cause: port 80 has stopped listening',
    'Changed just before, on web-1: /etc/web-1.conf was changed',
    'Way back, on web-1:',
    command,
    note,
    'Try first, on web-1:',
    tryFirst,
  ]);
});

it('an end says first what works again and after how long, and then names a cause but no lead', () => {
  const statement = { subject: 'shop', ...inState('down'), end: 'is up again' };
  const endOf = (link: 'cause' | 'lead'): string[] =>
    bodyOf([{ ...crashOn('web-1', { harm: { ...shop, statement, link, durationSeconds: 84 } }), status: 'ended' }]);
  const recovery = expect.stringMatching(/^shop is up again after 1 min 24 s/);
  expect([endOf('lead'), endOf('cause')]).toEqual([[recovery], [recovery, expect.stringMatching(/^app on web-1/)]]);
});

it('an end does not list its own subject as affected', () => {
  const item = crashOn('web-1', { harm: { ...shop, link: 'lead' } });
  const lines = { affected: 'Affected until then: blog, shop', alsoAffected: 'Also affected until then: blog' };
  const incident = { id: '', causeKey: item.finding.key, kind: '', severity: 'critical', ...lines } as const;
  expect(bodyOf([{ ...item, incident, status: 'ended' }]).slice(1)).toEqual(['Also affected until then: blog']);
});

it("the rows do not repeat the machine of the title's site", () => {
  const body = bodyOf([crashOn('web-1', { harm: { ...shop, node: 'web-1', link: 'cause' } })]).join('\n');
  expect(body).toMatch(/\nChanged just before: .*\nWay back:\n[^]*\nTry first:\n/);
});

it('a network with the default name has no footer, and Slack gets no empty block', () => {
  const bodyIn = (cluster: string): string =>
    JSON.stringify(receivers.slack.request({ items: [crashOn('web-1')] }, { ...context, cluster }, address));
  expect(bodyIn('lab')).toContain('Starling network lab');
  expect(bodyIn('starling')).not.toMatch(/Starling network|context/);
});

it('a figure stands in the sentence of its lead, and a wait or a change in the title is not said again', () => {
  const errors = { type: 'errors', title: 'db logs new errors', text: 'db logs new errors, 40 a minute: "full"' };
  const change = {
    type: 'change',
    title: '/a was changed on b just before',
    text: 'Changed just before, on b: /a was changed',
    belowTitle: '',
  };
  const below = (...leads: NonNullable<Finding['leads']>): string[] =>
    bodyOf([{ finding: { ...shop, leads }, status: 'begun' }]).slice(1);
  expect(below(errors, { ...change, type: 'earlier-change' })).toEqual([errors.text, change.text]);
  expect(below({ type: 'wait', title: 'db hangs', text: 'db hangs (up to 19 s)' })).toEqual([]);
  expect(below(change, errors)).toEqual([errors.text]);
});

it('each of several incidents has its own rows, and its own change comes before a shared change', () => {
  const shared = { type: 'restarted', subject: 'x', machines: 2, text: 'both, and no other machine, restarted x' };
  const lines = bodyOf([crashOn('web-1', { shared }), crashOn('web-2', { shared })]);
  expect(lines.filter((line) => /^[A-Z]/.test(line) && line !== note).map((line) => line.split(':')[0])).toEqual(
    ['web-1', 'web-2'].flatMap((name) => [
      'Critical',
      `Changed just before, on ${name}`,
      'In common',
      `Way back, on ${name}`,
      `Try first, on ${name}`,
    ]),
  );
});

it('a limit of length drops other rows before a command, and drops a command whole with its label and note', () => {
  const endings = new Set<string>();
  for (let maxBytes = 120; maxBytes < 900; maxBytes += 7) {
    const lines = bodyOf([crashOn('web-1')], maxBytes);
    const wayBack = lines.filter((line) => /Way back|echo|plain up/.test(line));
    expect([[], ['Way back, on web-1:', command, note]]).toContainEqual(wayBack);
    expect(lines.join('\n').length).toBeLessThanOrEqual(maxBytes);
    endings.add(`${wayBack.length > 0} ${lines.some((line) => line.startsWith('Changed'))}`);
  }
  expect([...endings]).toEqual(expect.arrayContaining(['false true', 'true false', 'true true']));
});

describe.each(Object.entries(receivers))('%s', (_name, receiver) => {
  it('has the way back unchanged, at the end of a line or as code', () => {
    const { body } = receiver.request({ items: [crashOn('web-1')] }, context, address);
    const [, after] = body.split(command);
    expect(after).toMatch(/^`?(?:\\n|\n|")/);
  });
});

it('Telegram marks each command as code', () => {
  const { body } = receivers.telegram.request({ items: [crashOn('web-1')] }, context, address);
  const { text, entities } = JSON.parse(body) as { text: string; entities: { offset: number; length: number }[] };
  expect(entities.slice(1).map(({ offset, length }) => text.slice(offset, offset + length))).toEqual([
    command,
    tryFirst,
  ]);
});
