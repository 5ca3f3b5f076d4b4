import { expect, it } from 'vitest';
import { AddressBook } from './addresses.ts';

it('a seed keeps the addresses of 16 former peers, and of the members that its services talk to', () => {
  const book = new AddressBook('seed');
  const peers = Array.from({ length: 100 }, (_, index) => `node-${index}`);
  for (const [index, peer] of peers.entries()) {
    book.onPeerUp(peer, `10.0.0.${index}:9740`);
    book.onPeerDown(peer);
    book.nodeAt('10.0.0.7');
  }
  expect(peers.filter((peer) => book.addressOf(peer) !== undefined)).toEqual(['node-7', ...peers.slice(-16)]);
});
