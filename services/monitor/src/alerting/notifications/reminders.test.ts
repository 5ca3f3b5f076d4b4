import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import type { MessageItem } from './message.ts';
import { Reminders } from './reminders.ts';

it('Alertmanager keeps the alert of a muted cause for as long as the cause has a victim', () => {
  const silence = { id: 'mute:redis', until: '9999-12-31T00:00:00.000Z', reason: '', by: 'the policy' };
  const redis = { ...findingOf('db', 'port-closed:6379'), isQuiet: true, silence };
  const incident = { id: '1', causeKey: redis.key, kind: redis.cause, severity: 'critical' } as const;
  const cause: MessageItem = { finding: redis, status: 'begun', incident };
  const victim: MessageItem = { finding: findingOf('web', 'check-down'), status: 'begun', incident };
  const reminders = new Reminders();
  const statusOfCauseWith = (items: readonly MessageItem[]): string | undefined => {
    reminders.update(items, { cluster: 'starling' }, 0);
    return reminders.message(({ finding }) => finding.key === redis.key)?.items[0].status;
  };
  expect([statusOfCauseWith([cause, victim]), statusOfCauseWith([cause])]).toEqual(['begun', 'ended']);
});
