/**
 * Reports the failed systemd units. A stop that somebody asked for and a command under `systemd-run` are no failures. Units that
 * also fail on healthy machines have a metric of their own, whose rule sends no notification.
 */
import type { Reading } from '@starling/telemetry/feature';
import { type ExplainingFacts, gauge } from '@starling/telemetry/records';
import { endingOfUnit } from '../../machine/endings.ts';
import type { Systemd, UnitProperties, Units } from '../../machine/systemd.ts';
import { publicUnitName, purposeOf } from '../../machine/unit-names.ts';
import { describeResult } from '../../machine/unit-results.ts';

/**
 * Maximum number of failed units that are reported by name. Each becomes an alert, and a node publishes only 16 alerts.
 */
const maxUnits = 8;
const maxMinorUnits = 3;
const toleratedFailures = 2;
export const failedUnitMetric = 'starling.systemd.unit_failed';
const sources = ['collector systemd'];

export class FailedUnits {
  readonly #systemd: Pick<Systemd, 'error' | 'isTimeout' | 'lacksBus'>;
  readonly #hidesNames: boolean;
  /** The failed units by their public names. */
  #units: ReadonlyMap<string, UnitProperties> = new Map();
  #minorUnits: readonly string[] = [];
  #failures = 0;
  #hasAnswered = false;

  constructor(systemd: Pick<Systemd, 'error' | 'isTimeout' | 'lacksBus'>, hidesNames = false) {
    this.#hidesNames = hidesNames;
    this.#systemd = systemd;
  }

  /** @param units null if systemd has not answered */
  update(units: Units | null): void {
    this.#failures = units === null ? this.#failures + 1 : 0;
    if (units === null) return;
    const failed = new Map<string, UnitProperties>();
    const minor = new Set<string>();
    for (const [unit, properties] of units) {
      const purpose = purposeOf(unit);
      if (properties.ActiveState !== 'failed' || purpose === 'command' || endingOfUnit(properties) === 'on-request')
        continue;
      if (purpose === undefined) failed.set(publicUnitName(unit), properties);
      else minor.add(publicUnitName(unit));
    }
    this.#minorUnits = this.#hidesNames ? [] : [...minor].sort().slice(0, maxMinorUnits);
    // Put the failed units that already have an alert first. The list is truncated later, and dropping such a unit
    // would wrongly resolve its alert.
    this.#units = new Map([...[...this.#units].filter(([unit]) => failed.has(unit)), ...failed]);
    this.#hasAnswered = true;
  }

  /** Returns systemd's result of a failed unit, such as `result: exit-code, status 3`. */
  explain(unit: string): ExplainingFacts | undefined {
    return describeResult(this.#units.get(unit) ?? {});
  }

  readings(): Reading[] {
    // A machine without D-Bus is not faulty. Say that its units are not measured, instead of reporting a failed source.
    if (this.#systemd.lacksBus)
      return [unmeasuredReading('systemd', 'failed units cannot be listed without D-Bus; install the package dbus')];
    const readingOf = (name: string, unit: string, value = 1): Reading => ({
      metric: gauge(name, { unit }),
      value,
      sources,
    });
    const namedCount = this.#hidesNames ? 0 : maxUnits;
    const excess = this.#units.size - namedCount;
    const facts = this.#hidesNames ? { names: 'hidden' } : undefined;
    const failed = [
      ...[...this.#units.keys()].slice(0, namedCount).map((unit) => readingOf(failedUnitMetric, unit)),
      ...(excess > 0 ? [{ ...readingOf(failedUnitMetric, 'others', excess), facts }] : []),
      ...this.#minorUnits.map((unit) => readingOf('starling.systemd.unit_failed_minor', unit)),
    ];
    // If systemctl fails, keep using its last answer for a few attempts. If it has never answered, report the error at
    // once: an empty list of failed units would wrongly resolve their alerts.
    if (this.#failures <= (this.#hasAnswered ? toleratedFailures : 0)) return failed;
    const source = gauge('starling.source.failed', { kind: 'collector', source: 'systemd' });
    const { error: reason, isTimeout } = this.#systemd;
    return [...failed, { metric: source, value: 1, reason, ...(isTimeout && { isTimeout }) }];
  }
}

/**
 * Returns a reading that says why a collector cannot measure on this machine. The web UI shows that reason under "Not
 * measured".
 */
export function unmeasuredReading(source: string, reason: string): Reading {
  return { metric: gauge('starling.source.unmeasured', { kind: 'collector', source, reason }), value: 1 };
}
