import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { formatLocalPeriod } from './local-times.ts';
import { readSpan } from './time-span.ts';

beforeAll(() => void vi.stubEnv('TZ', 'Europe/Berlin'));
afterAll(() => void vi.unstubAllEnvs());

/** A Wednesday. */
const morning = '2026-12-30T08:15:00+01:00';

function read(text: string, now: string = morning): string {
  const span = readSpan(text, Date.parse(now));
  if (!span.ok) return span.reason;
  const { fromMs, toMs } = span.value;
  return formatLocalPeriod({ start: new Date(fromMs).toISOString(), end: new Date(toMs).toISOString() });
}

it.each([
  ['last night', 'Tue 29 Dec 18:00 to Wed 30 Dec 08:15'],
  [' Last  Night ', 'Tue 29 Dec 18:00 to Wed 30 Dec 08:15'],
  ['yesterday', 'Tue 29 Dec 00:00 to Wed 30 Dec 00:00'],
  ['since yesterday', 'Tue 29 Dec 00:00 to Wed 30 Dec 08:15'],
  ['this morning', 'Wed 30 Dec 00:00 to 08:15'],
  ['friday night', 'Fri 25 Dec 18:00 to Sat 26 Dec 09:00'],
  ['wednesday night', 'Wed 23 Dec 18:00 to Thu 24 Dec 09:00'],
  ['weekend', 'Fri 25 Dec 18:00 to Mon 28 Dec 09:00'],
  ['last wednesday', 'Wed 23 Dec 00:00 to Thu 24 Dec 00:00'],
  ['this week', 'Mon 28 Dec 00:00 to Wed 30 Dec 08:15'],
  ['3h', 'Wed 30 Dec 05:15 to 08:15'],
  ['last hour', 'Wed 30 Dec 07:15 to 08:15'],
  ['last 24 hours', 'Tue 29 Dec 08:15 to Wed 30 Dec 08:15'],
  ['last month', 'Sun 29 Nov 08:15 to Wed 30 Dec 08:15'],
  ['from 3 hours ago to 1h', 'Wed 30 Dec 05:15 to 07:15'],
  ['22:00-06:00', 'Tue 29 Dec 22:00 to Wed 30 Dec 06:00'],
  ['between 2am and 4:30 am', 'Wed 30 Dec 02:00 to 04:30'],
  ['fri 10pm until 12am', 'Fri 25 Dec 22:00 to Sat 26 Dec 00:00'],
  ['yesterday at noon to midnight', 'Tue 29 Dec 12:00 to Wed 30 Dec 00:00'],
  ['2026-12-24 to 2026-12-26', 'Thu 24 Dec 00:00 to Sun 27 Dec 00:00'],
  ['Tue 29 Dec 22:10 to 22:19', 'Tue 29 Dec 22:10 to 22:19'],
  ['dec 31', 'Wed 31 Dec 00:00 to Thu 1 Jan 00:00'],
  ['2026-12-29T14:00 to 2026-12-29T14:00:00Z', 'Tue 29 Dec 14:00 to 15:00'],
  ['from 02:00 UTC to now', 'Wed 30 Dec 03:00 to 08:15'],
])('"%s" is %s', (text, expected) => {
  expect(read(text)).toBe(expected);
});

it('last night is the night before in the evening, and has 16 hours when the clocks go back', () => {
  expect(read('last night', '2026-12-30T23:00:00+01:00')).toBe('Tue 29 Dec 18:00 to Wed 30 Dec 09:00');
  expect(readSpan('last night', Date.parse('2026-10-25T12:00:00Z'))).toEqual({
    ok: true,
    value: { fromMs: Date.parse('2026-10-24T16:00:00Z'), toMs: Date.parse('2026-10-25T08:00:00Z') },
  });
});

it('a time in the hour that the clocks repeat shows its offset', () => {
  const periodOf = (start: string, end: string): string =>
    formatLocalPeriod({ start: `2027-10-${start}Z`, end: `2027-10-${end}Z` });
  expect(periodOf('31T00:30', '31T01:10')).toBe('Sun 31 Oct 02:30 UTC+2 to 02:10 UTC+1');
  expect(periodOf('30T23:59', '31T02:00')).toBe('Sun 31 Oct 01:59 to 03:00');
});

it.each([
  ['', /is no span of time\. Write "last night"/],
  ['1/2', /is no span of time/],
  ['2026-02-30', /is no span of time/],
  ['25:00', /is no span of time/],
  ['13pm', /is no span of time/],
  ['today 23:00', /has not begun yet/],
  ['today to monday', /ends before it begins/],
  ['9999 years', /begins too long ago/],
])('"%s" is rejected', (text, reason) => {
  expect(read(text)).toMatch(reason);
});
