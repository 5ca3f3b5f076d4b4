/** All plans, in the order of `--plan list`. */
import type { Plan } from '../plan.ts';
import { accusersPlan } from './accusers.ts';
import { atRest } from './at-rest.ts';
import { branches, branchesOfThree } from './branches.ts';
import { churnObserver } from './churn-observer.ts';
import { collector, collectorInZones, collectorWithRouters } from './collector.ts';
import { cost } from './cost.ts';
import { detection } from './detection.ts';
import { eclipse, eclipseWithRouters } from './eclipse.ts';
import { events } from './events.ts';
import { halfCrashes } from './half-crashes.ts';
import { joining, joiningInZones } from './joining.ts';
import { lateJoiner } from './late-joiner.ts';
import { lives } from './lives.ts';
import { lossy } from './lossy.ts';
import { malicious } from './malicious.ts';
import { newcomer } from './newcomer.ts';
import { partitionHeals } from './partition-heals.ts';
import { pauses } from './pauses.ts';
import { programBudget, programFlood } from './program-budget.ts';
import { questions } from './questions.ts';
import { shortLives } from './short-lives.ts';
import { slow } from './slow.ts';
import { longStalls, shortStalls } from './stalled-death.ts';
import { steady } from './steady.ts';
import { swarm } from './swarm.ts';
import { watchedNodes } from './watched.ts';
import { wrongClocks } from './wrong-clocks.ts';
import { zones } from './zones.ts';

export const plans: readonly Plan[] = [
  steady,
  atRest,
  cost,
  detection,
  halfCrashes,
  lossy,
  pauses,
  shortStalls,
  longStalls,
  slow,
  wrongClocks,
  partitionHeals,
  watchedNodes,
  questions,
  events,
  shortLives,
  programBudget,
  programFlood,
  zones,
  branches,
  branchesOfThree,
  newcomer,
  lateJoiner,
  joining,
  joiningInZones,
  churnObserver,
  collector,
  collectorInZones,
  collectorWithRouters,
  malicious,
  accusersPlan,
  eclipse,
  eclipseWithRouters,
  swarm,
  lives,
];
