import { expect, it } from 'vitest';
import { readPolicy } from '../../core/policy/policy.ts';
import { openSpanOf } from './windows.ts';

async function read(fields: string) {
  const policy = await readPolicy(`windows: { backup: { ${fields} } }`);
  if (!policy.ok) throw new Error(policy.reason);
  return policy.value;
}

it.each([
  ['days: sun, from: 02:00, to: 04:00, timezone: Europe/Berlin', '2027-03-21', '01:00', '03:00'],
  ['days: sun, from: 02:00, to: 04:00, timezone: Europe/Berlin', '2027-04-04', '00:00', '02:00'],
  // The clocks go from 02:00 to 03:00.
  ['days: sun, from: 01:00, to: 04:00, timezone: Europe/Berlin', '2027-03-28', '00:00', '02:00'],
  ['days: sun, from: 02:00, to: 03:00, timezone: Europe/Berlin', '2027-03-28', '01:00', '02:00'],
  // The clocks go from 03:00 to 02:00.
  ['days: sun, from: 02:15, to: 02:45, timezone: Europe/Berlin', '2027-10-31', '00:15', '01:45'],
  ['days: [Saturday], from: 23:00, to: 1:30, timezone: America/New_York', '2027-01-10', '04:00', '06:30'],
  ['from: 12:00, to: 13:00, timezone: Asia/Kolkata', '2027-01-13', '06:30', '07:30'],
])('the window { %s } is open on %s from %s to %s UTC', async (fields, day, from, to) => {
  const [window] = (await read(fields)).windows;
  const startMs = Date.parse(`${day}T${from}Z`);
  const endMs = Date.parse(`${day}T${to}Z`);
  const closings = [startMs - 1, startMs, endMs - 1, endMs].map(
    (atMs) => window && (openSpanOf(window, atMs)?.endMs ?? null),
  );
  expect(closings).toEqual([null, endMs, endMs, null]);
});

it.each([
  ['mon-fri', [1, 2, 3, 4, 5]],
  ['[Fri..Mon, wed]', [5, 6, 0, 1, 3]],
])('the days %s are %j', async (text, days) => {
  expect((await read(`days: ${text}, from: 02:00, to: 04:00, timezone: UTC`)).windows).toMatchObject([{ days }]);
});

it.each([
  // The clocks go forward in this weekend.
  ['from: fri 18:00, to: Sunday 18:00', '2027-03-26T17:00Z', '2027-03-28T16:00Z'],
  ['from: mon 08:00, to: mon 07:00', '2027-01-11T07:00Z', '2027-01-18T06:00Z'],
])('the window { %s } in Berlin lasts from %s to %s', async (fields, start, end) => {
  const [window] = (await read(`${fields}, timezone: Europe/Berlin`)).windows;
  const span = { startMs: Date.parse(start), endMs: Date.parse(end) };
  const times = [span.startMs - 1, span.startMs, span.endMs - 1, span.endMs];
  expect(times.map((atMs) => window && openSpanOf(window, atMs))).toEqual([null, span, span, null]);
});

it('a window stays closed on other days', async () => {
  const [window] = (await read('days: sun, from: 00:00, to: 24:00, timezone: UTC')).windows;
  expect(window && openSpanOf(window, Date.parse('2027-01-11T12:00Z'))).toBeNull();
});

it.each([
  ['from: 02:00, to: 04:00', /"timezone" must be/],
  ['from: 02:00, to: 04:00, timezone: BST', /"timezone" must be/],
  ['from: 02:00, to: 04:00, timezone: Europe/Bonn', /"timezone" must be/],
  ['from: 2am, to: 04:00, timezone: UTC', /"from" must be a time/],
  ['days: sun, from: 24:00, to: 02:00, timezone: UTC', /name the next day/],
  ['from: 02:00, to: 02:00, timezone: UTC', /A whole day/],
  ['days: mon-fry, from: 02:00, to: 04:00, timezone: UTC', /"fry" is no day/],
  ['from: fri 18:00, to: 04:00, timezone: UTC', /both "from" and "to"/],
  ['days: sat, from: fri 18:00, to: sun 04:00, timezone: UTC', /or in "days"/],
])('the window { %s } has a clear error', async (fields, error) => {
  expect(await read(fields)).toMatchObject({ windows: [], errors: [expect.stringMatching(error)] });
});
