/**
 * Judges the listening ports of this machine by what their clients need. An open port fails its regular clients if it keeps
 * closing and reopening, if it has moved to the loopback address, or if it does not answer. This file does no I/O.
 */
import { minuteMs } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { type TcpSocket, tcpStates } from '../../machine/connections.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';
import {
  portFaults,
  type PortState,
  type Recovery,
  type ServedPort,
  servedLimits,
  type Stall,
} from '../../records/served-ports.ts';
import { Sustained } from '../../platform/sustained.ts';
import { edgeLimits } from './edges.ts';
import { type Flows, sshPort } from './flows.ts';
import type { Silence } from './ss.ts';

/** A port has regular clients if at least three scans saw clients, with gaps of at most this time. */
const clientGapMs = 15 * minuteMs;
const regularScans = 3;
/** A person who tries a configuration restarts a service a few times. A crashing service does not stop there. */
const crashLoop = { count: 5, windowMs: 15 * minuteMs, holdMs: 5 * minuteMs } as const;
const reboundDelays = { forMs: minuteMs, keepMs: 10 * minuteMs } as const;
/** Two scans that are closer than this may show the same burst of connections. */
const minQueueMs = 10_000;
const unansweredMs = 45_000;
/**
 * A restart or a firewall also empties the backlog of a hung service, so a hang is over only if the port serves a client
 * after `minMs`. A port without clients is published as untested after `withoutClientsMs`, and a closed port after `maxMs`.
 */
const recheck = { minMs: 10_000, withoutClientsMs: 60_000, maxMs: 150_000 } as const;
/** The end of a hang is published for this time, within which every node has ended its finding. */
const recoveryShownMs = 3 * minuteMs;
/** A port that leaks connections, but answers, is not examined again for this time. */
const clearedMs = 10 * minuteMs;

export interface PortListener {
  readonly port: number;
  /** The listening sockets. A restarted service has only new sockets, while a reloaded service keeps its sockets. */
  readonly inodes: readonly string[];
  readonly isLoopbackOnly: boolean;
  /** The length of the accept queue. */
  readonly waiting: number;
  readonly owner: string;
  /** The id of the container that serves the port; empty for other services. */
  readonly container: string;
  /** True if a person or a deployment has just restarted the port's systemd unit. */
  readonly isRestartedByHand: boolean;
}

/** Counts the scans that have seen a kind of clients. */
class Clientele {
  #scans = 0;
  #lastSeenMs = Number.NEGATIVE_INFINITY;

  note(nowMs: number): void {
    this.#scans = nowMs - this.#lastSeenMs <= clientGapMs ? this.#scans + 1 : 1;
    this.#lastSeenMs = nowMs;
  }

  isRegular(nowMs: number): boolean {
    return this.#scans >= regularScans && nowMs - this.#lastSeenMs <= clientGapMs;
  }
}

/** Connections of a port that have waited for the service since an earlier scan. */
interface Backlog {
  readonly sinceMs: number;
  /** The unread bytes of each waiting connection, by inode. */
  unread: ReadonlyMap<string, number>;
  /** The number of scans that found more waiting connections or bytes than the scan before. */
  growths: number;
  /** The number of waiting connections that their clients have not closed. */
  open: number;
  /** The Unix time at which the service fell silent; null until `ss` has confirmed the silence. */
  silentSinceMs: number | null;
}

interface Port {
  listener: PortListener;
  readonly firstSeenMs: number;
  lastSeenMs: number;
  /** When the port was last seen before its latest closing. */
  closedAtMs: number;
  isListening: boolean;
  isQueued: boolean;
  /** True if this node has seen the port listen on another address than the loopback address. */
  wasExposed: boolean;
  restartedAtMs: readonly number[];
  readonly clients: Clientele;
  readonly remoteClients: Clientele;
  /** The Unix time at which the port moved to the loopback address although it had remote clients; otherwise null. */
  movedAtMs: number | null;
  rebound: Sustained;
  backlog: Backlog | null;
  /** A hang whose backlog has vanished, until the service is known to answer or to hang again. */
  formerHang: { readonly silentSinceMs: number; readonly vanishedAtMs: number } | null;
  /** True from the end of the backlog of a hang until the port serves a client. */
  isUntested: boolean;
  /** When the backlog of the latest hang vanished, if the port has served a client since. */
  recoveredAtMs: number | null;
  clearedAtMs: number;
}

export type ClosedPort = Pick<ServedPort, 'port' | 'owner'>;

export class PortJudge {
  readonly #ports = new Map<number, Port>();
  /** The ports that hung before this node restarted, until a scan has found them. */
  #hungBefore = new Set<number>();

  /** The ports that have stopped listening. No scan can find them, so the node saves them. */
  get closed(): ClosedPort[] {
    return [...this.#ports].flatMap(([port, { isListening, listener }]) =>
      isListening ? [] : { port, owner: listener.owner },
    );
  }

  /** The ports that hang or are untested. The node saves them, because a hung port without clients looks healthy. */
  get hung(): number[] {
    return [...this.#ports].flatMap(([number, port]) =>
      port.isUntested || silentSinceMsOf(port) !== null ? number : [],
    );
  }

  restore(closed: readonly ClosedPort[], nowMs: number, hung: readonly number[] = []): void {
    this.#hungBefore = new Set(hung);
    for (const { port, owner } of closed) {
      const listener = {
        port,
        owner,
        inodes: [],
        isLoopbackOnly: false,
        waiting: 0,
        container: '',
        isRestartedByHand: false,
      };
      this.#ports.set(port, { ...newPort(listener, nowMs), firstSeenMs: Number.NEGATIVE_INFINITY, isListening: false });
    }
  }

  hasRestarted({ port, inodes }: Pick<PortListener, 'port' | 'inodes'>): boolean {
    return this.#ports.get(port)?.listener.inodes.some((inode) => inodes.includes(inode)) === false;
  }

  /** @param hasResets true while this machine refuses unusually many connections */
  // oxlint-disable-next-line complexity
  onListeners(listeners: readonly PortListener[], hasResets: boolean, { monotonicMs: nowMs, wallMs }: Now): void {
    for (const port of this.#ports.values()) port.isListening = false;
    for (const listener of listeners) {
      const port = this.#ports.get(listener.port) ?? newPort(listener, nowMs);
      if (listener.port === sshPort || (!this.#ports.has(listener.port) && this.#ports.size >= 1_024)) continue;
      this.#ports.set(listener.port, port);
      if (this.hasRestarted(listener)) {
        // A deployment replaces the container, whereas the engine restarts the same container after a crash.
        const isRequested = listener.isRestartedByHand || listener.container !== port.listener.container;
        if (port.clients.isRegular(nowMs) && !isRequested)
          port.restartedAtMs = [...port.restartedAtMs, nowMs].slice(-crashLoop.count);
        const silentSinceMs = port.backlog?.silentSinceMs ?? port.formerHang?.silentSinceMs;
        port.formerHang = silentSinceMs === undefined ? null : { silentSinceMs, vanishedAtMs: nowMs };
        port.isUntested ||= silentSinceMs !== undefined;
        port.backlog = null;
      }
      // A port may move to the loopback address on purpose, after its clients have moved. Then nobody is refused.
      port.wasExposed ||= !listener.isLoopbackOnly;
      const hadRemoteClients = port.rebound.isFiring || (port.wasExposed && port.remoteClients.isRegular(nowMs));
      if (listener.isLoopbackOnly) port.rebound.update(hadRemoteClients && hasResets, nowMs, reboundDelays);
      else port.rebound = new Sustained();
      port.movedAtMs = listener.isLoopbackOnly && hadRemoteClients ? (port.movedAtMs ?? Math.round(wallMs)) : null;
      const hasLasted = port.isQueued || (port.listener.waiting > 0 && nowMs - port.lastSeenMs >= minQueueMs);
      port.isQueued = listener.waiting > 0 && hasLasted;
      Object.assign(port, { listener, isListening: true, lastSeenMs: nowMs });
    }
    for (const [number, port] of this.#ports) {
      const { isListening, firstSeenMs, lastSeenMs } = port;
      if (!isListening) port.closedAtMs = lastSeenMs;
      const keptMs = lastSeenMs - firstSeenMs < edgeLimits.earnMs ? 0 : edgeLimits.maxKeptMs;
      if (!isListening && nowMs - lastSeenMs > keptMs) this.#ports.delete(number);
    }
  }

  /**
   * @param usedByMembers the ports that other members say they use. A client that closes first leaves no trace here.
   * @param isOwnAddress says whether a client is on this machine
   * @param hasUntracedClients true if this machine has accepted connections that have left no trace
   */
  // oxlint-disable-next-line complexity
  onFlows(
    { incoming, unserved }: Flows,
    usedByMembers: ReadonlySet<number>,
    isOwnAddress: (address: string) => boolean,
    nowMs: number,
    hasUntracedClients = false,
  ): void {
    for (const [number, port] of this.#ports) if (this.#hungBefore.delete(number)) port.isUntested = true;
    const active = incoming.filter(({ clientPorts, traces }) => clientPorts.size + traces > 0);
    const used = new Set(active.map(({ port }) => port));
    const connected = new Set(active.flatMap(({ port, clientPorts }) => (clientPorts.size > 0 ? port : [])));
    const remote = new Set(active.flatMap(({ address, port }) => (isOwnAddress(address) ? [] : port)));
    const closing = new Set(incoming.flatMap(({ port, newestTraceAgeMs }) => (newestTraceAgeMs < 10_000 ? port : [])));
    for (const [number, port] of this.#ports) {
      if (used.has(number) || usedByMembers.has(number)) port.clients.note(nowMs);
      if (remote.has(number) || usedByMembers.has(number)) port.remoteClients.note(nowMs);
      // After a restart of this node, the edges of the members show at once that a port has regular clients.
      const mayBeSilent = port.backlog !== null || port.clients.isRegular(nowMs) || usedByMembers.has(number);
      // A service that has just closed a connection is running.
      const isExamined = mayBeSilent && !closing.has(number) && nowMs - port.clearedAtMs > clearedMs;
      const backlog = isExamined ? nextBacklog(port.backlog, unserved.get(number) ?? [], nowMs) : null;
      port.formerHang = nextFormerHang(port, backlog, nowMs);
      // The end of a hang leaves traces too, so only an open connection or a later trace shows a client.
      const hasClients =
        connected.has(number) || closing.has(number) || (hasUntracedClients && usedByMembers.has(number));
      const isServing = hasClients && !unserved.has(number) && port.listener.waiting === 0;
      if (port.formerHang?.vanishedAtMs === nowMs) port.isUntested = true;
      else if (isServing && nowMs - (port.formerHang?.vanishedAtMs ?? 0) >= recheck.minMs) recover(port);
      port.backlog = backlog;
    }
  }

  /** Returns the ports of this machine that stopped listening between two times. Such a port may listen again by now. */
  closedBetween(fromMs: number, toMs: number): { readonly isListening: boolean }[] {
    return [...this.#ports.values()].filter(({ closedAtMs }) => closedAtMs >= fromMs && closedAtMs <= toMs);
  }

  /** True if a service of this machine leaves its requests unread. */
  get hasBacklog(): boolean {
    return [...this.#ports.values()].some(({ backlog, isQueued }) => backlog !== null || isQueued);
  }

  get hasRebound(): boolean {
    return [...this.#ports.values()].some(({ rebound }) => rebound.isFiring);
  }

  /** True while a backlog is new or a port hangs. Frequent scans then date the start and the end of the hang. */
  needsScans(nowMs: number): boolean {
    return [...this.#ports.values()].some(
      (port) =>
        silentSinceMsOf(port) !== null || (port.backlog !== null && nowMs - port.backlog.sinceMs < 2 * unansweredMs),
    );
  }

  /** Returns the ports whose backlog has lasted. Whether they still send answers must be passed to `noteSilence`. */
  suspects(nowMs: number): number[] {
    const isSuspect = ({ sinceMs, growths, open }: Backlog): boolean =>
      nowMs - sinceMs >= unansweredMs && (growths >= 2 || open >= 2);
    return [...this.#ports].flatMap(([number, { backlog }]) => (backlog !== null && isSuspect(backlog) ? number : []));
  }

  /** @param silence null if `ss` has failed, which does not end a fault */
  noteSilence(number: number, silence: Silence | null, { monotonicMs, wallMs }: Now): void {
    const port = this.#ports.get(number);
    if (port === undefined || port.backlog === null) return;
    const { backlog } = port;
    if (silence?.isSilent ?? backlog.silentSinceMs !== null) {
      // The service began to hang at most one regular scan before the scan that found its backlog.
      const seenForMs = monotonicMs - backlog.sinceMs;
      const silentForMs = Math.min(Math.max(seenForMs, silence?.durationMs ?? 0), seenForMs + minuteMs);
      backlog.silentSinceMs ??= port.formerHang?.silentSinceMs ?? Math.round(wallMs - silentForMs);
    } else Object.assign(port, { backlog: null, formerHang: null, isUntested: false, clearedAtMs: monotonicMs });
  }

  stalls(): Stall[] {
    const stalls = [...this.#ports].flatMap(([number, port]): Stall | [] => {
      const sinceMs = silentSinceMsOf(port) ?? (port.isListening ? port.movedAtMs : null);
      return sinceMs === null ? [] : { port: number, sinceMs };
    });
    return stalls.slice(0, servedLimits.stalls);
  }

  /** Returns the ports that hung, and have not been seen to serve a client since. */
  untested(): number[] {
    return [...this.#ports].flatMap(([number, port]) => (port.isUntested ? number : [])).slice(0, servedLimits.stalls);
  }

  recoveries({ monotonicMs, wallMs }: Now): Recovery[] {
    const recoveries = [...this.#ports].flatMap(([port, { recoveredAtMs }]): Recovery | [] => {
      const ageMs = monotonicMs - (recoveredAtMs ?? Number.NEGATIVE_INFINITY);
      // Whole seconds keep the record the same from one scan to the next.
      return ageMs < recoveryShownMs ? { port, sinceMs: 1_000 * Math.round((wallMs - ageMs) / 1_000) } : [];
    });
    return recoveries.slice(0, servedLimits.stalls);
  }

  /** Lists the ports, with faults first. If there are too many, the ports with regular clients stay. */
  list(nowMs: number): ServedPort[] {
    const isCrowded = this.#ports.size > servedLimits.ports;
    const isUsed = ({ port }: ServedPort): number =>
      Number(isCrowded && this.#ports.get(port)?.clients.isRegular(nowMs));
    return [...this.#ports]
      .map(([number, port]) => ({ port: number, state: stateOf(port, nowMs), owner: port.listener.owner }))
      .sort(
        (a, b) =>
          Number(b.state in portFaults) - Number(a.state in portFaults) || isUsed(b) - isUsed(a) || a.port - b.port,
      )
      .slice(0, servedLimits.ports);
  }
}

function recover(port: Port): void {
  port.recoveredAtMs = port.formerHang?.vanishedAtMs ?? port.recoveredAtMs;
  port.isUntested = false;
  port.formerHang = null;
}

/** Continues a backlog as long as its connections still wait, and the service has read from none of them. */
function nextBacklog(backlog: Backlog | null, sockets: readonly TcpSocket[], nowMs: number): Backlog | null {
  if (sockets.length === 0) return null;
  const unread = new Map(sockets.map(({ inode, unreadBytes }) => [inode, unreadBytes]));
  const open = sockets.filter(({ state }) => state === tcpStates.established).length;
  if (backlog === null) return { sinceMs: nowMs, unread, growths: 0, open, silentSinceMs: null };
  const staying = [...backlog.unread].filter(([inode]) => unread.has(inode));
  const hasProgress = staying.length === 0 || staying.some(([inode, bytes]) => (unread.get(inode) ?? 0) < bytes);
  if (hasProgress) return null;
  const hasGrown = [...unread].some(([inode, bytes]) => bytes > (backlog.unread.get(inode) ?? -1));
  return { ...backlog, unread, open, growths: backlog.growths + Number(hasGrown) };
}

/** @param backlog what the present scan has found, whereas the port still has the backlog of the previous scan */
function nextFormerHang(port: Port, backlog: Backlog | null, nowMs: number): Port['formerHang'] {
  const silentSinceMs = port.backlog?.silentSinceMs ?? null;
  if (silentSinceMs !== null) return backlog === null ? { silentSinceMs, vanishedAtMs: nowMs } : null;
  const ageMs = nowMs - (port.formerHang?.vanishedAtMs ?? nowMs);
  const isCalm = port.isListening && backlog === null && ageMs >= recheck.withoutClientsMs;
  return isCalm || ageMs > recheck.maxMs ? null : port.formerHang;
}

/** Returns the Unix time since which a port has not answered, or null if the port is not known to hang. */
function silentSinceMsOf({ backlog, formerHang, isListening }: Port): number | null {
  return backlog?.silentSinceMs ?? (isListening ? formerHang?.silentSinceMs : null) ?? null;
}

function stateOf(port: Port, nowMs: number): PortState {
  const { listener, isListening, isQueued, restartedAtMs, rebound } = port;
  if (findRestartLoop(restartedAtMs, nowMs, crashLoop) !== null) return 'restarting';
  if (!isListening) return 'closed';
  if (silentSinceMsOf(port) !== null) return 'unanswered';
  if (listener.isLoopbackOnly) return rebound.isFiring ? 'rebound' : 'loopback';
  return isQueued ? 'queued' : 'open';
}

function newPort(listener: PortListener, nowMs: number): Port {
  return {
    listener: { ...listener, waiting: 0 },
    firstSeenMs: nowMs,
    lastSeenMs: nowMs,
    closedAtMs: Number.NEGATIVE_INFINITY,
    isListening: true,
    isQueued: false,
    wasExposed: false,
    restartedAtMs: [],
    clients: new Clientele(),
    remoteClients: new Clientele(),
    movedAtMs: null,
    rebound: new Sustained(),
    backlog: null,
    formerHang: null,
    isUntested: false,
    recoveredAtMs: null,
    clearedAtMs: Number.NEGATIVE_INFINITY,
  };
}
