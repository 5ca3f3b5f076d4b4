/** All plans, in the order of `--plan list`. */
import type { Plan } from '../plan.js';
import { accusersPlan } from './accusers.js';
import { atRest } from './at-rest.js';
import { branches, branchesOfThree } from './branches.js';
import { churnObserver } from './churn-observer.js';
import { collector, collectorInZones, collectorWithRouters } from './collector.js';
import { cost } from './cost.js';
import { detection } from './detection.js';
import { eclipse, eclipseWithRouters } from './eclipse.js';
import { events } from './events.js';
import { halfCrashes } from './half-crashes.js';
import { joining, joiningInZones } from './joining.js';
import { lateJoiner } from './late-joiner.js';
import { lives } from './lives.js';
import { lossy } from './lossy.js';
import { malicious } from './malicious.js';
import { newcomer } from './newcomer.js';
import { partitionHeals } from './partition-heals.js';
import { pauses } from './pauses.js';
import { programBudget, programFlood } from './program-budget.js';
import { questions } from './questions.js';
import { slow } from './slow.js';
import { longStalls, shortStalls } from './stalled-death.js';
import { steady } from './steady.js';
import { swarm } from './swarm.js';
import { watchedNodes } from './watched.js';
import { wrongClocks } from './wrong-clocks.js';
import { zones } from './zones.js';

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
