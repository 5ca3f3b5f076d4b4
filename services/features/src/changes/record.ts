/** Journal records (kind 65): the newest changes of a machine, and the marks that its node took (PROTOCOL 4.19). */
import { kinds, Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

/** The index of a type is its number on the wire, so new types go at the end. */
export const changeTypes = [
  'mark',
  'boot',
  'kernel',
  'upgraded',
  'installed',
  'removed',
  'packages',
  'started',
  'restarted',
  'stopped',
  'rollout',
  'port-opened',
  'port-closed',
  'mounted',
  'unmounted',
  'address-added',
  'address-removed',
  'renamed',
  'clock-step',
  'policy',
  'version',
] as const;
export type ChangeType = (typeof changeTypes)[number];

export interface JournalEntry {
  readonly type: ChangeType;
  /** Unix time, by the clock of the node that keeps the journal. */
  readonly atMs: number;
  /** What changed, or the text of a mark. The subject is empty if the node hides names. */
  readonly subject: string;
  /** The new version of a package, the previous name, or the machine that a mark names. */
  readonly detail: string;
  /** The number of packages in the same run that `subject` does not list. */
  readonly others: number;
}

export interface JournalRecord {
  /** False if the node does not observe its machine, so that the journal contains only marks. */
  readonly isObserving: boolean;
  /** The release of the running kernel. */
  readonly kernel: string;
  /** The name and version of the operating system. */
  readonly system: string;
  /** Oldest first. */
  readonly changes: readonly JournalEntry[];
}

export const maxChanges = 40;
export const maxSubjectBytes = 120;
const maxDetailBytes = 64;
export const maxJournalBytes = 2_400;
/** The last time that a `Date` can hold, less a margin for calculations. */
const maxTimeMs = 8e15;

/** Returns a change whose texts and time fit in a record. */
export function makeChange(type: ChangeType, atMs: number, subject = '', detail = '', others = 0): JournalEntry {
  return {
    type,
    atMs: Math.max(0, Math.round(atMs)),
    subject: truncateText(subject.slice(0, maxSubjectBytes), maxSubjectBytes),
    detail: truncateText(detail.slice(0, maxDetailBytes), maxDetailBytes),
    others,
  };
}

function encodeJournal({ isObserving, kernel, system, changes }: JournalRecord): Uint8Array {
  const writer = new Writer().u8(Number(isObserving));
  writer.text(truncateText(kernel, maxDetailBytes)).text(truncateText(system, maxDetailBytes)).u8(changes.length);
  for (const { type, atMs, subject, detail, others } of changes)
    writer.u8(changeTypes.indexOf(type)).varint(atMs).text(subject).text(detail).varint(others);
  return writer.finish();
}

function decodeJournal(payload: Uint8Array): JournalRecord | null {
  const reader = new Reader(payload);
  const isObserving = (reader.u8() & 1) === 1;
  const kernel = reader.text(maxDetailBytes);
  const system = reader.text(maxDetailBytes);
  const count = reader.u8();
  if (count > maxChanges) return null;
  const changes: JournalEntry[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const type = changeTypes[reader.u8()];
    const atMs = reader.varintUpTo(maxTimeMs);
    const subject = reader.text(maxSubjectBytes);
    const detail = reader.text(maxDetailBytes);
    const others = reader.varint();
    // A later release may add types (PROTOCOL 4.13).
    if (type !== undefined) changes.push({ type, atMs, subject, detail, others });
  }
  return reader.failed ? null : { isObserving, kernel, system, changes };
}

export const journalKind: RecordKind<JournalRecord> = {
  name: 'journal',
  number: kinds.journal,
  summary: 'The newest changes of the machine, such as upgrades and restarts, and the marks that the node took.',
  maxBytes: maxJournalBytes,
  examples: [
    { isObserving: false, kernel: '', system: '', changes: [] },
    {
      isObserving: true,
      kernel: '6.8.0-52-generic',
      system: 'Ubuntu 24.04.1 LTS',
      changes: [
        { type: 'upgraded', atMs: 1_800_000_000_000, subject: 'postgresql-16', detail: '16.6-1', others: 2 },
        { type: 'mark', atMs: 1_800_000_060_000, subject: 'deploy 42', detail: '', others: 0 },
      ],
    },
  ],
  encode: encodeJournal,
  decode: decodeJournal,
};
