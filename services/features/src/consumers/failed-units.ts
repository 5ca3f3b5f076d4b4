/**
 * Lists the failed systemd units by asking `systemctl`, which needs no privileges. Cgroups would not show failed units.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '../feature.js';

const intervalMs = 30_000;
const timeoutMs = 10_000;
/**
 * Maximum number of failed units that are reported by name. Each becomes an alert, and a node publishes only 16 alerts.
 */
const maxUnits = 8;
const toleratedFailures = 2;
/** Matches the error of systemctl on a machine without D-Bus. Version 253 and later say "system scope bus". */
const lacksBusPattern = /^Failed to connect to .*bus.*: No such file or directory/;
const sources = ['collector systemd'];

export async function listFailedUnits(): Promise<string> {
  const options = ['--state=failed', '--plain', '--no-legend', '--full', '--no-pager'];
  const env = { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin`, LC_ALL: 'C' };
  return (await promisify(execFile)('systemctl', ['list-units', ...options], { env, timeout: timeoutMs })).stdout;
}

export class FailedUnits {
  readonly #list: () => Promise<string>;
  #units: readonly string[] = [];
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #hasAnswered = false;
  #error = '';

  constructor(list: () => Promise<string>) {
    this.#list = list;
  }

  /**
   * Returns readings from the last answer of systemctl, and starts a new query in the background if that answer is old.
   */
  readings(nowMs: number): Reading[] {
    if (nowMs - this.#askedAtMs >= intervalMs) void this.#ask(nowMs);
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
    // A machine without D-Bus is not faulty. Say that its units are not measured, instead of reporting a failed source.
    if (!this.#hasAnswered && lacksBusPattern.test(this.#error))
      return [unmeasuredReading('systemd', 'failed units cannot be listed without D-Bus; install the package dbus')];
    const source = gauge('starling.source.failed', { kind: 'collector', source: 'systemd' });
    return [...failed, { metric: source, value: 1, reason: this.#error }];
  }

  async #ask(nowMs: number): Promise<void> {
    this.#askedAtMs = nowMs;
    try {
      // Parse systemctl's columns: unit, load state, active state, substate, description. Old versions print a bullet
      // first.
      const lines = (await this.#list()).matchAll(/^(?:[●*×] +)?(\S+) +\S+ +failed /gm);
      const failed = new Set([...lines].map(([, unit = '']) => unit));
      // Put the failed units that already have an alert first. The list is truncated later, and dropping such a unit
      // would wrongly resolve its alert.
      this.#units = [...new Set([...this.#units.filter((unit) => failed.has(unit)), ...failed])];
      [this.#failures, this.#hasAnswered] = [0, true];
    } catch (error) {
      const { stderr, message } = error as Error & { readonly stderr?: string };
      this.#error = (stderr || message).trim().split('\n')[0] ?? '';
      this.#failures += 1;
    }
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
