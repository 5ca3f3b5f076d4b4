/** The assertion of the tests that `npm run search -- --seed N --shrink` prints. */
import { expect } from 'vitest';
import { judge } from './judge.ts';
import { play, type Scenario } from './scenario.ts';
import { describeRun } from './shrink.ts';

/** Plays a scenario, and expects that no property is violated. Resolves to the texts that the chat received. */
export async function expectRightAnswers(scenario: Scenario): Promise<string[]> {
  const run = await play(scenario);
  expect(judge(run).violations, describeRun(run)).toEqual([]);
  return run.messages.map(({ text }) => text);
}
