/** Decides what has become of a finding about a port that has stalled. */
import type { Finding } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import type { KindEnds, Verdict } from '../../core/incidents/problem.ts';
import type { FinderView } from '../../records/finder-view.ts';
import { servedPortsKind } from '../../records/served-ports.ts';

export const expectationEnds: KindEnds = {
  'port-stalled': { endOf: endOfStalledPort },
};

/** The hang of a port that has had no client since ends as unmeasured, because nobody knows whether the port answers. */
function endOfStalledPort({ node, about }: Finding, { record }: FinderView): Verdict | undefined {
  const untested = record(servedPortsKind, node)?.untested ?? [];
  const isUntested = untested.some((port) => about === subjectId('port', node, String(port)));
  return isUntested ? { state: 'ended', outcome: 'unknown', withdrawal: 'unmeasured' } : undefined;
}
