/**
 * The file that keeps this node's check results across a restart, including their 24-hour history and certificate
 * dates.
 */
import { fromHex, toHex } from '@starling/gossip/format';
import type { StoredFileOptions } from '../feature.js';
import { type Votes, votesKind } from './record.js';

export interface SavedVotes extends Votes {
  /**
   * The name of the check for each saved result. Matching by name keeps a check's history when its definition is
   * edited.
   */
  readonly names: readonly string[];
}

export const votesFile: StoredFileOptions = { name: 'checks.json', maxBytes: 65_536, content: 'results of checks' };

/**
 * Encodes the saved check results. They are stored in their wire format, so the file stays compatible across releases.
 */
export function formatSavedVotes({ names, ...votes }: SavedVotes): string {
  return `${JSON.stringify({ names, votes: toHex(votesKind.encode(votes)) })}\n`;
}

/** @throws Error if the file is damaged */
export function parseSavedVotes(text: string): SavedVotes {
  const { names, votes } = JSON.parse(text) as { readonly names?: unknown; readonly votes?: unknown };
  const payload = typeof votes === 'string' ? fromHex(votes) : null;
  const decoded = payload && votesKind.decode(payload);
  if (decoded === null || !Array.isArray(names)) throw new Error('The file has no readable votes.');
  return { ...decoded, names: names.map(String) };
}
