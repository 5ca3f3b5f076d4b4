/** Checks that findings which a node once reported are also in its past: in `?at=` and in its events. */
import { type EventsResponse, paths } from '@starling/contract';
import type { FindingsResponse, MonitorNodesResponse } from '@starling/monitor/api';
import { eventually } from '../../../support/eventually.ts';
import { findAbsentFromPast } from '../../../support/past.ts';

/** @param get requests a path from the node that gave the answer `moment` */
export async function expectInPast(
  moment: FindingsResponse,
  get: <Answer>(path: string) => Promise<Answer | null>,
): Promise<void> {
  let lacking = ['an answer'];
  const probe = async (): Promise<boolean> => {
    const past = await get<MonitorNodesResponse>(`${paths.nodes}?at=${moment.asOf.time}`);
    const answer = await get<EventsResponse>(paths.events);
    if (past === null || answer === null) return false;
    lacking = findAbsentFromPast(moment, past, answer);
    return lacking.length === 0;
  };
  await eventually(() => `${moment.asOf.name} has ${lacking.join(' and ')}`, probe, 60_000, 500);
}
