/**
 * Judges the Unix sockets of the host, or the sockets that containers share. A queue of connections is a wait at the
 * server. An accepted connection may be idle or waiting, so unusually many lasting connections only make their server a
 * suspect.
 */
import type { Scheduler } from '@starling/runtime';
import type { Result } from '@starling/telemetry/machine';
import type { UnixListener } from '../../machine/unix-sockets.ts';
import { type UnixClients, unixPort } from '../common/service-reports.ts';
import { Lasting } from './lasting.ts';
import type { Connection } from './sockets.ts';
import type { UsualWaits } from './usual-waits.ts';
import { type SampleContext, type UnusualWait, WaitJudge } from './waits.ts';

/** Fewer connections at a socket of an unknown service may be the session of a person. */
const minUnknownConnections = 3;
/** Servers allow 100 to 150 connections by default, and neither a person nor a backup opens half as many. */
const minCrowd = 50;
/** Accepted connections get a baseline of their own under this port, which is never published. */
const acceptedPort = -1;

interface Source {
  read(): Promise<Result<UnixListener[]>>;
}

export class UnixWaits {
  /** The unusual queues of the latest sample. */
  waits: readonly UnusualWait[] = [];
  /** The services at which a connection has stayed queued throughout the latest sample, whether or not that is usual. */
  queuedUnits: ReadonlySet<string> = new Set();
  /** Why the latest sample has failed; null if it has not. */
  gap: string | null = null;
  readonly #source: Source;
  readonly #lasting: Lasting;
  readonly #judge: WaitJudge;
  #clients: ReadonlyMap<string, UnixClients> = new Map();

  constructor(source: Source, scheduler: Scheduler, usual?: UsualWaits) {
    this.#judge = new WaitJudge(usual);
    this.#source = source;
    this.#lasting = new Lasting(scheduler);
  }

  /** The empty name stands for the sockets whose service is unknown. */
  clientsOf(unit: string): UnixClients | undefined {
    return this.#clients.get(unit);
  }

  async sample(context: SampleContext): Promise<void> {
    const read = (): Promise<Result<UnixListener[]>> => this.#source.read();
    const idsOf = (listeners: readonly UnixListener[]): string[] =>
      listeners.flatMap((listener) => [...queuedIdsOf(listener), ...acceptedIdsOf(listener)]);
    const result = await this.#lasting.sample(context.nowMs, read, idsOf);
    this.gap = result.ok ? null : result.reason;
    if (!result.ok) return;
    const { table, agesMs } = result.value;
    const end = { inode: '', side: 'server', answeredMs: Infinity, hasUnreadData: false } as const;
    const connections = table.flatMap((listener) => {
      // A socket of an unknown service has its own baseline, under a path that never leaves this node.
      const unit = listener.unit || listener.path;
      const connectionsAt = (port: number, ids: readonly string[]): Connection[] =>
        ids.map((id) => ({ ...end, id, unit, port, waitMs: agesMs.get(id) ?? 0 }));
      return [
        ...connectionsAt(unixPort, queuedIdsOf(listener)),
        ...connectionsAt(acceptedPort, acceptedIdsOf(listener)),
      ];
    });
    const unusual = this.#judge.update(connections, context);
    const isKnown = ({ unit }: Pick<Connection, 'unit'>): boolean => !unit.startsWith('/');
    const lasting = connections.filter((connection) => isKnown(connection) && connection.waitMs !== 0);
    const isCrowded = ({ unit }: UnusualWait): boolean =>
      lasting.filter((connection) => connection.unit === unit && connection.port === acceptedPort).length >= minCrowd;
    this.waits = unusual.filter((wait) => isKnown(wait) && wait.port === unixPort);
    this.queuedUnits = new Set(lasting.flatMap(({ unit, port }) => (port === unixPort ? unit : [])));
    this.#clients = new Map([
      ...lasting.map(({ unit }): [string, UnixClients] => [unit, 'usual']),
      ...unusual.map((wait): [string, UnixClients] => [isKnown(wait) ? wait.unit : '', 'unusual']),
      ...unusual
        .filter((wait) => wait.port === acceptedPort && isCrowded(wait))
        .map(({ unit }): [string, UnixClients] => [unit, 'crowded']),
    ]);
  }
}

/** A queued connection has no inode yet, so its place in the queue stands for it. */
function queuedIdsOf({ path, queued }: UnixListener): string[] {
  return Array.from({ length: queued }, (_, place) => `${path} ${place}`);
}

function acceptedIdsOf({ unit, accepted }: UnixListener): readonly string[] {
  return unit !== '' || accepted.length >= minUnknownConnections ? accepted : [];
}
