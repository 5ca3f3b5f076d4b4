/**
 * The wire format in which a node lists its rules and how many series each rule matches (record kind 20, PROTOCOL 4.8).
 */
import { codecOf, countingOmitted, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export interface RuleSummary {
  readonly name: string;
  /** The rule in one line, for display. Empty for an unchanged default rule. */
  readonly definition: string;
  /** The number of series that the rule evaluates. */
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

const summaryField = field.object<RuleSummary>({
  name: field.text(max.nameBytes),
  definition: field.text(max.textBytes),
  series: field.integer(max.count),
  mismatch: field.text(max.textBytes),
});
const summaryCodec = codecOf(summaryField);
const recordCodec = codecOf(
  field.object<RuleSummaries>({
    omitted: field.integer(max.count),
    rules: field.list(summaryField, max.recordBytes / 4),
  }),
);

/** Encodes the rule summaries. Rules that do not fit in the record are dropped and counted. */
function encode({ rules, omitted }: RuleSummaries): Uint8Array {
  // Reserve 8 bytes for the numbers of listed and omitted rules.
  let bytes = 8;
  const kept = rules.filter((rule) => (bytes += summaryCodec.encode(rule).length) <= max.recordBytes);
  return recordCodec.encode({ omitted: omitted + rules.length - kept.length, rules: kept });
}

function decode(payload: Uint8Array): RuleSummaries | null {
  const record = recordCodec.decode(payload);
  if (record?.rules.some((rule) => /\p{Cc}/u.test(rule.name + rule.definition + rule.mismatch))) return null;
  return record && { rules: record.rules, omitted: record.omitted };
}

/**
 * @clause 4.8
 * No text has control characters.
 * @see RuleSummary, RuleSummaries
 */
export const rulesKind: RecordKind<RuleSummaries> = {
  name: 'rules',
  number: kindNumbers.rules,
  layout: recordCodec.layout,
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
