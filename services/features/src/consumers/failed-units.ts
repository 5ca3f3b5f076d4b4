/** Reports the failed systemd units. */
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '../feature.js';
import type { Systemd, Units } from '../shared/machine/systemd.js';

/**
 * Maximum number of failed units that are reported by name. Each becomes an alert, and a node publishes only 16 alerts.
 */
const maxUnits = 8;
const toleratedFailures = 2;
const sources = ['collector systemd'];

export class FailedUnits {
  readonly #systemd: Pick<Systemd, 'error' | 'lacksBus'>;
  #units: readonly string[] = [];
  #failures = 0;
  #hasAnswered = false;

  constructor(systemd: Pick<Systemd, 'error' | 'lacksBus'>) {
    this.#systemd = systemd;
  }

  /** @param units null if systemd has not answered */
  update(units: Units | null): void {
    this.#failures = units === null ? this.#failures + 1 : 0;
    if (units === null) return;
    const failed = new Set([...units].flatMap(([unit, { ActiveState }]) => (ActiveState === 'failed' ? unit : [])));
    // Put the failed units that already have an alert first. The list is truncated later, and dropping such a unit
    // would wrongly resolve its alert.
    this.#units = [...new Set([...this.#units.filter((unit) => failed.has(unit)), ...failed])];
    this.#hasAnswered = true;
  }

  readings(): Reading[] {
    // A machine without D-Bus is not faulty. Say that its units are not measured, instead of reporting a failed source.
    if (this.#systemd.lacksBus)
      return [unmeasuredReading('systemd', 'failed units cannot be listed without D-Bus; install the package dbus')];
    const counts = this.#units.slice(0, maxUnits).map((unit): [string, number] => [unit, 1]);
    if (this.#units.length > maxUnits) counts.push(['others', this.#units.length - maxUnits]);
    const failed = counts.map(([unit, value]) => ({
      metric: gauge('starling.systemd.unit_failed', { unit }),
      value,
      sources,
    }));
    // If systemctl fails, keep using its last answer for a few attempts. If it has never answered, report the error at
    // once: an empty list of failed units would wrongly resolve their alerts.
    if (this.#failures <= (this.#hasAnswered ? toleratedFailures : 0)) return failed;
    const source = gauge('starling.source.failed', { kind: 'collector', source: 'systemd' });
    return [...failed, { metric: source, value: 1, reason: this.#systemd.error }];
  }
}

/**
 * Returns a reading that says why a collector cannot measure on this machine. The web UI shows that reason under "Not
 * measured".
 */
export function unmeasuredReading(source: string, reason: string): Reading {
  return { metric: gauge('starling.source.unmeasured', { kind: 'collector', source, reason }), value: 1 };
}

function gauge(name: string, attributes: MetricDefinition['attributes']): MetricDefinition {
  return { name, attributes, unit: '', type: 'gauge', exponent: 0 };
}
