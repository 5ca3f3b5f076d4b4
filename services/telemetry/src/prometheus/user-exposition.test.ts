import { expect, it } from 'vitest';
import { parsePrometheusText } from '../measuring/prometheus-text.ts';
import { Families } from './families.ts';
import { addUserSeries, type UserSeries } from './user-exposition.ts';

function expose(series: readonly UserSeries[], takenFamilies: ReadonlySet<string>): string[] {
  const families = new Families(100);
  addUserSeries(families, series, { labels: '', labelsWithoutCluster: '', takenLabels: [], takenFamilies });
  return [...families.text()];
}

/** Returns the page for these files, without the help that a family gets by default. */
function pageOf(...files: string[]): string {
  const series = files
    .flatMap((text) => [...parsePrometheusText(text, () => true)])
    .flatMap((line) => (line === null || 'reason' in line ? [] : line));
  const page = expose(series, new Set(['gc_seconds_count', 'system_uptime_seconds']));
  return page.join('').replaceAll(/^# HELP \S+ Read from .*\n|\{\}/gm, '');
}

it.each([
  '# HELP balance_euros In \\\\ and\\nout\n# TYPE balance_euros gauge\nbalance_euros{path="C:\\\\\\"x"} 123456.78\n',
  '# TYPE a untyped\na{i="1"} 4.2e-10\na{i="2"} +Inf\na{i="3"} -Inf\na{i="4"} NaN\na{i="5"} 1e+300\n',
  '# TYPE t histogram\nt_bucket{le="1.0"} 1\nt_bucket{le="+Inf"} 2\nt_sum 3.5\nt_count 2\n',
  '# TYPE s summary\ns{quantile="0.99"} 76\ns_sum 100\ns_count 9\n',
  '# TYPE jobs counter\njobs 1\n',
])('the file %j is served as it is', (text) => {
  expect(pageOf(text)).toBe(text);
});

it('the types of OpenMetrics and quoted names get the forms of the text format', () => {
  const text = '# TYPE a counter\n# HELP a Help\na_total 1\n# TYPE b info\nb_info 1\n{"queue.length"} 218\n';
  expect(pageOf(text, '# TYPE "c.d" histogram\n{"c.d_bucket",le="+Inf"} 1\n{"c.d_count"} 1\n')).toBe(
    '# HELP a_total Help\n# TYPE a_total counter\na_total 1\n# TYPE b_info gauge\nb_info 1\n' +
      '# TYPE queue_length untyped\nqueue_length 218\n# TYPE c_d histogram\nc_d_bucket{le="+Inf"} 1\nc_d_count 1\n',
  );
});

it('a family of several files is served once, and without a type if the files disagree', () => {
  const first = '# TYPE a gauge\na{i="1"} 1\n# TYPE s summary\ns_sum 1\ns_count 2\n# TYPE b gauge\nb{i="1"} 1\n';
  expect(pageOf(first, '# TYPE a counter\na{i="2"} 2\ns_count{i="2"} 3\n# TYPE b gauge\nb{i="2"} 2\n')).toBe(
    '# TYPE a untyped\na{i="1"} 1\na{i="2"} 2\n# TYPE s summary\ns_sum 1\n' +
      's_count 2\ns_count{i="2"} 3\n# TYPE b gauge\nb{i="1"} 1\nb{i="2"} 2\n',
  );
});

it.each([
  ['a gauge x_count', '# TYPE x_count gauge\nx_count{i="2"} 3\n', 'x_count{i="2"} 3\n'],
  ['a gauge x', '# TYPE x gauge\nx{i="2"} 3\n', 'x{i="2"} 3\n'],
  ['a smaller summary x', '# TYPE x summary\nx_sum{i="2"} 3\n', 'x_sum{i="2"} 3\n'],
])('the histogram x keeps its type beside %s, whose series keep their names', (_, other, series) => {
  const histogram = '# TYPE x histogram\nx_bucket{le="+Inf"} 2\nx_sum 3.5\nx_count 2\n';
  expect([pageOf(other, histogram), pageOf(histogram, other)]).toEqual([histogram + series, histogram + series]);
});

it('no file can pose as a family of the node or of Prometheus', () => {
  const text = 'up 0\nstarling_finding 1\n{"system_uptime.seconds"} 1\n# TYPE gc_seconds summary\ngc_seconds_sum 1\n';
  expect(pageOf(text, 'starling_job_exit_code 1\n').match(/^\w+/gm)).toEqual([
    'exported_up',
    'exported_starling_finding',
    'exported_system_uptime_seconds',
    'exported_gc_seconds_sum',
    'starling_job_exit_code',
  ]);
});

it('a timestamp before 1970 is served as 0, because Prometheus would reject the whole page', () => {
  const family = { name: 'a', type: 'gauge', help: undefined } as const;
  const series = { name: 'a', labels: {}, type: 'gauge', family, value: 1, timestampMs: -3_982_045 } as const;
  expect(expose([series], new Set()).at(-1)).toBe('a{} 1 0\n');
});
