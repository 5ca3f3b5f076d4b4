/**
 * Prometheus scrapes a service on the library and an annotated service, both directly and through Starling. The totals, the
 * error ratio and the percentiles of both ways must agree across a rollout.
 */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { machinesSkipReason } from './support/machines.ts';
import {
  removeServices,
  replicas,
  requests,
  rollOut,
  sendRequests,
  type Service,
  services,
  startServices,
} from './support/measured-services.ts';
import { monitoringSkipReason, query, queryValue } from './support/prometheus.ts';

const skipReason = machinesSkipReason || monitoringSkipReason;
const poll = { timeout: 120_000, interval: 1_000 };
const ways = ['direct', 'starling'] as const;
const startMs = Date.now();

type Way = (typeof ways)[number];

/** Returns the query for the highest total of each series, including the series of the pods that have ended. */
function totalsOf(metric: string, service: Service, way: Way, filter = ''): string {
  const owner = way === 'direct' ? `job="shop/direct",container="${service}"` : `service="shop/${service}"`;
  return `max_over_time(${metric}{namespace="shop",${owner},${filter}}[${Math.ceil((Date.now() - startMs) / 1_000)}s])`;
}

async function numbersOf(service: Service, way: Way): Promise<Record<string, number | undefined>> {
  const sum = (metric: string, filter?: string): string => `sum(${totalsOf(metric, service, way, filter)})`;
  const buckets = totalsOf('http_request_duration_seconds_bucket', service, way);
  const count = 'http_request_duration_seconds_count';
  const queries = {
    total: sum('http_requests_total'),
    seconds: sum('http_request_duration_seconds_sum'),
    errorRatio: `${sum(count, 'status=~"5.."')} / ${sum(count)}`,
    buckets: `count(${buckets})`,
    p50: `histogram_quantile(0.5, sum by (le) (${buckets}))`,
    p99: `histogram_quantile(0.99, sum by (le) (${buckets}))`,
  };
  // Prometheus adds the series of the two ways in different orders.
  const answers = Object.entries(queries).map(
    async ([name, text]) => [name, await queryValue(`round(${text}, 1e-6)`)] as const,
  );
  return Object.fromEntries(await Promise.all(answers));
}

describe.skipIf(skipReason !== '')(`two services that Prometheus scrapes in two ways${skipReason}`, () => {
  beforeAll(() => startServices(['ui.enabled=false']));
  afterAll(removeServices);

  it.concurrent.for(services)('%s has the same numbers in both ways across a rollout', async (service, { expect }) => {
    const untilTotal = (way: Way, rounds: number): Promise<void> =>
      expect
        .poll(() => queryValue(`sum(${totalsOf('http_requests_total', service, way)})`), poll)
        .toBe(rounds * replicas * requests.length);

    const oldPods = await sendRequests(service);
    for (const way of ways) await untilTotal(way, 1);
    await sendRequests(service);
    // A scrape sees a count only while the pod runs. The library needs no such wait, since it sends its counts when it stops.
    await untilTotal('direct', 2);
    if (service === 'billing') await untilTotal('starling', 2);
    await rollOut(service);
    const newPods = await sendRequests(service);
    for (const way of ways) await untilTotal(way, 3);

    const direct = await numbersOf(service, 'direct');
    // Each pod has 80 sets of labels, and each set has prom-client's 12 buckets.
    expect(direct).toMatchObject({ errorRatio: expect.closeTo(0.2, 5), buckets: 2 * replicas * 80 * 12 });
    expect(direct['p50']).toBeCloseTo(0.45, 1);
    expect(await numbersOf(service, 'starling')).toEqual(direct);

    const owners = await query(
      `count by (pod, starling_replica) (${totalsOf('http_requests_total', service, 'starling')})`,
    );
    expect(owners.map(({ pod, starling_replica }) => `${pod} ${starling_replica}`).sort()).toEqual(
      [...oldPods, ...newPods].map((pod) => `${pod} shop/${pod}`).sort(),
    );
    const resets = totalsOf('http_requests_total', service, 'starling').replace('max_over_time', 'resets');
    expect(await queryValue(`sum(${resets})`)).toBe(0);
  });
});
