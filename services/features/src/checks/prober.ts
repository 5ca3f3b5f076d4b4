/** Runs the service checks that are assigned to this node, and keeps the latest result of each check. */
import type { FeatureContext } from '../feature.js';
import type { ServiceCheck } from '../base/policy/check-definition.js';
import { isFailure } from '../shared/probes/outcomes.js';
import type { ProbeResult } from '../shared/probes/probes.js';
import type { Task as ScheduledTask } from '../shared/scheduler.js';
import type { Vote, Votes } from './record.js';
import { emptyStrip, markStrip, shiftStrip } from '../shared/probes/strip.js';

/** A check result from the time before this node began to run the check. `atMs` is when the result was published. */
export interface EarlierVote {
  readonly vote: Vote;
  readonly atMs: number;
}

export interface CheckProberOptions extends Pick<FeatureContext, 'clock' | 'scheduler'> {
  readonly probe: (check: ServiceCheck) => Promise<ProbeResult>;
  readonly earlierVoteOf: (check: ServiceCheck) => EarlierVote | undefined;
  /** Called when a check's result changes. `isNews` is true if the check has begun or stopped failing. */
  readonly onOutcome: (isNews: boolean) => void;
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
  /**
   * A failure counts only if a second probe fails too. While that second probe is pending, this is the start time of
   * the first probe; otherwise it is null.
   */
  unconfirmedSinceMs: number | null;
  timer: ScheduledTask | undefined;
}

/** A failed probe is repeated after this time. The failure counts only if the repetition fails too. */
const retryMs = 5_000;
/** The first probes of new checks start this far apart, so that loading a policy does not start all probes at once. */
const staggerMs = 100;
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

  /** The names of the running checks, in the same order as the results that `votes()` returns. */
  get names(): string[] {
    return [...this.#tasks.keys()];
  }

  votes(): Votes {
    const atMs = this.#options.clock.now().wallMs;
    const votes = [...this.#tasks.values()].map(({ vote, stripAtMs }) => ({
      ...vote,
      strip: shiftStrip(vote.strip, stripAtMs, atMs),
    }));
    return { atMs, votes };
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
        this.#tasks.set(check.name, running);
        previous.delete(check.name);
        continue;
      }
      const earlier = running ? { vote: running.vote, atMs: running.stripAtMs } : this.#options.earlierVoteOf(check);
      const task = createTask(check, earlier, this.#options.clock.now().wallMs);
      this.#tasks.set(check.name, task);
      this.#schedule(task, staggerMs * started++);
    }
    for (const { timer } of previous.values()) timer?.cancel();
    return started + previous.size > 0;
  }

  #schedule(task: Task, delayMs: number): void {
    task.timer = this.#options.scheduler.after(delayMs, () => this.#run(task));
  }

  async #run(task: Task): Promise<void> {
    const { clock, probe } = this.#options;
    const { intervalMs, name } = task.check;
    const start = clock.now();
    // If the probe throws, the result becomes `pending` (unknown), so that an old passing result does not remain.
    let result: ProbeResult = { outcome: 'pending', status: 0, durationMs: 0, certificate: null };
    try {
      result = await probe(task.check);
    } finally {
      if (this.#tasks.get(name) === task) {
        const isFirstFailure = isFailure(result.outcome) && !isFailure(task.vote.outcome);
        if (isFirstFailure && task.unconfirmedSinceMs === null) {
          task.unconfirmedSinceMs = start.wallMs;
          this.#schedule(task, Math.min(retryMs, intervalMs));
        } else {
          this.#schedule(task, Math.max(staggerMs, start.monotonicMs + intervalMs - clock.now().monotonicMs));
          this.#record(task, result, task.unconfirmedSinceMs ?? start.wallMs);
        }
      }
    }
  }

  #record(task: Task, result: ProbeResult, startedAtMs: number): void {
    const { wallMs } = this.#options.clock.now();
    const before = task.vote;
    const isFailing = result.outcome === 'pending' ? null : isFailure(result.outcome);
    const strip = shiftStrip(before.strip, task.stripAtMs, wallMs);
    task.vote = {
      ...result,
      check: task.check.id,
      sinceMs: isFailing === null || isFailing === task.wasFailing ? before.sinceMs : startedAtMs,
      // A server that is down shows no certificate. Keep the last known dates, so that an expiry warning does not
      // resolve.
      certificate: result.certificate ?? (result.outcome === 'passed' ? null : before.certificate),
      strip: isFailing === null ? strip : markStrip(strip, isFailing),
    };
    task.stripAtMs = wallMs;
    task.wasFailing = isFailing ?? task.wasFailing;
    task.unconfirmedSinceMs = null;
    const hasNewCertificate = task.vote.certificate?.notAfterMs !== before.certificate?.notAfterMs;
    if (result.outcome !== before.outcome || hasNewCertificate)
      this.#options.onOutcome(isFailure(result.outcome) !== isFailure(before.outcome));
  }
}

function createTask(check: ServiceCheck, earlier: EarlierVote | undefined, nowMs: number): Task {
  const sameCheck = earlier?.vote.check === check.id ? earlier.vote : undefined;
  const isRecent = earlier !== undefined && Math.abs(nowMs - earlier.atMs) <= maxGapMs;
  const hasResult = sameCheck !== undefined && sameCheck.outcome !== 'pending' && isRecent;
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
    unconfirmedSinceMs: null,
    timer: undefined,
  };
}
