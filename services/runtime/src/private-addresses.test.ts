import { expect, it } from 'vitest';
import { isPrivateAddress } from './private-addresses.ts';

it.each([
  '240.0.0.1',
  '255.255.255.254',
  '::ffff:240.0.0.1',
  '64:ff9b::f000:1',
  '192.0.0.2',
  '192.88.99.2',
  'fec0::1',
  'feff::1',
  '64:ff9b:1::a00:1',
  '100::1',
  '100:0:0:1::1',
  '2001:2::1',
  '5f00::1',
])('the address %s is private', (address) => expect(isPrivateAddress(address)).toBe(true));

it.each(['223.255.255.255', '192.0.1.1', '2001:3::1', '2a00::1', '64:ff9b::c000:101'])(
  'the address %s is public',
  (address) => expect(isPrivateAddress(address)).toBe(false),
);
