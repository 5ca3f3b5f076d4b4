import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addCheck } from '@starling/monitor/policy';
import { readTextFile } from '@starling/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { editTextFile } from './edited-file.ts';
import { updateSettingsFile } from './hosts/settings-file.ts';
import { readPolicyFile } from './monitor/policy/policy-file.ts';

function fileWith(content: string | Buffer): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'starling-edit-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.writeFileSync(join(folder, 'policy.yaml'), content);
  return join(folder, 'policy.yaml');
}

const before = '# Prüfungen\nchecks:\n  db: tcp://db:1 # main\n\nrules: {}\n';
const after = before.replace('main\n', 'main\n  shop: tcp://shop:1\n');
const withCrlf = (text: string): string => text.replaceAll('\n', '\r\n');

it.each([
  ['the line ends of Windows', Buffer.from(withCrlf(before))],
  ['a byte order mark', Buffer.from(`\uFEFF${before}`)],
  ['UTF-16', Buffer.from(`\uFEFF${withCrlf(before)}`, 'utf16le')],
])('a policy with %s gains one line, and becomes plain UTF-8', async (_title, bytes) => {
  const file = fileWith(bytes);
  const added = await addCheck(await readPolicyFile(file), 'shop', { url: 'tcp://shop:1' });
  if (added.ok) editTextFile(file, added.value.text);
  expect(fs.readFileSync(file)).toEqual(Buffer.from(after));
});

it('a policy in Latin-1 is rejected before an edit', async () => {
  const file = fileWith(Buffer.from(before, 'latin1'));
  await expect(readPolicyFile(file)).rejects.toThrow(`${file} has another encoding than UTF-8`);
});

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
