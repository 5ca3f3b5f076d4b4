/** A few seeds of the oracle's stories of services. `npm run oracle` plays many. */
import { beforeAll, expect, it } from 'vitest';
import { isThorough } from '../../support/repetitions.ts';
import { judgeServices } from './judge-services.ts';
import { type HeldSample, playServices, type Round, type ServiceTranscript } from './play-services.ts';
import { serviceStoryOf } from './service-story.ts';

/** In this story no node is away, so the judge excuses nothing. */
const story = serviceStoryOf(8);
/** Each of these stories has shown a fault that needs several parts of a node together. */
const mendedSeeds = [48, 133, 175, 239, 447];
let transcript: ServiceTranscript;

beforeAll(async () => {
  transcript = await playServices(story);
});

it('Prometheus gets each series of a rollout, a short job and a text file once and to its end, and the charts their quantiles and shares', () => {
  expect(judgeServices(story, transcript)).toEqual([]);
});

it.each([...Array.from({ length: isThorough ? 20 : 0 }, (_, index) => index + 9), ...mendedSeeds])(
  'Prometheus and the charts get story %i',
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
  const rounds = transcript.rounds.map((round) => ({
    ...round,
    samples: round.samples.flatMap((one) => damage(one, round)),
  }));
  expect(judgeServices(story, { rounds, charts: [] }).join('\n')).toContain(fault);
});

it.each<[RegExp, (value: number | null) => number | null]>([
  [/^p90 .* for a true/m, (value) => value && value / 4],
  [/^Share .* for a true/m, (value) => value && value / 2],
  [/has no value/, () => null],
  [/without any request/, (value) => value ?? 0],
])('the judge finds a chart that matches %s', (fault, damage) => {
  const charts = transcript.charts.map(({ answer, startSecond }) => {
    const lines = answer.lines.map((line) => ({ ...line, values: line.values.map(damage) }));
    return { answer: { ...answer, lines }, startSecond };
  });
  expect(judgeServices(story, { ...transcript, charts }).join('\n')).toMatch(fault);
});
