/**
 * The state of the Kubernetes probes that is saved to disk, so that a pod which restarts during a fault still diagnoses
 * it.
 */
import { isIP } from 'node:net';
import type { StoredFileOptions } from '../feature.js';
import { maxEndpoints, type ProbeKnowledge } from './probe-round.js';
import { clusterParts, type PartHealth } from './record.js';

export interface SavedHealth extends ProbeKnowledge {
  readonly failed: readonly PartHealth[];
}

export const healthFile: StoredFileOptions = {
  name: 'cluster-health.json',
  maxBytes: 16_384,
  content: 'state of the Kubernetes probes',
};

export const nothingSaved: SavedHealth = { endpoints: [], hasNameResolved: false, failed: [] };

/** @throws Error if the file is damaged */
export function parseSavedHealth(text: string): SavedHealth {
  const { endpoints, hasNameResolved, failed } = JSON.parse(text) as SavedHealth;
  const isValid =
    endpoints.every(({ host, port }) => isIP(host) !== 0 && Number.isInteger(port) && port > 0 && port < 65_536) &&
    failed.every(({ sinceMs, reason }) => Number.isSafeInteger(sinceMs) && sinceMs >= 0 && typeof reason === 'string');
  if (!isValid) throw new Error('The file is damaged');
  return {
    endpoints: endpoints.slice(0, maxEndpoints),
    hasNameResolved: hasNameResolved === true,
    failed: failed.filter(({ part, state }) => clusterParts.includes(part) && state === 'failed'),
  };
}
