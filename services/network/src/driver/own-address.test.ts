import { expect, it } from 'vitest';
import { isDialToSelf } from './own-address.ts';

it.each([
  { title: 'its own name on Debian is the node itself', address: '127.0.1.1:9740', isSelf: true },
  { title: 'another port of its machine has a copy of the certificate', address: '127.0.0.1:9750', isSelf: false },
  { title: 'another machine has a copy of the certificate', address: '203.0.113.9:9740', isSelf: false },
])('if a node finds its own certificate, $title', ({ address, isSelf }) => {
  expect(isDialToSelf(address, 'own-certificate', 9_740)).toBe(isSelf);
});

it('a dial to the own address that has failed for another reason stays a failure', () => {
  expect(isDialToSelf('127.0.0.1:9740', 'other', 9_740)).toBe(false);
  expect(isDialToSelf('127.0.0.1:9740', undefined, 9_740)).toBe(false);
});
