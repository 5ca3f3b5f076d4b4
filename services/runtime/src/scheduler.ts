/**
 * Runs all delayed and periodic work of a node from one timer, on the injected clock. A test replaces the timer and the
 * clock, and so runs the same work in virtual time.
 */
import { type Now, untilTickMs } from '@starling/gossip';
import { type LostTime, StallMeter } from './stall-meter.ts';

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
  /** Ordered by due time. Entries that are due at the same time keep the order in which they were added. */
  readonly #entries: Entry[] = [];
  readonly #stallMeter: StallMeter;
  #timer: Task | null = null;
  /** Infinite without a timer, and minus infinity while the due work runs, after which the timer is set once. */
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(clock: { now(): Now }, startTimer: StartTimer) {
    this.#clock = clock;
    this.#startTimer = startTimer;
    this.#stallMeter = new StallMeter(clock);
  }

  get lostTime(): LostTime {
    return this.#stallMeter;
  }

  after(delayMs: number, work: () => unknown): Task {
    const nowMs = this.#clock.now().monotonicMs;
    const entry = { dueAtMs: nowMs + delayMs, work };
    this.#entries.splice(this.#countDueBy(entry.dueAtMs), 0, entry);
    if (entry.dueAtMs < this.#timerAtMs) this.#resetTimer(nowMs);
    return { cancel: () => this.#cancel(entry) };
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
        if (!isPromise(result)) return;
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

  #countDueBy(atMs: number): number {
    const entries = this.#entries;
    let low = 0;
    for (let high = entries.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((entries[middle] as Entry).dueAtMs <= atMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #cancel(entry: Entry): void {
    const index = this.#entries.indexOf(entry);
    if (index === -1) return;
    this.#entries.splice(index, 1);
    // A timer without work would wake the process in vain.
    if (entry.dueAtMs === this.#timerAtMs) this.#resetTimer(this.#clock.now().monotonicMs);
  }

  readonly #runDueWork = (): void => {
    const entries = this.#entries;
    let nowMs = this.#clock.now().monotonicMs;
    const latestMs = nowMs + timerToleranceMs;
    this.#timerAtMs = Number.NEGATIVE_INFINITY;
    try {
      for (const entry of entries.slice(0, this.#countDueBy(latestMs))) {
        // Earlier work may have cancelled this work.
        const index = entries.indexOf(entry);
        if (index === -1) continue;
        entries.splice(index, 1);
        this.#stallMeter.onTaskStarted(entry.dueAtMs, nowMs);
        entry.work();
        nowMs = this.#clock.now().monotonicMs;
        if (nowMs > latestMs + maxSliceMs) break;
      }
    } finally {
      this.#resetTimer(nowMs);
    }
  };

  #resetTimer(nowMs: number): void {
    const dueAtMs = this.#entries[0]?.dueAtMs;
    this.#timer?.cancel();
    this.#timerAtMs = dueAtMs ?? Number.POSITIVE_INFINITY;
    this.#stallMeter.expectRun(this.#timerAtMs, nowMs);
    this.#timer = dueAtMs === undefined ? null : this.#startTimer(Math.max(0, dueAtMs - nowMs), this.#runDueWork);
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
      return isPromise(result) ? result.catch(this.#onError) : undefined;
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

/** `instanceof` would miss a native promise in a program that has replaced the global `Promise`, as zone.js does. */
export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as Promise<unknown> | null | undefined)?.then === 'function';
}
