/** Turns a seed into a shop with browsing visitors, harmless acts, and at most one fault, which mostly spares the front page. */
import { Dice } from '../dice.ts';
import { limits } from '../judge.ts';
import type { Scenario, Step } from '../scenario.ts';
import { type Part, type System, systemOf } from '../system.ts';
import { countedLimits } from './deadline.ts';
import { harmedPages, shareOfPages, visitsPerSecondOf } from './pages.ts';

const partShares = { files: 1, entrances: 0.6, 'dead-path': 0.2, 'short-connections': 0.3, pooler: 0.2 } as const;
const replicas = ['host-2/app', 'host-3/app'];

export function partialScenarioOf(seed: number): Scenario {
  const dice = new Dice(seed);
  const parts: Part[] = [
    ...dice.pick<Part[]>([['nginx', 'logs'], ['nginx', 'logs'], ['traefik', 'logs'], ['traefik']]),
    ...dice.pick<Part[]>([['few-visitors'], [], [], ['many-visitors']]),
    ...dice.partsOf(partShares),
  ];
  const system = systemOf(parts);
  const isHealthy = dice.chance(0.25);
  const workCount = isHealthy ? dice.between(2, 4) : dice.between(0, 2);
  const work = Array.from({ length: workCount }, () => harmlessAct(dice, system, isHealthy))
    // Two acts of one kind would undo each other.
    .filter(({ act }, index, all) => act === 'deployment' || all.findIndex((other) => other.act === act) === index);
  const workEnd = Math.max(0, ...work.map(({ at, until = at }) => until + 60));
  if (isHealthy) return { seed, parts, steps: work.sort((a, b) => a.at - b.at), end: Math.max(300, workEnd) };

  const fault: Step = { at: dice.between(60, 120), ...faultOf(dice, system) };
  const toldAt = fault.at + secondsUntilDue(fault, parts);
  const isRepaired = dice.chance(0.3);
  const steps = [...work, isRepaired ? { ...fault, until: toldAt } : fault].sort((a, b) => a.at - b.at);
  const end = isRepaired ? toldAt + countedLimits.resolvedMs / 1_000 + 10 : toldAt;
  return { seed, parts, steps, end: Math.max(end, workEnd) };
}

/** Metrics know no clients, so the manual says that a bad client causes a warning there. */
function harmlessAct(dice: Dice, { parts, checks }: System, isHealthy: boolean): Step {
  const router = [checks['shop'] ?? ''];
  const choice = dice.choose([
    ['scanner', router],
    ['bad-client', parts.includes('nginx') ? router : []],
    ['night', isHealthy ? router : []],
    ['deployment', ['all']],
    ['restart-router', router],
    ['maintenance', replicas],
  ]);
  const at = dice.between(0, 150);
  const isBrief = choice.act === 'deployment' || choice.act === 'restart-router';
  return { at, ...choice, until: at + (isBrief ? 5 : dice.between(180, 240)) };
}

/** The outages show whether a probe and the counts together still give one story. */
function faultOf(dice: Dice, { parts, database }: System): Pick<Step, 'act' | 'on'> {
  return dice.choose([
    ['break-checkout', ['all']],
    ['break-login', parts.includes('few-visitors') ? [] : ['all']],
    ['break-posts', [database]],
    ['break-replica', replicas],
    ['bad-release', replicas],
    ['slow-pages', ['all']],
    dice.chance(0.5) ? ['crash', [database]] : ['bad-release', ['all']],
  ]);
}

/** Returns the time after which a fault has most likely passed its deadline. */
function secondsUntilDue({ act, on }: Step, parts: readonly Part[]): number {
  const pagesShare = act in harmedPages ? shareOfPages(harmedPages[act as keyof typeof harmedPages]) : 1;
  const share = pagesShare / (replicas.includes(on) ? replicas.length : 1);
  if (share === 1) return limits.entranceOutageMs / 1_000 + 60;
  const provenSeconds = countedLimits.harmedRequests / (share * visitsPerSecondOf(parts));
  return Math.round(1.4 * provenSeconds + countedLimits.toldMs / 1_000 + 20);
}
