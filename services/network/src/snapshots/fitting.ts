/** Fits metrics into a snapshot. What does not fit loses whole metrics, the largest first. */
import {
  encodeSnapshot,
  encodeSnapshotMetrics,
  missingMetricsOf,
  sizeOfMetrics,
  type SnapshotHeader,
  type SnapshotMetric,
} from '@starling/gossip';
import { zlibCompression } from '../driver/zlib-compression.ts';

export interface FittedSnapshot {
  /** Null if the room is too small even for a snapshot without metrics. */
  readonly bytes: Uint8Array | null;
  /** The metrics that are left out, the largest first. */
  readonly omitted: readonly SnapshotMetric[];
}

/** A metric that was left out returns only with this margin, or a snapshot near its limit would gain and lose it in turns. */
const returnMargin = 1.1;

/** @param omittedBefore the names of the metrics that the previous snapshot has left out */
export function fitSnapshot(
  header: Omit<SnapshotHeader, 'omitted'>,
  metrics: readonly SnapshotMetric[],
  roomBytes: number,
  omittedBefore: ReadonlySet<string>,
): FittedSnapshot {
  const weights = new Map(
    metrics.map((metric) => {
      const margin = omittedBefore.has(metric.name) ? returnMargin : 1;
      return [metric, margin * sizeOfMetrics([metric]).characters];
    }),
  );
  const largestFirst = metrics.toSorted((a, b) => (weights.get(b) ?? 0) - (weights.get(a) ?? 0));
  const withoutLargest = (count: number): FittedSnapshot => {
    const omitted = largestFirst.slice(0, count);
    const isOmitted = new Set(omitted);
    const kept = metrics.filter((metric) => !isOmitted.has(metric));
    const body = encodeSnapshotMetrics(kept, zlibCompression);
    const missing = missingMetricsOf(omitted.map(({ name }) => name));
    const bytes = body && encodeSnapshot({ ...header, omitted: missing, body });
    const margin = kept.some(({ name }) => omittedBefore.has(name)) ? returnMargin : 1;
    return { bytes: bytes !== null && margin * bytes.length <= roomBytes ? bytes : null, omitted };
  };
  // Usually no metric or one metric must go, so the search begins there, and doubles its step.
  let tooFew = -1;
  let fitted = withoutLargest(0);
  while (fitted.bytes === null && fitted.omitted.length < metrics.length) {
    tooFew = fitted.omitted.length;
    fitted = withoutLargest(Math.max(1, 2 * tooFew));
  }
  while (fitted.bytes !== null && fitted.omitted.length - tooFew > 1) {
    const middle = withoutLargest(Math.floor((tooFew + fitted.omitted.length) / 2));
    if (middle.bytes === null) tooFew = middle.omitted.length;
    else fitted = middle;
  }
  return fitted;
}
