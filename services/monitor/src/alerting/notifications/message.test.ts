import { incidentIdOf } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { linkOf, type MessageItem, sentenceOf } from './message.ts';
import { SenderNetwork } from './notifier.fixture.ts';
import { present } from './presentation.ts';

const startMs = Date.UTC(2026, 11, 23);

/**
 * Reports each of these memory utilizations for a minute, and returns the text of the "resolved" message that follows.
 */
async function resolvedAfter(network: SenderNetwork, percents: readonly number[]): Promise<string> {
  const since = new Date(startMs + network.nowMs).toISOString();
  for (const percent of percents) {
    const evidence = { value: percent / 100, threshold: 0.18 };
    network.findings = [findingOf('a', 'memory-used', { text: `${percent} % in use`, since, evidence })];
    await network.run(60);
  }
  network.findings = [];
  await network.run(60);
  return sentenceOf(network.receivers.chat.messages.at(-1)?.items[0] as MessageItem, new Date(startMs));
}

it('a resolved message has the worst value and the duration of its own occurrence', async () => {
  const network = await SenderNetwork.start(2);
  expect(await resolvedAfter(network, [19, 32, 20])).toBe(
    'Resolved: a no longer has this problem after 3 min 01 s: "32 % in use" (the worst value)',
  );
  expect(await resolvedAfter(network, [21])).toBe(
    'Resolved: a no longer has this problem after 1 min 01 s: "21 % in use"',
  );
});

it('a sender that was down at the end of a problem states no duration', async () => {
  const network = await SenderNetwork.start(1);
  network.findings = [findingOf('a', 'disk', { since: new Date(startMs).toISOString() })];
  await network.run(30);
  network.kill('sender-0');
  network.findings = [];
  network.start('sender-0');
  await network.run(60);
  const [item] = network.receivers.chat.messages.at(-1)?.items ?? [];
  expect([item?.status, item?.durationSeconds]).toEqual(['ended', undefined]);
});

it('a message about one problem links to its incident, and a message about several to their node', () => {
  const finding = findingOf('a', 'disk', { since: new Date(startMs).toISOString() });
  const item = { finding, status: 'begun' } as const;
  const context = { cluster: '', sender: '', pageUrl: 'https://page.example/', now: new Date() };
  expect([linkOf({ items: [item] }, context), linkOf({ items: [item, item] }, context)]).toEqual([
    `https://page.example/?node=a&incident=${incidentIdOf(finding.key, startMs)}`,
    'https://page.example/?node=a',
  ]);
});

it('the title does not call a muted cause resolved when only its victims have recovered', () => {
  const silence = { id: 'mute:redis', until: '9999-12-31T00:00:00.000Z', reason: '', by: 'the policy' };
  const finding = { ...findingOf('db', 'port-closed:6379'), silence };
  const context = { cluster: 'starling', sender: 'a', pageUrl: null, now: new Date(startMs) };
  const stateOf = (note: MessageItem['note']): string =>
    present({ items: [{ finding, status: 'ended', note }] }, context).state;
  expect([stateOf('harmless'), stateOf(undefined)]).toEqual(['Muted again', 'Resolved']);
});
