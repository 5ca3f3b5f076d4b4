/** Decides what has become of a finding about a service that kept a client waiting. */
import { factsOf, type Finding } from '@starling/monitor/api';
import { nodeById } from '../../platform/node-by-id.ts';
import type { KindEnds, Verdict } from '../../core/incidents/problem.ts';
import type { FinderView } from '../../records/finder-view.ts';
import { serviceReportsKind } from '../common/service-reports.ts';

export const examinationEnds: KindEnds = {
  'service-waiting': { endOf: endOfHang },
  'service-errors': { endOf: endOfHang },
  'service-crowded': { endOf: endOfHang },
  'service-frozen': { endOf: endOfHang },
};

/**
 * A hang without a failed check is resolved only when its client is no longer stuck. If the client's node is gone, or has
 * restarted and may have lost its baseline, nobody can observe the recovery, and the hang ends as unmeasured.
 * Returns undefined for a hang that is resolved, and for a finding that no stuck client has raised.
 */
function endOfHang(vanished: Finding, { nodes, record }: FinderView): Verdict | undefined {
  const { reporter, reporterIncarnation, waitedPort, waitingUnit, symptom } = factsOf(vanished);
  if (reporter === undefined || symptom !== undefined) return undefined;
  const node = nodeById(nodes, reporter);
  if (node?.state === 'left' || node?.state === 'failed' || node?.incarnation !== reporterIncarnation)
    return { state: 'ended', outcome: 'unknown', withdrawal: 'unmeasured' };
  const waits = (record(serviceReportsKind, reporter) ?? [])
    .filter(({ unit }) => unit === (waitingUnit ?? unit))
    .flatMap((report) => report.waits);
  const isStillStuck = waits.some(({ port, isStuck }) => isStuck && port === waitedPort);
  return isStillStuck || node?.state !== 'alive' ? { state: 'unknown' } : undefined;
}
