/** The table of the members in `starling status`. A replica measures no machine, so its row describes its own process. */
import {
  formatMetric,
  formatSpan,
  isReplica,
  type NodeSummary,
  printable,
  replicaCpuMetric,
  stateText,
} from '@starling/contract';
import { formatTable } from './table.ts';

/** @param cutOff the ids of the nodes that run on another side of a partition */
export function formatMemberTable(nodes: readonly NodeSummary[], cutOff: ReadonlySet<string>): string {
  const header = ['NAME', 'STATE', 'AGE', 'CPU', 'MEMORY', 'DISK', 'ID'];
  return formatTable([header, ...nodes.map((node) => cellsOf(node, cutOff.has(node.id)))]);
}

function cellsOf(node: NodeSummary, isCutOff: boolean): string[] {
  const { name, ageSeconds, values, id } = node;
  const disks = Object.entries(values).flatMap(([metric, value]) =>
    metric.startsWith('system.filesystem.utilization{') && value !== null ? [value] : [],
  );
  const fullestDisk = disks.length === 0 ? null : Math.max(...disks);
  return [
    printable(name),
    isCutOff ? 'cut off' : stateText(node),
    formatSpan(ageSeconds),
    formatShare(values[isReplica(node) ? replicaCpuMetric : 'system.cpu.utilization']),
    isReplica(node) ? formatOwnMemory(node) : formatShare(values['system.memory.utilization']),
    formatShare(fullestDisk),
    id.slice(0, 16),
  ];
}

function formatShare(share: number | null | undefined): string {
  return typeof share === 'number' ? `${(share * 100).toFixed(1)} %` : '-';
}

function formatOwnMemory({ values }: NodeSummary): string {
  const bytes = values['process.memory.usage'];
  const { number, unit } = formatMetric(bytes, 'By', '');
  return typeof bytes === 'number' ? `${number} ${unit}` : '-';
}
