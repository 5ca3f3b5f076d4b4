/** Announces silences that cover all nodes, because any member can add one. */
import { type Silence, timeOf } from '@starling/contract';
import type { FindingDraft } from '../finder.js';

/** No silence mutes the findings of this cause. */
export const announcementCause = 'silenced-everywhere';
/** The finding alerts long enough for one message. After that it stays visible as a non-alerting finding. */
const alertingMs = 120_000;

export class SilenceAnnouncements {
  /**
   * When this node first saw each silence, on the monotonic clock. The signer could backdate the silence's own time.
   */
  #seenAtMs: ReadonlyMap<string, number>;

  /** The `stored` silences were announced before this process started. */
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

/** The key includes the start time, because a member can sign a new silence under a known id. */
function keyOf({ id, since }: Silence): string {
  return `${id} ${since}`;
}
