/** Runs the service checks that are assigned to this node, and keeps the latest result of each check. */
import type { Now } from '@starling/gossip';
import type { Task as ScheduledTask } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { isConclusive, isFailure, isResolverFailure } from '../../platform/probes/outcomes.ts';
import { noResult, type ProbeResult } from '../../platform/probes/probes.ts';
import { Attempts } from '../../core/verdicts/attempts.ts';
import type { OwnDelay, ServiceTimeOf } from '../../core/verdicts/own-delay.ts';
import { goodQuality, hasLevelChanged, type Quality } from '../../core/verdicts/quality.ts';
import { minDelayMs, Pace, shortestIntervalMsOf, type Suspicion, unansweredMsOf } from './pace.ts';
import type { CheckQuality, ErrorPage, LastPass, ProbeFailure, Vote, Votes } from './record.ts';
import { emptyStrip, markStrip, shiftStrip } from '../../platform/probes/strip.ts';

/** A check result from the time before this node began to run the check. `atMs` is when the result was published. */
export interface EarlierVote {
  readonly vote: Vote;
  readonly atMs: number;
  readonly quality: CheckQuality | undefined;
  /** The last pass that this node saw before its restart. */
  readonly pass?: LastPass | undefined;
}

export interface CheckProberOptions extends Pick<FeatureContext, 'clock' | 'scheduler'> {
  readonly probe: (check: ServiceCheck) => Promise<ProbeResult>;
  readonly earlierVoteOf: (check: ServiceCheck) => EarlierVote | undefined;
  /** Called when a check's result changes. `isNews` is true if the check has begun or stopped failing. */
  readonly onOutcome: (isNews: boolean, check: ServiceCheck) => void;
  /** Called when a check begins or ceases to be slow or unreliable. */
  readonly onQuality: (check: ServiceCheck, quality: Quality) => void;
  /** Called when a probe is the first in a row to fail because the name servers gave no answer. */
  readonly onResolverFailure: () => void;
  readonly onPass?: (check: ServiceCheck) => void;
  readonly ownDelay: OwnDelay;
  /** Returns the time until the next regular probe, or null to keep the check's interval. */
  readonly turnDelayMs?: (check: ServiceCheck) => number | null;
  /** Returns false for a check that is probed, but whose results are not published. */
  readonly isPublished?: (check: ServiceCheck) => boolean;
  /** Called before each extra probe. Returns false to keep the regular rate. */
  readonly mayRaiseRate?: (check: ServiceCheck, suspicion: Suspicion) => boolean;
}

interface Task {
  check: ServiceCheck;
  vote: Vote;
  /** The end time of the check's 24-hour pass/fail history. */
  stripAtMs: number;
  /**
   * True if the check's last result was a failure. That result may date from before this node restarted. Null if the
   * check has had no result.
   */
  wasFailing: boolean | null;
  readonly attempts: Attempts;
  readonly pace: Pace;
  lastFailure: ProbeFailure | null;
  /** The start of the run of failures that needs no allowed outage. */
  certainSinceMs?: number | null;
  /** What the error page of the present vote says. */
  errorPage?: string | undefined;
  /** When the last passing probe began, as a Unix time. Null if no probe has passed since the task began. */
  passedAtMs: number | null;
  /** The unbroken series of passes that ends with the last passing probe. */
  series?: Pick<LastPass, 'firstAtMs' | 'maxPauseMs'>;
  /** The last pass of the previous run, which counts until a probe of this run has passed. */
  earlierPass?: LastPass | undefined;
  /** When the last probe began and when the next probe is due, on the monotonic clock. */
  startedAtMs: number;
  dueAtMs: number;
  /** The next probe; undefined while a probe runs. */
  timer: ScheduledTask | undefined;
}

/** The first probes of new checks start this far apart, so that loading a policy does not start all probes at once. */
const staggerMs = 100;
/** Other nodes may date a fault a little later than this node. */
const clockMarginMs = 2_000;
/**
 * A check keeps its "up since" or "down since" time across a restart or a move to another node, unless it was not
 * probed for longer than this.
 */
const maxGapMs = 3_600_000;

export class Prober {
  readonly #options: CheckProberOptions;
  /** The checks that this node runs, by name. */
  readonly #tasks = new Map<string, Task>();

  constructor(options: CheckProberOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#tasks.size;
  }

  /** True if a check is down, but does not count as down yet. */
  get hasAllowedOutage(): boolean {
    return [...this.#tasks.values()].some(({ attempts, wasFailing }) => attempts.isDown && wasFailing !== true);
  }

  get #published(): Task[] {
    return [...this.#tasks.values()].filter(({ check }) => this.#options.isPublished?.(check) ?? true);
  }

  /** The names of the published checks, in the same order as the results that `votes()` returns. */
  get names(): string[] {
    return this.#published.map(({ check }) => check.name);
  }

  votes(): Votes {
    const atMs = this.#options.clock.now().wallMs;
    const votes = this.#published.map(({ vote, stripAtMs }) => ({
      ...vote,
      strip: shiftStrip(vote.strip, stripAtMs, atMs),
    }));
    return { atMs, votes };
  }

  /** The published checks, each with its latest result. */
  get results(): readonly Readonly<Pick<Task, 'check' | 'vote' | 'attempts'>>[] {
    return this.#published;
  }

  qualities(): CheckQuality[] {
    return this.#published.map(qualityOf);
  }

  errorPages(): ErrorPage[] {
    return this.#published.flatMap(({ check, errorPage }) =>
      errorPage === undefined ? [] : { check: check.id, text: errorPage },
    );
  }

  /** Returns when each failing check last passed. */
  lastPasses(alsoOf: (check: ServiceCheck) => boolean = () => false): LastPass[] {
    return this.#published
      .filter(({ check, wasFailing }) => wasFailing === true || alsoOf(check))
      .flatMap(({ check, passedAtMs, series, earlierPass = [] }) =>
        passedAtMs === null ? earlierPass : { check: check.id, atMs: passedAtMs, ...series },
      );
  }

  /** Brings the next probe of each passing check forward to just after the given Unix time, if there is such a time. */
  probeAfter(timeOf: (check: ServiceCheck) => number | null): void {
    const { wallMs, monotonicMs } = this.#options.clock.now();
    for (const task of this.#tasks.values()) {
      if (task.timer === undefined || task.wasFailing !== false) continue;
      const afterMs = timeOf(task.check);
      if (afterMs === null || (task.passedAtMs ?? 0) > afterMs) continue;
      const restMs = task.startedAtMs + shortestIntervalMsOf(task.check) - monotonicMs;
      const delayMs = Math.max(minDelayMs, afterMs + clockMarginMs - wallMs, restMs);
      if (monotonicMs + delayMs >= task.dueAtMs) continue;
      task.timer.cancel();
      this.#schedule(task, delayMs);
    }
  }

  /** Brings the next probe of a check forward, because another node has got another result. */
  probeSoon(name: string): void {
    const task = this.#tasks.get(name);
    if (task?.timer === undefined) return;
    task.timer.cancel();
    this.#schedule(task, minDelayMs);
  }

  /** Lets a failing check count as down before its allowed outage is over, if `isCertain` says that the outage is real. */
  endAllowedOutages(isCertain: (check: ServiceCheck) => boolean): void {
    for (const task of this.#tasks.values()) {
      const { failingSinceMs, isDown } = task.attempts;
      if (!isDown || task.wasFailing === true || task.certainSinceMs === failingSinceMs || !isCertain(task.check))
        continue;
      task.certainSinceMs = failingSinceMs;
      this.probeSoon(task.check.name);
    }
  }

  /** Probes a check more often for a while, because another node finds the check unreliable. */
  suspect(name: string, failure: ProbeFailure | null): void {
    const task = this.#tasks.get(name);
    if (task?.timer === undefined || !task.pace.followSuspicion(task.attempts, failure, this.#options.clock.now()))
      return;
    task.timer.cancel();
    this.#schedule(task, minDelayMs);
  }

  /**
   * Sets the checks that this node runs: starts new and changed checks, and stops the rest. Returns true if anything
   * changed.
   */
  setChecks(checks: readonly ServiceCheck[]): boolean {
    const previous = new Map(this.#tasks);
    let started = 0;
    this.#tasks.clear();
    for (const check of checks) {
      const running = previous.get(check.name);
      if (running?.check.id === check.id && running.check.intervalMs === check.intervalMs) {
        running.check = check;
        this.#tasks.set(check.name, running);
        previous.delete(check.name);
        continue;
      }
      const earlier: EarlierVote | undefined = running
        ? { vote: running.vote, atMs: running.stripAtMs, quality: qualityOf(running) }
        : this.#options.earlierVoteOf(check);
      const pace = new Pace((suspicion) => this.#options.mayRaiseRate?.(task.check, suspicion) ?? true);
      const task: Task = createTask(check, earlier, pace, this.#options.clock.now().wallMs);
      if (task.wasFailing !== null) task.earlierPass = earlier?.pass;
      this.#tasks.set(check.name, task);
      this.#schedule(task, staggerMs * started++);
    }
    for (const { timer } of previous.values()) timer?.cancel();
    return started + previous.size > 0;
  }

  #schedule(task: Task, delayMs: number): void {
    task.dueAtMs = this.#options.clock.now().monotonicMs + delayMs;
    task.timer = this.#options.scheduler.after(delayMs, () => this.#run(task));
  }

  async #run(task: Task): Promise<void> {
    const { clock, probe, ownDelay } = this.#options;
    const start = clock.now();
    task.timer = undefined;
    task.startedAtMs = start.monotonicMs;
    // If the probe throws, the result becomes `pending` (unknown), so that an old passing result does not remain.
    let result = noResult;
    let serviceTimeOf: ServiceTimeOf = () => null;
    try {
      [result, serviceTimeOf] = await ownDelay.during(() => probe(task.check), task.attempts.quality.slow !== null);
    } finally {
      if (this.#tasks.get(task.check.name) === task) this.#finish(task, result, start, serviceTimeOf);
    }
  }

  #finish(task: Task, result: ProbeResult, start: Now, serviceTimeOf: ServiceTimeOf): void {
    const { clock, onQuality } = this.#options;
    const { attempts, pace, check } = task;
    const now = clock.now();
    const regularDelayMs =
      this.#options.turnDelayMs?.(check) ??
      Math.max(minDelayMs, start.monotonicMs + check.intervalMs - now.monotonicMs);
    const scheduleNext = (): void =>
      this.#schedule(task, pace.nextDelayMs(check, attempts, result, start, now, regularDelayMs));
    if (!pace.counts(result, start)) return scheduleNext();
    const { outcome, status, durationMs, resolutionMs = 0 } = result;
    const hasFailed = isFailure(outcome);
    const before = attempts.quality;
    if (isResolverFailure(outcome) && attempts.failingSinceMs === null) this.#options.onResolverFailure();
    if (outcome === 'passed') notePass(task, start.wallMs, now.wallMs);
    if (hasFailed) task.lastFailure = { outcome, status };
    // Slow or lost name resolution says nothing about the service, so it is no slowness, and needs more evidence.
    const attempt = {
      hasFailed,
      durationMs: serviceTimeOf(durationMs - resolutionMs),
      failuresForDown: isResolverFailure(outcome) && check.target.protocol !== 'dns' ? 3 : 2,
      dueAttempts: pace.probesSinceFailure(check, start),
    };
    attempts.limits = pace.limitsOf(check);
    if (isConclusive(outcome)) attempts.add(attempt, start);
    const isUnproven = pace.doubtsRecovery(check, attempts, task.vote, result, start);
    scheduleNext();
    if (isUnproven) return;
    const sinceMs = attempts.failingSinceMs ?? start.wallMs;
    // An outage that has been reported stays reported, also across a restart of this node.
    const isAllowedOutage =
      task.wasFailing !== true &&
      task.certainSinceMs !== sinceMs &&
      Math.abs(start.wallMs - sinceMs) + unansweredMsOf(check, result) < check.allowedOutageMs;
    if (!hasFailed || (attempts.isDown && !isAllowedOutage)) this.#record(task, result, sinceMs);
    if (hasLevelChanged(before, attempts.quality)) onQuality(check, attempts.quality);
  }

  #record(task: Task, result: ProbeResult, startedAtMs: number): void {
    const { wallMs } = this.#options.clock.now();
    const before = task.vote;
    const isFailing = isConclusive(result.outcome) ? isFailure(result.outcome) : null;
    const strip = shiftStrip(before.strip, task.stripAtMs, wallMs);
    task.vote = {
      outcome: result.outcome,
      status: result.status,
      durationMs: result.durationMs,
      check: task.check.id,
      sinceMs: isFailing === null || isFailing === task.wasFailing ? before.sinceMs : startedAtMs,
      // A server that is down shows no certificate. Keep the last known dates, so that an expiry warning does not
      // resolve.
      certificate: result.certificate ?? (result.outcome === 'passed' ? null : before.certificate),
      strip: isFailing === null ? strip : markStrip(strip, isFailing),
    };
    task.errorPage = result.errorPage;
    task.stripAtMs = wallMs;
    task.wasFailing = isFailing ?? task.wasFailing;
    if (isFailing === false) this.#options.onPass?.(task.check);
    const hasNewCertificate = task.vote.certificate?.notAfterMs !== before.certificate?.notAfterMs;
    const isPublished = this.#options.isPublished?.(task.check) ?? true;
    if (isPublished && (result.outcome !== before.outcome || hasNewCertificate))
      this.#options.onOutcome(isFailure(result.outcome) !== isFailure(before.outcome), task.check);
  }
}

/** Call this before the pass enters the attempts of the task. */
function notePass(task: Task, startMs: number, endMs: number): void {
  const { series, passedAtMs, attempts } = task;
  task.series =
    series === undefined || passedAtMs === null || attempts.failingSinceMs !== null
      ? { firstAtMs: endMs }
      : { ...series, maxPauseMs: Math.max(series.maxPauseMs ?? 0, endMs - passedAtMs) };
  task.passedAtMs = startMs;
}

function qualityOf({ check, attempts: { quality }, lastFailure }: Task): CheckQuality {
  return { check: check.id, quality, failure: quality.unreliable && lastFailure };
}

// oxlint-disable-next-line complexity
function createTask(check: ServiceCheck, earlier: EarlierVote | undefined, pace: Pace, nowMs: number): Task {
  const sameCheck = earlier?.vote.check === check.id ? earlier.vote : undefined;
  const isRecent = earlier !== undefined && Math.abs(nowMs - earlier.atMs) <= maxGapMs;
  const hasResult = sameCheck !== undefined && isConclusive(sameCheck.outcome) && isRecent;
  const quality = sameCheck && earlier?.quality?.quality;
  return {
    check,
    vote: {
      check: check.id,
      outcome: 'pending',
      status: 0,
      durationMs: 0,
      sinceMs: hasResult ? sameCheck.sinceMs : nowMs,
      certificate: sameCheck?.certificate ?? null,
      strip: earlier?.vote.strip ?? emptyStrip,
    },
    stripAtMs: earlier?.atMs ?? nowMs,
    wasFailing: hasResult ? isFailure(sameCheck.outcome) : null,
    attempts: new Attempts(
      check.limits,
      quality && (isRecent ? quality : { ...goodQuality, usualMs: quality.usualMs }),
    ),
    pace,
    passedAtMs: null,
    startedAtMs: Number.NEGATIVE_INFINITY,
    dueAtMs: 0,
    lastFailure: earlier?.quality?.failure ?? null,
    timer: undefined,
  };
}
