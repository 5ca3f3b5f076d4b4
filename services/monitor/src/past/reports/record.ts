/** The wire format of the notes that people add to incidents (PROTOCOL 6.14). */
import { personSources, printable } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { maxNoteBytes } from '@starling/monitor/api';
import { codecOf, field, firstItems, replicatedKind, type ReplicatedKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import type { Note } from './kept.ts';

/** A note travels for this long. Each node that has received the note keeps its own copy. */
export const noteLifetimeMs = 7 * 86_400_000;

/** An honest node signs a note as soon as it has taken the note. */
const maxSigningDelayMs = 60_000;

/**
 * A node whose records are full does not repeat the notes, and another node then does.
 *
 * @clause 6.14
 * The record carries replicated entries (4.15) that any member may sign, with a lifetime of at most seven days. The key
 * is arbitrary. Each node copies the notes into its own store, so a new note may replace an entry that is older than
 * five minutes. A note counts only if its time is within a minute of the version of its entry. `source` is numbered as
 * in 4.15, and `person` may be empty:
 *
 *     value = text incident id | varint time | text note (at most 1,000 bytes) | text by | text person | u8 source
 *
 * A withdrawal is a note with one more field, `text id`. The id of a note is the first 12 hexadecimal digits of the
 * SHA-256 of its incident id, its decimal time and its text, joined by spaces. A node erases the note with that id,
 * unless that note is a withdrawal too.
 *
 * The key of a new entry is the id of its request. If a note takes another key, that id follows as a last `text`, after
 * an `id` that is empty unless the note is a withdrawal.
 */
export const incidentNotesKind: ReplicatedKind = replicatedKind({
  name: 'incident-notes',
  number: kindNumbers['incident-notes'],
  priority: 'normal',
  shrinks: firstItems('some incident notes'),
  summary: 'The newest notes that people have added to incidents. A few nodes repeat them.',
  maxLifetimeMs: noteLifetimeMs,
  isSharedFairly: true,
});

const noteFields = {
  incident: field.text(32),
  atMs: field.time,
  text: field.text(maxNoteBytes),
  by: field.text(256),
  person: field.text(256),
  source: field.oneOf(personSources),
};
const noteCodec = codecOf(field.object(noteFields));
const withdrawalFields = { ...noteFields, withdraws: field.text(32) };
const withdrawalCodec = codecOf(field.object(withdrawalFields));
const identifiedCodec = codecOf(field.object({ ...withdrawalFields, writeId: field.text(8) }));

/** @param writeId the id of the request, if the key of the entry is another text */
export function encodeNote({ person, withdraws, ...note }: Note, writeId?: string): Uint8Array {
  const fields = { ...note, person: person?.name ?? '', source: person?.source ?? 'browser' };
  if (writeId !== undefined) return identifiedCodec.encode({ ...fields, withdraws: withdraws ?? '', writeId });
  return withdraws === undefined ? noteCodec.encode(fields) : withdrawalCodec.encode({ ...fields, withdraws });
}

/** Returns the id of the request that has added the entry. */
export function writeIdOf({ key, value }: Pick<ReplicatedEntry, 'key' | 'value'>): string {
  return identifiedCodec.decode(value)?.writeId ?? key;
}

export function decodeNote(bytes: Uint8Array): Note | null {
  const fields = noteCodec.decode(bytes);
  if (fields === null) return null;
  const { incident, atMs, text, by, person, source } = fields;
  const withdraws = withdrawalCodec.decode(bytes)?.withdraws ?? '';
  const note = { incident, atMs, text: printable(text), by: printable(by), ...(withdraws !== '' && { withdraws }) };
  return person === '' ? note : { ...note, person: { name: printable(person), source } };
}

/** Returns null for a note that is not dated at its signing, so that nobody can put a note into an old timeline. */
export function noteOfEntry({
  value,
  version,
  signer,
}: Pick<ReplicatedEntry, 'value' | 'version' | 'signer'>): Note | null {
  const note = decodeNote(value);
  return note === null || Math.abs(version - note.atMs) > maxSigningDelayMs ? null : { ...note, signer };
}
