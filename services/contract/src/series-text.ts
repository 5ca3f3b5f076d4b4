/** The answers about series as text, for the API, the web UI and the terminal. */
import { groupBy } from '@starling/runtime/basics';
import { csvCell } from './csv.ts';
import { formatTimestamp } from './quantities.ts';
import type { IncompleteSpan, SeriesLine, SeriesMachines, SeriesResponse } from './routes/series.ts';

const maxNamedMachines = 5;

/** Returns the lines of a chart with their names for people. The rest comes last. */
export function titledLines({ lines, rest, metric, by }: SeriesResponse): SeriesLine[] {
  const unnamed = lines.length === 1 && rest === null ? metric.title : `without ${by.replace(/^label:/, '')}`;
  return [
    ...lines.map((line) => ({ ...line, name: line.name || unnamed })),
    ...(rest === null ? [] : [{ ...rest, name: `${rest.series} other series` }]),
  ];
}

/**
 * Returns a table with a row for each step and a column for each line. If values are lacking, a last column `incomplete`
 * names the machines in each row that is affected.
 * @param isTrimmed whether the rows begin at the first value
 */
export function seriesCsv(response: SeriesResponse, isTrimmed: boolean = false): string {
  const lines = titledLines(response);
  const fromMs = Date.parse(response.from);
  const rows = (lines[0]?.values ?? []).map((_, step) => lines.map(({ values }) => values[step] ?? null));
  const first = isTrimmed ? rows.findIndex((row) => row.some((value) => value !== null)) : 0;
  const { incomplete } = response;
  const texts = rows.map((row, step) => {
    const atMs = fromMs + 1_000 * response.stepSeconds * step;
    const lacking = incomplete.filter((span) => includesTime(span, atMs));
    const remark = lacking.length === 0 ? '' : csvCell(describeByReason(lacking).join(', '));
    return [new Date(atMs).toISOString(), ...row, ...(incomplete.length === 0 ? [] : [remark])];
  });
  const header = [
    'time',
    ...lines.map(({ name }) => csvCell(name)),
    ...(incomplete.length === 0 ? [] : ['incomplete']),
  ];
  return [header, ...texts.slice(Math.max(0, first))].map((cells) => `${cells.join(',')}\n`).join('');
}

/** Returns why a response must not be shown, if a node of an earlier release has answered without a parameter. */
export function ignoredParameterOf(
  query: { readonly quantile?: unknown; readonly share?: unknown },
  response: SeriesResponse,
): string | undefined {
  const ignored = (['quantile', 'share'] as const).find(
    (name) => query[name] !== undefined && response[name] === undefined,
  );
  return ignored && `The answering node cannot compute a ${ignored}. Upgrade that node to release 0.11.0 or later.`;
}

export function includesTime({ from, to }: IncompleteSpan, atMs: number): boolean {
  return Date.parse(from) <= atMs && atMs < Date.parse(to);
}

const reasonTexts: ReadonlyMap<string, string> = new Map([
  ['pending', 'waiting for an answer'],
  ['gone', 'not running'],
  ['old-release', 'keeps no series'],
  ['outdated', 'needs release 0.11.0 for quantiles and shares'],
  ['busy', 'too many questions; try again in a moment'],
  ['other-unit', 'the metric has another unit there'],
  ['partial', 'a line may lack values that the rest includes'],
  ['no-store', 'no files for series; see starling doctor'],
  ['not-measured', 'not measured'],
  ['limit', 'some series are left out; see starling doctor'],
  ['removed', 'removed from the network with its series'],
  ['not-asked', 'not asked'],
]);

function describeReason(reason: string): string {
  return reasonTexts.get(reason) ?? 'no answer in time';
}

function listMachines(machines: readonly { readonly name: string }[]): string {
  const names = [...new Set(machines.map(({ name }) => name || 'further machines'))];
  const more = names.length > maxNamedMachines ? ` and ${names.length - maxNamedMachines} more` : '';
  return names.slice(0, maxNamedMachines).join(', ') + more;
}

function describeByReason(spans: readonly IncompleteSpan[]): string[] {
  return [...groupBy(spans, ({ reason }) => reason)].map(
    ([reason, group]) => `${listMachines(group)} (${describeReason(reason)})`,
  );
}

/** Returns the sentences that belong below a chart: what it lacks, and whether it averages values that may add up. */
export function describeFlaws({ machines, incomplete, metric, lines, rest }: SeriesResponse): string[] {
  const ofAnswered = incomplete.filter(({ reason }) => ['not-measured', 'limit', 'removed'].includes(reason));
  const sentences = [...groupBy(ofAnswered, ({ reason }) => reason).values()].map((spans) => {
    const from = formatTimestamp(Math.min(...spans.map((span) => Date.parse(span.from))));
    const to = formatTimestamp(Math.max(...spans.map((span) => Date.parse(span.to))));
    return `Incomplete between ${from} and ${to}: ${describeByReason(spans).join()}.`;
  });
  const isAveraged = metric.isMeaningUnknown === true && [...lines, rest].some((line) => (line?.series ?? 0) > 1);
  const remark = 'A line shows the mean of several series. If their values add up, choose the sum.';
  return [...describeMissingMachines(machines), ...sentences, ...(isAveraged ? [remark] : [])];
}

/** Returns one sentence for each reason why machines are missing from an answer. A complete answer has no sentence. */
export function describeMissingMachines({ unanswered, notAsked }: SeriesMachines): string[] {
  const groups = groupBy(unanswered, ({ reason, isFilledIn }) => `${reason} ${isFilledIn}`);
  const sentences = [...groups.values()].map((group) => {
    const { reason = '', isFilledIn = false } = group[0] ?? {};
    const start = isFilledIn ? 'From the replicated history' : reason === 'partial' ? 'Incomplete' : 'Missing';
    return `${start}: ${listMachines(group)} (${describeReason(reason)}).`;
  });
  return notAsked === 0
    ? sentences
    : [...sentences, `Not asked: ${notAsked} more machines. Name the machines to see them.`];
}
