/** Turns the parameters of a request to the API into a question, or rejects them with the reason. */
import { dayMs, eachSeries, rejectRequest as reject, replicaLabel, type RouteHandlers } from '@starling/contract';
import { encodeUtf8, limits } from '@starling/gossip/format';
import { cutRange, readQueryTime } from './query-time.ts';
import { type LabelCondition, readFilter, splitMetricId } from './label-filter.ts';
import {
  encodeQuestion,
  type EventsQuestion,
  type Grouping,
  type ListQuestion,
  questionLimits,
  type SeriesQuestion,
  type ValuesQuestion,
} from './payloads.ts';
import { minuteMs, tiers } from '../store/layout.ts';

export type ValuesQuery = Parameters<RouteHandlers['getSeries']>[0]['query'];
export type ListQuery = Parameters<RouteHandlers['listSeries']>[0]['query'];

const maxAgeMs = 366 * dayMs;
const defaults = { points: 400, limit: 8 } as const;
const usualStepsMs = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1_440].map((minutes) => minutes * minuteMs);
/** With fewer points, steps at round times would cover much more than the requested range. */
const minAlignedPoints = 24;
/** The values of all answers to one question, which keeps these answers near one megabyte. */
const maxNetworkValues = 600_000;
const settleMs = 25_000;
/** The size of all listings, or of all numbers of events, that answer one question. */
const answerBytes = { network: 1_000_000, min: 4_000 } as const;
/** The room that the second round of a question needs for the hashes of its lines. */
const chosenBytes = 5 * questionLimits.lines;

function readCount(name: string, text: string | undefined, fallback: number, max: number): number {
  if (text === undefined) return fallback;
  const count = /^\d{1,9}$/.test(text.trim()) ? Number(text) : 0;
  return count >= 1 && count <= max ? count : reject(`${name}=${text}: expected a whole number from 1 to ${max}.`);
}

function readChoice<Choice extends string>(
  name: string,
  text: string | undefined,
  choices: readonly Choice[],
): Choice | null {
  if (text === undefined) return null;
  return choices.find((choice) => choice === text) ?? reject(`${name}=${text}: expected ${choices.join(' or ')}.`);
}

function readConditions(name: string, text = ''): LabelCondition[] {
  const filter = readFilter(text);
  return filter.ok ? filter.value : reject(`${name}: ${filter.reason}.`);
}

function readGrouping(by: string): Grouping {
  if (by === 'machine' || by === 'none') return { type: 'none' };
  if (by === 'labels' || by === eachSeries) return { type: 'labels' };
  const label = by.replace(/^label:/, '');
  return /^[\w.:/-]{1,80}$/.test(label)
    ? { type: 'label', label }
    : reject(`by=${by}: expected machine, labels, "${eachSeries}", none or one label.`);
}

/** @throws ProblemError if the question does not fit into a message */
function checked<Question extends SeriesQuestion>(question: Question, text: string): Question {
  const filters = question.type === 'events' ? [question.filter, question.share] : [question.filter];
  const texts = [text, ...filters.flat().flatMap(({ label, value }) => [label, value])];
  if (filters.some(({ length }) => length > questionLimits.conditions))
    reject(`A filter has at most ${questionLimits.conditions} labels.`);
  if (texts.some((part) => encodeUtf8(part).length > questionLimits.textBytes))
    reject(`A name, a search or the value of a label has at most ${questionLimits.textBytes} bytes.`);
  if (encodeQuestion(question).length + chosenBytes > limits.maxQuestionBytes) reject('The filter is too long.');
  return question;
}

/** Returns the finest steps that the stores still have for the start, with at most `points` steps. */
export function rangeOf(fromMs: number, toMs: number, points: number, nowMs: number): ValuesQuestion['range'] {
  const ageMs = nowMs - fromMs - 10 * minuteMs;
  const finestMs = tiers[ageMs <= dayMs ? 0 : ageMs <= 31 * dayMs ? 1 : 2].stepMs;
  const rangeWith = (stepMs: number, alignmentMs: number): ValuesQuestion['range'] => {
    const startMs = Math.floor(fromMs / alignmentMs) * alignmentMs;
    return { fromMs: startMs, stepMs, steps: Math.ceil((toMs - startMs) / stepMs) };
  };
  const aligned = usualStepsMs
    .filter((stepMs) => stepMs >= finestMs && points >= minAlignedPoints)
    .map((stepMs) => rangeWith(stepMs, stepMs))
    .find(({ steps }) => steps <= points);
  return aligned ?? rangeWith(finestMs * Math.ceil(rangeWith(finestMs, finestMs).steps / points), finestMs);
}

/** Rounds the end of a period up to the finest row that the stores still have for that time. */
function endOfRowAt(toMs: number, nowMs: number): number {
  const ageMs = nowMs - toMs;
  const { stepMs } = tiers[ageMs <= dayMs ? 0 : ageMs <= 30 * dayMs ? 1 : 2];
  return Math.ceil(toMs / stepMs) * stepMs;
}

/**
 * Returns the question for the machines, and the number of lines in the chart.
 * @throws ProblemError
 */
export function readValuesQuery(
  query: ValuesQuery,
  machines: number,
  nowMs: number,
): { question: ValuesQuestion; limit: number } {
  const { from = '1h', to = '0s', by = 'machine' } = query;
  const { name: metric, filter: ofId } = splitMetricId((query.metric ?? '').trim());
  readChoice('format', query.format, ['json', 'csv']);
  if (metric === '') reject('Name a metric, such as metric=system.cpu.utilization. GET /v1/series lists the metrics.');
  if (/[{}*\s]/.test(metric))
    reject(`metric=${metric}: expected the name of one metric. GET /v1/series lists the metrics.`);
  const fromMs = readQueryTime('from', from, { nowMs, maxAgeMs });
  const toMs = readQueryTime('to', to, { nowMs, maxAgeMs });
  if (fromMs >= toMs) reject(`from=${from} is not before to=${to}.`);
  const grouping = readGrouping(by);
  const limit = readCount('limit', query.limit, defaults.limit, questionLimits.lines);
  const linesPerAnswer = grouping.type === 'none' ? 1 : limit + 1;
  const points = Math.min(
    readCount('points', query.points, defaults.points, questionLimits.steps),
    Math.floor(Math.min(questionLimits.values, maxNetworkValues / machines) / linesPerAnswer),
  );
  // A sum would dip in a step that has just begun, for which only some machines have a value.
  const settledMs = by === 'machine' || machines === 1 ? toMs : Math.max(fromMs + 1, Math.min(toMs, nowMs - settleMs));
  const range = rangeOf(fromMs, settledMs, points, nowMs);
  const question: ValuesQuestion = {
    type: 'values',
    // The condition of a rule may name one replica, whose values are stored with the other replicas of its machine.
    filter: [...readConditions('metric', ofId), ...readConditions('filter', query.filter)].filter(
      ({ label }) => label !== replicaLabel,
    ),
    metric,
    grouping,
    range: cutRange(range, endOfRowAt(toMs, nowMs)),
    statistic: readChoice('statistic', query.statistic, ['mean', 'max']) ?? 'mean',
    combine: readChoice('combine', query.combine, ['sum', 'mean']),
    limit: grouping.type === 'none' ? 1 : limit,
    chosen: [],
  };
  return { question: checked(question, metric), limit };
}

/** What a chart computes from numbers of events. */
export type EventsFunction = { readonly quantile: number } | { readonly share: string };

function readQuantile(text: string): number {
  const quantile = /^0?\.\d{1,9}$/.test(text.trim()) ? Number(text) : 0;
  return quantile > 0 ? quantile : reject(`quantile=${text}: expected a number between 0 and 1, such as 0.99.`);
}

/**
 * Reads a request that has `quantile` or `share`. The question is the same for all quantiles, so they share their answers.
 * @throws ProblemError
 */
export function readEventsQuery(
  query: ValuesQuery,
  machines: number,
  nowMs: number,
): { question: EventsQuestion; limit: number; wanted: EventsFunction } {
  const { question: values, limit } = readValuesQuery(query, machines, nowMs);
  const { quantile, share: written } = query;
  if (quantile !== undefined && written !== undefined) reject('Choose either a quantile or a share.');
  if (values.statistic === 'max' || values.combine !== null)
    reject('A quantile or a share is computed from all events of a step, so it has no maximum, sum or mean.');
  const share = readConditions('share', written);
  if (written !== undefined && share.length === 0) reject('share: expected labels, such as status=5*.');
  const question = checked({ ...values, type: 'events', share, maxBytes: maxAnswerBytesOf(machines) }, values.metric);
  const wanted = written === undefined ? { quantile: readQuantile(quantile ?? '') } : { share: written };
  return { question, limit, wanted };
}

function maxAnswerBytesOf(machines: number): number {
  return Math.min(limits.maxAnswerBytes, Math.max(answerBytes.min, Math.floor(answerBytes.network / machines)));
}

/** @throws ProblemError */
export function readListQuery({ search = '', filter }: ListQuery, machines: number): ListQuestion {
  const maxBytes = maxAnswerBytesOf(machines);
  return checked({ type: 'list', filter: readConditions('filter', filter), search: search.trim(), maxBytes }, search);
}
