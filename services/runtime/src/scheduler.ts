/**
 * Runs all delayed and periodic work of a node from one timer, on the injected clock. A test replaces the timer and the
 * clock, and so runs the same work in virtual time.
 */
import { type Now, untilTickMs } from '@starling/gossip';
import { type LostTime, StallMeter } from './stall-meter.js';

export interface Task {
  /** Prevents further runs. A run that has already begun continues. */
  cancel(): void;
}

export interface Scheduler {
  /** The time in which the process did not run, although work was due. */
  readonly lostTime: LostTime;
  /** Runs the work once, after the delay. */
  after(delayMs: number, work: () => unknown): Task;
  /**
   * Runs the work repeatedly. Runs fall on the wall clock's multiples of the interval, like the keep-alives of the gossip
   * core, so that all periodic work shares few wake-ups. The first run therefore comes after 0.1 to 1.1 intervals. A run is
   * skipped while the promise of the previous run is pending. If the interval is a function, the scheduler calls the
   * function after each run.
   */
  every(intervalMs: number | (() => number), work: () => unknown): Task;
}

/** Starts a timer of the platform, such as `setTimeout`. */
export type StartTimer = (delayMs: number, onExpiry: () => void) => Task;

interface Entry {
  readonly dueAtMs: number;
  readonly work: () => unknown;
}

/** Timers of Node.js can expire up to a millisecond early. Work that is due within this time does not wait again. */
const timerToleranceMs = 1;
/** Once the due work has taken this long, as on a large machine, the node serves its peers before it does the rest. */
const maxSliceMs = 50;

export class TimerScheduler implements Scheduler {
  readonly #clock: { now(): Now };
  readonly #startTimer: StartTimer;
  readonly #entries = new Set<Entry>();
  readonly #stallMeter: StallMeter;
  #timer: (Task & { readonly dueAtMs: number }) | null = null;

  constructor(clock: { now(): Now }, startTimer: StartTimer) {
    this.#clock = clock;
    this.#startTimer = startTimer;
    this.#stallMeter = new StallMeter(clock);
  }

  get lostTime(): LostTime {
    return this.#stallMeter;
  }

  after(delayMs: number, work: () => unknown): Task {
    const entry = { dueAtMs: this.#clock.now().monotonicMs + delayMs, work };
    this.#entries.add(entry);
    if (this.#timer === null || entry.dueAtMs < this.#timer.dueAtMs) this.#setTimer(entry.dueAtMs);
    return {
      cancel: () => {
        // A timer without work would wake the process in vain.
        if (this.#entries.delete(entry) && entry.dueAtMs === this.#timer?.dueAtMs) this.#resetTimer();
      },
    };
  }

  every(intervalMs: number | (() => number), work: () => unknown): Task {
    let next: Task;
    let isRunning = false;
    let isCancelled = false;
    const scheduleNext = (): void => {
      const periodMs = typeof intervalMs === 'number' ? intervalMs : intervalMs();
      next = this.after(untilTickMs(this.#clock.now().wallMs, periodMs), run);
    };
    const run = (): void => {
      try {
        const result = isRunning ? undefined : work();
        if (!(result instanceof Promise)) return;
        isRunning = true;
        void result.finally(() => (isRunning = false));
      } finally {
        if (!isCancelled) scheduleNext();
      }
    };
    scheduleNext();
    return {
      cancel: () => {
        isCancelled = true;
        next.cancel();
      },
    };
  }

  #setTimer(dueAtMs: number): void {
    this.#timer?.cancel();
    this.#stallMeter.expectRun(dueAtMs);
    const delayMs = Math.max(0, dueAtMs - this.#clock.now().monotonicMs);
    const timer = this.#startTimer(delayMs, () => this.#runDueWork());
    this.#timer = { dueAtMs, cancel: () => timer.cancel() };
  }

  #runDueWork(): void {
    const latestMs = this.#clock.now().monotonicMs + timerToleranceMs;
    const due: Entry[] = [];
    for (const entry of this.#entries) if (entry.dueAtMs <= latestMs) due.push(entry);
    due.sort((a, b) => a.dueAtMs - b.dueAtMs);
    try {
      // Earlier work may cancel later work, in which case `delete` returns false.
      for (const entry of due) {
        this.#stallMeter.onTaskStarted(entry.dueAtMs);
        if (this.#entries.delete(entry)) entry.work();
        if (this.#clock.now().monotonicMs > latestMs + maxSliceMs) break;
      }
    } finally {
      this.#resetTimer();
    }
  }

  #resetTimer(): void {
    this.#timer?.cancel();
    this.#timer = null;
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#entries) earliestMs = Math.min(earliestMs, dueAtMs);
    if (this.#entries.size > 0) this.#setTimer(earliestMs);
    else this.#stallMeter.expectRun(Number.POSITIVE_INFINITY);
  }
}

/** The tasks of one owner, such as a feature. The group passes their errors to `onError`, and can cancel them together. */
export class TaskGroup implements Scheduler {
  readonly #scheduler: Scheduler;
  readonly #onError: (error: unknown) => void;
  readonly #tasks = new Set<Task>();

  constructor(scheduler: Scheduler, onError: (error: unknown) => void) {
    this.#scheduler = scheduler;
    this.#onError = onError;
  }

  get lostTime(): LostTime {
    return this.#scheduler.lostTime;
  }

  after(delayMs: number, work: () => unknown): Task {
    const task = this.#scheduler.after(delayMs, () => {
      this.#tasks.delete(task);
      return this.#attempt(work);
    });
    return this.#add(task);
  }

  every(intervalMs: number | (() => number), work: () => unknown): Task {
    return this.#add(this.#scheduler.every(intervalMs, () => this.#attempt(work)));
  }

  /** Cancels all present tasks. The owner can still add tasks, such as a deadline for its shutdown. */
  cancelAll(): void {
    for (const task of this.#tasks) task.cancel();
    this.#tasks.clear();
  }

  #add(task: Task): Task {
    this.#tasks.add(task);
    return {
      cancel: () => {
        this.#tasks.delete(task);
        task.cancel();
      },
    };
  }

  #attempt(work: () => unknown): unknown {
    try {
      const result = work();
      return result instanceof Promise ? result.catch(this.#onError) : undefined;
    } catch (error) {
      this.#onError(error);
      return undefined;
    }
  }
}

/** Resolves to the result of the promise, or to undefined if the promise is still pending at the deadline. */
export async function withDeadline<Value>(
  scheduler: Scheduler,
  deadlineMs: number,
  promise: Promise<Value>,
): Promise<Value | undefined> {
  let deadline: Task | undefined;
  const expiry = new Promise<undefined>(
    (resolve) => (deadline = scheduler.after(deadlineMs, () => resolve(undefined))),
  );
  try {
    return await Promise.race([promise, expiry]);
  } finally {
    deadline?.cancel();
  }
}
