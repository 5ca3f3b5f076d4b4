/**
 * Keeps a node that was off from bringing back a cancelled silence (PROTOCOL 7.13).
 *
 * A full list drops its oldest cancellations, so the file of a returning node may have a silence that nothing contradicts.
 * The node therefore publishes the silences of its file only after it has asked its peers, and drops the silences that
 * they lack. A node keeps its silences if it has no peer, or only peers that have never had a silence.
 *
 * @clause 7.13 Stored silences
 * The state `silence-keys` has the `keys` of a node's silences (4.15), and their `source`: `none` if the node has never
 * had a silence, `stored` while the node holds back the silences of its file, and otherwise `network`. After a start, a
 * node holds these silences back until its first question about that state has ended. It then drops each silence that
 * no copy with `network` has, or without such a copy, that no copy with `stored` has. Without either, it keeps all
 * silences. A node takes no silence from the record of a member that is not alive.
 */
import type { Replica } from '@starling/network/replicated';
import { type StateDeclaration, stored } from '@starling/runtime';
import type { Needs } from '../../core/feature/needs.ts';

interface KnownSilences {
  readonly keys: readonly string[];
  /**
   * - `none`: the node has never had a silence, as a new node.
   * - `stored`: the node has just returned too, and has not asked its own peers yet.
   */
  readonly source: 'none' | 'stored' | 'network';
}

const knownSilences: StateDeclaration<KnownSilences> = {
  name: 'silence-keys',
  maxBytes: 65_536,
  content: 'keys of the silences',
  schema: stored.object({ keys: stored.list(stored.text), source: stored.text }),
};

export function confirmStoredSilences({ handOver }: Needs<'handOver'>, replica: Replica): void {
  handOver(knownSilences, {
    current: (): KnownSilences => {
      const keys = replica.entries().map(({ key }) => key);
      if (replica.awaitsConfirmation) return { keys, source: 'stored' };
      return { keys, source: replica.hasHadEntries ? 'network' : 'none' };
    },
    isWanted: () => replica.awaitsConfirmation,
    adopt: (copies) => {
      const bySource = Object.groupBy(copies, ({ source }) => source);
      const deciding = bySource.network ?? bySource.stored;
      replica.confirm(({ key }) => deciding?.some(({ keys }) => keys.includes(key)) ?? true);
    },
    onAsked: () => replica.confirm(() => true),
  });
}
