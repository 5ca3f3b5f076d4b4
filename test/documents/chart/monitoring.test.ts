/** The objects for Prometheus and Grafana. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  valueAt,
  chart,
  documentedOptions,
  notes,
  objects,
  findObject,
  has,
  helmSkipReason,
  root,
  run,
} from './helm.ts';

describe.skipIf(helmSkipReason !== '')(`PodMonitor${helmSkipReason}`, () => {
  it.each(['starling', 'starling-network'])('%s has the interval and timeout of the values', (name) => {
    const monitor = findObject(objects(['--values', `${chart}/ci/everything.yaml`]), 'PodMonitor', name);
    expect(valueAt(monitor, 'spec.podMetricsEndpoints')).toMatchObject([
      { port: 'metrics', honorLabels: true, interval: '15s', scrapeTimeout: '5s' },
    ]);
  });
});

describe.skipIf(helmSkipReason !== '')(
  `the whole network is scraped, which alerts about nodes outside the release need${helmSkipReason}`,
  () => {
    it.each([
      ['values-production.yaml', ['--values', `${chart}/values-production.yaml`]],
      ['the command in docs/start/kubernetes.md', documentedOptions('monitoring.enabled=true')],
    ])('with %s', (_, args) => {
      const all = objects(args);
      expect(findObject(all, 'PrometheusRule').metadata.name).toBe('starling');
      expect(findObject(all, 'PodMonitor', 'starling-network').metadata.name).toBe('starling-network');
    });

    it('with k8s/monitoring.yaml and the options in the notes', () => {
      expect(readFileSync(`${root}/k8s/monitoring.yaml`, 'utf8')).toContain('path: /metrics/network');
      expect(notes()).toContain('--set monitoring.enabled=true');
    });
  },
);

describe.skipIf(helmSkipReason !== '')(`monitoring.enabled${helmSkipReason}`, () => {
  const options = [
    '--set',
    'monitoring.enabled=true,monitoring.labels.release=stack,node.rules.backup-old.metric=a,node.rules.backup-old.above=1,policy.rules.queue-long.metric=a,policy.rules.queue-long.above=1',
  ];
  const alertsWith = (...args: string[]) => {
    const rules = valueAt(findObject(objects(args), 'PrometheusRule'), 'spec.groups.0.rules');
    return (rules as { alert?: string; annotations?: Record<string, string> }[]).filter(({ alert }) => alert);
  };

  it('lets the nodes serve the pages of annotated pods, which they do not by default', () => {
    const exportsPages = (args: string[]): boolean =>
      JSON.stringify(findObject(objects(args), 'DaemonSet')).includes('"STARLING_EXPORT_APP_METRICS","value":"true"');
    expect([exportsPages(options), exportsPages([])]).toEqual([true, false]);
  });

  it('creates the monitors, the rules and the dashboards, with the labels that Prometheus selects', () => {
    const created = objects(options).filter(
      ({ metadata }) => metadata.labels?.['app.kubernetes.io/component'] === 'monitoring',
    );
    expect(created.map(({ kind, metadata }) => `${kind} ${metadata.labels?.['release'] ?? ''}`.trim()).sort()).toEqual([
      'ConfigMap',
      'PodMonitor stack',
      'PodMonitor stack',
      'PrometheusRule stack',
    ]);
  });

  it('keeps from a pod only what the scrape of the network lacks, or the alerts need', () => {
    const monitor = findObject(objects(options), 'PodMonitor', 'starling');
    const rule = valueAt(monitor, 'spec.podMetricsEndpoints.0.metricRelabelings.0') as { regex: string };
    expect(rule).toMatchObject({ action: 'keep', sourceLabels: ['id', '__name__'] });
    expect(valueAt(monitor, 'spec.podMetricsEndpoints.0.params')).toEqual({ beside: ['network'] });
    const series = [';starling_peers', 'ab;starling_finding', 'ab;starling_node_info', 'ab;system_memory_usage_bytes'];
    expect(series.filter((text) => !new RegExp(`^(?:${rule.regex})$`).test(text))).toEqual([
      'ab;system_memory_usage_bytes',
    ]);
  });

  it('gives each cause and each rule of the user an alert name of its own, unless the owner asks for one name', () => {
    const names = alertsWith(...options).map(({ alert }) => alert);
    expect(names).toEqual(
      expect.arrayContaining(['StarlingRaidDegraded', 'StarlingBackupOld', 'StarlingQueueLong', 'StarlingFinding']),
    );
    // A mount that hangs shares its name with a failed source.
    expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual(['StarlingSourceFailed']);
    const namesWith = (values: string) => alertsWith('--set', values).map(({ alert }) => alert);
    expect(namesWith('monitoring.rules.enabled=true')).toContain('StarlingRaidDegraded');
    expect(namesWith('monitoring.enabled=true,monitoring.rules.alertNames=shared')).not.toContain(
      'StarlingRaidDegraded',
    );
  });

  it('links each alert to the manual once its address is set', () => {
    const alerts = alertsWith(...options, '--set', 'monitoring.rules.manualUrl=https://manual.example/docs/');
    expect(
      Object.fromEntries(alerts.map(({ alert, annotations }) => [alert, annotations?.['runbook_url']])),
    ).toMatchObject({
      StarlingRaidDegraded: 'https://manual.example/docs/reference/findings.md#{{ $labels.cause }}',
      StarlingPodSilent: 'https://manual.example/docs/reference/alerts.md#starlingpodsilent',
    });
  });
});

interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly {
    readonly type: string;
    readonly gridPos: { readonly y: number; readonly h: number };
    readonly targets?: readonly { readonly expr: string }[];
  }[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly current?: unknown }[] };
}

describe.skipIf(helmSkipReason !== '')(`dashboard${helmSkipReason}`, () => {
  const dashboardOf = (...args: string[]): Dashboard => {
    const [text] = Object.values(
      findObject(
        objects(['--set', 'monitoring.dashboard.enabled=true', ...args]),
        'ConfigMap',
        `${args.length === 0 ? 'starling' : 'other'}-dashboard`,
      )['data'] as Record<string, string>,
    );
    return JSON.parse(text ?? '') as Dashboard;
  };

  it('has an identifier and a title of its own for each release', () => {
    const [first, second] = [dashboardOf(), dashboardOf('--set', 'fullnameOverride=other')];
    expect(first.uid).not.toBe(second.uid);
    expect([first.title, second.title]).toEqual(['Starling (demo/starling)', 'Starling (demo/other)']);
    // The identifiers that Grafana accepts.
    for (const { uid } of [first, second]) expect(uid).toMatch(/^[A-Za-z0-9_-]{1,40}$/);
  });

  it.each(['starling_finding{', 'starling_node_state{'])(
    'shows %s without metrics that only running or scraped nodes have',
    (metric) => {
      const queries = dashboardOf().panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
      expect(queries.filter((expr) => expr.includes(metric) && !/\$pod|starling_node_info/.test(expr))).not.toEqual([]);
    },
  );

  it.skipIf(!has('promtool'))('counts an incident once, under its worst severity', () => {
    const findings = [
      'problem="port",severity="warning",incident="a"',
      'problem="shop",severity="critical",incident="a"',
      'problem="cart",severity="critical",incident="a"',
      'problem="disk",severity="critical"',
      'problem="cpu",severity="warning"',
    ];
    const expecting = (title: string, value: number) => ({
      expr: dashboardOf()
        .panels.find((panel) => 'title' in panel && panel.title === title)
        ?.targets?.[0]?.expr.replaceAll('$namespace', '')
        .replaceAll('$machine', '.*'),
      exp_samples: [{ labels: '{}', value }],
    });
    const test = {
      input_series: findings.map((labels) => ({
        series: `starling_finding{id="1",quiet="false",${labels}}`,
        values: '1',
      })),
      promql_expr_test: [expecting('Critical incidents', 2), expecting('Warnings', 1)],
    };
    const folder = mkdtempSync(join(tmpdir(), 'starling-dashboard-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'test.json'), JSON.stringify({ tests: [test] }));
    expect(run('promtool', ['test', 'rules', join(folder, 'test.json')])).toMatchObject({ status: 0, stderr: '' });
  });

  it('opens on one screen about the fleet, in which every panel follows the selected machine', () => {
    const { panels } = dashboardOf();
    const firstScreen = panels.slice(
      0,
      panels.findIndex(({ type }) => type === 'row'),
    );
    // A screen of 1,080 pixels shows about 22 units of Grafana's grid.
    expect(Math.max(...firstScreen.map(({ gridPos }) => gridPos.y + gridPos.h))).toBeLessThanOrEqual(22);
    expect(firstScreen.filter(({ targets = [] }) => !targets.some(({ expr }) => expr.includes('$machine')))).toEqual(
      [],
    );
  });

  it('selects the namespace of its release at first', () => {
    expect(dashboardOf().templating.list.find(({ name }) => name === 'namespace')?.current).toEqual({
      text: 'demo',
      value: 'demo',
    });
  });
});
