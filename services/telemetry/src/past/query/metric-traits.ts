/** What follows from the name and the unit of a metric: its title, and how its series combine. */
import { combinationOf, isMeaningUnknown, knownTitle, type SeriesMetricInfo } from '@starling/contract';

export type Combination = 'sum' | 'mean';

/** The titles of metrics that only have series here, and of metrics whose usual title needs a label. */
const titles: ReadonlyMap<string, string> = new Map([
  ['starling.service.cpu.time', 'CPU of services'],
  ['starling.service.memory.usage', 'Memory of services'],
  ['starling.check.up', 'Passed probes of sites and checks'],
  ['starling.check.duration', 'Response time of sites and checks'],
  ['starling.site.requests', 'Requests to sites'],
  ['starling.site.failed_requests', 'Failed requests to sites'],
  ['starling.site.slow_requests', 'Slow requests to sites'],
  ['system.cpu.time', 'CPU time'],
  ['system.memory.usage', 'Memory, in bytes'],
  ['system.disk.operations', 'Disk operations'],
  ['system.filesystem.usage', 'Disk space'],
  ['system.network.io', 'Network traffic'],
  ['system.network.packet.dropped', 'Dropped packets'],
  ['starling.filesystem.inode.utilization', 'Inodes used'],
  ['starling.network.zone.loss_ratio', 'Packet loss to zones'],
  ['starling.network.zone.round_trip', 'Round trip to zones'],
  ['hw.temperature', 'Temperature'],
]);

export function titleOfMetric(name: string): string {
  return titles.get(name) ?? knownTitle(name, {})?.replace(/ +/g, ' ') ?? name;
}

/** @param chosen the combination that the reader has asked for. Without it, a gauge of a user is averaged, and says so. */
export function describeMetric(name: string, unit: string, chosen: Combination | null = null): SeriesMetricInfo {
  return {
    name,
    title: titleOfMetric(name),
    unit,
    combine: chosen ?? combinationOf(name, unit),
    ...(chosen === null && isMeaningUnknown(name, unit) && { isMeaningUnknown: true }),
  };
}
