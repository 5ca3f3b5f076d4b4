/** The three values that compare machines at a glance. */
import { isProgram, isReplica, replicaCpuMetric } from '@starling/contract';
import type { KnownNode } from './network-view.ts';

/** Up to this number, the page requests all values of all nodes, and shows the table beside the graph. */
export const maxOverviewNodes = 32;

export const vitalNames = ['cpu', 'memory', 'disk'] as const;
export type VitalName = (typeof vitalNames)[number];

/** Returns false for a value that this kind of member never has: a pod has no disk, and a program measures no vital. */
export function hasVital(node: KnownNode['node'], vital: VitalName): boolean {
  return !isProgram(node) && (vital !== 'disk' || !isReplica(node));
}

/** Shares from 0 to 1; null if unknown. */
export type Vitals = Readonly<Record<VitalName, number | null>> & {
  /** The mount point of the fullest file system. */
  readonly mountpoint: string;
};

const fileSystem = /^system\.filesystem\.utilization\{.*mountpoint="(.*)"\}/;

/** Returns the mount point of a metric of file system utilization, or undefined for another metric. */
export function mountpointOf(metricId: string): string | undefined {
  return fileSystem.exec(metricId)?.[1];
}

/** @param all the readings of all metrics, which may be older than the readings of the stream */
export function vitalsOf({ node, readings }: KnownNode, all: KnownNode['readings'] = new Map()): Vitals {
  // In a large network, only a condition tells of a full disk other than the root.
  const full = (node.conditions ?? []).flatMap(({ metric, value }) =>
    metric !== undefined && fileSystem.test(metric) ? [[metric, value ?? null] as const] : [],
  );
  const values = new Map([...full, ...all, ...readings]);
  let [disk, mountpoint]: [number | null, string] = [null, ''];
  for (const [id, value] of values) {
    if (value === null) continue;
    const path = mountpointOf(id);
    if (path !== undefined && value > (disk ?? -1)) [disk, mountpoint] = [value, path];
  }
  // A replica of release 0.10.0 publishes only its CPU time, whose rate is its share of one CPU too.
  const ofReplica = values.get(replicaCpuMetric) ?? values.get('process.cpu.time');
  const cpu = (isReplica(node) ? ofReplica : values.get('system.cpu.utilization')) ?? null;
  return { cpu, memory: values.get('system.memory.utilization') ?? null, disk, mountpoint };
}
