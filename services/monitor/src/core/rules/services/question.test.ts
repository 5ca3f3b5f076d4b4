import { expect, it } from 'vitest';
import { readRules } from '../rules-file.ts';

const durations = { metric: 'request_seconds', quantile: 0.99, above: '500ms' };
const errors = { metric: 'requests_total', share: { status: '5*' }, above: 0.05 };
const read = (rule: object, name = 'mine') => readRules(JSON.stringify({ [name]: rule }));

it.each<[object, object]>([
  [durations, { quantile: 0.99, above: 0.5 }],
  [{ ...durations, metric: 'request_milliseconds' }, { above: 500 }],
  [{ ...durations, metric: 'http_server_duration' }, { above: 500 }],
  [{ ...durations, metric: 'http_server_request_duration' }, { above: 0.5 }],
  [{ metric: 'http_server_duration', above: '500ms' }, { above: 0.5 }],
  [{ ...durations, sum: false }, { quantile: 0.99 }],
  [errors, { share: { status: ['5*'] }, above: 0.05 }],
  [
    { ...errors, share: { status: [500, 503] }, above: 0 },
    { share: { status: ['500', '503'] }, above: 0 },
  ],
  [{ metric: 'hit_ratio', sum: true, above: 50 }, { above: 50 }],
])('the rule %j is read without a doubt', (written, rule) => {
  expect(read(written)).toMatchObject({ value: { rules: { mine: rule }, doubts: new Map() } });
});

it.each<[object, string]>([
  ...[99, 'p99', '99%', '0.99', 0, 1, [0.5, 0.99]].map((quantile): [object, string] => [
    { ...durations, quantile },
    'such as 0.99 for p99',
  ]),
  [{ ...durations, metric: 'request_seconds_bucket' }, 'the name of the histogram itself, request_seconds'],
  [{ ...durations, sum: true }, '"quantile" and "sum" exclude each other'],
  [{ ...errors, measure: 'increase' }, '"share" and "measure" exclude each other'],
  [{ ...errors, above: '5%' }, 'such as 0.8 for 80 %'],
  [{ ...errors, above: 5 }, 'For 5 %, write 0.05'],
  [{ ...errors, critical: 20 }, 'For 20 %, write 0.2'],
  [{ ...errors, above: 1 }, 'For 1 %, write 0.01'],
  [{ ...errors, above: '500ms' }, 'must be a share from 0 to 1'],
  ...['status=5*', 0.05, {}].map((share): [object, string] => [{ ...errors, share }, 'such as { "status": "5*" }']),
  [{ metric: 'requests_total', sum: 'service', above: 1 }, '"sum" must be true or false'],
])('the rule %j is refused', (written, reason) => {
  expect(read(written)).toEqual({ ok: false, reason: expect.stringContaining(reason) });
});

it('a default rule cannot judge a service', () => {
  expect(read({ sum: true }, 'cpu-busy')).toMatchObject({ reason: expect.stringContaining('its own name') });
});

it.each(['5..', '5.*', '500|503', '>=500', '!200', '500-599'])('the share of the status %s is doubtful', (status) => {
  const doubts = new Map([['mine', [expect.stringContaining('is read as plain text')]]]);
  expect(read({ ...errors, share: { status } })).toMatchObject({ value: { doubts } });
});
