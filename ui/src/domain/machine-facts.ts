/** What a machine is, from its metrics and labels. */
import { describePlace, type MetricInfo, placesOf, printable } from '@starling/contract';
import { formatQuantity, formatSpan } from './format.ts';
import type { Chart } from './machine-charts.ts';
import type { ShownNode } from './network-view.ts';

type Described = Pick<ShownNode, 'values' | 'labels' | 'state'>;
type Definitions = ReadonlyMap<string, MetricInfo>;

/** Such as `Debian 12`, `kernel 6.1.0 x86_64`, `8 CPUs`, `64 GiB memory`, `up 3 d 4 h` and `zone b`. */
export function factsOf({ values, labels, state }: Described, metrics: Definitions): string[] {
  const system = [...metrics].find(([id, { name }]) => name === 'starling.system.info' && id in values)?.[1].attributes;
  const [cpus, memory, uptime] = ['system.cpu.logical.count', 'system.memory.limit', 'system.uptime'].map(
    (id) => values[id] ?? null,
  );
  const facts = [
    system?.['os.name'],
    system?.['kernel'] && `kernel ${system['kernel']} ${system['host.arch'] ?? ''}`.trim(),
    cpus && `${cpus} ${cpus === 1 ? 'CPU' : 'CPUs'}`,
    memory && `${formatQuantity(memory, 'By', '')} memory`,
    uptime && state === 'alive' && `up ${formatSpan(uptime)}`,
    ...placesOf(labels).map(describePlace),
  ];
  return facts.flatMap((fact) => (typeof fact === 'string' && fact !== '' ? printable(fact) : []));
}

/** What a share is in bytes, such as `66.2 GiB free`; empty for other charts. */
export function capacityOf({ lines: [line] }: Chart, { values }: Described, metrics: Definitions): string {
  const bytes = (id: string | undefined): string => formatQuantity(values[id ?? ''], 'By', '');
  if (line?.metric === 'system.memory.utilization' && values['system.memory.limit'])
    return `of ${bytes('system.memory.limit')}`;
  const mountpoint = (id: string): string | undefined => metrics.get(id)?.attributes['system.filesystem.mountpoint'];
  const path = line?.metric.startsWith('system.filesystem.utilization') ? mountpoint(line.metric) : undefined;
  const free = Object.keys(values).find((id) => id.startsWith('system.filesystem.usage') && mountpoint(id) === path);
  return path === undefined || free === undefined ? '' : `${bytes(free)} free`;
}
