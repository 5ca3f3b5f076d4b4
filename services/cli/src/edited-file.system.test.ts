import * as fs from 'node:fs';
import { readTextFile } from '@starling/runtime';
import { expect, it } from 'vitest';
import { fileWith } from './edited-file.fixture.ts';
import { editTextFile } from './edited-file.ts';
import { updateSettingsFile } from './hosts/settings-file.ts';

it('an edit keeps the mode, the links and a draft beside the file', () => {
  const file = fileWith('a\n');
  fs.chmodSync(file, 0o660);
  fs.symlinkSync(file, `${file}.link`);
  fs.writeFileSync(`${file}.new`, 'draft');
  expect([editTextFile(`${file}.link`, 'a\nb\n'), editTextFile(file, 'a\nb\n')]).toEqual([true, false]);
  expect([fs.statSync(file).mode & 0o777, readTextFile(`${file}.new`)]).toEqual([0o660, 'draft']);
  fs.linkSync(file, `${file}.hard`);
  for (const text of ['a\nb\nc\n', 'c\n']) {
    editTextFile(file, text);
    expect([readTextFile(`${file}.link`), readTextFile(`${file}.hard`)]).toEqual([text, text]);
  }
});

it.runIf(process.getuid?.() === 0)("an edit by root keeps the file's owner and group", () => {
  const file = fileWith('a\n');
  fs.chownSync(file, 1_000, 1_001);
  editTextFile(file, 'b\n');
  expect(fs.statSync(file)).toMatchObject({ uid: 1_000, gid: 1_001, size: 2 });
});

it.each([
  ['  A = 1   # ours\n\n', '2', '  A = 2   # ours\n\n'],
  ['A="x # y" # ours\n', '2', 'A=2 # ours\n'],
  ["A='1'\n", '1', "A='1'\n"],
  ['A=team #1\n', '2', 'A=2\n'],
  ['A=1 # ours\n', '/srv', 'A="/srv" # ours\n'],
  ['A=1\n', 'a #b', 'A="a #b"\n'],
  ['', 'a #b', 'A="a #b"\n'],
  ['A= # ours\n', '2', 'A=2 # ours\n'],
  ['# ours\n\n', '2', '# ours\n\nA=2\n'],
  ['A=1', '2', 'A=2'],
  ['B=1', '2', 'B=1\nA=2\n'],
  ['', '2', 'A=2\n'],
])('setting a variable in %j to %s changes only its value', (text, value, expected) => {
  expect(updateSettingsFile(text, { A: value })).toBe(expected);
});
