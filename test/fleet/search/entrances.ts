/** Takes the typed check of the shop out of a scenario, so that only an entrance sees the visitors fail. */
import { controller } from '../rig/ingress.ts';
import { Dice } from './dice.ts';
import { limits } from './judge.ts';
import type { Scenario, Step } from './scenario.ts';

export function withEntrances(scenario: Scenario): Scenario {
  const end = scenario.end + (limits.entranceOutageMs - limits.outageMs) / 1_000;
  if (!scenario.parts.includes('kubernetes')) return { ...scenario, parts: [...scenario.parts, 'entrances'], end };
  const dice = new Dice(scenario.seed + 2 ** 29);
  const at = dice.between(0, 60);
  const work = dice.choose([
    ['roll-out', [controller]],
    ['open-preview', ['preview/app']],
    ['pause-site', ['wiki/app']],
  ]);
  const added: Step[] = [{ at, ...work, until: at + (work.act === 'roll-out' ? 10 : dice.between(100, 200)) }];
  if (dice.chance(0.15)) added.push({ at: dice.between(110, 150), act: 'wrong-image', on: controller });
  // The judge would take a paused shop for an outage.
  const kept = scenario.steps.filter(({ act, on }) => act !== 'pause-namespace' || on !== 'shop');
  return {
    ...scenario,
    parts: [...new Set([...scenario.parts, 'check', 'entrances'] as const)],
    steps: [...kept, ...added].sort((a, b) => a.at - b.at),
    end: Math.max(end, ...added.map(({ at: start, until = start }) => until + limits.entranceOutageMs / 1_000 + 10)),
  };
}
