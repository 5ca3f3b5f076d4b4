/**
 * Owns the room for the records of one node: the bytes, and the places for kinds (PROTOCOL 4.2, 8.8).
 *
 * A feature states its whole value as often as it likes. The publisher sends the value if its bytes have changed, and
 * remembers it. When the values together exceed the room, the records of the lowest priority shrink, and they grow
 * again when the room returns. Whatever is left out becomes a blind spot:
 *
 *     some dependencies on web-1: their record is full
 */
import { type SubmittedRecord, submissionLimits } from '@starling/gossip';
import { isVolatileKind } from '@starling/gossip/format';
import { priorities, type PublishOptions, type RecordKind } from './record-kind.ts';
import { encodeWithin } from './shrinking.ts';
import { BlindSpots, noteBlindSpot } from './blind-spots.ts';
import type { FeatureContext } from '../feature/feature.ts';

export interface RecordPublisherOptions {
  /** All kinds that this node may publish. The publisher reserves places for the essential kinds. */
  readonly kinds: readonly RecordKind[];
  readonly submit: (records: readonly SubmittedRecord[]) => void;
  readonly room?: { readonly totalBytes: number; readonly kinds: number };
}

/**
 * A cut leaves this much room free, and a record grows only into the room beyond it. Otherwise each small change of one
 * record would make a full node publish a large record again.
 */
export const headroomBytes = 2_048;

interface OwnRecord {
  readonly kind: RecordKind;
  value: unknown;
  /** The payload that the record has while the node has room. */
  whole: Uint8Array;
  /** The size of the record without any item; null until the node lacks room. */
  leastBytes: number | null;
  /** The size to which the record was cut for lack of room; infinite if the record is whole. */
  limitBytes: number;
  /** The payload that the other nodes have. */
  sent: Uint8Array | null;
  /** The number of items in `sent`. An encoder has its own limit for each list, so even a whole payload may lack items. */
  sentCount: number;
  /** The option `faults` of the last statement, as JSON. */
  faults: string;
}

export class RecordPublisher {
  readonly blindSpots = new BlindSpots((kind, value) => this.publish(kind, value));
  readonly #options: RecordPublisherOptions;
  readonly #room: NonNullable<RecordPublisherOptions['room']>;
  readonly #records = new Map<number, OwnRecord>();
  /** The numbers of the kinds that have a place. Nothing but a restart removes a record, so no place becomes free. */
  readonly #places: Set<number>;

  constructor(options: RecordPublisherOptions) {
    this.#options = options;
    this.#room = options.room ?? submissionLimits;
    this.#places = new Set(options.kinds.filter(hasReservedPlace).map(({ number }) => number));
  }

  readonly publish: FeatureContext['publish'] = (kind, value, options = {}) => {
    const known = this.#records.get(kind.number);
    if (kind.isEmpty?.(value) === true && (known === undefined || kind.isEmpty(known.value as typeof value)))
      return this.#noteGap(kind, null);
    const whole = encodeWithin(kind, value, kind.maxBytes);
    if (whole.length > submissionLimits.payloadBytes) return this.#noteGap(kind, 'the record is too large');
    if (!this.#takePlace(kind)) return this.#noteGap(kind, 'the node publishes too many kinds of records');
    const unsent = { limitBytes: Infinity, sent: null, sentCount: 0, faults: '[]' };
    const record: OwnRecord = Object.assign(known ?? unsent, { kind, value, whole, leastBytes: null });
    this.#records.set(kind.number, record);
    this.#send(record, options);
  };

  #takePlace({ number }: Pick<RecordKind, 'number'>): boolean {
    if (this.#places.size < this.#room.kinds) this.#places.add(number);
    return this.#places.has(number);
  }

  #send(stated: OwnRecord, { isUrgent = false, isRoutine = false, faults = [], ...way }: PublishOptions): void {
    const previousFaults = stated.faults;
    stated.faults = JSON.stringify(faults);
    const urgency = { isUrgent: isUrgent || stated.faults !== previousFaults, isRoutine, ...way };
    // The records that make room come first, so that they can share the bundle of an urgent record.
    const affected = [...this.#shareRoom().filter((record) => record !== stated), stated];
    const submitted: SubmittedRecord[] = [];
    for (const record of affected) {
      const { kind, value, whole, limitBytes, sent } = record;
      const payload = limitBytes === Infinity ? whole : encodeWithin(kind, value, limitBytes);
      // No repair replaces a lost volatile record (PROTOCOL 9.2), so its feature may repeat the record on purpose.
      const isRepeated = record === stated && isVolatileKind(kind.number);
      if (!isRepeated && sent !== null && Buffer.compare(payload, sent) === 0) continue;
      record.sent = payload;
      record.sentCount = countIn(kind, payload);
      submitted.push({ kind: kind.number, payload, ...(record === stated && urgency) });
    }
    // A listener of the submitted records may publish too, so the state must be complete by now.
    if (submitted.length > 0) this.#options.submit(submitted);
    for (const record of affected) this.#noteGap(record.kind, lacksItems(record) ? 'their record is full' : null);
  }

  /** Sets the limit of each record, and returns the records whose limit has changed. */
  #shareRoom(): OwnRecord[] {
    const records = [...this.#records.values()];
    const { totalBytes } = this.#room;
    const areWhole = records.every(({ limitBytes }) => limitBytes === Infinity);
    if (areWhole && records.reduce((sum, { whole }) => sum + whole.length, 0) <= totalBytes) return [];
    const most = sharesOf(records, totalBytes);
    const withHeadroom = sharesOf(records, totalBytes - headroomBytes);
    const changed: OwnRecord[] = [];
    for (const [record, share] of withHeadroom) {
      const heldBytes = Math.min(record.limitBytes, record.whole.length);
      const bytes = heldBytes > (most.get(record) ?? 0) ? share : Math.max(heldBytes, share);
      const limitBytes = bytes < record.whole.length ? bytes : Infinity;
      if (limitBytes !== record.limitBytes) changed.push(record);
      record.limitBytes = limitBytes;
    }
    return changed;
  }

  #noteGap({ name, shrinks, priority }: RecordKind, reason: string | null): void {
    const what = shrinks?.what ?? `the record "${name}"`;
    // A record that cannot shrink is left out whole.
    const losesAlerts = shrinks === undefined ? priority === 'essential' : shrinks.hidesFaults === true;
    if (losesAlerts && reason !== null) this.blindSpots.onCut(what, reason);
    else noteBlindSpot(this, what, reason, 'record-full');
  }
}

/** The evidence of an outage may be the last record that a node publishes, when all other places are taken. */
export function hasReservedPlace({ priority, isPublishedAtStart }: RecordKind): boolean {
  return priority === 'essential' && isPublishedAtStart !== true;
}

/**
 * Divides the room among the records. Each record gets its least size, and the rest goes to the priorities in their
 * order. The records of one priority get equal shares, and a record that needs less leaves the difference to the others.
 */
function sharesOf(records: readonly OwnRecord[], totalBytes: number): Map<OwnRecord, number> {
  const neededBy = (record: OwnRecord): number => record.whole.length - leastBytesOf(record);
  const shares = new Map<OwnRecord, number>();
  let freeBytes = Math.max(0, totalBytes - records.reduce((sum, record) => sum + leastBytesOf(record), 0));
  for (const priority of priorities) {
    const rivals = records.filter(({ kind }) => kind.priority === priority).sort((a, b) => neededBy(a) - neededBy(b));
    for (const [index, record] of rivals.entries()) {
      const bytes = Math.min(neededBy(record), Math.floor(freeBytes / (rivals.length - index)));
      shares.set(record, leastBytesOf(record) + bytes);
      freeBytes -= bytes;
    }
  }
  return shares;
}

function leastBytesOf(record: OwnRecord): number {
  const { kind, value, whole } = record;
  record.leastBytes ??= kind.shrinks === undefined ? whole.length : kind.encode(kind.shrinks.keep(value, 0, 0)).length;
  return Math.min(record.leastBytes, whole.length);
}

function countIn(kind: RecordKind, payload: Uint8Array): number {
  if (kind.shrinks === undefined) return 0;
  const value = kind.decode(payload);
  return value === null ? 0 : kind.shrinks.count(value);
}

function lacksItems({ kind, value, sentCount }: OwnRecord): boolean {
  return sentCount < (kind.shrinks?.count(value) ?? 0);
}
