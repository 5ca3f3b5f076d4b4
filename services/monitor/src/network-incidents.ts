/** Joins this node's incident log with the incidents in the signed histories of the nodes. */
import { groupByEach, type TimelineEvent } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { EventSelection, NetworkReader, WasDown } from '@starling/telemetry/view';
import { eventsOfIncident, startTypeOf } from './core/incidents/events.ts';
import type { LoggedIncident } from './core/incidents/incident.ts';
import { withdrawalsKind } from './core/rules/withdrawals.ts';
import { recordedIncidents } from './recorded-incidents.ts';

const outageTypes: ReadonlySet<TimelineEvent['type']> = new Set(['suspect', 'failed', 'left']);

/**
 * Returns the one list of the past, for all nodes or for the node `only`: this node's incident log (`logged`), and the
 * incidents in the nodes' published histories that the log lacks.
 */
export async function networkIncidents(
  view: NetworkReader,
  logged: readonly LoggedIncident[],
  only?: NodeId,
): Promise<LoggedIncident[]> {
  const loggedByNode = groupByEach(logged, ({ finding }) => finding.subject.nodes);
  const recorded = await view.mapSignedIncidents(
    (node, incidents) =>
      recordedIncidents(node, incidents, loggedByNode.get(node.id) ?? [], view.record(withdrawalsKind, node.id)),
    only,
  );
  return [...(only === undefined ? logged : (loggedByNode.get(only) ?? [])), ...recorded];
}

/** Returns the incidents, stops and starts since the Unix time `fromMs` as events, oldest first. */
export function networkEvents(
  view: NetworkReader,
  fromMs: number,
  {
    logged = [],
    ...selection
  }: Omit<EventSelection, 'moreEvents'> & { readonly logged?: readonly LoggedIncident[] } = {},
): Promise<TimelineEvent[]> {
  // A node's own record of an outage replaces the incident, because the record also gives the reason.
  const moreEvents = async (wasDown: WasDown): Promise<TimelineEvent[]> =>
    (await networkIncidents(view, logged, selection.node))
      .filter(
        (incident) => !outageTypes.has(startTypeOf(incident)) || !wasDown(incident.finding.node, incident.startMs),
      )
      .flatMap(eventsOfIncident);
  return view.events(fromMs, { ...selection, moreEvents });
}
