/**
 * Finds services that systemd restarts again and again. systemd never marks such a unit as `failed` if its restarts are
 * a few seconds apart. The check is cheap while no unit starts or stops.
 */
import type { Inventory } from '../../machine/machine.ts';
import type { Systemd, UnitProperties } from '../../machine/systemd.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';

/**
 * A systemd unit is in a restart loop if, within ten minutes, three scans each find that it has restarted again.
 */
const loopOptions = { count: 3, windowMs: 10 * 60_000, holdMs: 10 * 60_000 };
const { windowMs } = loopOptions;
/**
 * Restarts must go on for this long to count as a loop, since a unit may retry briefly while it waits for another
 * service.
 */
const minLoopMs = 50_000;
/**
 * Minimum time without a restart before a restart loop counts as over. A service that restarts slowly must be stable
 * for three times its average restart interval, up to ten minutes.
 */
const minCalmMs = 120_000;
/**
 * Minimum run time for a service to count as long-running. A service that ends sooner is taken for a one-off job, and
 * is never assumed to have owned a port that has closed.
 */
const longRunningMs = 60_000;
/** Matches getty units, which restart after every login and so are never in a crash loop. */
const restartsByDesign = /getty@|^console-getty\./;
/**
 * A restarting service whose runs are shorter than this on average counts as crashing, unless it was seen to exit
 * cleanly.
 */
const minWorkerRunMs = 20_000;
const maxCleanUnits = 1_024;
/**
 * Maximum number of times between two scans that systemd is asked why a restarting service exited. A query is made when
 * the service starts or exits, so one of two queries follows an exit.
 */
const maxResultQueries = 2;

/**
 * Stands in for systemd's `Result` if a service was restarted before its result could be read, since a start clears the
 * result. The service may have crashed, or may have exited by design.
 */
export const ambiguousResult = 'unknown';

interface Restarts {
  /** The unit's `NRestarts` at the last query. systemd does not count manual restarts. */
  count: number;
  /** The time of each scan that found that the systemd unit had restarted again. */
  timesMs: number[];
  changedAtMs: number;
  isLooping: boolean;
  /**
   * systemd's `Result` of the unit's last run, such as `exit-code`. Empty if the result could never be read, because
   * systemd clears it at each restart.
   */
  result: string;
  /** True if the unit may be a worker that exits cleanly and is restarted by design, instead of crashing. */
  mayBeWorker: boolean;
}

export interface RestartLoop {
  readonly unit: string;
  readonly count: number;
  readonly result: string;
}

export class UnitWatcher {
  readonly #systemd: Systemd;
  readonly #restarts = new Map<string, Restarts>();
  /** The systemd services whose last known exit was successful. */
  readonly #cleanUnits = new Set<string>();
  #runs: ReadonlyMap<string, { readonly invocation: string; readonly sinceMs: number }> | null = null;
  /** For each restarting service: how many times since the last scan systemd was asked why the service exited. */
  readonly #resultQueries = new Map<string, number>();
  #changedAtMs: number | null = null;
  #endedServices: readonly string[] = [];

  /**
   * Starts watching for restart loops. `looping` lists the units that were in such a loop before this node was
   * restarted.
   */
  constructor(systemd: Systemd, looping: readonly RestartLoop[], nowMs: number) {
    this.#systemd = systemd;
    for (const { unit, count, result } of looping) {
      const mayBeWorker = result === ambiguousResult;
      this.#restarts.set(unit, { count, result, timesMs: [nowMs], changedAtMs: nowMs, isLooping: true, mayBeWorker });
    }
  }

  get loops(): RestartLoop[] {
    return [...this.#restarts].flatMap(([unit, { isLooping, count, result }]) =>
      isLooping ? { unit, count, result } : [],
    );
  }

  /** The long-running services that ended between the last two scans. */
  get endedServices(): readonly string[] {
    return this.#endedServices;
  }

  async update(nowMs: number, inventory: Inventory): Promise<void> {
    const changedAtMs = this.#systemd.changedAtMs();
    this.#endedServices = [];
    this.#resultQueries.clear();
    if (changedAtMs !== this.#changedAtMs) {
      const started = this.#compareRuns(nowMs);
      const ended = await inventory.units();
      const waiting = [...(ended ?? [])].flatMap(([unit, properties]) => (isWaiting(properties) ? unit : []));
      const candidates = [...this.#restarts.keys(), ...waiting, ...started];
      const answers = await this.#systemd.show(candidates.filter((unit) => !restartsByDesign.test(unit)));
      // Without an answer, no loop counts as over, and the next scan asks again.
      if (ended === null || answers === null) return;
      this.#changedAtMs = changedAtMs;
      for (const [unit, properties] of answers) this.#count(unit, properties, nowMs);
    }
    for (const [unit, restarts] of this.#restarts) {
      const { timesMs, isLooping } = restarts;
      const spanMs = (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
      const calmMs = Math.max(minCalmMs, (3 * spanMs) / Math.max(1, timesMs.length - 1));
      if (nowMs - restarts.changedAtMs >= (isLooping ? Math.min(calmMs, windowMs) : windowMs))
        this.#restarts.delete(unit);
      else if (!isLooping && findRestartLoop(timesMs, nowMs, loopOptions) !== null && spanMs >= minLoopMs) {
        restarts.isLooping = true;
        if (restarts.result === '' && restarts.mayBeWorker) restarts.result = ambiguousResult;
      }
    }
  }

  /**
   * Asks systemd why a restarting service has exited, right at the moment of the exit. systemd clears that information
   * at the next start, by default 100 ms later, so a periodic scan would miss it.
   */
  async onRunChange(unit: string): Promise<void> {
    const queries = this.#resultQueries.get(unit) ?? 0;
    if (!this.#restarts.has(unit) || queries >= maxResultQueries) return;
    this.#resultQueries.set(unit, queries + 1);
    const properties = (await this.#systemd.show([unit]))?.get(unit);
    if (properties !== undefined && isWaiting(properties)) this.#noteResult(unit, properties.Result ?? '');
  }

  #noteResult(unit: string, result: string): void {
    const restarts = this.#restarts.get(unit);
    if (restarts !== undefined) restarts.result = result;
    if (result !== 'success') return void this.#cleanUnits.delete(unit);
    // The service exited successfully, so its automatic restarts are by design. Do not count them as a crash loop.
    this.#restarts.delete(unit);
    if (this.#cleanUnits.size < maxCleanUnits) this.#cleanUnits.add(unit);
  }

  /** Returns the systemd services that have started or restarted since the previous call. */
  #compareRuns(nowMs: number): string[] {
    const previous = this.#runs;
    const runs = new Map(
      [...this.#systemd.invocations()].map(([unit, invocation]) => {
        const known = previous?.get(unit);
        const sinceMs = previous === null ? Number.NEGATIVE_INFINITY : nowMs;
        return [unit, known?.invocation === invocation ? known : { invocation, sinceMs }];
      }),
    );
    this.#runs = runs;
    this.#endedServices = [...(previous ?? [])].flatMap(([unit, { sinceMs }]) =>
      !runs.has(unit) && nowMs - sinceMs >= longRunningMs ? unit : [],
    );
    return [...runs].flatMap(([unit, { sinceMs }]) => (sinceMs === nowMs ? unit : []));
  }

  #count(unit: string, properties: UnitProperties, nowMs: number): void {
    const { NRestarts = '0', ActiveState, Result = '', Restart = '' } = properties;
    const count = Number(NRestarts);
    if (ActiveState === 'inactive' || ActiveState === 'failed' || !(count > 0 || isWaiting(properties))) {
      this.#restarts.delete(unit);
      return;
    }
    const restarts = this.#restarts.get(unit) ?? {
      count,
      timesMs: [],
      changedAtMs: nowMs,
      isLooping: false,
      result: '',
      mayBeWorker: false,
    };
    if (count > restarts.count) {
      const meanRunMs = (nowMs - restarts.changedAtMs) / (count - restarts.count);
      const restartsAfterSuccess = Restart === 'always' || Restart === 'on-success';
      restarts.mayBeWorker = this.#cleanUnits.has(unit) || (restartsAfterSuccess && meanRunMs >= minWorkerRunMs);
      restarts.timesMs = [...restarts.timesMs.filter((atMs) => nowMs - atMs <= windowMs), nowMs];
      restarts.changedAtMs = nowMs;
    }
    restarts.count = count;
    this.#restarts.set(unit, restarts);
    if (isWaiting(properties)) this.#noteResult(unit, Result);
  }
}

/**
 * Returns true if a service has exited and not yet been restarted. Only then does systemd's `Result` property say why
 * it exited.
 */
function isWaiting({ SubState }: UnitProperties): boolean {
  return SubState?.startsWith('auto-restart') === true;
}
