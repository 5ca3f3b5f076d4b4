/** A clock, a scheduler and stored files for the tests of one feature. Time passes only in `advance`. */
import { setImmediate } from 'node:timers/promises';
import type { Now } from '@starling/gossip';
import { type StoredFile, TimerScheduler } from '@starling/runtime';
import { checkpointIntervalMs } from '../saving/checkpoints.ts';
import type { FeatureContext } from './feature.ts';
import type { Needs, NodeServices } from './needs.ts';
import { openState, type State } from './state.ts';

export class VirtualTime {
  monotonicMs = 0;
  /** The Unix time at which the monotonic clock was 0. Changing this field steps the wall clock. */
  epochMs: number;
  #timer: { readonly dueAtMs: number; readonly onExpiry: () => void } | null = null;
  readonly scheduler: TimerScheduler;

  constructor(epochMs = Date.UTC(2026, 0, 1)) {
    this.epochMs = epochMs;
    this.scheduler = new TimerScheduler(this, (delayMs, onExpiry) => {
      this.#timer = { dueAtMs: this.monotonicMs + delayMs, onExpiry };
      return { cancel: () => (this.#timer = null) };
    });
  }

  now(): Now {
    return { monotonicMs: this.monotonicMs, wallMs: this.epochMs + this.monotonicMs };
  }

  /** Runs the work that becomes due, and lets the promises of each run settle before the next run. */
  async advance(durationMs: number): Promise<void> {
    const endMs = this.monotonicMs + durationMs;
    do await setImmediate();
    while (this.#runNext(endMs));
    this.monotonicMs = endMs;
  }

  /** Runs the work that becomes due, for features whose work has no promises. */
  advanceSync(durationMs: number): void {
    const endMs = this.monotonicMs + durationMs;
    while (this.#runNext(endMs));
    this.monotonicMs = endMs;
  }

  #runNext(endMs: number): boolean {
    const timer = this.#timer;
    if (timer === null || timer.dueAtMs > endMs) return false;
    this.monotonicMs = Math.max(this.monotonicMs, timer.dueAtMs);
    timer.onExpiry();
    return true;
  }
}

/** A data directory in memory. Pass the same `texts` to a second directory to test a restart. */
export class MemoryDirectory {
  readonly #states: State<unknown>[] = [];
  readonly time: VirtualTime;
  readonly texts: Map<string, string>;

  constructor(time: VirtualTime, texts = new Map<string, string>()) {
    this.time = time;
    this.texts = texts;
  }

  readonly storage: NodeServices['storage'] = ({ name, hasMeasurements }): StoredFile => ({
    read: async (parse) => {
      const text = this.texts.get(name);
      return text === undefined ? null : parse(text);
    },
    write: async (text) => void this.texts.set(name, text),
    ...(hasMeasurements === true && {
      keepSaved: (current) =>
        void this.time.scheduler.every(checkpointIntervalMs, () => void this.texts.set(name, current())),
    }),
  });

  readonly state: FeatureContext['state'] = async (declaration) => {
    const state = await openState(declaration, this.storage(declaration));
    this.#states.push(state);
    return state;
  };

  /** The parts of a feature's context that concern time and stored files. */
  get context(): Needs<'clock' | 'scheduler' | 'state' | 'storage'> {
    return { clock: this.time, scheduler: this.time.scheduler, state: this.state, storage: this.storage };
  }

  /** Saves all states, as the node does when it stops. */
  async saveAll(): Promise<void> {
    await Promise.all(this.#states.map((state) => state.save()));
  }
}
