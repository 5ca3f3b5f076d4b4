/** Checks that findings which a node once reported are also in its past: in `?at=` and in its events. */
import { type EventsResponse, type FindingsResponse, type NodesResponse, paths } from '@starling/contract';
import { eventually } from '../../support/eventually.js';

/** The event types that stand for a finding, by the id of the finding. All other findings are named in `conditions`. */
const eventTypes: Readonly<Record<string, readonly string[]>> = {
  missing: ['failed'],
  'shut-down': ['left'],
  'cut-off': ['cut-off'],
};

/** @param get requests a path from the node that gave the answer `moment` */
export async function expectInPast(
  moment: FindingsResponse,
  get: <Answer>(path: string) => Promise<Answer | null>,
): Promise<void> {
  // A node that has just started does not log the silence of the nodes that it remembers.
  const findings = moment.findings.filter(({ cause }) => cause !== 'silent');
  let lacking = ['an answer'];
  const probe = async (): Promise<boolean> => {
    const past = await get<NodesResponse>(`${paths.nodes}?at=${moment.asOf.time}`);
    const answer = await get<EventsResponse>(paths.events);
    if (past === null || answer === null) return false;
    lacking = findings.flatMap(({ key, id, node, sentence }) => {
      const hasEvent = answer.events.some(
        (event) =>
          (event.node ?? '') === node && (event.conditions?.includes(id) ?? eventTypes[id]?.includes(event.type)),
      );
      const isInPast = past.findings?.some((finding) => finding.key === key);
      return [...(isInPast ? [] : [`"${sentence}" in ?at=`]), ...(hasEvent ? [] : [`"${sentence}" in the events`])];
    });
    return lacking.length === 0;
  };
  await eventually(() => `${moment.asOf.name} has ${lacking.join(' and ')}`, probe, 60_000, 500);
}
