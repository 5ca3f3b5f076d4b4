/** Remembers in which of the last 30 minutes each service of this machine ran. The history is not stored. */
import { minuteMs } from '@starling/contract';
import { isContainerUnit } from '../../machine/unit-names.ts';
import { historyMinutes, type ServiceRow } from './services-record.ts';

/** A systemd service that ends sooner is probably a task of a timer, and leaves the list with its end. */
const minRunMs = 10 * minuteMs;
/** A stopped systemd service stays in the list for this time. The engine itself lists a stopped container. */
const stoppedMs = 24 * 60 * minuteMs;
const maxServices = 1_000;

interface Run {
  /** Bit 0 stands for the minute of the latest update, bit 1 for the minute before, and so on. */
  upMinutes: number;
  downMinutes: number;
  startedAtMs: number;
  stoppedAtMs: number | null;
}

export class RunHistory {
  readonly #runs = new Map<string, Run>();
  #minute = 0;

  /** @param rows the services that exist now. A systemd service that has stopped is not among them. */
  update(rows: readonly ServiceRow[], nowMs: number): void {
    const minute = Math.floor(nowMs / minuteMs);
    const passed = Math.min(historyMinutes, Math.abs(minute - this.#minute));
    const aged = (minutes: number): number => (minutes * 2 ** passed) % 2 ** historyMinutes;
    this.#minute = minute;
    const states = new Map(rows.map(({ unit, state }) => [unit, state]));
    for (const [unit, state] of states)
      if (isRunning(state) && !this.#runs.has(unit) && this.#runs.size < maxServices)
        this.#runs.set(unit, { upMinutes: 0, downMinutes: 0, startedAtMs: nowMs, stoppedAtMs: null });
    for (const [unit, run] of this.#runs) {
      const state = states.get(unit);
      const isWell = state === 'running' || state === 'starting';
      run.upMinutes = aged(run.upMinutes) | Number(isWell);
      run.downMinutes = aged(run.downMinutes) | Number(!isWell && state !== 'finished');
      run.stoppedAtMs = isRunning(state) ? null : (run.stoppedAtMs ?? nowMs);
      const { startedAtMs, stoppedAtMs } = run;
      if (state !== undefined || stoppedAtMs === null) continue;
      if (isContainerUnit(unit) || stoppedAtMs - startedAtMs < minRunMs || nowMs - stoppedAtMs > stoppedMs)
        this.#runs.delete(unit);
    }
  }

  /** Returns the rows with their history, after a row for each systemd service that has stopped. */
  complete(rows: readonly ServiceRow[]): ServiceRow[] {
    const listed = new Set(rows.map(({ unit }) => unit));
    const stopped = [...this.#runs]
      .filter(([unit, { stoppedAtMs }]) => stoppedAtMs !== null && !listed.has(unit))
      .map(([unit]): ServiceRow => ({
        unit,
        state: 'stopped',
        image: '',
        restarts: null,
        cpu: null,
        memoryBytes: null,
      }));
    return [...stopped, ...rows].map((row) => {
      const run = this.#runs.get(row.unit);
      if (run === undefined) return row;
      return { ...row, upMinutes: run.upMinutes, downMinutes: run.downMinutes, stoppedAtMs: run.stoppedAtMs ?? 0 };
    });
  }
}

function isRunning(state: ServiceRow['state'] | undefined): boolean {
  return state === 'running' || state === 'starting' || state === 'unhealthy';
}
