import { WriteStream } from 'node:tty';
import { readTime } from '@starling/runtime';
import { afterEach, expect, it, vi } from 'vitest';
import * as commands from './commands/index.ts';
import { completeWords } from './completion.ts';
import { formatTable } from './table.ts';
import { coloured, timeOf } from './terminal.ts';

function useTerminal(variables: Record<string, string | undefined>): void {
  const stdout = { isTTY: true, hasColors: () => WriteStream.prototype.hasColors(variables) };
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(stdout as typeof process.stdout);
}

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

it('a terminal gets colours that keep a table aligned, unless NO_COLOR is set', () => {
  useTerminal({ TERM: 'xterm' });
  expect(
    formatTable([
      [coloured('up'), 'a'],
      ['state', 'b'],
    ]),
  ).toBe('\u001b[32mup\u001b[0m     a\nstate  b\n');
  useTerminal({ TERM: 'xterm', NO_COLOR: '1' });
  expect(coloured('up')).toBe('up');
});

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

it.each([
  ['ch', ['changes', 'check', 'checks']],
  ['help inv', ['invitations', 'invite']],
  ['check ', ['add', 'remove']],
  ['check add shop --f', ['--file', '--force', '--from']],
  ['notify ', ['test']],
  ['apply ', []],
  ['check add --file ', []],
  ['ki', []],
])('"%s" is completed to %j', (line, candidates) => {
  expect(completeWords(Object.values(commands), line.split(' '))).toEqual(candidates);
});
