import { expect, it } from 'vitest';
import { axisPeriodOf, placeLabels, ticksOf } from './report-axis.ts';

const minuteMs = 60_000;
const incident = { fromMs: 100 * minuteMs, toMs: 108 * minuteMs };

it('the axis includes a change shortly before the incident, but no note of the next day and no future', () => {
  const events = [94 * minuteMs, 1_500 * minuteMs];
  expect(axisPeriodOf(incident, events, 2_000 * minuteMs)).toEqual({ fromMs: 93.5 * minuteMs, toMs: 110 * minuteMs });
  expect(axisPeriodOf(incident, [], incident.toMs)).toEqual({ fromMs: 98 * minuteMs, toMs: incident.toMs });
});

it('labels that would cover each other get lines of their own, and a label at the end stands left of its dot', () => {
  const labels = [0.1, 0.12, 0.5, 0.99].map((share) => ({ share, text: 'redis was upgraded' }));
  expect(placeLabels(labels, 1_000).map(({ line, side }) => `${line} ${side}`)).toEqual([
    '0 right',
    '1 right',
    '0 right',
    '0 left',
  ]);
});

it('the axis of a month has no more times than fit on a phone', () => {
  const ticks = ticksOf({ fromMs: 0, toMs: 30 * 1_440 * minuteMs }, 330);
  expect(ticks.map(({ text }) => text)).toEqual(Array(2).fill(expect.stringMatching(/^01-\d\d \d\d:\d\d$/)));
});
