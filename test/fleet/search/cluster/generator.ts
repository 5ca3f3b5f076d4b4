/** Turns a seed into a scenario on Kubernetes: a cluster, its standing faults, ordinary work, and up to two real faults. */
import { Dice } from '../dice.ts';
import { limits } from '../judge.ts';
import { logPartShares } from '../logs.ts';
import type { Scenario, Step } from '../scenario.ts';
import type { Part, System } from '../system.ts';
import { clusterPartShares, clusterSystemOf, cronJob, usersOf } from './system.ts';

const backEnds = ['shop/checkout', 'shop/catalog', 'shop/cart', 'shop/pay', 'shop/db'];

export function clusterScenarioOf(seed: number): Scenario {
  const dice = new Dice(seed);
  const parts: Part[] = ['kubernetes', ...dice.partsOf(clusterPartShares), ...dice.partsOf(logPartShares)];
  const system = clusterSystemOf(parts);
  // A fifth of the runs have only ordinary work.
  const isHealthy = dice.chance(0.2);
  const standing = !isHealthy && dice.chance(0.6) ? standingFault(dice, system) : [];
  const workCount = isHealthy ? dice.between(2, 5) : dice.between(0, 2);
  const work = Array.from({ length: workCount }, () => ordinaryAct(dice, system));
  const faults = Array.from({ length: isHealthy ? 0 : dice.pick([1, 1, 1, 2]) }, () => realFault(dice, system));
  const steps = [...standing, ...work, ...faults].sort((a, b) => a.at - b.at);
  const ends = [...work.map(({ at, until = at }) => until + 120), ...faults.map((fault) => endOf(fault, system))];
  return { seed, parts, steps, end: Math.max(...ends) };
}

/** Returns the time until which the run must last for a fault to be judged. */
function endOf({ at, act, on, until }: Step, { checks }: System): number {
  if (until !== undefined) return until + limits.resolvedMs / 1_000 + 30;
  const isChecked = on.startsWith('news/') || (!on.startsWith('mail/') && checks['shop'] === usersOf('shop/front'));
  return at + (isChecked && act !== 'leak-memory' ? limits.outageMs : limits.slowHarmMs) / 1_000 + 20;
}

function present({ services }: System, ...ids: string[]): string[] {
  return ids.filter((id) => services.some((service) => service.id === id));
}

/** Returns a fault that the visitors of the shop do not notice. */
function standingFault(dice: Dice, system: System): Step[] {
  const fault = dice.choose([
    ['wrong-config-map', present(system, 'shop/ads')],
    ['wrong-image', present(system, 'shop/ads')],
    ['deny-ingress', present(system, 'shop/ads')],
    ['fail-runs', present(system, cronJob)],
    ['stall-rollout', backEnds],
    ['fill-disk', system.hosts.map((host) => `${host}:/srv`)],
  ]);
  return [{ at: dice.between(5, 40), ...fault }];
}

function ordinaryAct(dice: Dice, system: System): Step {
  const workloads = ['shop/front', ...backEnds];
  const choice = dice.choose([
    ['roll-out', workloads],
    ['recreate', workloads],
    ['roll-out-slowly', workloads],
    ['scale-up', workloads],
    ['run-job', ['shop/db']],
    ['run-failing-job', ['shop/db']],
    ['drain', system.hosts],
    ['upgrade-starling', system.hosts],
    [
      'pause-namespace',
      [...(system.parts.includes('check') ? [] : ['shop']), ...(system.parts.includes('worker') ? ['mail'] : [])],
    ],
  ]);
  const at = dice.between(0, 150);
  const isBrief = ['roll-out', 'recreate', 'upgrade-starling'].includes(choice.act);
  return { at, ...choice, until: at + (isBrief ? 10 : dice.between(120, 220)) };
}

function realFault(dice: Dice, system: System): Step {
  const servers = [...backEnds, 'shop/db', ...present(system, 'news/mysql', 'mail/queue')];
  const workloads = [...servers, 'shop/front'];
  // Only a check or a readiness probe notices a server that answers with errors.
  const noticed = system.parts.includes('check') ? backEnds : system.parts.includes('deep-probes') ? ['shop/db'] : [];
  const fault = dice.choose([
    [dice.pick(['wrong-image', 'wrong-probe', 'no-machine-fits'] as const), workloads],
    [dice.pick(['wrong-arguments', 'wrong-config-map', 'leak-memory'] as const), workloads],
    [dice.pick(['delete-secret', 'use-up-quota'] as const), workloads],
    [dice.pick(['wrong-target-port', 'wrong-selector'] as const), servers],
    ['deny-ingress', servers],
    ['scale-to-zero', servers],
    [dice.pick(['reject-requests', 'roll-out-errors'] as const), noticed],
    ['power-cut', system.hosts],
  ]);
  const at = dice.between(45, 200);
  return { at, ...fault, ...(dice.chance(0.25) && { until: at + dice.between(60, 180) }) };
}
