import { expect, it } from 'vitest';
import {
  answerComparison,
  type ComparisonQuestion,
  decodeComparisonQuestion,
  startComparison,
} from './address-comparison.ts';

const ops = new URL('https://chat.example/ops');

function compare(other: string) {
  const { question, verdictOf } = startComparison(ops, 'slack chat.example');
  const answer = answerComparison(
    decodeComparisonQuestion(question) as ComparisonQuestion,
    new URL(other),
  ) as Uint8Array;
  return { question, answer, verdict: verdictOf(answer) };
}

it.each([
  ['https://chat.example/ops', 'equal'],
  ['https://user:secret@chat.example/ops', 'equal'],
  ['https://chat.example/shop-413', 'different'],
])('the address %s is %s', (other, verdict) => expect(compare(other).verdict).toBe(verdict));

it('two comparisons of one address share no point, so that a guess can be compared with nothing', () => {
  const points = [compare(ops.href), compare(ops.href)].flatMap(({ question, answer }) => [
    question.slice(-32).join(),
    answer.slice(1, 33).join(),
    answer.slice(33).join(),
  ]);
  expect(new Set(points).size).toBe(6);
});

it('the refusal of release 0.10.0 is a verdict, and a busy or malformed answer is none', () => {
  const answers = [[3], [1], [0, 1], [0, ...new Uint8Array(64).fill(255)]].map((bytes) => Uint8Array.from(bytes));
  expect(answers.map(startComparison(ops, '').verdictOf)).toEqual(['unable', undefined, undefined, undefined]);
  expect(answerComparison({ name: '', point: 'ff'.repeat(32) }, ops)).toBeNull();
});
