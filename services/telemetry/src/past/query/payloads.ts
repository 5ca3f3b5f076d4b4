/**
 * The payloads of questions about series, and of their answers (PROTOCOL 7.12).
 *
 * @clause 7.12 Questions and answers
 * A decoder ignores what follows the last field. A `list` is a `varint` count and that many items, and a `text` has at
 * most 512 bytes.
 *
 *     question  = u8 type | list (at most 32) of: text label | text value | u8 is prefix | then by type:
 *       type 1  = text metric | u8 grouping (0 none, 1 a label, 2 all labels) | for 1: text label | varint start | varint step | varint steps
 *                 | u8 statistic (0 mean, 1 maximum) | u8 combination (0 by the unit, 1 sum, 2 mean) | u8 limit | list of: varint hash
 *                 | if bytes follow: varint length of the last step (at most `step`; 0 for a whole step)
 *       type 2  = text search | varint wanted size of the answer
 *     answer    = u8 status (0 answered, 1 busy, 2 no store, 3 question not understood) | for 0, by the question's type:
 *       type 1  = text unit | list (at most limit) of: text name | varint series | values | varint series of the rest | unless 0: values
 *                 | if bytes follow: list (at most 32) of: u8 reason (0 not measured, 1 series left out) | varint first step | varint steps
 *                 | for each line and then the rest, while bytes follow: presence
 *       type 2  = u8 has more | list (at most 1,000) of: text name | text unit | varint series
 *                 | list (at most 32) of: text label | u8 has more | list (at most 100) of: text value
 *     values    = steps times svarint: the code, less the previous code (0 at first)
 *     presence  = list of: varint step | list (at most 8) of: varint start | varint length less 1 | u8 has weights | if 1: values
 *
 * A series matches if each label of the filter has one of its values. Combination 0 adds up rates and the amounts that
 * Starling defines, and averages other values. `start` is a Unix time and `step` a duration, both in minutes, as is the
 * length of the last step. Release 0.10.0 ignores that length, and answers with the whole step. `steps` is 1 to 1,500,
 * `limit` is 1 to 20, and `steps` times (`limit` + 1) is at most 9,600. A member answers with its `limit` largest
 * lines, and combines the other series into the rest. If there are hashes, it answers with the lines whose names have
 * these hashes (32-bit FNV-1a of the UTF-8). The asker uses that for a second round, if a member's rest may hide a part
 * of a line that is large in the network. A name has at most 120 bytes. The list of reasons names the steps that lack
 * values.
 *
 * A value is the mean of the time in which its line existed. `presence` has that time for each partly covered step, in
 * units of 1/60,000 of the step. The asker weighs each value by that time, and divides a sum by the time in which any
 * of its lines existed. The weights of a mean say how many series each step has. A member leaves out the presences that
 * do not fit into the answer. A line without a presence covers its steps wholly, with all its series.
 */
import { bucketSuffix, minuteMs } from '@starling/contract';
import { limits, Reader, Writer } from '@starling/gossip/format';
import { type Coverage, type CoveredSpan, maxSpans, unionOf, wholeSpan, withinSpanLimit } from './coverage.ts';
import type { LabelCondition } from './label-filter.ts';
import type { Combination } from './metric-traits.ts';
import type { TimeRange } from './query-time.ts';
import { decodeValue, encodeValue, maxCode } from '../store/value-code.ts';

export const questionLimits = {
  conditions: 32,
  textBytes: 512,
  steps: 1_500,
  lines: 20,
  /** The values of all lines of an answer. With three bytes for each value, the answer fits `maxAnswerBytes`. */
  values: 9_600,
  lineNameBytes: 120,
  lackingSpans: 32,
  labelValues: 100,
  listedMetrics: 1_000,
} as const;

export type Grouping = { readonly type: 'none' | 'labels' } | { readonly type: 'label'; readonly label: string };

export interface ValuesQuestion {
  readonly type: 'values';
  readonly filter: readonly LabelCondition[];
  readonly metric: string;
  readonly grouping: Grouping;
  /** All times are multiples of a minute. */
  readonly range: TimeRange;
  readonly statistic: 'mean' | 'max';
  /** Null lets the unit decide. */
  readonly combine: Combination | null;
  readonly limit: number;
  /** The hashes of the names of the wanted lines. If the list is empty, the machine chooses its largest lines. */
  readonly chosen: readonly number[];
}

export interface ListQuestion {
  readonly type: 'list';
  readonly filter: readonly LabelCondition[];
  readonly search: string;
  /** The size that the answer should not exceed. */
  readonly maxBytes: number;
}

/** Asks for numbers of events (event-payloads.ts). A node of release 0.10.0 refuses it, and so gives no wrong number. */
export interface EventsQuestion extends Omit<ValuesQuestion, 'type'> {
  readonly type: 'events';
  /** Splits the events of a counter in two. If the list is empty, the events of a histogram are split by bucket. */
  readonly share: readonly LabelCondition[];
  /** The size that the answer should not exceed. */
  readonly maxBytes: number;
}

export type SeriesQuestion = ValuesQuestion | ListQuestion | EventsQuestion;

/** The unit in the answer of a machine that has no series with the name of the metric, but a histogram of that name. */
export const histogramUnit = 'histogram';

/** Returns the name of the stored series that answer a question. */
export function storedNameOf(question: ValuesQuestion | EventsQuestion): string {
  return question.type === 'events' && question.share.length === 0 ? question.metric + bucketSuffix : question.metric;
}

export interface Line {
  readonly name: string;
  /** The number of series that have a value in the line. */
  readonly series: number;
  /** NaN stands for a step without a value. */
  readonly values: Float64Array;
  /** The coverage of each step in which the line existed for only a part of the time. */
  readonly partial?: ReadonlyMap<number, Coverage>;
  /** In a mean, how many series each step has while the line exists. By default, each step has all series. */
  readonly weights?: Float64Array;
}

const lackReasons = ['not-measured', 'limit'] as const;

/** Consecutive steps for which an answer lacks values. */
export interface LackingSteps {
  readonly reason: (typeof lackReasons)[number];
  readonly first: number;
  readonly count: number;
}

export interface ValuesAnswer {
  readonly unit: string;
  readonly lines: readonly Line[];
  /** The series of all other lines. Its name is empty. */
  readonly rest: Line | null;
  /** Absent if nothing is lacking. */
  readonly lacking?: readonly LackingSteps[];
}

export interface ListedLabel {
  readonly name: string;
  readonly values: readonly string[];
  readonly hasMore: boolean;
}

export interface ListedMetric {
  readonly name: string;
  readonly unit: string;
  readonly series: number;
  readonly labels: readonly ListedLabel[];
}

export interface ListAnswer {
  readonly metrics: readonly ListedMetric[];
  readonly hasMore: boolean;
}

/** The first byte of an answer is 0, or else 1 plus the index of a refusal. `old-release` means an unknown question. */
const refusals = ['busy', 'no-store', 'old-release'] as const;
export type Refusal = (typeof refusals)[number];

/** The type 3 belongs to the handover. */
const questionTypes = { values: 1, list: 2, events: 4 } as const;
const groupings = ['none', 'label', 'labels'] as const;
const statistics = ['mean', 'max'] as const;
const combinations = [null, 'sum', 'mean'] as const;
const maxMinutes = 2 ** 32 - 1;

export const readText = (reader: Reader): string => reader.text(questionLimits.textBytes);

export function readList<Item>(reader: Reader, maxItems: number, read: () => Item): Item[] {
  return Array.from({ length: reader.varintUpTo(maxItems) }, read);
}

function readChoice<Choice>(reader: Reader, choices: readonly Choice[]): Choice {
  return choices[reader.varintUpTo(choices.length - 1)] as Choice;
}

function writeConditions(writer: Writer, conditions: readonly LabelCondition[]): Writer {
  writer.varint(conditions.length);
  for (const { label, value, isPrefix } of conditions) writer.text(label).text(value).u8(Number(isPrefix));
  return writer;
}

function readConditions(reader: Reader): LabelCondition[] {
  return readList(reader, questionLimits.conditions, () => ({
    label: readText(reader),
    value: readText(reader),
    isPrefix: reader.varintUpTo(1) === 1,
  }));
}

export function encodeQuestion(question: SeriesQuestion): Uint8Array {
  const writer = writeConditions(new Writer().u8(questionTypes[question.type]), question.filter);
  if (question.type === 'list') return writer.text(question.search).varint(question.maxBytes).finish();
  if (question.type === 'events') writeConditions(writer, question.share).varint(question.maxBytes);
  const { metric, grouping, range, statistic, combine, limit, chosen } = question;
  writer.text(metric).u8(groupings.indexOf(grouping.type));
  if (grouping.type === 'label') writer.text(grouping.label);
  writer
    .varint(range.fromMs / minuteMs)
    .varint(range.stepMs / minuteMs)
    .varint(range.steps);
  writer.u8(statistics.indexOf(statistic)).u8(combinations.indexOf(combine)).u8(limit).varint(chosen.length);
  for (const hash of chosen) writer.varint(hash);
  if (range.lastStepMs !== undefined) writer.varint(range.lastStepMs / minuteMs);
  return writer.finish();
}

/** Returns null for a malformed question, and for a type of a later release. */
export function decodeQuestion(payload: Uint8Array): SeriesQuestion | null {
  const reader = new Reader(payload);
  const type = reader.u8();
  const filter = readConditions(reader);
  let question: SeriesQuestion | null = null;
  if (type === questionTypes.values) question = readValuesQuestion(reader, filter);
  if (type === questionTypes.list)
    question = { type: 'list', filter, search: readText(reader), maxBytes: reader.varint() };
  if (type === questionTypes.events) question = readEventsQuestion(reader, filter);
  return reader.failed ? null : question;
}

function readEventsQuestion(reader: Reader, filter: readonly LabelCondition[]): EventsQuestion | null {
  const share = readConditions(reader);
  const maxBytes = reader.varint();
  const values = readValuesQuestion(reader, filter);
  return values && { ...values, type: 'events', share, maxBytes };
}

function readValuesQuestion(reader: Reader, filter: readonly LabelCondition[]): ValuesQuestion | null {
  const metric = readText(reader);
  const type = readChoice(reader, groupings);
  const grouping: Grouping = type === 'label' ? { type, label: readText(reader) } : { type };
  const wholeSteps = {
    fromMs: minuteMs * reader.varintUpTo(maxMinutes),
    stepMs: minuteMs * reader.varintUpTo(maxMinutes),
    steps: reader.varintUpTo(questionLimits.steps),
  };
  const statistic = readChoice(reader, statistics);
  const combine = readChoice(reader, combinations);
  const limit = reader.varintUpTo(questionLimits.lines);
  const chosen = readList(reader, limit, () => reader.varintUpTo(2 ** 32 - 1));
  const lastStepMs = reader.remaining === 0 ? 0 : minuteMs * reader.varintUpTo(wholeSteps.stepMs / minuteMs);
  const range = lastStepMs === 0 ? wholeSteps : { ...wholeSteps, lastStepMs };
  const isValid =
    range.stepMs > 0 && range.steps > 0 && limit > 0 && range.steps * (limit + 1) <= questionLimits.values;
  return isValid ? { type: 'values', filter, metric, grouping, range, statistic, combine, limit, chosen } : null;
}

export function encodeRefusal(refusal: Refusal): Uint8Array {
  return Uint8Array.of(1 + refusals.indexOf(refusal));
}

/** Each value is the difference of its code from the previous code, which mostly takes one or two bytes. */
export function writeValues(writer: Writer, values: Float64Array): void {
  let previous = 0;
  for (const value of values) {
    const code = encodeValue(value);
    writer.svarint(code - previous);
    previous = code;
  }
}

export function readValues(reader: Reader, steps: number): Float64Array {
  let code = 0;
  return new Float64Array(steps).map(() => {
    code += reader.svarint();
    if (code < 0 || code > maxCode) reader.fail();
    return reader.failed ? Number.NaN : decodeValue(code);
  });
}

export function encodeValuesAnswer({ unit, lines, rest, lacking = [] }: ValuesAnswer): Uint8Array {
  const writer = new Writer().u8(0).text(unit).varint(lines.length);
  for (const { name, series, values } of lines) writeValues(writer.text(name).varint(series), values);
  writer.varint(rest?.series ?? 0);
  if (rest !== null) writeValues(writer, rest.values);
  const all = rest === null ? lines : [...lines, rest];
  if (lacking.length === 0 && all.every(({ partial, weights }) => !partial && !weights)) return writer.finish();
  writeLacking(writer, lacking);
  for (const line of all) {
    const presence = encodePresence(line);
    if (writer.length + presence.length > limits.maxAnswerBytes) break;
    writer.bytes(presence);
  }
  return writer.finish();
}

function encodePresence({ partial = new Map<number, Coverage>(), weights }: Line): Uint8Array {
  const writer = new Writer().varint(partial.size);
  for (const [step, coverage] of partial) {
    const spans = withinSpanLimit(coverage);
    writer.varint(step).varint(spans.length);
    for (const [from, to] of spans) writer.varint(from).varint(to - from - 1);
  }
  writer.u8(Number(weights !== undefined));
  if (weights !== undefined) writeValues(writer, weights);
  return writer.finish();
}

/** A line without its presence covers each step wholly. */
function withPresence(reader: Reader, line: Line): Line {
  if (reader.remaining === 0) return line;
  const steps = line.values.length;
  const readSpan = (): CoveredSpan => {
    const from = reader.varintUpTo(wholeSpan - 1);
    return [from, from + 1 + reader.varintUpTo(wholeSpan - 1 - from)];
  };
  const readStep = (): [number, Coverage] => [
    reader.varintUpTo(steps - 1),
    unionOf(readList(reader, maxSpans, readSpan)),
  ];
  const partial = new Map(readList(reader, steps, readStep));
  const weights = reader.varintUpTo(1) === 1 ? readValues(reader, steps) : undefined;
  return { ...line, ...(partial.size > 0 && { partial }), ...(weights && { weights }) };
}

/** Returns null for a malformed answer. */
export function decodeAnswer<Answer>(payload: Uint8Array, read: (reader: Reader) => Answer): Answer | Refusal | null {
  const reader = new Reader(payload);
  const status = reader.u8();
  const answer = status === 0 ? read(reader) : (refusals[status - 1] ?? null);
  return reader.failed ? null : answer;
}

export const maxSeriesCount = 1_000_000;

export function decodeValuesAnswer(
  payload: Uint8Array,
  { range, limit }: ValuesQuestion,
): ValuesAnswer | Refusal | null {
  return decodeAnswer(payload, (reader): ValuesAnswer => {
    const unit = readText(reader);
    const lines = readList(reader, limit, () => ({
      name: reader.text(questionLimits.lineNameBytes),
      series: reader.varintUpTo(maxSeriesCount),
      values: readValues(reader, range.steps),
    }));
    const series = reader.varintUpTo(maxSeriesCount);
    const rest = series === 0 ? null : { name: '', series, values: readValues(reader, range.steps) };
    if (reader.remaining === 0) return { unit, lines, rest };
    const lacking = readLacking(reader, range.steps);
    return {
      unit,
      lines: lines.map((line) => withPresence(reader, line)),
      rest: rest && withPresence(reader, rest),
      ...(lacking.length > 0 && { lacking }),
    };
  });
}

export function writeLacking(writer: Writer, lacking: readonly LackingSteps[]): void {
  writer.varint(lacking.length);
  for (const { reason, first, count } of lacking) writer.u8(lackReasons.indexOf(reason)).varint(first).varint(count);
}

export function readLacking(reader: Reader, steps: number): LackingSteps[] {
  return readList(reader, questionLimits.lackingSpans, () => {
    // A later release may know further reasons.
    const reason = lackReasons[reader.u8()] ?? 'not-measured';
    const first = reader.varintUpTo(steps);
    return { reason, first, count: reader.varintUpTo(steps - first) };
  });
}

export function encodeListAnswer({ metrics, hasMore }: ListAnswer): Uint8Array {
  const writer = new Writer().u8(0).u8(Number(hasMore)).varint(metrics.length);
  for (const { name, unit, series, labels } of metrics) {
    writer.text(name).text(unit).varint(series).varint(labels.length);
    for (const label of labels) {
      writer.text(label.name).u8(Number(label.hasMore)).varint(label.values.length);
      for (const value of label.values) writer.text(value);
    }
  }
  return writer.finish();
}

export function decodeListAnswer(payload: Uint8Array): ListAnswer | Refusal | null {
  return decodeAnswer(payload, (reader): ListAnswer => {
    const readLabel = (): ListedLabel => ({
      name: readText(reader),
      hasMore: reader.varintUpTo(1) === 1,
      values: readList(reader, questionLimits.labelValues, () => readText(reader)),
    });
    const hasMore = reader.varintUpTo(1) === 1;
    const metrics = readList(reader, questionLimits.listedMetrics, () => ({
      name: readText(reader),
      unit: readText(reader),
      series: reader.varintUpTo(maxSeriesCount),
      labels: readList(reader, questionLimits.conditions, readLabel),
    }));
    return { metrics, hasMore };
  });
}
