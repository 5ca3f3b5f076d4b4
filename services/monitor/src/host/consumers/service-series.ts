/**
 * Turns the scan of the workloads into the series of CPU and memory of each service. A series has the name of a service or
 * a workload, and not of a pod or a container id, so its chart continues across a rollout. Each replica has its own series.
 */
import { groupBy, workloadOfPod } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import { decodeContainer, decodeUnit } from '@starling/monitor/api';
import { metricOfReplica, numberReplicas } from '../common/replica-numbers.ts';
import type { SeriesMetric, SeriesReading } from '@starling/telemetry/records';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { purposeOf, serviceNameOf } from '../../machine/unit-names.ts';
import type { ServiceUsage } from './scanner.ts';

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

/** The replicas of one service, in the order of their numbers. */
interface Replicas {
  readonly units: readonly string[];
  readonly metrics: readonly ServiceMetrics[];
}

function metricsOf(service: string, replicaIndex: number): ServiceMetrics {
  const gauge = { attributes: { service }, type: 'gauge' } as const;
  return {
    cpu: metricOfReplica({ ...gauge, name: cpuMetric, unit: 's/s' }, replicaIndex),
    memory: metricOfReplica({ ...gauge, name: memoryMetric, unit: 'By' }, replicaIndex),
  };
}

function readingsOf({ units, metrics }: Replicas, usage: ReadonlyMap<string, ServiceUsage>): SeriesReading[] {
  return units.flatMap((unit, index) => {
    const { cpu, memory } = metrics[index] as ServiceMetrics;
    const replica = serviceNameOf(unit);
    return [
      { metric: cpu, value: usage.get(unit)?.cpu ?? undefined, source, replica },
      { metric: memory, value: usage.get(unit)?.memoryBytes ?? undefined, source, replica },
    ];
  });
}

export class ServiceSeries {
  readings: readonly SeriesReading[] = [];
  /** The lasting name of each workload of the last scan. */
  #names: ReadonlyMap<string, string | null> = new Map();
  #replicas: ReadonlyMap<string, Replicas> = new Map();

  /** Call this method once for each scan. */
  update(
    usage: ReadonlyMap<string, ServiceUsage>,
    containers: readonly Pick<ListedContainer, 'unit' | 'replicaOf'>[],
  ): void {
    const firstReplicas = new Map(containers.map(({ unit, replicaOf }) => [unit, replicaOf]));
    const names = new Map<string, string | null>();
    const running: { readonly unit: string; readonly name: string }[] = [];
    for (const [unit, { cpu, memoryBytes }] of usage) {
      const workload = firstReplicas.get(unit) ?? unit;
      const name = this.#names.get(workload) ?? lastingNameOf(workload);
      names.set(workload, name);
      // A unit whose program has ended keeps an empty control group, and would take two slots for nothing.
      if (name !== null && (memoryBytes !== null || cpu)) running.push({ unit, name });
    }
    const replicas = new Map<string, Replicas>();
    for (const [name, ofService] of groupBy(running, (one) => one.name)) {
      const previous = this.#replicas.get(name);
      const present = ofService.map(({ unit }) => unit);
      const units = numberReplicas(previous?.units ?? [], present);
      replicas.set(name, {
        units,
        metrics: units.map((_, index) => previous?.metrics[index] ?? metricsOf(name, index)),
      });
    }
    this.#names = names;
    this.#replicas = replicas;
    this.readings = [...replicas.values()].flatMap((ofService) => readingsOf(ofService, usage));
  }
}

/** The label is not `service`, because Prometheus Operator gives that name to the scraped Service. */
export function addServiceMetrics(registry: Registry, readings: () => readonly SeriesReading[]): void {
  const add = (name: string, help: string, metricName: string): void => {
    const read = (): Record<string, number> => {
      const sums = new Map<string, number>();
      for (const { metric, value } of readings()) {
        const service = metric.attributes['service'] ?? '';
        if (metric.name === metricName && value !== undefined) sums.set(service, (sums.get(service) ?? 0) + value);
      }
      return Object.fromEntries(sums);
    };
    addScrapedMetric(registry, { name, help, label: 'service_name', read });
  };
  add('starling_service_cpu_cores', 'CPUs that a service, container or workload uses on this machine', cpuMetric);
  add(
    'starling_service_memory_bytes',
    'Memory that a service, container or workload uses on this machine, without the page cache',
    memoryMetric,
  );
}
