/** A shop with visitors and a wiki, each behind an IngressRoute of a real Traefik. */
import { realpathSync } from 'node:fs';
import { get } from 'node:http';
import { findProgram } from '../../../support/installed.mjs';
import { kubectl } from './kubectl.ts';
import { apply } from './machines.ts';
import { removeNamespace, waitForRollout } from './release.ts';
import { server } from './story-site.ts';

export interface Visit {
  readonly atMs: number;
  /** 0 if no answer came. */
  readonly status: number;
}

const namespaces = ['traefik', 'shop', 'wiki'];
const backend = `http.createServer((request, response) => {
  if (process.env.RELEASE === 'maintenance') return response.writeHead(503, { 'retry-after': 1800 }).end();
  response.statusCode = request.url === '/checkout' && process.env.RELEASE === 'broken' ? 500 : 200;
  response.end('shop');
}).listen(8080)`;

/** Traefik waits until it can list all these kinds. */
const traefikKinds = [
  ...['IngressRoute', 'IngressRouteTCP', 'IngressRouteUDP', 'Middleware', 'MiddlewareTCP'],
  ...['ServersTransport', 'ServersTransportTCP', 'TLSOption', 'TLSStore', 'TraefikService'],
];

function definitionOf(kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1alpha1', served: true, storage: true, schema }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.traefik.io` },
    spec: { group: 'traefik.io', scope: 'Namespaced', names: { kind, plural }, versions },
  };
}

/** The machines of the test cluster share the files of this computer, so the pod mounts the program. */
function traefik(placement: object, hasSafeNames: boolean): object[] {
  const program = hasSafeNames ? 'traefik-3.7.13' : 'traefik';
  const path = realpathSync(findProgram(program) ?? program);
  const container = {
    command: [
      '/traefik',
      '--global.checknewversion=false',
      '--global.sendanonymoususage=false',
      hasSafeNames ? '--providers.kubernetescrd.safenaming=true' : '--providers.kubernetescrd',
      '--entrypoints.web.address=:8080',
      '--entrypoints.metrics.address=:9100',
      '--metrics.prometheus.entrypoint=metrics',
    ],
    ports: [{ name: 'metrics', containerPort: 9100 }],
    volumeMounts: [{ name: 'program', mountPath: '/traefik', readOnly: true }],
  };
  const apiGroup = 'rbac.authorization.k8s.io';
  const common = { apiVersion: `${apiGroup}/v1`, metadata: { name: 'story-traefik' } };
  const rule = { apiGroups: ['', 'discovery.k8s.io', 'traefik.io'], resources: ['*'], verbs: ['get', 'list', 'watch'] };
  return [
    { ...common, kind: 'ClusterRole', rules: [rule] },
    {
      ...common,
      kind: 'ClusterRoleBinding',
      roleRef: { apiGroup, kind: 'ClusterRole', name: 'story-traefik' },
      subjects: [{ kind: 'ServiceAccount', namespace: 'traefik', name: 'default' }],
    },
    ...server(
      'traefik',
      'traefik',
      '',
      { ...placement, volumes: [{ name: 'program', hostPath: { path } }] },
      container,
    ),
  ];
}

function site(namespace: string, placement: object): object[] {
  const route = { kind: 'Rule', match: `Host(\`${namespace}.test\`)`, services: [{ name: 'web', port: 80 }] };
  return [
    ...server(namespace, 'web', backend, placement),
    {
      apiVersion: 'traefik.io/v1alpha1',
      kind: 'IngressRoute',
      metadata: { namespace, name: 'storefront' },
      spec: { entryPoints: ['web'], routes: [route] },
    },
  ];
}

export class Shop {
  readonly visits: Visit[] = [];
  #visitors: NodeJS.Timeout | undefined;

  /** Starts both sites. The shop gets two requests a second, of which every fifth goes to the checkout. */
  async open(placement: object, { hasSafeNames = false, hasWikiVisitors = false } = {}): Promise<void> {
    await apply(...traefikKinds.map(definitionOf));
    await kubectl(['wait', '--for=condition=Established', 'crd/ingressroutes.traefik.io']);
    await apply(
      ...namespaces.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
      ...traefik(placement, hasSafeNames),
      ...site('shop', placement),
      ...site('wiki', placement),
    );
    await kubectl(['--namespace', 'shop', 'scale', 'deployment/web', '--replicas=2']);
    for (const name of namespaces) await waitForRollout(name, 'deployment');
    const host = await kubectl(['--namespace', 'traefik', 'get', 'svc/traefik', '--output=jsonpath={.spec.clusterIP}']);
    let count = 0;
    this.#visitors = setInterval(() => {
      this.#visit(host, ++count % 5 === 0 ? '/checkout' : '/');
      if (hasWikiVisitors) this.#visit(host, '/', 'wiki.test', []);
    }, 500);
  }

  /** The release `broken` answers the checkout with status 500, and the release `maintenance` announces half an hour. */
  async release(name: string, namespace = 'shop'): Promise<void> {
    await kubectl(['--namespace', namespace, 'set', 'env', 'deployment/web', `RELEASE=${name}`]);
    await waitForRollout(namespace, 'deployment/web');
  }

  /** The wiki listens on port 8080. */
  async setWikiPort(value: number): Promise<void> {
    const patch = JSON.stringify([{ op: 'replace', path: '/spec/ports/0/targetPort', value }]);
    await kubectl(['--namespace', 'wiki', 'patch', 'svc/web', '--type=json', '--patch', patch]);
  }

  async close(): Promise<void> {
    clearInterval(this.#visitors);
    await Promise.all(namespaces.map((name) => removeNamespace(name)));
    await kubectl(['delete', '--ignore-not-found', 'clusterrole,clusterrolebinding', 'story-traefik']);
  }

  #visit(host: string, path: string, site = 'shop.test', visits: Visit[] = this.visits): void {
    const atMs = Date.now();
    const options = { host, path, headers: { host: site }, agent: false, signal: AbortSignal.timeout(5_000) };
    const request = get(options, (answer) => visits.push({ atMs, status: answer.resume().statusCode ?? 0 }));
    request.on('error', () => visits.push({ atMs, status: 0 }));
  }
}
