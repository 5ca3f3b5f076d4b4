import { readSpan } from '@starling/contract';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { readSince, readStart } from './time-flags.ts';

beforeAll(() => void vi.stubEnv('TZ', 'Europe/Berlin'));
afterAll(() => void vi.unstubAllEnvs());

/** A Wednesday. */
const nowMs = Date.parse('2026-12-30T08:15:00+01:00');

it.each([
  ['yesterday', '2026-12-28T23:00'],
  ['02:00', '2026-12-30T01:00'],
  ['10pm', '2026-12-29T21:00'],
  ['Monday 9am', '2026-12-28T08:00'],
  ['last night', '2026-12-29T17:00'],
  ['2026-12-22 14:00', '2026-12-22T13:00'],
  ['05:30 UTC', '2026-12-30T05:30'],
  ['yesterday 14:00 UTC', '2026-12-29T14:00'],
  ['Sun 25 Oct 02:30 UTC+2', '2026-10-25T00:30'],
  ['Sun 25 Oct 02:30 UTC+1', '2026-10-25T01:30'],
])('--since "%s" is the same time for a summary and for the other commands', (text, utc) => {
  expect(readSince(text, 7, nowMs)).toBe(`${utc}:00.000Z`);
  expect(readSpan(`from ${text} to now`, nowMs)).toMatchObject({ value: { fromMs: Date.parse(`${utc}Z`) } });
});

it.each(['1M', '1/2', 'tomorrow', 'today 23:00', '2026-02-30 10:00', '14:00 CET'])(
  'no command accepts --since "%s"',
  (text) => {
    expect(() => readSince(text, 7, nowMs)).toThrow(/^--since "/);
    expect(readSpan(`from ${text} to now`, nowMs).ok).toBe(false);
  },
);

it.each([
  ['in 90 min', '1h30m'],
  ['22:00', '2026-12-30T21:00:00.000Z'],
  ['2am', '2026-12-31T01:00:00.000Z'],
  ['06:00 UTC', '2026-12-31T06:00:00.000Z'],
  ['tomorrow 2am', '2026-12-31T01:00:00.000Z'],
  ['friday 22:00', '2027-01-01T21:00:00.000Z'],
  ['wednesday 22:00', '2026-12-30T21:00:00.000Z'],
  ['wednesday 2am', '2027-01-06T01:00:00.000Z'],
  ['today 2am', '2026-12-30T01:00:00.000Z'],
  ['jan 3 02:00', '2027-01-03T01:00:00.000Z'],
  ['2027-01-03 02:00', '2027-01-03T01:00:00.000Z'],
  ['weekend', '2027-01-01T17:00:00.000Z'],
])('--start "%s" is sent as %s', (text, sent) => {
  expect(readStart(text, nowMs)).toBe(sent);
});

it('a start that is no time names the flag', () => {
  expect(() => readStart('soon', nowMs)).toThrow(/^--start "soon" is no time\. Write "3h", "22:00"/);
});
