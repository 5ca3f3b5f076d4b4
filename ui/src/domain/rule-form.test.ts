import { expect, it } from 'vitest';
import { whereOf } from './rule-form.js';

it('a rule selects a masked label on every machine', () => {
  expect(whereOf({ metric: 'up', filter: 'peer="ADDRESS:80 (5f0c21ab)"' })).toEqual({ peer: ['ADDRESS:80'] });
});
