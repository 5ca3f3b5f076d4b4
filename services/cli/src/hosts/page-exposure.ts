/** The web UI has no TLS, so by default a host offers the web UI only where no stranger can read the sign-in. */
import { isIP } from 'node:net';
import { isPrivateAddress } from '@starling/runtime/private-addresses';

/**
 * Returns the address on which the web UI listens unless the user has chosen its URL.
 * @param address the name or IP address at which others reach this host
 * @param interfaceAddresses the addresses of this machine
 */
export function safeListenHost(address: string, interfaceAddresses: readonly string[]): string {
  // A cloud maps a public address to a private address of the machine.
  if (isIP(address) !== 0 && !isPrivateAddress(address)) return '127.0.0.1';
  // Many home networks have public IPv6 addresses, so the web UI does not listen on `[::]`.
  const ipv4Addresses = interfaceAddresses.filter((own) => isIP(own) === 4);
  if (isIP(address) !== 6 && ipv4Addresses.length > 0 && ipv4Addresses.every(isPrivateAddress)) return '0.0.0.0';
  return interfaceAddresses.includes(address) ? address : '127.0.0.1';
}

/**
 * Returns true if a host with systemd opens the port of its web UI by default. Such a gateway never listens on a single
 * private address, because `starling connect --ssh` and reverse proxies dial the loopback address.
 */
export function opensPortByDefault(address: string, interfaceAddresses: readonly string[]): boolean {
  return safeListenHost(address, interfaceAddresses) === '0.0.0.0';
}

/** Returns true if a gateway with this setting takes sign-ins without TLS at a public address of this machine. */
export function listensInPublic(listen: string, interfaceAddresses: readonly string[]): boolean {
  const isServed = (own: string): boolean =>
    listen.startsWith('[::]:') || (listen.startsWith('0.0.0.0:') && isIP(own) === 4);
  return interfaceAddresses.some((own) => isServed(own) && !isPrivateAddress(own));
}
