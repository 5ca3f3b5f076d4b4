/**
 * Gives a controller the time for a restart while one of its sites is down for another reason. Such a site has used up its
 * allowed outage, so one refused connection during a drain would otherwise report the controller as dead.
 */
import { isUnreached } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import { allowedOutageMs } from './entrance-checks.ts';

export class ControllerRestart {
  /** The result of the previous request, if that request got an answer. */
  #answer: ProbeResult | null = null;
  #unreachedSinceMs: number | null = null;

  /**
   * Returns the last answer in place of a failed connection, until the controller has been away for the allowed outage.
   * @param isDown true if the site is requested through a controller, and its previous request has failed
   */
  bridge<Result extends ProbeResult>(result: Result, isDown: boolean, nowMs: () => number): Result {
    if (isDown && this.#answer !== null && isUnreached(result.outcome)) {
      this.#unreachedSinceMs ??= nowMs();
      if (nowMs() - this.#unreachedSinceMs < allowedOutageMs) return { ...result, ...this.#answer };
    }
    this.#answer = result.status === 0 ? null : result;
    this.#unreachedSinceMs = null;
    return result;
  }
}
