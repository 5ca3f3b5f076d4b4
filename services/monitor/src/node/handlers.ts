/** The routes of a full node that need the monitor, apart from the routes that single features serve. */
import type { Now } from '@starling/gossip';
import type { MonitorRouteHandlers } from '@starling/monitor/api';
import type { RunningMode } from '@starling/telemetry/feature';
import type { PastSilencer } from '../core/findings/findings.ts';
import { commonHandlers } from './common-handlers.ts';
import { incidentHandlers, type IncidentsReader } from './incident-handlers.ts';
import { serviceHandlers } from './service-handlers.ts';
import { summaryHandlers } from './summary-handlers.ts';

export function monitorHandlers(
  findings: IncidentsReader & { readonly withPastSilences?: PastSilencer },
  clock: { now(): Now },
  features: Partial<MonitorRouteHandlers> = {},
): RunningMode['plugInHandlers'] {
  return (view) => ({
    ...commonHandlers(view, () => findings.incidents(), clock, findings.withPastSilences?.bind(findings)),
    ...incidentHandlers(view, findings, clock),
    ...summaryHandlers(view, findings, clock, features.listChanges),
    ...serviceHandlers(view, findings, features),
  });
}
