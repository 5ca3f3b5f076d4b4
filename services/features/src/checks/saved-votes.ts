/**
 * The file that keeps the votes of this node across a restart: their last day, their start and their certificate dates.
 */
import { fromHex, toHex } from '@starling/gossip/format';
import type { StoredFileOptions } from '../feature.js';
import { type Votes, votesKind } from './record.js';

export interface SavedVotes extends Votes {
  /** The name of the check of each vote. The last day of a check outlasts a change of its definition. */
  readonly names: readonly string[];
}

export const votesFile: StoredFileOptions = { name: 'checks.json', maxBytes: 65_536, content: 'results of checks' };

/** The file holds the payload of a record, so that it grows by the same rules. */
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
