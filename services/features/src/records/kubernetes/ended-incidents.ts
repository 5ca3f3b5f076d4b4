/** The summary of an incident that has ended. The machines record of release 0.7.0 carries such summaries (PROTOCOL 4.17). */
import { field } from '../fields.js';

export const subjectTypes = ['node', 'pair', 'zone', 'network'] as const;
export const severities = ['warning', 'critical'] as const;
export const outcomes = ['resolved', 'replaced', 'removed', 'withdrawn', 'unknown'] as const;

export interface EndedIncident {
  readonly id: string;
  /** Unix times by the clock of the publisher. */
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: (typeof outcomes)[number];
  readonly severity: (typeof severities)[number];
  readonly subjectType: (typeof subjectTypes)[number];
  /** The id of the node that the finding was about; empty for another subject. */
  readonly node: string;
  readonly name: string;
  readonly cause: string;
  readonly findingId: string;
  readonly title: string;
  readonly text: string;
}

const maxEndedIncidents = 20;

const endedIncidentField = field.object<EndedIncident>({
  id: field.text(32),
  startMs: field.time,
  endMs: field.time,
  outcome: field.oneOf(outcomes),
  severity: field.oneOf(severities),
  subjectType: field.oneOf(subjectTypes),
  node: field.text(64),
  name: field.text(96),
  cause: field.text(48),
  findingId: field.text(192),
  title: field.text(160),
  text: field.text(120),
});

export const endedIncidentsField = field.list(endedIncidentField, maxEndedIncidents);
