import { readTime } from '@starling/runtime';
import { afterEach, expect, it, vi } from 'vitest';
import { useTerminal } from './terminal.fixture.ts';
import { timeOf } from './terminal.ts';

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

it.each([
  [-345, '04:15 UTC+5:45'],
  [480, '14:30 UTC-8'],
  [0, '22:30 UTC'],
])('a terminal with the offset %i shows %s, which reads as the same time, and a pipe gets UTC', (offset, text) => {
  const [time, now] = ['2026-01-01T22:30:00.000Z', '2026-01-01T23:00:00.000Z'];
  vi.spyOn(Date.prototype, 'getTimezoneOffset').mockReturnValue(offset);
  expect(timeOf(time, now)).toBe('22:30 UTC');
  useTerminal({});
  expect(timeOf(time, now)).toBe(text);
  expect(readTime(text, Date.parse(now))).toEqual({ ok: true, value: Date.parse(time) });
});
