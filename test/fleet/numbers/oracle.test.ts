/** A few seeds of the oracle for numbers. `npm run oracle` plays many. */
import { beforeAll, expect, it } from 'vitest';
import { isThorough } from '../../support/repetitions.ts';
import { judge } from './judge.ts';
import { play, type Transcript } from './play.ts';
import { storyOf } from './story.ts';

/** In this story, nodes stop and crash, a counter's file is deleted, and a replica follows another after a pause. */
const story = storyOf(21);
/** Each of these stories has shown a fault that needs several parts of a node together. */
const mendedSeeds = [
  44, 54, 60, 89, 114, 121, 126, 133, 170, 191, 204, 272, 292, 315, 501, 567, 766, 855, 889, 930, 989,
];
let transcript: Transcript;

beforeAll(async () => {
  transcript = await play(story);
});

it('every door tells a story with outages, or marks what it lacks', () => {
  expect(judge(story, transcript)).toEqual([]);
});

it.each(isThorough ? [...Array.from({ length: 20 }, (_, i) => i + 1), ...mendedSeeds] : [44])(
  'every door tells story %i',
  async (seed) => {
    expect(judge(storyOf(seed), await play(storyOf(seed)))).toEqual([]);
  },
);

it('the judge finds a fault in each chart, page and rule if the true values are a hundred times larger', () => {
  const series = story.series.map((one) => ({
    ...one,
    pieces: one.pieces.map((piece) => ({ ...piece, value: 100 * piece.value })),
  }));
  const doors = new Set(judge({ ...story, series }, transcript).map((fault) => fault.split(' ')[0]));
  expect([...doors].sort()).toEqual(['/metrics/network:', '/metrics:', 'chart', 'history', 'rule']);
});

it('the judge finds a preview that fires before the story', () => {
  const lines = [{ fromMs: transcript.startMs - 3_600_000, stepMs: 60_000, values: [1e9] }];
  const previews = transcript.previews.map((shown) => ({ ...shown, answer: { ...shown.answer, lines } }));
  expect(judge(story, { ...transcript, previews })).toContainEqual(
    expect.stringMatching(/^preview .* without a cause/),
  );
});

it('the judge finds a zero in the place of an absent value in a CSV file', () => {
  const charts = transcript.charts.map((chart) => ({ ...chart, csv: chart.csv.replaceAll(/,(?=,|\n)/g, ',0') }));
  expect(judge(story, { ...transcript, charts }).join()).toContain('the CSV row');
});
