import { expect, it } from 'vitest';
import { decodeForeignText, decodeText, showBytes } from './text-file.ts';

const clean = 'a "Zürich \uFFFD"\nb 2\n';
const windows = clean.replaceAll('\n', '\r\n');

it.each([
  ['UTF-8', Buffer.from(clean)],
  ['a byte order mark', Buffer.from(`\uFEFF${clean}`)],
  ['the byte order mark of a second file', Buffer.from(clean.replace('b 2', '\uFEFFb 2'))],
  ['the line ends of Windows', Buffer.from(windows)],
  ['carriage returns', Buffer.from(clean.replaceAll('\n', '\r'))],
  ['UTF-16 from PowerShell', Buffer.from(`\uFEFF${windows}`, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\uFEFF${windows}`, 'utf16le').swap16()],
])('a file with %s reads as the clean file', (_what, bytes) => {
  expect([decodeText(bytes, 'a.txt'), decodeForeignText(bytes)]).toEqual([clean, clean]);
});

it.each([
  ['Latin-1', Buffer.from('a 1\n# Zürich\n', 'latin1')],
  ['UTF-16 without its mark', Buffer.from('a 1\n', 'utf16le')],
  ['UTF-16 that is cut within a character', Buffer.from('\uFEFFa 1', 'utf16le').subarray(0, -1)],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
])('a file in %s gets an error that names the file and the cause', (_what, bytes) => {
  expect(() => decodeText(bytes, 'a.txt')).toThrow(/^a\.txt has another encoding than UTF-8.* Save it as UTF-8/);
});

it('an invalid byte in a foreign text costs one character', () => {
  expect(decodeForeignText(Buffer.from('# Zürich\nnameserver ::1\n', 'latin1'))).toBe(
    '# Z\uFFFDrich\nnameserver ::1\n',
  );
});

it('bytes are shown as text if they are UTF-8, and otherwise with escapes', () => {
  expect([showBytes(Buffer.from('cassé')), showBytes(Buffer.from('cassé', 'latin1'))]).toEqual(['cassé', 'cass\\xe9']);
});
