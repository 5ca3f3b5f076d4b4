import { expect, it } from 'vitest';
import { decodeUtf8, encodeUtf8, truncateText } from './utf8.js';

it.for([0, 1, 4_095, 4_096, 4_097, 200_000])('a text of %i characters is decoded whole', (length) => {
  const text = Array.from({ length }, (_, i) => ['a', 'ö', '€', '🐦', '\n'][i % 5]).join('');
  expect(decodeUtf8(encodeUtf8(text))).toBe(text);
});

it('a text is truncated only if its bytes exceed the limit', () => {
  expect([5, 6, 7].map((maxBytes) => truncateText('€€', maxBytes))).toEqual(['€', '€€', '€€']);
});
