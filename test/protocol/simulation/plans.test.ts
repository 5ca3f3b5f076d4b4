import { expect, it } from 'vitest';
import { plans } from '../simulator/src/plans/index.ts';
import { simulate } from '../simulator/src/simulate.ts';
import { planOf } from './plan-of.ts';
import { testPlans, constantCostPlans, otherPlans } from './small-runs.ts';

it('every plan is tested', () => {
  const tested = [...Object.keys(otherPlans), ...Object.keys(constantCostPlans)];
  expect(tested.sort()).toEqual(plans.map(({ name }) => name).sort());
});

testPlans(otherPlans);

it.each(['half-crashes', 'pauses', 'wrong-clocks', 'partition-heals', 'lives', 'swarm'])(
  '%s holds among idle nodes, which are the default',
  (name) => {
    const { nodes = 0, seconds = 0 } = otherPlans[name] ?? {};
    const report = simulate({ plan: planOf(name), nodes, seconds, seed: 1, isIdle: true });
    expect(report.failures, report.command).toEqual([]);
  },
);
