import type { HistoryResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { csvCell, formatHistory, listEvents, readSince } from './history.js';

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
    `node-3 from 11:00 UTC to 12:00 UTC\n\nsystem.cpu.utilization  ${chart}  last 50.0 %, highest 90.0 %\n`,
  );
  expect(formatHistory({ ...answer, series: [] })).toBe('There is no history for this period yet.\n');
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

it.each(['10', '1M', 'yesterday', '2026-12-22 14:00', '0s', '2d'])(
  'rejects --since %s by the name of the flag',
  (text) => {
    expect(() => readSince(text, 1)).toThrow(/^--since /);
  },
);

it.each([
  ['=1+1', `"'=1+1"`],
  [' @SUM(A1)', `"' @SUM(A1)"`],
  ['+1', `"'+1"`],
  ['-1', `"'-1"`],
  ['a="b"', '"a=""b"""'],
])('keeps %s a text in CSV', (text, cell) => expect(csvCell(text)).toBe(cell));
