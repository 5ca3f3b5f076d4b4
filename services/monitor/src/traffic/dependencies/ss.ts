/** Asks `ss` for what /proc/net does not show: the control group of a socket, and when a socket last sent data. */
import { canonicalIp, formatHostPort } from '@starling/runtime';
import { readTcpSockets } from '../../machine/connections.ts';
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { serviceGroupsByUser } from '../../machine/service-users.ts';
import type { Flow } from './flows.ts';

/** A port that has sent data within this time answers its clients. */
const answeredMs = 45_000;

export interface OwnedSocket {
  readonly address: string;
  readonly port: number;
  readonly inode: string;
  readonly controlGroup: string;
}

/** If a server has more connections than this, only a few of its connections are listed. */
const maxListed = 64;

/** Returns the open connections to the given servers. The list is empty if `ss` fails, or if the kernel is older than 5.8. */
export async function readOwnedSockets(
  machine: Machine,
  servers: readonly Pick<Flow, 'address' | 'port' | 'clientPorts'>[],
): Promise<OwnedSocket[]> {
  const filters = servers.flatMap(({ address, port, clientPorts }) =>
    clientPorts.size <= maxListed
      ? `dst ${formatHostPort({ host: address, port })}`
      : [...clientPorts].slice(0, 8).map((clientPort) => `sport = :${clientPort}`),
  );
  const output = await machine.runProgram('ss', ['-tnHe', filters.join(' or ')]);
  if (!output.ok) return output.isAbsent === true ? readSocketsOfServiceUsers(machine) : [];
  const matches = output.value.matchAll(
    /^\S+ +\d+ +\d+ +\S+ +\[?([^\s\]]+)\]?:(\d+) .*?\bino:(\d+) .*?\bcgroup:(\/\S*)/gm,
  );
  return [...matches].map(([, address = '', port, inode = '', controlGroup = '']) => ({
    address: canonicalIp(address),
    port: Number(port),
    inode,
    controlGroup,
  }));
}

/** Without `ss`, returns the connections whose user shows which service owns them. */
async function readSocketsOfServiceUsers(machine: Machine): Promise<OwnedSocket[]> {
  const groups = serviceGroupsByUser(machine, machine.inventory(scanIntervalMs).workloads());
  const sockets = groups.size === 0 ? null : await readTcpSockets(machine);
  return (sockets ?? []).flatMap(({ remoteAddress, remotePort, inode, uid }) => {
    const controlGroup = groups.get(uid);
    return controlGroup === undefined ? [] : { address: remoteAddress, port: remotePort, inode, controlGroup };
  });
}

export interface Silence {
  /** True if the connections of a listening port have received requests, and none of them has sent data lately. */
  readonly isSilent: boolean;
  /** For how long the service has neither sent data nor read its oldest waiting request. */
  readonly durationMs: number;
}

/** Returns null if `ss` is missing or fails. */
export async function readSilence(machine: Machine, port: number): Promise<Silence | null> {
  const output = await machine.runProgram('ss', ['-tnHi', `sport = :${port}`]);
  if (!output.ok || output.value === '') return null;
  const sockets = output.value.split(/^(?=\S)/m).map((text) => ({
    hasSent: /\bbytes_(?:sent|acked):/.test(text),
    // `ss` omits a value of 0. The client's FIN counts as one received byte.
    hasRequest: Number(/\bbytes_received:(\d+)/.exec(text)?.[1] ?? 0) > 1,
    hasUnreadRequest: Number(/^\S+ +(\d+)/.exec(text)?.[1] ?? 0) > 1,
    lastSentMs: Number(/\blastsnd:(\d+)/.exec(text)?.[1] ?? 0),
    lastReceivedMs: Number(/\blastrcv:(\d+)/.exec(text)?.[1] ?? 0),
    isAbandoned: text.startsWith('CLOSE-WAIT'),
  }));
  // A server that has never sent anything, and whose clients do not give up, may be a one-way receiver such as syslog.
  // A connection whose last data came from the server has its answer, even if the server then forgets to close it.
  const expectsAnswer = sockets.some(
    ({ hasRequest, hasSent, isAbandoned, lastReceivedMs, lastSentMs }) =>
      hasRequest && (hasSent ? lastReceivedMs < lastSentMs : isAbandoned),
  );
  let sentAgoMs = Number.POSITIVE_INFINITY;
  let unreadForMs = 0;
  for (const { hasSent, hasUnreadRequest, lastSentMs, lastReceivedMs } of sockets) {
    if (hasSent) sentAgoMs = Math.min(sentAgoMs, lastSentMs);
    if (hasUnreadRequest) unreadForMs = Math.max(unreadForMs, lastReceivedMs);
  }
  return { isSilent: expectsAnswer && sentAgoMs >= answeredMs, durationMs: Math.min(sentAgoMs, unreadForMs) };
}
