import { expect, it } from 'vitest';
import { type Condition, decodeConditions, encodeConditions } from './conditions.ts';

function publishedIds(ids: readonly string[]): string[] {
  const rest = { severity: 'warning', sinceMs: 1, metric: '', value: 0, threshold: 1, text: 'Down' } as const;
  const conditions = ids.map((id): Condition => ({ id, ...rest }));
  return decodeConditions(encodeConditions(conditions))?.map(({ id }) => id) ?? [];
}

it.each(['x', 'ö', '🐦'])('keeps conditions apart whose ids differ only after 200 times %s', (character) => {
  const ids = publishedIds(['4', '6'].map((version) => `probe:${character.repeat(200)}:${version}`));
  expect(ids).toEqual([expect.stringMatching(/^probe:/), expect.stringMatching(/^probe:/)]);
  expect(publishedIds(ids)).toEqual(ids);
});

it('does not change an id that fits', () => {
  expect(publishedIds(['x'.repeat(192)])).toEqual(['x'.repeat(192)]);
});
