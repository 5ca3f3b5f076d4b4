/** Reads the history that a node has signed. */
import { decodeDescriptor, kinds } from '@starling/gossip/format';
import { continueRecap, decodeRecap, incrementKind, recapKind, recapSteps } from '@starling/telemetry/kinds';
import { bundleNumberOf, type SignedHistory } from './checks.ts';
import { payloadOf, type SignedBundle } from './signature-check.ts';

export interface FoundHistory extends SignedHistory {
  /** With the recap, and with the increment that continues it. */
  readonly bundles: readonly SignedBundle[];
}

/** `bundles`: verified, in any order. */
export function readHistory(bundles: readonly SignedBundle[]): FoundHistory | null {
  const newestWith = (kind: number) =>
    bundles
      .filter(({ records }) => records.some((record) => record.kind === kind))
      .sort((a, b) => b.incarnation - a.incarnation || b.sequence - a.sequence)[0];
  const bundle = newestWith(recapKind.number);
  const recap = decodeRecap(payloadOf(bundle, recapKind.number));
  if (bundle === undefined || recap === null) return null;
  const descriptor = decodeDescriptor(payloadOf(newestWith(kinds.descriptor), kinds.descriptor));
  const metrics = [...(descriptor?.metrics ?? []), ...(descriptor?.slowMetrics ?? [])];
  const newer = newestWith(incrementKind.number);
  const continued = continueRecap(recap, incrementKind.decode(payloadOf(newer, incrementKind.number)));
  if (newer?.incarnation !== bundle.incarnation || continued === null) return { bundles: [bundle], recap, metrics };
  return { bundles: [...new Set([bundle, newer])], recap: continued, metrics };
}

export function describeHistory({ bundles, recap: { endMs, lag, predecessor, series } }: FoundHistory): string {
  const { hour, day } = recapSteps;
  const lengths = series.map((one) =>
    Math.max(one.hour.length * hour.seconds, one.day.length * day.seconds + lag * hour.seconds),
  );
  const length = Math.max(0, ...lengths);
  const ownLength = predecessor === undefined ? length : Math.min(length, predecessor.ownSteps * hour.seconds);
  const before = (seconds: number) => new Date(Math.max(0, endMs - 1_000 * seconds)).toISOString();
  const records = `${bundles.length === 1 ? 'record' : 'records'} ${bundles.map(bundleNumberOf).join(' and ')}`;
  const own = `This node signed what it measured from ${before(ownLength)} to ${before(0)}, by its own clock (${records}).`;
  if (predecessor === undefined || ownLength === length) return own;
  return `${own} It states that it has the older values, from ${before(length)}, from its predecessor ${predecessor.nodeId}.`;
}

/** Returns a text that changes whenever the result of `readHistory` may change. */
export function historyKeyOf(bundles: readonly SignedBundle[]): string {
  const read = [recapKind.number, incrementKind.number, kinds.descriptor];
  return bundles
    .filter(({ records }) => records.some(({ kind }) => read.includes(kind)))
    .map(bundleNumberOf)
    .join();
}
