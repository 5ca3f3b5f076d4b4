import type { ListedSeriesMetric } from '@starling/contract';
import { expect, it } from 'vitest';
import { requestChartsOf } from './request-charts.ts';

function listed(name: string, labels: Record<string, string[]>): ListedSeriesMetric {
  return {
    name,
    isHistogram: !/_(?:total|count)$/.test(name),
    labels: Object.entries(labels).map(([label, values]) => ({ name: label, values })),
  } as ListedSeriesMetric;
}

const drawn = (...metrics: ListedSeriesMetric[]): string[] =>
  requestChartsOf(metrics, { filter: 'service="shop"', node: '' }).map(({ title, question }) =>
    `${title} ${question.metric} ${question.share}`.trim(),
  );

it('the errors come from the counter of responses if the histogram has no status', () => {
  expect(
    drawn(listed('http_request_duration_seconds', {}), listed('http_requests_total', { status: ['2xx'] })),
  ).toEqual([
    'Requests http_request_duration_seconds',
    'Errors http_requests_total status=5*',
    'Duration http_request_duration_seconds',
  ]);
});

it("Prometheus's client for Ruby has its statuses only in the counter", () => {
  const counter = listed('http_server_requests_total', { code: ['200'] });
  expect(drawn(listed('http_server_request_duration_seconds', { path: ['/'] }), counter)).toContain(
    'Errors http_server_requests_total code=5*',
  );
});

it('a status that is none of HTTP gives no chart of errors, which would always show zero', () => {
  expect(drawn(listed('http_request_duration_seconds', { status: ['ok', 'failed'] })).join()).not.toContain('Errors');
});

it('a timer of Micrometer without buckets gives the rate and the errors', () => {
  expect(drawn(listed('http_server_requests_seconds_count', { status: ['200'] }))).toEqual([
    'Requests http_server_requests_seconds_count',
    'Errors http_server_requests_seconds_count status=5*',
  ]);
});

it('only the codes of gRPC that blame the server are errors', () => {
  const [, errors] = drawn(listed('grpc_server_call_duration_seconds', { grpc_status: ['OK', 'NOT_FOUND'] }));
  expect(errors).toContain('grpc_status=UNAVAILABLE');
  expect(errors).not.toContain('NOT_FOUND');
});

it('a histogram with another name does not pass for the requests of the service', () => {
  expect(drawn(listed('http_client_request_duration_seconds', { status: ['200'] }))).toEqual([]);
});
