/**
 * A router that passes on long polls waits for its backend, just as a router before a hung backend does. Its counts tell the
 * two apart: long polls end with good answers, and leave the fast answers as they were (requests/counter-judge.ts).
 */
import { groupBy } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { type CountedRequests, requestCountsKind } from '../../records/request-counts.ts';

/** This share of slow answers would have opened an alarm if visitors were worse off. */
const alarmingShare = 0.28;

/** A wait may last this many times as long as the mean of the long requests. */
const durationMargin = 1.5;

/**
 * Drops the findings about such waits. A counter does not name its backend, so it explains a wait only if its long requests
 * last as long as that wait, and if no second wait of the router fits too. The hang of another backend therefore stays.
 */
export function withoutHarmlessWaits(
  findings: readonly Finding[],
  { record }: Pick<FinderView, 'record'>,
): readonly Finding[] {
  const waits = findings.filter(({ cause }) => cause === 'service-waiting');
  const harmless = [...groupBy(waits, (wait) => factsOf(wait).reporter)].flatMap(([reporter, ofReporter]) => {
    const counters = reporter === undefined ? [] : (record(requestCountsKind, reporter)?.counters ?? []);
    return counters.filter(hasLongRequests).flatMap((counter) => {
      const fitting = ofReporter.filter((wait) => fits(wait, counter));
      return fitting.length === 1 ? fitting : [];
    });
  });
  return findings.filter((finding) => !harmless.includes(finding));
}

function fits(wait: Finding, { unit, meanMs, timed, slow }: CountedRequests): boolean {
  const waitMs = 1_000 * Number(wait.evidence['waitSeconds']);
  return factsOf(wait).waitingUnit === unit && waitMs <= (durationMargin * meanMs * timed) / slow;
}

/** A doubtful counter is about to decide whether its slow answers do harm. */
function hasLongRequests({ alarm, state, slow, failed, timed }: CountedRequests): boolean {
  if (alarm !== null || slow <= failed) return false;
  return state === 'doubtful' || (state === 'usual' && slow >= alarmingShare * timed);
}
