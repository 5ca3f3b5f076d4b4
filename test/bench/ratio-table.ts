/** The summary of a run: all comparisons in one Markdown table, with a column for each peer. */
import { type ComparedFigure, describeValue, formatNumber, leadOf, type Row } from './comparison.ts';

export function describeRatios(figures: readonly ComparedFigure[]): string {
  const contenders = [...new Set(figures.flatMap(({ row }) => Object.keys(row.results)))];
  const cells = figures.map((figure) => {
    const { row, value } = figure;
    const ratio = formatNumber(row.isHigherBetter === true ? 1 / value : value);
    const values = contenders.map((contender) => describeCell(row, contender));
    return [`${row.name}, ${row.size}`, ratio, describeGoal(figure), ...values];
  });
  const notes = [
    "A ratio is Starling's value divided by the value of the peer that the notes name. * marks a peer that is ahead.",
    ...new Set(figures.flatMap(({ row }) => row.counted)),
  ];
  const table = alignColumns(['Figure', 'Ratio', 'Goal', ...contenders], cells);
  return `${table}\n\n${notes.map((note) => `- ${note}\n`).join('')}`;
}

function describeCell(row: Row, contender: string): string {
  if (!(contender in row.results)) return '';
  return `${describeValue(row, contender)}${leadOf(row, contender) > 1 ? ' *' : ''}`;
}

function describeGoal({ row, value, atMost }: ComparedFigure): string {
  if (!Number.isFinite(atMost)) return '';
  const goal = row.isHigherBetter === true ? `at least ${1 / atMost}` : `at most ${atMost}`;
  return `${goal}: ${value <= atMost ? 'met' : 'MISSED'}`;
}

function alignColumns(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = header.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const lineOf = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`;
  return [header, widths.map((width) => '-'.repeat(width)), ...rows].map(lineOf).join('\n');
}
