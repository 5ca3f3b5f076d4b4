/** These tests check that an alert from before a restart is sent only as far as fresh results agree with it. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { SenderNetwork } from './notifier.fixture.ts';

const shop = (fields: Partial<Finding>): Finding => ({
  ...findingOf('', 'check:shop', { subject: { type: 'network', nodes: [], name: 'shop' }, severity: 'critical' }),
  ...fields,
});
const down = shop({ cause: 'check-down' });

it.each([
  ['the alert once a result confirms the outage', [down], { status: 'begun', finding: { cause: 'check-down' } }],
  ['"began and ended" if the first result is good', [], { status: 'ended', note: 'missed' }],
])('after a restart, a new receiver and a receiver that was owed an alert get %s', async (_, results, item) => {
  const network = await SenderNetwork.start(1, 'slack:http://chat');
  const { chat, other } = network.receivers;
  chat.fail();
  network.findings = [down];
  await network.run(30);
  chat.recover();
  network.addresses += ',http://other';
  network.start('sender-0');
  network.findings = [shop({ cause: 'check-unknown', severity: 'warning', isQuiet: true })];
  await network.run(25);
  expect([...chat.told, ...other.told]).toEqual([]);
  network.findings = results;
  await network.run(50);
  for (const { messages } of [chat, other]) expect(messages.flatMap(({ items }) => items)).toMatchObject([item]);
});
