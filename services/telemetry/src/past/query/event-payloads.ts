/**
 * The answer to a question about events, from which the asker computes a quantile or a share (PROTOCOL 7.12).
 *
 * @clause 7.12 Questions about events
 * A question of type 4 asks for numbers of events, because quantiles and shares of several members cannot be merged.
 * Release 0.10.0 answers with the status 3.
 *
 *     type 4 of a question = list (at most 32) of: text label | text value | u8 is prefix
 *                            | varint wanted size of the answer | the fields of type 1
 *     type 4 of an answer  = text unit | varint doublings (at most 11) | list (at most 2,000) of: text name of a part
 *                            | list (at most limit) of: line | line of the rest
 *                            | list (at most 32) of: u8 reason | varint first step | varint steps
 *     line                 = text name | varint series | list of: varint index of the part | values
 *
 * If the list in the question is empty, the member reads the series `METRIC_bucket`, and each value of their label
 * `starling.bucket`, such as `0.25:0.5`, is a part. Otherwise it reads the rates of the metric. The part `in` then has the
 * series that match the list, and the part `out` has all others. A value is the number of events in a step. The lines with
 * the most events come first, and a rest of 0 series is absent. Until its answer has the wanted size, a member joins each
 * two steps, and counts these `doublings`. The reasons keep the steps of the question.
 *
 * In the answers of the types 1 and 4, the unit `histogram` says that the member has buckets of the metric. For a rate or
 * a share, the asker then asks for `METRIC_count`.
 */
import { Writer } from '@starling/gossip/format';
import {
  decodeAnswer,
  type EventsQuestion,
  type LackingSteps,
  maxSeriesCount,
  questionLimits,
  readLacking,
  readList,
  readText,
  readValues,
  type Refusal,
  writeLacking,
  writeValues,
} from './payloads.ts';

/** The parts of the events in a share. */
export const shareParts = { matching: 'in', other: 'out' } as const;

export interface EventLine {
  readonly name: string;
  readonly series: number;
  /** The number of events in each step, by the bucket or by one of `shareParts`. */
  readonly parts: ReadonlyMap<string, Float64Array>;
}

export interface EventsAnswer {
  /** The unit of the machine's series with the name of the metric, as in an answer with values. */
  readonly unit: string;
  /** A step of this answer joins 2 ** `doublings` steps of the question, so that the answer fits its size. */
  readonly doublings: number;
  readonly lines: readonly EventLine[];
  /** The series of all other lines. Its name is empty. */
  readonly rest: EventLine | null;
  /** In the steps of the question. */
  readonly lacking: readonly LackingSteps[];
}

/** With this many doublings, the longest range is one step. */
export const maxDoublings = Math.ceil(Math.log2(questionLimits.steps));
/** No store has more series. */
const maxParts = 2_000;

export function stepsAfter(doublings: number, steps: number): number {
  return Math.ceil(steps / 2 ** doublings);
}

export function encodeEventsAnswer({ unit, doublings, lines, rest, lacking }: EventsAnswer): Uint8Array {
  const all = [...lines, rest ?? { name: '', series: 0, parts: new Map<string, Float64Array>() }];
  const partNames = [...new Set(all.flatMap(({ parts }) => [...parts.keys()]))];
  const writer = new Writer().u8(0).text(unit).varint(doublings).varint(partNames.length);
  for (const name of partNames) writer.text(name);
  writer.varint(lines.length);
  for (const { name, series, parts } of all) {
    writer.text(name).varint(series).varint(parts.size);
    for (const [part, counts] of parts) writeValues(writer.varint(partNames.indexOf(part)), counts);
  }
  writeLacking(writer, lacking);
  return writer.finish();
}

/** Returns null for a malformed answer. */
export function decodeEventsAnswer(
  payload: Uint8Array,
  { range, limit }: EventsQuestion,
): EventsAnswer | Refusal | null {
  return decodeAnswer(payload, (reader): EventsAnswer => {
    const unit = readText(reader);
    const doublings = reader.varintUpTo(maxDoublings);
    const steps = stepsAfter(doublings, range.steps);
    const partNames = readList(reader, maxParts, () => readText(reader));
    const readPart = (): [string, Float64Array] => {
      const name = partNames[reader.varint()];
      const counts = readValues(reader, steps);
      if (name === undefined || !counts.every((count) => count >= 0)) reader.fail();
      return [name ?? '', counts];
    };
    const readLine = (): EventLine => ({
      name: reader.text(questionLimits.lineNameBytes),
      series: reader.varintUpTo(maxSeriesCount),
      // Each value takes a byte, so a short payload cannot make this node allocate much.
      parts: new Map(readList(reader, Math.floor(reader.remaining / steps), readPart)),
    });
    const lines = readList(reader, limit, readLine);
    const rest = readLine();
    return { unit, doublings, lines, rest: rest.series === 0 ? null : rest, lacking: readLacking(reader, range.steps) };
  });
}
