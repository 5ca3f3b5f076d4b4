/** Findings in the charts of a machine: which chart explains a finding, and its thresholds, forecast and incidents. */
import type { MetricInfo } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { isAbsence, timeLeftIdOf } from '@starling/monitor/ui';
import type { ChartMarks, PlotBand, PlotContent, PlotForecast, PlotTick } from '../../domain/chart-content.ts';
import { type Chart, type ChartLine, chartsOf } from '../../domain/machine-charts.ts';
import type { DatedIncident } from './logged-incidents.ts';

export interface ChartFindings {
  readonly findings: readonly Finding[];
  readonly incidents: readonly DatedIncident[];
  readonly changes?: readonly PlotTick[] | null;
  /** True if the period ends now. Only then can a chart have a forecast. */
  readonly isLive?: boolean;
  /** True if each incident gets a band, even if the chart does not explain that incident. */
  readonly isGeneral?: boolean;
}

const causesByTopic: Readonly<Record<string, readonly string[]>> = {
  cpu: ['cpu-busy'],
  memory: ['memory-used', 'out-of-memory', 'swap-full'],
  pressure: ['memory-pressure', 'io-pressure'],
  loss: ['network-loss', 'network-cut'],
  'round-trip': ['network-delay'],
  'cpu-modes': ['cpu-steal', 'cpu-throttled'],
  temperature: ['temperature'],
};
const diskCauses = ['filesystem-full', 'filesystem-filling', 'inodes-used'];

/** Returns the ids or causes of the findings that a chart explains. */
function causesOf({ topic = '' }: Chart): readonly string[] {
  if (!topic.startsWith('disk:')) return causesByTopic[topic] ?? [];
  return diskCauses.map((cause) => `${cause}:${topic.slice('disk:'.length)}`);
}

/** Returns the id of the metric that tells how long a share will last, or undefined if the line gets no forecast. */
function timeLeftMetricOf({ definition }: ChartLine): string | undefined {
  return definition && timeLeftIdOf(definition);
}

/** Whether the chart shows the cause of a finding. A finding from the signed history of a node has no evidence. */
export function explains(chart: Chart, { id, cause, evidence }: Pick<Finding, 'id' | 'cause' | 'evidence'>): boolean {
  const hasMetric = chart.lines.flatMap(metricsOfLine).some((metric) => metric === evidence['metric']);
  const causes = causesOf(chart);
  return hasMetric || causes.includes(cause) || causes.includes(id);
}

function metricsOfLine(line: ChartLine): string[] {
  const { metric } = line;
  const timeLeftMetric = timeLeftMetricOf(line);
  return timeLeftMetric === undefined ? [metric] : [metric, timeLeftMetric];
}

/** The id of the metric that a rule judged; empty for other findings. */
function metricOf({ evidence }: Finding): string {
  return drawnMetric(String(evidence['metric'] ?? ''));
}

/** Returns the metric that stands for a rule's metric. Nodes publish the pressure on busy disks only during a condition. */
function drawnMetric(ruleMetric: string): string {
  return ruleMetric === 'starling.pressure.disk' ? 'starling.pressure.io.some' : ruleMetric;
}

/** Returns a machine's charts. Charts that explain a finding come first, and each judged metric or check has a chart. */
export function chartsForFindings(
  definitions: ReadonlyMap<string, MetricInfo>,
  findings: readonly Finding[],
  isReplica = false,
): Chart[] {
  const judged = new Set(findings.map(metricOf));
  const isWanted = (id: string, planned: readonly Chart[]): boolean =>
    (judged.has(id) || id.startsWith('starling.check.')) &&
    !planned.some(({ lines }) => lines.flatMap(metricsOfLine).includes(id));
  const rank = (chart: Chart): number => {
    const index = findings.findIndex((finding) => explains(chart, finding));
    return index < 0 ? findings.length : index;
  };
  return chartsOf(definitions, isReplica, isWanted).sort((a, b) => rank(a) - rank(b));
}

export function marksOfMachine(facts: ChartFindings): ChartMarks {
  const { findings, incidents, changes = null } = facts;
  return {
    // Findings and incidents are new objects every second, so only these fields cause a new drawing.
    form: JSON.stringify([
      findings.map(({ key, evidence }) => [key, evidence['threshold']]),
      incidents.map(({ id, finding, untilMs }) => [id, finding.severity, untilMs]),
    ]),
    timesMs: findings.flatMap(timesOf),
    ticks: changes,
    chartsOf: (definitions, isReplica) => chartsForFindings(definitions, findings, isReplica),
    comparedLineOf: (chart) => {
      const finding = findings.find((one) => explains(chart, one));
      return finding && (chart.lines.find(({ metric }) => metric === metricOf(finding)) ?? chart.lines[0])?.metric;
    },
    mark: (content, isLive) => withFindings(content, { ...facts, isLive }),
  };
}

/** Returns the start of a finding and the times of the changes before it. */
function timesOf({ since, changes = [] }: Finding): number[] {
  return [...(since === null ? [] : [since]), ...changes.map(({ time }) => time)].map((time) => Date.parse(time));
}

export function withFindings(content: PlotContent, facts: ChartFindings): PlotContent {
  const { chart, period } = content;
  const thresholds = facts.findings.flatMap((finding) => {
    const { threshold } = finding.evidence;
    return typeof threshold === 'number' && chart.lines.some(({ metric }) => metric === metricOf(finding))
      ? threshold
      : [];
  });
  return {
    ...content,
    thresholds,
    bands: bandsOf(content, facts),
    forecasts: facts.isLive === true ? forecastsOf(content, facts.findings) : [],
    ticks: (facts.changes ?? []).filter(({ atMs }) => atMs >= period.fromMs && atMs <= period.toMs),
  };
}

function forecastsOf({ chart, period, timesMs, lines }: PlotContent, findings: readonly Finding[]): PlotForecast[] {
  return chart.lines.flatMap((line, i) => {
    const timeLeftMetric = timeLeftMetricOf(line);
    const secondsLeft = findings.find((finding) => metricOf(finding) === timeLeftMetric)?.evidence['value'];
    const { values = [], colour = '' } = lines[i] ?? {};
    const last = values.findLastIndex((value) => value !== null);
    if (typeof secondsLeft !== 'number' || last < 0) return [];
    const fullAtMs = period.toMs + 1_000 * secondsLeft;
    return { fromMs: timesMs[last] ?? period.toMs, fromValue: values[last] ?? 0, fullAtMs, colour };
  });
}

function bandsOf({ chart, period }: PlotContent, { incidents, isGeneral }: ChartFindings): PlotBand[] {
  return incidents.flatMap((incident) => {
    const { finding, fromMs, untilMs } = incident;
    const { cause, severity } = finding;
    const toMs = untilMs ?? period.toMs;
    if (toMs < period.fromMs || fromMs > period.toMs) return [];
    // An absence explains a gap in every chart. A node in a crash loop has values between its crashes.
    if (isAbsence(finding) && cause !== 'crash-loop')
      return { fromMs, toMs, colour: '--text-muted', label: cause.replace('-', ' ') };
    if (isGeneral !== true && !explains(chart, finding)) return [];
    return { fromMs, toMs, colour: severity === 'critical' ? '--failed' : '--suspect', label: '' };
  });
}
