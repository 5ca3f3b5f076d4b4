/** The registry of prom-client that a program of a service story has. */
import { Gauge, Histogram, Registry } from 'prom-client';
import { countAt, queueLength, type Source } from './service-story.ts';

/** @param second returns the present second of the story */
export function registryOf(source: Source, second: () => number): Registry {
  const registry = new Registry();
  const common = { help: 'Help', registers: [registry] };
  const observed = new Map<string, number>();
  const histogram = new Histogram({
    ...common,
    name: 'request_seconds',
    labelNames: ['status'],
    buckets: [...source.bounds],
    collect: () => {
      for (const requests of source.requests) {
        const { status, durations } = requests;
        const count = countAt(source, requests, second());
        for (let index = observed.get(status) ?? 0; index < count; index++)
          histogram.observe({ status }, durations[index % durations.length] ?? 0);
        observed.set(status, count);
      }
    },
  });
  const lengths = new Gauge({ ...common, name: 'queue_length', labelNames: ['queue'] });
  for (let queue = 0; queue < source.queues; queue++) lengths.set({ queue }, queueLength(queue));
  return registry;
}
