/** The metrics that a stream contains for every node, by id. They compare machines at a glance. */
export const mainMetrics = [
  'system.cpu.utilization',
  'system.memory.utilization',
  'starling.pressure.cpu.some',
  'starling.pressure.io.some',
  'system.filesystem.utilization{system.filesystem.mountpoint="/"}',
  'process.cpu.time',
  'process.memory.usage',
  'starling.network.loss_ratio',
  'starling.network.round_trip',
] as const;

/** The share of one CPU that the process of a replica uses. A stream contains this metric too. */
export const replicaCpuMetric = 'starling.process.cpu.utilization';

/** Returns true if a user added the metric with this name or id. */
export function isOwnMetric(name: string): boolean {
  return !/^(?:system|hw|starling|process|nodejs|container)\./.test(name);
}
