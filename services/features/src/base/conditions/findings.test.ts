import { expect, it } from 'vitest';
import type { FinderView } from '../../finder.js';
import { conditionFindings } from './findings.js';

it('a condition is a non-alerting finding only if the table of causes says so', () => {
  const conditions = ['port-gone:80', 'port-closed:443', 'own-rule'].map((id) => ({ id }));
  const view = { asOf: { node: 'a' }, nodes: [{ id: 'a', state: 'alive', conditions }] } as unknown as FinderView;
  expect(conditionFindings(view).map(({ isQuiet }) => isQuiet)).toEqual([true, false, false]);
});
