/**
 * Decides whose view is shown by default: the designated node's view, or another node's while the designated node does
 * not answer.
 */
import type { Fallback } from '@starling/contract';
import type { Log } from '@starling/runtime';
import { gatewayLimits } from './gateway-limits.ts';
import { retryDelayMs } from './retry-delay.ts';
import { sampleOf } from './sample-of.ts';
import type { Target } from './target.ts';
import type { Targets } from './targets.ts';

export interface FailoverOptions {
  readonly targets: Pick<Targets, 'designated' | 'all'>;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  /** Whether a page has an open stream. */
  readonly isWatched: () => boolean;
  /** Called when `shown` or `fallback` changes. */
  readonly onChanged: () => void;
  readonly log: Pick<Log, 'info' | 'warn'>;
}

export class Failover {
  readonly #options: FailoverOptions;
  #shown: Target;
  /** Since when the designated node has not answered, ISO 8601. */
  #awaySince = '';
  /** Since when it answers again while another one is shown, on the clock of `performance.now()`. */
  #backSinceMs: number | null = null;
  /**
   * False until the view of the designated node has been shown. A node that merely starts a moment after its gateway has
   * not failed, so the gateway does not wait `returnAfterMs` for that node.
   */
  #wasDesignatedShown = false;
  #designatedDueMs = 0;
  #designatedFailures = 0;
  /** Searches in a row in which no target answered. */
  #failures = 0;
  #wasAway = false;
  #running: Promise<void> | null = null;
  #designatedCheck: Promise<void> | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  /** When the gateway last got a request, on the clock of `performance.now()`. */
  #usedAtMs = performance.now();
  /** Whether the next check is planned after the long interval. */
  #isIdle = false;

  constructor(options: FailoverOptions) {
    this.#options = options;
    this.#shown = options.targets.designated;
  }

  /** The target that answers requests without `?target=`. */
  get shown(): Target {
    return this.#shown;
  }

  /** Null while the designated node is shown. */
  get fallback(): Fallback | null {
    const { designated } = this.#options.targets;
    if (this.#shown === designated) return null;
    const { name: shown } = this.#shown;
    return { designated: designated.name, shown, since: this.#awaySince, answersAgain: this.#backSinceMs !== null };
  }

  /** Checks now, and from then on periodically. Resolves when `shown` is up to date. */
  check(): Promise<void> {
    clearTimeout(this.#timer);
    this.#running ??= this.#check().finally(() => {
      this.#running = null;
      if (this.#isStopped) return;
      this.#isIdle = this.#mayIdle();
      this.#timer = setTimeout(() => void this.check(), this.#delayMs()).unref();
    });
    return this.#running;
  }

  /** Call it for each request. After an idle time, the promise resolves when `shown` is up to date. */
  async onRequest(): Promise<void> {
    this.#usedAtMs = performance.now();
    if (this.#isIdle) await this.check();
  }

  /** A check each second would double the CPU time of an idle node, so the checks slow down while nobody needs them. */
  #mayIdle(): boolean {
    const isUnused = performance.now() - this.#usedAtMs >= gatewayLimits.idleCheckIntervalMs;
    return isUnused && !this.#options.isWatched() && this.#failures === 0 && this.fallback === null;
  }

  #delayMs(): number {
    if (this.#isIdle) return gatewayLimits.idleCheckIntervalMs;
    return this.#failures === 0 ? gatewayLimits.checkIntervalMs : retryDelayMs(this.#failures, this.#options.random);
  }

  /** Call it after targets were removed. */
  onTargetsChanged(): void {
    if (this.#options.targets.all.includes(this.#shown)) return;
    this.#show(this.#options.targets.designated);
    void this.check();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #check(): Promise<void> {
    const { designated } = this.#options.targets;
    const shown = this.#shown;
    // A designated node that hangs takes seconds to fail its check, which must not delay the check of the shown node.
    this.#designatedCheck ??= this.#checkDesignated().finally(() => (this.#designatedCheck = null));
    const isUp = await shown.check();
    if (this.#isStopped || shown !== this.#shown) return;
    const backMs = performance.now() - (this.#backSinceMs ?? Number.POSITIVE_INFINITY);
    const isReturnDue = backMs >= (this.#wasDesignatedShown ? gatewayLimits.returnAfterMs : 0);
    this.#wasDesignatedShown ||= isReturnDue || (isUp && shown === designated);
    if (isReturnDue) this.#show(designated);
    else if (!isUp) await this.#replace(shown);
    else if (shown.isCatchingUp) await this.#preferComplete(shown);
    else this.#failures = 0;
    this.#logDesignated();
  }

  /** While another target is shown: contacts the designated node less and less often until it answers. */
  async #checkDesignated(): Promise<void> {
    const { targets, random, onChanged } = this.#options;
    if (this.#shown === targets.designated || performance.now() < this.#designatedDueMs) return;
    const isUp = await targets.designated.check();
    // Drop the result if the gateway has returned to the designated node during the check. Otherwise `#backSinceMs`
    // would stay set, and every later check would return to the designated node instead of failing over.
    if (this.#shown === targets.designated) return;
    const wasBack = this.#backSinceMs !== null;
    if (isUp) {
      this.#designatedFailures = 0;
      // The time until it is shown again counts from when its view is complete.
      if (this.#backSinceMs === null || targets.designated.isCatchingUp) this.#backSinceMs = performance.now();
    } else {
      this.#designatedDueMs = performance.now() + retryDelayMs(this.#designatedFailures, random);
      this.#designatedFailures += 1;
      this.#backSinceMs = null;
    }
    if (wasBack !== (this.#backSinceMs !== null)) onChanged();
  }

  /** Shows the first of the other targets that answers. If none does, the page gives the reason for the designated one. */
  async #replace(silent: Target): Promise<void> {
    const { targets, random } = this.#options;
    const others = targets.all.filter((target) => target !== silent);
    const isBack = silent.check();
    const found = await Promise.any(
      sampleOf(others, gatewayLimits.maxAskedTargets, random).map(async (target) => {
        if (await target.check()) return target;
        throw new Error('no answer');
      }),
    ).catch(() => null);
    // Renewed certificates end connections, and a busy gateway reads answers late: then the next one is as quick as the others.
    const waited = new Promise<false>((resolve) => setTimeout(() => resolve(false), gatewayLimits.secondAnswerMs));
    if (await Promise.race([isBack, waited])) return;
    if (this.#isStopped || this.#shown !== silent) return;
    this.#failures = found === null ? this.#failures + 1 : 0;
    this.#show(found !== null && targets.all.includes(found) ? found : targets.designated);
  }

  /** Shows another target if one has a complete view. */
  async #preferComplete(incomplete: Target): Promise<void> {
    const { targets, random } = this.#options;
    this.#failures = 0;
    const others = sampleOf(
      targets.all.filter((target) => target !== incomplete),
      gatewayLimits.maxAskedTargets,
      random,
    );
    const answers = await Promise.all(others.map((target) => target.check()));
    const found = others.find((target, i) => answers[i] === true && !target.isCatchingUp);
    if (this.#isStopped || this.#shown !== incomplete || found === undefined || !targets.all.includes(found)) return;
    this.#show(found);
    await this.#checkDesignated();
  }

  #show(target: Target): void {
    if (target === this.#shown) return;
    const { targets, log, onChanged } = this.#options;
    if (this.#shown === targets.designated) {
      this.#awaySince = targets.designated.upstream.since;
      this.#designatedFailures = 0;
    }
    this.#backSinceMs = null;
    this.#shown = target;
    log.info({ target: target.name }, 'Default target changed');
    onChanged();
  }

  #logDesignated(): void {
    const { targets, log } = this.#options;
    const { name, upstream } = targets.designated;
    const isAway = upstream.state === 'unreachable';
    if (isAway && !this.#wasAway) log.warn({ target: name, reason: upstream.detail }, 'Designated node unreachable');
    if (!isAway && this.#wasAway) log.info({ target: name }, 'Designated node reachable again');
    this.#wasAway = isAway;
  }
}
