/**
 * The wire format of a "recap" (record kind 9): a snapshot of a node's main metrics over the last day, with its conditions
 * and downtimes of the last week (PROTOCOL 4.11).
 */
import { maxTimeMs } from '@starling/contract';
import {
  fromHex,
  limits,
  type NodeId,
  nodeIdBytes,
  Reader,
  toHex,
  truncateText,
  Writer,
} from '@starling/gossip/format';
import type { RecordKind } from '../../records/record-kind.ts';
import { firstItemsOf } from '../../records/shrinking.ts';

/** The two resolutions of the history: the seconds between two values, and the maximum number of values. */
export const recapSteps = { hour: { seconds: 30, max: 120 }, day: { seconds: 300, max: 288 } } as const;

/** The values of a series, oldest first; undefined where nothing was measured. */
export type RecapValues = readonly (number | undefined)[];

export interface RecapSeries {
  /** The series' name and attributes, as formatted by `metricId`. A counter's values are stored as rates per second. */
  readonly metric: string;
  /** The last hour of the series, as 30-second means. */
  readonly hour: RecapValues;
  /**
   * The last day of the series, as 5-minute means and maxima. Both lists have the same length, and end with the last
   * complete 5-minute interval.
   */
  readonly day: RecapValues;
  readonly dayMaxima: RecapValues;
}

/** The earlier node of the same name from which this node has inherited the older part of its history. */
export interface RecapPredecessor {
  readonly nodeId: NodeId;
  /**
   * The length of the newest part of the history, which this node measured itself, in units of 30 seconds. Older values
   * were inherited from the node that this node replaced.
   */
  readonly ownSteps: number;
}

/**
 * The types of recorded incidents: an alert (`warning`, `critical`), or a downtime after a clean stop (`stopped`) or
 * after a crash (`lost`).
 */
export const incidentTypes = ['warning', 'critical', 'stopped', 'lost'] as const;

export interface Incident {
  readonly type: (typeof incidentTypes)[number];
  /** The start of the incident, in Unix milliseconds by the node's clock. */
  readonly sinceMs: number;
  /** The end of the incident; null while the incident lasts. */
  readonly untilMs: number | null;
  /** The id of the condition behind this incident. A downtime has an empty id, or `datedCrashId`. */
  readonly id: string;
  /** The condition's text. If the incident is a downtime, the Starling version with which the node started again. */
  readonly text: string;
}

/**
 * Marks a downtime after a crash whose start another node has confirmed. Without this id, the start is the last save of the
 * crashed node, which may be a minute too early.
 */
export const datedCrashId = '(dated)';

export interface Recap {
  /** The time up to which this history has values, in Unix milliseconds by its node's clock. */
  readonly endMs: number;
  /**
   * The history has values at 30-second and at 5-minute resolution. This is how many 30-second values (0 to 9) are
   * newer than the newest 5-minute value.
   */
  readonly lag: number;
  /** The earlier node from which older values were inherited. Absent if this node measured all values itself. */
  readonly predecessor?: RecapPredecessor;
  readonly series: readonly RecapSeries[];
  /** The node's conditions and downtimes of the last week, oldest first; absent if there are none. */
  readonly incidents?: readonly Incident[];
}

export const maxMetricBytes = 256;
const ratio = recapSteps.day.seconds / recapSteps.hour.seconds;
const maxLag = ratio - 1;
/**
 * The longest time that a history can cover, a little over a day, in units of 30 seconds. Once a node has measured for
 * this long, its history has no values left that it inherited from a replaced node.
 */
export const maxOwnSteps = recapSteps.day.max * ratio + maxLag;
/** Each history value is stored as one byte, where 0 stands for the minimum of its series and 254 for the maximum. */
const maxByte = 254;
const missingByte = 255;
/** Maximum size of an incident's id or text, in bytes of UTF-8. */
const maxTextBytes = 192;
/** Maximum number of incidents in one record. Every release rejects a record with more. */
export const maxIncidents = 64;
/** Maximum total size of the incidents in a record that this node writes. */
const maxIncidentsBytes = 2_048;
/**
 * Maximum total size of the series in a history snapshot, so that the snapshot fits in one message with the live
 * values.
 */
export const maxSeriesBytes = 12_400;

/** Returns the encoded size of a series with a full day of values, given the length of its name. */
export function seriesBytes(metricBytes: number): number {
  return metricBytes + 23 + recapSteps.hour.max + 2 * recapSteps.day.max;
}

/** Rounds to a whole number, but only zero to zero, because a reader takes a zero for "nothing has happened". */
export function roundKeepingSign(value: number): number {
  return Math.round(value) || Math.sign(value);
}

/**
 * Encodes a history snapshot, with each value rounded to 1/254 of its series' range. Surplus series and the oldest
 * incidents are dropped.
 */
export function encodeRecap({ endMs, lag, predecessor, series, incidents = [] }: Recap): Uint8Array {
  const kept = series.slice(0, limits.maxRecapSeries);
  const writer = new Writer().varint(endMs).u8(lag);
  if (predecessor === undefined) writer.u8(0);
  else
    writer
      .u8(1)
      .bytes(fromHex(predecessor.nodeId) ?? new Uint8Array(nodeIdBytes))
      .varint(predecessor.ownSteps);
  writer.u8(kept.length);
  for (const { metric, hour, day, dayMaxima } of kept) {
    const known = [...hour, ...day, ...dayMaxima].filter((value) => value !== undefined);
    const low = known.reduce((a, b) => Math.min(a, b), known[0] ?? 0);
    const high = known.reduce((a, b) => Math.max(a, b), low);
    const toByte = (value: number | undefined): number => {
      if (value === undefined) return missingByte;
      const position = (maxByte * (value - low)) / (high - low || 1);
      return low === 0 ? roundKeepingSign(position) : Math.round(position);
    };
    writer.text(metric).float64(low).float64(high);
    for (const values of [hour, day, dayMaxima]) writer.blob(Uint8Array.from(values, toByte));
  }
  return writeIncidents(writer, incidents).finish();
}

function writeIncidents(writer: Writer, incidents: readonly Incident[]): Writer {
  const kept: Uint8Array[] = [];
  let bytes = 0;
  for (const { type, sinceMs, untilMs, id, text } of incidents.slice(-maxIncidents).reverse()) {
    const encoded = new Writer()
      .u8(incidentTypes.indexOf(type))
      .varint(sinceMs)
      .varint(untilMs ?? 0);
    kept.unshift(encoded.text(truncateText(id, maxTextBytes)).text(truncateText(text, maxTextBytes)).finish());
    bytes += kept[0]?.length ?? 0;
    if (bytes > maxIncidentsBytes) kept.shift();
    if (bytes > maxIncidentsBytes) break;
  }
  writer.u8(kept.length);
  for (const encoded of kept) writer.bytes(encoded);
  return writer;
}

function readIncidents(reader: Reader): Incident[] {
  const count = reader.u8();
  if (count > maxIncidents) reader.fail();
  const incidents: Incident[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const type = incidentTypes[reader.u8()];
    const [sinceMs, untilMs] = [reader.varintUpTo(maxTimeMs), reader.varintUpTo(maxTimeMs)];
    const [id, text] = [reader.text(maxTextBytes), reader.text(maxTextBytes)];
    // Skip an incident of an unknown type, since a later release may add types (PROTOCOL 4.13).
    if (type === undefined) continue;
    if ((untilMs !== 0 && untilMs < sinceMs) || /\p{Cc}/u.test(id + text)) reader.fail();
    else incidents.push({ type, sinceMs, untilMs: untilMs === 0 ? null : untilMs, id, text });
  }
  return incidents;
}

/** Decodes a history snapshot. Returns null for an invalid payload. */
export function decodeRecap(payload: Uint8Array): Recap | null {
  const reader = new Reader(payload);
  const endMs = reader.varintUpTo(maxTimeMs);
  const lag = reader.u8();
  const hasPredecessor = reader.u8();
  const predecessor = hasPredecessor === 1 && {
    nodeId: toHex(reader.bytes(nodeIdBytes)),
    ownSteps: reader.varintUpTo(maxOwnSteps),
  };
  const count = reader.u8();
  if (lag > maxLag || hasPredecessor > 1 || count > limits.maxRecapSeries) return null;
  const series: RecapSeries[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const metric = reader.text(maxMetricBytes);
    const [low, high] = [reader.float64(), reader.float64()];
    if (!Number.isFinite(low) || !Number.isFinite(high) || high < low) return null;
    const { hour, day } = recapSteps;
    const bytes = { hour: reader.blob(hour.max), day: reader.blob(day.max), dayMaxima: reader.blob(day.max) };
    if (metric === '' || bytes.day.length !== bytes.dayMaxima.length) return null;
    series.push(new LazySeries(metric, bytes, low, high));
  }
  const incidents = readIncidents(reader);
  const isUnique = new Set(series.map(({ metric }) => metric)).size === series.length;
  if (reader.failed || !isUnique) return null;
  return { endMs, lag, ...(predecessor && { predecessor }), series, ...(incidents.length > 0 && { incidents }) };
}

type Resolution = Exclude<keyof RecapSeries, 'metric'>;

/**
 * A history series that decodes its values only when they are first read, since most callers need only one series. An
 * object literal with getters would work too, but V8 frees such objects much later than class instances.
 */
class LazySeries implements RecapSeries {
  static readonly #getters: PropertyDescriptorMap = Object.fromEntries(
    (['hour', 'day', 'dayMaxima'] as const).map((resolution) => [
      resolution,
      {
        enumerable: true,
        get(this: LazySeries): RecapValues {
          return (this.#decoded[resolution] ??= this.#decode(this.#bytes[resolution]));
        },
      },
    ]),
  );
  readonly metric: string;
  declare readonly hour: RecapValues;
  declare readonly day: RecapValues;
  declare readonly dayMaxima: RecapValues;
  readonly #bytes: Readonly<Record<Resolution, Uint8Array>>;
  readonly #low: number;
  readonly #high: number;
  readonly #decoded: Partial<Record<Resolution, RecapValues>> = {};

  constructor(metric: string, bytes: Readonly<Record<Resolution, Uint8Array>>, low: number, high: number) {
    this.metric = metric;
    this.#bytes = bytes;
    this.#low = low;
    this.#high = high;
    Object.defineProperties(this, LazySeries.#getters);
  }

  #decode(bytes: Uint8Array): RecapValues {
    const values = new Array<number | undefined>(bytes.length);
    for (let i = 0; i < bytes.length; i++) {
      const byte = bytes[i] as number;
      values[i] = byte === missingByte ? undefined : this.#low + (byte / maxByte) * (this.#high - this.#low);
    }
    return values;
  }
}

/**
 * @clause 4.11
 * A recap has the last day of up to 16 metrics of the origin and its incidents of the last week, so that its past can
 * be read, and verified, at every other node and after its death:
 *
 *     recap       = varint end | u8 lag (0 to 9) | predecessor | u8 count (0 to 16) | count x series
 *                 | u8 count (0 to 64) | count x incident
 *     predecessor = u8 0, or u8 1 | bytes[32] node id | varint own (up to 2,889)
 *     series      = text metric | float64 low | float64 high | values hour | values day | values maxima of the day
 *     values      = varint count | count x u8
 *     incident    = u8 type | varint since | varint until | text id | text text
 *
 * `end` is in milliseconds since 1970, by the clock of the origin. `hour` has the means of up to 120 intervals of 30
 * seconds, the last of which ends at `end`. `day` has the means, and the last field the maxima, of up to 288 intervals
 * of 5 minutes; the last ends `lag` times 30 seconds earlier. A value b stands for `low + b / 254 * (high - low)`, and
 * 255 for an interval without a value. `metric` is the identity of the metric as text, 1 to 256 bytes; none occurs
 * twice. The values of a counter are rates per second.
 *
 * A node with a new key that replaces one of the same name, such as a pod, continues its recap: it names that node as
 * `predecessor`, and has measured itself only the last `own` times 30 seconds. The signature proves the older values
 * only as a statement of this node.
 *
 * Incidents begin in the order in which they are listed. `type` is 0 for a warning and 1 for a critical condition
 * (4.8), with its `id` and `text`. It is 2 for a time in which the node was stopped, and 3 for one in which it did not
 * run for another reason; then `text` is the version of the node after its start. The `id` of type 3 is `(dated)` once
 * the peers have confirmed `since`, which is otherwise the time of the node's last save. Any other downtime has an
 * empty `id`. `since` and `until` are like `end`; `until` is 0 while the incident lasts, otherwise at least `since`.
 * `id` and `text` have at most 192 bytes and no control characters. An origin keeps the newest incidents, in at most
 * 2,048 bytes.
 */
export const recapKind: RecordKind<Recap> = {
  name: 'recap',
  number: 9,
  role: 'steady',
  priority: 'normal',
  shrinks: firstItemsOf<Recap>('the last day of some metrics', 'series'),
  summary: 'The last day of the main metrics of the node, and its incidents of the last week.',
  maxBytes: 48 + maxIncidentsBytes + maxSeriesBytes,
  examples: [
    { endMs: 1, lag: 0, series: [] },
    {
      endMs: 1_795_521_600_000,
      lag: 3,
      predecessor: { nodeId: '0e'.repeat(32), ownSteps: 300 },
      series: [{ metric: 'system.cpu.utilization', hour: [0, undefined, 0.5], day: [0.5], dayMaxima: [1] }],
      incidents: [
        { type: 'lost', sinceMs: 1, untilMs: 2, id: '', text: '0.1.0' },
        { type: 'critical', sinceMs: 3, untilMs: null, id: 'filesystem-full:/', text: '/ is 97.1 % full' },
      ],
    },
  ],
  encode: encodeRecap,
  decode: decodeRecap,
};
