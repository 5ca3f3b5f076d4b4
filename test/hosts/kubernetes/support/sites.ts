/** Ingresses of two teams behind one controller. No pod serves them, so their entrances never work and send nothing. */
import type { ChecksResponse } from '@starling/monitor/api';
import { kubectl } from './kubectl.ts';
import { apply } from './machines.ts';
import { waitUntil } from './wait-until.ts';

/** The controller is found in the namespace that has the name of its class. */
const namespaces = ['sites', 'tenant'] as const;

function service(namespace: string, name: string): object {
  const spec = { selector: { app: name }, ports: [{ port: 80 }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace, name }, spec };
}

type Rule = readonly [host: string, path: string, pathType: string];

function ingress(namespace: string, rules: readonly Rule[]): object {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { namespace, name: 'front' },
    spec: {
      ingressClassName: 'sites',
      rules: rules.map(([host, path, pathType]) => ({ host, http: { paths: [{ path, pathType, backend }] } })),
    },
  };
}

/** @param get asks the API of Starling */
export async function expectDeclaredSites(get: (path: string) => Promise<unknown>): Promise<void> {
  const expected = [
    '*.wild.test at the controller sites/edge',
    'blog.test at the controller sites/edge',
    'blog.test/admin at tenant/web itself',
    'orders.test is not watched',
  ].join(' | ');
  try {
    await apply(
      ...namespaces.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
      service('sites', 'edge'),
      ...namespaces.map((namespace) => service(namespace, 'web')),
      ingress('sites', [
        ['blog.test', '/cron', 'Exact'],
        ['blog.test', '/', 'Prefix'],
        ['*.wild.test', '/', 'Prefix'],
        ['orders.test', '/v[0-9]+/orders', 'ImplementationSpecific'],
      ]),
      ingress('tenant', [['blog.test', '/admin', 'Prefix']]),
    );
    const findDifference = async (): Promise<string | null> => {
      const { checks, unwatched } = (await get('/v1/checks')) as ChecksResponse;
      const skipped = unwatched?.sites.filter(({ reason }) => reason.startsWith('no path is known')) ?? [];
      const found = [
        ...checks.flatMap(({ name, entrance }) =>
          entrance ? `${name} at ${entrance.requestedAt.replace(/,.*/, '')}` : [],
        ),
        ...skipped.map(({ name }) => `${name.replace(/\/.*/, '')} is not watched`),
      ].join(' | ');
      return found === expected ? null : found || 'no site';
    };
    await waitUntil(`the sites ${expected}`, findDifference, 120_000);
  } finally {
    await kubectl(['delete', 'namespace', ...namespaces, '--ignore-not-found', '--wait=false']);
  }
}
