/**
 * The TCP connections between the made-up services, as the kernels of their machines show them. Each server that a
 * running service uses is one stream of requests. The streams are brought up to date when a node reads them.
 */
import { debian } from './debian.ts';
import type { Fleet } from './fleet.ts';
import type { TcpSocket } from './kernel-files.ts';
import type { Machine } from './machine.ts';
import type { Service } from './service.ts';
import type { VirtualProcess } from './time.ts';
import { fallbacksInUse } from './visitors.ts';

/**
 * A pool keeps three connections open. A short connection leaves a trace for a minute, at the end that closes first. A
 * connection that ends with a reset leaves no trace.
 */
export type ConnectionStyle = 'pooled' | 'closed-by-server' | 'closed-by-client' | 'reset';

type Outcome = 'served' | 'hung' | 'refused' | 'rejected' | 'dropped';

interface Connection {
  readonly clientPort: number;
  readonly clientInode: number;
  readonly serverInode: number;
}

interface Stream {
  readonly client: Service;
  readonly process: VirtualProcess;
  readonly style: ConnectionStyle;
  readonly server: Machine | undefined;
  readonly address: string;
  readonly port: number;
  service: Service | undefined;
  outcome: Outcome;
  sinceMs: number;
  servedAtMs: number;
  /** Since when the requests wait for a blocked service, directly or further down. */
  waitsSinceMs: number | null;
  /** The listening socket that has accepted the pool. */
  listener: number | undefined;
  pool: Connection[];
}

const states = { established: 1, synSent: 2, timeWait: 6, closeWait: 8 } as const;
const requestEveryMs = 2_000;
/** A client gives up a pooled connection that has been without an answer for this time. */
const poolTimeoutMs = 20_000;

export class Traffic {
  readonly #fleet: Fleet;
  readonly #counters = new WeakMap<Machine, Record<string, number>>();
  #streams = new Map<string, Stream>();
  #orphans: { readonly stream: Stream; readonly listener: number | undefined; readonly sockets: TcpSocket[] }[] = [];
  #updatedAtMs = 0;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  attach(machine: Machine): void {
    for (const path of ['/proc/net/snmp', '/proc/net/netstat']) {
      const [nameLine = '', valueLine = ''] = debian.files[path]?.match(/^Tcp.*$/gm) ?? [];
      const names = nameLine.split(' ');
      machine.files.write(path, () => {
        this.#update();
        const counters = this.#counters.get(machine) ?? {};
        const values: unknown[] = valueLine.split(' ');
        for (const [name, count] of Object.entries(counters)) {
          const index = names.indexOf(name);
          if (index > 0) values[index] = Number(values[index]) + Math.floor(count);
        }
        return `${nameLine}\n${values.join(' ')}\n`;
      });
    }
    machine.files.write('/proc/net/unix', () => unixSocketsOf(machine));
    machine.connections.push(() => {
      this.#update();
      const open = [...this.#streams.values()].flatMap((stream) => [
        ...(stream.client.machine === machine ? this.#clientSockets(stream) : []),
        ...(stream.server === machine ? this.#serverSockets(stream) : []),
      ]);
      const orphans = this.#orphans.flatMap(({ stream, sockets }) => (stream.server === machine ? sockets : []));
      return [...open, ...orphans.map((socket) => ({ ...socket, state: states.closeWait }))];
    });
  }

  /** Adds to a counter of /proc/net/snmp or /proc/net/netstat. */
  count(machine: Machine | undefined, name: string, amount: number): void {
    if (machine === undefined) return;
    const counters = this.#counters.get(machine) ?? {};
    this.#counters.set(machine, counters);
    counters[name] = (counters[name] ?? 0) + amount;
  }

  #update(): void {
    const { nowMs, machines } = this.#fleet;
    const elapsedMs = nowMs - this.#updatedAtMs;
    if (elapsedMs < 1_000) return;
    this.#updatedAtMs = nowMs;
    const previous = this.#streams;
    this.#streams = new Map();
    // A hung server never closes its end, so the unread requests of a client that has ended stay in its sockets.
    const ended = [...previous.values()].filter((old) => old.outcome === 'hung' && old.client.process !== old.process);
    const orphans = ended.map((stream) => ({
      stream,
      listener: stream.service?.listeners.get(stream.port),
      sockets: this.#serverSockets(stream),
    }));
    this.#orphans = [...this.#orphans, ...orphans].filter(
      ({ stream: { service, port }, listener }) => service?.isHung === true && service.listeners.get(port) === listener,
    );
    for (const machine of machines)
      for (const counter of ['ActiveOpens', 'AttemptFails', 'OutRsts'])
        this.count(machine, counter, (machine.backgroundResetsPerSecond * elapsedMs) / 1_000);
    for (const machine of machines)
      for (const client of machine.services.values())
        for (const target of [...client.calls, ...client.balances, ...fallbacksInUse(client), ...client.polls]) {
          const { process } = client;
          if (process === null) continue;
          const key = `${machine.name} ${client.unit} ${target}`;
          const known = previous.get(key);
          const stream = known?.process === process ? known : this.#open(client, process, target);
          this.#streams.set(key, stream);
          // A process that hangs keeps its connections, but sends no request.
          if (client.isHung) stream.waitsSinceMs = null;
          else this.#advance(stream, Math.min(elapsedMs, 15_000) / requestEveryMs);
        }
  }

  #open(client: Service, process: VirtualProcess, target: string): Stream {
    const [host = '', port] = target.split(':');
    const server = host === 'localhost' ? client.machine : client.machine.network.find(host);
    return {
      client,
      process,
      style: client.spec.connections ?? (client.calls.includes(target) ? 'pooled' : 'closed-by-server'),
      server,
      address: host === 'localhost' ? '127.0.0.1' : (server?.address ?? host),
      port: Number(port),
      service: undefined,
      outcome: 'served',
      sinceMs: this.#fleet.nowMs,
      servedAtMs: Number.NEGATIVE_INFINITY,
      waitsSinceMs: null,
      listener: undefined,
      pool: [],
    };
  }

  // oxlint-disable-next-line complexity
  #advance(stream: Stream, requests: number): void {
    const { nowMs, network } = this.#fleet;
    const { client, server, port, style } = stream;
    const service = server?.listenerFor(client.machine, port);
    const isLost = server === undefined || network.roundTrip(client.machine, server, port).loss === 1;
    let outcome: Outcome = service === undefined ? 'refused' : service.isHung ? 'hung' : 'served';
    if (isLost) outcome = network.isRejected(client.machine, server, port) ? 'rejected' : 'dropped';
    if (outcome !== stream.outcome) stream.sinceMs = nowMs;
    Object.assign(stream, { outcome, service });
    const isCut = outcome === 'dropped' ? nowMs - stream.sinceMs >= poolTimeoutMs : outcome === 'rejected';
    if (isCut || (outcome !== 'dropped' && service?.listeners.get(port) !== stream.listener)) stream.pool = [];
    if (outcome === 'served') stream.servedAtMs = nowMs;
    const isAccepted = outcome === 'served' || outcome === 'hung';
    stream.waitsSinceMs = isAccepted && keepsWaiting(service) ? (stream.waitsSinceMs ?? nowMs - 1_000) : null;
    const opened = style === 'pooled' && isAccepted ? 3 - stream.pool.length : requests;
    if (style === 'pooled' && isAccepted && opened > 0) {
      stream.listener = service?.listeners.get(port);
      stream.pool = [1, 2, 3].map(() => this.#connectionOf(stream, client.machine.nextNumber()));
    }
    this.count(client.machine, 'ActiveOpens', opened);
    if (isAccepted) this.count(server, 'PassiveOpens', opened);
    else if (outcome === 'dropped') this.count(client.machine, 'TCPTimeouts', 2 * requests);
    else this.count(client.machine, 'AttemptFails', requests);
    if (outcome === 'refused') this.count(server, 'OutRsts', requests);
  }

  #connectionOf({ port }: Stream, number: number): Connection {
    const clientPort = 32_768 + ((number * 7_919 + port) % 28_000);
    return { clientPort, clientInode: 1e6 + number, serverInode: 2e6 + clientPort };
  }

  /** Returns the connections that wait, each with what `ss -i` shows at both ends. A short connection gives up after 10 s. */
  #waits(stream: Stream): (Connection & { readonly clientInfo: string; readonly serverInfo: string })[] {
    const { nowMs } = this.#fleet;
    const { waitsSinceMs, style, pool } = stream;
    if (waitsSinceMs === null) return [];
    const waiting = (connection: Connection, waitMs: number) => {
      const bytes = 'rtt:0.2/0.1 bytes_sent:900 bytes_acked:901 bytes_received:800';
      const clientInfo = `${bytes} lastsnd:${waitMs} lastrcv:${waitMs + 4} lastack:${waitMs - 40}`;
      return {
        ...connection,
        clientInfo,
        serverInfo: `${bytes} lastsnd:${waitMs + 4} lastrcv:${waitMs} lastack:${waitMs}`,
      };
    };
    if (style === 'pooled') return pool.map((connection) => waiting(connection, nowMs - waitsSinceMs));
    const latest = Math.floor(nowMs / requestEveryMs);
    return [1, 2, 3, 4]
      .map((back) => waiting(this.#connectionOf(stream, latest - back), back * requestEveryMs))
      .filter((_, i) => (i + 1) * requestEveryMs <= nowMs - waitsSinceMs);
  }

  /** Returns the traces of the connections that were closed in the last minute. */
  #traces(stream: Stream): (Connection & { readonly timerMs: number })[] {
    const { nowMs } = this.#fleet;
    const traces = [];
    for (let atMs = stream.servedAtMs; atMs > nowMs - 60_000; atMs -= requestEveryMs)
      traces.push({ ...this.#connectionOf(stream, Math.floor(atMs / requestEveryMs)), timerMs: atMs + 60_000 - nowMs });
    return traces;
  }

  #clientSockets(stream: Stream): TcpSocket[] {
    const { client, address, port, outcome, pool, style } = stream;
    const socket = ({ clientPort, clientInode }: Connection, state: number): TcpSocket => ({
      localAddress: address === '127.0.0.1' ? address : client.machine.address,
      localPort: clientPort,
      remoteAddress: address,
      remotePort: port,
      state,
      uid: client.uid,
      inode: clientInode,
      group: client.group,
    });
    const retrying = { timer: 1, timerMs: 2_000, sendQueue: 1 };
    const waits = this.#waits(stream);
    if (waits.length > 0) return waits.map((wait) => ({ ...socket(wait, states.established), info: wait.clientInfo }));
    const sockets = pool.map((connection) => ({
      ...socket(connection, states.established),
      ...(outcome === 'dropped' && !client.isHung && { ...retrying, retransmits: 4 }),
    }));
    if (outcome === 'dropped' && pool.length === 0 && !client.isHung) {
      const attempt = this.#connectionOf(stream, Math.floor(this.#fleet.nowMs / requestEveryMs));
      const details = style === 'reset' && { info: 'unacked:1 retrans:1/1 lost:1' };
      sockets.push({ ...socket(attempt, states.synSent), ...retrying, retransmits: 1, ...details });
    }
    const traces = style === 'closed-by-client' ? this.#traces(stream) : [];
    return [...sockets, ...traces.map((trace) => asTrace(socket(trace, states.timeWait), trace.timerMs))];
  }

  #serverSockets(stream: Stream): TcpSocket[] {
    const { client, service, address, port, outcome, pool, style, sinceMs } = stream;
    const socket = ({ clientPort, serverInode }: Connection, state: number): TcpSocket => ({
      localAddress: address,
      localPort: port,
      remoteAddress: address === '127.0.0.1' ? address : client.machine.address,
      remotePort: clientPort,
      state,
      uid: service?.uid ?? 0,
      inode: serverInode,
      ...(service !== undefined && { group: service.group }),
    });
    const waits = outcome === 'hung' ? [] : this.#waits(stream);
    if (waits.length > 0)
      return waits.map((wait) => ({ ...socket(wait, states.established), info: wait.serverInfo, isLate: true }));
    const hungMs = outcome === 'hung' ? this.#fleet.nowMs - sinceMs : 0;
    const waiting = outcome === 'hung' ? { receiveQueue: 40 } : {};
    // The kernel accepts the connections of a client that starts during a hang, but the server never answers them.
    const sent =
      outcome === 'hung' && stream.servedAtMs === Number.NEGATIVE_INFINITY ? '' : 'bytes_sent:900 bytes_acked:900 ';
    const sockets: TcpSocket[] = pool.map((connection) => ({
      ...socket(connection, states.established),
      ...waiting,
      info: `${sent}bytes_received:800 lastsnd:${hungMs + 500} lastrcv:${hungMs}`,
    }));
    // Each client of a hung server gives up after a while, and the server never closes its end.
    for (let i = 0; style !== 'pooled' && i < Math.min(500, hungMs / requestEveryMs); i++) {
      const abandoned = socket(this.#connectionOf(stream, Math.floor(sinceMs / requestEveryMs) + i), states.closeWait);
      const ageMs = hungMs - i * requestEveryMs;
      sockets.push({ ...abandoned, ...waiting, info: `bytes_received:41 lastsnd:${ageMs} lastrcv:${ageMs}` });
    }
    const traces = style === 'closed-by-server' ? this.#traces(stream) : [];
    return [...sockets, ...traces.map((trace) => asTrace(socket(trace, states.timeWait), trace.timerMs))];
  }
}

/** Returns true if a service is blocked, or if each of its requests waits for a blocked service. */
function keepsWaiting(service: Service | undefined, depth = 0): boolean {
  if (service === undefined || depth > 8) return false;
  const { machine, calls, balances } = service;
  const waitsAt = (target: string): boolean => {
    const [host = '', port] = target.split(':');
    const server = host === 'localhost' ? machine : machine.network.find(host);
    return keepsWaiting(server?.listenerFor(machine, Number(port)), depth + 1);
  };
  const waitsLocally = service.localServers.some((server) => server.isHung || keepsWaiting(server, depth + 1));
  return service.isBlocked || waitsLocally || calls.some(waitsAt) || (balances.length > 0 && balances.every(waitsAt));
}

/** Requests to a service that answers are too short to be seen. Waiting requests are accepted, or queue as `acceptQueue` says. */
function unixSocketsOf({ services }: Machine): string {
  const lines = [...services.values()].flatMap((service) => {
    const { spec, process, pid, acceptQueue, isHung } = service;
    if (spec.socket === undefined || process === null) return [];
    const line = (flags: string, state: string, inode: number): string =>
      `00000000c116456e: 00000003 00000000 ${flags} 0001 ${state} ${String(inode).padStart(5)} ${spec.socket}\n`;
    const accepted = isHung || keepsWaiting(service) ? [1, 2, 3, 4, 5] : [];
    return [
      line('00010000', '01', 10 * pid),
      ...accepted.map((number) => line('00000000', '03', 10 * pid + number)),
      line('00000000', '02', 0).repeat(acceptQueue),
    ];
  });
  return `Num       RefCount Protocol Flags    Type St Inode Path\n${lines.join('')}`;
}

function asTrace({ group: _group, ...socket }: TcpSocket, timerMs: number): TcpSocket {
  return { ...socket, uid: 0, inode: 0, timer: 3, timerMs };
}
