/**
 * The addresses that no service check may contact, so that a check cannot be abused to read a cloud machine's
 * credentials.
 */
import { BlockList, isIP } from 'node:net';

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

type Networks = readonly (readonly [network: string, prefix: number])[];

/**
 * The networks that IANA's special-purpose registries call not globally reachable, and the former site-local network. The
 * forbidden networks above are not repeated. The networks for documentation count as public, because test networks use
 * them in place of the internet.
 */
const privateIpv4: Networks = [
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['172.16.0.0', 12],
  ['192.0.0.0', 24],
  ['192.88.99.2', 32],
  ['192.168.0.0', 16],
  ['198.18.0.0', 15],
  ['240.0.0.0', 4],
];
const privateIpv6: Networks = [
  ['::1', 128],
  ['64:ff9b:1::', 48],
  ['100::', 63],
  ['2001:2::', 48],
  ['5f00::', 16],
  ['fc00::', 7],
  ['fec0::', 10],
];

let forbidden: BlockList | undefined;
let internal: BlockList | undefined;

/** Returns true for a loopback or private IP address, to which a public site must not redirect a check. */
export function isPrivateAddress(address: string): boolean {
  return (internal ??= createBlockList(privateIpv4, privateIpv6)).check(address, isIP(address) === 4 ? 'ipv4' : 'ipv6');
}

/** Returns true if a service check may connect to this resolved IP address. Anything but an IP address is rejected. */
export function isAllowedAddress(address: string): boolean {
  const family = isIP(address);
  if (family === 0 || address.includes('%')) return false;
  return !(forbidden ??= createBlockList(forbiddenIpv4, forbiddenIpv6)).check(address, family === 4 ? 'ipv4' : 'ipv6');
}

/**
 * Node.js's `BlockList` does not recognize an IPv4 address that is embedded in a NAT64 address, so block that form
 * explicitly.
 */
function createBlockList(ipv4: Networks, ipv6: Networks): BlockList {
  const list = new BlockList();
  for (const [network, prefix] of ipv4) {
    list.addSubnet(network, prefix, 'ipv4');
    list.addSubnet(`64:ff9b::${network}`, 96 + prefix, 'ipv6');
  }
  for (const [network, prefix] of ipv6) list.addSubnet(network, prefix, 'ipv6');
  return list;
}
