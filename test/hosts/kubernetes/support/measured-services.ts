/**
 * Two services with the same metrics. `shop/orders` runs in Node.js on the library, and `shop/billing` in Perl with the
 * annotation. Prometheus also scrapes both directly, in the job `shop/direct`. The requests of a test fill a histogram of 20
 * routes and 4 statuses. Each replica also counts a steady stream of checkouts, for rates and rules.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chart, helm, kubectl, list, root } from './kubectl.ts';
import { apply } from './machines.ts';
import { buildProgramImage, image } from './orders.ts';
import { assignments, createNamespace, release, removeNamespace, standardValues, waitForRollout } from './release.ts';

export const services = ['orders', 'billing'] as const;
export type Service = (typeof services)[number];

export const replicas = 3;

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

/** Every fifth checkout fails, and checkouts take as long as `requests`. With prom-client's buckets, the p95 is 0.943 s. */
export const checkouts = { metric: 'checkout_duration_seconds', perSecond: 20, share: 0.2, p95: 0.943 } as const;

/** The request says which status and duration the service reports, so the true numbers are known. */
const program = `
  import { createServer } from 'node:http';
  import { collectDefaultMetrics, Counter, Histogram, register } from 'prom-client';
  import { startNetwork } from 'starling-telemetry/network';

  collectDefaultMetrics();
  const labelNames = ['route', 'status'];
  const total = new Counter({ name: 'http_requests_total', help: 'Requests', labelNames });
  const duration = new Histogram({ name: 'http_request_duration_seconds', help: 'Durations', labelNames });
  let counted = 0;
  new Histogram({
    name: '${checkouts.metric}',
    help: 'Durations',
    labelNames: ['status'],
    collect() {
      for (; counted < process.uptime() * ${checkouts.perSecond}; counted++)
        this.observe({ status: counted % 5 === 0 ? 500 : 200 }, (9 * ((counted * 37) % 100) + 4) / 1000);
    },
  });
  const server = createServer(async ({ url }, response) => {
    const { pathname: route, searchParams } = new URL(url, 'http://localhost');
    if (route === '/metrics')
      return response.writeHead(200, { 'content-type': register.contentType }).end(await register.metrics());
    const labels = { route, status: searchParams.get('status') };
    total.inc(labels);
    duration.observe(labels, Number(searchParams.get('seconds')));
    response.writeHead(Number(labels.status)).end();
  });

  const kubernetes = { namespace: 'starling', release: 'starling' };
  const network = await startNetwork({ kubernetes, dataDir: '/data', onError: ({ message }) => console.error(message) });
  network.metricsFrom(register);
  await network.joined;
  // A ready pod of orders is a member, so a rollout cannot overtake its joining.
  server.listen(8080);
  process.once('SIGTERM', async () => {
    server.close();
    await network.stop();
    process.exit();
  });
`;

/** Debian's smallest image has Perl with its sockets, and the cluster reaches no registry with another language. */
const perlProgram = String.raw`
  use strict;
  use IO::Select;
  use IO::Socket::INET;

  my @bounds = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, '+Inf');
  my (%totals, %histograms);
  my $counted = 0;
  # The uptime of the machine is the only clock with fractions of a second that needs no further module.
  sub now { open my $file, '<', '/proc/uptime' or die $!; return (split ' ', <$file>)[0] }
  my $start = now();

  sub observe {
    my ($name, $labels, $seconds) = @_;
    my $series = $histograms{$name}{$labels} //= { map { $_ => 0 } @bounds };
    $series->{sum} += $seconds;
    $series->{$_}++ for grep { $_ eq '+Inf' || $seconds <= $_ } @bounds;
  }

  sub page {
    my $due = (now() - $start) * ${checkouts.perSecond};
    for (; $counted < $due; $counted++) {
      my $status = $counted % 5 ? 200 : 500;
      observe('${checkouts.metric}', qq(status="$status"), (9 * ($counted * 37 % 100) + 4) / 1000);
    }
    my $page = "# TYPE http_requests_total counter\n";
    $page .= sprintf "http_requests_total{%s} %d\n", $_, $totals{$_} for sort keys %totals;
    for my $name (sort keys %histograms) {
      $page .= "# TYPE $name histogram\n";
      for my $labels (sort keys %{ $histograms{$name} }) {
        my $series = $histograms{$name}{$labels};
        $page .= sprintf qq(%s_bucket{le="%s",%s} %d\n), $name, $_, $labels, $series->{$_} for @bounds;
        $page .= sprintf "%s_sum{%s} %s\n", $name, $labels, $series->{sum};
        $page .= sprintf "%s_count{%s} %d\n", $name, $labels, $series->{'+Inf'};
      }
    }
    return $page;
  }

  $SIG{TERM} = sub { exit };
  $SIG{PIPE} = 'IGNORE';
  my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 128, ReuseAddr => 1) or die $!;
  my $waiting = IO::Select->new($server);
  while (1) {
    for my $socket ($waiting->can_read) {
      if ($socket == $server) { $waiting->add($server->accept // ()); next }
      $waiting->remove($socket);
      my $request = <$socket> // '';
      while (<$socket>) { last if /^\r?$/ }
      my ($status, $body) = (404, '');
      if ($request =~ m{^GET /metrics }) { ($status, $body) = (200, page()) }
      elsif ($request =~ m{^GET (/route-\d+)\?status=(\d+)&seconds=([\d.]+) }) {
        my ($route, $seconds) = ($1, $3);
        $status = $2;
        my $labels = qq(route="$route",status="$status");
        $totals{$labels}++;
        observe('http_request_duration_seconds', $labels, $seconds);
      }
      my $head = "HTTP/1.1 %d Done\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: %d\r\nConnection: close\r\n\r\n";
      print $socket sprintf($head, $status, length $body), $body if $request ne '';
      close $socket;
    }
  }
`;

const commands = { orders: ['node', '/app/service.mjs'], billing: ['perl', '/app/service.pl'] } as const;

const inShop = (...args: string[]): Promise<string> => kubectl(['--namespace', 'shop', ...args]);

async function buildServiceImage(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-services-'));
  mkdirSync(join(folder, 'app'));
  for (const name of ['prom-client', '@opentelemetry/api', 'tdigest', 'bintrees'])
    cpSync(join(root, 'node_modules', name), join(folder, 'app', 'node_modules', name), { recursive: true });
  writeFileSync(join(folder, 'app', 'service.mjs'), program);
  writeFileSync(join(folder, 'app', 'service.pl'), perlProgram);
  await buildProgramImage(folder).finally(() => rmSync(folder, { recursive: true }));
}

function objectsOf(name: Service): object[] {
  const metadata = { namespace: 'shop', name };
  const labels = { app: name };
  const container = {
    name,
    image,
    command: commands[name],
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
export async function startServices(set: readonly string[], policy: object): Promise<void> {
  const installChart = async (): Promise<void> => {
    await createNamespace('starling');
    await kubectl(['label', '--overwrite', 'namespace', 'starling', 'pod-security.kubernetes.io/enforce=privileged']);
    const values = assignments(['node.kind=DaemonSet', 'monitoring.enabled=true', 'programs={shop/orders}', ...set]);
    // With --set, Helm would turn a fraction into a text.
    const policyValue = ['--set-json', `policy=${JSON.stringify(policy)}`];
    await helm(['install', release, chart, '--namespace', 'starling', ...standardValues, ...values, ...policyValue]);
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
