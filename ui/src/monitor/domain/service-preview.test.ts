import type { SeriesResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { firingSpans } from './alert-preview.ts';
import type { ServiceMeasure } from './rule-form.ts';
import { askWholeServices } from './service-preview.ts';

/** The requests of each minute, and how many of them were slow and failed. */
type Minutes = readonly (readonly [all: number, bad: number])[];

/** Returns the minutes at whose end a rule over two minutes fires on any of the machines. */
async function firingMinutes(measure: ServiceMeasure, threshold: number, machines: Record<string, Minutes>) {
  const ask = async ({ by, node = '', share }: Readonly<Record<string, string>>) => {
    const line = (name: string, minutes: Minutes, valueOf: (all: number, bad: number) => number | null) => ({
      name,
      series: 2,
      values: minutes.map(([all, bad]) => valueOf(all, bad)),
    });
    const own = machines[node] ?? [];
    const linesByGrouping: Record<string, unknown[]> = {
      service: [line('shop', [], () => 0)],
      machine: Object.entries(machines).map(([id, minutes]) => ({ ...line(id, minutes, (all) => all / 60), node: id })),
      none: [line('', own, (all, bad) => (share === undefined ? all / 60 : all === 0 ? null : bad / all))],
      'starling.bucket': [line('0:0.1', own, (all, bad) => (all - bad) / 60), line('1:2', own, (_, bad) => bad / 60)],
    };
    return {
      metric: { unit: '1/s' },
      from: new Date(0).toISOString(),
      stepSeconds: 60,
      lines: linesByGrouping[by ?? ''],
      rest: null,
      incomplete: [],
      machines: { unanswered: [], notAsked: 0 },
    } as unknown as SeriesResponse;
  };
  const { lines } = await askWholeServices(ask, { metric: 'http_request_duration_seconds' }, measure);
  const spans = firingSpans(lines, { direction: 'above', threshold, overMinutes: 2 });
  return spans.map(({ fromMs, toMs }) => [fromMs / 60_000, toMs / 60_000]);
}

const cases: [string, ServiceMeasure, number][] = [
  ['share', { kind: 'share', share: 'status=5*' }, 0.1],
  ['quantile', { kind: 'quantile', quantiles: [0.9] }, 0.5],
];

// prettier-ignore
it.each(cases)('the preview of a %s weighs the minutes by their events, as the rule does', async (_, measure, threshold) => {
  expect(await firingMinutes(measure, threshold, { a: [[1_000, 0], [20, 20], [1_000, 0]] })).toEqual([]);
  expect(await firingMinutes(measure, threshold, { a: [[0, 0], [4, 4], [4, 4]] })).toEqual([]);
  expect(await firingMinutes(measure, threshold, { a: [[20, 20], [0, 0], [0, 0], [9, 0]] })).toEqual([[0, 3]]);
  expect(await firingMinutes(measure, threshold, { a: [[1_000, 0]], b: [[20, 20]] })).toEqual([[0, 1]]);
});
