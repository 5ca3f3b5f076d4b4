/** The entries of the timeline with the monitor: problems come from the incident log, and everything else from the events. */
import { printable } from '@starling/contract';
import { describeFinding, titleOf } from '@starling/monitor/api';
import type { DatedEvent } from '../../domain/timeline.ts';
import { type DatedProblem, timelineEntries, type TimelineEntry } from '../../domain/timeline-entries.ts';
import type { DatedIncident } from './logged-incidents.ts';

const problemTypes: ReadonlySet<string> = new Set([
  'suspect',
  'failed',
  'cut-off',
  'equivocation',
  'clock',
  'condition',
]);

/** Returns true if the incident log says all that the event says. Only the event of a node's return gives the reason. */
export function repeatsIncident({ event: { type, conditions } }: DatedEvent): boolean {
  return problemTypes.has(type) || (type === 'recovered' && conditions !== undefined);
}

/** Returns the entries, newest first. */
export function entriesWithIncidents(
  events: readonly DatedEvent[],
  incidents: readonly DatedIncident[],
  memberNoun = 'machine',
): TimelineEntry[] {
  const findings = new Map(incidents.map((incident) => [problemOf(incident), incident.finding]));
  return timelineEntries(events, memberNoun, {
    problems: [...findings.keys()],
    titleOf: (problems) => {
      const [first, ...others] = problems.flatMap((problem) => findings.get(problem) ?? []);
      return first === undefined ? '' : titleOf([first, ...others], memberNoun);
    },
  });
}

function problemOf({ id, outcome, finding, fromMs, untilMs }: DatedIncident): DatedProblem {
  return {
    key: id,
    kind: finding.cause,
    fromMs,
    untilMs,
    outcome,
    node: finding.node || null,
    text: printable(describeFinding(finding)),
    severity: finding.severity,
    page: finding.since === null ? null : { incident: id },
  };
}
