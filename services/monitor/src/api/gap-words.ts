/** Words the place and the number of gaps, for `starling doctor` and the web UI. */
import { formatCount } from '@starling/contract';
import type { CoverageResponse, GapInfo } from './routes/coverage.ts';

/** Returns words such as ` on db-1 and web-1` that follow the subject of a gap. A gap of a cluster has no place. */
export function placeOfGap({ machines, machineCount }: Pick<GapInfo, 'machines' | 'machineCount'>): string {
  if (machineCount === 0) return '';
  const [first = '', second = '', third = '1 more'] = machines;
  if (machineCount > 2) return ` on ${first}, ${second} and ${machineCount === 3 ? third : `${machineCount - 2} more`}`;
  return machineCount === 1 ? ` on ${first}` : ` on ${first} and ${second}`;
}

/** Counts only the gaps that their owner can close, and has not chosen. */
export function countGaps({ gaps, omitted }: Pick<CoverageResponse, 'gaps' | 'omitted'>): number {
  return gaps.filter(({ state }) => state !== 'accepted').length + omitted;
}

export function describeGapCount(count: number, isStarting = false): string {
  if (count === 0 && isStarting) return 'No gap so far, but a node has just started and is still looking';
  return count === 0 ? 'Everything is watched' : `${formatCount(count)} ${count === 1 ? 'gap' : 'gaps'}`;
}
