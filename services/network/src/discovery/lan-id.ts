/**
 * Derives the LAN id of a machine from the hardware address of its default gateway (PROTOCOL 6.19). The machines of one
 * private network get the same id, even if each has its own public address. Two shops get different ids, even if they share
 * a private range and a carrier's public address.
 */
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { type Address, type EngineEvent, type Input, isPublicAddress, limits } from '@starling/gossip';
import { readHostPort } from '@starling/runtime';

export interface NetworkTables {
  /** The texts of `/proc/net/route` and `/proc/net/arp`. */
  readonly routes: string;
  readonly neighbours: string;
  /** The IP addresses of each network interface. */
  readonly interfaces: Readonly<Record<string, readonly { readonly address: string }[] | undefined>>;
}

/** Unrelated networks share the hardware addresses with these beginnings. */
const sharedPrefixes = [
  // The entry is incomplete.
  '00:00:00:00:00:00',
  // VRRP and CARP, both versions of HSRP, GLBP, and clusters of FortiGate derive the address from a group number.
  '00:00:5e:00:0',
  '00:00:0c:07:ac',
  '00:00:0c:9f:f',
  '00:07:b4',
  '00:09:0f:09',
  // QEMU and VirtualBox give each virtual machine a router of its own.
  '52:55:',
  '52:54:00:12:35',
  // Calico and OVN give the gateways of pods the same address in every cluster.
  'ee:ee:ee:ee:ee:ee',
  '0a:58:',
];

/** A routing table may have a million routes, but the default routes come first. */
const maxTableBytes = 131_072;

/**
 * Returns the input that tells the engine the LAN id, or null if the event is no reason to look. A new connection to a public
 * address is the right moment: the kernel knows the gateway then, and a move to another network ends all connections.
 */
export function lanIdAfter(
  event: Extract<EngineEvent, { type: 'peer-up' }>,
  ownAddress: Address | null,
  clusterTag: Uint8Array,
): Input | null {
  if (event.direction !== 'dialled' || !isPublicAddress(event.address)) return null;
  const own = ownAddress === null || isPublicAddress(ownAddress) ? null : readHostPort(ownAddress);
  if (own?.ok !== true) return null;
  return { type: 'lan-identified', lanId: lanIdOf(own.value.host, clusterTag, readNetworkTables()) };
}

/**
 * Returns null if the gateway is unknown, or if `ownHost` does not belong to the gateway's interface, as in a container that
 * advertises the address of its machine.
 */
export function lanIdOf(ownHost: string, clusterTag: Uint8Array, tables: NetworkTables): Uint8Array | null {
  const isOwn = (name: string): boolean => tables.interfaces[name]?.some(({ address }) => address === ownHost) === true;
  const route = rowsOf(tables.routes).find(
    ([name = '', destination, , , , , , mask]) => destination === '00000000' && mask === '00000000' && isOwn(name),
  );
  if (route === undefined) return null;
  const [interfaceName, , gatewayHex = ''] = route;
  const gateway = Buffer.from(gatewayHex, 'hex').reverse().join('.');
  const hardwareAddress = rowsOf(tables.neighbours).find((row) => row[0] === gateway && row[5] === interfaceName)?.[3];
  if (hardwareAddress === undefined || sharedPrefixes.some((prefix) => hardwareAddress.startsWith(prefix))) return null;
  const hash = createHash('sha256').update(clusterTag).update(`${gateway} ${hardwareAddress}`).digest();
  return Uint8Array.from(hash.subarray(0, limits.maxLanIdBytes));
}

/** The tables are empty on systems other than Linux, and in a sandbox that hides them. */
function readNetworkTables(): NetworkTables {
  try {
    return {
      routes: readStart('/proc/net/route'),
      neighbours: readStart('/proc/net/arp'),
      interfaces: networkInterfaces(),
    };
  } catch {
    return { routes: '', neighbours: '', interfaces: {} };
  }
}

function rowsOf(table: string): string[][] {
  return table.split('\n').map((line) => line.trim().split(/\s+/));
}

/** The kernel returns one page with each read. */
function readStart(path: string): string {
  const buffer = Buffer.allocUnsafe(maxTableBytes);
  const file = openSync(path, 'r');
  try {
    let length = 0;
    for (let count = 1; count > 0 && length < buffer.length; length += count)
      count = readSync(file, buffer, length, buffer.length - length, null);
    return buffer.toString('latin1', 0, length);
  } finally {
    closeSync(file);
  }
}
