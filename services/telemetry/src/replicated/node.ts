/** Connects a replica of the network to a feature, and words the loss of stored entries for people. */
import { listOf } from '@starling/contract';
import type { NodeId, ReplicatedEntry } from '@starling/gossip/format';
import {
  type KeptEntry,
  openReplica,
  type Replica,
  type ReplicaHost,
  type ReplicaOptions as NetworkOptions,
} from '@starling/network/replicated';
import type { Needs } from '../feature/needs.ts';
import type { ReplicatedKind } from './entries.ts';

export interface ReplicaOptions extends Omit<NetworkOptions, 'keepsLapsed' | 'isMissed' | 'onKept'> {
  readonly kind: ReplicatedKind;
  /**
   * Names, for a message, the stored entries whose signer is no longer allowed. Without this option, such entries are
   * dropped, as the silences of a revoked node are.
   */
  readonly describeLapse?: (entries: readonly ReplicatedEntry[]) => string;
  /** Names, for a message, an entry that a full list has displaced. Returns null for an entry that nobody will miss. */
  readonly describeDisplaced?: (entry: ReplicatedEntry) => string | null;
}

export interface ReplicaContext
  extends Pick<ReplicaHost, 'self' | 'state' | 'scheduler' | 'clock' | 'log'>, Needs<'guard' | 'noteLapse'> {
  readonly network: {
    statuses(): readonly { readonly id: NodeId; readonly state: string }[];
    record(kind: ReplicatedKind, node: NodeId): readonly ReplicatedEntry[] | undefined;
    onRecord(kind: ReplicatedKind, listener: (node: NodeId, entries: readonly ReplicatedEntry[]) => void): void;
  };
  readonly publish: (kind: ReplicatedKind, entries: readonly ReplicatedEntry[], options: { isUrgent: boolean }) => void;
}

/** Starts replicating one type of entries, and resolves once the saved entries are loaded. */
export function replicate(context: ReplicaContext, options: ReplicaOptions): Promise<Replica> {
  const { self, network, state, scheduler, clock, log } = context;
  const { kind, describeLapse, describeDisplaced } = options;
  return openReplica(
    {
      self,
      members: () => network.statuses(),
      entriesOf: (node) => network.record(kind, node),
      onEntries: (listener) => network.onRecord(kind, (node, entries) => context.guard(() => listener(entries, node))),
      publish: (entries, urgency) => context.publish(kind, entries, urgency),
      state,
      scheduler,
      clock,
      log,
    },
    {
      ...options,
      keepsLapsed: describeLapse !== undefined,
      isMissed: (entry) => typeof describeDisplaced?.(entry) === 'string',
      onKept: (kept) => noteLapse(context, options, kept),
    },
  );
}

function noteLapse(context: ReplicaContext, options: ReplicaOptions, kept: readonly KeptEntry[]): void {
  const { kind, describeLapse, describeDisplaced } = options;
  // An operator's list has one entry, so only the lists that all members share can displace an entry.
  const type = describeDisplaced === undefined ? 'lapsed' : 'displaced';
  const lost = kept.filter(({ reason }) => reason === type);
  const entries = lost.map(({ entry }) => entry);
  const [newest] = lost;
  if (newest === undefined) return context.noteLapse(kind.name, null);
  const text = describeLapse?.(entries) ?? listOf(entries.flatMap((entry) => describeDisplaced?.(entry) ?? []));
  context.noteLapse(kind.name, { sinceMs: newest.sinceMs, text, ...(type === 'displaced' && { type }) });
}
