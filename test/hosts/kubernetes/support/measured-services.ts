/**
 * Two services with one program, prom-client's default metrics and a histogram of 20 routes and 4 statuses. `shop/orders` uses
 * the library, and `shop/billing` the annotation. Prometheus also scrapes both directly, in the job `shop/direct`.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kubectl, list, root } from './kubectl.ts';
import { apply } from './machines.ts';
import { buildProgramImage, image } from './orders.ts';
import { createNamespace, install, removeNamespace, waitForRollout } from './release.ts';

export const services = ['orders', 'billing'] as const;
export type Service = (typeof services)[number];

export const replicas = 2;

export interface Request {
  readonly route: string;
  readonly status: number;
  /** The duration that the service reports. */
  readonly seconds: number;
}

/** A fifth of these requests fail, and their durations are spread evenly up to 0.9 s. */
export const requests: readonly Request[] = Array.from({ length: 400 }, (_, index) => ({
  route: `/route-${index % 20}`,
  status: [200, 200, 201, 404, 500][Math.floor(index / 20) % 5] ?? 200,
  seconds: (9 * ((index * 37) % 100) + 4) / 1_000,
}));

/** The request says which status and duration the service reports, so the true numbers are known. */
const program = `
  import { createServer } from 'node:http';
  import { collectDefaultMetrics, Counter, Histogram, register } from 'prom-client';

  collectDefaultMetrics();
  const labelNames = ['route', 'status'];
  const total = new Counter({ name: 'http_requests_total', help: 'Requests', labelNames });
  const duration = new Histogram({ name: 'http_request_duration_seconds', help: 'Durations', labelNames });
  const server = createServer(async ({ url }, response) => {
    const { pathname: route, searchParams } = new URL(url, 'http://localhost');
    if (route === '/metrics')
      return response.writeHead(200, { 'content-type': register.contentType }).end(await register.metrics());
    const labels = { route, status: searchParams.get('status') };
    total.inc(labels);
    duration.observe(labels, Number(searchParams.get('seconds')));
    response.writeHead(Number(labels.status)).end();
  });

  let network;
  if (process.argv[2] === 'orders') {
    const { startNetwork } = await import('starling-telemetry/network');
    const kubernetes = { namespace: 'starling', release: 'starling' };
    network = await startNetwork({ kubernetes, dataDir: '/data', onError: ({ message }) => console.error(message) });
    network.metricsFrom(register);
    await network.joined;
  }
  // A ready pod of orders is a member, so a rollout cannot overtake its joining.
  server.listen(8080);
  process.once('SIGTERM', async () => {
    server.close();
    await network?.stop();
    process.exit();
  });
`;

const inShop = (...args: string[]): Promise<string> => kubectl(['--namespace', 'shop', ...args]);

async function buildServiceImage(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-services-'));
  mkdirSync(join(folder, 'app'));
  for (const name of ['prom-client', '@opentelemetry/api', 'tdigest', 'bintrees'])
    cpSync(join(root, 'node_modules', name), join(folder, 'app', 'node_modules', name), { recursive: true });
  writeFileSync(join(folder, 'app', 'service.mjs'), program);
  await buildProgramImage(folder).finally(() => rmSync(folder, { recursive: true }));
}

function objectsOf(name: Service): object[] {
  const metadata = { namespace: 'shop', name };
  const labels = { app: name };
  const container = {
    name,
    image,
    command: ['node', '/app/service.mjs', name],
    ports: [{ name: 'http', containerPort: 8_080 }],
    readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const template = {
    metadata: { labels, annotations: name === 'billing' ? { 'starling.metrics': '8080' } : {} },
    spec: { serviceAccountName: name, containers: [container], volumes: [{ name: 'data', emptyDir: {} }] },
  };
  const strategy = { rollingUpdate: { maxSurge: replicas } };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas, strategy, selector: { matchLabels: labels }, template },
    },
  ];
}

const directScrape = {
  apiVersion: 'monitoring.coreos.com/v1',
  kind: 'PodMonitor',
  metadata: { namespace: 'shop', name: 'direct' },
  spec: {
    selector: { matchExpressions: [{ key: 'app', operator: 'In', values: services }] },
    podMetricsEndpoints: [{ port: 'http' }],
  },
};

/** Installs the chart's DaemonSet with `monitoring.enabled` in the namespace `starling`, and starts both services. */
export async function startServices(set: readonly string[] = []): Promise<void> {
  const installChart = async (): Promise<void> => {
    await createNamespace('starling');
    await kubectl(['label', '--overwrite', 'namespace', 'starling', 'pod-security.kubernetes.io/enforce=privileged']);
    await install('starling', ['node.kind=DaemonSet', 'monitoring.enabled=true', 'programs={shop/orders}', ...set]);
    await waitForRollout('starling', 'daemonset/starling');
  };
  await Promise.all([buildServiceImage(), installChart(), removeNamespace('shop', true)]);
  await apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
    ...services.flatMap(objectsOf),
    directScrape,
  );
  await Promise.all(services.map((service) => waitForRollout('shop', `deployment/${service}`)));
}

export async function removeServices(): Promise<void> {
  await Promise.all([removeNamespace('shop'), removeNamespace('starling', true)]);
}

async function podsOf(service: Service): Promise<string[]> {
  const pods = await list('pods', 'shop', { labelSelector: `app=${service}` });
  return pods.flatMap(({ metadata }) => (metadata.deletionTimestamp === undefined ? metadata.name : [])).sort();
}

/** Sends `requests` to each pod of the service, and returns the names of these pods. */
export async function sendRequests(service: Service): Promise<string[]> {
  const paths = requests.map(({ route, status, seconds }) => `${route}?status=${status}&seconds=${seconds}`);
  const script = `for (const path of ${JSON.stringify(paths)}) await (await fetch('http://127.0.0.1:8080' + path)).text();`;
  const pods = await podsOf(service);
  await Promise.all(
    pods.map((pod) =>
      kubectl(['--namespace', 'shop', 'exec', '--stdin', pod, '--', 'node', '--input-type=module'], script),
    ),
  );
  return pods;
}

export async function rollOut(service: Service): Promise<void> {
  await inShop('rollout', 'restart', `deployment/${service}`);
  await waitForRollout('shop', `deployment/${service}`);
}
