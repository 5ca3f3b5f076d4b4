/**
 * The wire format in which a node lists its rules and how many series each rule matches (record kind 20, PROTOCOL 4.8).
 */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../../records/record-kind.js';
import { countingOmitted, firstItemsOf } from '../../records/shrinking.js';

export interface RuleSummary {
  readonly name: string;
  /** The rule in one line, for display. Empty for an unchanged default rule. */
  readonly definition: string;
  readonly series: number;
  /** Explains why the rule matches no series, or lists its filter patterns that match nothing. Empty if all is well. */
  readonly mismatch: string;
}

export interface RuleSummaries {
  readonly rules: readonly RuleSummary[];
  /** The number of rules that were left out because the record was full. */
  readonly omitted: number;
}

/** Separates the entries when a rule summary lists several filter patterns that match nothing. */
export const mismatchSeparator = '; ';

const max = { recordBytes: 4_096, nameBytes: 64, textBytes: 160, count: 1_000_000 } as const;

/** Encodes the rule summaries. Rules that do not fit in the record are dropped and counted. */
function encode({ rules, omitted }: RuleSummaries): Uint8Array {
  const write = (writer: Writer, { name, definition, series, mismatch }: RuleSummary): Writer =>
    writer
      .text(truncateText(name, max.nameBytes))
      .text(truncateText(definition, max.textBytes))
      .varint(series)
      .text(truncateText(mismatch, max.textBytes));
  // Reserve 8 bytes for the numbers of listed and omitted rules.
  let bytes = 8;
  const kept = rules.filter((rule) => (bytes += write(new Writer(), rule).finish().length) <= max.recordBytes);
  const writer = new Writer().varint(omitted + rules.length - kept.length).varint(kept.length);
  return kept.reduce(write, writer).finish();
}

function decode(payload: Uint8Array): RuleSummaries | null {
  const reader = new Reader(payload);
  const omitted = reader.varintUpTo(max.count);
  const count = reader.varintUpTo(max.recordBytes / 4);
  const rules: RuleSummary[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const name = reader.text(max.nameBytes);
    const definition = reader.text(max.textBytes);
    const series = reader.varintUpTo(max.count);
    const mismatch = reader.text(max.textBytes);
    if (/\p{Cc}/u.test(name + definition + mismatch)) return null;
    rules.push({ name, definition, series, mismatch });
  }
  return reader.failed ? null : { rules, omitted };
}

export const rulesKind: RecordKind<RuleSummaries> = {
  name: 'rules',
  number: 20,
  priority: 'normal',
  shrinks: countingOmitted(firstItemsOf<RuleSummaries>('the summaries of some rules', 'rules')),
  summary: 'The rules of the node, and how many series each of them judges.',
  maxBytes: max.recordBytes,
  examples: [
    { rules: [], omitted: 0 },
    {
      rules: [
        { name: 'web-down', definition: 'web_upp below 1', series: 0, mismatch: 'there is no metric web_upp' },
        { name: 'filesystem-full', definition: '', series: 3, mismatch: '' },
      ],
      omitted: 2,
    },
  ],
  encode,
  decode,
};
