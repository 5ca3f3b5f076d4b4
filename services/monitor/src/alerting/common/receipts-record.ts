/** The wire format in which senders tell each other which receiver has taken which message (PROTOCOL 4.10). */
import type { Finding } from '@starling/monitor/api';
import { codecOf, field, type Field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

/** The last message that one receiver was meant to get about one problem. */
export interface Receipt {
  /** A hash of the problem and the receiver, as 16 hexadecimal digits. */
  readonly key: string;
  /** A later message has a higher number. */
  readonly serial: number;
  /** Which occurrence of the problem the message is about, counted from 1. */
  readonly occurrence: number;
  readonly status: 'begun' | 'ended';
  /** The remark of the message, such as `reminder`; empty if the message has none. */
  readonly note: string;
  /** True if the receiver knows the problem from an earlier message. Otherwise an end arrives as "Began and ended". */
  readonly isUpdate: boolean;
  /** False while the senders owe the message to the receiver. */
  readonly isTaken: boolean;
  /**
   * When the receiver last took any message about the problem; 0 if that is unknown. This Unix time is raised above every
   * earlier time that its sender knew, so a wrong clock affects only the order of deliveries during a partition.
   */
  readonly heardAtMs: number;
  /** True if the message of `heardAtMs` said "firing". */
  readonly isOpen: boolean;
}

/** Returns the receipt for the keys of one problem and one receiver, if its message is still owed. */
export type OwedReceipt = (keys: readonly string[]) => Receipt | undefined;

/** What a sender needs to word the end of a problem that it has never seen. */
export interface EndedProblem extends Pick<Finding, 'node' | 'id' | 'cause' | 'severity' | 'name' | 'text'> {
  readonly subjectType: Finding['subject']['type'];
  readonly occurrence: number;
  /** The remark of the end, such as `removed`; empty if the problem is resolved. */
  readonly note: string;
}

export interface PublishedSink {
  /** A name, such as `pager ntfy.sh`, contains no secret. */
  readonly name: string;
  readonly type: string;
  /** True if the owner has named the receiver, and the sender has no other address of that name and type. */
  readonly isNamed: boolean;
  /** When the receiver last took a message from this sender, by the sender's clock; 0 if that is unknown. */
  readonly takenAtMs: number;
}

export interface ReceiptsRecord {
  /** The sender's own receivers. */
  readonly sinks: readonly PublishedSink[];
  /** The receipts of all senders, as far as this sender knows them. The most recently changed receipt comes last. */
  readonly receipts: readonly Receipt[];
  /** The latest problems whose end some receiver is still owed. */
  readonly endedProblems: readonly EndedProblem[];
  /** The checksum of the address of each item of `sinks`. The list is empty in stored bundles up to 0.9.0. */
  readonly checksums: readonly number[];
}

export const receiptLimits = {
  maxReceipts: 256,
  maxSinks: 16,
  maxSinkNameBytes: 128,
  maxEndedProblems: 16,
  maxChecksum: 255,
} as const;

const maxSerial = 2 ** 35 - 1;
/** The lists share one bundle. A usual receipt takes about 25 bytes, and a usual description about 200 bytes. */
const maxReceiptsBytes = 9_500;
const maxEndedBytes = 2_600;

/** Returns the name of the counter under which the receipts of a receiver are kept. */
export function receiptCounterOf(sink: string): string {
  return `to ${sink.slice(0, receiptLimits.maxSinkNameBytes)}`;
}

const key = field.hex(8);

const sink = field.object<PublishedSink>({
  name: field.text(receiptLimits.maxSinkNameBytes),
  type: field.text(16),
  isNamed: field.boolean,
  takenAtMs: field.time,
});
const receipt = field.object<Receipt>({
  key,
  serial: field.integer(maxSerial),
  occurrence: field.integer(maxSerial),
  status: field.oneOf(['begun', 'ended'] as const),
  note: field.text(16),
  isUpdate: field.boolean,
  isTaken: field.boolean,
  heardAtMs: field.time,
  isOpen: field.boolean,
});
const endedProblem = field.object<EndedProblem>({
  node: field.text(64),
  id: field.text(256),
  cause: field.text(64),
  severity: field.oneOf(['warning', 'critical'] as const),
  subjectType: field.oneOf(['node', 'pair', 'zone', 'network'] as const),
  name: field.text(64),
  text: field.text(160),
  occurrence: field.integer(maxSerial),
  note: field.text(16),
});

/** Returns a list whose encoder omits the oldest items until the list fits into `maxBytes`. */
function newestWithin<Item>(list: Field<readonly Item[]>, maxBytes: number): Field<readonly Item[]> {
  return {
    ...list,
    maxBytes,
    write: (writer, items) => {
      let kept = items;
      while (codecOf(list).encode(kept).length > maxBytes) kept = kept.slice(1);
      list.write(writer, kept);
    },
  };
}

/**
 * @clause 4.10
 * A sender publishes the record in the bundle that raises the numbers, after each delivery and after each failed
 * attempt.
 *
 * The `name` of a destination is a receiver's name, a space and its host. SINK is `NAME=TYPE` if `isNamed` is set, and
 * otherwise the destination's `name`.
 *
 * The `key` of a receipt has `to SINK` in the place of `critical`. The sender that first delivers a message writes a
 * receipt for each destination of any sender that gets the message. `serial` is one more than the last known serial,
 * and at least 64 times the number of the problem after that message. Of several receipts for one key, the largest
 * `serial` is valid, and of equal serials the receipt with `isTaken`. `isUpdate` is false if the destination has taken
 * no alert about that `occurrence`; the end of the occurrence is then sent as `missed`. A reminder or an
 * acknowledgement does not replace a receipt of other news that is not yet taken.
 *
 * The nth item of `checksums` is the first byte of SHA-256 over the address of the nth destination, without its user
 * name and password. A _server_ is a destination's `name` without a final ` #N`. If a sender has equal bytes for one
 * server, each of these bytes is raised modulo 256 to the next unused value, in the sort order of the addresses. New
 * receipts have `CHECKSUM@SERVER` as SINK if the server's unnamed destinations, across all senders, have several
 * checksums and none lacks a checksum. A reader takes the valid receipt of both forms.
 *
 * For `heardAtMs`, the delivering sender takes the time of the majority (4.15), raised above the `heardAtMs` that it
 * knows. `heardAtMs` and `isOpen` are merged apart from the rest of the receipt: the largest `heardAtMs` is valid, and
 * of equal times the pair with `isOpen`. If the valid receipt is taken, and its `status` contradicts `isOpen`, messages
 * have crossed in a partition. Every node then raises `serial` by one, clears `isTaken`, and sets `isUpdate` to
 * `isOpen`.
 *
 * `receipts` has at most 9,500 bytes, and `endedProblems` at most 2,600. `endedProblems` describes the latest problems
 * whose end some destination has not taken, so that a sender that has never seen such a problem can deliver its end. If
 * no destination has taken the end, the problem's number is `2 x occurrence - 1`, and that sender announces the end in
 * its turn. An item with the `note` `open` describes an open alert about its first sender's own machine. That alert
 * ends as `removed` when that node retires.
 * @see PublishedSink, Receipt, EndedProblem, ReceiptsRecord
 */
export const receiptsKind: RecordKind<ReceiptsRecord> = {
  name: 'receipts',
  number: kindNumbers.receipts,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: {
    what: 'older receipts of messages',
    count: ({ receipts }) => receipts.length,
    keep: (value, count) => ({ ...value, receipts: value.receipts.slice(Math.max(0, value.receipts.length - count)) }),
  },
  summary: 'Which receiver has taken which notification, so that any sender can deliver what a receiver still lacks.',
  examples: [
    { sinks: [], receipts: [], endedProblems: [], checksums: [] },
    {
      sinks: [{ name: 'pager ntfy.sh', type: 'ntfy', isNamed: true, takenAtMs: 1_800_000_000_000 }],
      receipts: [
        {
          key: '0001020304050607',
          serial: 65,
          occurrence: 1,
          status: 'begun',
          note: 'reminder',
          isUpdate: true,
          isTaken: false,
          heardAtMs: 1_800_000_000_000,
          isOpen: true,
        },
      ],
      endedProblems: [
        {
          node: '',
          id: 'check:shop',
          cause: 'check-down',
          severity: 'critical',
          subjectType: 'network',
          name: 'shop',
          text: 'down',
          occurrence: 1,
          note: 'removed',
        },
      ],
      checksums: [200],
    },
  ],
  ...codecOf(
    field.object<ReceiptsRecord>({
      sinks: field.list(sink, receiptLimits.maxSinks),
      receipts: newestWithin(field.list(receipt, receiptLimits.maxReceipts), maxReceiptsBytes),
      endedProblems: newestWithin(field.list(endedProblem, receiptLimits.maxEndedProblems), maxEndedBytes),
      checksums: field.appended(field.list(field.integer(receiptLimits.maxChecksum), receiptLimits.maxSinks), []),
    }),
  ),
};
