import { expect, it } from 'vitest';
import { decodeUtf8, encodeUtf8, truncateText, utf8Length } from './utf8.ts';

it('a byte order mark stays part of the text', () => {
  expect(decodeUtf8(encodeUtf8('\uFEFFaö€🐦'))).toBe('\uFEFFaö€🐦');
});

it.each([
  ['an overlong form', [0xc0, 0x80]],
  ['a surrogate', [0xed, 0xa0, 0x80]],
  ['a code point beyond U+10FFFF', [0xf4, 0x90, 0x80, 0x80]],
  ['a truncated character', [0xe2, 0x82]],
])('%s is malformed, and does not affect the next text', (_, bytes) => {
  expect([decodeUtf8(Uint8Array.from(bytes)), decodeUtf8(Uint8Array.of(0x61))]).toEqual([null, 'a']);
});

it('the length of a text counts its bytes', () => {
  expect(['', 'cpu', 'aö€🐦\n'].map(utf8Length)).toEqual([0, 3, 11]);
});

it('a text is truncated only if its bytes exceed the limit', () => {
  expect([5, 6, 7].map((maxBytes) => truncateText('€€', maxBytes))).toEqual(['€', '€€', '€€']);
  expect([4, 5].map((maxBytes) => truncateText('a🐦b', maxBytes))).toEqual(['a', 'a🐦']);
});
