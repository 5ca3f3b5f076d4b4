/** Converts the start and the end of an incident to events for the timeline. */
import type { TimelineEvent } from '@starling/contract';
import { describeEnd } from '@starling/monitor/api';
import { kindOf, isAbsence } from '../findings/finding-kinds.ts';
import { withText } from '../findings/finder.ts';
import type { LoggedIncident } from './incident.ts';

/**
 * Maps some finding ids to a dedicated type of timeline event: a `missing` node gives a `failed` event, for example.
 * All other findings give a `condition` event.
 */
const ownTypes: ReadonlyMap<string, TimelineEvent['type']> = new Map([
  ['missing', 'failed'],
  ['silent', 'suspect'],
  ['shut-down', 'left'],
  ['cut-off', 'cut-off'],
  ['key-shared', 'equivocation'],
  ['clock', 'clock'],
]);

/** Returns the event type for the start of an incident. */
export function startTypeOf({ finding }: LoggedIncident): TimelineEvent['type'] {
  return (finding.isCondition ? undefined : ownTypes.get(finding.id)) ?? 'condition';
}

/** Returns true if the incident is about a node that went down or was cut off. */
export function isAboutPresence(incident: LoggedIncident): boolean {
  const type = startTypeOf(incident);
  return type === 'cut-off' || (type !== 'condition' && isAbsence(incident.finding));
}

/**
 * Returns an incident's timeline events: its start, and its end if the problem was resolved or is no longer monitored.
 */
export function eventsOfIncident(incident: LoggedIncident): TimelineEvent[] {
  const { finding, steps, startMs, lastMs, outcome } = incident;
  const { id, name, severity, subject } = finding;
  const type = startTypeOf(incident);
  // If a node was first "silent" and then "missing", omit the "silent" event, so that the timeline shows the outage
  // only once.
  if (type === 'suspect' && outcome !== 'open' && outcome !== 'resolved') return [];
  // If the event is about a node going down or coming back, leave out its list of alerts (`conditions`). API clients
  // rely on this: they read a `recovered` event without that list as "the node is back".
  const isPresence = isAboutPresence(incident);
  const isOfNetwork = subject.type !== 'node' || kindOf(finding.cause).class === 'network';
  const common = {
    node: finding.node || null,
    name,
    ...(!isPresence && { conditions: [id], severity }),
    ...(!isPresence && isOfNetwork && { nodes: subject.type === 'zone' ? [] : subject.nodes }),
  };
  const firstText = steps.find((step) => step.severity === severity)?.text ?? finding.text;
  const text = `${withText(finding, firstText).sentence}${outcome === 'unknown' ? '; end not seen' : ''}.`;
  const start: TimelineEvent = { type, ...common, time: new Date(startMs).toISOString(), text };
  if (outcome !== 'resolved' && outcome !== 'withdrawn') return [start];
  const time = new Date(lastMs).toISOString();
  const endText = outcome === 'resolved' ? describeEnd(finding) : `No longer watched: ${finding.sentence}`;
  return [start, { type: 'recovered', ...common, time, text: `${endText}.` }];
}
