/** Makes the chart of a metric: asks the machines, adds their lines up, and fills missing machines in. */
import { eachSeries, type SeriesLine, type SeriesResponse } from '@starling/contract';
import { isProgram, limits, type NodeId } from '@starling/gossip';
import { forEachInSlices } from '@starling/runtime';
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
import { incompleteSpansOf } from './incomplete.ts';
import { commonestUnit, hashOfName, largestFirst, LineTotals, restOf } from './lines.ts';
import { describeMetric } from './metric-traits.ts';
import { decodeValuesAnswer, histogramUnit, type Line, type ValuesAnswer, type ValuesQuestion } from './payloads.ts';
import { networkTimeMs, replicatedAnswerOf } from './replicated-series.ts';
import { readValuesQuery } from './request.ts';

export async function valuesChartOf(
  options: HandlerOptions,
  { query, audience, firstRound, countOfHistogram }: ChartRequest,
): Promise<SeriesResponse> {
  const { clock, network, asker } = options;
  const { by = 'machine' } = query;
  const nowMs = networkTimeMs(clock);
  const programs = network.statuses().filter(isProgram);
  const { question, limit } = readValuesQuery(groupedByMember(query, programs), audience.asked.length, nowMs);
  const unable = audience.unable.filter(({ id }) => audience.goneSinceMs(id) > question.range.fromMs);
  const endsAtMs = clock.now().monotonicMs + firstRound.timeoutMs + timeoutsMs.afterFirst;
  const payloads = await asker.ask(audience.asked, question, firstRound);
  const collected = collect({ asked: audience.asked, unable }, payloads, (payload) =>
    decodeValuesAnswer(payload, question),
  );
  if (countOfHistogram !== undefined && tellsOfHistogram(collected)) return countOfHistogram();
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
  const secondRound = { reader: firstRound.reader, timeoutMs: timeoutsMs.second, deadlineMs: leftMs };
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
    ...periodOf(question.range),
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

function tellsOfHistogram({ answers }: Collected<ValuesAnswer>): boolean {
  const all = [...answers.values()];
  return all.some(({ unit }) => unit === histogramUnit) && all.every(({ lines }) => lines.length === 0);
}

function needsSecondRound(by: string, { missing }: Collected<unknown>): boolean {
  // A line of one series has all its values from one machine, so no part of it can hide elsewhere.
  if (by === eachSeries || by === 'machine') return false;
  // Pending answers may change the chosen lines, so only the repeated request makes the second round.
  return missing.every(({ reason }) => reason !== 'pending');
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
