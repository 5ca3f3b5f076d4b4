/** The ids of notes. The web UI builds reports too, and must not import this file, because a browser lacks `node:crypto`. */
import { createHash } from 'node:crypto';
import type { Note } from './kept.ts';

export function noteIdOf({ incident, atMs, text }: Note): string {
  return createHash('sha256').update(`${incident} ${atMs} ${text}`).digest('hex').slice(0, 12);
}

/** Drops the withdrawn notes. A withdrawal always stays, so that nobody can erase a note without a trace. */
export function withoutWithdrawn(notes: readonly Note[]): readonly Note[] {
  const withdrawn = new Set(notes.flatMap(({ withdraws }) => withdraws ?? []));
  return notes.filter((note) => withdrawn.size === 0 || note.withdraws !== undefined || !withdrawn.has(noteIdOf(note)));
}
