/** Turns readings into the metrics of a descriptor and the values of a sample. Nodes and programs share this code. */
import { type Descriptor, descriptorError, type MetricDefinition, metricId } from './descriptor.ts';

/** Only the metrics that Starling itself measures have such names. */
export const reservedName = /^(?:starling|system|hw|container|process|nodejs)\./;

const unitsByWord: Readonly<Record<string, string>> = { seconds: 's', bytes: 'By', celsius: 'Cel', percent: '%' };

/** Returns the unit that the last word of a name in Prometheus's style states, before `_total` or `_sum`. */
export function unitOfName(name: string): string {
  const word = /_([a-z]+)(?:_total|_sum)?$/.exec(name)?.[1] ?? '';
  return Object.hasOwn(unitsByWord, word) ? (unitsByWord[word] as string) : '1';
}

/** OpenTelemetry's exporter for JavaScript appends no unit. The earlier conventions use milliseconds, and the present seconds. */
const unitsOfHistograms: readonly (readonly [name: RegExp, unit: string])[] = [
  [/_(?:milliseconds|ms)$|^(?:http|rpc)_(?:server|client)_duration$/, 'ms'],
  [/^(?:http_(?:server|client)_request|rpc_(?:server|client)_call)_duration$/, 's'],
];

/** Returns the unit of a histogram's observed values. */
export function unitOfHistogram(name: string): string {
  return unitsOfHistograms.find(([pattern]) => pattern.test(name))?.[1] ?? unitOfName(name);
}

/**
 * Returns how many of the first candidates a descriptor can contain, and the reason if that is not all of them.
 * @param describe returns the descriptor with the given candidates
 */
export function countFitting<Candidate>(
  candidates: readonly Candidate[],
  describe: (kept: readonly Candidate[]) => Descriptor,
): { readonly count: number; readonly error: string | null } {
  const errorOf = (count: number): string | null => descriptorError(describe(candidates.slice(0, count)));
  const error = errorOf(candidates.length);
  if (error === null) return { count: candidates.length, error };
  let fitting = 0;
  let tooMany = candidates.length;
  while (tooMany - fitting > 1) {
    const count = Math.floor((fitting + tooMany) / 2);
    if (errorOf(count) === null) fitting = count;
    else tooMany = count;
  }
  return { count: fitting, error };
}

/** Returns the values of a sample, in the order of the descriptor's metrics. */
export function sampleValuesOf(
  metrics: readonly MetricDefinition[],
  readings: readonly { readonly metric: MetricDefinition; readonly value: number | undefined }[],
): (number | undefined)[] {
  const values = new Map(readings.map(({ metric, value }) => [metricId(metric), value]));
  return metrics.map((metric) => values.get(metricId(metric)));
}
