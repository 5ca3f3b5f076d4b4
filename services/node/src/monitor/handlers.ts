/** The routes of a full node that need the monitor, apart from the routes that single features serve. */
import type { RouteHandlers } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { ApiOptions } from '../api/api-types.js';
import { commonHandlers } from './common-handlers.js';
import { incidentHandlers, type IncidentsReader } from './incident-handlers.js';
import { serviceHandlers } from './service-handlers.js';
import { summaryHandlers } from './summary-handlers.js';

export function monitorHandlers(
  findings: IncidentsReader,
  clock: { now(): Now },
  features: Partial<RouteHandlers> = {},
): ApiOptions['monitorHandlers'] {
  return (view) => ({
    ...commonHandlers(view, () => findings.incidents(), clock),
    ...incidentHandlers(view, findings, clock),
    ...summaryHandlers(view, findings, clock, features.listChanges),
    ...serviceHandlers(view, findings, features),
  });
}
