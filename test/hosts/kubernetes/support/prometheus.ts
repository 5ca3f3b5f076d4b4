/** The Prometheus of the cluster, asked through the API server. */
import { readApi } from './api-reader.ts';
import { run } from './kubectl.ts';

/** Namespace and service with port, as the test cluster has them. */
const [namespace = '', service = ''] = (process.env['STARLING_TEST_PROMETHEUS'] ?? 'monitoring/prometheus:web').split(
  '/',
);

/** Stands in the name of every test that is skipped for the want of it. */
export const monitoringSkipReason =
  (await run('kubectl', ['get', 'crd', 'podmonitors.monitoring.coreos.com'])).status === 0
    ? ''
    : ' (skipped: no Prometheus Operator in this cluster)';

async function ask<T>(path: string): Promise<T> {
  const answer = JSON.parse(
    await readApi(`/api/v1/namespaces/${namespace}/services/${service}/proxy/api/v1/${path}`),
  ) as { data: T };
  return answer.data;
}

export interface ScrapeTarget {
  readonly labels: Readonly<Record<string, string>>;
  readonly scrapePool: string;
  readonly health: string;
  readonly lastError: string;
}

/** Those that belong to a namespace. */
export async function scrapeTargetsOf(wanted: string): Promise<readonly ScrapeTarget[]> {
  const { activeTargets } = await ask<{ activeTargets: ScrapeTarget[] }>('targets?state=active');
  return activeTargets.filter(({ labels }) => labels['namespace'] === wanted);
}

/** Returns the labels of each series that an instant query finds. */
export async function query(expression: string): Promise<readonly Readonly<Record<string, string>>[]> {
  const path = `query?${new URLSearchParams({ query: expression })}`;
  return (await ask<{ result: { metric: Record<string, string> }[] }>(path)).result.map(({ metric }) => metric);
}

/** Returns the value of the first series that an instant query finds. */
export async function queryValue(expression: string): Promise<number | undefined> {
  const path = `query?${new URLSearchParams({ query: expression })}`;
  const [first] = (await ask<{ result: { value: [time: number, value: string] }[] }>(path)).result;
  return first && Number(first.value[1]);
}

/**
 * Returns the sorted names of the machines that Prometheus has seen up since a time. Without that time, the series of an
 * earlier installation in the same namespace would count for five more minutes.
 */
export async function machinesScrapedSince(wanted: string, sinceMs: number): Promise<unknown[]> {
  const series = `starling_node_up{namespace="${wanted}"}`;
  const found = await query(`${series} == 1 and timestamp(${series}) > ${Math.floor(sinceMs / 1_000)}`);
  return found.map((labels) => labels['node']).sort();
}

export interface Rule {
  readonly name: string;
  readonly health: string;
  readonly state: string;
  readonly lastError?: string;
}

/** The rules of a group; none when Prometheus has not loaded it. */
export async function rulesOf(group: string): Promise<readonly Rule[]> {
  const { groups } = await ask<{ groups: { name: string; rules: Rule[] }[] }>('rules');
  return groups.find(({ name }) => name === group)?.rules ?? [];
}

export interface Alert {
  readonly state: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export async function alertsOf(wanted: string): Promise<readonly Alert[]> {
  const { alerts } = await ask<{ alerts: Alert[] }>('alerts');
  return alerts.filter(({ labels }) => labels['namespace'] === wanted);
}
