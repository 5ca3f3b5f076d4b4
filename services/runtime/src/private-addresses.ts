/** Tells the addresses of private networks from the addresses of the internet. */
import { BlockList, isIP } from 'node:net';

export type Networks = readonly (readonly [network: string, prefix: number])[];

/**
 * The networks that IANA's special-purpose registries call not globally reachable, and the former site-local network. The
 * link-local networks and 0.0.0.0/8 are left out. The networks for documentation count as public, because test networks
 * use them in place of the internet.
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

let internal: BlockList | undefined;

/** Returns true for a loopback or private IP address. */
export function isPrivateAddress(address: string): boolean {
  return (internal ??= createBlockList(privateIpv4, privateIpv6)).check(address, isIP(address) === 4 ? 'ipv4' : 'ipv6');
}

/**
 * Node.js's `BlockList` does not recognize an IPv4 address that is embedded in a NAT64 address, so block that form
 * explicitly.
 */
export function createBlockList(ipv4: Networks, ipv6: Networks): BlockList {
  const list = new BlockList();
  for (const [network, prefix] of ipv4) {
    list.addSubnet(network, prefix, 'ipv4');
    list.addSubnet(`64:ff9b::${network}`, 96 + prefix, 'ipv6');
  }
  for (const [network, prefix] of ipv6) list.addSubnet(network, prefix, 'ipv6');
  return list;
}
