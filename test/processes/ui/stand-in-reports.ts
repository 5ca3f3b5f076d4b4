/** The real feature of reports on a made-up node. The node stores nothing, and its messages leave after half a minute. */
import { type CheckResult, type MonitorRouteHandlers, startMsOf } from '@starling/monitor/api';
import type { Findings } from '../../../services/monitor/src/core/findings/findings.ts';
import { changesDuring } from '../../../services/monitor/src/past/changes/during.ts';
import { reportsFeature } from '../../../services/monitor/src/past/reports/node.ts';
import type { MadeUpView } from './made-up-view.ts';
import { contextOf } from '../../../services/monitor/src/core/feature/context.fixture.ts';
import { networkIncidents } from '../../../services/monitor/src/network-incidents.ts';

const messageDelayMs = 34_000;

export function reportHandlersOf(
  { self, state }: Pick<MadeUpView, 'self' | 'state'>,
  findings: Findings,
  checkResults: (name: string) => readonly CheckResult[],
): Pick<MonitorRouteHandlers, 'getIncidentReport'> {
  const started = Promise.resolve(
    reportsFeature.start({
      ...contextOf({ self: { id: self.id, name: self.name } }),
      ...findings.results,
      network: state,
      clock: state,
      noteLapse: () => undefined,
      isRevoked: () => false,
      allIncidents: () => networkIncidents(state, findings.incidents()),
      history: (range, only) => state.history(range, only),
      checkResults,
      siteTimeline: () => [],
      changesOf: changesDuring,
      watchMessages: () => (finding) => {
        const atMs = startMsOf(finding) + messageDelayMs;
        return finding.notified && finding.role !== 'affected' && atMs < Date.now() ? [{ atMs, type: 'alert' }] : [];
      },
    }),
  );
  return {
    getIncidentReport: async (request) => ((await started).handlers as MonitorRouteHandlers).getIncidentReport(request),
  };
}
