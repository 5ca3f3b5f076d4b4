/** Which addresses count as one source when something is limited per source. */
import { isIP } from 'node:net';
import { ipv6NetworkOf } from '@starling/gossip/format';
import { canonicalIp } from '../host-port.ts';

/** An IPv4 address, or the /64 of an IPv6 address: a host can use any address of its /64 (RFC 4291, 2.5.4). */
export function ipPrefixOf(host: string): string {
  return ipPrefixesOf(host).at(-1) ?? host;
}

/** The networks that one owner may control, widest first: an IPv6 site gets a /48 to /56 (RFC 6177). Ends with `ipPrefixOf`. */
export function ipPrefixesOf(text: string): readonly string[] {
  const host = canonicalIp(text);
  if (isIP(host) !== 6 || host.includes('.')) return [host];
  const [address = ''] = host.split('%');
  const [a = 0, b = 0, c = 0, d = 0] = ipv6NetworkOf(address);
  const network = (fourth: number, bits: number) =>
    `${[a, b, c, fourth].map((group) => group.toString(16)).join(':')}::/${bits}`;
  return [network(0, 48), network(d & 0xff00, 56), network(d, 64)];
}
