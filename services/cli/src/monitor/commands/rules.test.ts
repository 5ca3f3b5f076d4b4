import type { RulesResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { formatRules } from './rules.ts';

const matches = Array.from({ length: 6 }, (_, i) => ({
  metric: `q${i}`,
  state: 'ok' as const,
  value: '0',
  text: null,
}));
const answer: RulesResponse = {
  asOf: { node: 'a'.repeat(64), name: 'web-1', time: '2026-12-22T12:01:00Z' },
  ...{ node: 'a'.repeat(64), name: 'web-1', isAlive: true, detail: 'series', error: null, omitted: 0 },
  rules: [
    { name: 'hot', definition: 't above 90', isDefault: true, series: 0, doubts: [], matches: [] },
    { name: 'long', definition: 'q above 1', isDefault: false, series: 6, doubts: ['it is given twice'], matches },
  ],
};

it('lists the rules of the file first, with their doubts and their first series', () => {
  expect(formatRules(answer, false).split('\n')).toEqual([
    'Rules of web-1',
    '',
    'long: q above 1 (6 series)',
    '  doubtful  it is given twice',
    ...[0, 1, 2, 3, 4].map((i) => `  ok        q${i}: 0`),
    '  and 1 more; --all lists them',
    'hot: t above 90 (no series)',
    '',
  ]);
  expect(formatRules(answer, true)).toContain('q5');
});

it('says what is unknown or out of date', () => {
  expect(formatRules({ ...answer, detail: 'none' }, false)).toMatch(/^The rules of web-1 are unknown/);
  expect(formatRules({ ...answer, detail: 'counts', isAlive: false }, false)).toContain('it does not report now');
});
