/**
 * The values that this member publishes (PROTOCOL 4.28). One record has all values, and a second record has the values that
 * have changed since. The whole record is sent again if it adds little to the changes, or once the repeated changes have cost
 * as many bytes as it adds. The first values of a program go into the whole record, so that its changes never repeat them.
 */
import {
  baseOfTopics,
  encodeTopicChanges,
  encodeTopics,
  encodeUtf8,
  type Input,
  limits,
  snapshotLimits,
  snapshotTopics,
  topicChangesKind,
  topicLimits,
  topicsKind,
  type TopicValue,
} from '@starling/gossip';
import type { Source } from './sender.ts';

/** What a bundle leaves for the topics, beside its header, its signature and its empty changes. */
const recordBytes = limits.maxBundleBytes - 512;
/** The most bytes that a topic needs for its version and its two lengths. */
const topicOverheadBytes = 12;

export class OwnTopics implements Source {
  readonly #values = new Map<string, TopicValue>();
  /** The values since the last whole record. */
  readonly #changes = new Map<string, TopicValue>();
  #version = 0;
  #sentVersion = 0;
  /** The base of the last whole record; 0 if the next record must be whole. */
  #baseVersion = 0;
  /** The bytes of the changes that were sent more than once since the last whole record. */
  #repeatedBytes = 0;
  #hasChangedValue = false;

  get hasNews(): boolean {
    return this.#version > this.#sentVersion || (this.#version > this.#baseVersion && this.#baseVersion === 0);
  }

  /** An empty value deletes the topic. @throws TypeError or RangeError, and then changes nothing */
  set(topic: string, value: Uint8Array): void {
    checkTopic(topic);
    checkValue(topic, value, topicLimits.valueBytes);
    this.#checkRoom(topic, value);
    this.#displaceSnapshot(topic, value);
    this.#store(topic, value);
  }

  /** The bytes that a snapshot may have beside the program's own values (PROTOCOL 4.31). */
  get snapshotRoomBytes(): number {
    return snapshotRoomBeside(this.#ownValues());
  }

  /** @param bytes at most `snapshotRoomBytes` */
  setSnapshot(bytes: Uint8Array): void {
    const { valueBytes } = topicLimits;
    for (const [index, topic] of snapshotTopics.entries()) {
      const part = bytes.subarray(index * valueBytes, (index + 1) * valueBytes);
      if (part.length > 0 || (this.#values.get(topic)?.value.length ?? 0) > 0) this.#store(topic, part);
    }
  }

  #ownValues(): TopicValue[] {
    return [...this.#values.values()].filter(({ topic }) => !snapshotTopics.includes(topic));
  }

  /** The program's values come first. Nodes keep their copy of a displaced snapshot, and the next snapshot is smaller. */
  #displaceSnapshot(topic: string, value: Uint8Array): void {
    const bytes = snapshotTopics.reduce((sum, name) => sum + (this.#values.get(name)?.value.length ?? 0), 0);
    const others = this.#ownValues().filter((other) => other.topic !== topic);
    if (value.length === 0 || bytes <= snapshotRoomBeside([...others, { topic, value }])) return;
    for (const name of snapshotTopics) this.#values.delete(name);
    this.#baseVersion = 0;
  }

  #store(topic: string, value: Uint8Array): void {
    if (this.#values.has(topic)) this.#hasChangedValue = true;
    else if (value.length === 0) return;
    else if (!snapshotTopics.includes(topic)) this.#makeRoom();
    if (!this.#hasChangedValue) this.#baseVersion = 0;
    // The program may reuse its buffer.
    const changed = { topic, version: ++this.#version, value: Uint8Array.from(value) };
    this.#values.set(topic, changed);
    if (!this.#changes.has(topic) && this.#changes.size >= topicLimits.topics) this.#baseVersion = 0;
    else this.#changes.set(topic, changed);
  }

  /** Sends the whole record again, because a new incarnation has superseded all records of this member. */
  repeatAll(): void {
    this.#baseVersion = 0;
  }

  take(): Input {
    const changes = [...this.#changes.values()];
    const changedBytes = bytesOf(changes);
    const unchangedBytes = bytesOf([...this.#values.values()]) - changedBytes;
    this.#repeatedBytes += bytesOf(changes.filter(({ version }) => version <= this.#sentVersion));
    if (this.#baseVersion === 0 || unchangedBytes <= Math.max(this.#repeatedBytes, changedBytes / 4))
      return this.#takeWhole();
    this.#sentVersion = this.#version;
    const payload = encodeTopicChanges({ base: this.#baseVersion, changes });
    return { type: 'values-submitted', records: [{ kind: topicChangesKind, payload }] };
  }

  takeLast(): Input {
    return this.#takeWhole();
  }

  #takeWhole(): Input {
    this.#changes.clear();
    this.#repeatedBytes = 0;
    // The program's values come first, because release 0.10.0 reads only 32 topics.
    const values = [...this.#ownValues(), ...snapshotTopics.flatMap((topic) => this.#values.get(topic) ?? [])];
    this.#sentVersion = this.#version;
    this.#baseVersion = baseOfTopics(values);
    const records = [
      { kind: topicsKind, payload: encodeTopics(values) },
      { kind: topicChangesKind, payload: encodeTopicChanges({ base: this.#baseVersion, changes: [] }) },
    ];
    return { type: 'values-submitted', records };
  }

  /** An empty value stays in the record until its place is needed, since it tells readers of the deletion (PROTOCOL 4.28). */
  #makeRoom(): void {
    const own = this.#ownValues();
    if (own.length < topicLimits.topics) return;
    const empty = own.filter(({ value }) => value.length === 0);
    const [oldest] = empty.sort((a, b) => a.version - b.version);
    if (oldest !== undefined) this.#values.delete(oldest.topic);
  }

  #checkRoom(topic: string, value: Uint8Array): void {
    const { topics, totalValueBytes } = topicLimits;
    const others = this.#ownValues().filter((other) => other.topic !== topic && other.value.length > 0);
    if (value.length > 0 && others.length >= topics)
      throw new RangeError(
        `"${topic}" cannot be added, because a member publishes at most ${topics} topics. An empty value frees a place.`,
      );
    const totalBytes = others.reduce((sum, other) => sum + other.value.length, value.length);
    if (totalBytes > totalValueBytes)
      throw new RangeError(
        `With this value of "${topic}", all values of this member would have ${totalBytes} bytes, but the limit is ${totalValueBytes}.`,
      );
  }
}

function snapshotRoomBeside(own: readonly Omit<TopicValue, 'version'>[]): number {
  const usedBytes = [...own, ...snapshotTopics.map((topic) => ({ topic, value: new Uint8Array() }))].reduce(
    (sum, { topic, value }) => sum + encodeUtf8(topic).length + value.length + topicOverheadBytes,
    0,
  );
  return Math.min(snapshotLimits.bytes, recordBytes - usedBytes);
}

function bytesOf(values: readonly TopicValue[]): number {
  return values.reduce((sum, { topic, value }) => sum + topic.length + value.length, 0);
}

/** @throws TypeError or RangeError */
export function checkValue(topic: string, value: Uint8Array, maxBytes: number): void {
  if (!(value instanceof Uint8Array))
    throw new TypeError(`The value of "${topic}" must be a Uint8Array or a Buffer. For a text, use Buffer.from(text).`);
  if (value.length > maxBytes)
    throw new RangeError(`The value of "${topic}" has ${value.length} bytes, but the limit is ${maxBytes}.`);
}

/** @throws TypeError or RangeError */
export function checkTopic(topic: string): void {
  if (typeof topic !== 'string')
    throw new TypeError(`The topic must be a string, but it is of the type ${typeof topic}.`);
  const bytes = encodeUtf8(topic).length;
  if (bytes === 0 || bytes > topicLimits.nameBytes)
    throw new RangeError(`The name of a topic must have 1 to ${topicLimits.nameBytes} bytes, but it has ${bytes}.`);
  // Half of a surrogate pair would arrive as another character, and so under another topic.
  if (/[\p{Cc}\p{Cs}]/u.test(topic))
    throw new RangeError(`The topic ${JSON.stringify(topic)} has a control character or half of a surrogate pair.`);
}
