/**
 * The state of the Kubernetes probes that is saved to disk, so that a pod which restarts during a fault still diagnoses
 * it.
 */
import { isIP } from 'node:net';
import { decodeStored, type StateDeclaration, stored } from '@starling/telemetry/records';
import { acceptedAfterMs } from '../../platform/learning.ts';
import { clusterDetailsKind, type Part } from './details-record.ts';
import { PartVote } from './part.ts';
import { maxEndpoints, type ProbeKnowledge } from './probe-round.ts';
import { clusterParts, type PartHealth } from './record.ts';

export interface SavedHealth extends ProbeKnowledge {
  readonly failed: readonly PartHealth[];
  /** The record of the cluster details in hexadecimal digits, with the optional parts and the usual durations. */
  readonly details?: string;
}

export const healthFile: StateDeclaration<SavedHealth> = {
  name: 'cluster-health.json',
  maxBytes: 16_384,
  content: 'state of the Kubernetes probes',
  schema: stored.object(
    {
      endpoints: stored.list(
        stored.object({ host: stored.text, port: { type: 'integer', minimum: 1, maximum: 65_535 } }),
      ),
      hasNameResolved: stored.boolean,
      failed: stored.list(
        stored.object({ part: stored.text, state: stored.text, sinceMs: stored.time, reason: stored.text }),
      ),
    },
    { details: stored.text },
  ),
  fromStored: ({ endpoints, hasNameResolved, failed, details }) =>
    endpoints.every(({ host }) => isIP(host) !== 0)
      ? {
          endpoints: endpoints.slice(0, maxEndpoints),
          hasNameResolved,
          failed: failed.filter(({ part, state }) => clusterParts.includes(part) && state === 'failed'),
          ...(details !== undefined && { details }),
        }
      : null,
};

/** Returns the votes of the previous run. An optional part that has failed for a day no longer counts as present. */
export function restoreVotes(saved: SavedHealth | null, nowMs: number): Map<Part, PartVote> {
  const details = decodeStored(clusterDetailsKind, saved?.details ?? '')?.parts ?? [];
  const votes = new Map<Part, PartVote>();
  for (const { part, state, sinceMs, quality } of details) {
    const failure = state === 'failed' ? { state, sinceMs, reason: '' } : undefined;
    if (failure === undefined || nowMs - sinceMs < acceptedAfterMs)
      votes.set(part, new PartVote(part, failure, quality));
  }
  for (const health of saved?.failed ?? [])
    votes.set(health.part, new PartVote(health.part, health, votes.get(health.part)?.details.quality));
  return votes;
}
