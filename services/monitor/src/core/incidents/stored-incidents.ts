/** The format of the files `incidents.json` and `incidents-recent.json`. */
import { maxTimeMs } from '@starling/contract';
import type { LoggedIncident } from './incident.ts';

export function formatIncidents(incidents: readonly LoggedIncident[]): string {
  return `${JSON.stringify({ incidents })}\n`;
}

/**
 * Parses the saved incidents. Unknown fields are allowed, so that a later release can add some.
 * @throws Error if the file is damaged
 */
export function parseIncidents(text: string): readonly LoggedIncident[] {
  const { incidents } = JSON.parse(text) as { readonly incidents: readonly LoggedIncident[] };
  if (!incidents.every(isValid)) throw new Error('The file has an unknown format.');
  return incidents;
}

function isValid({ id, outcome, startMs, lastMs, finding, steps }: LoggedIncident): boolean {
  const versions = [finding, ...steps];
  const texts = [id, outcome, finding.key, finding.cause, finding.id, finding.node, finding.name, finding.sentence];
  return (
    [...texts, ...versions.map(({ text }) => text)].every((text) => typeof text === 'string') &&
    [startMs, lastMs].every((timeMs) => Number.isFinite(timeMs) && Math.abs(timeMs) <= maxTimeMs) &&
    versions.every(({ evidence }) => evidence instanceof Object) &&
    Array.isArray(finding.subject.nodes)
  );
}
