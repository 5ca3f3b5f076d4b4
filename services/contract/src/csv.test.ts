import { expect, it } from 'vitest';
import { csvCell } from './csv.ts';

it('a formula stays text, whether a spreadsheet splits at commas or at semicolons', () => {
  expect(['=1+1', '/a;=1+1;', 'a; "@b', 'a;b-c'].map(csvCell)).toEqual([
    `"'=1+1"`,
    `"/a;'=1+1;"`,
    `"a;' ""@b"`,
    '"a;b-c"',
  ]);
});
