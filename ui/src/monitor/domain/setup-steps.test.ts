import { expect, it } from 'vitest';
import { checkUrlsOf, plainNameOf, proposeCheckName } from './setup-steps.ts';

it('the proposed name of a check is free, and has no password', () => {
  expect(proposeCheckName('https://kim:secret@shop.example/health', ['shop.example'])).toBe('shop.example-2');
});

it('a typed name becomes a name that a policy accepts', () => {
  expect([' My photos ', 'Büro (2. OG)', '#1'].map(plainNameOf)).toEqual(['My-photos', 'Büro-2.-OG', '1']);
});

it.each([
  ['10.78.0.1:3000', ['http://10.78.0.1:3000', 'https://10.78.0.1:3000']],
  ['nas:8443/a:1', ['https://nas:8443/a:1', 'http://nas:8443/a:1']],
  ['shop.example', ['https://shop.example', 'http://shop.example']],
  ['tcp://db-1:5432', ['tcp://db-1:5432']],
])('the typed address %s means one of %j', (typed, urls) => {
  expect(checkUrlsOf(typed)).toEqual(urls);
});
