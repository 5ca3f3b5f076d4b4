import type { SeriesLine, SeriesResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { askSingleSeries, firingSpans, isPartial } from './alert-preview.ts';
import { describeThresholds, proposeThreshold, ruleFieldsOf, scaleOf, thresholdOf, whereOf } from './rule-form.ts';

const minute = 60_000;
const metric = { name: 'starling.service.memory.usage', title: 'Memory', unit: 'By', combine: 'sum' } as const;
const answerOf = (lines: SeriesLine[], rest: SeriesResponse['rest'] = null): SeriesResponse =>
  ({
    from: new Date(0).toISOString(),
    stepSeconds: 60,
    metric,
    incomplete: [],
    lines,
    rest,
    machines: { answered: 2, unanswered: [], notAsked: 0 },
  }) as unknown as SeriesResponse;
const minutesOf = (...args: Parameters<typeof firingSpans>): number[][] =>
  firingSpans(...args).map(({ fromMs, toMs }) => [fromMs / minute, toMs / minute]);

it('a rule fires by the mean of a full window, and never where values are missing', () => {
  const lines = [{ fromMs: 0, stepMs: minute, values: [9, 1, 1, 9, 9, 9, null, 9, 9, 0] }];
  expect(minutesOf(lines, { direction: 'above', threshold: 5, overMinutes: 2 })).toEqual([
    [4, 6],
    [8, 9],
  ]);
  expect(minutesOf(lines, { direction: 'below', threshold: 1, overMinutes: 1 })).toEqual([[9, 10]]);
});

it('the preview compares each series of each machine, and not their sum', async () => {
  const answers: Record<string, SeriesResponse> = {
    machine: answerOf(
      [
        { name: 'a', node: 'a', series: 2, values: [8, 8, 12] },
        { name: 'b', node: 'b', series: 1, values: [4, 4, 4] },
      ],
      { series: 3, values: [1, 1, 1] },
    ),
    a: answerOf([
      { name: 'service=db, zone=x', series: 1, values: [4, 4, 8] },
      { name: 'service=web', series: 1, values: [4, 4, 4] },
    ]),
    b: answerOf([{ name: 'service=db', series: 1, values: [4, 4, 4] }]),
  };
  const single = await askSingleSeries(({ node = 'machine' }) => Promise.resolve(answers[node]!), 6);
  expect(single).toMatchObject({ omitted: 3, labels: ['service'] });
  expect(minutesOf(single.lines, { direction: 'above', threshold: 5, overMinutes: 1 })).toEqual([[2, 3]]);
  const whole = { ...single, omitted: 0 };
  expect([isPartial(single, 1), isPartial(whole, 1), isPartial(whole, 0)]).toEqual([true, false, true]);
});

it('the preview leaves out a rate that lacks the events around a restart', async () => {
  const [from, to] = [1, 2].map((minutes) => new Date(minutes * minute).toISOString());
  const answer = {
    ...answerOf([{ name: 'a', node: 'a', series: 1, values: [4, 0.5, 4, 0.5] }]),
    metric: { ...metric, unit: '1/s' },
    incomplete: [{ name: 'a', reason: 'not-measured', from, to }],
  } as SeriesResponse;
  const { lines } = await askSingleSeries(() => Promise.resolve(answer), 1);
  expect(minutesOf(lines, { direction: 'below', threshold: 1, overMinutes: 1 })).toEqual([[3, 4]]);
  // A rate that is too low still proves that an upper threshold was crossed.
  expect(minutesOf(lines, { direction: 'above', threshold: -1, overMinutes: 1 })).toEqual([[0, 4]]);
});

it('the question of a chart becomes a rule, with the threshold in the unit of the metric', () => {
  const { direction, typed, scale } = proposeThreshold(metric, 400 * 2 ** 20);
  expect([typed, scale.label]).toEqual([500, 'MiB']);
  const where = whereOf({ metric: metric.name, filter: 'service=shop/*,service="a,b"' });
  const choice = { direction, threshold: thresholdOf(typed, scale), overMinutes: 5, isCritical: false };
  expect(ruleFieldsOf(metric, { where, machines: ['db-1'], labels: ['service'] }, choice)).toEqual({
    metric: metric.name,
    where: { service: ['shop/*', 'a,b'], 'starling.replica': ['*'] },
    on: { name: ['db-1'] },
    above: 500 * 2 ** 20,
    over: '5m',
    optional: true,
    text: 'Memory: {starling.replica} is at {value}',
  });
  expect(thresholdOf(7, scaleOf('system.cpu.utilization', '1', 0.5))).toBe(0.07);
});

it('the rule for the metric of an application gives all replicas one alert', () => {
  const queue = { name: 'queue_length', title: 'queue_length', unit: '1', combine: 'mean' } as const;
  const selection = { where: {}, machines: [], labels: ['service', 'starling.replica_number'] };
  const choice = { direction: 'above', threshold: 100, overMinutes: 0, isCritical: false } as const;
  expect(ruleFieldsOf(queue, selection, choice)).toEqual({
    metric: 'queue_length',
    above: 100,
    text: 'queue_length: {service} is at {value}',
  });
});

it('a default rule is described in percent', () => {
  const rule = {
    name: 'a',
    isBuiltIn: true,
    state: 'default',
    scope: '',
    metric: 'system.memory.utilization',
  } as const;
  expect(describeThresholds({ ...rule, above: 0.9, critical: 0.975, overSeconds: 60 }, '1')).toBe(
    'above 90 %, critical above 97.5 %, over 1 min',
  );
});
