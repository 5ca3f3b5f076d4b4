/**
 * Reads the waits of a network namespace from /proc/PID/net/tcp, where `ss` cannot be asked. That table shows a wait only at
 * the server's end, and without its duration: the request is unread, or the socket is late (services/monitor/src/machine/connections.ts).
 *
 * An idle connection whose last answer was slow is late too. So one late connection among prompt connections proves
 * nothing, whereas a lock makes requests pile up, or makes one connection after another late.
 */
import { groupBy } from '@starling/contract';
import { isLoopback, parseInSlices, type TcpSocket, tcpStates } from '../../machine/connections.ts';
import { known, type Result, unknown, unknownIfUnread } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { Lasting } from './lasting.ts';
import type { Connection } from './sockets.ts';

export interface Tables {
  /** Such as `/proc/4711/net`: one directory for each replica of the service. */
  readonly directories: readonly string[];
  readonly unitAt: (port: number) => string;
  /** Returns false for a connection of a client that is of no interest. */
  readonly isCall: (socket: TcpSocket) => boolean;
}

export interface ServerEndSample {
  /** The server's ends of the connections that are late. */
  readonly connections: readonly Connection[];
  /** The ports whose late connections are more than one idle connection can explain. */
  readonly provenPorts: ReadonlySet<number>;
  /** The ports that have connections, all of which are late. */
  readonly allLatePorts: readonly number[];
  /** The connections that the namespace has had open lately as a client. */
  readonly calls: readonly Call[];
}

export interface Call {
  /** The server's port. */
  readonly port: number;
  /** The user of the client. */
  readonly uid: number;
}

interface End {
  readonly id: string;
  readonly socket: TcpSocket;
  readonly isServer: boolean;
}

/** A sample can fall between two requests, so its evidence counts for this time. */
const memoryMs = 65_000;
/** The kernel's default is 1, and was 3 from Linux 5.1 to 5.19. With a higher value, short connections are always late. */
const maxPingPongThreshold = 3;

export class ServerEnds {
  readonly #machine: Machine;
  readonly #lasting: Lasting;
  readonly #late = new Map<string, { readonly port: number; readonly isProof: boolean; readonly atMs: number }>();
  readonly #calls = new Map<string, Call & { readonly atMs: number }>();

  constructor(machine: Machine) {
    this.#machine = machine;
    this.#lasting = new Lasting(machine.scheduler);
  }

  async sample({ directories, unitAt, isCall }: Tables, nowMs: number): Promise<Result<ServerEndSample>> {
    const read = (): Promise<Result<End[]>> => this.#read(directories).catch(unknownIfUnread);
    const result = await this.#lasting.sample(nowMs, read, (ends) => ends.filter(isWaiting).map(({ id }) => id));
    if (!result.ok) return result;
    const { table, agesMs } = result.value;
    const serverEnds = table.filter(({ isServer }) => isServer);
    const endsByPort = groupBy(serverEnds, ({ socket }) => socket.localPort);
    const connections = serverEnds.flatMap(({ id, socket }): Connection | [] => {
      const waitMs = agesMs.get(id);
      if (waitMs === undefined) return [];
      const { localPort: port, inode } = socket;
      const isProof = isUnread(socket) || socket.state === tcpStates.closeWait || endsByPort.get(port)?.length === 1;
      if (waitMs > 0) this.#late.set(id, { port, isProof, atMs: nowMs });
      return {
        id,
        inode,
        unit: unitAt(port),
        side: 'server',
        port,
        waitMs,
        answeredMs: Infinity,
        hasUnreadData: false,
      };
    });
    for (const { socket, isServer } of table)
      if (!isServer && socket.state === tcpStates.established && isCall(socket))
        this.#calls.set(`${socket.uid} ${socket.remotePort}`, {
          port: socket.remotePort,
          uid: socket.uid,
          atMs: nowMs,
        });
    for (const [id, { atMs }] of this.#late) if (nowMs - atMs > memoryMs) this.#late.delete(id);
    for (const [key, { atMs }] of this.#calls) if (nowMs - atMs > memoryMs) this.#calls.delete(key);
    const proven = [...groupBy(this.#late.values(), ({ port }) => port)].filter(
      ([, late]) => late.length > 1 || late[0].isProof,
    );
    return known({
      connections,
      provenPorts: new Set(proven.map(([port]) => port)),
      allLatePorts: [...endsByPort].flatMap(([port, ends]) =>
        ends.every(({ id }) => (agesMs.get(id) ?? 0) > 0) ? port : [],
      ),
      calls: [...this.#calls.values()],
    });
  }

  async #read(directories: readonly string[]): Promise<Result<End[]>> {
    const machine = this.#machine;
    // Each namespace has its own value, and only the value of the node's namespace can be read.
    const isOwn = directories.includes('/proc/net');
    if (isOwn && Number(machine.read('/proc/sys/net/ipv4/tcp_pingpong_thresh')) > maxPingPongThreshold)
      return unknown(`net.ipv4.tcp_pingpong_thresh is above ${maxPingPongThreshold}`);
    const ends: End[] = [];
    for (const directory of directories) {
      const tcp = await machine.readAsync(`${directory}/tcp`);
      if (tcp === '') return unknown('its table of sockets cannot be read');
      // The kernel visits the connections of all namespaces for each table, so an empty table is not read.
      const hasTcp6 = !machine.read(`${directory}/sockstat6`).includes('TCP6: inuse 0\n');
      const sockets = await parseInSlices(
        machine,
        hasTcp6 ? `${tcp}\n${await machine.readAsync(`${directory}/tcp6`)}` : tcp,
      );
      const listening = new Set(
        sockets.flatMap(({ state, localPort }) => (state === tcpStates.listen ? localPort : [])),
      );
      for (const socket of sockets) {
        const { state, localPort, remoteAddress, remotePort } = socket;
        if (state !== tcpStates.established && state !== tcpStates.closeWait) continue;
        const id = `${directory} ${localPort} ${remoteAddress} ${remotePort}`;
        ends.push({ id, socket, isServer: listening.has(localPort) });
      }
    }
    return known(ends);
  }
}

/** The containers of one pod are one service, so their connections to each other are no calls. */
export function leavesNamespace({ remoteAddress }: TcpSocket): boolean {
  return !isLoopback(remoteAddress);
}

function isWaiting({ socket, isServer }: End): boolean {
  return isServer && (socket.isLate || isUnread(socket));
}

/** The client's FIN counts as one unread byte. */
function isUnread({ unreadBytes, state }: TcpSocket): boolean {
  return unreadBytes > Number(state === tcpStates.closeWait);
}
