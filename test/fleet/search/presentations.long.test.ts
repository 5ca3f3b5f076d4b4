/** In the stories of the search, no page, command or message disagrees with another about a title, a time or a change. */
import { expect, it } from 'vitest';
import type { Fleet } from '../rig/fleet.ts';
import { clusterScenarioOf } from './cluster/generator.ts';
import { scenarioOf } from './generator.ts';
import { partialScenarioOf } from './partial/generator.ts';
import { comparePresentations } from './presentations.ts';
import { play, type Scenario } from './scenario.ts';

const seedsUpTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);
const stories: (readonly [string, number, Scenario])[] = [
  ...seedsUpTo(12).map((seed) => ['hosts', seed, scenarioOf(seed)] as const),
  ...seedsUpTo(4).map((seed) => ['a cluster', seed, clusterScenarioOf(seed)] as const),
  ...seedsUpTo(4).map((seed) => ['partial faults', seed, partialScenarioOf(seed)] as const),
];

it.each(stories)('all presentations agree in the story of %s with seed %i', async (_, __, scenario) => {
  let fleet: Fleet | undefined;
  const { messages } = await play(scenario, {
    adapt: (base, machine) => {
      ({ fleet } = machine);
      return base;
    },
  });
  const comparisons = fleet === undefined ? [] : await comparePresentations(fleet);
  if (messages.length > 0) expect(comparisons).not.toEqual([]);
  expect(comparisons.filter(({ agrees }) => !agrees)).toEqual([]);
});
