/** Compares the whole way from the page of an application to a chart and a rule with plain arithmetic on the true values. */
import type { SeriesResponse } from '@starling/contract';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { repetitions } from '../../support/repetitions.ts';
import {
  eventTypes,
  machineNames,
  metrics,
  type Replica,
  Shop,
  type ShopEvent,
  startMs,
  tickSeconds,
} from './series-model.ts';

type MetricName = keyof typeof metrics;

const chartSeconds = 1_800;
/** The shop runs before the chart begins, and after its end, so that each step is settled. */
const firstSecond = 1_800;
const eventSeconds = { min: firstSecond + 60, max: firstSecond + chartSeconds - 400 };
/** A node learns of a start or an end within one scrape and one measurement, and shows a counter one scrape late. */
const delaySeconds = 45;

const machine = fc.nat(machineNames.length - 1);
const replicas = fc.array(fc.record({ machine, rate: fc.integer({ min: 1, max: 20 }) }), {
  minLength: 1,
  maxLength: 4,
});
const events = fc
  .array(fc.record({ type: fc.constantFrom(...eventTypes), replica: fc.nat(3), machine, tick: fc.nat(17) }), {
    maxLength: 7,
    size: 'max',
  })
  .map((list) =>
    list.map((event, i): ShopEvent => ({ ...event, second: eventSeconds.min + 190 * i + 5 * event.tick })),
  );
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

async function play(given: readonly Pick<Replica, 'machine' | 'rate'>[], script: readonly ShopEvent[], rules = {}) {
  const shop = new Shop(given);
  shop.second = firstSecond - 120;
  await shop.run(firstSecond + chartSeconds + 60, script, rules);
  return shop;
}

/** Returns the true value of a line in a step: the sum or mean of each moment, averaged over the covered seconds. */
function truthOf(shop: Shop, name: MetricName, line: string | null, from: number, seconds: number) {
  const { combine, of } = metrics[name];
  const firstTick = (from - firstSecond + 120) / tickSeconds;
  const moments = shop.truth
    .slice(firstTick, firstTick + seconds / tickSeconds)
    .map((running) => running.filter((replica) => line === null || machineNames[replica.machine] === line).map(of));
  const covered = moments.filter((values) => values.length > 0);
  const totals = covered.map((values) => sum(values) / (combine === 'sum' ? 1 : values.length));
  return covered.length === 0 ? null : { value: sum(totals) / covered.length, seconds: tickSeconds * covered.length };
}

function isMarked({ incomplete = [] }: SeriesResponse, second: number): boolean {
  const atMs = startMs + 1_000 * second;
  return incomplete.some(({ from, to }) => Date.parse(from) <= atMs && atMs < Date.parse(to));
}

function findWrongSteps(shop: Shop, script: readonly ShopEvent[], name: MetricName, answer: SeriesResponse): string[] {
  const { stepSeconds, by } = answer;
  const largest = Math.max(...shop.truth.flat().map(metrics[name].of));
  return answer.lines.flatMap((line) =>
    line.values.flatMap((value, step) => {
      const from = firstSecond + step * stepSeconds;
      const truth = truthOf(shop, name, by === 'machine' ? line.name : null, from, stepSeconds);
      if (value === null || truth === null || isMarked(answer, from)) return [];
      const near = script.filter(({ second }) => second > from - delaySeconds && second < from + stepSeconds);
      // A restart does not change the true rate, so a short step must be right or marked.
      const shifting = near.filter(({ type }) => type !== 'restart' || stepSeconds === chartSeconds);
      const shifts = metrics[name].combine === 'sum' ? shifting.length : 0;
      const tolerance = 0.01 * truth.value + (shifts * largest * delaySeconds) / truth.seconds;
      return Math.abs(value - truth.value) <= tolerance
        ? []
        : `${name} ${line.name} at ${from} s: ${value}, not ${truth.value}`;
    }),
  );
}

/** While all nodes run, only the rates in the steps around the start or the end of a replica may be marked. */
function findNeedlessMarks(script: readonly ShopEvent[], answer: SeriesResponse): number[] {
  const { stepSeconds, metric } = answer;
  const losses = metric.unit.endsWith('/s') ? script : [];
  return Array.from({ length: chartSeconds / stepSeconds }, (_, step) => firstSecond + step * stepSeconds)
    .filter((from) => isMarked(answer, from))
    .filter((from) => !losses.some(({ second }) => second > from - delaySeconds && second < from + stepSeconds));
}

it('each step of a chart is right or is marked, at each zoom and grouping', async () => {
  const silent = fc.constantFrom(null, null, null, ...machineNames);
  const iso = (second: number): string => new Date(startMs + 1_000 * second).toISOString();
  const range = { from: iso(firstSecond), to: iso(firstSecond + chartSeconds) };
  const property = fc.property(replicas, events, silent, async (given, script, silentMachine) => {
    const shop = await play(given, script);
    const hasNoLoss =
      silentMachine === null && script.every(({ type }) => type !== 'stop-node' && type !== 'omit-counters');
    for (const metric of Object.keys(metrics) as MetricName[])
      for (const points of ['30', '6', '1'])
        for (const by of ['service', 'machine']) {
          const asksForSum = metrics[metric].combine === 'sum' && !/_(?:total|sum|count)$/.test(metric);
          const query = { ...range, metric, points, by, ...(asksForSum && { combine: 'sum' }) };
          const answer = await shop.chart(query, silentMachine);
          expect(findWrongSteps(shop, script, metric, answer)).toEqual([]);
          // Neither a mark nor a missing value may stand in for a number that was measured.
          if (hasNoLoss)
            expect([findNeedlessMarks(script, answer), answer.lines.some(({ values }) => values[0])]).toEqual([
              [],
              true,
            ]);
        }
  });
  await fc.assert(property, { numRuns: repetitions(32), endOnFailure: true });
});

it('a rule sees the true value, and the placement of replicas does not decide whether it fires', async () => {
  const property = fc.property(replicas, events, async (given, script) => {
    const rates = given.map(({ rate }) => rate);
    const highest = Math.max(...rates);
    const ofEach = { overSeconds: 60, text: '' };
    const shop = await play(given, script, {
      'no-named-replica': {
        ...ofEach,
        where: { 'starling.replica': ['*'] },
        metric: 'orders_total',
        above: 1.3 * highest,
      },
      latency: { metric: 'query_latency_ms', above: 201, text: '' },
      'no-replica': { ...ofEach, metric: 'orders_total', above: 1.3 * highest },
      'longest-queue': { ...ofEach, metric: 'queue_length', above: 10 * highest - 1 },
    });
    const fired = shop.machines.flatMap(({ fired: conditions }) => conditions.map((condition) => condition.join(' ')));
    expect([...new Set(fired)]).toEqual([`longest-queue ${10 * highest}`]);
  });
  await fc.assert(property, { numRuns: repetitions(32), endOnFailure: true });
});
