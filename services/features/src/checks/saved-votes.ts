/**
 * The file that keeps this node's check results across a restart, including their 24-hour history and certificate
 * dates.
 */
import { fromHex, toHex } from '@starling/gossip/format';
import { type StateDeclaration, stored } from '../shared/state.js';
import { type Votes, votesKind } from './record.js';

export interface SavedVotes extends Votes {
  /**
   * The name of the check for each saved result. Matching by name keeps a check's history when its definition is
   * edited.
   */
  readonly names: readonly string[];
}

/** The results are stored in their wire format, so the file stays compatible across releases. */
export const votesFile: StateDeclaration<SavedVotes, { readonly names: readonly string[]; readonly votes: string }> = {
  name: 'checks.json',
  maxBytes: 65_536,
  content: 'results of checks',
  schema: stored.object({ names: stored.list(stored.text), votes: stored.text }),
  toStored: ({ names, ...votes }) => ({ names, votes: toHex(votesKind.encode(votes)) }),
  fromStored: ({ names, votes }) => {
    const payload = fromHex(votes);
    const decoded = payload && votesKind.decode(payload);
    return decoded && { ...decoded, names };
  },
};
