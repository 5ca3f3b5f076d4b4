/** Sorts the sockets of one scan into flows: all sockets between one client machine and one port of one server. */
import { type TcpSocket, tcpStates, tcpTimers } from '../../machine/connections.ts';

export interface Flow {
  /** The address of the other machine. */
  readonly address: string;
  /** The server's port. */
  readonly port: number;
  /** The client's ports of the open connections that show no trouble. */
  readonly clientPorts: ReadonlySet<number>;
  /** The number of connections that are being opened. */
  connecting: number;
  /** True if the first packet of such a connection had to be sent again. */
  isRetrying: boolean;
  /** The number of open connections whose data is sent again and again. */
  stuck: number;
  /** The number of connections that this machine has closed first within `traceWindowMs`. */
  traces: number;
  newestTraceAgeMs: number;
  /** The client's ports of all traces. */
  readonly closedPorts: number[];
}

type GrowingFlow = Flow & { readonly clientPorts: Set<number> };

export interface Flows {
  readonly outgoing: readonly Flow[];
  readonly incoming: readonly Flow[];
  /** For each port, the accepted connections that have unread data, or that only the client has closed. */
  readonly unserved: ReadonlyMap<number, readonly TcpSocket[]>;
}

/** A closed connection leaves a trace for 60 s. Only the younger half counts, so that an outage is noticed sooner. */
export const traceWindowMs = 30_000;
const traceLifeMs = 60_000;
const usualFirstClientPort = 32_768;
/** A login is no dependency. */
export const sshPort = 22;
/** Three retransmissions in a row take more than a second, and are rare even on a path that loses packets. */
const stuckRetransmits = 3;

/** Sorts a table in any number of steps, so that a large table does not stall the node. */
export class FlowSorter {
  readonly #ownInodes: ReadonlySet<string>;
  readonly #firstClientPort: number;
  readonly #listening: ReadonlySet<number>;
  readonly #ignored: ReadonlySet<number>;
  readonly #outgoing = new Map<string, GrowingFlow>();
  readonly #incoming = new Map<string, GrowingFlow>();
  readonly #unserved = new Map<number, TcpSocket[]>();

  /**
   * @param table all sockets, of which the constructor reads only the listeners
   * @param ownInodes the sockets of this Starling process. Other nodes usually listen on the same ports as this node, so
   * all connections to these ports are left out.
   * @param firstClientPort the lowest port that the kernel gives to a client in this namespace
   */
  constructor(table: readonly TcpSocket[], ownInodes: ReadonlySet<string>, firstClientPort = usualFirstClientPort) {
    const listeners = table.filter(({ state }) => state === tcpStates.listen);
    const ownPorts = listeners.flatMap(({ inode, localPort }) => (ownInodes.has(inode) ? localPort : []));
    this.#ownInodes = ownInodes;
    this.#firstClientPort = Math.min(firstClientPort, usualFirstClientPort);
    this.#listening = new Set(listeners.map(({ localPort }) => localPort));
    this.#ignored = new Set([sshPort, ...ownPorts]);
  }

  get flows(): Flows {
    return { outgoing: [...this.#outgoing.values()], incoming: [...this.#incoming.values()], unserved: this.#unserved };
  }

  add(sockets: readonly TcpSocket[]): this {
    for (const socket of sockets) {
      const { localPort, remotePort, remoteAddress, state } = socket;
      // A server that has stopped listening can still have connections, whose other ends are ephemeral ports.
      const isServerPort = localPort < this.#firstClientPort;
      const isIncoming = this.#listening.has(localPort) || (isServerPort && remotePort >= usualFirstClientPort);
      const port = isIncoming ? localPort : remotePort;
      if (state === tcpStates.listen || this.#ignored.has(port) || this.#ownInodes.has(socket.inode)) continue;
      addSocket(flowIn(isIncoming ? this.#incoming : this.#outgoing, remoteAddress, port), socket, isIncoming);
      if (isIncoming && socket.inode !== '0' && (socket.unreadBytes > 0 || state === tcpStates.closeWait)) {
        const ofPort = this.#unserved.get(port) ?? [];
        ofPort.push(socket);
        this.#unserved.set(port, ofPort);
      }
    }
    return this;
  }
}

/** Sorts a small table in one step. */
export function sortIntoFlows(table: readonly TcpSocket[], ownInodes: ReadonlySet<string>): Flows {
  return new FlowSorter(table, ownInodes).add(table).flows;
}

export function emptyFlow(address: string, port: number): GrowingFlow {
  return {
    address,
    port,
    clientPorts: new Set(),
    connecting: 0,
    isRetrying: false,
    stuck: 0,
    traces: 0,
    closedPorts: [],
    newestTraceAgeMs: Number.POSITIVE_INFINITY,
  };
}

function flowIn(flows: Map<string, GrowingFlow>, address: string, port: number): GrowingFlow {
  const key = `${address} ${port}`;
  const flow = flows.get(key) ?? emptyFlow(address, port);
  flows.set(key, flow);
  return flow;
}

function addSocket(flow: GrowingFlow, socket: TcpSocket, isIncoming: boolean): void {
  const clientPort = isIncoming ? socket.remotePort : socket.localPort;
  if (socket.timer === tcpTimers.timeWait) {
    const ageMs = traceLifeMs - socket.timerMs;
    if (ageMs < traceWindowMs) flow.traces++;
    flow.closedPorts.push(clientPort);
    flow.newestTraceAgeMs = Math.min(flow.newestTraceAgeMs, ageMs);
  } else if (socket.state === tcpStates.synSent) {
    flow.connecting++;
    flow.isRetrying ||= socket.retransmits > 0;
  } else if (socket.state === tcpStates.established) {
    if (socket.timer === tcpTimers.retransmit && socket.retransmits >= stuckRetransmits) flow.stuck++;
    else flow.clientPorts.add(clientPort);
  }
}
