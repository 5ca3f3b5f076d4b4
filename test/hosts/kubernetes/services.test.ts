/**
 * Prometheus scrapes a service on the library and an annotated service, both directly and through Starling. The totals, the
 * error ratio and the percentiles of both ways must agree across a rollout. So must the p95 and the share in Starling's own
 * charts. Each rule about a whole service sends one message, and the rollout sends none.
 */
import type { SeriesResponse } from '@starling/contract';
import type { FindingsResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { type Chat, openChat } from './support/chat.ts';
import { machinesSkipReason } from './support/machines.ts';
import {
  checkouts,
  removeServices,
  replicas,
  requests,
  rollOut,
  sendRequests,
  type Service,
  services,
  startServices,
} from './support/measured-services.ts';
import { type Forward, portForward } from './support/port-forward.ts';
import { monitoringSkipReason, query, queryValue } from './support/prometheus.ts';
import { waitUntil } from './support/wait-until.ts';

const skipReason = machinesSkipReason || monitoringSkipReason;
const poll = { timeout: 120_000, interval: 1_000 };
const ways = ['direct', 'starling'] as const;
const startMs = Date.now();

type Way = (typeof ways)[number];

const { metric: checkoutMetric } = checkouts;
/** The rules are `optional`, since the services start after the nodes. Three rules fire at once, and the last must never fire. */
const ofCheckouts = { metric: checkoutMetric, optional: true, over: '30s' };
const rules = {
  'checkout-slow': { ...ofCheckouts, quantile: 0.95, above: '500ms' },
  'checkout-failing': { ...ofCheckouts, share: { status: '5*' }, above: 0.05 },
  'checkout-failures': { ...ofCheckouts, sum: true, where: { status: '5*' }, above: 1 },
  'checkout-idle': { ...ofCheckouts, sum: true, below: checkouts.perSecond / 2 },
};
/** A rule leaves out 30 s after a change of the replicas. It has judged a whole window after this time. */
const judgedAfterSeconds = 80;

let chat: Chat;
let forward: Promise<Forward> | undefined;

async function askStarling<Body>(path: string): Promise<Body> {
  const used = (forward ??= portForward('starling', 'svc/starling-ui', 8_080));
  try {
    const answer = await fetch((await used).origin + path, { signal: AbortSignal.timeout(20_000) });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return (await answer.json()) as Body;
  } catch (error) {
    // kubectl ends at the first connection that fails.
    if (forward === used) await closeForward();
    throw error;
  }
}

async function closeForward(): Promise<void> {
  const closing = forward;
  forward = undefined;
  (await closing?.catch(() => undefined))?.close();
}

/** Returns the measure that each alert or end about a service names, such as `p95`. */
function measuresInChat(service: Service): string[] {
  const pattern = new RegExp(`shop/${service}\\b.*?the (p95|share|total rate) of`, 'g');
  return Array.from(chat.texts.join('\n').matchAll(pattern), ([, measure = '']) => measure).sort();
}

async function describeAlerts(): Promise<string> {
  const { findings } = await askStarling<FindingsResponse>('/v1/findings').catch(() => ({ findings: undefined }));
  return JSON.stringify({ messages: chat.texts, findings: findings?.map(({ sentence }) => sentence) }, null, 2);
}

/** Returns null if the newest step of Starling's chart, Prometheus's own scrape and the truth agree. */
async function findDisagreement(service: Service, measure: 'p95' | 'share'): Promise<string | null> {
  const rateOf = (suffix: string, filter = ''): string =>
    `rate(${checkoutMetric}_${suffix}{job="shop/direct",container="${service}",${filter}}[1m])`;
  const direct = await queryValue(
    measure === 'p95'
      ? `histogram_quantile(0.95, sum by (le) (${rateOf('bucket')}))`
      : `sum(${rateOf('count', 'status=~"5.."')}) / sum(${rateOf('count')})`,
  );
  const question = new URLSearchParams({
    metric: checkoutMetric,
    filter: `service=shop/${service}`,
    by: 'none',
    from: '10m',
  });
  question.set(measure === 'p95' ? 'quantile' : 'share', measure === 'p95' ? '0.95' : 'status=5*');
  const chart = await askStarling<SeriesResponse>(`/v1/series/values?${question}`);
  const charted = chart.lines[0]?.values.findLast((value) => value !== null);
  const isClose = (value: number | null | undefined): boolean =>
    Math.abs((value ?? Number.NaN) - (direct ?? Number.NaN)) < 0.01;
  return isClose(charted) && isClose(checkouts[measure]) ? null : JSON.stringify({ direct, chart });
}

/** A rule counts all replicas of a program. For annotated pods, it names the machine whose replicas it counts. */
async function findWrongSum(service: Service): Promise<string | null> {
  const { findings } = await askStarling<FindingsResponse>('/v1/findings');
  const { text = '', evidence } = findings.find(({ id }) => id === `checkout-failures:shop/${service}`) ?? {};
  const part = Number(evidence?.['value']) / (replicas * checkouts.perSecond * checkouts.share);
  const isRight = service === 'orders' ? Math.abs(part - 1) < 0.1 : text.includes('counting only the replicas on');
  return isRight ? null : describeAlerts();
}

async function findYoungPods(pods: readonly string[]): Promise<string | null> {
  const counts = `${checkoutMetric}_count{job="shop/direct",pod=~"${pods.join('|')}"}`;
  const seconds = await queryValue(`min(sum by (pod) (${counts})) / ${checkouts.perSecond}`);
  return (seconds ?? 0) >= judgedAfterSeconds ? null : `the youngest pod has counted for ${seconds} s`;
}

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
  beforeAll(async () => {
    chat = await openChat();
    // The machines share two cores, so any of them may be overloaded.
    const withoutLoad = ['cpu-busy', 'io-pressure', 'memory-pressure'].map((rule) => `node.rules.${rule}=false`);
    await startServices(
      [`node.notify.addresses[0]=${chat.url}`, 'ui.readinessProbe.timeoutSeconds=10', ...withoutLoad],
      { rules },
    );
  });
  afterAll(async () => {
    chat.close();
    await Promise.all([closeForward(), removeServices()]);
  });

  it.concurrent.for(services)('%s keeps its numbers and its alerts across a rollout', async (service, { expect }) => {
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
    const findMissingAlerts = async (): Promise<string | null> =>
      measuresInChat(service).length >= 3 ? null : describeAlerts();
    await waitUntil(`three alerts about ${service}`, findMissingAlerts, 180_000);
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

    await waitUntil(`the rules have judged the new pods of ${service}`, () => findYoungPods(newPods), 180_000);
    const seen = await describeAlerts();
    expect.soft(measuresInChat(service), seen).toEqual(['p95', 'share', 'total rate']);
    expect.soft(chat.texts.join('\n'), seen).not.toMatch(/rule checkout|the policy/i);
    await waitUntil(`the rule counts the right replicas of ${service}`, () => findWrongSum(service), 90_000);
    for (const measure of ['p95', 'share'] as const)
      await waitUntil(`the ${measure} of ${service} agrees`, () => findDisagreement(service, measure), 90_000);
  });
});
