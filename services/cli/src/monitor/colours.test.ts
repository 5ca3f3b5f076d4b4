import { afterEach, expect, it, vi } from 'vitest';
import { formatTable } from '../table.ts';
import { useTerminal } from '../terminal.fixture.ts';
import { coloured } from './colours.ts';

afterEach(() => void vi.restoreAllMocks());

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
