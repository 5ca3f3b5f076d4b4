/** Lets the rules evaluate the series that features hand to the recorder, such as the memory of a service. */
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import { programLabel, type SeriesMetric, type SeriesReading } from '@starling/telemetry/records';
import type { Rules } from './rules.ts';

export const recordedSources: readonly string[] = ['recorded series'];
/** A reading with a reason keeps its condition, and raises no `no-data`. */
const reason = 'the value is unknown at present';
/** The id of a series is cached by its definition, so each series keeps one definition. */
const definitions = new WeakMap<SeriesMetric, MetricDefinition>();

/**
 * Returns the series whose metric a rule names. Without such a rule, a series costs the rules nothing. The series of a
 * program are left out, because their conditions belong to the program.
 */
export function recordedReadings(series: readonly SeriesReading[], rules: Rules): Reading[] {
  const named = new Set(Object.values(rules).map(({ metric }) => metric));
  return series
    .filter(({ metric }) => named.has(metric.name) && !Object.hasOwn(metric.attributes, programLabel))
    .map(({ metric, value, replica }) => ({
      metric: definitionOf(metric),
      value,
      replica,
      sources: recordedSources,
      ...(value === undefined && { reason }),
    }));
}

/** A recorded series leaves a machine with its service or its site, as after a rollout or a drain. */
export function isRecorded(sourcesOfSeries: Reading['sources']): boolean {
  return sourcesOfSeries?.[0] === recordedSources[0];
}

function definitionOf(metric: SeriesMetric): MetricDefinition {
  const { name, attributes, unit, type } = metric;
  const definition = definitions.get(metric) ?? { name, attributes, unit, type, exponent: 0 };
  definitions.set(metric, definition);
  return definition;
}
