/**
 * The addresses that no service check may contact, so that a check cannot be abused to read a cloud machine's
 * credentials.
 */
import { type BlockList, isIP } from 'node:net';
import { createBlockList, type Networks } from '@starling/runtime/private-addresses';

const forbiddenIpv4: Networks = [
  // Linux routes a connection to 0.0.0.0 to the local machine.
  ['0.0.0.0', 8],
  // Link-local addresses include the metadata services of most clouds.
  ['169.254.0.0', 16],
  // The metadata services of Alibaba Cloud, Azure and Oracle Cloud.
  ['100.100.100.200', 32],
  ['168.63.129.16', 32],
  ['192.0.0.192', 32],
  ['224.0.0.0', 4],
  ['255.255.255.255', 32],
];

const forbiddenIpv6: Networks = [
  ['::', 128],
  ['fe80::', 10],
  // The metadata services of AWS and Google Cloud.
  ['fd00:ec2::', 32],
  ['fd20:ce::254', 128],
  ['ff00::', 8],
];

let forbidden: BlockList | undefined;

/** Returns true if a service check may connect to this resolved IP address. Anything but an IP address is rejected. */
export function isAllowedAddress(address: string): boolean {
  const family = isIP(address);
  if (family === 0 || address.includes('%')) return false;
  return !(forbidden ??= createBlockList(forbiddenIpv4, forbiddenIpv6)).check(address, family === 4 ? 'ipv4' : 'ipv6');
}
