/**
 * A collector measures one part of the machine. "A collector" in docs/develop/extending.md has an example.
 *
 * A collector may throw: `Unmeasurable` lists the collector as not measured, and any other error is a condition.
 */
import type { AskMounts } from '../machine/host.ts';
import type { Files } from '../machine/files.ts';
import type { CgroupUsage } from './cgroup.ts';
import type { Measurement } from './reading.ts';
import { sourceId } from './source-states.ts';
import { type Outcome, outcomeOfError, Poller, type SourceReport, type TimeLimits } from './source.ts';

/** One measurement for each metric that this machine has, and a report for each part that can fail alone, such as a mount. */
export type Collected = readonly (Measurement | SourceReport)[];

export interface MeasuredMachine extends Files {
  /** The files of this process, which the files of a host do not show. */
  readonly ownProcess: Files;
  /** Reads the control group of this process. */
  readonly readCgroup: () => CgroupUsage;
  readonly mounts?: MountAccess | undefined;
}

export interface MountAccess {
  /** Mount points of remote file systems whose space is measured as if they were local. */
  readonly measuredRemotes?: readonly string[];
  /** By default this process asks. */
  readonly ask?: AskMounts | undefined;
  /** The claim of a PersistentVolume; undefined until it is known. */
  readonly claimOf?: ((volume: string) => string | undefined) | undefined;
}

/** A scrape peeks between two measurements. A collector then omits any mean since its last run, and keeps its start. */
type Collect<Result = Collected | Promise<Collected>> = (purpose?: 'peek') => Result;

export type Collector = { readonly name: string; readonly description: string } & (
  | { readonly speed: 'fast'; open(files: MeasuredMachine, closing: AbortSignal): Collect<Collected> }
  | { readonly speed: 'slow'; open(files: MeasuredMachine, closing: AbortSignal): () => Collected | Promise<Collected> }
);

export const collectorLimits: TimeLimits = { waitMs: 2_200, deadlineMs: 10_000 };
/** Code that blocks cannot be cancelled. A fast collector that takes longer so many times in a row is paused. */
const fastLimits = { deadlineMs: 500, overruns: 3, pausedReadings: 60 } as const;

/** Runs one collector, so that its errors and delays cost only its own values. */
export class CollectorRunner {
  readonly collector: Collector;
  readonly #open: () => Collect;
  readonly #closing: AbortSignal;
  readonly #sources: readonly string[];
  readonly #poller: Poller<Collected>;
  #collect: Collect | undefined;
  readonly #clock: MeasuredMachine['clock'];
  /** The collection that `#poller` waits for. */
  #pending: Promise<Collected> = Promise.resolve([]);
  #outcome: Outcome<Collected> = { state: 'pending' };
  /** The result of the last successful collection. */
  #collected: Collected = [];
  #overruns = 0;
  #pausedReadings = 0;

  constructor(collector: Collector, files: MeasuredMachine, closing: AbortSignal, limits: TimeLimits) {
    this.collector = collector;
    this.#open = () => collector.open(files, closing);
    this.#closing = closing;
    this.#sources = [sourceId({ kind: 'collector', name: collector.name })];
    this.#poller = new Poller(async () => requireValue(await this.#pending), limits, files);
    this.#clock = files.clock;
  }

  /** Runs a fast collector. */
  runSync(monotonicMs: () => number): void {
    if (this.#pausedReadings > 0) return void (this.#pausedReadings -= 1);
    const startMs = monotonicMs();
    try {
      const value = requireValue(this.#run() as Collected);
      this.#accept({ state: 'ok', value, durationMs: monotonicMs() - startMs });
    } catch (error) {
      this.#accept(outcomeOfError(error, monotonicMs() - startMs));
    }
    const { durationMs = 0 } = this.#outcome;
    this.#overruns = durationMs > fastLimits.deadlineMs ? this.#overruns + 1 : 0;
    if (this.#overruns < fastLimits.overruns) return;
    this.#pausedReadings = fastLimits.pausedReadings;
    this.#accept({
      state: 'failed',
      reason: `it took more than ${fastLimits.deadlineMs / 1_000} s, ${fastLimits.overruns} times in a row`,
      isTimeout: true,
      durationMs,
    });
  }

  /** Runs a working fast collector between two measurements. The next measurement reports any failure. */
  peek(): readonly Measurement[] {
    if (this.#outcome.state !== 'ok' || this.#collect === undefined) return [];
    try {
      return (this.#collect('peek') as Collected).filter(isMeasurement);
    } catch {
      // The last measurement may be below an earlier peek, and Prometheus would take that for a reset of the counter.
      return this.measurements().map(({ metric }) => ({ metric, value: undefined }));
    }
  }

  /** Runs a slow collector. Most slow collectors return at once, and then need none of the poller's timers. */
  async runAsync(): Promise<void> {
    if (!this.#poller.isRunning && !this.#closing.aborted) {
      const startMs = this.#clock.now().monotonicMs;
      const elapsedMs = (): number => this.#clock.now().monotonicMs - startMs;
      try {
        const result = this.#run();
        if (result instanceof Promise) this.#pending = result;
        else return this.#accept({ state: 'ok', value: requireValue(result), durationMs: elapsedMs() });
      } catch (error) {
        return this.#accept(outcomeOfError(error, elapsedMs()));
      }
    }
    this.#accept(await this.#poller.poll(this.#closing));
  }

  /** After a failure, the metrics of the last success stay, without values. */
  measurements(): readonly Measurement[] {
    const measurements = this.#collected.filter(isMeasurement).map((one) => ({ ...one, sources: this.#sources }));
    const { state, reason } = this.#outcome;
    return state === 'ok' ? measurements : measurements.map((one) => ({ ...one, value: undefined, reason }));
  }

  reports(): readonly SourceReport[] {
    const { state, reason, isTimeout, durationMs } = this.#outcome;
    const parts = this.#collected.flatMap((one) => (isMeasurement(one) ? [] : [one]));
    return [
      { kind: 'collector', name: this.collector.name, state, reason, isTimeout, durationMs },
      ...(state === 'ok' ? parts : parts.map((part) => ({ ...part, state: 'pending' as const }))),
    ];
  }

  #run(): Collected | Promise<Collected> {
    this.#collect ??= this.#open();
    return this.#collect();
  }

  #accept(outcome: Outcome<Collected>): void {
    this.#outcome = outcome;
    this.#collected = outcome.value ?? this.#collected;
  }
}

function isMeasurement(one: Collected[number]): one is Measurement {
  return 'metric' in one;
}

function requireValue(collected: Collected): Collected {
  if (collected.length > 0 && collected.every((one) => isMeasurement(one) && one.value === undefined))
    throw new Error('its files contain no valid value');
  return collected;
}
