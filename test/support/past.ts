/** Compares the findings that a node once reported with its past: with `?at=` and with its events. */
import type { EventsResponse } from '@starling/contract';
import type { FindingsResponse, MonitorNodesResponse } from '@starling/monitor/api';

/** The event types that stand for a finding, by the id of the finding. All other findings are named in `conditions`. */
const eventTypes: Readonly<Record<string, readonly string[]>> = {
  missing: ['failed'],
  'shut-down': ['left'],
  'cut-off': ['cut-off'],
};

/** Describes each finding of the moment that the past lacks. */
export function findAbsentFromPast(
  moment: FindingsResponse,
  past: MonitorNodesResponse,
  { events }: EventsResponse,
): string[] {
  // A node that has just started does not log the silence of the nodes that it remembers.
  const findings = moment.findings.filter(({ cause }) => cause !== 'silent');
  return findings.flatMap(({ key, id, node, sentence }) => {
    const hasEvent = events.some(
      (event) =>
        (event.node ?? '') === node && (event.conditions?.includes(id) ?? eventTypes[id]?.includes(event.type)),
    );
    const isInPast = past.findings?.some((finding) => finding.key === key);
    return [...(isInPast ? [] : [`"${sentence}" in ?at=`]), ...(hasEvent ? [] : [`"${sentence}" in the events`])];
  });
}
