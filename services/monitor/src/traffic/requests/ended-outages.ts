/**
 * The counts of real requests need minutes to raise an alarm, whereas a probe needs seconds. After a short outage, the alarm
 * can therefore come when the site works again. Such an alarm tells only of harm that has ended, so it sends no message
 * unless later requests fail too.
 */
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import type { Needs } from '../../core/feature/needs.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';
import { endOf } from '../../core/incidents/incident.ts';
import { countsSiteOf } from '../../records/counted-sites.ts';
import { alarmsIn, placedCounters, stepMs } from '../../records/request-counts.ts';

/** The step in which a site recovers still has bad answers, and a stalled node ends that step late. */
const lastBadStepMs = 2 * stepMs;

export function withEndedOutages(
  findings: readonly Finding[],
  view: FinderView,
  { lastFindings, loggedIncidents }: Needs<'lastFindings' | 'loggedIncidents'>,
): readonly Finding[] {
  // An alarm that has alerted during the outage stays an alert until its own end.
  const hasAlerted = ({ key }: Finding): boolean =>
    lastFindings().some((previous) => previous.key === key && previous.isQuiet !== true);
  const isExplained = (alarm: Finding): boolean => {
    const counters = placedCounters(view, alarmsIn).filter(({ name }) => name === factsOf(alarm).counted);
    const harmUntilMs = Math.max(
      ...counters.map(({ node, harmUntilMs: untilMs }) =>
        untilMs === undefined ? Infinity : view.localTime(node, untilMs),
      ),
    );
    return loggedIncidents().some((entry) => {
      const { finding, outcome, startMs } = entry;
      if (finding.cause !== 'check-down' || !countsSiteOf(alarm, finding)) return false;
      // A node that has stalled learns of the alarm and of the recovery at once, and has not closed the entry yet.
      const hasEnded =
        outcome === 'resolved' || (outcome === 'open' && findings.every(({ key }) => key !== finding.key));
      const endMs = Math.min(endOf(entry), Date.parse(view.asOf.time));
      return (
        hasEnded && startMs <= harmUntilMs && startMsOf(alarm) <= endMs + stepMs && harmUntilMs <= endMs + lastBadStepMs
      );
    });
  };
  return findings.map((finding) => {
    const isAlarm = finding.cause === 'requests-failing' || finding.cause === 'requests-slow';
    return isAlarm
      ? withQuietIf(finding, { 'told-with-cause': !hasAlerted(finding) && isExplained(finding) })
      : finding;
  });
}
