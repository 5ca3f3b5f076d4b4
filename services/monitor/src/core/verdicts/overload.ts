import type { Reading } from '@starling/telemetry/feature';

/** The values from which a machine delays its own probes. */
const overloadLimits: ReadonlyMap<string, number> = new Map([
  ['system.cpu.utilization', 0.9],
  ['starling.cpu.steal_ratio', 0.25],
]);

/** Returns true if a measurement shows that this machine is so busy that it delays its own probes. */
export function isOverloaded(readings: readonly Reading[]): boolean {
  return readings.some(
    ({ metric, value = 0 }) => value >= (overloadLimits.get(metric.name) ?? Number.POSITIVE_INFINITY),
  );
}
