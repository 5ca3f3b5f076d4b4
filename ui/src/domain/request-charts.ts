/**
 * The charts with which the page of a service begins: the rate of its requests, the share of errors, and the percentiles of
 * the duration. They need a histogram that has the name which a common client library gives it.
 */
import type { ListedSeriesMetric } from '@starling/contract';
import { questionOf, type SeriesQuestion, usualQuantiles } from './series-question.ts';

export interface RequestChart {
  readonly title: string;
  readonly lineName: string;
  readonly question: SeriesQuestion;
}

interface Convention {
  readonly histogram: string;
  /** The counter that has the statuses, if the histogram lacks them. */
  readonly counter?: string;
}

/** The first histogram that a service has is drawn. docs/telemetry/web-ui.md lists these names. */
const conventions: readonly Convention[] = [
  // OpenTelemetry, ASP.NET Core, and Prometheus's client for Ruby. The exporter for JavaScript appends no unit.
  { histogram: 'http_server_request_duration_seconds', counter: 'http_server_requests_total' },
  { histogram: 'http_server_request_duration' },
  { histogram: 'http_server_duration_milliseconds' },
  { histogram: 'http_server_duration' },
  // Micrometer.
  { histogram: 'http_server_requests_seconds' },
  // The middlewares for prom-client, Go, prometheus-net and FastAPI.
  { histogram: 'http_request_duration_seconds', counter: 'http_requests_total' },
  { histogram: 'flask_http_request_duration_seconds' },
  {
    histogram: 'django_http_requests_latency_seconds_by_view_method',
    counter: 'django_http_responses_total_by_status_total',
  },
  // gRPC with OpenTelemetry, with its own instrumentation, and with the interceptors for Prometheus.
  { histogram: 'rpc_server_call_duration_seconds' },
  { histogram: 'rpc_server_duration_milliseconds' },
  { histogram: 'grpc_server_call_duration_seconds' },
  { histogram: 'grpc_server_handling_seconds', counter: 'grpc_server_handled_total' },
];

const httpStatusLabels = ['http_response_status_code', 'http_status_code', 'status_code', 'status', 'code'];
const httpStatus = /^[1-5](?:\d\d|xx)$/i;

/** The codes of gRPC that blame the server, as OpenTelemetry counts them. Each label has its own spelling. */
const grpcErrors = ['UNKNOWN', 'DEADLINE_EXCEEDED', 'UNIMPLEMENTED', 'INTERNAL', 'UNAVAILABLE', 'DATA_LOSS'];
const grpcErrorsByLabel: ReadonlyMap<string, readonly string[]> = new Map([
  ['rpc_response_status_code', grpcErrors],
  ['grpc_status', grpcErrors],
  ['rpc_grpc_status_code', ['2', '4', '12', '13', '14', '15']],
  ['grpc_code', ['Unknown', 'DeadlineExceeded', 'Unimplemented', 'Internal', 'Unavailable', 'DataLoss']],
]);

/** Returns the labels of the failed requests, or undefined if the metric has no status of HTTP or gRPC. */
export function errorShareOf({ labels }: ListedSeriesMetric): string | undefined {
  for (const { name, values } of labels) {
    if (httpStatusLabels.includes(name) && values.some((value) => httpStatus.test(value))) return `${name}=5*`;
    const codes = grpcErrorsByLabel.get(name);
    if (codes !== undefined) return codes.map((code) => `${name}=${code}`).join(',');
  }
  return undefined;
}

/** @param metrics the metrics of one service */
export function requestChartsOf(
  metrics: readonly ListedSeriesMetric[],
  selection: Pick<SeriesQuestion, 'filter' | 'node'>,
): RequestChart[] {
  const byName = new Map(metrics.map((metric) => [metric.name, metric]));
  const chartOf = (title: string, lineName: string, metric: string, fields = {}): RequestChart => ({
    title,
    lineName,
    question: questionOf(metric, { by: 'none', ...selection, ...fields }),
  });
  for (const { histogram, counter = '' } of conventions) {
    // Micrometer has no buckets by default, and then the service has only the count of its requests.
    const requests = byName.get(histogram) ?? byName.get(`${histogram}_count`);
    if (requests === undefined) continue;
    const [errors] = [requests, byName.get(counter)].flatMap((metric) => {
      const share = metric && errorShareOf(metric);
      return metric === undefined || share === undefined
        ? []
        : chartOf('Errors', 'of all requests', metric.name, { share });
    });
    return [
      chartOf('Requests', 'all', requests.name),
      ...(errors === undefined ? [] : [errors]),
      ...(requests.isHistogram === true ? [chartOf('Duration', '', histogram, { quantile: usualQuantiles })] : []),
    ];
  }
  return [];
}

/** Returns true if the charts already show this metric, which may be the count or the sum of their histogram. */
export function isInCharts(metric: string, charts: readonly RequestChart[]): boolean {
  const familyOf = (name: string): string => name.replace(/_(?:count|sum)$/, '');
  return charts.some(({ question }) => familyOf(question.metric) === familyOf(metric));
}
