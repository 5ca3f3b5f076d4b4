/** Makes the chart of a quantile or of a share: asks the machines for their events, adds them up, and only then divides. */
import {
  boundsOfBucket,
  percentileName,
  quantileOfBuckets,
  rejectRequest,
  type SeriesMetricInfo,
  type SeriesResponse,
} from '@starling/contract';
import { isProgram, type NodeId, unitOfHistogram } from '@starling/gossip';
import {
  type ChartRequest,
  collect,
  type Collected,
  groupedByMember,
  type HandlerOptions,
  lacksOf,
  lineKeyOf,
  machinesOf,
  markIncomplete,
  memberOfLine,
  periodOf,
  timeoutsMs,
  toJson,
} from './answers.ts';
import type { AskOptions } from './asker.ts';
import { addUpEvents, restOfEvents } from './event-lines.ts';
import { decodeEventsAnswer, type EventLine, type EventsAnswer, shareParts, stepsAfter } from './event-payloads.ts';
import { incompleteSpansOf, maxSpans } from './incomplete.ts';
import { hashOfName } from './lines.ts';
import { titleOfMetric } from './metric-traits.ts';
import { type EventsQuestion, histogramUnit } from './payloads.ts';
import { cutRange, endOfRange, type TimeRange } from './query-time.ts';
import { networkTimeMs } from './replicated-series.ts';
import { type EventsFunction, readEventsQuery } from './request.ts';
import { keeperRestartMs } from '../series.ts';

/** After a node has left, another node takes over the buckets of its programs, and then waits for their next snapshots. */
const takeoverMs = 2 * keeperRestartMs;

export async function eventsChartOf(options: HandlerOptions, given: ChartRequest): Promise<SeriesResponse> {
  const { clock, network } = options;
  const goneSinceMs = (id: NodeId): number => given.audience.goneSinceMs(id) + takeoverMs;
  const request =
    given.query.quantile === undefined ? given : { ...given, audience: { ...given.audience, goneSinceMs } };
  const { audience, query, countOfHistogram } = request;
  const { by = 'machine' } = query;
  const programs = network.statuses().filter(isProgram);
  const asked = groupedByMember(query, programs);
  const { question, limit, wanted } = readEventsQuery(asked, audience.asked.length, networkTimeMs(clock));
  const collected = await collectEvents(options, request, question, limit);
  const { answers } = collected;
  const { ranking, rests, doublings } = addUp(answers, request);
  if (ranking.length === 0) {
    const units = new Set([...answers.values()].map(({ unit }) => unit));
    if ('share' in wanted && units.has(histogramUnit) && countOfHistogram !== undefined) return countOfHistogram();
    rejectOtherType(question.metric, wanted, units);
  }
  const range = withDoubledSteps(question.range, doublings);
  const drawn = ({ name, series, parts }: EventLine): { name: string; series: number; values: Float64Array } => ({
    name,
    series,
    values: 'share' in wanted ? sharesOf(parts, range.steps) : quantilesOf(wanted.quantile, parts, range.steps),
  });
  const lines = ranking.slice(0, limit).map(drawn);
  const others = restOfEvents([...ranking.slice(limit), ...rests]);
  const rest = others && drawn(others);
  const lacks = lacksOf(audience, collected, query.node ? [] : (options.removedMachines?.() ?? []), question.range);
  const values = [...lines, ...(rest === null ? [] : [rest])].map((line) => line.values);
  return {
    asOf: network.asOf(),
    metric: describeResult(question.metric, wanted),
    by,
    statistic: 'mean',
    ...wanted,
    ...periodOf(range),
    lines: lines.map((line) => ({
      ...(by === 'machine' ? memberOfLine(line.name, audience, programs) : { name: line.name }),
      series: line.series,
      values: toJson(line.values),
    })),
    rest: rest && { series: rest.series, values: toJson(rest.values) },
    machines: machinesOf(audience, collected, new Set()),
    incomplete: [
      ...incompleteSpansOf(
        lacks.filter(({ reason }) => reason !== 'limit'),
        values,
        range,
      ),
      // A refused histogram leaves no values, so its steps are marked although they are empty.
      ...incompleteSpansOf(
        lacks.filter(({ reason }) => reason === 'limit'),
        [new Float64Array(range.steps)],
        range,
      ),
    ].slice(0, maxSpans),
  };
}

/** Asks all machines, and then again those machines whose rest may hide a part of the busiest lines. */
async function collectEvents(
  { clock, asker }: HandlerOptions,
  request: ChartRequest,
  question: EventsQuestion,
  limit: number,
): Promise<Collected<EventsAnswer>> {
  const { audience, firstRound } = request;
  const ask = async (
    nodes: Parameters<typeof collect>[0],
    chosen: readonly number[],
    round: AskOptions,
  ): Promise<Collected<EventsAnswer>> =>
    collect(nodes, await asker.ask(nodes.asked, { ...question, chosen }, round), (payload) => {
      const answer = decodeEventsAnswer(payload, question);
      return answer === 'old-release' ? 'outdated' : answer;
    });
  const endsAtMs = clock.now().monotonicMs + firstRound.timeoutMs + timeoutsMs.afterFirst;
  const unable = audience.unable.filter(({ id }) => audience.goneSinceMs(id) > question.range.fromMs);
  const collected = await ask({ asked: audience.asked, unable }, [], firstRound);
  const { answers, missing } = collected;
  const keys = new Set(
    addUp(answers, request)
      .ranking.slice(0, limit)
      .map(({ name }) => name),
  );
  const names = new Set(
    [...answers].flatMap(([id, { lines }]) =>
      lines.flatMap(({ name }) => (keys.has(keyOf(request, id, name)) ? name : [])),
    ),
  );
  const mayHideLine = ({ lines, rest }: EventsAnswer): boolean =>
    rest !== null && !names.isSubsetOf(new Set(lines.map(({ name }) => name)));
  const hiding = [...answers].flatMap(([id, answer]) => (mayHideLine(answer) ? id : []));
  // Pending answers may change the busiest lines, so only the repeated request makes the second round.
  if (hiding.length === 0 || missing.some(({ reason }) => reason === 'pending')) return collected;
  const deadlineMs = Math.max(0, endsAtMs - clock.now().monotonicMs);
  const round = { reader: firstRound.reader, timeoutMs: timeoutsMs.second, deadlineMs };
  const second = await ask({ asked: hiding, unable: [] }, [...names].map(hashOfName), round);
  for (const [id, answer] of second.answers) answers.set(id, answer);
  for (const { id } of second.missing) markIncomplete(collected, id, 'partial');
  return collected;
}

function keyOf({ query: { by = 'machine' }, audience }: ChartRequest, id: NodeId, name: string): string {
  return lineKeyOf(by, id, name, audience);
}

/** Adds the lines of all machines up, in the longest steps that any machine has chosen. */
function addUp(
  answers: ReadonlyMap<NodeId, EventsAnswer>,
  request: ChartRequest,
): { ranking: EventLine[]; rests: EventLine[]; doublings: number } {
  const doublings = Math.max(0, ...answers.values().map((answer) => answer.doublings));
  const lines = [...answers].flatMap(([id, answer]) => {
    const keyed = answer.lines.map((line) => ({ ...line, name: keyOf(request, id, line.name) }));
    return addUpEvents(keyed, doublings - answer.doublings);
  });
  const rests = [...answers.values()].flatMap(
    (answer) => (answer.rest && restOfEvents([answer.rest], doublings - answer.doublings)) ?? [],
  );
  return { ranking: addUpEvents(lines), rests, doublings };
}

function withDoubledSteps(range: TimeRange, doublings: number): TimeRange {
  const { fromMs, stepMs, steps } = range;
  return cutRange({ fromMs, stepMs: stepMs * 2 ** doublings, steps: stepsAfter(doublings, steps) }, endOfRange(range));
}

function quantilesOf(quantile: number, parts: EventLine['parts'], steps: number): Float64Array {
  const buckets = [...parts].flatMap(([name, counts]) => {
    const bounds = boundsOfBucket(name);
    return bounds === undefined ? [] : { ...bounds, counts };
  });
  return new Float64Array(steps).map((_, step) => {
    const ofStep = buckets.map(({ lower, upper, counts }) => ({ lower, upper, count: counts[step] as number }));
    return quantileOfBuckets(quantile, ofStep) ?? Number.NaN;
  });
}

/** A step without events gets NaN. */
function sharesOf(parts: EventLine['parts'], steps: number): Float64Array {
  return new Float64Array(steps).map((_, step) => {
    const matching = parts.get(shareParts.matching)?.[step] ?? 0;
    return matching / (matching + (parts.get(shareParts.other)?.[step] ?? 0));
  });
}

/** @throws ProblemError if the machines know the metric, but not as the type that the request needs */
function rejectOtherType(metric: string, wanted: EventsFunction, units: ReadonlySet<string>): void {
  const known = [...units].filter((unit) => unit !== '');
  if (known.length === 0 || known.includes(histogramUnit)) return;
  if ('quantile' in wanted) rejectRequest(`${metric} is no histogram, so it has no quantile.`);
  if (!known.some((unit) => unit.endsWith('/s'))) rejectRequest(`${metric} is no counter, so it has no share.`);
}

/** The lines of such a chart do not add up. The suffix `:ratio` makes every reader print a share in percent. */
function describeResult(name: string, wanted: EventsFunction): SeriesMetricInfo {
  const title = titleOfMetric(name);
  return 'share' in wanted
    ? { name: `${name}:ratio`, title: `Share of ${wanted.share} in ${title}`, unit: '1', combine: 'mean' }
    : { name, title: `${percentileName(wanted.quantile)} of ${title}`, unit: unitOfHistogram(name), combine: 'mean' };
}
