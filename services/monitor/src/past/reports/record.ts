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

/** A node whose records are full does not repeat the notes, and another node then does. */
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
