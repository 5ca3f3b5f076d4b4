/** What the rows of the table take from the history: the trends of a small network, and the first CPU usage of pods. */
import { isReplica } from '@starling/contract';
import { fetchHistory, isNotFound } from '../api/rest.ts';
import { type Trend, trendOf } from '../domain/machine-summary.ts';
import type { KnownNode } from '../domain/network-view.ts';
import { maxOverviewNodes, type VitalName } from '../domain/vitals.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

export interface MachineSummaries {
  /** Returns the last hour of a column, or null if the column has no trend. */
  readonly trend: (node: string, column: VitalName) => Trend | null;
  /** Returns the last CPU usage of a replica's process, for as long as the stream lacks the rate of any replica. */
  readonly recentCpu: (node: string) => number | null;
}

const trendMetrics = { cpu: 'system.cpu.utilization', memory: 'system.memory.utilization' } as const;
const trendMs = 3_600_000;
const intervalMs = 30_000;
const processCpu = 'process.cpu.time';
const recentMs = 120_000;

/** A large network has no trends, and neither has the past. */
export function useMachineSummaries(): MachineSummaries {
  const network = useNetwork();
  const page = usePage();
  const wanted = (): string | null => {
    const count = network.view.value?.nodes.size ?? 0;
    return page.pastMs === null && count <= maxOverviewNodes ? String(count) : null;
  };
  const ignoreNotFound = (error: unknown): Promise<null> =>
    isNotFound(error) ? Promise.resolve(null) : Promise.reject(error as Error);
  const trends = usePoll({
    wanted,
    intervalMs: () => intervalMs,
    request: async () => {
      const columns = Object.entries(trendMetrics).map(async ([column, metric]) => {
        const answer = await fetchHistory(null, page.from, metric, trendMs, 0).catch(ignoreNotFound);
        return (answer?.series ?? []).map(({ node, means }) => [`${node} ${column}`, trendOf(means)] as const);
      });
      return new Map((await Promise.all(columns)).flat());
    },
  });
  // The stream has only the total of CPU time, in every tenth sample. So its first rate takes ten seconds or more.
  const lacksRate = ({ node, readings }: KnownNode): boolean =>
    isReplica(node) &&
    node.state === 'alive' &&
    typeof node.values[processCpu] === 'number' &&
    readings.get(processCpu) === null;
  const recentCpu = usePoll({
    wanted: () => (page.pastMs === null && network.view.value?.nodes.values().some(lacksRate) === true ? 'cpu' : null),
    intervalMs: () => intervalMs,
    request: async () => {
      const answer = await fetchHistory(null, page.from, processCpu, recentMs, 0).catch(ignoreNotFound);
      return new Map(answer?.series.map(({ node, means }) => [node, means.findLast((mean) => mean !== null)]));
    },
  });
  return {
    recentCpu: (node) => recentCpu.answer.value?.get(node) ?? null,
    trend: (node, column) => trends.answer.value?.get(`${node} ${column}`) ?? null,
  };
}
