import { formatSpan, formatTimestamp, timeOf } from '@starling/contract';
import { describe, expect, it } from 'vitest';
import { formatDuration, parseDuration, parseSize, readDuration, readTime } from './units.ts';

describe('a duration', () => {
  it.each([
    ['500ms', '500ms'],
    ['90min', '1h30m'],
    ['1H 30 Mins', '1h30m'],
    ['1.5 days', '1d12h'],
    ['.5h', '30m'],
    ['2w', '14d'],
    ['1y', '365d'],
    ['0', '0s'],
    [formatSpan(7_500), '2h5m'],
  ])('"%s" is read as %s', (text, canonical) => {
    expect(formatDuration(parseDuration(text) ?? Number.NaN)).toBe(canonical);
    expect(parseDuration(canonical)).toBe(parseDuration(text));
  });

  it.each(['', '10', '1M', '1,5h', '1h30', '-1h', '1 month', 'h', '1e3s', '5MB'])('"%s" is rejected', (text) => {
    expect(parseDuration(text)).toBeNull();
  });

  it('is rejected outside its range, with the range', () => {
    expect(readDuration(1_000, 604_800_000)('8 days')).toEqual({
      ok: false,
      reason: '8 days is not between 1s and 7d',
    });
  });
});

describe('a time', () => {
  const now = '2026-12-22T12:00:30.000Z';
  const read = (text: string, direction?: 'future'): string => {
    const time = readTime(text, Date.parse(now), direction);
    return time.ok ? new Date(time.value).toISOString() : time.reason;
  };

  it.each([
    ['2026-12-22T10:00:00.250Z', '2026-12-22T10:00:00.250Z'],
    ['2026-12-22 10:00:00 +0100', '2026-12-22T09:00:00.000Z'],
    ['2026-12-22 10:00-05:30', '2026-12-22T15:30:00.000Z'],
    ['5:30 utc', '2026-12-22T05:30:00.000Z'],
    ['23:30 UTC', '2026-12-21T23:30:00.000Z'],
    ['00:30 UTC+13', '2026-12-22T11:30:00.000Z'],
    ['Tue Dec 22 08:01:21 UTC 2026', '2026-12-22T08:01:21.000Z'],
    ['Tue, 22 Dec 2026 08:01:21 +0100', '2026-12-22T07:01:21.000Z'],
    ['@1797933600', '2026-12-22T10:00:00.000Z'],
    ['2 hours ago', '2026-12-22T10:00:30.000Z'],
    ['now-2h', '2026-12-22T10:00:30.000Z'],
    ['now', now],
    [timeOf('2026-12-22T05:30:10Z', now), '2026-12-22T05:30:00.000Z'],
    [timeOf('2026-12-20T05:30:10Z', now), '2026-12-20T05:30:00.000Z'],
    [formatTimestamp(1_797_933_600), '2026-12-22T10:00:00.000Z'],
  ])('"%s" is read as %s', (text, iso) => expect(read(text)).toBe(iso));

  it('lies ahead where a time in the future is asked for', () => {
    expect(read('05:30 UTC', 'future')).toBe('2026-12-23T05:30:00.000Z');
    expect(read('2h', 'future')).toBe('2026-12-22T14:00:30.000Z');
  });

  it.each([
    ['2026-12-22 14:00', 'must end with a time zone'],
    ['14:00 CET', 'must end with a time zone'],
    ['2026-12-22', 'lacks a time'],
    ['2026-02-30T10:00Z', 'does not exist'],
    ['25:00 UTC', 'does not exist'],
    ['yesterday', 'neither a time'],
    ['10', 'neither a time'],
  ])('"%s" is rejected, with the cause', (text, reason) => expect(read(text)).toContain(reason));
});

describe('a size', () => {
  it.each([
    ['512', 512],
    ['512 B', 512],
    ['500MB', 500e6],
    ['500mb', 500e6],
    ['2 kB', 2_000],
    ['1.5 GiB', 1.5 * 2 ** 30],
    ['2Gi', 2 ** 31],
    ['500m', 500 * 2 ** 20],
  ])('"%s" is %d bytes', (text, bytes) => expect(parseSize(text)).toBe(bytes));

  it.each(['', 'MB', '10Mb', '10Mbit', '1,5G', '-1G', '5min'])('"%s" is rejected', (text) => {
    expect(parseSize(text)).toBeNull();
  });
});
