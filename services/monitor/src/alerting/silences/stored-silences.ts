/**
 * Keeps a node that was off from bringing back a cancelled silence (PROTOCOL 7.13).
 *
 * A full list drops its oldest cancellations, so the file of a returning node may have a silence that nothing contradicts.
 * The node therefore publishes the silences of its file only after it has asked its peers, and drops the silences that
 * they lack. A node keeps its silences if it has no peer, or only peers that have never had a silence.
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
