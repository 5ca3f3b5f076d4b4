/**
 * The wire format in which nodes tell each other which notifications were sent, to avoid duplicates (record kind 8,
 * PROTOCOL 4.10).
 */
import { compareBytes, encodeUtf8, Reader, toHex, Writer } from '@starling/gossip/format';
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../manifest.ts';

export interface Notified {
  /** An 8-byte hash of the problem's id, which includes the id of the affected node. */
  readonly key: Uint8Array;
  /**
   * The number of messages sent about the problem. An odd count means that the last said "firing", an even count
   * "resolved".
   */
  readonly count: number;
}

const keyBytes = 8;
/** Maximum number of problems in one record. Every release rejects a record with more. */
const maxNotified = 256;

/** Encodes the newest message counters, sorted by key. The keys must be unique. */
export function encodeNotifications(notified: readonly Notified[]): Uint8Array {
  const kept = notified.slice(-maxNotified).sort((a, b) => compareBytes(a.key, b.key));
  const writer = new Writer().varint(kept.length);
  for (const { key, count } of kept) writer.bytes(key).varint(count);
  return writer.finish();
}

/** Decodes a node's message counters. Returns null for an invalid payload. */
export function decodeNotifications(payload: Uint8Array): readonly Notified[] | null {
  const reader = new Reader(payload);
  const length = reader.varintUpTo(maxNotified);
  const notified: Notified[] = [];
  for (let i = 0; i < length && !reader.failed; i++) {
    const previous = notified.at(-1);
    const key = reader.bytes(keyBytes);
    const count = reader.varint();
    if (count === 0 || (previous !== undefined && compareBytes(previous.key, key) >= 0)) return null;
    notified.push({ key, count });
  }
  return reader.failed ? null : notified;
}

/**
 * @clause 4.10
 * A node that can tell people of problems, by a webhook for example, publishes what they have been told, by any node as
 * far as it knows:
 *
 *     notifications = varint count (0 to 256) | count x ( bytes[8] key | varint number )          keys strictly increase
 *
 * `key` stands for one problem of one node: the first 8 bytes of SHA-256 over the node id as text, a zero byte and the
 * id of the problem. A condition (4.8) that has become critical is another problem: another zero byte and `critical`
 * follow its id. `number` counts the messages about it and is at least 1: odd when people were told that it began, even
 * when they were told that it is over. Of several numbers for one key, the largest is valid. 8.11 says who sends.
 *
 * The node id is empty for a problem that is not about one node. Other words can take the place of `critical` in a key.
 * With each word, the number of the key behaves as follows:
 *
 * - `unsilenced`: counts the messages that a silence has ended, and becomes even when a silence begins.
 * - `affected`: is odd while people know the problem only as a victim in the message about its cause.
 * - `mild`: is odd while people know a symptom only in a form that is no outage.
 * - `lasting`: is odd once a flapping problem was announced as lasting.
 * - `muted`: is odd while a mute has closed the problem's alerts at pagers.
 * - `repeated`: grows by two with each other update.
 * - `not NAME`: is odd while the routes have left out the receiver NAME.
 * - `reminded NAME`: grows by two with each reminder to the receiver NAME.
 * - `acknowledged TIME`: is odd once that acknowledgement was announced.
 * - `acknowledged`: is odd until a message says that the acknowledgement has ended.
 * - `added SINK N`: is odd once a new destination has got occurrence N.
 * - `under CAUSE N`: is odd once a message has listed occurrence N under another cause.
 *
 * CAUSE is that cause's node id, a zero byte and its id.
 */
export const notificationsKind: RecordKind<readonly Notified[]> = {
  name: 'notifications',
  number: kindNumbers.notifications,
  role: 'report',
  priority: 'essential',
  summary: 'The notifications that were sent, so that several senders send each only once.',
  maxBytes: 2 + maxNotified * (keyBytes + 8),
  examples: [
    [],
    [
      { key: Uint8Array.of(0, 1, 2, 3, 4, 5, 6, 7), count: 1 },
      { key: Uint8Array.of(255, 1, 2, 3, 4, 5, 6, 7), count: 300 },
    ],
  ],
  encode: encodeNotifications,
  decode: decodeNotifications,
  toJson: (notified) => notified.map(({ key, count }) => ({ key: toHex(key), count })),
};

/**
 * What a node tells the others about its heartbeat calls and the notifications that it is sending. Nodes of earlier
 * releases do not publish this record.
 */
export interface SenderState {
  /** Whether this node's calls to the dead man's switch succeed; `none` if it has no heartbeat address. */
  readonly heartbeat: (typeof heartbeatStates)[number];
  /** The causes that the node claims (8.11), because it is sending a notification about them. Other nodes then wait. */
  readonly sending: readonly string[];
}

const heartbeatStates = ['none', 'working', 'failing'] as const;
const maxCauses = 16;
const maxCauseBytes = 64;
const causesField = field.mapped<readonly string[], readonly string[]>(
  field.list(field.text(maxCauseBytes), maxCauses),
  (causes) => causes.filter((cause) => encodeUtf8(cause).length <= maxCauseBytes),
  (causes) => causes,
);

/**
 * @clause 4.10
 * @see SenderState
 */
export const senderKind: RecordKind<SenderState> = {
  name: 'sender',
  number: kindNumbers.sender,
  priority: 'essential',
  summary: 'What a sender of notifications is sending, and whether its heartbeat works.',
  examples: [
    { heartbeat: 'none', sending: [] },
    { heartbeat: 'working', sending: ['filesystem-full', 'missing'] },
  ],
  ...codecOf(field.object<SenderState>({ heartbeat: field.oneOf(heartbeatStates, 'none'), sending: causesField })),
};

const maxReceiverNameBytes = 24;
export const maxReceivers = 8;
export const receiverNamePattern = /^[a-z][a-z0-9_-]{0,23}$/;

/**
 * The names by which the routes of the policy address a sender's receivers.
 *
 * @clause 4.10
 */
export const receiversKind: RecordKind<readonly string[]> = {
  name: 'receivers',
  number: kindNumbers.receivers,
  priority: 'essential',
  summary: 'The names of the receivers of a sender of notifications.',
  examples: [[], ['chat', 'pager']],
  ...codecOf(field.list(field.text(maxReceiverNameBytes), maxReceivers)),
};
