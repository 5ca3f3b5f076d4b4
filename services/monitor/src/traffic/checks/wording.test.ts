import { expect, it } from 'vitest';
import type { CheckVerdict } from './verdicts.ts';
import { summarizeVerdict } from './wording.ts';

const pod = { 'starling.replica': 'true' };

it.each([
  ['up from 2 of 2 machines', [{}, {}]],
  ['up from 2 of 2 pods', [pod, pod]],
  ['up from 1 of 1 pod', [pod]],
  ['up from 2 of 2 members', [pod, {}]],
])('the summary of a check names the kind of its probers: %s', (summary, labelsOfProbers) => {
  const places = labelsOfProbers.map((labels) => ({ state: 'up', node: { labels } }));
  const verdict = { check: {}, state: 'up', places, affected: [] } as unknown as CheckVerdict;
  expect(summarizeVerdict(verdict, String)).toBe(summary);
});
