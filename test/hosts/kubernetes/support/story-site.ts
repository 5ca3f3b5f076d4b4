/** A site behind a small ingress controller, both made of the Node.js in Starling's image. */
import { currentVersion } from '../../../processes/compatibility/releases.ts';
import { kubectl } from './kubectl.ts';
import { apply } from './machines.ts';
import { registry, removeNamespace, waitForRollout } from './release.ts';

/** Starling finds the controller in the namespace that has the name of its class. */
export const siteNamespaces = { controller: 'story-ingress', site: 'story-site' } as const;
export const siteName = 'story.test';
export const backendUrl = `http://web.${siteNamespaces.site}.svc.cluster.local`;

const backend = `http.createServer((request, response) => {
  response.statusCode = request.url !== '/healthz' && fs.existsSync('/tmp/broken') ? 500 : 200;
  response.end('story');
}).listen(8080)`;
const proxy = `http.createServer((request, response) => {
  http.get('${backendUrl}' + request.url, { agent: false }, (answer) => answer.pipe(response.writeHead(answer.statusCode)))
    .on('error', () => response.writeHead(502).end());
}).listen(8080)`;

/** @param overrides fields of the container */
export function server(
  namespace: string,
  name: string,
  script: string,
  placement: object,
  overrides: object = {},
): object[] {
  const labels = { app: name };
  const container = {
    name,
    image: `${registry}/starling-node:${currentVersion}`,
    command: ['node', '--eval', script],
    resources: { requests: { cpu: '20m' } },
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
    ...overrides,
  };
  const pod = { terminationGracePeriodSeconds: 1, containers: [container], ...placement };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { namespace, name },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace, name },
      spec: { selector: labels, ports: [{ name: 'http', port: 80, targetPort: 8080 }] },
    },
  ];
}

/**
 * @param placement the fields of a pod that choose its machine
 * @param clusterIP the address of the controller's Service
 */
export async function openSite(placement: object, clusterIP?: string): Promise<void> {
  const { controller, site } = siteNamespaces;
  await closeSite(true);
  const [edge, service] = server(controller, 'edge', proxy, placement) as [object, { spec: object }];
  const path = { path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } };
  await apply(
    ...[controller, site].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    edge,
    { ...service, spec: { ...service.spec, clusterIP } },
    ...server(site, 'web', backend, placement),
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { namespace: site, name: 'story' },
      spec: { ingressClassName: controller, rules: [{ host: siteName, http: { paths: [path] } }] },
    },
  );
  await Promise.all([waitForRollout(controller, 'deployment/edge'), waitForRollout(site, 'deployment/web')]);
}

/** The pod of a broken site stays ready, so only a request shows the outage. */
export async function setSite(state: 'broken' | 'working'): Promise<void> {
  const command = state === 'broken' ? 'touch' : 'rm';
  await kubectl(['--namespace', siteNamespaces.site, 'exec', 'deployment/web', '--', command, '/tmp/broken']);
}

export async function closeSite(waits = false): Promise<void> {
  await Promise.all(Object.values(siteNamespaces).map((namespace) => removeNamespace(namespace, waits)));
}
