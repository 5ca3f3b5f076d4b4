import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../support/findings.ts';
import { judge } from './judge.ts';
import { systemOf } from './system.ts';
import { Waits } from './waits.ts';

const noteOf = (...quietReasons: string[]): Finding => ({ ...findingOf('a', 'missing'), isQuiet: true, quietReasons });

/** Returns what the judge says of a run in which a node has these findings at each second. */
function violationsOf(seconds: number, findingsAt: (second: number) => Finding[]): string[] {
  const waits = new Waits();
  for (let second = 0; second <= seconds; second += 10) waits.observe('host-1', findingsAt(second), second * 1_000);
  const run = { system: systemOf([]), deeds: [], harms: [], messages: [], startMs: 0, endMs: seconds * 1_000 };
  return judge({ ...run, longWaits: waits.errors }).violations.map(({ property, text }) => `${property}: ${text}`);
}

it('a finding that waits longer than its reason allows fails the run', () => {
  expect(violationsOf(330, () => [noteOf('planned-stop')])).toEqual([]);
  expect(violationsOf(600, () => [noteOf('planned-stop')])).toEqual([
    expect.stringMatching(/^waited: at 340 s, ".*" had been quiet as planned-stop for more than 300 s$/),
  ]);
});

it('a wait that has ended counts anew, and a lasting reason has no limit', () => {
  expect(violationsOf(600, (second) => (second === 300 ? [] : [noteOf('planned-stop')]))).toEqual([]);
  expect(violationsOf(7_200, () => [noteOf('muted')])).toEqual([]);
});

it('each planned stop has its own wait, but a new cause prolongs no other wait', () => {
  const withNewCause = (name: string) => (second: number) => [{ ...noteOf(name), causeKey: String(second >> 7) }];
  expect(violationsOf(600, withNewCause('planned-stop'))).toEqual([]);
  expect(violationsOf(600, withNewCause('just-started'))).toHaveLength(1);
});

it('a finding that is quiet without a reason fails the run', () => {
  expect(violationsOf(0, () => [noteOf()])).toEqual([expect.stringContaining('was quiet without a reason')]);
});
