import { expect, it } from 'vitest';
import { secondRunAfter } from './cron-schedule.ts';

it.each([
  ['0 3 * * 1-5', undefined, '2027-01-05T03:00:00.000Z'],
  ['0 3 ? * *', 'Europe/Berlin', '2027-01-03T02:00:00.000Z'],
  ['@hourly', undefined, '2027-01-01T14:00:00.000Z'],
  ['@every 1h5m', undefined, '2027-01-01T14:10:10.000Z'],
  ['5/15 * * * *', undefined, '2027-01-01T12:20:00.000Z'],
  ['0 3 * * *', 'Nowhere/Land', undefined],
])('after a Friday noon, the second run of "%s" in the zone %s is due at %s', (schedule, zone, due) => {
  const dueMs = secondRunAfter(Date.parse('2027-01-01T12:00:10Z'), schedule, zone);
  expect(dueMs && new Date(dueMs).toISOString()).toBe(due);
});
