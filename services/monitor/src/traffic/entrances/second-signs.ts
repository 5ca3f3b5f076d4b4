/**
 * Some results of a request say nothing about the visitors until a second sign agrees:
 *
 * - A request that goes straight to the backend may fail only because a NetworkPolicy or a service mesh admits nobody but
 *   the router. The entrance is then `unseen`, which is a warning.
 * - A router answers 404 for a route that it has dropped or has not loaded. That status must not end an outage.
 * - A controller that refuses a connection may only be restarting (controller-restart.ts).
 */
import type { FinderView } from '../../core/findings/finder.ts';
import { isConclusive, isFailure, isUnreached } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { type Entrance, isExcused, isFailing } from '../../records/entrances/record.ts';
import { reportedService, reportedWorkload } from '../../records/kubernetes/reported-clusters.ts';
import { ControllerRestart } from './controller-restart.ts';
import { hasFailingRequests } from '../../records/request-counts.ts';
import { allowedOutageMs } from './entrance-checks.ts';

/** Keeps the evidence about the present run of failed requests to one entrance. */
export class SecondSigns {
  readonly #viewOf: () => FinderView;
  readonly #restart = new ControllerRestart();
  #isUnseen = false;
  #failingSinceMs: number | null = null;
  #confirmedSinceMs: number | null = null;
  /** The start of the failures that the backend itself has given, such as status 500. */
  #answeredSinceMs: number | null = null;
  /** True once such failures have become an outage, which only a good answer ends. */
  #isOutage: boolean;

  /** @param earlier what this node said before its restart, or what another prober says */
  constructor(viewOf: () => FinderView, earlier?: Pick<Entrance, 'state'>) {
    this.#viewOf = viewOf;
    this.#isOutage = earlier?.state === 'failing';
    if (earlier?.state === 'unseen') this.#failingSinceMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns the state to publish, given the state that follows from the answers alone. */
  stateOf(state: Entrance['state']): Entrance['state'] {
    return this.#isUnseen && isOutage({ state }) ? 'unseen' : state;
  }

  /** @param result the result as the entrance's past has judged it */
  observe(result: ProbeResult, declaration: Declaration, nowMs: number): void {
    if (!isConclusive(result.outcome)) return;
    if (!isFailure(result.outcome) || declaration.isBypass !== true) {
      this.#isUnseen = false;
      // A failure on the visitors' way stays an outage if the requests then begin to skip the router.
      this.#isOutage = isFailure(result.outcome);
      this.#failingSinceMs = this.#confirmedSinceMs = this.#answeredSinceMs = null;
      return;
    }
    const hasAnswered = !mayLackAccess(result);
    this.#failingSinceMs ??= nowMs;
    this.#answeredSinceMs = hasAnswered ? (this.#answeredSinceMs ?? nowMs) : null;
    this.#isOutage ||= nowMs - (this.#answeredSinceMs ?? nowMs) >= allowedOutageMs;
    const hasOtherSign = (view: FinderView): boolean =>
      lacksServer(declaration, view) || hasFailingRequests(view, declaration.name);
    const isConfirmed = hasAnswered || this.#isOutage || hasOtherSign(this.#viewOf());
    const sinceMs = isConfirmed ? (this.#confirmedSinceMs ?? nowMs) : null;
    this.#confirmedSinceMs = sinceMs;
    // A site that has long been unseen gets the time for a restart that every site has.
    const isLate = sinceMs !== null && sinceMs - this.#failingSinceMs >= allowedOutageMs;
    this.#isUnseen = sinceMs === null || (isLate && nowMs - sinceMs < allowedOutageMs);
  }

  /**
   * Turns status 404 into a failure if an outage is open and the status is probably the router's own. The past of an entrance
   * lets that status pass if the site has always given it, and if this prober has never seen the site work.
   * @param statements what the probers of the entrance have published
   */
  withoutFalseRecovery<Result extends ProbeResult>(
    visit: Result,
    declaration: Declaration,
    usual: Entrance['usual'],
    statements: () => readonly Entrance[],
  ): Result {
    const isDown = this.#isOutage && declaration.controller !== '';
    const result = this.#restart.bridge(visit, isDown, () => Date.parse(this.#viewOf().asOf.time));
    if (result.outcome !== 'passed' || result.status !== 404 || declaration.controller === '') return result;
    const outages = statements().filter(isOutage);
    if (outages.length === 0) return result;
    const isNews = usual === 'none' && outages.some((other) => other.usual !== 'not-found');
    const isRouters = isNews || declaration.defect !== '' || lacksServer(declaration, this.#viewOf());
    return isRouters ? { ...result, outcome: 'wrong-status' } : result;
  }
}

function isOutage(entrance: Pick<Entrance, 'state'>): boolean {
  return isFailing(entrance) && !isExcused(entrance);
}

/**
 * Network plugins drop or refuse a forbidden connection. The proxy of a service mesh closes the connection, demands a client
 * certificate, or answers 403. A backend that accepts the connection and then hangs has granted access.
 */
function mayLackAccess({ outcome, status }: ProbeResult): boolean {
  return (
    isUnreached(outcome) || ['no-http', 'tls-failed', 'tls-client-certificate'].includes(outcome) || status === 403
  );
}

/** Returns true if the watchers of the cluster say that no ready pod serves the backend. */
function lacksServer({ backend, workloads = [] }: Declaration, view: FinderView): boolean {
  const hasDied = (workload: string): boolean =>
    reportedWorkload(view, workload).problems.some(({ type }) => type === 'outage');
  // The watchers report on only a few Services, and on more workloads.
  return reportedService(view, backend).faults.length > 0 || (workloads.length > 0 && workloads.every(hasDied));
}
