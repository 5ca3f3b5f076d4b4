/** These tests only call a pure function. Nothing is sent to the listed addresses. */
import { expect, it } from 'vitest';
import { isAllowedAddress, isPrivateAddress } from './address-guard.ts';
import { addressesInHostsFile } from './resolve-host.ts';

it.each([
  '169.254.0.0',
  '169.254.169.254',
  '169.254.255.255',
  '::ffff:169.254.169.254',
  '::ffff:a9fe:a9fe',
  '0:0:0:0:0:FFFF:A9FE:A9FE',
  '64:ff9b::a9fe:a9fe',
  'fe80::1',
  'febf::1',
  'fe80::1%eth0',
  'fd00:ec2::254',
  'fd20:ce::254',
  '100.100.100.200',
  '168.63.129.16',
  '0.0.0.0',
  '::',
  '224.0.0.1',
  'ff02::1',
  '255.255.255.255',
  'example.org',
  '',
])('the guard forbids "%s"', (address) => expect(isAllowedAddress(address)).toBe(false));

it.each([
  '127.0.0.1',
  '::1',
  '10.0.0.5',
  '169.253.255.255',
  '169.255.0.0',
  '100.100.100.201',
  'fd12::1',
  '64:ff9b::c000:201',
])('the guard allows %s', (address) => expect(isAllowedAddress(address)).toBe(true));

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

it('the hosts file gives every address of a name, and ignores comments and longer names', () => {
  const text = '# 10.0.0.9 db\n10.0.0.1\tDB db.example # web\n  fd12::1 db\n10.0.0.2 db-2\nbroken db\n';
  expect(addressesInHostsFile(text, 'db')).toEqual(['10.0.0.1', 'fd12::1']);
  expect(addressesInHostsFile(text, 'web')).toEqual([]);
});
