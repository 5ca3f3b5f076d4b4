import { expect, it } from 'vitest';
import { gapOf } from './gap.ts';

it('a crowded seed is an open gap, whose remedy is another seed', () => {
  const gap = gapOf('', null, 'crowded-seed');
  expect(gap).toMatchObject({ state: 'open', remedy: expect.stringContaining('`starling seeds`') as string });
});
