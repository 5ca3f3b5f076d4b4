/**
 * @clause 12.7 series.json
 * The file has `codes`, an array of `{ value, code, decoded }`, and `payloads`, an array of `{ name, bytes, value }`
 * (7.12). The questions and the answer in `messages.json` have valid signatures for the cluster `vectors`.
 */
import type { Coverage } from '../../../services/telemetry/src/past/query/coverage.ts';
import { hashOfName } from '../../../services/telemetry/src/past/query/lines.ts';
import {
  encodeListAnswer,
  encodeQuestion,
  encodeRefusal,
  encodeValuesAnswer,
  type ListQuestion,
  type ValuesQuestion,
} from '../../../services/telemetry/src/past/query/payloads.ts';
import { decodeValue, encodeValue } from '../../../services/telemetry/src/past/store/value-code.ts';
import { plain, type Plain } from './keys.ts';

export const valuesQuestion: ValuesQuestion = {
  type: 'values',
  filter: [{ label: 'service', value: 'shop/', isPrefix: true }],
  metric: 'starling.service.memory.usage',
  grouping: { type: 'label', label: 'service' },
  range: { fromMs: 1_800_000_000_000, stepMs: 300_000, steps: 3 },
  statistic: 'mean',
  combine: null,
  limit: 2,
  chosen: [hashOfName('shop/db')],
};
const listQuestion: ListQuestion = { type: 'list', filter: [], search: 'queue', maxBytes: 4_000 };
const line = { name: 'shop/db', series: 1, values: [218, null, 1.5e9] };
const rest = { name: '', series: 3, values: [0, -0.25, 0.001] };
const listAnswer = {
  metrics: [{ name: 'queue', unit: '1', series: 2, labels: [{ name: 'job', values: ['a', 'b'], hasMore: false }] }],
  hasMore: true,
};

export function seriesVectors(): Plain {
  const toLine = (given: typeof line) => ({
    ...given,
    values: Float64Array.from(given.values, (value) => value ?? NaN),
  });
  const valuesAnswer = encodeValuesAnswer({ unit: 'By', lines: [toLine(line)], rest: toLine(rest) });
  const partial: [number, Coverage][] = [[2, [[45_000, 60_000]]]];
  const partly = { ...toLine(rest), partial: new Map(partial), weights: Float64Array.of(3, 3, 1) };
  return plain({
    codes: [0, 1, -1, 218, 0.25, 9_999.5, 123_456, 1e-27, 1e-28, 1e31].map((value) => {
      return { value, code: encodeValue(value), decoded: decodeValue(encodeValue(value)) };
    }),
    payloads: [
      { name: 'question for values', bytes: encodeQuestion(valuesQuestion), value: valuesQuestion },
      { name: 'answer with values', bytes: valuesAnswer, value: { unit: 'By', lines: [line], rest } },
      {
        name: 'answer with a presence',
        bytes: encodeValuesAnswer({ unit: 's', lines: [partly], rest: null }),
        value: { unit: 's', lines: [{ ...rest, partial, weights: [3, 3, 1] }], rest: null },
      },
      { name: 'question for the list', bytes: encodeQuestion(listQuestion), value: listQuestion },
      { name: 'answer with the list', bytes: encodeListAnswer(listAnswer), value: listAnswer },
      { name: 'refusal', bytes: encodeRefusal('busy'), value: 'busy' },
    ],
  });
}
