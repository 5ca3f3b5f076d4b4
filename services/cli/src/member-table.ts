/** The table of the members in `starling status`. A replica measures no machine, so its row describes its own process. */
import { formatMetric, formatSpan, isReplica, type NodeSummary, printable, stateText } from '@starling/contract';
import type { ApiClient } from './api-client.ts';
import { formatTable } from './table.ts';

const processCpu = 'process.cpu.time';

/**
 * Returns the share of one CPU that each process has used last, by node id. The list of nodes has only the totals of
 * CPU time, so the rates come from the history. The status is shown without them if the history cannot be read.
 */
export async function fetchReplicaCpu(api: ApiClient, nodes: readonly NodeSummary[]): Promise<Map<string, number>> {
  if (!nodes.some((node) => isReplica(node) && processCpu in node.values)) return new Map();
  const query = { metric: processCpu, from: '1m', step: '15s' };
  const answer = await api.ask('getHistory', query).catch(() => null);
  const rates = (answer?.series ?? []).flatMap(({ node, means }) => {
    const rate = means.findLast((mean) => mean !== null);
    return rate === undefined ? [] : [[node, rate] as const];
  });
  return new Map(rates);
}

/** @param cutOff the ids of the nodes that run on another side of a partition */
export function formatMemberTable(
  nodes: readonly NodeSummary[],
  cutOff: ReadonlySet<string>,
  replicaCpu: ReadonlyMap<string, number>,
): string {
  const header = ['NAME', 'STATE', 'AGE', 'CPU', 'MEMORY', 'DISK', 'ID'];
  return formatTable([header, ...nodes.map((node) => cellsOf(node, cutOff.has(node.id), replicaCpu.get(node.id)))]);
}

function cellsOf(node: NodeSummary, isCutOff: boolean, ownCpu: number | undefined): string[] {
  const { name, ageSeconds, values, id } = node;
  const disks = Object.entries(values).flatMap(([metric, value]) =>
    metric.startsWith('system.filesystem.utilization{') && value !== null ? [value] : [],
  );
  const fullestDisk = disks.length === 0 ? null : Math.max(...disks);
  return [
    printable(name),
    isCutOff ? 'cut off' : stateText(node),
    formatSpan(ageSeconds),
    formatShare(isReplica(node) ? ownCpu : values['system.cpu.utilization']),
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
