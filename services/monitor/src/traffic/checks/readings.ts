/**
 * Converts this node's results of checks and sites to series. They are not part of the regular published measurements,
 * which have no room for 100 checks.
 */
import { type SeriesMetric, type SeriesReading, sitesSource } from '@starling/telemetry/records';
import { isConclusive } from '../../platform/probes/outcomes.ts';
import type { Vote } from './record.ts';

export interface CheckResultOfNode {
  readonly check: { readonly name: string };
  readonly vote: Pick<Vote, 'outcome' | 'durationMs'>;
  readonly attempts: { readonly isDown: boolean };
}

export class CheckSeries {
  readonly #metrics = new WeakMap<object, { readonly up: SeriesMetric; readonly duration: SeriesMetric }>();

  /** Returns `starling.check.up` and `starling.check.duration` of each check that this node probes. */
  readings(results: readonly CheckResultOfNode[], typedChecks: readonly { readonly name: string }[]): SeriesReading[] {
    const typedNames = new Set(typedChecks.map(({ name }) => name));
    return results.flatMap(({ check, attempts, vote: { outcome, durationMs } }) => {
      const gauge = { attributes: { check: check.name }, type: 'gauge' } as const;
      const metrics = this.#metrics.get(check) ?? {
        up: { ...gauge, name: 'starling.check.up', unit: '1' },
        duration: { ...gauge, name: 'starling.check.duration', unit: 's' },
      };
      this.#metrics.set(check, metrics);
      const source = typedNames.has(check.name) ? 'checks' : sitesSource;
      // A vote stays good during an allowed outage, although the probes fail.
      const hasPassed = outcome === 'passed' && !attempts.isDown;
      return [
        { metric: metrics.up, value: isConclusive(outcome) ? Number(hasPassed) : undefined, source },
        { metric: metrics.duration, value: hasPassed ? durationMs / 1_000 : undefined, source },
      ];
    });
  }
}
