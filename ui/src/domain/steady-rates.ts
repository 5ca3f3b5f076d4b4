/**
 * The rates of a program's counters. Such a counter rises in whole events, or only when its registry is read, so the rate
 * between two samples would jump between zero and a multiple of the truth.
 */
import { isOwnMetric, type MetricInfo } from '@starling/contract';

/** The total of a counter at a time of its member's clock. */
interface Total {
  readonly value: number;
  readonly atMs: number;
}

/** The values of a member in one sample. */
interface Sample {
  readonly values: Readonly<Record<string, number | null>>;
  readonly sampleTime: string | null;
}

export interface SteadyReadings {
  readonly readings: ReadonlyMap<string, number | null>;
  /** The total at which the present window of each counter began, and whether an earlier window has given a rate. */
  readonly windows?: ReadonlyMap<string, Total & { readonly hasRate: boolean }>;
}

/** A window ends with the first increase after its shortest length, or else after its longest length. */
const windowMs = { min: 5_000, max: 20_000 } as const;

/** Replaces the rates between two samples in `readings` by the rates of the last complete window. */
export function withSteadyRates(
  { values, sampleTime }: Sample,
  readings: SteadyReadings['readings'],
  metrics: ReadonlyMap<string, Pick<MetricInfo, 'name' | 'type' | 'slow'>>,
  before: SteadyReadings | undefined,
): SteadyReadings {
  const atMs = Date.parse(sampleTime ?? '');
  const steady = new Map(readings);
  const windows = new Map<string, Total & { hasRate: boolean }>();
  for (const [id, rate] of readings) {
    const metric = metrics.get(id);
    const value = values[id];
    if (metric?.type !== 'counter' || metric.slow || !isOwnMetric(metric.name) || typeof value !== 'number') continue;
    const start = before?.windows?.get(id);
    // A counter has no rate in its first sample, and after a reset.
    if (start === undefined || rate === null) {
      windows.set(id, { value, atMs, hasRate: false });
      continue;
    }
    const elapsedMs = atMs - start.atMs;
    const hasEnded = elapsedMs >= (rate > 0 ? windowMs.min : windowMs.max);
    windows.set(id, hasEnded ? { value, atMs, hasRate: true } : start);
    if (start.hasRate && !hasEnded) steady.set(id, before?.readings.get(id) ?? null);
    else if (elapsedMs > 0) steady.set(id, (1_000 * (value - start.value)) / elapsedMs);
  }
  return { readings: steady, windows };
}
