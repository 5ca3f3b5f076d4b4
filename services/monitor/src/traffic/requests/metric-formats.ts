/** The metrics in which routers count their requests. docs/monitor/sites.md says which rows have met a real router. */

export type Labels = Readonly<Record<string, string | undefined>>;

/**
 * What a series means:
 * - `answers`: requests with one status.
 * - `timed-answers`: the same as the count of a histogram of durations, and `timed` is such a count without a status.
 * - `bucket` and `sum`: the other parts of that histogram.
 * - `mean`: the mean duration of the latest requests.
 * - `handled` and `errors`: all requests, and the requests that have ended in an error of the router. An error may have no status.
 */
export type Role = 'answers' | 'timed-answers' | 'timed' | 'bucket' | 'sum' | 'mean' | 'handled' | 'errors';

/** What a status says about the visitor's answer. Only `good` proves that a visitor was served. */
export type Outcome = 'good' | 'redirected' | 'failed' | 'rejected' | 'left';

/** What a series counts. An object without `host`, `backend` and `isOfRouter` stands for all requests. */
export interface Counted {
  readonly host?: string;
  readonly backend?: string;
  /** True for the totals of the router's entry points, which include the answers of all backends. */
  readonly isOfRouter?: boolean;
  /** Present if several handlers of one server count the same request, so that only one layer of handlers may be read. */
  readonly layer?: { readonly server: string; readonly name: string; readonly hasAllAnswers: boolean };
}

export interface MetricFormat {
  /** Every page of the router has a metric with this prefix, also before the first request. */
  readonly prefix: string;
  /** The metrics that are read, by the rest of their names. */
  readonly roles: Readonly<Record<string, Role>>;
  /** The milliseconds in one unit of a duration. */
  readonly unitMs: number;
  /** Returns what the status of a series means, or null for a status that is left out, such as the start of a WebSocket. */
  readonly outcomeOf: (labels: Labels) => Outcome | null;
  /** Returns null if the series must be left out. */
  readonly targetOf: (labels: Labels) => Counted | null;
}

/** Takes a status, or its first digit. A series without a status, such as a sum of durations, has no bad answers. */
function httpOutcome(status: string | undefined): Outcome | null {
  if (status === undefined || /^(?:2|304)/.test(status)) return 'good';
  if (status.startsWith('3')) return 'redirected';
  if (status.startsWith('1')) return null;
  if (status === '499') return 'left';
  return status.startsWith('5') ? 'failed' : 'rejected';
}

/**
 * The statuses 4, 13, 14 and 15 are a timeout, an internal error, an unavailable server and lost data. Traefik writes 2
 * (unknown) whenever the status comes in a trailer, so 2 is neither a good answer nor a failure.
 */
function grpcOutcome(status: string): Outcome {
  if (status === '0') return 'good';
  if (status === '1') return 'left';
  return ['4', '13', '14', '15'].includes(status) ? 'failed' : 'rejected';
}

/** Istio writes the status 0 for a visitor who has left, and the status of a gRPC call beside the HTTP status. */
function istioOutcome({ response_code: status, grpc_response_status: grpcStatus = '' }: Labels): Outcome | null {
  if (status === '0') return 'left';
  // Istio reads trailers, so its status 2 is the server's answer to an unhandled exception.
  if (status === '200' && grpcStatus === '2') return 'failed';
  return status === '200' && grpcStatus !== '' ? grpcOutcome(grpcStatus) : httpOutcome(status);
}

function histogram(name: string, count: Role = 'timed-answers'): Record<string, Role> {
  return { [`${name}_count`]: count, [`${name}_bucket`]: 'bucket', [`${name}_sum`]: 'sum' };
}

/**
 * A request passes each of Caddy's middlewares, such as `encode`, and exactly one answering handler. Since Caddy 2.11.2, a
 * route counts only under its first handler, which may be a middleware. A redirect before that route is a static response.
 */
function caddyTarget({ handler = '', host, server = '' }: Labels): Counted | null {
  if (handler === 'metrics') return null;
  const hasAllAnswers = ['subroute', 'reverse_proxy', 'file_server'].includes(handler);
  const name = hasAllAnswers || handler === 'static_response' ? 'answers' : handler;
  return { ...(host !== undefined && { host }), layer: { server, name, hasAllAnswers } };
}

/** A listener also counts the answers that Envoy gives by itself. The listeners for administration and readiness have no visitors. */
function envoyTarget({
  envoy_cluster_name: cluster,
  envoy_http_conn_manager_prefix: listener,
}: Labels): Counted | null {
  if (cluster !== undefined) return { backend: cluster };
  return listener === undefined || /\b(?:admin|agent|stats|ready|health)\b/.test(listener)
    ? null
    : { isOfRouter: true };
}

/**
 * Envoy ends the label of a cluster at the first dot, and puts the rest of the cluster's name into the name of the metric. Returns
 * such a line of a route as it would be without that split. The dots and dashes in the rest have become underscores.
 */
export function withWholeClusterName(line: string): string {
  const match = /^envoy_cluster_(\w+)_rule_(\d+(?:_backend_\d+)?)_(upstream_rq_.*envoy_cluster_name="[^"]*)/.exec(line);
  if (match === null) return line;
  const [matched, restOfRoute, rule = '', series] = match;
  return `envoy_cluster_${series}.${restOfRoute}/rule/${rule.replaceAll('_', '/')}${line.slice(matched.length)}`;
}

/** Leaves out server errors, since a router may answer 503 to every stranger. The backends count the failures of the sites. */
function routerTotals(prefix: string, metric: string, statusLabel: string): MetricFormat {
  return {
    prefix,
    roles: { [metric]: 'answers' },
    unitMs: 1_000,
    outcomeOf: ({ [statusLabel]: status }) => (status?.startsWith('5') === true ? null : httpOutcome(status)),
    targetOf: () => ({ isOfRouter: true }),
  };
}

export const metricFormats: readonly MetricFormat[] = [
  {
    prefix: 'traefik_',
    roles: { ...histogram('service_request_duration_seconds'), entrypoint_requests_total: 'answers' },
    unitMs: 1_000,
    outcomeOf: ({ code = '', protocol = '' }) =>
      protocol.startsWith('grpc') && code.length < 3 ? grpcOutcome(code) : httpOutcome(code),
    targetOf: ({ service, protocol = '' }) => {
      // A WebSocket or a stream of events lasts as long as its visitor stays.
      if (['websocket', 'sse'].includes(protocol) || service?.endsWith('@internal') === true) return null;
      return service === undefined ? { isOfRouter: true } : { backend: service };
    },
  },
  {
    prefix: 'nginx_ingress_controller_',
    roles: histogram('request_duration_seconds'),
    unitMs: 1_000,
    outcomeOf: ({ status }) => httpOutcome(status),
    targetOf: ({ namespace = '', service = '' }) =>
      ['', '-'].includes(service) ? null : { backend: `${namespace}/${service}` },
  },
  // A request that matches no path of an Ingress has no Service, and gets the 404 of the default backend.
  routerTotals('nginx_ingress_controller_', 'requests', 'status'),
  {
    prefix: 'envoy_',
    roles: {
      cluster_upstream_rq_xx: 'answers',
      http_downstream_rq_xx: 'answers',
      ...histogram('cluster_upstream_rq_time', 'timed'),
    },
    unitMs: 1,
    outcomeOf: ({ envoy_response_code_class: digit }) => httpOutcome(digit),
    targetOf: envoyTarget,
  },
  {
    prefix: 'istio_',
    roles: histogram('request_duration_milliseconds'),
    unitMs: 1,
    outcomeOf: istioOutcome,
    targetOf: ({ reporter, destination_service_namespace: namespace = '', destination_service_name: name = '' }) =>
      reporter !== 'source' || ['', 'unknown'].includes(namespace) ? null : { backend: `${namespace}/${name}` },
  },
  {
    prefix: 'caddy_',
    roles: {
      ...histogram('http_request_duration_seconds'),
      http_requests_total: 'handled',
      http_request_errors_total: 'errors',
    },
    unitMs: 1_000,
    outcomeOf: ({ code }) => httpOutcome(code),
    targetOf: caddyTarget,
  },
  {
    prefix: 'haproxy_',
    roles: { backend_http_responses_total: 'answers', backend_response_time_average_seconds: 'mean' },
    unitMs: 1_000,
    outcomeOf: ({ code }) => httpOutcome(code),
    targetOf: ({ proxy }) => (proxy === undefined ? null : { backend: proxy }),
  },
  routerTotals('haproxy_', 'frontend_http_responses_total', 'code'),
];
