import { expect, it } from 'vitest';
import { type LabelCondition, matchesFilter } from './label-filter.ts';

const filter: readonly LabelCondition[] = [
  { label: 'service', value: 'shop/', isPrefix: true },
  { label: 'service', value: 'db', isPrefix: false },
  { label: 'direction', value: 'read', isPrefix: false },
];

it.each([
  [{ service: 'shop/web', direction: 'read' }, true],
  [{ service: 'db', direction: 'read' }, true],
  [{ service: 'db', direction: 'write' }, false],
  [{ service: 'db-copy', direction: 'read' }, false],
  [{ service: 'db' }, false],
])('a series must meet one condition of each label of the filter: %j', (labels, isSelected) => {
  expect(matchesFilter(labels, filter)).toBe(isSelected);
});
