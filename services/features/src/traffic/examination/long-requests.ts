/**
 * A router that passes on long polls waits for its backend, just as a router before a hung backend does. Its counts tell the
 * two apart: long polls end with good answers, and leave the fast answers as they were (requests/counter-judge.ts).
 */
import { factsOf, type Finding } from '@starling/contract';
import type { FinderView } from '../../core/finder.js';
import { type CountedRequests, requestCountsKind } from '../../records/request-counts.js';

/** This share of slow answers would have opened an alarm if visitors were worse off. */
const alarmingShare = 0.28;

/** Drops the findings about such waits, so that they neither warn nor pass for the cause of another site's harm. */
export function withoutHarmlessWaits(
  findings: readonly Finding[],
  { record }: Pick<FinderView, 'record'>,
): readonly Finding[] {
  return findings.filter((finding) => {
    if (finding.cause !== 'service-waiting') return true;
    const { reporter, waitingUnit } = factsOf(finding);
    const counters = reporter === undefined ? [] : (record(requestCountsKind, reporter)?.counters ?? []);
    return !counters.some((counter) => counter.unit === waitingUnit && hasLongRequests(counter));
  });
}

/** A doubtful counter is about to decide whether its slow answers do harm. */
function hasLongRequests({ alarm, state, slow, failed, timed }: CountedRequests): boolean {
  if (alarm !== null || slow <= failed) return false;
  return state === 'doubtful' || (state === 'usual' && slow >= alarmingShare * timed);
}
