/**
 * The wire format of the change journal (record kind 65): a machine's latest changes and users' notes (PROTOCOL 4.19).
 */
import { truncateText } from '@starling/gossip/format';
import { codecOf, field, type Field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { type Transition, transitionField, unitsField } from './transition.ts';

/** The types of machine changes. A type's index is its number on the wire, so add new types at the end. */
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
  'cordoned',
  'uncordoned',
  'scaled',
  'edited',
  'folder-changed',
  'linked',
  'reloaded',
  'reconfigured',
  'touched',
] as const;
export type ChangeType = (typeof changeTypes)[number];

export interface JournalEntry {
  readonly type: ChangeType;
  /** When the change happened, as Unix time by the clock of the node that recorded it. */
  readonly atMs: number;
  /** What changed, such as a package name, or the text of a user's note. Empty if the node is set to hide names. */
  readonly subject: string;
  /**
   * Extra information about the change. For an upgrade, this is the new version. For a renamed machine, it is the old
   * name. For a user's note, it is the machine that the note is about. For a file, it is the service of the file.
   * For a link or a container, it is the new target or image.
   */
  readonly detail: string;
  /** How many more packages were changed besides the packages in `subject`, or how many more files besides the first. */
  readonly others: number;
  /** When the change was complete, or when its service read the changed file. Absent for a change of one moment. */
  readonly endMs?: number;
  /** The former target of a link, or the former image of a container. */
  readonly former?: string;
  /** The services that own the changed files or link. Absent if the change can concern every service of the machine. */
  readonly units?: readonly string[];
  /** Present if a link to a release was swapped, or if a container got another image. */
  readonly transition?: Transition;
}

/** The changes of one day in UTC that a full journal has dropped. */
export interface DroppedChanges {
  /** The time of the newest of these changes. */
  readonly atMs: number;
  readonly count: number;
}

/** What a journal remembers beside its changes. An empty list is absent from a decoded journal. */
export interface JournalLedger {
  /** The oldest day comes first, and also counts all earlier days. */
  readonly dropped?: readonly DroppedChanges[];
  /** The `writeId` of each of the newest marks, as a number. */
  readonly markIds?: readonly number[];
}

export interface JournalRecord extends JournalLedger {
  /** False if change tracking is off on this node. Its journal then contains only the notes that users have added. */
  readonly isObserving: boolean;
  /** The release of the running kernel. */
  readonly kernel: string;
  /** The name and version of the operating system. */
  readonly system: string;
  /** The machine's recent changes, oldest first. */
  readonly changes: readonly JournalEntry[];
}

export const maxChanges = 40;
export const maxDroppedDays = 7;
export const maxMarkIds = 4;
export const maxSubjectBytes = 120;
export const maxDetailBytes = 64;
const maxFormerBytes = 120;
export const maxJournalBytes = 2_400;
/** The latest timestamp that a JavaScript `Date` can represent, less a safety margin. */
const maxTimeMs = 8e15;

/** Creates a journal entry, with its texts truncated and its time rounded to fit the wire format. */
export function makeChange(type: ChangeType, atMs: number, subject = '', detail = '', others = 0): JournalEntry {
  return {
    type,
    atMs: Math.max(0, Math.round(atMs)),
    subject: truncateText(subject.slice(0, maxSubjectBytes), maxSubjectBytes),
    detail: truncateText(detail.slice(0, maxDetailBytes), maxDetailBytes),
    others,
  };
}

type AddedField = 'endMs' | 'former' | 'units' | 'transition';

const releasedField = field.object<Omit<JournalRecord, keyof JournalLedger>>({
  // The other bits of this byte are left to later releases.
  isObserving: field.mapped(
    { ...field.integer(127), layout: () => ({ type: 'u8' }), read: (reader) => reader.u8() },
    Number,
    (bits) => (bits & 1) === 1,
  ),
  kernel: field.text(maxDetailBytes),
  system: field.text(maxDetailBytes),
  changes: field.extendedList<JournalEntry, AddedField>(
    field.object<Omit<JournalEntry, AddedField>>({
      type: field.oneOf(changeTypes),
      atMs: field.integer(maxTimeMs),
      subject: field.text(maxSubjectBytes),
      detail: field.text(maxDetailBytes),
      others: field.integer(),
    }),
    maxChanges,
    {
      endMs: [field.integer(maxTimeMs), 0],
      former: [field.text(maxFormerBytes), ''],
      units: [unitsField, []],
      transition: [field.optional(transitionField, ''), ''],
    },
    ['units', 'transition'],
  ),
});

const ledgerField = field.object<Required<JournalLedger>>({
  dropped: field.list(field.object({ atMs: field.integer(maxTimeMs), count: field.integer() }), maxDroppedDays),
  markIds: field.list(field.integer(2 ** 32 - 1), maxMarkIds),
});

const noLedger: Required<JournalLedger> = { dropped: [], markIds: [] };

const journalField: Field<JournalRecord> = {
  maxBytes: releasedField.maxBytes + ledgerField.maxBytes,
  layout: () => field.object({ journal: releasedField, ledger: field.appended(ledgerField, noLedger) }).layout(),
  write: (writer, journal) => {
    const { dropped = [], markIds = [] } = journal;
    releasedField.write(writer, journal);
    // The counts are written even if they are 0, so that a later release can append further fields.
    ledgerField.write(writer, { dropped, markIds });
  },
  read: (reader) => {
    const journal = releasedField.read(reader);
    const { dropped, markIds } = (reader.remaining > 0 && ledgerField.read(reader)) || noLedger;
    return journal && { ...journal, ...(dropped.length > 0 && { dropped }), ...(markIds.length > 0 && { markIds }) };
  },
};

/**
 * @clause 4.19
 * A reader takes `isObserving` as one byte, and uses only its lowest bit. An absent `endMs` is sent as 0. The `detail`
 * of a mark is empty if the mark applies to the whole network. Each of the `markIds` identifies the request of one of
 * the newest marks.
 * @see JournalRecord, JournalEntry, Transition, ComposeService, JournalLedger, DroppedChanges
 */
export const journalKind: RecordKind<JournalRecord> = {
  name: 'journal',
  number: kindNumbers.journal,
  role: 'archive',
  priority: 'essential',
  summary: 'The newest changes of the machine, such as upgrades and restarts, and the marks that the node took.',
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
    {
      isObserving: true,
      kernel: '',
      system: '',
      changes: [
        { type: 'edited', atMs: 1_800_000_000_000, subject: '/etc/nginx', detail: 'nginx.service', others: 2 },
        {
          type: 'linked',
          atMs: 1_800_000_060_000,
          subject: '/srv/shop/current',
          detail: 'releases/42',
          others: 0,
          endMs: 1_800_000_062_000,
          former: 'releases/41',
        },
      ],
    },
    {
      isObserving: true,
      kernel: '',
      system: '',
      changes: [
        {
          type: 'touched',
          atMs: 1_800_000_000_000,
          subject: '/srv/shop/public',
          detail: 'container shop/web',
          others: 29,
          units: ['container shop/web'],
        },
        {
          type: 'rollout',
          atMs: 1_800_000_060_000,
          subject: 'container shop/web',
          detail: 'ghcr.io/example/shop:2',
          others: 0,
          former: 'ghcr.io/example/shop:1',
          transition: {
            sinceMs: 1_799_000_000_000,
            to: 'ghcr.io/example/shop:2',
            fromId: 'f2140d329f6e',
            toId: '9ea1f3d82251',
            restarts: [],
            compose: [
              {
                project: 'shop',
                service: 'web',
                folder: '/srv/shop',
                files: ['compose.yaml'],
                envFiles: [],
                replicas: 1,
              },
            ],
          },
        },
      ],
    },
  ],
  ...codecOf(journalField),
  maxBytes: maxJournalBytes,
};
