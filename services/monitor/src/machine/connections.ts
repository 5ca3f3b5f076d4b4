/** Reads all TCP sockets of the machine's network namespace from /proc/net (proc_net(5)), which needs no privilege. */
import { canonicalIp } from '@starling/runtime';
import type { Machine } from './machine.ts';

/** The states of include/net/tcp_states.h that Starling tells apart. */
export const tcpStates = { established: 1, synSent: 2, closeWait: 8, listen: 10 } as const;
/** The timers that /proc/net/tcp shows. The kernel keeps a closed connection for 60 s on the timer `timeWait`. */
export const tcpTimers = { retransmit: 1, timeWait: 3 } as const;

/** The directory of this process's network namespace. */
export const ownNamespace = '/proc/net';

export interface TcpSocket {
  readonly localPort: number;
  /** Present if the local address is an IPv4 loopback address. */
  readonly isAtLoopback?: true | undefined;
  /** In canonical form, so an IPv4 client of an IPv6 socket has its IPv4 address. */
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly state: number;
  /** The bytes that have arrived, and that the program has not read. */
  readonly unreadBytes: number;
  readonly timer: number;
  /** The time until the timer expires. */
  readonly timerMs: number;
  /** How often in a row the oldest unacknowledged segment was sent again. */
  readonly retransmits: number;
  readonly uid: number;
  /** `0` for a socket that no program holds: not yet accepted, or already closed. */
  readonly inode: string;
  /**
   * True if the program has not answered the latest data within the time of a delayed acknowledgement, about 40 ms. The
   * kernel then leaves its "ping-pong" mode, and returns to that mode only with the next prompt answer.
   */
  readonly isLate: boolean;
}

const socketLine =
  /: \w+:(\w{4}) (\w+):(\w{4}) (\w\w) \w+:(\w+) (\w\w):(\w+) (\w+) +(\d+) +\d+ (\d+)(?: \d+ \w+ \d+ (\d+) (\d+))?/g;
/** Matches a local address in 127.0.0.0/8, also in its form for IPv6 sockets. */
const localLoopback = /^: (?:0{16}F{4}0{4})?\w{6}7F:/;
const timerTickMs = 10;
/** The node works on this many sockets at a time, which takes about 25 ms. */
export const socketsPerSlice = 5_000;
/** The kernel pads each line to at least 150 characters. */
const sliceCharacters = 150 * socketsPerSlice;

/**
 * Returns null if the table is absent. The kernel needs about 6 ms for each address family, and 4 µs for each socket.
 * @param directory `/proc/PID/net` for the network namespace of another process
 * @throws ReadError
 */
export async function readTcpSockets(machine: Machine, directory = ownNamespace): Promise<TcpSocket[] | null> {
  const tcp = await machine.readAsync(`${directory}/tcp`);
  if (tcp === '') return null;
  const sockets = await parseInSlices(machine, tcp);
  return sockets.concat(await parseInSlices(machine, await machine.readAsync(`${directory}/tcp6`)));
}

/** Lets the node serve its peers between two slices of a large table. */
export function nextTurn({ scheduler }: Machine): Promise<void> {
  return new Promise((resolve) => scheduler.after(2, resolve));
}

export async function parseInSlices(machine: Machine, table: string): Promise<TcpSocket[]> {
  if (table.length <= sliceCharacters) return parseTcpSockets(table);
  const addresses = new Map<string, string>();
  const slices: TcpSocket[][] = [];
  for (let start = 0; start < table.length;) {
    const end = table.indexOf('\n', start + sliceCharacters) + 1 || table.length;
    slices.push(parseTcpSockets(table.slice(start, end), addresses));
    start = end;
    await nextTurn(machine);
  }
  return slices.flat();
}

/** @param addresses caches the text form of each address */
export function parseTcpSockets(table: string, addresses = new Map<string, string>()): TcpSocket[] {
  const sockets: TcpSocket[] = [];
  for (const match of table.matchAll(socketLine)) {
    const hexAt = (group: number): number => Number.parseInt(match[group] ?? '', 16);
    const hexAddress = match[2] ?? '';
    const remoteAddress = addresses.get(hexAddress) ?? parseAddress(hexAddress);
    addresses.set(hexAddress, remoteAddress);
    sockets.push({
      localPort: hexAt(1),
      isAtLoopback: localLoopback.test(match[0]) || undefined,
      remoteAddress,
      remotePort: hexAt(3),
      state: hexAt(4),
      unreadBytes: hexAt(5),
      timer: hexAt(6),
      timerMs: hexAt(7) * timerTickMs,
      retransmits: hexAt(8),
      uid: Number(match[9]),
      inode: match[10] ?? '0',
      // The delay of acknowledgements is 0 until the first data arrives. The next column has the mode in its lowest bit.
      isLate: Number(match[11]) > 0 && Number(match[12]) % 2 === 0,
    });
  }
  return sockets;
}

/** Returns the inodes of the sockets of this process. A probe of a check is no request of a service. */
export function readOwnInodes(machine: Pick<Machine, 'list' | 'readLink'>): Set<string> {
  const links = machine.list('/proc/self/fd').map((file) => machine.readLink(`/proc/self/fd/${file}`));
  return new Set(links.flatMap((link) => /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? []));
}

export function isLoopback(address: string): boolean {
  return address === '::1' || address.startsWith('127.');
}

/** /proc prints an address as 32-bit words in the byte order of the CPU. Starling runs on little-endian CPUs. */
function parseAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  return bytes.length === 4 ? bytes.join('.') : canonicalIp(bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'));
}
