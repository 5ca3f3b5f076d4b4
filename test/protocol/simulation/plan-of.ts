import type { Plan } from '../simulator/src/plan.ts';
import { plans } from '../simulator/src/plans/index.ts';

export function planOf(name: string): Plan {
  const plan = plans.find((one) => one.name === name);
  if (plan === undefined) throw new Error(`there is no plan ${name}`);
  return plan;
}
