/** Prints what the machines answer about their own series, for `starling history`. */
import {
  ageSuffix,
  describeFlaws,
  describeMissingMachines,
  isTimestamp,
  printable,
  seriesCsv,
  type SeriesListResponse,
  type SeriesResponse,
  titledLines,
} from '@starling/contract';
import { printResult } from '../terminal.ts';
import { drawCharts } from './chart.ts';

const maxShownValues = 5;

export function printSeries(answer: SeriesResponse, output: Readonly<Record<'json' | 'csv' | 'trim', boolean>>): void {
  printResult(
    output.json,
    answer,
    output.csv ? seriesCsv(answer, output.trim) : formatSeries(answer, process.stdout.columns),
  );
  // A table has no place for sentences.
  if (output.csv) process.stderr.write(paragraphOf(describeFlaws(answer)).trimStart());
}

function paragraphOf(sentences: readonly string[]): string {
  return sentences.length === 0 ? '' : `\n${sentences.map((sentence) => `${printable(sentence)}\n`).join('')}`;
}

export function formatSeries(answer: SeriesResponse, terminalColumns?: number): string {
  const { metric, statistic } = answer;
  const remarks = paragraphOf(describeFlaws(answer));
  const lines = titledLines(answer);
  if (lines.length === 0)
    return `${describeEmptyChart(answer)} \`starling history --list\` shows the metrics.\n${remarks}`;
  const rows = lines.map(({ name, values }) => ({ title: name, metric, means: values, maxima: values }));
  const subject = statistic === 'max' ? `${metric.title}, maxima,` : metric.title;
  return drawCharts({ ...answer, subject, rows, hasOneScale: true }, terminalColumns) + remarks;
}

function describeEmptyChart({ metric: { name, title }, quantile, share }: SeriesResponse): string {
  if ((quantile ?? share) !== undefined)
    return `${printable(title)}: there are no events in this period. The first value of a new metric takes up to two minutes.`;
  return isTimestamp(Date.now() / 1_000, 's', name)
    ? `${printable(name)} is a time. Chart its age as ${printable(name + ageSuffix)}. A rule with "measure: age" can watch it.`
    : `No series of ${printable(name)} has a value in this period.`;
}

export function formatSeriesList({ metrics, hasMore, machines }: SeriesListResponse): string {
  const rows = metrics.flatMap(({ name, title, labels, isHistogram }) => [
    [name, ...(title === name ? [] : [title]), ...(isHistogram ? ['(histogram: add --quantile 0.99)'] : [])].join('  '),
    ...labels.map((label) => {
      const shown = label.values.slice(0, maxShownValues);
      const isCut = label.hasMore || shown.length < label.values.length;
      return `    ${label.name}: ${[...shown, ...(isCut ? ['...'] : [])].join(', ')}`;
    }),
  ]);
  const more = hasMore ? ['Further metrics are left out. Name some words with --search.'] : [];
  const text = [...(rows.length === 0 ? ['No metric matches.'] : rows), ...more].map((row) => `${printable(row)}\n`);
  return text.join('') + paragraphOf(describeMissingMachines(machines));
}
