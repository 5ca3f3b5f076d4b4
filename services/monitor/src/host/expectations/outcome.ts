/** Decides what has become of a finding about a port that has stalled. */
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import type { KindEnds, Verdict } from '../../core/incidents/problem.ts';
import type { FinderView } from '../../records/finder-view.ts';
import { servedPortsKind } from '../../records/served-ports.ts';

export const expectationEnds: KindEnds = {
  'port-stalled': { endOf: endOfStalledPort },
};

/**
 * A hang has ended when its waiting requests vanished, and not when a later client proved the recovery. The hang of a port
 * that has had no client since ends as unmeasured, because nobody knows whether the port answers.
 */
function endOfStalledPort(vanished: Finding, { record, localTime }: FinderView): Verdict | undefined {
  const { node, about } = vanished;
  const { untested = [], recoveries = [] } = record(servedPortsKind, node) ?? {};
  const isItsPort = (port: number): boolean => about === subjectId('port', node, String(port));
  if (untested.some(isItsPort)) return { state: 'ended', outcome: 'unknown', withdrawal: 'unmeasured' };
  const { portFault = 'unanswered' } = factsOf(vanished);
  const recovery = recoveries.find(({ port }) => isItsPort(port));
  if (recovery === undefined || portFault !== 'unanswered') return undefined;
  const goodSinceMs = localTime(node, recovery.sinceMs);
  return goodSinceMs > startMsOf(vanished) ? { state: 'ended', outcome: 'resolved', goodSinceMs } : undefined;
}
