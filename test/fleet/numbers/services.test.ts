/** A few seeds of the oracle's stories of services. `npm run oracle` plays many. */
import { beforeAll, expect, it } from 'vitest';
import { isThorough } from '../../support/repetitions.ts';
import { judgeServices } from './judge-services.ts';
import { type HeldSample, playServices, type Round } from './play-services.ts';
import { serviceStoryOf } from './service-story.ts';

const story = serviceStoryOf(1);
let rounds: Round[];

beforeAll(async () => {
  rounds = await playServices(story);
});

it('Prometheus gets each series of a rollout, a short job and a text file once, and to its end', () => {
  expect(judgeServices(story, rounds)).toEqual([]);
});

it.each(Array.from({ length: isThorough ? 20 : 0 }, (_, index) => index + 2))(
  'Prometheus gets story %i',
  async (seed) => {
    expect(judgeServices(serviceStoryOf(seed), await playServices(serviceStoryOf(seed)))).toEqual([]);
  },
);

it.each<[string, (sample: HeldSample, round: Round) => HeldSample[]]>([
  ['arrives 2 times', (sample) => [sample, sample]],
  ['ends at', (sample) => [{ ...sample, value: Math.min(sample.value, 5) }]],
  ['falls to', (sample, { second }) => [second > 400 ? { ...sample, value: 0 } : sample]],
  ['is undefined at', (sample) => (sample.labels['le'] === undefined ? [sample] : [])],
  ['queues arrive', (sample) => (sample.labels['queue'] === '0' ? [] : [sample])],
])('the judge finds a series that "%s"', (fault, damage) => {
  const damaged = rounds.map((round) => ({ ...round, samples: round.samples.flatMap((one) => damage(one, round)) }));
  expect(judgeServices(story, damaged).join('\n')).toContain(fault);
});
