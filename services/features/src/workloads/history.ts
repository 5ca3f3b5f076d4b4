/** Follows one workload over time, and decides from its status whether the workload is dead. */
import { formatCount } from '@starling/contract';
import type { ClusterWorkload } from '../shared/kubernetes/cluster.js';
import type { WorkloadReport } from '../shared/kubernetes/workloads-record.js';
import { Sustained } from '../shared/sustained.js';
import { type Reason, reasons } from './obstacles.js';

/**
 * A workload without a ready pod is reported after a grace time, which allows for a slow start after a drain or a rollout.
 * If an event shows that waiting will not help, this share of the grace time is enough.
 */
export const certainShare = 0.4;
/** A crashing container is ready for a moment after each restart, so pods must stay ready for this share of the grace time. */
const steadyShare = 0.2;

export class WorkloadHistory {
  workload: ClusterWorkload;
  /** When all pods were last seen ready and up to date, as Unix time. Earlier warnings no longer matter. */
  completeAtMs = 0;
  #wasAvailable: boolean;
  #reason: Reason | undefined;
  #stuckSinceMs: number | null = null;
  readonly #up = new Sustained();
  readonly #down: Sustained;

  /**
   * @param isNew true if the workload was created while this node was watching
   * @param inherited the report of the earlier watchers about the workload
   */
  constructor(workload: ClusterWorkload, isNew: boolean, inherited: WorkloadReport | undefined) {
    this.workload = workload;
    this.#wasAvailable = inherited === undefined ? workload.ready > 0 && !isNew : inherited.state !== 'down';
    const isDown = inherited !== undefined && inherited.state !== 'stuck';
    this.#down = new Sustained(isDown && inherited.isOverdue);
    if (isDown) this.#down.update(true, inherited.sinceMs, { forMs: Number.POSITIVE_INFINITY });
    else this.#stuckSinceMs = inherited?.sinceMs ?? null;
  }

  get isComplete(): boolean {
    const { ready, desired, isRollingOut } = this.workload;
    return ready >= desired && !isRollingOut;
  }

  /**
   * Evaluates the present status. Returns a report if the workload has no ready pod or its rollout is stuck.
   * @param isFinishing true if the containers exit with 0 and wait for their restart
   */
  evaluate(reason: Reason | undefined, isFinishing: boolean, nowMs: number, graceMs: number): WorkloadReport | null {
    const { name, desired, ready, isPastDeadline } = this.workload;
    const isSteady = this.#up.update(ready > 0, nowMs, { forMs: graceMs * steadyShare });
    // After a scale to zero, the next start is a first start again.
    this.#wasAvailable = desired > 0 && (this.#wasAvailable || isSteady);
    const isEmpty = desired > 0 && ready === 0 && !isFinishing;
    const isCertain = reason !== undefined && reasons[reason].mayPass !== true;
    if (isEmpty || isSteady || ready === 0)
      this.#down.update(isEmpty, nowMs, { forMs: graceMs * (isCertain ? certainShare : 1) });
    const isStuck = isPastDeadline && desired > 0 && !isFinishing;
    this.#stuckSinceMs = isStuck ? (this.#stuckSinceMs ?? nowMs) : null;
    const { sinceMs, isFiring } = this.#down;
    // Events are repeated rarely and expire, so the last reason stays until the workload has recovered.
    this.#reason = sinceMs === null && !isStuck ? undefined : (reason ?? this.#reason);
    const why = this.#reason === undefined ? '' : `: ${reasons[this.#reason].text}`;
    if (sinceMs !== null && (isFiring || isEmpty)) {
      const count = desired === 1 ? 'its only pod is not ready' : `0 of ${formatCount(desired)} pods are ready`;
      return { name, state: this.#wasAvailable ? 'died' : 'down', isOverdue: isFiring, sinceMs, reason: count + why };
    }
    if (this.#stuckSinceMs === null) return null;
    const text = `the rollout has passed its deadline${why}`;
    return { name, state: 'stuck', isOverdue: true, sinceMs: this.#stuckSinceMs, reason: text };
  }
}
