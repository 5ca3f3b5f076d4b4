import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import type { FinderView } from '../../core/findings/finder.ts';
import { withoutHarmlessWaits } from './long-requests.ts';

it.each([
  [{ state: 'doubtful', slow: 20 }, false],
  [{ state: 'usual', slow: 150 }, false],
  [{ state: 'usual', slow: 20 }, true],
  [{ state: 'doubtful', slow: 20, failed: 20 }, true],
  [{ state: 'doubtful', slow: 150, alarm: {} }, true],
  [{ state: 'usual', slow: 150, unit: 'caddy.service' }, true],
])('with the counts %o, the wait of nginx is a finding: %s', (counts, isKept) => {
  expect(keptWaits(counts, [29])).toHaveLength(Number(isKept));
});

it("one site's long polls hide no hang of another backend", () => {
  const polls = { state: 'usual', slow: 150 };
  expect(keptWaits(polls, [29, 60])).toEqual([60]);
  expect(keptWaits(polls, [29, 10])).toEqual([29, 10]);
});

/** Each slow request takes 30 s. */
function keptWaits(counts: { readonly slow: number }, seconds: readonly number[]): unknown[] {
  const findings = seconds.map((waitSeconds) => ({
    cause: 'service-waiting',
    evidence: { reporter: 'a', waitingUnit: 'nginx.service', waitSeconds },
  }));
  const counters = [
    { unit: 'nginx.service', timed: 300, meanMs: 100 * counts.slow, failed: 0, alarm: null, ...counts },
  ];
  const record = (() => ({ counters })) as FinderView['record'];
  return withoutHarmlessWaits(findings as unknown as Finding[], { record }).map(
    ({ evidence }) => evidence['waitSeconds'],
  );
}
