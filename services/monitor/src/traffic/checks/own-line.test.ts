import { expect, it } from 'vitest';
import { mayBeOfOwnLine } from './own-line.ts';

it.each([
  { line: 'works', isAlone: true, isDoubted: false },
  { line: 'down', isAlone: false, isDoubted: true },
  { line: 'untested', isAlone: false, isDoubted: true },
  { line: 'local', isAlone: true, isDoubted: true },
  { line: 'local', isAlone: false, isDoubted: false },
])(
  'a timeout of a public name is doubted ($isDoubted) if the line is $line and the node is alone ($isAlone)',
  (row) => {
    const check = { target: { host: 'db.example.com' }, isOnEachNode: false, machine: null, intervalMs: 30_000 };
    const vote = { outcome: 'connect-timeout', sinceMs: 5_000, strip: '1' };
    const side = { ...row, isExpired: false, lostAtMs: 0 };
    expect(mayBeOfOwnLine(check as never, vote as never, side as never)).toBe(row.isDoubted);
  },
);
