/**
 * Turns the scan of the workloads into the series of CPU and memory of each service. A series has the name of a service or
 * a workload, and not of a pod or a container id, so its chart continues across a rollout.
 */
import { decodeContainer, decodeUnit } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import type { ReplicaValue, SeriesMetric, SeriesReading } from '@starling/telemetry/series/series';
import { workloadOfPod } from '@starling/telemetry/machine/pod-names';
import type { ListedContainer } from '@starling/telemetry/machine/engine-api';
import { purposeOf, serviceNameOf } from '@starling/telemetry/machine/unit-names';
import type { ServiceUsage } from './scanner.js';

const cpuMetric = 'starling.service.cpu.time';
const memoryMetric = 'starling.service.memory.usage';
const source = 'services';

interface ServiceMetrics {
  readonly cpu: SeriesMetric;
  readonly memory: SeriesMetric;
}

/** Returns the lasting name of a workload of the scan, or null for a pod without a name, as of another node on this kernel. */
export function lastingNameOf(workload: string): string | null {
  const { type } = decodeUnit(workload);
  if (type === 'pod') return null;
  if (decodeContainer(workload)?.isUnnamed === true) return 'unnamed containers';
  if (type === 'container' || type === 'guest') return serviceNameOf(workload);
  if (workload.includes('/')) return workloadOfPod(workload);
  return purposeOf(workload) === 'command' ? 'transient units' : serviceNameOf(workload);
}

function metricsOf(service: string): ServiceMetrics {
  const gauge = { attributes: { service }, type: 'gauge' } as const;
  return { cpu: { ...gauge, name: cpuMetric, unit: 's/s' }, memory: { ...gauge, name: memoryMetric, unit: 'By' } };
}

function replicasOf(
  units: readonly string[],
  usage: ReadonlyMap<string, ServiceUsage>,
  measure: 'cpu' | 'memoryBytes',
): ReplicaValue[] {
  return units.map((unit) => ({ name: serviceNameOf(unit), value: usage.get(unit)?.[measure] ?? undefined }));
}

export class ServiceSeries {
  readings: readonly SeriesReading[] = [];
  /** The lasting name of each workload of the last scan. */
  #names: ReadonlyMap<string, string | null> = new Map();
  #metrics: ReadonlyMap<string, ServiceMetrics> = new Map();

  /** Call this method once for each scan. */
  update(
    usage: ReadonlyMap<string, ServiceUsage>,
    containers: readonly Pick<ListedContainer, 'unit' | 'replicaOf'>[],
  ): void {
    const firstReplicas = new Map(containers.map(({ unit, replicaOf }) => [unit, replicaOf]));
    const names = new Map<string, string | null>();
    const sums = new Map<string, { cpu: number | undefined; memory: number | undefined; units: string[] }>();
    for (const [unit, { cpu, memoryBytes }] of usage) {
      const workload = firstReplicas.get(unit) ?? unit;
      const name = this.#names.get(workload) ?? lastingNameOf(workload);
      names.set(workload, name);
      if (name === null) continue;
      const sum = sums.get(name) ?? { cpu: undefined, memory: undefined, units: [] };
      sum.units.push(unit);
      if (cpu !== null) sum.cpu = (sum.cpu ?? 0) + cpu;
      if (memoryBytes !== null) sum.memory = (sum.memory ?? 0) + memoryBytes;
      sums.set(name, sum);
    }
    const metrics = new Map<string, ServiceMetrics>();
    const readings: SeriesReading[] = [];
    for (const [name, sum] of sums) {
      // A unit whose program has ended keeps an empty control group, and would take two slots for nothing.
      if (sum.memory === undefined && !sum.cpu) continue;
      const ofService = this.#metrics.get(name) ?? metricsOf(name);
      metrics.set(name, ofService);
      readings.push(
        { metric: ofService.cpu, value: sum.cpu, source, replicas: () => replicasOf(sum.units, usage, 'cpu') },
        {
          metric: ofService.memory,
          value: sum.memory,
          source,
          replicas: () => replicasOf(sum.units, usage, 'memoryBytes'),
        },
      );
    }
    this.#names = names;
    this.#metrics = metrics;
    this.readings = readings;
  }
}

/** The label is not `service`, because Prometheus Operator gives that name to the scraped Service. */
export function addServiceMetrics(registry: Registry, readings: () => readonly SeriesReading[]): void {
  const add = (name: string, help: string, metricName: string): void => {
    const read = (): Record<string, number> =>
      Object.fromEntries(
        readings().flatMap(({ metric, value }) =>
          metric.name === metricName && value !== undefined ? [[metric.attributes['service'] ?? '', value]] : [],
        ),
      );
    addScrapedMetric(registry, { name, help, label: 'service_name', read });
  };
  add('starling_service_cpu_cores', 'CPUs that a service, container or workload uses on this machine', cpuMetric);
  add(
    'starling_service_memory_bytes',
    'Memory that a service, container or workload uses on this machine, without the page cache',
    memoryMetric,
  );
}
