/**
 * Virtual time for many processes in one real process. Each event belongs to a process, and all promises settle before the
 * next event runs. So the process whose event is running can supply its own timers and clocks to Node.js.
 */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { Now } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import { EventQueue } from '../../protocol/simulator/src/event-queue.ts';

export type { Task };

/** Milliseconds, or a text such as `90s`, `5m`, `2h` or `7d`. */
export type Duration = number | `${number}${'s' | 'm' | 'h' | 'd'}`;

const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

export function toMs(duration: Duration): number {
  return typeof duration === 'number' ? duration : Number.parseFloat(duration) * (unitsMs[duration.slice(-1)] ?? 0);
}

/** Every fleet begins on a Monday at midnight UTC. */
export const epochMs = Date.UTC(2027, 0, 4);

interface Event {
  readonly index: number;
  readonly owner: VirtualProcess | null;
  work: (() => unknown) | null;
}

/** The real event loop runs after this many events, so that the test runner gets its messages. */
const eventsPerTurn = 5_000;
const realSetImmediate = timers.setImmediate;

export class Timeline {
  /** The time since the start of the fleet. */
  nowMs = 0;
  readonly #queue = new EventQueue<Event>(1);
  #current: VirtualProcess | null = null;
  #isRunning = false;
  /** The number of pending promises that may wait for real files, as when a module is loaded. */
  #loading = 0;
  #eventCount = 0;

  /** Runs the work after the delay. Work of a process is dropped when the process ends. */
  after(delay: Duration, work: () => unknown, owner: VirtualProcess | null = null): Task {
    const event: Event = { index: -1, owner, work };
    this.#queue.push(this.nowMs + toMs(delay), this.nowMs, event);
    return { cancel: () => void (event.work = null) };
  }

  /** Stops the virtual time whenever real files are read, until the promise has settled. */
  whileLoading<Value>(promise: Promise<Value>): Promise<Value> {
    this.#loading += 1;
    return promise.finally(() => (this.#loading -= 1));
  }

  /** Runs events until the duration has passed or `isDone` returns true. */
  async run(duration: Duration, isDone: () => boolean = () => false): Promise<void> {
    if (this.#isRunning) throw new Error('The fleet runs already. A scheduled act must not call `run` or `api`.');
    this.#isRunning = true;
    const endMs = this.nowMs + toMs(duration);
    const restoreGlobals = virtualizeGlobals(() => this.#current);
    try {
      while (this.#queue.nextMs <= endMs) {
        this.nowMs = this.#queue.nextMs;
        const events: Event[] = [];
        this.#queue.runNextTick((event) => void events.push(event));
        for (const event of events) if (this.#begin(event)) await this.#settle();
        if (isDone()) return;
      }
      this.nowMs = endMs;
    } finally {
      this.#current = null;
      this.#isRunning = false;
      restoreGlobals();
    }
  }

  #begin(event: Event): boolean {
    const { owner, work } = event;
    if (work === null || owner?.isAlive === false) return false;
    if (owner !== null && owner.pausedUntilMs > this.nowMs) {
      this.#queue.push(owner.pausedUntilMs, this.nowMs, event);
      return false;
    }
    this.#current = owner;
    work();
    return true;
  }

  async #settle(): Promise<void> {
    // Node.js runs a tick only after all pending promise callbacks, and needs no system call for a tick.
    await new Promise((resolve) => process.nextTick(resolve));
    while (
      this.#loading > 0 &&
      process.getActiveResourcesInfo().some((resource) => /^(?:FSReq|CloseReq)/.test(resource))
    )
      await realSetImmediate();
    this.#current = null;
    if (++this.#eventCount % eventsPerTurn === 0) await realSetImmediate();
  }
}

export class VirtualProcess {
  isAlive = true;
  pausedUntilMs = 0;
  readonly #timeline: Timeline;
  readonly #startedAtMs: number;
  readonly #wallMs: () => number;

  constructor(timeline: Timeline, wallMs: () => number) {
    this.#timeline = timeline;
    this.#startedAtMs = timeline.nowMs;
    this.#wallMs = wallMs;
  }

  now(): Now {
    return { monotonicMs: this.#timeline.nowMs - this.#startedAtMs, wallMs: this.#wallMs() };
  }

  after(delay: Duration, work: () => unknown): Task {
    return this.#timeline.after(delay, work, this);
  }

  /** Never resolves if the process ends first. */
  sleep(delay: Duration): Promise<void> {
    return new Promise((resolve) => this.after(delay, resolve));
  }
}

class VirtualTimer {
  task: Task | undefined;

  unref(): this {
    return this;
  }
}

type Callable = (...args: never[]) => unknown;

/** Replaces the global timers and clocks while a virtual process runs. Returns a function that restores them. */
function virtualizeGlobals(current: () => VirtualProcess | null): () => void {
  const restorers: (() => void)[] = [];
  const replace = <Args extends unknown[]>(
    object: object,
    name: string,
    virtual: (owner: VirtualProcess, ...args: Args) => unknown,
  ): void => {
    const real = Reflect.get(object, name) as Callable;
    const replacement = function (this: unknown, ...args: Args): unknown {
      const owner = current();
      return owner === null ? Reflect.apply(real, this, args) : virtual(owner, ...args);
    };
    Reflect.set(object, name, replacement);
    restorers.push(() => Reflect.set(object, name, real));
  };
  const startTimer = (owner: VirtualProcess, work: () => void, delayMs = 0): VirtualTimer =>
    Object.assign(new VirtualTimer(), { task: owner.after(delayMs, work) });
  replace(globalThis, 'setTimeout', startTimer);
  replace(globalThis, 'setInterval', (owner, work: () => void, intervalMs: number) => {
    const repeat = (): void => {
      timer.task = owner.after(intervalMs, repeat);
      work();
    };
    const timer = startTimer(owner, repeat, intervalMs);
    return timer;
  });
  for (const name of ['clearTimeout', 'clearInterval'])
    replace(globalThis, name, (_owner, timer?: VirtualTimer) => timer?.task?.cancel());
  replace(timers, 'setTimeout', (owner, delayMs: number, value: unknown) => owner.sleep(delayMs).then(() => value));
  replace(timers, 'setImmediate', async () => undefined);
  replace(Date, 'now', (owner) => owner.now().wallMs);
  replace(performance, 'now', (owner) => owner.now().monotonicMs);
  replace(performance, 'eventLoopUtilization', () => ({ idle: 0, active: 0, utilization: 0 }));
  replace(process, 'uptime', (owner) => owner.now().monotonicMs / 1_000);
  replace(process, 'cpuUsage', (owner) => ({ user: 2 * owner.now().monotonicMs, system: 0 }));
  replace(process.memoryUsage, 'rss', () => 80 * 2 ** 20);
  // prom-client never disconnects its observer, which would keep every fleet in memory.
  replace(PerformanceObserver.prototype, 'observe', () => undefined);
  syncBuiltinESMExports();
  return () => {
    for (const restore of restorers) restore();
    syncBuiltinESMExports();
  };
}
