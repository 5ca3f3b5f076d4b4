import { isIP } from 'node:net';
import type { Address } from '@starling/gossip';
import { type HostPort, readHostPort } from '@starling/runtime';

/** @throws Error when a socket on `localHost` cannot reach the address, or it is malformed. A socket on `::` serves both families. */
export function readDialTarget(address: Address, localHost: string): HostPort {
  const remote = readHostPort(address);
  const isReachable =
    remote.ok && remote.value.port !== 0 && (localHost === '::' || isIP(remote.value.host) === isIP(localHost));
  if (!isReachable) throw new Error(`${address} is not an address that this socket can reach`);
  return remote.value;
}
