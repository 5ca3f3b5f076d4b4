/** From what nodes know, through their findings and expositions, to the alerts of the chart and of hosts. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AsOf, NodeSummary } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { finderViewOf, runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { meshFindings } from '../../../services/monitor/src/members/links/findings.ts';
import { mergeLostPlaces } from '../../../services/monitor/src/members/presence/lost-places.ts';
import type { SettledVerdict } from '../../../services/monitor/src/members/links/verdicts.ts';
import { selectFindings } from '../../../services/monitor/src/prometheus/finding-selection.ts';
import { seriesOfFindings } from '../../../services/monitor/src/prometheus/finding-series.ts';
import { findingsOf } from '../../../services/monitor/src/status-findings.ts';
import { machineExposition, networkExposition } from '../../../services/telemetry/src/prometheus/network-exposition.ts';
import { findingOf } from '../../support/findings.ts';
import { alertNameOf } from '../../../services/monitor/src/alerting/notifications/alert-name.ts';
import { findObject, has, helmSkipReason, objects, root, run } from './helm.ts';

const skipReason = helmSkipReason || (has('promtool') ? '' : ' (skipped: no promtool on the PATH)');
const folder = mkdtempSync(join(tmpdir(), 'starling-scenarios-'));
const chartRules = join(folder, 'rules.yaml');

beforeAll(() => {
  if (skipReason !== '') return;
  const rule = findObject(objects(['--set', 'monitoring.rules.enabled=true']), 'PrometheusRule');
  writeFileSync(chartRules, stringify(rule['spec']));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Leaves out the alert of each cause that the input does not name. Such an alert cannot fire, and takes promtool most of its time. */
function relevantRules(file: string, input: string): object {
  type Group = { readonly rules: readonly { readonly expr: string }[] };
  const { groups } = parse(readFileSync(file, 'utf8')) as { groups: Group[] };
  const isRelevant = (expr: string): boolean => input.includes(/quiet="false",cause="(.*?)"/.exec(expr)?.[1] ?? '');
  return { groups: groups.map((group) => ({ ...group, rules: group.rules.filter(({ expr }) => isRelevant(expr)) })) };
}

const time = '2026-01-01T00:00:00.000Z';

function node(number: number, changes: Partial<NodeSummary> = {}): NodeSummary {
  const common = { version: '1', labels: {}, state: 'alive', ageSeconds: 1, incarnation: 1, sequence: 1, values: {} };
  return { id: `id-${number}`, name: `host-${number}`, ...common, ...changes } as NodeSummary;
}

const failed = { state: 'failed', stopReason: 'stopped-answering', missingSince: time } as const;
const suspect = { state: 'suspect' } as const;

function condition(id: string, severity: Finding['severity'] = 'critical'): Partial<NodeSummary> {
  return { conditions: [{ id, severity, text: '', since: time, metric: '', value: 1, threshold: 0 }] };
}

/** What one node knows. */
interface View {
  readonly self: NodeSummary;
  readonly nodes: readonly NodeSummary[];
  readonly findings: readonly Finding[];
  readonly isCutOff: boolean;
}

/** The view of the first node. It is cut off if it suspects all others. */
function viewOf(self: NodeSummary, ...others: NodeSummary[]): View {
  const nodes = [self, ...others];
  const isCutOff = others.every(({ state }) => state === 'suspect');
  const asOf: AsOf = { node: self.id, name: self.name, time, ...(isCutOff && { cutOffSince: time }) };
  const findings = mergeLostPlaces(findingsOf({ asOf, nodes }), finderViewOf({ asOf, nodes }));
  return { self, nodes, findings, isCutOff };
}

function silenced(view: View): View {
  return { ...view, findings: view.findings.map((finding) => ({ ...finding, silence: {} }) as Finding) };
}

/** A target, which is a number or `network`, and the lines of its answer with `up`. */
type Scrape = readonly [target: string, text: string];

function network({ nodes, findings }: View): Scrape {
  const nameOf = (id: string): string | undefined => nodes.find((one) => one.id === id)?.name;
  const pieces = networkExposition(
    { eachNode: () => nodes, metrics: () => ({}) },
    seriesOfFindings({ findings, nameOf }),
  );
  return ['network', `up 1\n${[...pieces].join('')}`];
}

function own({ self, nodes, findings, isCutOff }: View, ...more: string[]): Scrape {
  const isAlive = (id: string): boolean => nodes.some((one) => one.id === id && one.state === 'alive');
  const lines = [
    'up 1',
    'starling_build_info 1',
    'starling_sample_interval_seconds 1',
    `starling_peers ${isCutOff ? 0 : 1}`,
    `starling_members{state="failed"} ${nodes.filter(({ state }) => state === 'failed').length}`,
    ...more,
    machineExposition({ metrics: () => ({}) }, self, seriesOfFindings(selectFindings(findings, self.id, isAlive))),
  ];
  return [self.name.replace('host-', ''), lines.join('\n')];
}

const down = (target: number | 'network'): Scrape => [String(target), 'up 0'];
/** The answer of a node with telemetry only. */
const withoutFindings = ([target, text]: Scrape): Scrape => [target, text.replaceAll(/^starling_finding.*$/gm, '')];

/** A number of evaluations, and the scrapes before each. */
type Phase = readonly [count: number, ...scrapes: Scrape[]];

const [host0, host1, host2] = [node(0), node(1), node(2)];
const healthy = viewOf(host0, host1, host2);
const before: Phase = [3, network(healthy), own(healthy), own(viewOf(host1, host0, host2))];

describe.skipIf(skipReason !== '').each([
  {
    name: 'the chart',
    rules: chartRules,
    labelsOf: (target: string): string => `namespace="demo",pod="starling-${target}"`,
  },
  {
    name: 'hosts',
    rules: join(root, 'docs', 'monitoring', 'alerts.yaml'),
    labelsOf: (target: string): string =>
      `job="starling${target === 'network' ? '-network' : ''}",instance="starling-${target}"`,
  },
])(`the alerts of $name${skipReason}`, ({ rules, labelsOf }) => {
  function samplesOf([target, text]: Scrape): [series: string, value: string][] {
    return [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].map(([, name, labels, value = '']) => [
      `${name}{${labelsOf(target)}${labels === undefined ? '' : `,${labels}`}}`,
      value,
    ]);
  }

  /** Name, severity and node or target of each alert that has fired, followed by `(ended)` unless it still fires. */
  function alertsOf(phases: readonly Phase[], intervalMinutes = 1): string[] {
    const steps = phases.flatMap(([count, ...scrapes]) =>
      Array<Map<string, string>>(count).fill(new Map(scrapes.flatMap(samplesOf))),
    );
    const input = [...new Set(steps.flatMap((step) => [...step.keys()]))].map((series) => ({
      series,
      values: steps.map((step, i) => step.get(series) ?? (steps[i - 1]?.has(series) ? 'stale' : '_')).join(' '),
    }));
    const interval = `${intervalMinutes}m`;
    const firing = 'ALERTS{alertstate="firing"}';
    const query = {
      expr: `${firing} or last_over_time(${firing}[1y]) * 0`,
      eval_time: `${(steps.length - 1) * intervalMinutes}m`,
    };
    const file = join(folder, 'test.yaml');
    const tests = [{ interval, input_series: input, promql_expr_test: [query] }];
    const ruleFile = join(folder, 'relevant.json');
    writeFileSync(ruleFile, JSON.stringify(relevantRules(rules, JSON.stringify(input))));
    writeFileSync(file, stringify({ rule_files: [ruleFile], evaluation_interval: interval, tests }));
    // The test expects no samples, so promtool prints those that it got.
    const { status, stdout, stderr } = run('promtool', ['test', 'rules', file]);
    const [, got] = /got: (.*)/.exec(stdout + stderr) ?? [];
    if (status !== 0 && got === undefined) throw new Error(stdout + stderr);
    const alerts = [...(got ?? '').matchAll(/\{(.*?)\} (\d)/g)].map(([, labels = '', value]) => {
      const label = (name: string): string | undefined => new RegExp(`\\b${name}="(.*?)"`).exec(labels)?.[1];
      const subject = label('node') ?? label('(?:pod|instance)');
      return [label('alertname'), label('severity'), subject, value === '0' && '(ended)'].filter(Boolean).join(' ');
    });
    return alerts.sort();
  }

  const dead = viewOf(host0, node(1, failed), host2);
  const missing = 'StarlingMachineMissing critical host-1';

  it('report a failed scrape of the network while a machine is missing', () => {
    expect(
      alertsOf([before, [3, network(dead), own(dead), down(1)], [5, down('network'), own(dead), down(1)]]),
    ).toEqual([missing, 'StarlingPodSilent warning starling-network']);
  });

  it('have a name for each cause, with one alert for each problem', () => {
    const problems = ['raid-degraded:md0', 'memory-used', 'a-rule-of-a-user'].map((id, i) =>
      node(2 + i, condition(id)),
    );
    const view = viewOf(host0, node(1, failed), ...problems);
    expect(alertsOf([[5, network(view), own(view)]])).toEqual([
      'StarlingFinding critical host-4',
      missing,
      'StarlingMemoryShort critical host-3',
      'StarlingRaidDegraded critical host-2',
    ]);
  });

  it('report a shutdown once, after its grace time, although all targets on the machine are down', () => {
    const inGrace = viewOf(host0, node(1, { state: 'left', stopReason: 'shut-down' }), host2);
    const overdue = { ...inGrace, findings: [findingOf('id-1', 'shut-down', { name: 'host-1' })] };
    const targets = [down(1), ['ui-7d9f-abcde', 'up{kubernetes_node="host-1"} 0'] as const];
    expect(
      alertsOf([
        before,
        [5, network(inGrace), own(inGrace), ...targets],
        [5, network(overdue), own(overdue), ...targets],
      ]),
    ).toEqual(['StarlingShutDown critical host-1']);
  });

  it('report a dead host once, also after days', () => {
    expect(alertsOf([before, [72, own(dead), down(1)]], 60)).toEqual([missing]);
  });

  it('report a target that fails although only its former node is missing', () => {
    const successor = node(1, { id: 'id-9' });
    const view = silenced(viewOf(host0, node(1, failed), successor));
    expect(alertsOf([before, [3, own(view), own(viewOf(successor, host0))], [5, own(view), down(1)]])).toEqual([
      'StarlingPodSilent warning starling-1',
    ]);
  });

  it.each([
    ['zone', true],
    ['zone', false],
    ['topology.kubernetes.io/zone', false],
  ])('report a dead %s once (network scraped: %s)', (label, isNetworkScraped) => {
    const labels = { [label]: 'west' };
    const [first, second] = [node(1, { labels }), node(2, { labels })];
    const view = viewOf(host0, node(3), { ...first, ...failed }, { ...second, ...failed });
    expect(
      alertsOf([
        [3, own(viewOf(first, second)), own(viewOf(second, first))],
        [5, own(view), down(1), down(2), ...(isNetworkScraped ? [network(view)] : [])],
      ]),
    ).toEqual(['StarlingZoneUnreachable critical west']);
  });

  it('report the only scraped node once when it is cut off', () => {
    const view = viewOf(host0, node(1, suspect), node(2, suspect));
    expect(alertsOf([[5, network(view)]])).toEqual(['StarlingNodeIsolated critical starling-network']);
    expect(alertsOf([[5, own(view)]])).toEqual(['StarlingNodeIsolated critical starling-0']);
    expect(alertsOf([[5, network(view), own(view)]])).toEqual(['StarlingNodeIsolated critical starling-0']);
  });

  it('report the death of one of two hosts once, as critical', () => {
    const view = viewOf(host0, node(1, suspect));
    expect(alertsOf([before, [5, network(view), own(view), down(1)]])).toEqual([
      'StarlingNodeIsolated critical starling-0',
    ]);
    expect(alertsOf([before, [5, withoutFindings(network(view)), withoutFindings(own(view)), down(1)]])).toEqual([
      'StarlingPodSilent warning starling-1',
    ]);
  });

  it('report an isolated node once, although the others miss it', () => {
    const alone = viewOf(host1, node(0, suspect), node(2, suspect));
    for (const scrapes of [
      [network(dead), own(dead), own(alone)],
      [network(alone), own(dead), own(alone)],
      [network(dead), own(dead), own(alone)].map(withoutFindings),
    ])
      expect(alertsOf([before, [5, ...scrapes]])).toEqual(['StarlingNodeIsolated critical starling-1']);
  });

  it('report certificates and shared keys of machines that are not scraped', () => {
    const view = viewOf(host0, node(1, condition('certificate-expiring')), node(2, { isKeyShared: true }));
    expect(alertsOf([[8, network(view), own(view)]])).toEqual([
      'StarlingCertificateExpiring critical host-1',
      'StarlingKeyShared critical host-2',
    ]);
  });

  it('warn of the certificate of a scraped host until StarlingCertificateExpires fires', () => {
    const view = viewOf(node(0, condition('certificate-expiring', 'warning')), host1);
    const withDaysLeft = (days: number): Phase => [
      8,
      network(view),
      own(
        view,
        `starling_certificate_not_before_timestamp_seconds ${(days - 365) * 86_400}`,
        `starling_certificate_not_after_timestamp_seconds ${days * 86_400}`,
      ),
    ];
    expect(alertsOf([withDaysLeft(60)])).toEqual(['StarlingCertificateExpiring warning host-0']);
    expect(alertsOf([withDaysLeft(60), withDaysLeft(13)])).toEqual([
      'StarlingCertificateExpires critical starling-0',
      'StarlingCertificateExpiring warning host-0 (ended)',
    ]);
  });

  it('report a shared key once if a scraped node counts the conflicts', () => {
    const view = viewOf(host0, node(1, { isKeyShared: true }));
    const counters = (count: number): string[] =>
      ['equivocations', 'leaf_reuses', 'identity_conflicts'].map((name) => `starling_${name}_total ${count}`);
    expect(
      alertsOf([
        [3, network(healthy), own(healthy, ...counters(0))],
        [5, network(view), own(view, ...counters(1))],
      ]),
    ).toEqual(['StarlingIdentityMisused critical starling-0']);
  });

  it.each(['loss', 'delay', 'cut'] as const)('keep one alert while the values of a %s change', (fault) => {
    const view = finderViewOf({ asOf: { node: host0.id, name: host0.name, time }, nodes: healthy.nodes });
    const phases = [0, 2].map((number): Phase => {
      const [ratio, roundTripMs] = [0.04 + number / 10, 100 + 100 * number];
      const values = { sentLossRatio: ratio, receivedLossRatio: ratio, roundTripMs, usualRoundTripMs: 1 };
      const evidence = [{ fault, from: { id: `id-${number}` }, to: { id: host1.id }, ...values }];
      const verdict = { fault, id: '', sinceMs: 0, place: { type: 'node', names: [host1.id] }, evidence };
      const findings = runFinders([() => meshFindings([verdict as unknown as SettledVerdict], view)], view);
      return [3, network({ ...healthy, findings })];
    });
    expect(alertsOf(phases)).toEqual([
      `${alertNameOf(`network-${fault}`)} ${fault === 'cut' ? 'critical' : 'warning'} host-1`,
    ]);
  });

  it('keep one alert when another node takes the same name', () => {
    const sick = node(1, condition('raid-degraded:md0'));
    const views = [viewOf(host0, sick), viewOf(host0, sick, node(1, { id: 'id-9' }))];
    expect(alertsOf(views.map((view) => [3, network(view)]))).toEqual(['StarlingRaidDegraded critical host-1']);
  });

  it('do not fire for a planned removal, whose finding the node has dropped', () => {
    const view = { ...dead, findings: [] };
    expect(alertsOf([before, [5, network(view), own(view), down(1)]])).toEqual([]);
    expect(alertsOf([[5, own(view)]])).toEqual([]);
  });

  it('report a dead machine that only nodes without findings export', () => {
    expect(alertsOf([[5, withoutFindings(network(dead)), withoutFindings(own(dead))]])).toEqual([missing]);
    expect(alertsOf([[5, withoutFindings(network(dead)), own(dead)]])).toEqual([missing]);
    expect(alertsOf([[5, withoutFindings(own(dead))]])).toEqual(['StarlingNodeFailed warning']);
  });

  it.each([condition('memory-used'), condition('filesystem-full:/var'), condition('raid-degraded:md0'), failed])(
    'do not fire for a silenced %j',
    (problem) => {
      const view = viewOf(host0, node(1, problem), host2);
      expect(alertsOf([[5, network(view), own(view)]])).toHaveLength(1);
      expect(alertsOf([[5, network(silenced(view)), own(silenced(view))]])).toEqual([]);
    },
  );

  describe('with more absences than /metrics has room for', () => {
    const earlier = Array.from({ length: 20 }, (_, i) => node(10 + i, failed));
    const view = viewOf(host0, host2, ...earlier, node(1, { ...failed, missingSince: '2026-01-02T00:00:00.000Z' }));

    it('name a new death among silenced ones', () => {
      const findings = silenced(view).findings.slice(0, 20).concat(view.findings.slice(20));
      expect(alertsOf([[5, own({ ...view, findings })]])).toEqual([missing]);
    });

    it('report that some have no alert, unless the network is scraped', () => {
      expect(alertsOf([[5, own(view)]])).toContain('StarlingNodeFailed warning');
      const named = alertsOf([[5, own(view), network(view)]]);
      expect(named).toContain(missing);
      expect(named).toHaveLength(21);
    });
  });
});
