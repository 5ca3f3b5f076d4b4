/**
 * The systemd units that have failed. A failed unit has no control group, so `systemctl` is asked, which needs no
 * privileges.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '../feature.js';

const intervalMs = 30_000;
const timeoutMs = 10_000;
/**
 * Maximum number of failed units that are named. Each unit becomes a condition, and a node publishes only 16
 * conditions.
 */
const maxUnits = 8;
const toleratedFailures = 2;
/** The words of systemctl when the socket of D-Bus does not exist. Version 253 and later say "system scope bus". */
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
    // Tolerate no failure before the first answer, or the conditions restored after a restart would be resolved.
    if (this.#failures <= (this.#hasAnswered ? toleratedFailures : 0)) return failed;
    // A system without D-Bus is healthy. Its units were never measured, so the rule `source-failed` must not fire.
    if (!this.#hasAnswered && lacksBusPattern.test(this.#error))
      return [unmeasuredReading('systemd', 'failed units cannot be listed without D-Bus; install the package dbus')];
    const source = gauge('starling.source.failed', { kind: 'collector', source: 'systemd' });
    return [...failed, { metric: source, value: 1, reason: this.#error }];
  }

  async #ask(nowMs: number): Promise<void> {
    this.#askedAtMs = nowMs;
    try {
      // The columns are unit, load state, active state, substate and description. Old versions print a bullet before
      // them.
      const lines = (await this.#list()).matchAll(/^(?:[●*×] +)?(\S+) +\S+ +failed /gm);
      const failed = new Set([...lines].map(([, unit = '']) => unit));
      // Units that are already named keep their place, because a series that ends would count as resolved.
      this.#units = [...new Set([...this.#units.filter((unit) => failed.has(unit)), ...failed])];
      [this.#failures, this.#hasAnswered] = [0, true];
    } catch (error) {
      const { stderr, message } = error as Error & { readonly stderr?: string };
      this.#error = (stderr || message).trim().split('\n')[0] ?? '';
      this.#failures += 1;
    }
  }
}

/** Lists a collector under "Not measured" on the page of the machine. */
export function unmeasuredReading(source: string, reason: string): Reading {
  return { metric: gauge('starling.source.unmeasured', { kind: 'collector', source, reason }), value: 1 };
}

function gauge(name: string, attributes: MetricDefinition['attributes']): MetricDefinition {
  return { name, attributes, unit: '', type: 'gauge', exponent: 0 };
}
