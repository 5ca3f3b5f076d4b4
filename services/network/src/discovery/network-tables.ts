/** Reads what the machine knows about its own network: routes, neighbours, interfaces and DNS domains. */
import { networkInterfaces } from 'node:os';
import type { Result } from '@starling/gossip';
import { readOptionalTextFile, readForeignFile } from '@starling/runtime';

export interface NetworkTables {
  /** The texts of `/proc/net/route`, `/proc/net/arp` and `/etc/resolv.conf`. */
  readonly routes: string;
  readonly neighbours: string;
  readonly resolver: string;
  /** The IP addresses of each network interface, each with the interface's hardware address. */
  readonly interfaces: Readonly<Record<string, readonly InterfaceAddress[] | undefined>>;
}

interface InterfaceAddress {
  readonly address: string;
  readonly mac: string;
}

/** Fails on systems other than Linux, in a sandbox that hides the tables, and beyond 1 MiB, which is 8,000 routes. */
export function readNetworkTables(): Result<NetworkTables, string> {
  try {
    const value = {
      routes: readForeignFile('/proc/net/route'),
      neighbours: readForeignFile('/proc/net/arp'),
      // A machine without DNS need not have this file.
      resolver: readOptionalTextFile('/etc/resolv.conf'),
      interfaces: networkInterfaces(),
    };
    return { ok: true, value };
  } catch (error) {
    return { ok: false, reason: (error as Error).message };
  }
}
