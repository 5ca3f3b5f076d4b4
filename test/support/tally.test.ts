import { expect, it } from 'vitest';
import { Tally } from './tally.ts';

function file(name: string, status: string, ...tests: [title: string, status: string][]) {
  return { name, status, assertionResults: tests.map(([fullName, result]) => ({ fullName, status: result })) };
}

it('a skip counts as a failure unless it is allowed', () => {
  const tally = new Tally((place, title) => place === 'a.test.ts' && title === 'allowed');
  const result = file('a.test.ts', 'passed', ['runs', 'passed'], ['allowed', 'skipped'], ['other', 'pending']);
  tally.addRun('fast', [result], 0);
  expect(tally.summary).toBe('1 passed, 1 failed, 1 skipped');
  expect(tally.lines).toEqual(['skipped: a.test.ts: allowed', 'failed: a.test.ts: unexpected skip: other']);
});

it('a file whose set-up fails is one failure, and its tests do not count as skipped', () => {
  const tally = new Tally(() => true);
  tally.addRun('fast', [file('a.test.ts', 'failed', ['first', 'skipped'], ['second', 'skipped'])], 1);
  expect(tally.summary).toBe('0 passed, 1 failed, 0 skipped');
});

it('an error outside the tests fails the run by its exit code', () => {
  const tally = new Tally(() => true);
  tally.addRun('fast', [file('a.test.ts', 'passed', ['runs', 'passed'])], 1);
  expect(tally.summary).toBe('1 passed, 1 failed, 0 skipped');
});
