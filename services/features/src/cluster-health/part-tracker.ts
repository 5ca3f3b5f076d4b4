/**
 * Turns single probe results into a stable state for each of cluster DNS, Services and the API server, with hysteresis.
 */
import type { Now } from '@starling/gossip';
import type { RoundResult } from './probe-round.js';
import { type ClusterPart, clusterParts, type PartHealth } from './record.js';

interface TrackedPart {
  readonly health: PartHealth;
  /** When the component (cluster DNS, Services or the API server) entered its present state, by the monotonic clock. */
  readonly changedAtMs: number;
  readonly hasLastProbePassed: boolean;
}

export class PartTracker {
  readonly #parts = new Map<ClusterPart, TrackedPart>();

  /**
   * Starts with the failures that were saved before a restart, so that their findings do not resolve and fire again.
   */
  constructor(saved: readonly PartHealth[] = []) {
    for (const health of saved) this.#parts.set(health.part, { health, changedAtMs: 0, hasLastProbePassed: false });
  }

  get parts(): PartHealth[] {
    return clusterParts.flatMap((part) => this.#parts.get(part)?.health ?? []);
  }

  /**
   * Updates the states of Kubernetes DNS, Services and the API server with new probe results. New failures are ignored
   * while this node reaches no other node, because its whole network is then probably down.
   */
  update(result: RoundResult, now: Now, windowMs: number, isCutOff: boolean): void {
    for (const part of clusterParts) {
      const failure = result[part];
      const before = this.#parts.get(part);
      if (failure === undefined) this.#parts.delete(part);
      else if (failure === null) this.#parts.set(part, afterSuccess(part, before, now, windowMs));
      else if (isCutOff && before?.health.state !== 'failed') this.#parts.delete(part);
      else this.#parts.set(part, afterFailure(part, failure, before, now, windowMs));
    }
  }
}

function afterSuccess(part: ClusterPart, before: TrackedPart | undefined, now: Now, windowMs: number): TrackedPart {
  const passed = { changedAtMs: now.monotonicMs, hasLastProbePassed: true };
  // After a failure, two probes in a row must pass before the state changes to `recovered`.
  if (before?.health.state === 'failed')
    return { ...passed, health: before.hasLastProbePassed ? { ...before.health, state: 'recovered' } : before.health };
  if (before?.health.state === 'recovered' && now.monotonicMs - before.changedAtMs < windowMs / 2) return before;
  return { ...passed, health: { part, state: 'working', sinceMs: 0, reason: '' } };
}

function afterFailure(
  part: ClusterPart,
  reason: string,
  before: TrackedPart | undefined,
  now: Now,
  windowMs: number,
): TrackedPart {
  const failed = { changedAtMs: now.monotonicMs, hasLastProbePassed: false };
  if (before === undefined || before.health.state === 'working')
    return { ...failed, health: { part, state: 'failing', sinceMs: Math.round(now.wallMs), reason } };
  if (before.health.state === 'failing' && now.monotonicMs - before.changedAtMs < windowMs) return before;
  // Keep the first error text of a lasting failure, so that a varying text does not cause a new publication each time.
  return {
    ...failed,
    health: { ...before.health, state: 'failed', ...(before.health.state !== 'failed' && { reason }) },
  };
}
