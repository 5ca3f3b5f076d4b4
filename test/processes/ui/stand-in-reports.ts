/** The real feature of reports on a made-up node. The node stores nothing, and its messages leave after half a minute. */
import { type RouteHandlers, startMsOf } from '@starling/contract';
import { type FeatureContext, type Findings, openState } from '@starling/features/node';
import { changesDuring } from '../../../services/features/src/past/changes/during.js';
import { reportsFeatureWith } from '../../../services/features/src/past/reports/node.js';
import { VirtualTime } from '../../../services/features/src/platform/virtual-time.fixture.js';
import type { MadeUpView } from './made-up-view.js';

const messageDelayMs = 34_000;

export function reportHandlersOf(
  { self, state }: Pick<MadeUpView, 'self' | 'state'>,
  findings: Findings,
  { getCheck }: Partial<RouteHandlers>,
): Pick<RouteHandlers, 'getIncidentReport'> {
  const { scheduler } = new VirtualTime();
  const file = { read: () => Promise.resolve(null), write: () => Promise.resolve() };
  const parts: Pick<FeatureContext, 'findings' | 'past' | 'state' | 'scheduler'> = {
    scheduler,
    findings: () => findings.recent(),
    state: (declaration) => openState(declaration, file, scheduler),
    past: {
      logged: () => findings.log.incidents,
      findings: () => findings.last,
      graph: () => findings.lastGraph,
      incidents: () => state.incidents(findings.incidents()),
      history: (range, only) => state.history(range, only),
      checkResults: async (id) => (await getCheck?.({ params: { id }, query: {} }))?.recent ?? [],
    },
  };
  const feature = reportsFeatureWith(changesDuring, () => (finding) => {
    const atMs = startMsOf(finding) + messageDelayMs;
    return finding.notified && finding.role !== 'affected' && atMs < Date.now() ? [{ atMs, type: 'alert' }] : [];
  });
  // Reading a report needs no other part of the context.
  const context = { ...parts, self, network: state, clock: state } as unknown as FeatureContext<never>;
  const started = Promise.resolve(feature.start(context));
  return {
    getIncidentReport: async (request) => ((await started).handlers as RouteHandlers).getIncidentReport(request),
  };
}
