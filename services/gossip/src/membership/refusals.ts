/**
 * What reports of a closed port change in the failure detector (PROTOCOL 8.24). A closed port cannot come from a stall, so a
 * program needs to wait only for the refutation of a false report. A node notifies people of a failure, so a node leaves a
 * crashed process as much time to restart as a silent process has.
 */
import type { NodeId } from '../format/bytes.ts';
import { isProgram } from '../format/member-mode.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { reportsRefusal } from './lost-peers.ts';

/** To be called for each report of the origin's loss. */
export function noteRefusal({ origins }: Context, origin: Origin, reporterId: NodeId): void {
  const reporter = origins.get(reporterId);
  if (reporter !== undefined && reportsRefusal(reporter, origin)) origin.refusedAtMs ??= reporter.heartbeatCreatedAtMs;
}

export function failsEarly({ config, origins }: Context, origin: Origin): boolean {
  if (!isProgram(config.descriptor)) return false;
  const reporters = origin.lossReporters.flatMap((id) => origins.get(id) ?? []);
  return reporters.filter((reporter) => reportsRefusal(reporter, origin)).length >= limits.minLossReports;
}

export function earliestFailureAfterRefusalMs({ config }: Context, { refusedAtMs }: Origin): number {
  if (refusedAtMs === null || isProgram(config.descriptor)) return Number.NEGATIVE_INFINITY;
  return refusedAtMs + limits.restartGraceMs;
}
