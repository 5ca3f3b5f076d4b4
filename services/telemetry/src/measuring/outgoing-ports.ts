/**
 * Measures how many of the local ports the connections to one destination take. Without a free port, `connect` fails with
 * EADDRNOTAVAIL, and no counter of the kernel records that failure.
 */
import type { Files } from '../machine/files.ts';
import { sum } from './counters.ts';
import { words } from '../machine/proc.ts';

/** Reading the tables of sockets costs about 4 µs for each socket, so the node reads them rarely, and only up to this size. */
const maxSockets = 250_000;
const intervalMs = 60_000;
/** The tables are read only if the machine has enough sockets to take this share of the ports. */
const notableShare = 0.8;
const timeWaitState = '06';
const loopback = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000):/;

export class OutgoingPorts {
  readonly #machine: Files;
  #latest: { readonly used: number; readonly atMs: number } | null = null;

  constructor(machine: Files) {
    this.#machine = machine;
  }

  /** Returns the ports that the busiest destination takes, or 0 while that cannot be many, and the number of local ports. */
  async measure(): Promise<[used: number | undefined, limit: number]> {
    const { read, readAsync, clock } = this.#machine;
    const [first = 0, last = -1] = words(read('/proc/sys/net/ipv4/ip_local_port_range')).map(Number);
    const limit = last - first + 1;
    const counts = (read('/proc/net/sockstat') + read('/proc/net/sockstat6')).matchAll(/(?:TCP6?: inuse| tw) (\d+)/g);
    const sockets = sum([...counts].map(([, count]) => Number(count)));
    if (!(limit > 0)) return [undefined, limit];
    // The last count stays valid above the limit, so that an alert does not resolve when the load gets worse.
    if (sockets > maxSockets) return [this.#latest?.used, limit];
    if (sockets < notableShare * limit) {
      this.#latest = null;
      return [0, limit];
    }
    const atMs = clock.now().monotonicMs;
    if (this.#latest === null || atMs - this.#latest.atMs >= intervalMs) {
      const table = `${await readAsync('/proc/net/tcp')}\n${await readAsync('/proc/net/tcp6')}`;
      this.#latest = { used: countBusiest(table, read('/proc/sys/net/ipv4/tcp_tw_reuse').trim()), atMs };
    }
    return [this.#latest.used, limit];
  }
}

/** A closed connection holds its port for a minute, unless `tcp_tw_reuse` is 1, or is 2 and the destination is loopback. */
function countBusiest(table: string, reuse: string): number {
  const counts = new Map<string, number>();
  let highest = 0;
  for (const [, source, destination = '', state] of table.matchAll(/: (\w+):\w{4} (\w+:(?!0000)\w{4}) (\w\w) /g)) {
    if (state === timeWaitState && (reuse === '1' || (reuse === '2' && loopback.test(destination)))) continue;
    const count = (counts.get(`${source} ${destination}`) ?? 0) + 1;
    counts.set(`${source} ${destination}`, count);
    highest = Math.max(highest, count);
  }
  return highest;
}
