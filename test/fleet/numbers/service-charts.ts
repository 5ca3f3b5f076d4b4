/** Asks a node for the quantiles and shares of a service story. This file judges nothing. */
import type { SeriesResponse } from '@starling/contract';
import type { Fleet } from '../rig/fleet.ts';
import { epochMs } from '../rig/time.ts';

export interface ServiceChart {
  readonly answer: SeriesResponse;
  /** The second of the story at which the first step begins. */
  readonly startSecond: number;
}

/** A node needs this long to store the last totals, so the charts end before the story does. */
const settleMs = 30_000;
const functions = [{ quantile: '0.5' }, { quantile: '0.9' }, { share: 'status=5*' }] as const;

/** @param startMs the time of the fleet at which the story began */
export async function askServiceCharts(fleet: Fleet, startMs: number, machine: string): Promise<ServiceChart[]> {
  const minuteOf = (ms: number): string => new Date(60_000 * Math.floor((epochMs + ms) / 60_000)).toISOString();
  const period = { metric: 'request_seconds', from: minuteOf(startMs), to: minuteOf(fleet.nowMs - settleMs) };
  const queries = functions.flatMap((wanted) => [
    { ...period, ...wanted, by: 'service' },
    { ...period, ...wanted, by: 'service', points: '1' },
    'quantile' in wanted ? { ...period, ...wanted, by: 'status' } : { ...period, ...wanted, by: 'none' },
  ]);
  const charts: ServiceChart[] = [];
  for (const query of queries) {
    const answer = await fleet.api('getSeries', { query, from: machine });
    charts.push({ answer, startSecond: (Date.parse(answer.from) - epochMs - startMs) / 1_000 });
  }
  return charts;
}
