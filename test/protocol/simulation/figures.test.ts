import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withNewFigures } from '../simulator/src/figures.ts';

it('the script of the figures restores the published result of a row', () => {
  const page = readFileSync(new URL('../../../docs/reference/performance.md', import.meta.url), 'utf8');
  const row = page.split('\n').find((line) => line.includes('--plan short-stalls')) ?? '';
  const wrongRow = row.replace(/after \d/, 'after ?');
  expect(wrongRow).not.toBe(row);
  expect(withNewFigures(wrongRow)).toBe(row);
});

it('the script of the figures rejects a command that does not run', () => {
  expect(() => withNewFigures('| A | B | `--nodes 3 --plan absent` |')).toThrow('runs no plan');
});
