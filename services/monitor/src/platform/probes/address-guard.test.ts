/** These tests only call a pure function. Nothing is sent to the listed addresses. */
import { expect, it } from 'vitest';
import { isAllowedAddress } from './address-guard.ts';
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

it('the hosts file gives every address of a name, and ignores comments and longer names', () => {
  const text = '# 10.0.0.9 db\n10.0.0.1\tDB db.example # web\n  fd12::1 db\n10.0.0.2 db-2\nbroken db\n';
  expect(addressesInHostsFile(text, 'db')).toEqual(['10.0.0.1', 'fd12::1']);
  expect(addressesInHostsFile(text, 'web')).toEqual([]);
});
