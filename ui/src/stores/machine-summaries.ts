/** What the rows of the table take from the history: the trends of a small network. */
import { fetchHistory, isNotFound } from '../api/rest.ts';
import { type Trend, trendOf } from '../domain/machine-summary.ts';
import { maxOverviewNodes, type VitalName } from '../domain/vitals.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

export interface MachineSummaries {
  /** Returns the last hour of a column, or null if the column has no trend. */
  readonly trend: (node: string, column: VitalName) => Trend | null;
}

const trendMetrics = { cpu: 'system.cpu.utilization', memory: 'system.memory.utilization' } as const;
const trendMs = 3_600_000;
const intervalMs = 30_000;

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
  return { trend: (node, column) => trends.answer.value?.get(`${node} ${column}`) ?? null };
}
