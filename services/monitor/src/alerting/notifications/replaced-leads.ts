/** Finds the messages that still speak for an incident after its lead has been replaced. */
import { factsOf } from '@starling/monitor/api';
import { rootOf } from '../../core/incidents/problem.ts';
import type { ProblemNews } from './problem-news.ts';

/**
 * Returns the causes that people know, if a lead has replaced them and has vanished before its own message. The victim stays
 * with such a cause while it recovers, and so gets neither an update nor a second end.
 */
export function replacedCausesOf(victim: ProblemNews, all: Iterable<ProblemNews>): ProblemNews[] {
  const root = rootOf(victim.problem);
  if (root.state !== 'unknown' || !victim.isListed) return [];
  return [...all].filter(
    (other) => other.problem.state === 'inhibited' && rootOf(other.problem) === root && other.hasOwnMessage,
  );
}

/** Returns the announced harm of a replaced lead. That harm speaks for the lead if people hear nothing of the new cause. */
export function announcedHarmOf({ problem, finding }: ProblemNews, all: Iterable<ProblemNews>): ProblemNews[] {
  const { symptom } = factsOf(finding);
  if (problem.state !== 'inhibited' || symptom === undefined) return [];
  return [...all].filter((harm) => harm.finding.about === symptom && harm.hasOwnMessage && harm.isAlerting);
}
