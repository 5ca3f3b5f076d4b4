/** Generates the pages of docs/reference on settings, metrics, rules and alerts from the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MetricObjectWithValues, MetricValue, Registry } from 'prom-client';
import { parse } from 'yaml';
import { formatSpan } from '@starling/contract';
import { flagOf, type SettingDefinition, variableOf } from '@starling/runtime';
import { exitCodes } from '../../services/network/src/errors.ts';
import {
  createMetrics as createNodeMetrics,
  type MetricsSources as NodeSources,
} from '../../services/telemetry/src/prometheus/process-metrics.ts';
import { defaultRules, type Rules } from '../../services/monitor/src/core/rules/rules.ts';
import { networkExposition } from '../../services/telemetry/src/prometheus/network-exposition.ts';
import { settingDefinitions } from '../support/node-settings.ts';
import {
  createGatewayMetrics,
  type GatewayMetricsSources as GatewaySources,
} from '../../services/gateway/src/metrics.ts';
import { ignoredOptionMetric, jobMetrics } from '../../services/telemetry/src/measuring/job-metrics.ts';
import { addGapMetrics } from '../../services/monitor/src/alerting/gaps/node.ts';
import { addServiceMetrics } from '../../services/monitor/src/host/consumers/service-series.ts';
import { addCheckMetrics } from '../../services/monitor/src/traffic/checks/report.ts';
import { addRequestMetrics } from '../../services/monitor/src/traffic/requests/series.ts';
import { addNotificationMetrics } from '../../services/monitor/src/alerting/notifications/node.ts';
import { gatewaySettingDefinitions } from '../../services/gateway/src/settings.ts';
import { collectorsTable, machineMetricsTable } from './machine-metrics.ts';
import { code, pageWithParts, table } from './markdown.ts';

const root = join(import.meta.dirname, '..', '..');

function defaultOf(fallback: string | null): string {
  if (fallback === null) return 'none';
  return fallback === '' ? 'empty' : code(fallback);
}

interface SettingRow {
  readonly variable: string;
  readonly flag: string;
  readonly fallback: string | null;
  readonly meaning: string;
}

function rowsOf(definitions: Readonly<Record<string, SettingDefinition<unknown>>>): readonly SettingRow[] {
  return Object.values(definitions).map(({ name, fallback, meaning }) => ({
    variable: variableOf(name),
    flag: flagOf(name),
    fallback,
    meaning,
  }));
}

export const nodeSettings = rowsOf(settingDefinitions);
export const gatewaySettings = rowsOf(gatewaySettingDefinitions);

function settingsTable(settings: readonly SettingRow[]): string {
  return table(
    ['Variable', 'Flag', 'Default', 'Meaning'],
    settings.map(({ variable, flag, fallback, meaning }) => [code(variable), code(flag), defaultOf(fallback), meaning]),
  );
}

type Declared = MetricObjectWithValues<MetricValue<string>> & { readonly labelNames?: readonly string[] };

/** Metrics that prom-client adds for the process and for Node.js. */
const runtimeMetric = /^(?:process|nodejs)_/;

const nodeRegistry = createNodeMetrics({} as NodeSources).registry;
addNotificationMetrics(nodeRegistry, () => []);
addCheckMetrics(nodeRegistry, () => []);
addRequestMetrics(nodeRegistry, () => undefined);
addServiceMetrics(nodeRegistry, () => []);
addGapMetrics(nodeRegistry, () => []);

/** Only the declarations are read, so the registries need no sources. */
const registries: Readonly<Record<'node' | 'gateway', Registry>> = {
  node: nodeRegistry,
  gateway: createGatewayMetrics({} as GatewaySources).registry,
};

function declared(registry: Registry): readonly Declared[] {
  return registry.getMetricsAsArray() as unknown as readonly Declared[];
}

function metricsTable(registry: Registry): string {
  const own = declared(registry).filter(({ name }) => !runtimeMetric.test(name));
  return table(
    ['Metric', 'Type', 'Labels', 'Meaning'],
    own.map(({ name, type, labelNames, help }) => [
      code(name),
      String(type),
      (labelNames ?? []).map(code).join(', '),
      help,
    ]),
  );
}

function runtimeList(): string {
  return declared(registries.node)
    .flatMap(({ name }) => (runtimeMetric.test(name) ? [code(name)] : []))
    .join(', ');
}

function networkTable(): string {
  const text = [...networkExposition({ eachNode: () => [], metrics: () => ({}) })].join('');
  const families = [...text.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\S+)$/gm)];
  return table(
    ['Metric', 'Type', 'Meaning'],
    families.map(([, name = '', help = '', type = '']) => [code(name), type, help]),
  );
}

/** Metrics at `/metrics` of a node or of the gateway. */
export const programMetrics: readonly string[] = Object.values(registries).flatMap((registry) =>
  declared(registry).map(({ name }) => name),
);
export const metricNames: readonly string[] = [
  ...programMetrics,
  ...Object.values(jobMetrics),
  ignoredOptionMetric,
  ...(networkTable().match(/starling_\w+/g) ?? []),
];

interface Alert {
  readonly alert: string;
  readonly for: string;
  readonly severity: string;
}

export const alerts: readonly Alert[] = (
  parse(readFileSync(join(root, 'charts', 'starling', 'alerts.yaml'), 'utf8')) as { alerts: Alert[] }
).alerts;

function conditionsTable(): string {
  return table(
    ['Rule', 'Metric', 'Evaluates', 'Warning', 'Critical', 'Text'],
    Object.entries(defaultRules as Rules).map(([name, rule]) => {
      const { metric, measure, above, below, critical, overSeconds = 0, text } = rule;
      const sign = above === undefined ? '<' : '>';
      const length = Number.isFinite(overSeconds)
        ? formatSpan(overSeconds).replace(/ 00 \w+$/, '')
        : 'the life of the node';
      const what = measure ?? (/pressure|errors/.test(metric) ? 'rate' : 'mean');
      return [
        code(name),
        code(metric),
        overSeconds === 0 ? 'newest value' : `${what} over ${length}`,
        `${sign} ${above ?? below ?? ''}`,
        critical === undefined ? '' : `${sign} ${critical}`,
        text,
      ];
    }),
  );
}

function exitCodesTable(): string {
  const meanings: Readonly<Record<keyof typeof exitCodes, string>> = {
    ok: 'stopped on request',
    software:
      'a bug, or a failure at run time that the node cannot survive, such as a disk error; the log has the cause',
    unavailable:
      'a port or the data directory is in use, an address does not belong to this machine, or the disk is full before the first start',
    noPermission: 'this user may not use the data directory, or not listen on the port',
    configuration:
      'a setting, certificate, key or root is wrong or missing; with `STARLING_CERTIFICATES=request` also: no certificate was issued',
  };
  return table(
    ['Code', 'Name', 'Meaning'],
    (Object.keys(exitCodes) as (keyof typeof exitCodes)[])
      .map((name) => [String(exitCodes[name]), name, meanings[name]])
      .sort(([a], [b]) => Number(a) - Number(b)),
  );
}

const commonSettings = [
  'NOTIFY',
  'NOTIFY_HEARTBEAT',
  'NOTIFY_PAGE_URL',
  'NAME',
  'LABELS',
  'LOGS',
  'DOCKER',
  'ENTRANCE_PATHS',
  'TEXTFILES',
  'SCRAPE',
  'SCRAPE_SELECT',
  'EPHEMERAL',
  'SHUTDOWN_GRACE',
  'LOG_LEVEL',
].map((name) => `STARLING_${name}`);

export function settingsPage(): string {
  return pageWithParts('reference/settings.md', {
    common: settingsTable(commonSettings.flatMap((name) => nodeSettings.filter(({ variable }) => variable === name))),
    node: settingsTable(nodeSettings.filter(({ variable }) => !commonSettings.includes(variable))),
    gateway: settingsTable(gatewaySettings),
    exitCodes: exitCodesTable(),
  });
}

export function metricsPage(): string {
  return pageWithParts('reference/metrics.md', {
    machines: machineMetricsTable(),
    collectors: collectorsTable(),
    network: networkTable(),
    node: metricsTable(registries.node),
    gateway: metricsTable(registries.gateway),
    runtime: runtimeList(),
  });
}

/** docs/reference/rules.md */
export function rulesPage(): string {
  return pageWithParts('reference/rules.md', { defaults: conditionsTable() });
}
