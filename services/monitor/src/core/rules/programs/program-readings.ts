/** Turns the numbers of one run of a program into the readings of the rules. */
import type { NodeStatus } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import { NewCounters } from '@starling/telemetry/machine';
import { recordedSources } from '../recorded-readings.ts';
import type { Rules } from '../rules.ts';
import { readingsInService, readingsWithOwner } from './owner-labels.ts';
import { ProgramReader, type ProgramSources } from './program-reader.ts';

export type Program = Pick<NodeStatus, 'id' | 'name' | 'labels' | 'incarnation' | 'pod'>;

const wholeSource = 'snapshot';

/** New rules need a new object, because the counters of a metric that no rule has named would all look new. */
export class ProgramReadings {
  readonly #program: Program;
  readonly #rules: Rules;
  readonly #reader: ProgramReader;
  /** The monotonic time of the totals in the last readings. */
  totalsAtMs: number | undefined;
  readonly #newCounters = new NewCounters();

  constructor(network: ProgramSources, program: Program, rules: Rules) {
    this.#program = program;
    this.#rules = rules;
    const histograms = Object.values(rules).flatMap(({ metric, quantile }) => (quantile === undefined ? [] : metric));
    this.#reader = new ProgramReader(network, program, new Set(histograms));
  }

  /** True if the last readings have had the zero of a new counter, so that the next readings have its total. */
  get holdsFirstTotals(): boolean {
    return this.#newCounters.holdsFirstTotals;
  }

  /** Returns the series of the metrics that the rules name. */
  read(nowMs: number): Reading[] {
    if (Object.keys(this.#rules).length === 0) return [];
    const { gauges, totals } = this.#reader.read(nowMs);
    this.totalsAtMs = totals?.atMs;
    const counters = (totals?.counters ?? []).map(({ metric, value, hasPast }) => ({
      metric,
      value,
      readAtMs: totals?.atMs ?? nowMs,
      rank: 'user' as const,
      sources: hasPast === true ? [] : [wholeSource],
    }));
    const named = (all: readonly Reading[]): Reading[] => [
      ...readingsWithOwner(all, this.#rules, this.#program),
      ...readingsInService(all, this.#rules, this.#program),
    ];
    const dated = this.#newCounters.beginAtZero(named(counters), new Map([[wholeSource, totals?.atMs ?? null]]), nowMs);
    // A series that leaves the program is gone on purpose, like the series of a service that has left.
    return [...named(gauges), ...dated].map((reading) => ({ ...reading, sources: recordedSources }));
  }
}
