/** Asks `ss` which end of each TCP connection has sent last, and how long ago. That needs no knowledge of the protocol. */
import { readOwnInodes } from '../../machine/connections.ts';
import { known, parseTcpCounters, type Result } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { publicUnitName } from '../../machine/unit-names.ts';

export interface Connection {
  /** The two addresses and ports, which identify the connection from one sample to the next. */
  readonly id: string;
  readonly inode: string;
  /** The unit on this machine; empty if it is unknown. */
  readonly unit: string;
  readonly side: 'client' | 'server';
  /** The server's port. */
  readonly port: number;
  /** How long the client's latest data has had no answer; null if the server has sent last. */
  readonly waitMs: number | null;
  /** The time since the server's latest data; infinite if the server has sent nothing. */
  readonly answeredMs: number;
  readonly hasUnreadData: boolean;
  /** True if the server has not answered the attempt to connect. */
  readonly isOpening?: true;
}

/** The units of this machine's listening ports. */
export type Listeners = ReadonlyMap<number, string>;

/** The containers by their control groups. A container that shares the network of its host is among the clients there. */
type Containers = ReadonlyMap<string, string>;

/** A machine with more connections than this is sampled. */
export const maxConnections = 1_000;
/** The connections of a port are sampled if the port has about this many. */
const crowdedConnections = 100;
const maxCrowdedPorts = 64;
/** A receiver delays its acknowledgement by at most this time. A later acknowledgement answers a keep-alive. */
const maxAckDelayMs = 250;
/** A wait of fewer round trips than this may be the fault of the network. */
const minRoundTrips = 10;
/** The kernel waits at least this long before it repeats an attempt to connect. */
const minRetryMs = 1_000;
const serviceGroup = /\bcgroup:\/system\.slice\/(?:[^/\s]+\.slice\/)*([^/\s]+\.service)/;
const socketLine = /^(?:ESTAB|SYN-SENT) +(\d+) +\d+ +(\S+:(\d+)) +(\S+:(\d+))/;

/** Returns the unit of a line of `ss -e`, or the empty name. */
function unitIn(text: string, containers: Containers): string {
  const service = serviceGroup.exec(text)?.[1];
  return service === undefined
    ? (containers.get(/\bcgroup:(\S+)/.exec(text)?.[1] ?? '') ?? '')
    : publicUnitName(service);
}

/**
 * Returns the open connections. On a busy machine, the crowded ports are represented by the
 * connections whose client port lies in a narrow range, so that the cost does not grow with the number of connections.
 */
export async function readConnections(
  machine: Machine,
  listeners: Listeners,
  containers: Containers = new Map(),
): Promise<Result<Connection[]>> {
  // Reading the counter costs an idle machine far less than a process.
  if (parseTcpCounters(machine.read('/proc/net/snmp')).get('CurrEstab') === 0) return known([]);
  const ownInodes = readOwnInodes(machine);
  const list = async (...filter: string[]): Promise<Result<Connection[]>> => {
    const output = await machine.runProgram('ss', ['-tnHie', ...filter]);
    if (!output.ok) return output;
    const { ownAddress } = machine.host.system;
    return known(
      parseConnections(output.value, listeners, containers).filter(
        ({ id, inode }) => !ownInodes.has(inode) && (!ownAddress || id.startsWith(`${ownAddress}:`)),
      ),
    );
  };
  const total = countSockets(machine);
  if (total <= maxConnections) return list();
  const share = maxConnections / 2 / total;
  const range = machine.read('/proc/sys/net/ipv4/ip_local_port_range').match(/\d+/g) ?? [];
  const [lowest = 32_768, highest = 60_999] = range.map(Number);
  // The upper end of the range holds no ports of servers, and is also used by the clients on other machines.
  const last = Math.min(highest, 60_999);
  const first = last - Math.ceil(share * (highest - lowest));
  const slice = `( sport > :${first} and sport <= :${last} ) or ( dport > :${first} and dport <= :${last} )`;
  const sampled = await list(slice);
  if (!sampled.ok) return sampled;
  const countsByPort = new Map<number, number>();
  for (const { port } of sampled.value) countsByPort.set(port, (countsByPort.get(port) ?? 0) + 1);
  const crowded = [...countsByPort]
    .filter(([, count]) => count >= Math.max(2, share * crowdedConnections))
    .sort(([, a], [, b]) => b - a)
    .slice(0, maxCrowdedPorts)
    .map(([port]) => port);
  if (crowded.length === 0) return list();
  const others = await list(crowded.map((port) => `sport != :${port} and dport != :${port}`).join(' and '));
  return others.ok ? known([...sampled.value.filter(({ port }) => crowded.includes(port)), ...others.value]) : others;
}

export function countSockets(machine: Machine): number {
  const counts = machine.read('/proc/net/sockstat') + machine.read('/proc/net/sockstat6');
  return [...counts.matchAll(/^TCP6?: inuse (\d+)/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
}

export function parseConnections(
  output: string,
  listeners: Listeners,
  containers: Containers = new Map(),
): Connection[] {
  // oxlint-disable-next-line complexity
  return output.split(/\n(?=\S)/).flatMap((text): Connection | [] => {
    const [, unread, local, localPort, remote, remotePort] = socketLine.exec(text) ?? [];
    if (unread === undefined) return [];
    const owner = listeners.get(Number(localPort));
    const isServer = owner !== undefined;
    // `ss` omits a value of 0.
    const numbers = new Map(
      [...text.matchAll(/ (last\w+|bytes_\w+|rtt|unacked|lost):(\d+)/g)].map(([, k, v]) => [k, v]),
    );
    const valueOf = (name: string): number => Number(numbers.get(name) ?? 0);
    const sentMs = valueOf('bytes_sent') > 0 ? valueOf('lastsnd') : Infinity;
    const receivedMs = valueOf('bytes_received') > 0 ? valueOf('lastrcv') : Infinity;
    const askedMs = isServer ? receivedMs : sentMs;
    const answeredMs = isServer ? sentMs : receivedMs;
    // The kernel counts in ticks of up to 10 ms. If an answer and the next request share a tick, the client can still
    // tell their order: only a request that came last gets a delayed acknowledgement.
    const ackDelayMs = askedMs - valueOf('lastack');
    const isAskedLast =
      askedMs < answeredMs || (!isServer && askedMs === answeredMs && ackDelayMs > 0 && ackDelayMs <= maxAckDelayMs);
    const isDelivered = valueOf('unacked') === 0;
    const connection: Connection = {
      id: `${local} ${remote}`,
      inode: / ino:(\d+)/.exec(text)?.[1] ?? '',
      unit: owner ?? unitIn(text, containers),
      side: isServer ? 'server' : 'client',
      port: Number(isServer ? localPort : remotePort),
      waitMs: isAskedLast && isDelivered ? (askedMs < minRoundTrips * valueOf('rtt') ? 0 : askedMs) : null,
      answeredMs,
      hasUnreadData: unread !== '0',
    };
    if (text.startsWith('ESTAB')) return connection;
    // An attempt has no times, so count its repetitions. A packet that waits for ARP is lost, but is not repeated.
    const retries = Math.max(valueOf('lost'), Number(/ timer:\(on,[^,]*,(\d+)/.exec(text)?.[1] ?? 0));
    return retries === 0 ? [] : { ...connection, waitMs: retries * minRetryMs, isOpening: true };
  });
}
