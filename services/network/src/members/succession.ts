/**
 * The rule for successors. A member that was rebuilt has a new key and its old name. It replaces each absent member of
 * that name that has been silent since the new key was first used, and dismisses that member for all (PROTOCOL 8.10).
 */
import { isProgram, isReplica, type NodeId, type Now } from '@starling/gossip';
import type { KnownState, ListedMember, MemberList } from './member-list.ts';

export interface SuccessionOptions {
  readonly members: Pick<MemberList, 'get' | 'isRetired' | 'newestOf' | 'states'>;
  readonly self: NodeId;
  /** Unix time at which this member first started; null if this is its first start. */
  readonly firstStartedAtMs: number | null;
  readonly clock: { now(): Now };
  readonly sampleIntervalMs: () => number;
}

const kubernetesClusterLabel = 'k8s.cluster.name';

/** A replaced member is kept for this many sample intervals, so that its successor can take over its history. */
const takeoverIntervals = 3;

export class Succession {
  readonly #options: SuccessionOptions;
  /** On the monotonic clock. */
  readonly #firstStartedAtMs: number;

  constructor(options: SuccessionOptions) {
    this.#options = options;
    const { monotonicMs, wallMs } = options.clock.now();
    this.#firstStartedAtMs = monotonicMs - Math.max(0, wallMs - (options.firstStartedAtMs ?? wallMs));
  }

  /** Returns the members that this member replaces, the most recently active member first. */
  predecessors(): KnownState[] {
    const { members, self } = this.#options;
    const own = members.get(self);
    if (own === null) return [];
    const lastRecordAtMs = ({ id }: KnownState): number => members.newestOf(id)?.createdAtMs ?? Number.NaN;
    return members
      .states()
      .filter((known) => known.id !== self && known.state !== 'alive' && lastRecordAtMs(known) < this.#firstStartedAtMs)
      .filter(({ id }) => isFormerSelf(members.get(id), own))
      .sort((a, b) => lastRecordAtMs(b) - lastRecordAtMs(a));
  }

  /** Returns the predecessors that are due to be dismissed. */
  replaced(): NodeId[] {
    const { members, clock, sampleIntervalMs } = this.#options;
    const untilMs = clock.now().monotonicMs - takeoverIntervals * sampleIntervalMs();
    return this.predecessors()
      .filter(({ id, state, sinceMs }) => state !== 'suspect' && sinceMs <= untilMs && !members.isRetired(id))
      .map(({ id }) => id);
  }
}

function isFormerSelf(other: ListedMember | null, own: ListedMember): boolean {
  // A program and a node on one host both have the host's name by default, and neither does the work of the other.
  if (other?.name !== own.name || isProgram(other) !== isProgram(own)) return false;
  // A replica leaves without a trace, so a short job would end the alert about a dead program for good. A node is exempt,
  // because nodes.json may hold a pod of release 0.9.0, which lacks the label of a replica.
  if (isProgram(own) && isReplica(own) && !isReplica(other)) return false;
  // A member of another Kubernetes cluster is no predecessor. A predecessor may be older than the name of its cluster.
  return [undefined, '', own.labels[kubernetesClusterLabel]].includes(other.labels[kubernetesClusterLabel]);
}
