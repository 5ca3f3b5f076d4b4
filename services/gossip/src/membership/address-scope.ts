/** Tells from the text of an address how far that address is valid (PROTOCOL 6.2, 6.16). */
import type { Address } from '../format/message.ts';
import { networkOf } from './diallers.ts';

/** An IP literal and a port; the transport checks the numbers. Leading zeros would give one IPv4 address many spellings. */
export function isAddress(text: string): boolean {
  return /^(?:(?!0\d)\d{1,3}(?:\.(?!0\d)\d{1,3}){3}|\[[0-9a-fA-F:.]{2,45}\]):\d{1,5}$/.test(text);
}

/** Loopback, link-local and unspecified addresses, and IPv4 addresses in IPv6 form. */
export function isLocalAddress(address: Address): boolean {
  return /^(?:0\.|127\.|169\.254\.|\[(?:0{0,4}:|fe[89ab]))/i.test(address);
}

/** The ranges of RFC 1918, of carriers (RFC 6598), of benchmarks (RFC 2544), and unique local IPv6 addresses (RFC 4193). */
const privateRanges =
  /^(?:10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|198\.1[89]\.|\[f[cd][\da-f]{2}:)/i;

/** Returns true if the internet routes packets to this address. */
export function isPublicAddress(address: Address): boolean {
  return !privateRanges.test(address) && !isLocalAddress(address);
}

/** Returns the first 24 bits of an IPv4 address, or the first 64 bits of an IPv6 address. */
export function subnetOf(address: Address): string {
  return address.startsWith('[') ? networkOf(address) : address.split('.', 3).join('.');
}

/** Returns the range that a private network usually has: a /24 in 192.168.0.0/16, otherwise a /16 or an IPv6 /64. */
export function privateRangeOf(address: Address): string {
  const subnet = subnetOf(address);
  return subnet.startsWith('192.168.') ? subnet : subnet.split('.', 2).join('.');
}
