/**
 * Derives the LAN id of a machine (PROTOCOL 6.19). The machines of one private network get the same id, even if each has its
 * own public address. Two shops get different ids, even if they share a private range and a carrier's public address.
 *
 * Three facts can name a private network: the range of a tunnel or of a second interface, the DNS domain of a cloud, and the
 * hardware address of the default gateway. The first two also span several subnets.
 */
import { createHash } from 'node:crypto';
import { type Address, type EngineEvent, type Input, isPublicAddress, limits } from '@starling/gossip';
import { readHostPort } from '@starling/runtime';
import type { NetworkLog } from '../log.ts';
import { type NetworkTables, readNetworkTables } from './network-tables.ts';

interface Route {
  readonly interfaceName: string;
  readonly destination: number;
  readonly gateway: string;
  readonly mask: number;
}

/** Unrelated networks share the hardware addresses with these beginnings. */
const sharedPrefixes = [
  // The entry is incomplete.
  '00:00:00:00:00:00',
  // VRRP and CARP, both versions of HSRP, GLBP, and clusters of firewalls derive the address from a group number.
  '00:00:5e:00:0',
  '00:00:0c:07:ac',
  '00:00:0c:9f:f',
  '00:07:b4',
  '00:09:0f:09',
  '00:1b:17:00',
  '00:10:db:ff',
  // QEMU, VirtualBox and Podman give each virtual machine a router of its own.
  '52:55:',
  '52:54:00:12:35',
  '5a:94:ef:e4:0c:dd',
  // Calico and OVN give the gateways of pods the same address in every cluster.
  'ee:ee:ee:ee:ee:ee',
  '0a:58:',
  // Azure, Hetzner and NSX give all gateways one address. Google Cloud derives it from the gateway's IP address.
  '12:34:56:78:9a:bc',
  'd2:74:7f:6e:37:e3',
  '02:50:56:56:44:52',
  '42:01:',
];

/** The search domains that AWS gives a region, Google Cloud a project, and Azure a virtual network. */
const cloudDomain = /^(?:ec2|[\w-]+\.compute|c\.[\w-]+)\.internal$|\.internal\.cloudapp\.net$/;

/** A tunnel of IP packets, such as WireGuard, has this hardware address. */
const noHardwareAddress = '00:00:00:00:00:00';

/** Tailscale routes 100.64.0.0/10 in a table that `/proc/net/route` does not show. */
const carrierRange = { destination: 0x64400000, mask: 0xffc00000 | 0 };

/** Tells the engine the LAN id whenever that id may have changed. */
export class LanIdentifier {
  readonly #clusterTag: Uint8Array;
  readonly #log: NetworkLog;
  readonly #readTables: typeof readNetworkTables;
  #hasLoggedFailure = false;

  constructor(clusterTag: Uint8Array, log: NetworkLog, readTables = readNetworkTables) {
    this.#clusterTag = clusterTag;
    this.#log = log;
    this.#readTables = readTables;
  }

  /**
   * Returns null if the new peer is no reason to look. A new connection to a public address is the right moment: the kernel
   * knows the gateway then, and a move to another network ends all connections.
   */
  inputAfter(peer: Pick<PeerUp, 'direction' | 'address'>, ownAddress: Address | null): Input | null {
    if (peer.direction !== 'dialled' || !isPublicAddress(peer.address)) return null;
    const own = ownAddress === null || isPublicAddress(ownAddress) ? null : readHostPort(ownAddress);
    if (own?.ok !== true) return null;
    const tables = this.#readTables();
    if (tables.ok) return { type: 'lan-identified', lanId: lanIdOf(own.value.host, this.#clusterTag, tables.value) };
    if (!this.#hasLoggedFailure)
      this.#log.info(
        { reason: tables.reason },
        'This node cannot identify its private network, so it meets only the neighbours behind its public address',
      );
    this.#hasLoggedFailure = true;
    return { type: 'lan-identified', lanId: null };
  }
}

type PeerUp = Extract<EngineEvent, { type: 'peer-up' }>;

/**
 * Returns null if nothing names the network of `ownHost`, or if that address belongs to no interface, as in a container that
 * advertises the address of its machine.
 */
export function lanIdOf(ownHost: string, clusterTag: Uint8Array, tables: NetworkTables): Uint8Array | null {
  const routes = routesOf(tables.routes);
  const isOwn = (name: string): boolean => tables.interfaces[name]?.some(({ address }) => address === ownHost) === true;
  const defaultRoute = routes.find(({ mask, interfaceName }) => mask === 0 && isOwn(interfaceName));
  const networkName =
    defaultRoute === undefined
      ? nameOfSideNetwork(ownHost, routes, tables)
      : nameOfMainNetwork(ownHost, defaultRoute, tables);
  if (networkName === null) return null;
  const hash = createHash('sha256').update(clusterTag).update(networkName).digest();
  return Uint8Array.from(hash.subarray(0, limits.maxLanIdBytes));
}

function nameOfMainNetwork(ownHost: string, { gateway, interfaceName }: Route, tables: NetworkTables): string | null {
  const hardwareAddress = rowsOf(tables.neighbours).find((row) => row[0] === gateway && row[5] === interfaceName)?.[3];
  if (hardwareAddress === undefined) return null;
  // A VPN can give a shop the search domain of a cloud. But a shop's router has a hardware address from its maker.
  const isLocallyAdministered = (Number.parseInt(hardwareAddress, 16) & 2) !== 0;
  const cloudName = isLocallyAdministered ? nameOfCloudNetwork(ownHost, tables.resolver) : null;
  const isShared = sharedPrefixes.some((prefix) => hardwareAddress.startsWith(prefix));
  return cloudName ?? (isShared ? null : `${gateway} ${hardwareAddress}`);
}

/**
 * Returns the range of a tunnel, or of the private interface of a machine whose default route is public. The machine routes
 * that range apart from the internet, so no dial of an address in the range can stray.
 */
function nameOfSideNetwork(ownHost: string, routes: readonly Route[], { interfaces }: NetworkTables): string | null {
  const ownInterface = Object.entries(interfaces).find(([, list]) => list?.some(({ address }) => address === ownHost));
  if (ownInterface === undefined || ownHost.includes(':')) return null;
  const [ownName, ownAddresses] = ownInterface;
  const isTunnel = ownAddresses?.[0]?.mac === noHardwareAddress;
  const uplink = interfaces[routes.find(({ mask }) => mask === 0)?.interfaceName ?? ''] ?? [];
  const hasPublicUplink = uplink.some(({ address }) => !address.includes(':') && isPublicAddress(address));
  if (!isTunnel && !hasPublicUplink) return null;
  const own = Buffer.from(ownHost.split('.').map(Number)).readInt32BE();
  const ranges = [
    ...routes.filter(({ interfaceName }) => interfaceName === ownName),
    ...(isTunnel ? [carrierRange] : []),
  ];
  const [widest] = ranges
    .filter(({ destination, mask }) => (own & mask) === destination && isPrivateRange(destination))
    .sort((a, b) => (a.mask >>> 0) - (b.mask >>> 0));
  return widest === undefined ? null : `${dottedFormOf(widest.destination)}/${dottedFormOf(widest.mask)}`;
}

/** A VPN that carries all traffic routes both halves of the internet, and these halves name no private network. */
function isPrivateRange(destination: number): boolean {
  return destination !== 0 && !isPublicAddress(dottedFormOf(destination));
}

/** A pod inherits the search domains of its machine, but need not share the machine's network, so a pod gets no such name. */
function nameOfCloudNetwork(ownHost: string, resolver: string): string | null {
  const domains = rowsOf(resolver)
    .filter(([keyword]) => keyword === 'search' || keyword === 'domain')
    .flatMap((row) => row.slice(1).map((domain) => domain.replace(/\.$/, '')));
  const domain = domains.find((candidate) => cloudDomain.test(candidate));
  if (domain === undefined || domains.some((candidate) => candidate.startsWith('svc.'))) return null;
  return `${domain} ${ownHost.split('.', 2).join('.')}`;
}

/** The kernel prints each address as a little-endian number. */
function routesOf(table: string): Route[] {
  const numberOf = (hex: string): number => Buffer.from(hex, 'hex').readInt32LE();
  return rowsOf(table)
    .filter((row) => [row[1], row[2], row[7]].every((field) => /^[\dA-F]{8}$/.test(field ?? '')))
    .map(([interfaceName = '', destination = '', gateway = '', , , , , mask = '']) => ({
      interfaceName,
      destination: numberOf(destination),
      gateway: dottedFormOf(numberOf(gateway)),
      mask: numberOf(mask),
    }));
}

function dottedFormOf(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
}

function rowsOf(table: string): string[][] {
  return table.split('\n').map((line) => line.trim().split(/\s+/));
}
