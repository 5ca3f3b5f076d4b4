/**
 * The wire format of conditions (record kind 6), which a node raises about its own machine (PROTOCOL 4.8).
 */
import { maxTimeMs } from '@starling/contract';
import { encodeUtf8, Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from './record-kind.ts';

/** Maximum number of conditions in one record. Every release rejects a record with more. */
export const maxConditions = 16;

/** The severities, from lowest to highest. */
export const severities = ['warning', 'critical'] as const;

export type NamedFacts = Readonly<Record<string, string>>;

/** What a feature adds to a condition. A plain clause is appended both to the condition's text and to its statement. */
export type Explanation = string | ExplainingFacts;

export interface ExplainingFacts {
  /** The clause for the condition's text, such as `most: shop.service, 11.0 GiB`. */
  readonly text: string;
  /** The unit, container or pod that the clause blames. */
  readonly culprit?: string;
  /** The facts for the statement. The fact `remark` is appended to any statement. */
  readonly facts?: NamedFacts;
}

export interface Condition {
  /**
   * The condition's id, such as `filesystem-full:/data`. The id is unique within the node, and stable while the condition
   * fires.
   */
  readonly id: string;
  readonly severity: (typeof severities)[number];
  /** When the condition began to fire, in Unix milliseconds by its node's clock. */
  readonly sinceMs: number;
  /** The name and attributes of the series that fired the condition, as formatted by `metricId`. */
  readonly metric: string;
  /** The value that crossed the threshold, such as a mean or a rate per second, in the metric's unit. */
  readonly value: number;
  readonly threshold: number;
  /** The description for users, without the node's name, such as `/data is 97 % full`. */
  readonly text: string;
  /** Whether the source of the value gave no answer in time. This field and the next two travel in another record (facts.ts). */
  readonly isTimeout?: boolean;
  /** The unit, container or pod that the node blames. */
  readonly culprit?: string;
  /** The facts from which the kind of finding words its statement. Absent if a user has written the rule's text. */
  readonly facts?: NamedFacts;
}

/** Maximum field sizes, in bytes of UTF-8. */
const max = { idBytes: 192, metricBytes: 256, textBytes: 192 } as const;
const controlCharacter = /\p{Cc}/u;

/** Encodes a node's conditions. Conditions beyond `maxConditions` are dropped, and long texts are truncated. */
export function encodeConditions(conditions: readonly Condition[]): Uint8Array {
  const byId = new Map(conditions.map((condition) => [publishedId(condition.id), condition]));
  const kept = [...byId].slice(0, maxConditions);
  const writer = new Writer().u8(kept.length);
  for (const [id, { severity, sinceMs, metric, value, threshold, text }] of kept) {
    writer.text(id).u8(severities.indexOf(severity)).varint(sinceMs).text(truncateText(metric, max.metricBytes));
    writer.float64(value).float64(threshold).text(truncateText(text, max.textBytes));
  }
  return writer.finish();
}

/**
 * Shortens a long condition id for the wire. The end is replaced by a hash (64-bit FNV-1a), so that similar ids stay
 * distinct.
 */
export function publishedId(id: string): string {
  const bytes = encodeUtf8(id);
  if (bytes.length <= max.idBytes) return truncateText(id, max.idBytes);
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  const ending = `~${hash.toString(16).padStart(16, '0')}`;
  return truncateText(id.slice(0, max.idBytes), max.idBytes - ending.length) + ending;
}

/** Decodes a node's conditions. Returns null for an invalid payload. */
export function decodeConditions(payload: Uint8Array): readonly Condition[] | null {
  const reader = new Reader(payload);
  const count = reader.u8();
  if (count > maxConditions) return null;
  const conditions: Condition[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const id = reader.text(max.idBytes);
    // Read an unknown severity from a later release as critical. Skipping the condition would make the node look healthy.
    const severity = severities[reader.u8()] ?? 'critical';
    const sinceMs = reader.varintUpTo(maxTimeMs);
    const metric = reader.text(max.metricBytes);
    const [value, threshold] = [reader.float64(), reader.float64()];
    const text = reader.text(max.textBytes);
    if (!Number.isFinite(value) || !Number.isFinite(threshold)) return null;
    if (id === '' || text === '' || [id, metric, text].some((part) => controlCharacter.test(part))) return null;
    conditions.push({ id, severity, sinceMs, metric, value, threshold, text });
  }
  const isUnique = new Set(conditions.map(({ id }) => id)).size === conditions.length;
  return !reader.failed && isUnique ? conditions : null;
}

/**
 * @clause 4.8
 * The record replaces the previous record:
 *
 *     conditions = u8 count (0 to 16) | count x condition
 *     condition  = text id | u8 severity | varint since | text metric | float64 value | float64 threshold | text text
 *
 * `severity` is 0 for a warning and 1 for a critical condition; a higher one is read as critical. `since` is in
 * milliseconds since 1970, by the clock of the origin. `metric` is the identity of the metric that was judged, as text
 * (`name{key="value"}`), `value` what was compared with `threshold`, and `text` a sentence for people, without the name
 * of the node. Ids are unique. `id` and `text` have 1 to 192 bytes, `metric` at most 256; none has control characters,
 * and both numbers are finite. An origin with more than 16 conditions sends 15, and one with the id `more-conditions`
 * whose `value` counts the others.
 */
export const conditionsKind: RecordKind<readonly Condition[]> = {
  name: 'conditions',
  number: 6,
  role: 'faults',
  priority: 'essential',
  summary: 'What the node finds wrong with its machine; empty when all is well.',
  maxBytes: 1 + maxConditions * (max.idBytes + max.metricBytes + max.textBytes + 31),
  examples: [
    [],
    [
      { id: 'swap', severity: 'warning', sinceMs: 1, metric: '', value: -1, threshold: 0, text: 'Swap is in use' },
      {
        id: 'filesystem-full:/größe',
        severity: 'critical',
        sinceMs: 1_795_521_600_000,
        metric: 'system.filesystem.utilization{system.filesystem.mountpoint="/größe"}',
        value: 0.971,
        threshold: 0.9,
        text: '/größe is 97.1 % full',
      },
    ],
  ],
  encode: encodeConditions,
  decode: decodeConditions,
  toJson: (conditions) =>
    conditions.map(({ sinceMs, ...rest }) => ({ ...rest, since: new Date(sinceMs).toISOString() })),
  nodeField: 'conditions',
};
