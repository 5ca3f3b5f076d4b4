/** Draws past values in a terminal, one line of bars for each series. */
import { formatMetric, type HistoryResponse, printable } from '@starling/contract';
import { formatDuration } from '@starling/runtime';
import { timeOf } from '../terminal.ts';

type Values = HistoryResponse['series'][number]['means'];

interface Scale {
  readonly low: number;
  readonly range: number;
}

export interface Charts extends Pick<HistoryResponse, 'asOf' | 'from' | 'stepSeconds'> {
  /** The end of the last step, if that step may be shorter than the others. */
  readonly to?: string;
  readonly subject: string;
  readonly rows: readonly {
    readonly title: string;
    readonly metric: { readonly name: string; readonly unit: string };
    readonly means: Values;
    readonly maxima: Values;
  }[];
  /** Lines of one metric have one scale, so that they can be compared. */
  readonly hasOneScale: boolean;
}

/** The number of characters in a chart. The chart shrinks so that its line fits the terminal. */
const chartColumns = { min: 10, max: 60 } as const;
const bars = [...'▁▂▃▄▅▆▇█'];

export function drawCharts(
  { asOf, from, to, stepSeconds, subject, rows, hasOneScale }: Charts,
  terminalColumns: number = Infinity,
): string {
  const labelled = rows.map(({ title, metric, means, maxima }) => {
    const text = (value: number | undefined): string => {
      const quantity = formatMetric(value, metric.unit, metric.name);
      return `${quantity.number} ${quantity.unit}`.trim();
    };
    const summary = `last step ${text(known(means).at(-1))}, highest ${text(highest(known(maxima)))}`;
    return { title: printable(title), means, summary };
  });
  const titleColumns = highest(labelled.map(({ title }) => title.length));
  const freeColumns = terminalColumns - titleColumns - highest(labelled.map(({ summary }) => summary.length)) - 4;
  const columns = Math.max(chartColumns.min, Math.min(chartColumns.max, freeColumns));
  const commonScale = hasOneScale ? scaleOf(rows.map(({ means }) => means)) : null;
  const lines = labelled.map(({ title, means, summary }) => {
    const chart = chartOf(means, commonScale ?? scaleOf([means]), columns);
    return `${title.padEnd(titleColumns)}  ${chart}  ${summary}\n`;
  });
  const wholeStepsEndMs = Date.parse(from) + 1_000 * stepSeconds * (rows[0]?.means.length ?? 0);
  const endMs = Math.min(to === undefined ? wholeStepsEndMs : Date.parse(to), Date.parse(asOf.time));
  const end = timeOf(new Date(endMs).toISOString(), asOf.time);
  return `${printable(subject)} from ${timeOf(from, asOf.time)} to ${end}, in steps of ${formatDuration(1_000 * stepSeconds)}\n\n${lines.join('')}`;
}

function known(values: Values): number[] {
  return values.filter((value) => value !== null);
}

function highest(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
}

/** A scale begins at 0, or at the lowest value if that is negative, and ends at the highest value. */
function scaleOf(lines: readonly Values[]): Scale {
  const low = lines.reduce((lowest, line) => Math.min(lowest, ...known(line)), 0);
  return { low, range: lines.reduce((high, line) => Math.max(high, highest(known(line))), low) - low || 1 };
}

/** Returns one line of bars, with a space where nothing was measured. */
function chartOf(means: Values, { low, range }: Scale, columns: number): string {
  return Array.from({ length: columns }, (_, i) => {
    const start = Math.floor((i * means.length) / columns);
    const end = Math.max(start + 1, Math.floor(((i + 1) * means.length) / columns));
    const part = known(means.slice(start, end));
    return part.length === 0 ? ' ' : bars[Math.round(((highest(part) - low) / range) * (bars.length - 1))];
  }).join('');
}
