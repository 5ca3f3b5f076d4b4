/**
 * The one interface through which telemetry and the monitor use the network. Commands go in, events come out through
 * `Application.onEvent`, and the rest can only be read. The engine, the driver and the transports stay behind this file.
 */
import type { Address, ConnectionId, Engine, Input, NodeId, RevokedIds, SeedList } from '@starling/gossip';
import type { LinkReading } from '@starling/runtime';
import type { RevocationFilter } from './certificates/revoked.ts';
import { type Application, LocalMember, type MemberResources } from './local-member.ts';
import { NodeSnapshots } from './snapshots/node-snapshots.ts';
import type { SnapshotSource } from './snapshots/snapshot-publisher.ts';
import type { ConnectionStatistics, TransportGauges } from './transport/transport.ts';

/** The inputs of the engine that an application may give. input.ts of the gossip explains each input. */
type EngineCommand = Extract<
  Input,
  {
    readonly type:
      | 'records-submitted'
      | 'question-submitted'
      | 'answer-submitted'
      | 'node-watched'
      | 'network-watched'
      | 'network-scraped'
      | 'dial-wanted';
  }
>;

export type Command =
  | EngineCommand
  /**
   * Every member forgets these absent members. With `areRunning`, a member is forgotten when its run ends (PROTOCOL 8.10).
   * With `isUrgent`, the decision is published and saved at once.
   */
  | {
      readonly type: 'members-dismissed';
      readonly nodes: readonly NodeId[];
      readonly areRunning?: boolean | undefined;
      readonly isUrgent?: boolean;
    }
  /** This member's farewell will say that the member does not return. */
  | { readonly type: 'retirement-planned' }
  /** Replaces the revoked nodes and keys (PROTOCOL 5.14). */
  | { readonly type: 'revocations-signed'; readonly revoked: RevokedIds }
  /** Replaces the signed seeds (PROTOCOL 6.12). */
  | { readonly type: 'seeds-signed'; readonly list: SeedList }
  /** The machine has more series of its users than before, so a snapshot is due (PROTOCOL 8.25). */
  | { readonly type: 'snapshot-wanted' }
  /** Asks a peer for an echo (PROTOCOL 2.7). */
  | { readonly type: 'echo-wanted'; readonly connection: ConnectionId };

export interface Member {
  /**
   * Restores what the member remembers, opens its port, and dials the others.
   * @param onCertificatesChanged called when the member has begun to use a renewed certificate or other roots
   * @throws StartError
   */
  start(onCertificatesChanged?: () => void): Promise<void>;
  /** Says farewell, closes the port, and saves what the member remembers. Call this only after a successful start. */
  stop(): Promise<void>;
  /** Carries out a command. A command for the engine waits until the member has started. */
  submit(command: Command): void;
  readonly records: StoredRecords;
  readonly state: MemberState;
  readonly connections: Connections;
  readonly revoked: Pick<RevocationFilter, 'hasLeaf' | 'onChange'>;
}

/** What this member has stored about all members. */
export interface StoredRecords extends Pick<Engine, 'shownBundlesOf' | 'nodesWithout'> {
  /** Returns true if an operator has revoked this node, the key of its certificate, or the key with this id. */
  isRevoked(nodeOrKeyId: string): boolean;
  /** Returns the decision that has taken a member off the roster, unless the member has returned since. */
  departureOf(id: NodeId): 'forgotten' | 'left' | undefined;
  /** Returns the absent members that this member replaces, the most recently active member first. */
  predecessors(): NodeId[];
}

export interface MemberState extends Pick<
  Engine,
  'isIdle' | 'isWatched' | 'getsLiveRecords' | 'sampleIntervalMs' | 'measurementIntervalMs' | 'statistics'
> {
  /** Returns true if this member has seeds, but discovery has found no address. */
  areSeedsUnresolved(): boolean;
  /** Returns true if this member has seeds, but none of them runs. */
  lacksRunningSeed(): boolean;
  /** Returns true if the newest answer of discovery has this address. */
  isDiscovered(address: Address): boolean;
  /** Returns why this member would not return from a restart, or null. */
  startError(): string | null;
}

/** The measurements of the transports. A result is null before the start, and for a connection that is not open. */
export interface Connections {
  statistics(connection: ConnectionId): ConnectionStatistics | null;
  /** Returns what was measured since the previous call. */
  readLink(connection: ConnectionId): LinkReading | null;
  /** Returns the counters since the start by name, such as the dropped packets for each reason. */
  counters(): Readonly<Record<string, number>>;
  gauges(): TransportGauges | null;
}

/** Returns a member that has not started yet. @throws StartError */
export function createMember(
  resources: MemberResources,
  application: Application,
  userMetrics: SnapshotSource,
): Member {
  const local = new LocalMember(resources, {
    ...application,
    onEvent: (event, now) => {
      application.onEvent(event, now);
      snapshots.onEvent(event);
    },
  });
  const snapshots: NodeSnapshots = new NodeSnapshots(resources, local, userMetrics);
  return memberOf(local, snapshots);
}

export function memberOf(local: LocalMember, snapshots?: NodeSnapshots): Member {
  const { engine, driver, memory, revoked } = local;
  return {
    start: (onCertificatesChanged) => local.start(onCertificatesChanged),
    stop: async () => {
      await snapshots?.finish();
      await local.stop();
    },
    submit: (command) => (command.type === 'snapshot-wanted' ? snapshots?.request() : carryOut(command, local)),
    records: {
      shownBundlesOf: (id) => engine.shownBundlesOf(id),
      nodesWithout: (capability) => engine.nodesWithout(capability),
      // The engine knows the keys of nodes, but never counts this node as revoked.
      isRevoked: (id) => revoked.hasNode(id) || revoked.hasKey(id) || engine.isRevoked(id),
      predecessors: () => local.succession.predecessors().map(({ id }) => id),
      departureOf: (id) => {
        const departure = memory.departureOf(id);
        return departure && (departure.isDismissed ? 'forgotten' : 'left');
      },
    },
    state: {
      isIdle: () => engine.isIdle(),
      isWatched: () => engine.isWatched(),
      getsLiveRecords: () => engine.getsLiveRecords(),
      sampleIntervalMs: () => engine.sampleIntervalMs(),
      measurementIntervalMs: () => engine.measurementIntervalMs(),
      statistics: () => engine.statistics(),
      areSeedsUnresolved: () => local.hasSeeds() && driver.discovered.size === 0,
      lacksRunningSeed: () => local.hasSeeds() && !engine.hasRunningSeed(),
      isDiscovered: (address) => driver.discovered.has(address),
      startError: () => local.startError(),
    },
    connections: {
      statistics: (connection) => driver.transport?.statistics(connection) ?? null,
      readLink: (connection) => driver.transport?.readLink(connection) ?? null,
      counters: () => driver.transport?.counters() ?? {},
      gauges: () => driver.transport?.gauges() ?? null,
    },
    revoked,
  };
}

function carryOut(command: Exclude<Command, { type: 'snapshot-wanted' }>, local: LocalMember): void {
  switch (command.type) {
    case 'members-dismissed':
      return local.memory.dismiss(command.nodes, command.areRunning, command.isUrgent);
    case 'retirement-planned':
      return local.driver.retireWithFarewell();
    case 'revocations-signed':
      return local.revoked.replace(command.revoked);
    case 'seeds-signed':
      return local.setSeeds(command.list);
    case 'echo-wanted':
      return local.driver.transport?.requestEcho(command.connection);
    default:
      return local.driver.feed(command);
  }
}
