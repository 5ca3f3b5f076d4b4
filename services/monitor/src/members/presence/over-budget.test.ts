import { expect, it } from 'vitest';
import { OverBudgetPrograms } from './over-budget.ts';

it('a program is named from its first report until a minute after its last report', () => {
  const programs = new OverBudgetPrograms();
  for (const monotonicMs of [10_000, 20_000])
    programs.onEvent({ type: 'budget-exceeded', origin: 'aa' }, { monotonicMs, wallMs: monotonicMs });
  expect(programs.findings(79_000, () => 'orders')).toMatchObject([
    { subject: 'aa', since: new Date(0).toISOString(), statement: { subject: 'The program orders' } },
  ]);
  expect(programs.findings(80_000, () => 'orders')).toEqual([]);
});
