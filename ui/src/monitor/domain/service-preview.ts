/**
 * Gets the values for the preview of a rule that evaluates a whole service: its quantile, its share or its summed rate. The
 * preview adds the events up as the rule does: all replicas of a program together, and any other series for each machine.
 * The quantile or the share of five minutes is not the mean of five values, so the preview counts the events of each window.
 */
import {
  boundsOfBucket,
  type Bucket,
  bucketLabel,
  bucketSuffix,
  describeMissingMachines,
  quantileOfBuckets,
  type SeriesLine,
  type SeriesResponse,
} from '@starling/contract';
import { measureQuantile, measureShare } from '@starling/monitor/ui';
import { withLabel } from '../../domain/series-question.ts';
import { type Ask, lineOf, type SingleSeries, sizeFor } from './alert-preview.ts';
import type { AlertQuestion, ServiceMeasure } from './rule-form.ts';

type Line = SingleSeries['lines'][number];

/** The series that the rule adds up. */
interface Group {
  readonly selection: Readonly<Record<string, string>>;
  readonly rate: Line;
}

/** Each service takes one question and each group up to two, and a node may ask 32 questions at once. */
const maxServices = 6;
const maxGroups = 8;

export async function askWholeServices(
  askNode: Ask,
  question: AlertQuestion,
  measure: ServiceMeasure,
): Promise<SingleSeries> {
  const missing = new Set<string>();
  const ask: Ask = async (changes) => {
    const answer = await askNode(changes);
    for (const sentence of describeMissingMachines(answer.machines)) missing.add(sentence);
    return answer;
  };
  const services = await ask({ by: 'service', limit: String(maxServices), points: '1' });
  const found = await Promise.all(services.lines.map((service) => askGroups(ask, question, service)));
  const groups = found.flatMap((one) => one.groups);
  const tried = measure.kind === 'sum' ? groups : groups.slice(0, maxGroups);
  const lines = await Promise.all(
    tried.map((group) => {
      if (measure.kind === 'quantile') return askBuckets(ask, question.metric, group, measure.quantiles, missing);
      return measure.kind === 'share' ? askShare(ask, measure.share, group) : Promise.resolve(group.rate);
    }),
  );
  const omitted = found.reduce((sum, one) => sum + one.omitted, services.rest?.series ?? 0);
  return { lines, omitted: omitted + groups.length - tried.length, labels: [], missing: [...missing] };
}

async function askGroups(
  ask: Ask,
  question: AlertQuestion,
  { name, series }: SeriesLine,
): Promise<{ readonly groups: Group[]; readonly omitted: number }> {
  const filter = withLabel(question.filter ?? '', 'service', name);
  // The line of a program has all replicas of its service.
  const answer = await ask({ by: 'machine', filter, ...sizeFor(series) });
  const groups = answer.lines.map((line) => ({
    selection: { filter, ...(line.node !== undefined && { node: line.node }) },
    rate: lineOf(line, answer),
  }));
  return { groups, omitted: answer.rest?.series ?? 0 };
}

/** Returns the number of events in some steps of a line of rates. */
function countOf(
  rates: SeriesLine['values'],
  { stepSeconds }: SeriesResponse,
  firstStep: number,
  endStep: number,
): number {
  return stepSeconds * rates.slice(firstStep, endStep).reduce<number>((sum, rate) => sum + (rate ?? 0), 0);
}

async function askShare(ask: Ask, share: string, { selection }: Group): Promise<Line> {
  const whole = { ...selection, by: 'none', ...sizeFor(1) };
  const [ofShares, ofRates] = await Promise.all([ask({ ...whole, share }), ask(whole)]);
  const fromMs = Date.parse(ofShares.from);
  const stepMs = 1_000 * ofShares.stepSeconds;
  const values = ofShares.lines[0]?.values ?? [];
  // A minute may have ended between the two requests, and the steps of a share may be longer.
  const rateStepAt = (step: number): number =>
    Math.max(0, Math.round((fromMs + step * stepMs - Date.parse(ofRates.from)) / (1_000 * ofRates.stepSeconds)));
  const rates = values.map(
    (_, step) =>
      countOf(ofRates.lines[0]?.values ?? [], ofRates, rateStepAt(step), rateStepAt(step + 1)) / ofShares.stepSeconds,
  );
  const matching = rates.map((rate, step) => rate * (values[step] ?? 0));
  return {
    fromMs,
    stepMs,
    values,
    measure: (firstStep, endStep, { direction, threshold }) =>
      measureShare(countOf(matching, ofShares, firstStep, endStep), countOf(rates, ofShares, firstStep, endStep), {
        [direction]: threshold,
      }),
  };
}

async function askBuckets(
  ask: Ask,
  histogram: string,
  { selection }: Group,
  quantiles: readonly number[],
  missing: Set<string>,
): Promise<Line> {
  const answer = await ask({ ...selection, metric: histogram + bucketSuffix, by: bucketLabel, ...sizeFor(Infinity) });
  if (answer.rest !== null) missing.add('The preview lacks the buckets with the fewest events.');
  const bucketsOf = (firstStep: number, endStep: number): Bucket[] =>
    answer.lines.flatMap(({ name, values }) => {
      const bounds = boundsOfBucket(name);
      return bounds === undefined ? [] : { ...bounds, count: countOf(values, answer, firstStep, endStep) };
    });
  const highest = Math.max(...quantiles);
  return {
    fromMs: Date.parse(answer.from),
    stepMs: 1_000 * answer.stepSeconds,
    values: (answer.lines[0]?.values ?? []).map(
      (_, step) => quantileOfBuckets(highest, bucketsOf(step, step + 1)) ?? null,
    ),
    measure: (firstStep, endStep, { direction, threshold, quantile = highest }) =>
      measureQuantile(quantile, bucketsOf(firstStep, endStep), { [direction]: threshold }),
  };
}
