/**
 * Saves each resource's highest harmless utilization in a file, so that the value survives a restart. Growth below that
 * utilization causes no "will run out" warning.
 */
import type { Now } from '@starling/gossip';
import { type StateDeclaration, stored } from '@starling/telemetry/records';

export interface Peak {
  readonly resource: string;
  readonly share: number;
  /** When the utilization peaked. The value is on the monotonic clock, and is converted to Unix time for saving. */
  readonly atMs: number;
}

export const peaksFile: StateDeclaration<readonly Peak[]> = {
  name: 'peaks.json',
  maxBytes: 1_024 * 1_024,
  content: 'peaks of the resources of this machine',
  hasMeasurements: true,
  schema: stored.list(stored.object({ resource: stored.text, share: stored.number, atMs: stored.number })),
};

export function onMonotonicClock(peaks: readonly Peak[], { monotonicMs, wallMs }: Now): Peak[] {
  return peaks.map((peak) => ({ ...peak, atMs: monotonicMs - Math.max(0, wallMs - peak.atMs) }));
}

/** The times are rounded to minutes, so that the drift between the two clocks does not rewrite the file. */
export function onWallClock(peaks: readonly Peak[], { monotonicMs, wallMs }: Now): Peak[] {
  return peaks.map((peak) => ({ ...peak, atMs: 60_000 * Math.round((wallMs - monotonicMs + peak.atMs) / 60_000) }));
}
