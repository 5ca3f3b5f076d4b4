/** Which charts the page of a machine has. */
import { directions, isOwnMetric, type MetricInfo, printable } from '@starling/contract';
import { isRatio, metricTitle } from './format.ts';
import { shownMetric } from './metric-choice.ts';

export interface ChartLine {
  /** Id. */
  readonly metric: string;
  readonly label: string;
  readonly definition?: MetricInfo;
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
  /** What a built-in chart is about, such as `cpu` or `disk:/srv`. A plug-in finds the chart of a problem by its topic. */
  readonly topic?: string | undefined;
  /** The collector that measures it, if it has one. */
  readonly collector?: string;
}

interface ChartPlan {
  readonly title: string;
  /** The label of each line by the name of its metric; empty for the values of its attributes. */
  readonly lines: Readonly<Record<string, string>>;
  readonly topic?: string;
  readonly collector?: string;
  readonly minTop?: number;
  /** Many machines lack it, which is not worth a word. */
  readonly isOptional?: boolean;
}

const beforeDisks: readonly ChartPlan[] = [
  { title: 'CPU', lines: { 'system.cpu.utilization': 'busy' }, topic: 'cpu', collector: 'cpu' },
  {
    title: 'Memory',
    lines: { 'system.memory.utilization': 'used', 'system.paging.utilization': 'swap' },
    topic: 'memory',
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
    topic: 'pressure',
    collector: 'pressure',
  },
  {
    title: 'Packet loss',
    lines: { 'starling.network.loss_ratio': 'all peers', 'starling.network.zone.loss_ratio': '' },
    topic: 'loss',
    // A loss of 3 % is a fault, and would be invisible on an axis up to 100 %.
    minTop: 0.1,
  },
  {
    title: 'Round trip',
    lines: { 'starling.network.round_trip': 'all peers', 'starling.network.zone.round_trip': '' },
    topic: 'round-trip',
    minTop: 0.002,
  },
  {
    title: 'CPU by mode',
    lines: { 'system.cpu.time': '' },
    topic: 'cpu-modes',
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
  { title: 'Temperature', lines: { 'hw.temperature': '' }, topic: 'temperature', isOptional: true, minTop: 100 },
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

/**
 * Returns a machine's charts. A user's few metrics come first.
 * @param isWanted selects further built-in metrics, which get charts after the planned charts
 */
export function chartsOf(
  definitions: ReadonlyMap<string, MetricInfo>,
  isReplica = false,
  isWanted: (id: string, planned: readonly Chart[]) => boolean = () => false,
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
  const own = chartsByName(metrics.filter(([id]) => isOwnMetric(id)));
  const others = chartsByName(metrics.filter(([id]) => !isOwnMetric(id) && isWanted(id, charts)));
  return own.length <= maxLeadingCharts ? [...own, ...charts, ...others] : [...charts, ...own, ...others];
}

function chartOf({ title, lines, topic, collector, minTop }: ChartPlan, metrics: readonly Metric[]): Chart {
  // Idle time would dwarf the modes that explain something.
  const drawable = metrics.filter(([, { attributes }]) => attributes['cpu.mode'] !== 'idle');
  const members = Object.keys(lines).flatMap((name) => drawable.filter(([, info]) => info.name === name));
  const [first] = members;
  const { name: metricName, unit } = first === undefined ? { name: '', unit: '' } : shownMetric(...first);
  // With its name, CPU time would get the unit "% of a CPU", for which the axis has no room.
  const isCpuTime = metricName === 'system.cpu.time';
  const name = isCpuTime ? '' : metricName;
  return {
    key: `${title} ${first?.[0] ?? ''}`,
    title,
    name,
    unit,
    topic,
    minTop: minTop ?? 0,
    ...(collector !== undefined && { collector }),
    isCpuTime,
    isShare: minTop === undefined && (isRatio(name, unit) || name.startsWith('starling.pressure.')),
    lines: members.slice(0, maxLines).map(([metric, info]) => ({
      metric,
      label: lines[info.name] || labelOf(info),
      definition: info,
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
    const own = metrics.filter(([, { attributes }]) => attributes[mountpointAttribute] === path);
    return chartOf({ title: `Disk ${printable(path)}`, lines, topic: `disk:${path}` }, own);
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
