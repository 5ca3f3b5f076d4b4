import { expect, it } from 'vitest';
import { decodeRecap, encodeRecap } from './recap.ts';

it('cuts long texts of incidents and replaces control characters, so that nobody loses the history', () => {
  const incident = { type: 'warning', sinceMs: 1, untilMs: null, id: 'filesystem-full:/a' } as const;
  const incidents = [
    { ...incident, text: 'x'.repeat(200) },
    { ...incident, text: 'two\nlines' },
  ];
  const recap = decodeRecap(encodeRecap({ endMs: 1, lag: 0, series: [], incidents }));
  expect(recap?.incidents?.map(({ text }) => text)).toEqual(['x'.repeat(192), 'two lines']);
});
