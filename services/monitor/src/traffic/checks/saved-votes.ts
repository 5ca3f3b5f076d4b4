/**
 * The file that keeps this node's check results across a restart, including their 24-hour history and certificate
 * dates.
 */
import { toHex } from '@starling/gossip/format';
import { decodeStored, type StateDeclaration, stored } from '@starling/telemetry/records';
import { type CheckQuality, checkQualityKind, type LastPass, lastPassesKind, type Votes, votesKind } from './record.ts';

export interface SavedVotes extends Votes {
  /**
   * The name of the check for each saved result. Matching by name keeps a check's history when its definition is
   * edited.
   */
  readonly names: readonly string[];
  readonly qualities?: readonly CheckQuality[];
  readonly passes?: readonly LastPass[];
}

interface StoredVotes {
  readonly names: readonly string[];
  readonly votes: string;
  readonly qualities?: string | undefined;
  readonly passes?: string | undefined;
}

/** The results are stored in their wire format, so the file stays compatible across releases. */
export const votesFile: StateDeclaration<SavedVotes, StoredVotes> = {
  name: 'checks.json',
  maxBytes: 65_536,
  content: 'results of checks',
  hasMeasurements: true,
  schema: stored.object(
    { names: stored.list(stored.text), votes: stored.text },
    { qualities: stored.text, passes: stored.text },
  ),
  toStored: ({ names, qualities, passes, ...votes }) => ({
    names,
    votes: toHex(votesKind.encode(votes)),
    qualities: qualities && toHex(checkQualityKind.encode(qualities)),
    passes: passes && toHex(lastPassesKind.encode(passes)),
  }),
  fromStored: ({ names, ...hex }) => {
    const votes = decodeStored(votesKind, hex.votes);
    const qualities = hex.qualities === undefined ? null : decodeStored(checkQualityKind, hex.qualities);
    const passes = hex.passes === undefined ? null : decodeStored(lastPassesKind, hex.passes);
    return votes && { ...votes, names, ...(qualities && { qualities }), ...(passes && { passes }) };
  },
};
