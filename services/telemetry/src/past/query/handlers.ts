/** Serves the routes of the series: asks the machines, adds their answers up, and names the machines that are missing. */
import {
  decodeLineLabels,
  eachSeries,
  type NodeStatus,
  type RouteHandlers,
  type SeriesLine,
  type SeriesMachines,
  type SeriesResponse,
} from '@starling/contract';
import { isProgram, limits, type NodeId, protocolCapabilities } from '@starling/gossip';
import { forEachInSlices } from '@starling/runtime';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import type { Asker, AskOptions, Replies } from './asker.ts';
import { type Audience, audienceOf } from './audience.ts';
import { incompleteSpansOf, type Lack, lackOfSteps } from './incomplete.ts';
import { commonestUnit, hashOfName, largestFirst, LineTotals, restOf } from './lines.ts';
import { mergeListings } from './listing.ts';
import { describeMetric } from './metric-traits.ts';
import {
  decodeListAnswer,
  decodeValuesAnswer,
  type Line,
  type Refusal,
  type ValuesAnswer,
  type ValuesQuestion,
} from './payloads.ts';
import { mayBeOfProgram, withProgramFilter } from './programs.ts';
import { endOfRange } from './query-time.ts';
import type { RemovedMachine } from './removed-machines.ts';
import { type HistorySources, networkTimeMs, replicatedAnswerOf } from './replicated-series.ts';
import { readListQuery, readValuesQuery, type ValuesQuery } from './request.ts';
import { programLabel } from '../series.ts';
import { decodeValue, encodeValue } from '../store/value-code.ts';

export interface HandlerOptions extends HistorySources, Needs<'nodesWithout'> {
  readonly self: NodeId;
  readonly network: Pick<FeatureContext['network'], 'asOf' | 'statuses' | 'metrics'>;
  readonly asker: Pick<Asker, 'ask'>;
  readonly removedMachines?: () => readonly RemovedMachine[];
}

/** Both rounds, with their waits for a turn, stay well below the seven seconds for which a gateway waits. */
const timeoutsMs = { first: 2_800, second: 1_400, both: 4_600 } as const;
/** The waits for an early answer. The page "Metrics" asks for the list and then for a chart, and draws within a second. */
const earlyDeadlinesMs = { list: 200, chart: 400 } as const;

/** Tells the line of a program from the line of a machine, whose key is an id. */
const programKeyPrefix = 'program ';

interface Collected<Answer> {
  readonly answers: Map<NodeId, Answer>;
  readonly missing: { readonly id: NodeId; readonly reason: string }[];
}

export function seriesHandlers(options: HandlerOptions): Pick<RouteHandlers, 'listSeries' | 'getSeries'> {
  const { network, self, nodesWithout, asker } = options;
  const audienceFor = (names: string | undefined): Audience =>
    audienceOf(network.statuses(), names, self, nodesWithout(protocolCapabilities.asks));
  return {
    listSeries: async ({ query: given, reader, wantsEarlyAnswer }) => {
      const deadlineMs = wantsEarlyAnswer === true ? earlyDeadlinesMs.list : undefined;
      const query = withProgramFilter(given, network.statuses());
      const audience = audienceFor(query.node);
      const question = readListQuery(query, audience.asked.length);
      const collected = collect(
        audience,
        await asker.ask(audience.asked, question, { reader, timeoutMs: timeoutsMs.first, deadlineMs }),
        decodeListAnswer,
      );
      const machines = machinesOf(audience, collected, new Set());
      return { asOf: network.asOf(), ...mergeListings([...collected.answers.values()]), machines };
    },
    getSeries: async ({ query: given, reader, wantsEarlyAnswer }) => {
      const deadlineMs = wantsEarlyAnswer === true ? earlyDeadlinesMs.chart : undefined;
      const query = withProgramFilter(given, network.statuses());
      return chartOf(options, audienceFor(query.node), query, { reader, deadlineMs });
    },
  };
}

function collect<Answer extends object>(
  { asked, unable }: Pick<Audience, 'asked' | 'unable'>,
  payloads: Replies,
  decode: (payload: Uint8Array) => Answer | Refusal | null,
): Collected<Answer> {
  const collected: Collected<Answer> = { answers: new Map(), missing: [...unable] };
  for (const id of asked) {
    const payload = payloads.get(id);
    const answer = (payload instanceof Uint8Array ? decode(payload) : payload) ?? 'silent';
    if (typeof answer === 'string') collected.missing.push({ id, reason: answer });
    else collected.answers.set(id, answer);
  }
  return collected;
}

function markIncomplete({ answers, missing }: Collected<unknown>, id: NodeId, reason: string): void {
  answers.delete(id);
  missing.push({ id, reason });
}

function machinesOf(
  { nameOf, notAsked }: Audience,
  { answers, missing }: Collected<unknown>,
  filledIn: ReadonlySet<NodeId>,
): SeriesMachines {
  const unanswered = missing
    .slice(0, limits.maxAskedNodes)
    .map(({ id, reason }) => ({ node: id, name: nameOf(id), reason, isFilledIn: filledIn.has(id) }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  return { answered: answers.size, unanswered, notAsked: notAsked + missing.length - unanswered.length };
}

async function chartOf(
  options: HandlerOptions,
  audience: Audience,
  query: ValuesQuery,
  { reader, deadlineMs }: Pick<AskOptions, 'reader' | 'deadlineMs'>,
): Promise<SeriesResponse> {
  const { clock, network, asker } = options;
  const { by = 'machine' } = query;
  const nowMs = networkTimeMs(clock);
  const programs = network.statuses().filter(isProgram);
  // Each machine then answers with a nameless line for itself, and with a line for each program.
  const separatesPrograms = by === 'machine' && programs.length > 0 && mayBeOfProgram(query);
  const asked = separatesPrograms ? { ...query, by: `label:${programLabel}` } : query;
  const { question, limit } = readValuesQuery(asked, audience.asked.length, nowMs);
  const unable = audience.unable.filter(({ id }) => audience.goneSinceMs(id) > question.range.fromMs);
  const endsAtMs = clock.now().monotonicMs + timeoutsMs.both;
  const payloads = await asker.ask(audience.asked, question, { reader, timeoutMs: timeoutsMs.first, deadlineMs });
  const collected = collect({ asked: audience.asked, unable }, payloads, (payload) =>
    decodeValuesAnswer(payload, question),
  );
  const answers = new Map(collected.answers);
  const filledIn = new Set<NodeId>();
  await forEachInSlices(collected.missing.slice(0, limits.maxAskedNodes), async ({ id }) => {
    const answer = await replicatedAnswerOf(options, id, question);
    if (answer === null) return;
    answers.set(id, answer);
    filledIn.add(id);
  });
  const unitOf = (all: ReadonlyMap<NodeId, ValuesAnswer>): string | undefined =>
    commonestUnit([...all.values()].flatMap((answer) => (answer.lines.length > 0 ? answer.unit : [])));
  const unit = unitOf(collected.answers) ?? unitOf(answers) ?? '';
  // A total and a rate cannot be added, as during the rollout of an application that turns a gauge into a counter.
  for (const [id, answer] of collected.answers) {
    if (answer.lines.length === 0 || answer.unit === unit) continue;
    answers.delete(id);
    markIncomplete(collected, id, 'other-unit');
  }
  const addUp = (): Line[] => {
    const totals = new LineTotals(question, unit, nowMs);
    for (const [id, { lines }] of answers)
      for (const line of lines) totals.add({ ...line, name: lineKeyOf(by, id, line.name, audience) });
    return largestFirst(totals.lines, question, unit);
  };
  const firstRanking = addUp();
  const chosen = firstRanking.slice(0, limit).map(({ name }) => name);
  const leftMs = Math.max(0, endsAtMs - clock.now().monotonicMs);
  const secondRound = { reader, timeoutMs: timeoutsMs.second, deadlineMs: leftMs };
  const second = await askForHiddenLines(
    asker,
    answers,
    question,
    needsSecondRound(by, collected) ? chosen : [],
    secondRound,
  );
  for (const [id, answer] of second.answers) answers.set(id, answer);
  // The first answer of a machine that does not answer again has the right total, but may count a line in the rest.
  for (const { id } of second.missing) markIncomplete(collected, id, 'partial');
  const ranking = second.answers.size > 0 ? addUp() : firstRanking;
  const others = [
    ...ranking.filter(({ name }) => !chosen.includes(name)),
    ...[...answers.values()].flatMap(({ rest }) => rest ?? []),
  ];
  const rest = restOf(others, question, unit, nowMs);
  const lines = ranking.filter(({ name }) => chosen.includes(name));
  const removed = query.node ? [] : (options.removedMachines?.() ?? []);
  const lacks = lacksOf(audience, { answers, missing: collected.missing }, removed, question.range);
  const drawn = [...lines, ...(rest === null ? [] : [rest])].map(({ values }) => values);
  return {
    asOf: network.asOf(),
    metric: describeMetric(question.metric, unit, question.combine),
    by,
    statistic: question.statistic,
    from: new Date(question.range.fromMs).toISOString(),
    to: new Date(endOfRange(question.range)).toISOString(),
    stepSeconds: question.range.stepMs / 1_000,
    lines: lines.map(({ name, series, values }): SeriesLine => ({
      ...(by === 'machine' ? memberOfLine(name, audience, programs) : { name }),
      series,
      values: toJson(values),
    })),
    rest: rest && { series: rest.series, values: toJson(rest.values) },
    machines: machinesOf(audience, collected, filledIn),
    incomplete: incompleteSpansOf(lacks, drawn, question.range),
  };
}

function needsSecondRound(by: string, { missing }: Collected<unknown>): boolean {
  // A line of one series has all its values from one machine, so no part of it can hide elsewhere.
  if (by === eachSeries || by === 'machine') return false;
  // Pending answers may change the chosen lines, so only the repeated request makes the second round.
  return missing.every(({ reason }) => reason !== 'pending');
}

/** Lines with the same key add up. */
function lineKeyOf(by: string, id: NodeId, name: string, { nameOf }: Audience): string {
  if (by === 'machine') return name === '' ? id : programKeyPrefix + name;
  if (by !== eachSeries || decodeLineLabels(name).includes(programLabel)) return name;
  return name === '' ? nameOf(id) : `${nameOf(id)}: ${name}`;
}

/** A program that is no longer listed has only a name. */
function memberOfLine(
  key: string,
  { nameOf }: Audience,
  programs: readonly NodeStatus[],
): Pick<SeriesLine, 'name' | 'node'> {
  if (!key.startsWith(programKeyPrefix)) return { name: nameOf(key), node: key };
  const name = key.slice(programKeyPrefix.length);
  const node = programs.find((program) => program.name === name)?.id;
  return { name, ...(node !== undefined && { node }) };
}

/** A machine that is filled in also counts as lacking, because the replicated history has only a few of its series. */
function lacksOf(
  audience: Audience,
  { answers, missing }: Collected<ValuesAnswer>,
  removed: readonly RemovedMachine[],
  range: ValuesQuestion['range'],
): Lack[] {
  const { nameOf, hasLeft, goneSinceMs, notAsked, replaced } = audience;
  const always = { fromMs: range.fromMs, toMs: Number.POSITIVE_INFINITY };
  return [
    ...missing.map(({ id, reason }) => ({
      ...always,
      name: nameOf(id),
      reason,
      ...(hasLeft(id) && { toMs: goneSinceMs(id) }),
    })),
    ...(notAsked === 0 ? [] : [{ ...always, name: '', reason: 'not-asked' }]),
    ...[...replaced, ...removed].map(({ name, untilMs }) => ({ ...always, name, reason: 'removed', toMs: untilMs })),
    ...[...answers].flatMap(([id, { lacking = [] }]) => lacking.map((steps) => lackOfSteps(nameOf(id), steps, range))),
  ];
}

/**
 * A workload that is large in the network may be small on one machine, and so hide in that machine's rest. This function
 * asks such machines again for exactly the chosen lines.
 */
async function askForHiddenLines(
  asker: HandlerOptions['asker'],
  answers: ReadonlyMap<NodeId, ValuesAnswer>,
  question: ValuesQuestion,
  chosen: readonly string[],
  options: AskOptions,
): Promise<Collected<ValuesAnswer>> {
  const mayHideLine = ({ lines, rest }: ValuesAnswer): boolean =>
    rest !== null && chosen.some((name) => !lines.some((line) => line.name === name));
  const asked = [...answers].flatMap(([id, answer]) => (mayHideLine(answer) ? id : []));
  if (asked.length === 0 || question.grouping.type === 'none') return { answers: new Map(), missing: [] };
  const payloads = await asker.ask(asked, { ...question, chosen: chosen.map(hashOfName) }, options);
  return collect({ asked, unable: [] }, payloads, (payload) => decodeValuesAnswer(payload, question));
}

function toJson(values: Float64Array): (number | null)[] {
  return Array.from(values, (value) => (Number.isNaN(value) ? null : decodeValue(encodeValue(value))));
}
