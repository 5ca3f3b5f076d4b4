/** The alerts, in promtool, the rule tester of Prometheus: each fires for its cause, and none for a healthy network. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { valueAt, has, objects, findObject, root, run, helmSkipReason } from './helm.ts';

const skipReason = helmSkipReason || (has('promtool') ? '' : ' (skipped: no promtool on the PATH)');
const folder = mkdtempSync(join(tmpdir(), 'starling-alerts-'));
const rules = join(folder, 'rules.yaml');
/** These values render only the alerts of alerts.yaml. alert-scenarios.test.ts has their copies for each cause. */
const withOneName = ['--set', 'monitoring.rules.enabled=true,monitoring.rules.alertNames=shared'];

beforeAll(() => {
  if (skipReason !== '') return;
  const rule = findObject(objects(withOneName), 'PrometheusRule');
  writeFileSync(rules, stringify(rule['spec']));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Metric to samples, one per minute, in the notation of promtool. */
type Series = Readonly<Record<string, string>>;

const pod = (number: number) => `namespace="demo",pod="starling-${number}"`;

/** A certificate with this lifetime, of which `leftHours` remain at the end. */
function certificate(number: number, lifeHours: number, leftHours: number): Series {
  const notAfter = 1_800 + leftHours * 3_600;
  return {
    [`starling_certificate_not_before_timestamp_seconds{${pod(number)}}`]: `${notAfter - lifeHours * 3_600}x30`,
    [`starling_certificate_not_after_timestamp_seconds{${pod(number)}}`]: `${notAfter}x30`,
  };
}

const machine = (number: number) => `namespace="demo",pod="starling-0",node="host-${number}",id="id-${number}"`;

function finding(number: number, id: string, quiet = false): Series {
  const labels = `cause="${id.split(':')[0]}",problem="${id}",severity="critical",summary="s",quiet="${quiet}"`;
  return { [`starling_finding{${machine(number)},${labels}}`]: '1x30' };
}

function condition(number: number, id: string, quiet = false): Series {
  const series = `starling_node_condition{${machine(number)},condition="${id}",severity="critical"}`;
  return { ...finding(number, id, quiet), [series]: '1x30' };
}

/** Half an hour of three healthy nodes. */
const healthySeries: Series = Object.assign(
  {},
  ...([0, 1, 2].map((number) => ({
    [`starling_node_up{${machine(number)}}`]: '1x30',
    [`starling_node_state{${machine(number)},state="alive"}`]: '1x30',
    [`starling_node_state{${machine(number)},state="failed"}`]: '0x30',
    [`system_filesystem_utilization_ratio{${machine(number)},system_filesystem_mountpoint="/"}`]: '0.8x30',
    [`system_memory_utilization_ratio{${machine(number)}}`]: '0.9x30',
  })) as Series[]),
  ...([0, 1, 2].map((number) => ({
    [`up{${pod(number)}}`]: '1x30',
    [`starling_build_info{${pod(number)}}`]: '1x30',
    [`starling_members{${pod(number)},state="alive"}`]: '3x30',
    [`starling_members{${pod(number)},state="failed"}`]: '0x30',
    [`starling_peers{${pod(number)},push="eager"}`]: '1x30',
    [`starling_peers{${pod(number)},push="lazy"}`]: '1x30',
    [`starling_sample_interval_seconds{${pod(number)}}`]: '1x30',
    [`starling_views{${pod(number)}}`]: '1x30',
    ...certificate(number, 24, 10),
    [`starling_records_refused_total{${pod(number)},reason="superseded"}`]: '0+5x30',
    [`starling_equivocations_total{${pod(number)}}`]: '0x30',
    [`starling_leaf_reuses_total{${pod(number)}}`]: '0x30',
    [`starling_identity_conflicts_total{${pod(number)}}`]: '0x30',
    [`starling_record_age_seconds_bucket{${pod(number)},le="0.1"}`]: '0+100x30',
    [`starling_record_age_seconds_bucket{${pod(number)},le="10"}`]: '0+100x30',
    [`starling_record_age_seconds_bucket{${pod(number)},le="+Inf"}`]: '0+100x30',
  })) as Series[]),
  // The designated node is unreachable, but a page shows another one.
  {
    'starling_gateway_target_up{namespace="demo",pod="starling-ui-5d8f-x",target="starling-0"}': '0x30',
    'starling_gateway_target_up{namespace="demo",pod="starling-ui-5d8f-x",target="starling-1"}': '1x30',
  },
) as Series;

/** Alerts, and the series that differ from a healthy network. */
const alertCases: readonly (readonly [string, Series])[] = [
  [
    'StarlingMachineMissing',
    { [`starling_node_up{${machine(1)}}`]: '0x30', [`starling_node_state{${machine(1)},state="failed"}`]: '1x30' },
  ],
  // A dead machine shows in all of these.
  [
    'StarlingMachineMissing',
    {
      ...finding(1, 'missing'),
      [`starling_node_up{${machine(1)}}`]: '_x30',
      [`starling_node_info{${pod(1)},id="id-1"}`]: '1x5 _x25',
      [`up{${pod(1)}}`]: '1x5 0x25',
      [`starling_members{${pod(0)},state="failed"}`]: '1x30',
    },
  ],
  // A zone that is cut off is one alert, not one for each of its machines.
  [
    'StarlingFinding',
    {
      ...finding(9, 'zone-unreachable:b'),
      [`starling_node_up{${machine(1)}}`]: '0x30',
      [`starling_node_state{${machine(1)},state="failed"}`]: '1x30',
      [`starling_members{${pod(0)},state="failed"}`]: '1x30',
    },
  ],
  // The reason of an absence is one alert too.
  ...['shut-down', 'certificate-expired', 'crash-loop'].map((cause): [string, Series] => {
    const problem = cause === 'certificate-expired' ? 'missing' : cause;
    const state = cause === 'shut-down' ? 'left' : 'failed';
    const labels = `cause="${cause}",problem="${problem}",severity="critical",summary="s",quiet="false"`;
    return [
      'StarlingFinding',
      {
        [`starling_finding{${machine(1)},${labels}}`]: '1x30',
        [`starling_node_up{${machine(1)}}`]: '0x30',
        [`starling_node_state{${machine(1)},state="${state}"}`]: '1x30',
        [`starling_node_info{${pod(1)},id="id-1"}`]: '1x5 _x25',
        [`up{${pod(1)}}`]: '1x5 0x25',
        [`starling_members{${pod(0)},state="${state}"}`]: '1x30',
      },
    ];
  }),
  ['StarlingFileSystemFull', condition(1, 'filesystem-full:/var')],
  ['StarlingMemoryShort', condition(1, 'memory-used')],
  ['StarlingFinding', condition(1, 'raid-degraded:md0')],
  ['StarlingFinding', condition(1, 'a-rule-of-a-user')],
  ['StarlingPodSilent', { [`up{${pod(1)}}`]: '0x30' }],
  ['StarlingNodeFailed', { [`starling_members{${pod(1)},state="failed"}`]: '1x30' }],
  [
    'StarlingNodeIsolated',
    { [`starling_peers{${pod(1)},push="eager"}`]: '0x30', [`starling_peers{${pod(1)},push="lazy"}`]: '0x30' },
  ],
  ['StarlingNetworkSplit', { [`starling_members{${pod(1)},state="alive"}`]: '2x30' }],
  ['StarlingViewsDiffer', { [`starling_views{${pod(1)}}`]: '2x30' }],
  ['StarlingCertificateExpires', certificate(1, 24, 4.7)],
  ['StarlingCertificateExpires', certificate(1, 3, 0.5)],
  ['StarlingCertificateExpires', certificate(1, 365 * 24, 13 * 24)],
  ['StarlingRecordsForged', { [`starling_records_refused_total{${pod(1)},reason="signature-invalid"}`]: '0x25 1x5' }],
  ['StarlingIdentityMisused', { [`starling_equivocations_total{${pod(1)}}`]: '0x25 1x5' }],
  ['StarlingIdentityMisused', { [`starling_leaf_reuses_total{${pod(1)}}`]: '0x25 1x5' }],
  ['StarlingIdentityMisused', { [`starling_identity_conflicts_total{${pod(1)}}`]: '0x25 1x5' }],
  ['StarlingRecordsLate', { [`starling_record_age_seconds_bucket{${pod(1)},le="0.1"}`]: '0+50x30' }],
  [
    'StarlingVisualizerBlind',
    { 'starling_gateway_target_up{namespace="demo",pod="starling-ui-5d8f-x",target="starling-1"}': '0x30' },
  ],
  ['StarlingLimitReached', { [`starling_limits_reached_total{${pod(1)},limit="maxOrigins"}`]: '0+1x30' }],
];

/** Names of the alerts that fired within `part` before the end of the half hour. */
function fired(series: Series, part: string, ruleFile = rules, evaluationInterval = '1m'): string[] {
  const test = join(folder, 'test.yaml');
  const names = [...new Set(alertCases.map(([name]) => name))];
  const group = {
    interval: '1m',
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    promql_expr_test: names.map((name) => ({
      expr: `count(count_over_time(ALERTS{alertname="${name}",alertstate="firing"}[${part}])) or vector(0)`,
      eval_time: '30m',
      exp_samples: [{ labels: '{}', value: 0 }],
    })),
  };
  writeFileSync(
    test,
    JSON.stringify({ rule_files: [ruleFile], evaluation_interval: evaluationInterval, tests: [group] }),
  );
  const { status, stdout, stderr } = run('promtool', ['test', 'rules', test]);
  // promtool reports each expression that is not 0 as a failure, and quotes it.
  const found = names.filter((name) => `${stdout}${stderr}`.includes(`alertname=\\"${name}\\"`));
  if (status !== 0 && found.length === 0) throw new Error(`${stdout}${stderr}`);
  return found;
}

/** The first PromQL query in docs/telemetry/prometheus.md that contains this text. */
function documentedQuery(text: string): string {
  const lines = readFileSync(join(root, 'docs', 'telemetry', 'prometheus.md'), 'utf8').split('\n');
  return lines.find((line) => line.startsWith('    ') && line.includes(text))?.trim() ?? '';
}

/** Names of the alerts that fire at the end of the half hour. Only the end counts, so the rules are evaluated less often. */
const firing = (series: Series, ruleFile = rules) => fired(series, '1m', ruleFile, '5m');

/** Members and peers of a pod, minute by minute. */
function membership(name: string, alive: string, peers: string): Series {
  const labels = `namespace="demo",pod="${name}"`;
  return {
    [`starling_members{${labels},state="alive"}`]: alive,
    [`starling_peers{${labels},push="eager"}`]: peers,
    [`starling_sample_interval_seconds{${labels}}`]: peers.replaceAll(/\b0(?=x)/g, '1'),
  };
}

it.skipIf(skipReason !== '')(`the documented query counts each machine once${skipReason}`, () => {
  // Both jobs of docs/telemetry/prometheus.md scrape node a.
  const series = ['network', 'machine'].flatMap((job) => [
    { series: `system_memory_usage_bytes{job="${job}",id="a"}`, values: '3' },
    { series: `starling_node_info{job="${job}",id="a",zone="west"}`, values: '1' },
  ]);
  const promql = { expr: documentedQuery('sum by (zone)'), exp_samples: [{ labels: '{zone="west"}', value: 3 }] };
  const test = join(folder, 'query.yaml');
  writeFileSync(test, stringify({ tests: [{ input_series: series, promql_expr_test: [promql] }] }));
  expect(run('promtool', ['test', 'rules', test])).toMatchObject({ status: 0 });
});

describe.skipIf(skipReason !== '')(`alerts${skipReason}`, () => {
  it('are valid rules', () => {
    expect(run('promtool', ['check', 'rules', '--lint=all', '--lint-fatal', rules])).toMatchObject({ status: 0 });
  });

  it('all have a case in this file', () => {
    const [group] = valueAt(findObject(objects(withOneName), 'PrometheusRule'), 'spec.groups') as {
      rules: { alert?: string }[];
    }[];
    expect(group?.rules.flatMap(({ alert }) => alert ?? []).sort()).toEqual(
      [...new Set(alertCases.map(([name]) => name))].sort(),
    );
  });

  it('do not fire for a healthy network', () => {
    expect(fired(healthySeries, '30m')).toEqual([]);
  });

  it.each(alertCases)('only %s fires for %j', (name, trouble) => {
    expect(firing({ ...healthySeries, ...trouble })).toEqual([name]);
  });

  it.each([
    [1, 0.25],
    [12, 3.2],
    [24, 6.4],
    [365 * 24, 15 * 24],
  ])(
    'do not fire for a certificate of %d h with %d h left, because renewal may be about to start',
    (lifeHours, leftHours) => {
      expect(fired({ ...healthySeries, ...certificate(1, lifeHours, leftHours) }, '30m')).toEqual([]);
    },
  );

  it('do not fire for a machine whose node was replaced by another one of the same name', () => {
    const replaced = machine(1).replace('id-1', 'id-9');
    const failed = {
      [`starling_node_up{${replaced}}`]: '0x30',
      [`starling_node_state{${replaced},state="failed"}`]: '1x30',
    };
    expect(firing({ ...healthySeries, ...failed })).toEqual([]);
  });

  it('do not fire for a quiet finding', () => {
    expect(firing({ ...healthySeries, ...finding(1, 'silent', true) })).toEqual([]);
  });

  it('do not fire for findings that are silenced', () => {
    const silenced = { ...condition(1, 'filesystem-full:/var', true), ...condition(1, 'memory-used', true) };
    expect(firing({ ...healthySeries, ...silenced, ...finding(7, 'missing', true) })).toEqual([]);
    expect(firing({ ...healthySeries, ...silenced, ...condition(1, 'filesystem-full:/') })).toEqual([
      'StarlingFileSystemFull',
    ]);
  });

  it('for hosts fire once for a disk that both jobs export', () => {
    const inputs = Object.keys(condition(1, 'filesystem-full:/var')).flatMap((name) =>
      ['starling', 'starling-network'].map((job) => name.replace('namespace="demo"', `job="${job}"`)),
    );
    const group = {
      input_series: inputs.map((name) => ({ series: name, values: '1x5' })),
      promql_expr_test: [{ expr: 'count(ALERTS)', eval_time: '5m', exp_samples: [{ labels: '{}', value: 1 }] }],
    };
    const test = join(folder, 'jobs.yaml');
    writeFileSync(test, stringify({ rule_files: [join(root, 'docs', 'monitoring', 'alerts.yaml')], tests: [group] }));
    expect(run('promtool', ['test', 'rules', test])).toMatchObject({ status: 0 });
  });

  it('have the severity of the finding, and fire once however many pods export it', () => {
    const series = Object.keys({ ...condition(1, 'raid-degraded:md0'), ...condition(1, 'filesystem-full:/var') });
    const inputs = series.flatMap((name) => [name, name.replace('starling-0', 'starling-2')]);
    const group = {
      input_series: inputs.map((name) => ({ series: name, values: '1x5' })),
      promql_expr_test: [
        {
          expr: 'count by (alertname, severity, system_filesystem_mountpoint) (ALERTS{alertstate="firing"})',
          eval_time: '5m',
          exp_samples: [
            { labels: '{alertname="StarlingFinding",severity="critical"}', value: 1 },
            {
              labels: '{alertname="StarlingFileSystemFull",severity="critical",system_filesystem_mountpoint="/var"}',
              value: 1,
            },
          ],
        },
      ],
    };
    const test = join(folder, 'severity.yaml');
    writeFileSync(test, stringify({ rule_files: [rules], tests: [group] }));
    expect(run('promtool', ['test', 'rules', test])).toMatchObject({ status: 0 });
  });

  it('do not fire for a single node', () => {
    const alone = Object.fromEntries(
      Object.entries(healthySeries)
        .filter(([name]) => name.includes('pod="starling-0"'))
        .map(([name, values]) => [name, name.startsWith('starling_peers') ? '0x30' : values]),
    );
    expect(firing(alone)).toEqual([]);
  });

  it('ignore other releases', () => {
    expect(
      firing({
        ...healthySeries,
        'up{namespace="demo",pod="other-0"}': '0x30',
        'up{namespace="other",pod="starling-0"}': '0x30',
      }),
    ).toEqual([]);
  });
});

describe.skipIf(!has('promtool'))('docs/monitoring/alerts.yaml', () => {
  const plainRules = join(root, 'docs', 'monitoring', 'alerts.yaml');

  it('has valid rules', () => {
    expect(run('promtool', ['check', 'rules', '--lint=all', '--lint-fatal', plainRules])).toMatchObject({ status: 0 });
  });

  it('has the same alerts for jobs and instances', () => {
    const translate = (series: Series) =>
      Object.fromEntries(
        Object.entries(series).map(([name, values]) => [
          name.replaceAll(/namespace="demo",pod=/g, 'job="starling",instance='),
          values,
        ]),
      );
    expect(fired(translate(healthySeries), '30m', plainRules)).toEqual([]);
    // Both files come from one source, so the last case of each alert shows whether its labels were translated.
    for (const [name, trouble] of new Map(alertCases))
      expect(firing(translate({ ...healthySeries, ...trouble }), plainRules)).toEqual([name]);
  });
});

describe.skipIf(skipReason !== '')(`StarlingNetworkSplit${skipReason}`, () => {
  const pods = (numbers: readonly number[], alive: string, peers: string): Series =>
    Object.assign({}, ...numbers.map((number) => membership(`starling-${number}`, alive, peers))) as Series;

  it('still fires after each part has forgotten the other', () => {
    const failed = Object.fromEntries(
      [0, 1, 2, 3].map((number) => [`starling_members{${pod(number)},state="failed"}`, '0x7 2x9 0x20']),
    );
    const partitioned = { ...pods([0, 1, 2, 3], '4x7 2x30', '1x38'), ...failed };
    expect(fired(partitioned, '30m')).toEqual(['StarlingNodeFailed', 'StarlingNetworkSplit']);
    expect(firing(partitioned)).toEqual(['StarlingNetworkSplit']);
  });

  it('does not fire while the network grows or shrinks', () => {
    expect(
      fired({ ...pods([0, 1, 2], '3x10 6x20', '1x31'), ...pods([3, 4, 5], '_x9 1 6x20', '_x9 1x21') }, '30m'),
    ).toEqual([]);
    expect(
      fired({ ...pods([0, 1, 2], '6x10 3x20', '1x31'), ...pods([3, 4, 5], '6x11 _x18', '1x11 _x18') }, '30m'),
    ).toEqual([]);
  });

  it('does not fire during a rollout, in which pods are scraped at different moments', () => {
    const alive = (number: number) =>
      Array.from({ length: 31 }, (_, minute) => ((minute + number) % 2 === 0 ? 14 : 13)).join(' ');
    const rollout = Array.from({ length: 14 }, (_, number) => membership(`starling-${number}`, alive(number), '1x30'));
    expect(fired(Object.assign({}, ...rollout) as Series, '30m')).toEqual([]);
  });

  it('does not fire for a single pod without peers', () => {
    expect(fired({ ...pods([0, 1, 2], '3x30', '1x30'), ...pods([3], '0x30', '0x30') }, '30m')).toEqual([
      'StarlingNodeIsolated',
    ]);
    expect(fired({ ...pods([0, 1, 2], '3x30', '1x30'), ...pods([3], '1x30', '0x30') }, '30m')).toEqual([
      'StarlingNodeIsolated',
    ]);
  });

  it('does not compare two releases in one namespace', () => {
    const other = [0, 1, 2, 3, 4].map((number) => membership(`other-${number}`, '5x30', '1x30'));
    expect(fired(Object.assign({}, ...other, pods([0, 1, 2], '3x30', '1x30')) as Series, '30m')).toEqual([]);
    expect(fired(Object.assign({}, ...other, pods([0, 1, 2], '2x30', '1x30')) as Series, '30m')).toEqual([
      'StarlingNetworkSplit',
    ]);
  });
});
