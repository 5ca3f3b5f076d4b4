import { isIP, SocketAddress } from 'node:net';

export { isLoopbackName } from './basics/index.ts';

export interface HostPort {
  /** An IP address, without brackets. */
  readonly host: string;
  readonly port: number;
}

/** `ip:port` or `[ipv6]:port`, the same text however the address was written. */
export function formatHostPort({ host, port }: HostPort): string {
  const ip = canonicalIp(host);
  return isIP(ip) === 6 ? `[${ip}]:${port}` : `${ip}:${port}`;
}

/**
 * The text by which addresses are compared (RFC 5952). An IPv4-mapped IPv6 address, as sockets for both families report it,
 * becomes the IPv4 address.
 */
export function canonicalIp(host: string): string {
  if (!host.includes(':') || isIP(host) !== 6 || host.includes('%')) return host;
  const { address } = new SocketAddress({ address: host, family: 'ipv6' });
  return /^::ffff:([\d.]+)$/.exec(address)?.[1] ?? address;
}
