/** Reads the listening sockets of the machine from /proc/net (proc_net(5)). */
import type { Files } from '@starling/telemetry/machine';

/** All sockets that listen at one port. */
export interface Listener {
  /** The port's display name, such as `443` for TCP or `53/udp` for UDP. */
  readonly name: string;
  readonly port: number;
  readonly inode: string;
  /** The inodes of all sockets at the port. */
  readonly inodes: string[];
  readonly uid: string;
  isLoopbackOnly: boolean;
  /** The length of the accept queue: connections that the kernel has completed but the service has not yet accepted. */
  waiting: number;
}

/**
 * The UDP ports that are monitored. /proc cannot tell a UDP client from a server, so only well-known server ports
 * count: DNS, DHCP, TFTP, NTP, SNMP, HTTP/3, IPsec, syslog, OpenVPN, RADIUS, SIP, Kerberos, STUN, NetFlow, sFlow,
 * IPFIX, StatsD and GELF.
 */
const udpServicePorts: ReadonlySet<number> = new Set([
  53, 67, 69, 88, 123, 161, 162, 443, 500, 514, 547, 1194, 1514, 1812, 1813, 2055, 3478, 4500, 4739, 5060, 5140, 6343,
  8125, 12201,
]);
/** Matches a socket without a peer, and captures its local address, port, receive queue, user and inode. */
const tcpListener = /: (\w+):(\w{4}) \w+:0000 0A \w+:(\w+) \S+ \w+ +(\d+) +\d+ (\d+)/g;
const udpListener = /: (\w+):(\w{4}) \w+:0000 07 \w+:(\w+) \S+ \w+ +(\d+) +\d+ (\d+)/g;
const tcpConnection = /:\w{4} (?!0A)0\w \w{8}:/;
/**
 * Matches loopback addresses as /proc/net prints them on little-endian CPUs: 127.0.0.0/8, its IPv6 mapping, and ::1.
 */
const loopbackAddress = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;

/** Returns the machine's listening TCP and UDP ports, or null if /proc/net/tcp cannot be read. */
export function readListeners(machine: Files): Listener[] | null {
  // Stop reading at the first socket that is not listening. The kernel lists all listening sockets first, and reading
  // 20,000 connections would take 100 ms.
  const readTcp = (path: string): string => machine.read(path, { isEnough: (chunk) => tcpConnection.test(chunk) });
  const tcp = readTcp('/proc/net/tcp');
  if (tcp === '') return null;
  // Skip /proc/net/tcp6 if no IPv6 socket exists, because the kernel would visit every IPv4 connection to produce it.
  const hasTcp6 = !machine.read('/proc/net/sockstat6').includes('TCP6: inuse 0\n');
  const tcp6 = hasTcp6 ? readTcp('/proc/net/tcp6') : '';
  const udp = `${machine.read('/proc/net/udp')}${machine.read('/proc/net/udp6')}`;
  const listeners = new Map<string, Listener>();
  const add = ([, address = '', hexPort = '', queue = '', uid = '', inode = '']: string[], isTcp: boolean): void => {
    const port = Number.parseInt(hexPort, 16);
    if (!isTcp && !udpServicePorts.has(port)) return;
    const name = isTcp ? String(port) : `${port}/udp`;
    const listener = listeners.get(name) ?? { name, port, inode, inodes: [], uid, isLoopbackOnly: true, waiting: 0 };
    listener.inodes.push(inode);
    listener.isLoopbackOnly &&= loopbackAddress.test(address) && machine.host.system.ownAddress === undefined;
    if (isTcp) listener.waiting += Number.parseInt(queue, 16);
    listeners.set(name, listener);
  };
  for (const match of `${tcp}${tcp6}`.matchAll(tcpListener)) add(match, true);
  for (const match of udp.matchAll(udpListener)) add(match, false);
  return [...listeners.values()];
}

/**
 * Returns true if a program waits for clients in the network namespace of a process, and null if that is unknown. Loopback
 * addresses do not count, because Docker's name server listens there in every container.
 */
export function hasListenerIn(machine: Files, pid: string): boolean | null {
  const read = (table: string): string =>
    machine.read(`/proc/${pid}/net/${table}`, { isEnough: (chunk) => tcpConnection.test(chunk) });
  const tcp = read('tcp');
  if (tcp === '') return null;
  const sockets = [
    ...`${tcp}${read('tcp6')}`.matchAll(tcpListener),
    ...`${read('udp')}${read('udp6')}`.matchAll(udpListener),
  ];
  return sockets.some(([, address = '']) => !loopbackAddress.test(address));
}

/**
 * Returns the remote addresses of the connections in each port's accept queue. Such connections have inode 0 in
 * /proc/net/tcp.
 */
export async function readWaitingPeers(machine: Files): Promise<ReadonlyMap<number, readonly string[]>> {
  const peers = new Map<number, string[]>();
  for (const path of ['/proc/net/tcp', '/proc/net/tcp6']) {
    const table = await machine.readAsync(path);
    for (const [, hexPort = '', peer = ''] of table.matchAll(/:(\w{4}) (\w+:\w{4}) 0[18] \S+ \S+ \w+ +\d+ +\d+ 0 /g)) {
      const port = Number.parseInt(hexPort, 16);
      const ofPort = peers.get(port) ?? [];
      ofPort.push(peer);
      peers.set(port, ofPort);
    }
  }
  return peers;
}
