/**
 * The notes on incidents. A note reaches all nodes as a replicated entry, as an acknowledgement does. The entry lasts a
 * week, so each node copies the note into a file of its own. A withdrawal is a note that names the note to erase.
 */
import { randomBytes } from 'node:crypto';
import { printable, rejectRequest } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { maxNoteBytes, monitorProblem } from '@starling/monitor/api';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { majorityClockOf } from '@starling/telemetry/feature';
import { replicateMemberEntries } from '../../core/replicated/member-entries.ts';
import { fittingNotes, type Note, notesFile } from './kept.ts';
import { noteIdOf, withoutWithdrawn } from './note-ids.ts';
import { encodeNote, incidentNotesKind, noteLifetimeMs, noteOfEntry, writeIdOf } from './record.ts';

/** All running nodes have copied a note after this time, so a new note may take its place in a full list. */
const spreadingMs = 5 * 60_000;

export interface Notes {
  all(): readonly Note[];
  /** Returns the earlier note if a request with the same `writeId` has added a note. @throws ProblemError */
  add(draft: Omit<Note, 'atMs'>, writeId?: string): Note;
}

export async function openNotes(ownContext: FeatureContext & Needs<'isRevoked' | 'noteLapse'>): Promise<Notes> {
  const context = { ...ownContext, clock: majorityClockOf(ownContext.clock) };
  const { self, clock } = context;
  const state = await context.state(notesFile);
  let notes: readonly Note[] = state.loaded?.notes ?? [];
  const copy = (entries: readonly ReplicatedEntry[]): void => {
    const known = new Set(notes.map(identityOf));
    const fresh = entries.flatMap((entry) => noteOfEntry(entry) ?? []).filter((note) => !known.has(identityOf(note)));
    if (fresh.length === 0) return;
    const all = withoutWithdrawn([...notes, ...fresh]);
    notes = fittingNotes(all);
    const dropped = all.length - notes.length;
    if (dropped > 0) context.log.warn({ dropped }, 'Too many notes on incidents; the oldest are dropped');
    state.track(() => ({ notes }));
    void state.save();
  };
  const replica = await replicateMemberEntries(context, incidentNotesKind, { onChange: copy });
  copy(replica.entries());
  return {
    all: () => notes,
    add: (draft, writeId = randomBytes(4).toString('hex')) => {
      const [earlier] = replica
        .entries()
        .flatMap((entry) => (writeIdOf(entry) === writeId ? (noteOfEntry(entry) ?? []) : []));
      if (earlier !== undefined) return earlier;
      const atMs = Math.floor(clock.now().wallMs);
      const note = { ...draft, text: readNoteText(draft.text), atMs, signer: self.id };
      // A withdrawal replaces the entry of its note, so that the text of that note spreads no further.
      const withdrawn = replica.entries().filter((entry) => {
        const other = noteOfEntry(entry);
        return other !== null && noteIdOf(other) === draft.withdraws;
      });
      const spread = replica.entries().filter(({ version }) => version < atMs - spreadingMs);
      const keys = [
        ...withdrawn.map(({ key }) => key),
        writeId,
        ...spread.sort((a, b) => a.version - b.version).map(({ key }) => key),
      ];
      for (const key of keys) {
        const value = encodeNote(note, key === writeId ? undefined : writeId);
        const rejection = replica.put({ key, expiresAtMs: atMs + noteLifetimeMs, value }, self);
        if (rejection === null) return note;
        if (rejection !== 'full')
          throw monitorProblem('note-rejected', `${rejection}: check the clock of ${self.name}.`);
      }
      throw monitorProblem(
        'note-rejected',
        'Too many notes are on their way. Try again in five minutes, or shorten the note.',
      );
    },
  };
}

function identityOf({ incident, atMs, text, withdraws = '' }: Note): string {
  return `${incident} ${atMs} ${withdraws} ${text}`;
}

/** Joins a note into one line. @throws ProblemError */
function readNoteText(text: string): string {
  const line = printable(text.replaceAll(/\s+/g, ' ').trim());
  if (line === '') rejectRequest('A note needs a text, such as "Rolled back to 4.1".');
  const bytes = Buffer.byteLength(line);
  if (bytes > maxNoteBytes) rejectRequest(`The note has ${bytes} bytes. Shorten it to ${maxNoteBytes}, or split it.`);
  return line;
}
