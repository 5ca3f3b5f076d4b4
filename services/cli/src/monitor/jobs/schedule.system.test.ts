import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseSchedule } from './schedule.ts';
import { candidateZones, timeZoneOf } from './time-zones.ts';

const nextRun = (lines: string[], zones: string[], start: string) =>
  new Date(parseSchedule(lines, zones.map(timeZoneOf))(Date.parse(start) + 10_000, Date.parse(start))).toISOString();

it.each([
  ['on the schedule of the host', '2027-01-11T03:00:01Z', '2027-01-12T03:00'],
  ['on the schedule of the other zone', '2027-01-11T08:00:40Z', '2027-01-12T08:00'],
  ['by hand, so the later run counts', '2027-01-11T01:00:00Z', '2027-01-11T08:00'],
  ['by hand between the runs of both zones', '2027-01-11T05:00:00Z', '2027-01-12T03:00'],
])('a daily job starts %s', (_, start, next) => {
  expect(nextRun(['0 3 * * *'], ['UTC', 'America/New_York'], start)).toContain(next);
});

it('a zone that fits the start wins against a zone with a later run', () => {
  expect(nextRun(['0 3,4 * * *'], ['UTC', 'Asia/Tokyo'], '2027-01-11T03:00:01Z')).toContain('2027-01-11T04:00');
});

it('the variables of a job only add zones to the zone of the host', () => {
  const offsetsOf = (env: NodeJS.ProcessEnv) => candidateZones(env).map((zone) => zone(Date.UTC(2027, 0)) / 3_600_000);
  expect(offsetsOf({ CRON_TZ: 'Asia/Kolkata', TZ: 'America/St_Johns' })).toEqual([...offsetsOf({}), 5.5, -3.5]);
});

it.each([
  [['0 12 * * *', '17:30'], '2027-01-11T11:00:01Z', '2027-01-11T16:30'],
  [['*/5 * * * *'], '2027-03-28T00:55:01Z', '2027-03-28T01:00'],
  [['02:30'], '2027-03-27T01:30:01Z', '2027-03-29T00:30'],
  [['30 2 * * *'], '2027-10-31T00:30:01Z', '2027-11-01T01:30'],
  [['OnCalendar=daily Asia/Tokyo'], '2027-01-11T11:00:00Z', '2027-01-11T15:00'],
])('in Berlin, the schedule %j runs after %s at %s', (lines, start, next) => {
  expect(nextRun(lines, ['Europe/Berlin'], start)).toContain(next);
});

it
  .skipIf(!existsSync('/usr/bin/systemd-analyze'))
  .each([
    '*-*-* 03:00:00',
    'Sat,Thu,Mon..Wed 2,1:23',
    'Wed, 17:48',
    'monday *-12-* 17:00',
    'mon,fri *-1/2-1,3 *:30:45',
    '12..14:10,20,30',
    '*:2/3',
    '8..18/4:00',
    '*-02~03',
    'Mon *-05~07/1',
    '*-*~1..3 12:00',
    '40-02..04-05',
    'weekly Pacific/Auckland',
    'Sun 04:00 UTC',
    'hourly',
    'quarterly',
    'semiannually',
  ])('the next run of "%s" is the one that systemd computes', (line) => {
  const answer = execFileSync('systemd-analyze', ['calendar', '--base-time=2027-01-11 12:34:56 UTC', line], {
    env: { ...process.env, TZ: 'UTC' },
    encoding: 'utf8',
  });
  const [, date, time] = /Next elapse: \w+ (\S+) (\S+)/.exec(answer) ?? [];
  expect(nextRun([line], ['UTC'], '2027-01-11T12:34:46Z')).toBe(`${date}T${time}.000Z`);
});

it.each(['', 'nightly', '25:00', '*-02-30', '03:00 Mars/Olympus', '*:0/0', '3'])(
  'the line "%s" is rejected',
  (line) => {
    expect(() => parseSchedule([line], [])).toThrow(/five fields|no date matches/);
  },
);
