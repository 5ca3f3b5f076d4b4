import { expect, it } from 'vitest';
import { describeImpossible, scaleOf, whereOf } from './rule-form.ts';

it('a rule selects a masked label on every machine', () => {
  expect(whereOf({ metric: 'up', filter: 'peer="ADDRESS:80 (5f0c21ab)"' })).toEqual({ peer: ['ADDRESS:80'] });
});

it.each([
  ['system.filesystem.utilization', '1', 'above', -5, 'No value is below 0 %, so the rule would always fire.'],
  ['system.filesystem.utilization', '1', 'above', 150, 'No value is above 100 %, so the rule would never fire.'],
  ['system.filesystem.utilization', '1', 'below', 150, 'No value is above 100 %, so the rule would always fire.'],
  ['system.filesystem.utilization', '1', 'above', 0, ''],
  ['system.memory.usage', 'By', 'below', 0, 'No value is below 0 B, so the rule would never fire.'],
  ['hw.temperature', 'Cel', 'below', -5, ''],
  ['container.cpu.time', 's/s', 'above', 150, ''],
] as const)('a rule on %s (%s) %s %d gets the objection %j', (metric, unit, direction, typed, text) => {
  expect(describeImpossible({ metric }, direction, typed, scaleOf(metric, unit, 1))).toBe(text);
});
