/**
 * Raises a finding when somebody silences a rule on all nodes, since any node can do that and it should not go
 * unnoticed.
 */
import { type Silence, timeOf } from '@starling/contract';
import type { FindingDraft } from '../finder.js';

/** The cause of the finding that announces a network-wide silence. This finding cannot be silenced itself. */
export const announcementCause = 'silenced-everywhere';
/**
 * When somebody silences a rule on all nodes, a finding announces that. The finding may send a notification only during
 * this time; afterwards it is merely displayed.
 */
const alertingMs = 120_000;

export class SilenceAnnouncements {
  /** When this node first saw each silence, on the monotonic clock. The silence's own start time could be backdated. */
  #seenAtMs: ReadonlyMap<string, number>;

  /** `stored` lists the silences from before this node's restart, which are not announced again. */
  constructor(stored: readonly Silence[]) {
    this.#seenAtMs = new Map(stored.map((silence) => [keyOf(silence), Number.NEGATIVE_INFINITY]));
  }

  findings(silences: readonly Silence[], monotonicMs: number, now: string): FindingDraft[] {
    const wide = silences.filter(({ node, label }) => node === null && label === null);
    this.#seenAtMs = new Map(wide.map(keyOf).map((key) => [key, this.#seenAtMs.get(key) ?? monotonicMs]));
    return wide.map((silence) => {
      const { id, rule, by, requestedBy = by, reason, since, until } = silence;
      return {
        subject: { type: 'network', nodes: [], name: 'the network' },
        id: `${announcementCause}:${id}`,
        cause: announcementCause,
        severity: 'warning',
        since,
        text: `${requestedBy} has silenced ${rule} on all nodes until ${timeOf(until, now)}${reason === '' ? '' : ` (${reason})`}`,
        isQuiet: monotonicMs - (this.#seenAtMs.get(keyOf(silence)) ?? 0) >= alertingMs,
      };
    });
  }
}

/** Identifies a silence by its id and its start time, because a node could sign a new silence under an old id. */
function keyOf({ id, since }: Silence): string {
  return `${id} ${since}`;
}
