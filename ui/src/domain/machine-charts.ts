/** Which charts the page of a machine has, and which findings each of them explains. */
import { directions, isOwnMetric, type MetricInfo, printable } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { timeLeftIdOf } from '@starling/monitor/host/forecasts/share-kinds';
import { isRatio, metricTitle } from './format.ts';
import { drawnMetric, shownMetric } from './metric-choice.ts';

export interface ChartLine {
  /** Id. */
  readonly metric: string;
  readonly label: string;
  /** The id of the metric that tells how long this share will last; absent if the share gets no forecast. */
  readonly timeLeftMetric?: string | undefined;
}

export interface Chart {
  readonly key: string;
  readonly title: string;
  /** Name and unit, for `formatMetric`. */
  readonly name: string;
  readonly unit: string;
  /** The axis reaches at least this value. */
  readonly minTop: number;
  /** The axis ends at 100 %. */
  readonly isShare: boolean;
  /** The values are seconds of CPU time per second. */
  readonly isCpuTime?: boolean;
  /** Empty if the machine does not report the metric. */
  readonly lines: readonly ChartLine[];
  /** The ids or causes of the findings that it explains. */
  readonly causes: readonly string[];
  /** The collector that measures it, if it has one. */
  readonly collector?: string;
}

interface ChartPlan {
  readonly title: string;
  /** The label of each line by the name of its metric; empty for the values of its attributes. */
  readonly lines: Readonly<Record<string, string>>;
  readonly causes?: readonly string[];
  readonly collector?: string;
  readonly minTop?: number;
  /** Many machines lack it, which is not worth a word. */
  readonly isOptional?: boolean;
}

const beforeDisks: readonly ChartPlan[] = [
  { title: 'CPU', lines: { 'system.cpu.utilization': 'busy' }, causes: ['cpu-busy'], collector: 'cpu' },
  {
    title: 'Memory',
    lines: { 'system.memory.utilization': 'used', 'system.paging.utilization': 'swap' },
    causes: ['memory-used', 'out-of-memory', 'swap-full'],
    collector: 'memory',
  },
];
const afterDisks: readonly ChartPlan[] = [
  { title: 'Disk I/O', lines: { 'system.disk.io': '' }, collector: 'disk', minTop: 1_024 },
  { title: 'Network', lines: { 'system.network.io': '' }, collector: 'network', minTop: 1_024 },
  {
    title: 'Pressure: waiting for',
    lines: {
      'starling.pressure.cpu.some': 'CPU',
      'starling.pressure.memory.some': 'memory',
      'starling.pressure.io.some': 'disks',
    },
    causes: ['memory-pressure', 'io-pressure'],
    collector: 'pressure',
  },
  {
    title: 'Packet loss',
    lines: { 'starling.network.loss_ratio': 'all peers', 'starling.network.zone.loss_ratio': '' },
    causes: ['network-loss', 'network-cut'],
    // A loss of 3 % is a fault, and would be invisible on an axis up to 100 %.
    minTop: 0.1,
  },
  {
    title: 'Round trip',
    lines: { 'starling.network.round_trip': 'all peers', 'starling.network.zone.round_trip': '' },
    causes: ['network-delay'],
    minTop: 0.002,
  },
  {
    title: 'CPU by mode',
    lines: { 'system.cpu.time': '' },
    causes: ['cpu-steal', 'cpu-throttled'],
    isOptional: true,
    minTop: 0.1,
  },
  {
    title: 'Memory by state',
    lines: {
      'system.memory.usage': 'used',
      'starling.memory.cache': 'cache',
      'starling.memory.free': 'free',
      'system.paging.usage': 'swap used',
    },
    isOptional: true,
  },
  { title: 'Load over a minute', lines: { 'system.cpu.load_average.1m': 'tasks' }, isOptional: true, minTop: 1 },
  { title: 'Limits of the kernel', lines: { 'starling.kernel.limit.utilization': '' }, isOptional: true },
  { title: 'Temperature', lines: { 'hw.temperature': '' }, causes: ['temperature'], isOptional: true, minTop: 100 },
];

/** A replica has no values of a machine, so these charts take the place of `beforeDisks`. */
const ofReplica: readonly ChartPlan[] = [
  { title: 'CPU of the process', lines: { 'process.cpu.time': 'busy' }, minTop: 0.1 },
  { title: 'Memory of the process', lines: { 'process.memory.usage': 'used' } },
];

/** As many as there are colours. */
export const maxLines = 5;
/** Up to this many charts of a user's metrics lead the page. More would push CPU and memory off the first screen. */
const maxLeadingCharts = 3;
const mountpointAttribute = 'system.filesystem.mountpoint';

type Metric = readonly [id: string, info: MetricInfo];

/** Returns a machine's charts. Charts that explain a finding come first, and then a user's few metrics. */
export function chartsOf(
  definitions: ReadonlyMap<string, MetricInfo>,
  findings: readonly Finding[],
  isReplica = false,
): Chart[] {
  const metrics = [...definitions];
  const planned = (plans: readonly ChartPlan[]): Chart[] =>
    plans.flatMap((plan) => {
      const chart = chartOf(plan, metrics);
      return chart.lines.length === 0 && (plan.isOptional === true || isReplica) ? [] : chart;
    });
  const charts = [
    ...planned(isReplica ? ofReplica : beforeDisks),
    ...fileSystemCharts(metrics).filter(({ lines }) => lines.length > 0 || !isReplica),
    ...planned(afterDisks),
  ];
  const drawn = new Set(charts.flatMap(({ lines }) => lines.flatMap(metricsOfLine)));
  const judged = new Set(findings.map(metricOf));
  const own = chartsByName(metrics.filter(([id]) => isOwnMetric(id)));
  const others = chartsByName(
    metrics.filter(
      ([id]) => !drawn.has(id) && !isOwnMetric(id) && (judged.has(id) || id.startsWith('starling.check.')),
    ),
  );
  const all = own.length <= maxLeadingCharts ? [...own, ...charts, ...others] : [...charts, ...own, ...others];
  const rank = (chart: Chart): number => {
    const index = findings.findIndex((finding) => explains(chart, finding));
    return index < 0 ? findings.length : index;
  };
  return all.sort((a, b) => rank(a) - rank(b));
}

/** Whether the chart shows the cause of a finding. A finding from the signed history of a node has no evidence. */
export function explains(chart: Chart, { id, cause, evidence }: Pick<Finding, 'id' | 'cause' | 'evidence'>): boolean {
  const hasMetric = chart.lines.flatMap(metricsOfLine).some((metric) => metric === evidence['metric']);
  return hasMetric || chart.causes.includes(cause) || chart.causes.includes(id);
}

function metricsOfLine({ metric, timeLeftMetric }: ChartLine): string[] {
  return timeLeftMetric === undefined ? [metric] : [metric, timeLeftMetric];
}

/** The id of the metric that a rule judged; empty for other findings. */
export function metricOf({ evidence }: Finding): string {
  return drawnMetric(String(evidence['metric'] ?? ''));
}

function chartOf({ title, lines, causes = [], collector, minTop }: ChartPlan, metrics: readonly Metric[]): Chart {
  // Idle time would dwarf the modes that explain something.
  const drawable = metrics.filter(([, { attributes }]) => attributes['cpu.mode'] !== 'idle');
  const members = Object.keys(lines).flatMap((name) => drawable.filter(([, info]) => info.name === name));
  const [first] = members;
  const { name: metricName, unit } = first === undefined ? { name: '', unit: '' } : shownMetric(...first);
  // With its name, CPU time would get the unit "% of a CPU", for which the axis has no room.
  const isCpuTime = metricName === 'system.cpu.time';
  const name = isCpuTime ? '' : metricName;
  return {
    ...{ key: `${title} ${first?.[0] ?? ''}`, title, name, unit, causes, minTop: minTop ?? 0 },
    ...(collector !== undefined && { collector }),
    isCpuTime,
    isShare: minTop === undefined && (isRatio(name, unit) || name.startsWith('starling.pressure.')),
    lines: members.slice(0, maxLines).map(([metric, info]) => ({
      metric,
      label: lines[info.name] || labelOf(info),
      timeLeftMetric: timeLeftIdOf(info),
    })),
  };
}

function labelOf({ attributes }: MetricInfo): string {
  const values = Object.values(attributes).map((value) => directions.get(value) ?? value);
  return printable(values.join(' '));
}

function fileSystemCharts(metrics: readonly Metric[]): Chart[] {
  const lines = { 'system.filesystem.utilization': 'used', 'starling.filesystem.inode.utilization': 'inodes' };
  const paths = metrics.flatMap(([, { name, attributes }]) =>
    name === 'system.filesystem.utilization' ? (attributes[mountpointAttribute] ?? []) : [],
  );
  if (paths.length === 0) return [chartOf({ title: 'Disks', lines, collector: 'filesystem' }, [])];
  return paths.sort().map((path) => {
    const causes = ['filesystem-full', 'filesystem-filling', 'inodes-used'].map((cause) => `${cause}:${path}`);
    const own = metrics.filter(([, { attributes }]) => attributes[mountpointAttribute] === path);
    return chartOf({ title: `Disk ${printable(path)}`, lines, causes }, own);
  });
}

/** One chart for each name, or several if it has more series than a chart can show. */
function chartsByName(metrics: readonly Metric[]): Chart[] {
  return [...new Set(metrics.map(([, { name }]) => name))].flatMap((name) => {
    const members = metrics.filter(([, info]) => info.name === name);
    return Array.from({ length: Math.ceil(members.length / maxLines) }, (_, i) =>
      chartOf({ title: metricTitle(name), lines: { [name]: '' } }, members.slice(i * maxLines, (i + 1) * maxLines)),
    );
  });
}
