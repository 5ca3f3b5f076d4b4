/** Tells a seed that is this node itself from another machine that has a copy of this node's certificate. */
import { networkInterfaces } from 'node:os';
import type { Address } from '@starling/gossip';
import { isLoopbackName, readHostPort } from '@starling/runtime';
import type { Rejection } from '../transport/transport.ts';

/** Returns true if a dial has failed because it reached this process, which listens on `ownPort`. */
export function isDialToSelf(address: Address, rejection: Rejection | undefined, ownPort: number): boolean {
  const target = readHostPort(address);
  if (rejection !== 'own-certificate' || !target.ok || target.value.port !== ownPort) return false;
  const { host } = target.value;
  return isLoopbackName(host) || interfaceAddresses().includes(host);
}

/** A sandbox may forbid the query, which then throws. */
function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
  } catch {
    return [];
  }
}
