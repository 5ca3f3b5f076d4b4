/** Rewrites the steps of a scenario for its circumstance (../rig/circumstances.ts). */
import { pauseMs } from '../rig/circumstances.ts';
import { acts } from './acts.ts';
import { Dice } from './dice.ts';
import type { Scenario, Step } from './scenario.ts';
import { systemOf } from './system.ts';

export function underCircumstance(scenario: Scenario): Scenario {
  const dice = new Dice(scenario.seed + 2 ** 29);
  if (scenario.circumstance === 'early') return broughtForward(scenario, dice.between(0, 40));
  if (scenario.circumstance === 'twice') return repeated(scenario, dice.chance(0.8) ? pauseMs / 1_000 : 600);
  if (scenario.circumstance === 'restarted') return withRestarts(scenario, dice.between(-30, 90));
  return scenario;
}

function timeOfLastFault({ steps }: Scenario): number {
  return steps.filter(({ act }) => acts[act].role === 'fault').at(-1)?.at ?? 0;
}

/** A step keeps its duration, and begins no earlier than the scenario. */
function shifted(step: Step, seconds: number): Step {
  const at = Math.max(0, step.at + seconds);
  return { ...step, at, ...(step.until !== undefined && { until: step.until + at - step.at }) };
}

/** Returns a scenario whose last fault comes no later than the given second. */
function broughtForward(scenario: Scenario, faultAt: number): Scenario {
  const shift = Math.min(0, faultAt - timeOfLastFault(scenario));
  return { ...scenario, steps: scenario.steps.map((step) => shifted(step, shift)) };
}

/** Returns a scenario in which the steps end, and happen again after a pause. A failover and a silence cannot be undone. */
function repeated(scenario: Scenario, pauseSeconds: number): Scenario {
  const { steps, end } = scenario;
  const isLasting = ({ act }: Step): boolean => act === 'failover' || act === 'silence';
  const first = steps.map((step) => (isLasting(step) ? step : { until: end, ...step }));
  const second = steps.filter((step) => !isLasting(step)).map((step) => shifted(step, end + pauseSeconds));
  return { ...scenario, steps: [...first, ...second], end: 2 * end + pauseSeconds };
}

/** Returns a scenario in which all nodes are upgraded, 5 s apart, from the given time after the last fault on. */
function withRestarts(scenario: Scenario, afterSeconds: number): Scenario {
  const firstAt = Math.max(0, timeOfLastFault(scenario) + afterSeconds);
  const restarts = systemOf(scenario.parts).hosts.map((on, index): Step => {
    const at = firstAt + 5 * index;
    return { at, act: 'upgrade-starling', on, until: at + 5 };
  });
  return { ...scenario, steps: [...scenario.steps, ...restarts] };
}
