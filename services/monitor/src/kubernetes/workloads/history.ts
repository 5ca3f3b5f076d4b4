/** Follows one workload over time, and decides from its status whether the workload is dead. */
import type { ClusterWorkload } from '../../platform/kubernetes/cluster.ts';
import type { PodFacts } from '../../records/kubernetes/report-facts.ts';
import { describeProblem } from '../../records/kubernetes/report-texts.ts';
import type { WorkloadProblem } from '../../records/kubernetes/workload-types.ts';
import { Sustained } from '../../platform/sustained.ts';
import { type Hindrance, type Reason, reasons } from './obstacles.ts';

/**
 * A workload without a ready pod is reported after a grace time, which allows for a slow start after a drain or a rollout.
 * If an event shows that waiting will not help, this share of the grace time is enough.
 */
export const certainShare = 0.4;
/** A crashing container is ready for a moment after each restart, so pods must stay ready for this share of the grace time. */
const steadyShare = 0.2;
/**
 * A workload that keeps losing its last ready pod to a restart has one lasting fault. The fault is suspected from the second
 * loss within the window, is reported at the third, and ends when no pod has been lost for `holdMs`.
 */
const losses = { count: 3, windowMs: 15 * 60_000, holdMs: 5 * 60_000, minReadyMs: 4_000 } as const;
const restartReasons: readonly (Reason | undefined)[] = ['out-of-memory', 'liveness', 'crash'];
/** A workload that died longer than this before anybody watched counts as abandoned. */
const maxUnseenOutageMs = 10 * 60_000;

/** Recognizes a workload that has died while the watchers were starting or restarting. */
function hasJustServed(met: Hindrance | undefined, nowMs: number): boolean {
  return met?.servedUntilMs !== undefined && nowMs - met.servedUntilMs < maxUnseenOutageMs;
}

export class WorkloadHistory {
  workload: ClusterWorkload;
  /** When all pods were last seen ready and up to date, as Unix time. Earlier warnings no longer matter. */
  completeAtMs = 0;
  wasAvailable: boolean;
  /** The last obstacle of the present fault. */
  hindrance: Hindrance | undefined;
  #lostAtMs: readonly number[] = [];
  #readyAtMs = 0;
  #revision: string;
  #stuckSinceMs: number | null = null;
  readonly #up = new Sustained();
  readonly #down: Sustained;

  /**
   * @param isNew true if the workload was created while this node was watching
   * @param inherited the problem of the workload that the earlier watchers have reported
   */
  constructor(workload: ClusterWorkload, isNew: boolean, inherited: WorkloadProblem | undefined, nowMs: number) {
    this.workload = workload;
    this.#revision = workload.revision;
    this.wasAvailable = inherited === undefined ? workload.ready > 0 && !isNew : inherited.type !== 'failed-start';
    const isDown = inherited !== undefined && inherited.type !== 'stuck-rollout';
    this.#down = new Sustained(isDown && inherited.isOverdue);
    if (isDown) this.#down.update(true, inherited.sinceMs, { forMs: Number.POSITIVE_INFINITY });
    else this.#stuckSinceMs = inherited?.sinceMs ?? null;
    if (inherited?.obstacle === undefined || inherited.isRecurring !== true) return;
    this.hindrance = { workload: workload.name, machine: '', reason: inherited.obstacle };
    this.#lostAtMs = [nowMs, nowMs];
  }

  get isOverdue(): boolean {
    return this.#down.isFiring;
  }

  get isComplete(): boolean {
    const { ready, desired, isRollingOut } = this.workload;
    return ready >= desired && !isRollingOut;
  }

  /**
   * Evaluates the present status. Returns a problem if the workload has no ready pod or its rollout is stuck.
   * @param isFinishing true if the containers exit with 0 and wait for their restart
   */
  // oxlint-disable-next-line complexity
  evaluate(met: Hindrance | undefined, isFinishing: boolean, nowMs: number, graceMs: number): WorkloadProblem | null {
    const { name, desired, ready, isPastDeadline, startupMs = 0 } = this.workload;
    this.#noteLoss(isFinishing, nowMs);
    const isSteady = this.#up.update(ready > 0, nowMs, { forMs: graceMs * steadyShare });
    // After a scale to zero, the next start is a first start again.
    this.wasAvailable = desired > 0 && (this.wasAvailable || isSteady || hasJustServed(met, nowMs));
    const isEmpty = desired > 0 && ready === 0 && !isFinishing;
    const isRepeated = this.#lostAtMs.length >= 2 && nowMs - Math.max(...this.#lostAtMs) < losses.holdMs;
    // Events are repeated rarely and expire, so the last obstacle stays until the workload has recovered.
    if (!isRepeated || !restartReasons.includes(this.hindrance?.reason) || restartReasons.includes(met?.reason))
      this.hindrance = met ?? this.hindrance;
    const isLoop = isRepeated && restartReasons.includes(this.hindrance?.reason);
    let forMs = graceMs * (met !== undefined && reasons[met.reason].mayPass !== true ? certainShare : 1);
    if (met?.reason === 'startup') forMs = Math.max(forMs, startupMs + graceMs * steadyShare);
    if (isLoop && !isEmpty) forMs = Number.POSITIVE_INFINITY;
    if (isLoop && this.#lostAtMs.length >= losses.count) forMs = 0;
    if (isEmpty || isLoop || isSteady || ready === 0) this.#down.update(isEmpty || isLoop, nowMs, { forMs });
    const isStuck = isPastDeadline && desired > 0 && !isFinishing;
    this.#stuckSinceMs = isStuck ? (this.#stuckSinceMs ?? nowMs) : null;
    const { sinceMs, isFiring } = this.#down;
    if (sinceMs === null && !isStuck) this.hindrance = undefined;
    const why: PodFacts = this.hindrance === undefined ? {} : { obstacle: this.hindrance.reason };
    if (sinceMs !== null && (isFiring || isEmpty || isLoop)) {
      const facts: PodFacts = { ...why, desiredPods: desired, ...(isLoop && { isRecurring: true }) };
      const reason = describeProblem(false, facts);
      return {
        type: this.wasAvailable ? 'outage' : 'failed-start',
        name,
        isOverdue: isFiring,
        sinceMs,
        reason,
        ...facts,
      };
    }
    if (this.#stuckSinceMs === null) return null;
    const reason = describeProblem(true, why);
    return { type: 'stuck-rollout', name, isOverdue: true, sinceMs: this.#stuckSinceMs, reason, ...why };
  }

  /** A container without a readiness probe is ready for a moment before each crash, and losing that moment does not count. */
  #noteLoss(isFinishing: boolean, nowMs: number): void {
    const { ready, desired, revision } = this.workload;
    const isReset = revision !== this.#revision || desired === 0 || isFinishing;
    const isLost = ready === 0 && this.#readyAtMs - (this.#up.sinceMs ?? nowMs) >= losses.minReadyMs;
    if (ready > 0) this.#readyAtMs = nowMs;
    const recent = this.#lostAtMs.filter((atMs) => nowMs - atMs < losses.windowMs);
    this.#lostAtMs = isReset ? [] : [...recent, ...(isLost ? [nowMs] : [])].slice(-losses.count);
    this.#revision = revision;
  }
}
