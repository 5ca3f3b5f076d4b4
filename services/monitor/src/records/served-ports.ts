/**
 * The record in which a machine says how its TCP ports serve their clients. The feature `dependencies` publishes the
 * record, and the ledger of ports in `expectations` reads it.
 */
import type { NodeId } from '@starling/gossip/format';
import { codecOf, field, type Field, firstItemsOf, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../manifest.ts';

/**
 * - `open`, `closed`: the port listens, or has stopped listening.
 * - `loopback`: the port listens only on a loopback address.
 * - `queued`: connections keep waiting in the accept queue.
 * - `rebound`, `restarting`, `unanswered`: the port listens, but fails its clients as `portFaults` says.
 */
const portStates = ['open', 'closed', 'loopback', 'queued', 'rebound', 'restarting', 'unanswered'] as const;

export type PortState = (typeof portStates)[number];

export const portFaults: Readonly<Partial<Record<PortState, string>>> = {
  rebound: 'now listens only on the loopback address, so its clients on other machines are refused',
  restarting: 'keeps closing and reopening, as if its service crashed again and again',
  unanswered: 'listens, but does not answer its clients',
};

/** The first six bytes of a node id, in hexadecimal. */
export type NodeTag = string;

/** A member whose short connections have left traces only on this server, because the server closed them first. */
export interface ShortClient {
  readonly client: NodeTag;
  readonly port: number;
  /** The client has closed at least this many connections in 30 s. */
  readonly connections: number;
}

/** The answer to a client that has published its end of a lasting connection: the other end is on this server. */
export interface Match {
  readonly client: NodeTag;
  readonly port: number;
  /** The first client port of the hint (kind 42), or 0. */
  readonly clientPort: number;
}

export interface ServedPort {
  readonly port: number;
  readonly state: PortState;
  /** The program or unit behind the port; empty if it is unknown or must not be published. */
  readonly owner: string;
}

/**
 * The start of the state `unanswered` or `rebound`, which is confirmed only a minute or two later. A port that has moved
 * to the loopback address is listed at once, as evidence for the cause of an incident.
 */
export interface Stall {
  readonly port: number;
  /** The Unix time of the oldest request that the service has not read, or of the move. */
  readonly sinceMs: number;
}

/** A port that hung, and serves its clients again. That is confirmed only by a later scan. */
export interface Recovery {
  readonly port: number;
  /** The Unix time of the first scan that found no waiting requests. */
  readonly sinceMs: number;
}

export interface ServedPorts {
  readonly ports: readonly ServedPort[];
  readonly shortClients: readonly ShortClient[];
  readonly matches: readonly Match[];
  readonly stalls: readonly Stall[];
  /** The ports that hung, and have not been seen to serve a client since. */
  readonly untested: readonly number[];
  /** The hangs that have ended in the last three minutes. */
  readonly recoveries: readonly Recovery[];
}

export const servedLimits = { ports: 128, shortClients: 128, matches: 128, stalls: 16 } as const;

const tagBytes = 6;

/** @param name a port's name in the ledger of ports, such as `443` */
export function clientFaultOf(served: ServedPorts | undefined, name: string): string | undefined {
  return portFaults[served?.ports.find(({ port }) => String(port) === name)?.state ?? 'open'];
}

export function tagOf(node: NodeId): NodeTag {
  return node.slice(0, 2 * tagBytes);
}

export const tagField: Field<NodeTag> = field.hex(tagBytes);

export const portField = field.integer(65_535);

/**
 * @clause 4.24
 * `client` is a client's tag, as in kind 42.
 * @see ServedPorts, ServedPort, portStates, ShortClient, Match, Stall, Recovery
 */
export const servedPortsKind: RecordKind<ServedPorts> = {
  name: 'served-ports',
  number: kindNumbers['served-ports'],
  priority: 'essential',
  shrinks: firstItemsOf<ServedPorts>(
    'some ports and their clients',
    'stalls',
    'untested',
    'recoveries',
    'ports',
    'shortClients',
    'matches',
  ),
  isEmpty: (served) => Object.values(served).every(isEmptyList),
  summary: 'How the TCP ports of the machine serve their clients, and the clients that only the server can see.',
  examples: [
    {
      ports: [],
      shortClients: [],
      matches: [],
      stalls: [{ port: 80, sinceMs: 1_800_000_000_000 }],
      untested: [443],
      recoveries: [],
    },
    {
      ports: [
        { port: 6_379, state: 'open', owner: 'redis-server' },
        { port: 8_080, state: 'rebound', owner: '' },
      ],
      shortClients: [{ client: '0123456789ab', port: 6_379, connections: 16 }],
      matches: [{ client: 'ba9876543210', port: 6_379, clientPort: 41_234 }],
      stalls: [{ port: 8_080, sinceMs: 1_800_000_000_000 }],
      untested: [6_379],
      recoveries: [{ port: 443, sinceMs: 1_800_000_060_000 }],
    },
  ],
  ...codecOf(
    field.object<ServedPorts>({
      ports: field.list(
        field.object({ port: portField, state: field.oneOf(portStates), owner: field.text(32) }),
        servedLimits.ports,
      ),
      shortClients: field.list(
        field.object({ client: tagField, port: portField, connections: field.integer(127) }),
        servedLimits.shortClients,
      ),
      matches: field.list(
        field.object({ client: tagField, port: portField, clientPort: portField }),
        servedLimits.matches,
      ),
      stalls: field.appended(
        field.list(field.object({ port: portField, sinceMs: field.time }), servedLimits.stalls),
        [],
      ),
      untested: field.appended(field.list(portField, servedLimits.stalls), []),
      recoveries: field.appended(
        field.list(field.object({ port: portField, sinceMs: field.time }), servedLimits.stalls),
        [],
      ),
    }),
  ),
};
