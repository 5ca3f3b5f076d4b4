/**
 * The id of an incident is a hash of its finding's key and its start, such as `3fa2c41d-1798272000`. Nodes see the start a few
 * seconds apart, so a node that does not know an id looks for the incident with the same hash at that time.
 */
import type { Finding } from './types.ts';

export function incidentIdOf(key: string, startMs: number): string {
  return `${hashOf(key)}-${Math.max(0, Math.floor(startMs / 1_000))}`;
}

/**
 * Returns the value of the label `incident` for Alertmanager and Prometheus. The label omits the time of an incident's
 * id, since nodes see a start a few seconds apart, and alerts with different labels would not be deduplicated.
 */
export function incidentLabelOf(causeKey: string): string {
  return hashOf(causeKey);
}

/** Returns the id of the incident of a present finding, which is the id in its messages. `now` is ISO 8601. */
export function incidentIdOfFinding(
  { key, since, incident }: Pick<Finding, 'key' | 'since' | 'incident'>,
  now: string,
): string {
  return incident ?? incidentIdOf(key, Date.parse(since ?? now));
}

/** Returns null if the text is not an incident id. */
export function parseIncidentId(id: string): { readonly hash: string; readonly startMs: number } | null {
  const [, hash, seconds] = /^([0-9a-f]{8})-(\d{1,13})$/.exec(id) ?? [];
  return hash === undefined ? null : { hash, startMs: Number(seconds) * 1_000 };
}

/** FNV-1a with 32 bits, over the UTF-16 code units. */
function hashOf(key: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0');
}
