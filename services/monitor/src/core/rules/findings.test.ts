import { expect, it } from 'vitest';
import { finderViewOf, type NetworkSnapshot } from '../findings/finder.ts';
import { conditionFindings } from './findings.ts';

it('a condition is a non-alerting finding only if the table of causes says so', () => {
  const time = '2026-01-01T00:00:00.000Z';
  const conditions = ['port-gone:80', 'port-closed:443', 'own-rule'].map((id) => ({ id, since: time }));
  const nodes = [{ id: 'a', name: 'a', state: 'alive', conditions }];
  const view = finderViewOf({ asOf: { node: 'a', time }, nodes } as unknown as NetworkSnapshot);
  expect(conditionFindings(view).map(({ isQuiet }) => isQuiet)).toEqual([true, undefined, undefined]);
});
