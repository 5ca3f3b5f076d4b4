import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readSettingsFile, readSettingsText } from './settings-file.ts';

function textOf(bytes: Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-settings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'node.env'), bytes);
  return readSettingsText(join(folder, 'node.env'));
}

it.each([
  ['zone=a # the old hall', 'zone=a'],
  ['zone=a\t#old', 'zone=a'],
  ['"/a # b" # it\'s here', '/a # b'],
  [" 'a b ' ", 'a b'],
  ['room=Room #5', 'room=Room #5'],
  ['https://a.example/#b', 'https://a.example/#b'],
  [' # none yet', ''],
  ['""', ''],
])('the line A=%s has the value %j', (written, value) => {
  expect(readSettingsFile(`A=${written}\n`, 'node.env')).toEqual({ ok: true, value: { A: value } });
});

it('a comment after a path without quotes is an error', () => {
  expect(readSettingsFile('A=/data # big disk', 'node.env')).toMatchObject({
    reason: expect.stringMatching(/^node.env, line 1: .*put the path in quotes/),
  });
});

it('a stored file with comments in Latin-1 keeps its settings, and the bytes of its comments', () => {
  const bytes = Buffer.concat([
    Buffer.from('\uFEFF'),
    Buffer.from('# Zürich\r\nA=1 # für alle\r\n', 'latin1'),
    Buffer.from('B=à#é # größer\r\n'),
  ]);
  expect(textOf(bytes)).toBe('# Z\\xfcrich\nA=1 # f\\xfcr alle\nB=à#é # größer\n');
});

it('a file in UTF-16 with its mark is read', () => {
  expect(textOf(Buffer.from('\uFEFF# Zürich\r\nA=ü\r\n', 'utf16le'))).toBe('# Zürich\nA=ü\n');
});

it.each(['A=Zürich', 'A="a # für"', 'A=Raum #5 für'])('the value in %j is rejected in Latin-1', (line) => {
  expect(() => textOf(Buffer.from(line, 'latin1'))).toThrow(/node\.env has another encoding than UTF-8/);
});
