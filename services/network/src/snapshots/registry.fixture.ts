/** The metrics of an ordinary web service, for tests and benchmarks of snapshots. */
import type { Random } from '@starling/gossip';
import { Histogram, type Registry } from 'prom-client';

const statuses = [200, 400, 404, 500] as const;

/** Adds a histogram with 14 series for each route and status. Returns the function that observes further requests. */
export function addRequestHistogram(registry: Registry, routes: number, random: Random): (count: number) => void {
  const durations = new Histogram({
    name: 'http_request_duration_seconds',
    help: 'Duration of requests',
    labelNames: ['route', 'status'],
    registers: [registry],
  });
  const observe = (route: number, status: number): void =>
    durations.observe({ route: `/api/orders/step-${route}`, status }, 0.002 * 1_000 ** (random() * random()));
  for (let route = 0; route < routes; route++) for (const status of statuses) observe(route, status);
  return (count) => {
    for (let left = count; left > 0; left--)
      observe(Math.floor(routes * random() ** 2), statuses[Math.floor(statuses.length * random() ** 4)] ?? 200);
  };
}
