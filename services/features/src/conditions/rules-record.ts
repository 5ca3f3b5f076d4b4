/** Rules records (kind 20): the rules of a node, and how many series each rule evaluates (PROTOCOL 4.8). */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

export interface RuleSummary {
  readonly name: string;
  /** The rule in one line, for display. Empty for an unchanged default rule. */
  readonly definition: string;
  readonly series: number;
  /** Why a rule that should have series has none. For a rule with series, a list of the patterns that match nothing. */
  readonly mismatch: string;
}

export interface RuleSummaries {
  readonly rules: readonly RuleSummary[];
  /** The number of further rules, which did not fit. */
  readonly omitted: number;
}

/** Separates the patterns in the `mismatch` of a rule that has series. */
export const mismatchSeparator = '; ';

const max = { recordBytes: 4_096, nameBytes: 64, textBytes: 160, count: 1_000_000 } as const;

/** Keeps the first rules that fit. */
function encode({ rules, omitted }: RuleSummaries): Uint8Array {
  const write = (writer: Writer, { name, definition, series, mismatch }: RuleSummary): Writer =>
    writer
      .text(truncateText(name, max.nameBytes))
      .text(truncateText(definition, max.textBytes))
      .varint(series)
      .text(truncateText(mismatch, max.textBytes));
  // The two counts take at most 8 bytes.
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
