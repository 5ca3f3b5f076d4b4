import { csvCell, type HistoryResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { readSince } from '../time-flags.ts';
import { UnknownMetricError } from '../gateway-client.ts';
import { askByService, drawNode, formatCsv, formatHistory, listEvents } from './history.ts';

const cpu = { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' as const, slow: false };
const answer: HistoryResponse = {
  asOf: { node: 'a'.repeat(64), name: 'node-1', time: '2026-12-22T12:01:00Z' },
  from: '2026-12-22T11:00:00Z',
  stepSeconds: 900,
  metrics: { 'system.cpu.utilization': cpu },
  series: [
    {
      ...{ node: 'c'.repeat(64), name: 'node-3', metric: 'system.cpu.utilization' },
      ...{ means: [0, 0.25, null, 0.5], maxima: [0, 0.9, null, 0.5] },
    },
  ],
};

it('draws one line for each metric, with gaps, and names its last and highest value', () => {
  const chart = ['▁', '▅', ' ', '█'].map((cell) => cell.repeat(15)).join('');
  expect(formatHistory(answer)).toBe(
    `node-3 from 11:00 UTC to 12:00 UTC, in steps of 15m\n\nCPU busy  ${chart}  last step 50.0 %, highest 90.0 %\n`,
  );
  expect(formatHistory({ ...answer, series: [] })).toBe('There is no history for this period yet.\n');
});

it('draws 4,000 machines on one scale', () => {
  const means = (value: number): number[] => Array.from({ length: 288 }, () => value);
  const series = Array.from({ length: 4_000 }, (_, i) => ({
    node: String(i),
    name: `node-${i}`,
    metric: cpu.name,
    means: means(i / 4_000),
    maxima: means(1),
  }));
  const lines = formatHistory({ ...answer, series }).split('\n');
  expect([lines[2], lines.at(-2)]).toEqual([
    expect.stringContaining('▁'.repeat(60)),
    expect.stringContaining('█'.repeat(60)),
  ]);
});

it('narrows the charts to the width of the terminal', () => {
  expect(formatHistory(answer, 70).split('\n')[2]).toHaveLength(70);
});

it('leaves out the rows before the first value on request, and keeps later gaps', () => {
  const series = answer.series.map((one) => ({ ...one, means: [null, 0.25, null, 0.5] }));
  const times = (isTrimmed: boolean) => formatCsv({ ...answer, series }, isTrimmed).match(/\d\d:\d\d(?=:)/g);
  expect(times(false)).toEqual(['11:00', '11:15', '11:30', '11:45']);
  expect(times(true)).toEqual(['11:15', '11:30', '11:45']);
});

it('lists events with their times', () => {
  const { asOf } = answer;
  const event = { type: 'condition', node: 'c'.repeat(64), name: 'node-3', text: 'node-3: / is full.' } as const;
  expect(listEvents({ asOf, events: [{ ...event, time: '2026-12-22T11:40:00Z' }] })).toBe(
    '11:40 UTC  node-3: / is full.\n',
  );
  expect(listEvents({ asOf, events: [] })).toBe('No events in this period.\n');
});

it.each([
  ['10min', '10m'],
  ['2 Hours ago', '2h'],
  ['1h 30 mins', '1h30m'],
  ['-45s', '45s'],
  ['1w', '7d'],
  ['2026-12-22T14:00:00+01:00', '2026-12-22T13:00:00.000Z'],
  ['05:30 UTC', '2026-12-22T05:30:00.000Z'],
])('reads --since %s as %s', (text, sent) => expect(readSince(text, 7, Date.parse(answer.asOf.time))).toBe(sent));

it.each(['10', '1M', '0s', '2d'])('rejects --since %s by the name of the flag', (text) => {
  expect(() => readSince(text, 1)).toThrow(/^--since /);
});

it.each([
  ['=1+1', `"'=1+1"`],
  [' @SUM(A1)', `"' @SUM(A1)"`],
  ['+1', `"'+1"`],
  ['-1', `"'-1"`],
  ['a="b"', '"a=""b"""'],
])('keeps %s a text in CSV', (text, cell) => expect(csvCell(text)).toBe(cell));

it.each([
  ['shop/web', 'service'],
  ['', 'machine'],
])('a metric whose service is %j gets a line for each %s', async (name, grouping) => {
  const ask = async (_: string, { by = 'machine' }) => ({ by, lines: [{ name }] });
  expect((await askByService({ ask } as never, { metric: 'queue_length' })).by).toBe(grouping);
});

const queue = { ...answer.series[0], metric: 'queue_length', means: [4, 7], maxima: [4, 9] };
const withQueue = {
  ...answer,
  from: '2026-12-22T11:46:00Z',
  stepSeconds: 450,
  metrics: { ...answer.metrics, queue_length: { ...cpu, name: 'queue_length', unit: '' } },
  series: [...answer.series, { ...queue, metric: 'system.uptime' }, queue],
};
const drawWith = (main: object, recent: () => object) => {
  const ask = async (_: string, { metric }: { metric?: string }) => (metric === '*' ? recent() : main);
  return drawNode({ ask } as never, 'node-3', undefined);
};

it('draws the own metrics of a machine below its main metrics, with their shorter period', async () => {
  const lines = (await drawWith(answer, () => withQueue)).split('\n').filter((line) => line !== '');
  expect(lines).toEqual([
    'node-3 from 11:00 UTC to 12:00 UTC, in steps of 15m',
    expect.stringMatching(/^CPU busy /),
    'Own metrics of node-3 from 11:46 UTC to 12:01 UTC, in steps of 7m30s',
    expect.stringMatching(/^queue_length .* last step 7, highest 9$/),
    'For a longer past of such a metric, add --metric NAME --by labels.',
  ]);
});

it('draws a metric once if the first answer has it, as for a program', async () => {
  expect((await drawWith(withQueue, () => withQueue)).match(/queue_length/g)).toHaveLength(1);
});

it('draws the main metrics of a node that has no recent value', async () => {
  const refuse = () => Promise.reject(new UnknownMetricError('There is no history of *.'));
  expect(await drawWith(answer, refuse)).toBe(formatHistory(answer));
});
