/**
 * Tells when a service has read a changed file. A wrong setting does no harm until the next restart or reload, which may
 * come days later.
 */
import { BoundedMap } from '@starling/gossip';
import type { Machine } from '../../machine/machine.ts';
import { purposeOf } from '../../machine/unit-names.ts';
import type { ServicePaths } from './service-paths.ts';

/** A series of starts and ends, such as a restart or a crash loop. Times are Unix times. */
interface Series {
  readonly firstMs: number;
  lastMs: number;
  /** The start of the run before the series, if it is known. */
  readonly previousStartMs: number | undefined;
  /** The first starts and ends of this series, which follow the starts and ends of the earlier series. */
  readonly timesMs: number[];
  count: number;
}

/** Starts and ends that are at most this far apart belong to one series. */
const seriesGapMs = 2 * 60_000;
/** If the previous start or reload is unknown, only the changes of this time count. */
const unknownRunMs = 3_600_000;
const maxUnits = 512;
/** A crash loop must not displace the starts before the loop. */
const maxTimes = { ofSeries: 16, ofEarlierSeries: 24 } as const;
/** The kernel reports the start of a unit a moment after systemd has dated it, and a reload is dated in whole seconds. */
const toleranceMs = 1_000;

export class ServiceRuns {
  /** A change that is older than this at a restart is not named. */
  static readonly maxDelayMs: number = 30 * 86_400_000;
  readonly #machine: Machine;
  /** The latest series of each unit. The unit with the latest start or end comes last. */
  readonly #series = new BoundedMap<string, Series>(maxUnits);

  constructor(machine: Machine) {
    this.#machine = machine;
    machine.systemd.onRunChange((unit) => {
      if (unit.endsWith('.service') && purposeOf(unit) === undefined) this.#note(unit, machine.clock.now().wallMs);
    });
  }

  /** Returns the units that have started or ended lately, the latest first. */
  recentUnits(spanMs: number): string[] {
    const nowMs = this.#machine.clock.now().wallMs;
    return [...this.#series].flatMap(([unit, { lastMs }]) => (nowMs - lastMs <= spanMs ? unit : [])).reverse();
  }

  /** Notes a start that a scan has found. Containers, and the starts before the start of this node, have no events. */
  noteStart({ unit, startedAtMs }: ServicePaths): void {
    if (startedAtMs > (this.#series.get(unit)?.lastMs ?? 0)) this.#note(unit, startedAtMs);
  }

  /** Returns the time of the restart or reload that has read a change of this time first, as far as that is known. */
  appliedAtMs({ unit, startedAtMs, reloadedAtMs }: ServicePaths, changedAtMs: number): number | undefined {
    const series = this.#series.get(unit);
    // A service that has only ended has read nothing.
    if (series !== undefined && changedAtMs <= series.firstMs && startedAtMs >= series.firstMs - toleranceMs)
      return changedAtMs > (series.previousStartMs ?? series.firstMs - unknownRunMs) ? series.firstMs : undefined;
    const isBeforeReload = changedAtMs <= reloadedAtMs + toleranceMs && changedAtMs > reloadedAtMs - unknownRunMs;
    return isBeforeReload && changedAtMs > startedAtMs ? reloadedAtMs + toleranceMs : undefined;
  }

  /** Returns the known times at which a service was started, ended or reloaded, oldest first. */
  timesMsOf({ unit, startedAtMs, reloadedAtMs }: ServicePaths): number[] {
    const reloadMs = reloadedAtMs > 0 ? reloadedAtMs + toleranceMs : 0;
    const timesMs = [...(this.#series.get(unit)?.timesMs ?? []), startedAtMs, reloadMs];
    return timesMs.filter((timeMs) => timeMs > 0).sort((a, b) => a - b);
  }

  #note(unit: string, atMs: number): void {
    const known = this.#series.get(unit);
    const isSameSeries = known !== undefined && atMs - known.lastMs <= seriesGapMs;
    const timesMs = known?.timesMs.slice(-maxTimes.ofEarlierSeries) ?? [];
    const series = isSameSeries
      ? known
      : { firstMs: atMs, lastMs: atMs, previousStartMs: known?.lastMs, timesMs, count: 0 };
    if (series.count++ < maxTimes.ofSeries) series.timesMs.push(atMs);
    series.lastMs = atMs;
    this.#series.set(unit, series);
  }
}
