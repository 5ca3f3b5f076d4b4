/** The wire format in which senders tell each other which receiver has taken which message (PROTOCOL 4.10). */
import type { Finding } from '@starling/contract';
import { fromHex, toHex } from '@starling/gossip/format';
import { codecOf, type Field, field } from './fields.js';
import type { RecordKind } from './record-kind.js';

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
  /** True if the receiver knows the problem from an earlier message. */
  readonly isUpdate: boolean;
  /** False while the senders owe the message to the receiver. */
  readonly isTaken: boolean;
}

/** What a sender needs to word the end of a problem that it has never seen. */
export interface EndedProblem extends Pick<Finding, 'node' | 'id' | 'cause' | 'severity' | 'name' | 'text'> {
  readonly subjectType: Finding['subject']['type'];
}

export interface ReceiptsRecord {
  /** The sender's own receivers. A name, such as `pager ntfy.sh`, contains no secret. */
  readonly sinks: readonly { readonly name: string; readonly type: string }[];
  /** The receipts of all senders, as far as this sender knows them. The most recently changed receipt comes last. */
  readonly receipts: readonly Receipt[];
  /** The latest problems whose end some receiver is still owed. */
  readonly endedProblems: readonly EndedProblem[];
}

export const receiptLimits = { maxReceipts: 256, maxSinks: 16, maxSinkNameBytes: 128, maxEndedProblems: 16 } as const;

const maxSerial = 2 ** 35 - 1;
/** The room that the other lists leave in a bundle. A usual description takes about 200 bytes. */
const maxEndedBytes = 2_600;

/** Returns the name of the counter under which the receipts of a receiver are kept. */
export function receiptCounterOf(sink: string): string {
  return `to ${sink.slice(0, receiptLimits.maxSinkNameBytes)}`;
}

const keyBytes = 8;
const key: Field<string> = {
  maxBytes: keyBytes,
  write: (writer, hex) => void writer.bytes(fromHex(hex) ?? new Uint8Array(keyBytes)),
  read: (reader) => toHex(reader.bytes(keyBytes)),
};

const sink = field.object<ReceiptsRecord['sinks'][number]>({
  name: field.text(receiptLimits.maxSinkNameBytes),
  type: field.text(16),
});
const receipt = field.object<Receipt>({
  key,
  serial: field.integer(maxSerial),
  occurrence: field.integer(maxSerial),
  status: field.oneOf(['begun', 'ended'] as const),
  note: field.text(16),
  isUpdate: field.boolean,
  isTaken: field.boolean,
});
const endedProblem = field.object<EndedProblem>({
  node: field.text(64),
  id: field.text(256),
  cause: field.text(64),
  severity: field.oneOf(['warning', 'critical'] as const),
  subjectType: field.oneOf(['node', 'pair', 'zone', 'network'] as const),
  name: field.text(64),
  text: field.text(160),
});
const endedList = field.list(endedProblem, receiptLimits.maxEndedProblems);
/** The encoder omits the oldest problems until the list fits into its room. */
const endedProblems: Field<readonly EndedProblem[]> = {
  ...endedList,
  maxBytes: maxEndedBytes,
  write: (writer, problems) => {
    let kept = problems;
    while (codecOf(endedList).encode(kept).length > maxEndedBytes) kept = kept.slice(1);
    endedList.write(writer, kept);
  },
};

export const receiptsKind: RecordKind<ReceiptsRecord> = {
  name: 'receipts',
  number: 141,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: {
    what: 'older receipts of messages',
    count: ({ receipts }) => receipts.length,
    keep: (value, count) => ({ ...value, receipts: value.receipts.slice(Math.max(0, value.receipts.length - count)) }),
  },
  summary: 'Which receiver has taken which notification, so that any sender can deliver what a receiver still lacks.',
  examples: [
    { sinks: [], receipts: [], endedProblems: [] },
    {
      sinks: [{ name: 'pager ntfy.sh', type: 'ntfy' }],
      receipts: [
        {
          key: '0001020304050607',
          serial: 65,
          occurrence: 1,
          status: 'begun',
          note: 'reminder',
          isUpdate: true,
          isTaken: false,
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
        },
      ],
    },
  ],
  ...codecOf(
    field.object<ReceiptsRecord>({
      sinks: field.list(sink, receiptLimits.maxSinks),
      receipts: field.list(receipt, receiptLimits.maxReceipts),
      endedProblems,
    }),
  ),
};
