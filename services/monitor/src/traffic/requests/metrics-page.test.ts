import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CounterJudge } from './counter-judge.ts';
import { type Counter, noCounts, stepMs } from './counts.ts';
import { maxPageBytes, MetricsPage, type PageOptions } from './metrics-page.ts';

/** The files are parts of the pages of real routers. */
const recorded = (name: string): string =>
  readFileSync(new URL(`../../../src/traffic/requests/recorded/${name}.txt`, import.meta.url), 'latin1');

/** Returns a function that reads one page in small pieces. The first page is empty, so all series count from zero. */
function reader(options?: PageOptions): (text: string) => Counter[] | null {
  const page = new MetricsPage(options);
  const read = (text: string): Counter[] | null => {
    page.begin();
    for (let start = 0; start < text.length; start += 97) page.write(text.slice(start, start + 97));
    return page.end();
  };
  read('traefik_config_reloads_total 1');
  return read;
}

it.each([
  ['traefik-3.7', 'shop@file', 1_200, { requests: 1_881, failed: 6, rejected: 37, timed: 1_881, slow: 349 }],
  ['caddy-2.6', 'all', 1_000, { requests: 2_517, failed: 61, rejected: 37, slow: 58 }],
  ['haproxy-2.6', 'shop', 0, { requests: 1_854, failed: 3, rejected: 24, slow: 1_854, durationMs: 3_234 * 1_854 }],
])('the page of %s has the counts of %s', (name, key, slowAfterMs, counts) => {
  const read = reader();
  expect(read(recorded(name))?.find((counter) => counter.key === key)).toMatchObject({ slowAfterMs, counts });
  expect(read(recorded(name).replaceAll('\n', '\r\n'))?.map((counter) => counter.counts.requests)).not.toContain(
    counts.requests,
  );
});

it('the first page only marks the start, and a restarted router counts from zero', () => {
  const page = new MetricsPage();
  const requestsAfter = (total: number): number | undefined => {
    page.begin();
    page.write(`haproxy_backend_http_responses_total{proxy="shop",code="2xx"} ${total}\n`);
    return page.end()?.[0]?.counts.requests;
  };
  expect([1e6, 1e6 + 5, 3].map(requestsAfter)).toEqual([undefined, 5, 3]);
});

it('a mean duration that falls shows no slow answers', () => {
  const read = reader();
  const page = (total: number, mean: number): string =>
    `haproxy_backend_http_responses_total{proxy="a",code="2xx"} ${total}\nhaproxy_backend_response_time_average_seconds{proxy="a"} ${mean}\n`;
  expect([page(90, 3), page(180, 3.1), page(270, 2.8)].map((text) => read(text)?.[0]?.counts.slow)).toEqual([
    90, 90, 0,
  ]);
});

// The following pages are made up after the sources of their routers.
it.each([
  [
    'nginx_ingress_controller_request_duration_seconds',
    'canary="",host="shop.example",ingress="web",method="GET",namespace="shop",path="/{a}",service="web",status="503"',
    '1',
  ],
  [
    'istio_request_duration_milliseconds',
    'response_code="503",reporter="source",destination_service_name="web",destination_service_namespace="shop"',
    '1000',
  ],
])('%s counts the requests to a Service', (name, labels, bound) => {
  const buckets = [`0.5"} 1`, `${bound}"} 4`, `+Inf"} 7`].map((end) => `${name}_bucket{${labels},le="${end}\n`);
  expect(reader()(`${buckets.join('')}${name}_count{${labels}} 7\n`)).toMatchObject([
    { backend: 'shop/web', counts: { requests: 7, failed: 7, slow: 3 } },
  ]);
});

it("Envoy's own 503 counts for the router, and a failing probe of its readiness does not", () => {
  expect(reader()(recorded('envoy-1.40'))).toMatchObject([
    { backend: 'httproute/shop/shop.example_com/rule/0', counts: { requests: 20, failed: 20 } },
    { backend: 'httproute/shop/storefront/rule/0', counts: { requests: 35, failed: 5 } },
    { isOfRouter: true, counts: { requests: 75, failed: 20 } },
  ]);
});

it('Envoy counts the statuses and the durations of a cluster apart', () => {
  const cluster = 'envoy_cluster_name="httproute/shop/web/rule/0"';
  const page = `envoy_cluster_upstream_rq_xx{envoy_response_code_class="2",${cluster}} 8
envoy_cluster_upstream_rq_xx{envoy_response_code_class="5",${cluster}} 2
envoy_cluster_upstream_rq_time_bucket{${cluster},le="1000"} 6
envoy_cluster_upstream_rq_time_count{${cluster}} 9`;
  expect(reader()(page)).toMatchObject([{ counts: { requests: 10, failed: 2, timed: 9, slow: 3 } }]);
});

it.each([
  ['2.6 counts its own errors without a status', 8, {}, { requests: 10, failed: 2 }],
  ['2.6 may count a missing file as an error', 8, { mayRejectByError: true }, { requests: 10, failed: 0, rejected: 2 }],
  ['2.9 counts its own errors twice', 10, {}, { requests: 10, failed: 0 }],
])('Caddy %s', (_, withStatus, options, counts) => {
  const lines = ['shop.example:443', 'invented.example'].flatMap((host) =>
    ['subroute', 'encode'].flatMap((handler) => {
      const labels = `handler="${handler}",host="${host}",server="srv0"`;
      return [
        `caddy_http_request_duration_seconds_count{code="200",${labels}} ${withStatus}`,
        `caddy_http_request_errors_total{${labels}} 2`,
        `caddy_http_requests_total{${labels}} 10`,
      ];
    }),
  );
  expect(reader({ ...options, sites: [['shop.example']] })(lines.join('\n'))).toMatchObject([
    { hosts: ['shop.example'], counts },
  ]);
});

it.each([
  ['traefik', 'protocol="grpc",code="5"', { rejected: 1, failed: 0 }],
  ['traefik', 'protocol="grpc",code="2"', { rejected: 1, failed: 0 }],
  ['traefik', 'protocol="grpc",code="14"', { requests: 1, failed: 1 }],
  ['traefik', 'protocol="grpc",code="0"', { requests: 1, rejected: 0, failed: 0 }],
  ['istio', 'response_code="0"', { left: 1 }],
  ['istio', 'response_code="200",grpc_response_status="2"', { failed: 1 }],
  ['istio', 'response_code="200",grpc_response_status="13"', { failed: 1 }],
] as const)('%s counts an answer with %s as %j', (router, status, counts) => {
  const series = {
    traefik: 'service_request_duration_seconds_count{service="shop@file"',
    istio: 'request_duration_milliseconds_count{reporter="source",destination_service_namespace="shop"',
  }[router];
  expect(reader()(`${router}_${series},${status}} 1`)).toMatchObject([{ counts }]);
});

it("Traefik's own failures are the failures of its entry points that no backend has counted", () => {
  const page = `traefik_entrypoint_requests_total{code="200",entrypoint="web"} 80
traefik_entrypoint_requests_total{code="500",entrypoint="web"} 20
traefik_service_request_duration_seconds_count{code="500",service="shop@file"} 5`;
  expect(reader()(page)).toMatchObject([
    { isOfRouter: true, counts: { requests: 100, failed: 15 } },
    { backend: 'shop@file', counts: { requests: 5, failed: 5 } },
  ]);
});

it('the page of another program is unknown, and a huge page or an endless line ends the request', () => {
  expect(reader()('<html>\nnode_load1 0.5\n')).toBeNull();
  const page = new MetricsPage();
  expect(page.write('x'.repeat(20_000))).toBe(false);
  page.begin();
  const piece = `# ${'x'.repeat(2 ** 20 - 3)}\n`;
  const answers = Array.from({ length: maxPageBytes / piece.length + 1 }, () => page.write(piece));
  expect(answers.slice(-2)).toEqual([true, false]);
});

it.each([
  ['Traefik', 'traefik_service_request_duration_seconds_count{code="STATUS",service="shop@file"}', false],
  ["Traefik's entry point", 'traefik_entrypoint_requests_total{code="STATUS",entrypoint="web"}', true],
  ['Caddy', 'caddy_http_request_duration_seconds_count{code="STATUS",handler="subroute",server="srv0"}', false],
  ['HAProxy', 'haproxy_backend_http_responses_total{proxy="shop",code="CLASSxx"}', false],
  ["HAProxy's frontend", 'haproxy_frontend_http_responses_total{proxy="web",code="CLASSxx"}', true],
  [
    'ingress-nginx',
    'nginx_ingress_controller_request_duration_seconds_count{namespace="a",service="b",status="STATUS"}',
    false,
  ],
  ["ingress-nginx's default backend", 'nginx_ingress_controller_requests{service="",status="STATUS"}', true],
  ['Envoy', 'envoy_cluster_upstream_rq_xx{envoy_response_code_class="CLASS",envoy_cluster_name="shop"}', false],
  [
    "Envoy's listener",
    'envoy_http_downstream_rq_xx{envoy_response_code_class="CLASS",envoy_http_conn_manager_prefix="web"}',
    true,
  ],
  [
    'Istio',
    'istio_request_duration_milliseconds_count{response_code="STATUS",reporter="source",destination_service_namespace="a"}',
    false,
  ],
])('the redirects and client errors on the page of %s begin a rise', (_, series, isOfRouter) => {
  for (const [status, sign] of [
    ['302', 'redirected'],
    ['404', 'rejected'],
  ] as const) {
    const read = reader();
    const judge = new CounterJudge();
    const lineOf = (code: string, total: number): string =>
      `${series.replace('STATUS', code).replace('CLASS', code.charAt(0))} ${total}\n`;
    for (let step = 1; step <= 15; step++) {
      const [counter] = read(lineOf('200', 100 * step) + lineOf(status, 30 * Math.max(0, step - 10))) ?? [];
      expect(counter?.isOfRouter === true).toBe(isOfRouter);
      const counts = counter?.counts ?? noCounts();
      judge.step({ counts, seconds: 30, nowMs: step * stepMs, isProbeFailing: false, criticalShare: 0.5 });
    }
    expect(judge.rejections.openRise).toMatchObject({ sign, requests: 650, bad: 150 });
  }
});
