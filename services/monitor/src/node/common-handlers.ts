/** The routes that every node serves with code of the monitor. A node with telemetry only loads this file on demand. */
import type { Now } from '@starling/gossip';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { type NetworkReader, viewHandlers } from '@starling/telemetry/view';
import type { PastSilencer } from '../core/findings/findings.ts';
import type { LoggedIncident } from '../core/incidents/incident.ts';
import { networkEvents } from '../network-incidents.ts';
import { pastFindings } from '../past-findings.ts';
import { recordKinds } from '../record-kind-list.ts';
import type { PlugInHandlers } from '@starling/telemetry/feature';

/**
 * @param logged returns the incident log of this node
 * @param withPastSilences absent on a node with telemetry only
 */
export function commonHandlers(
  view: NetworkReader,
  logged: () => readonly LoggedIncident[],
  clock: { now(): Now },
  withPastSilences: PastSilencer = (findings) => findings,
): Omit<PlugInHandlers, 'nodesAt'> & { readonly nodesAt: (at: string) => Promise<MonitorNodesResponse> } {
  const handlers = viewHandlers(view, clock, recordKinds, (fromMs, selection) =>
    networkEvents(view, fromMs, { ...selection, logged: logged() }),
  );
  return {
    ...handlers,
    nodesAt: async (at) => {
      const incidents = logged();
      const answer = await handlers.nodesAt(at);
      return { ...answer, findings: pastFindings(answer, incidents, (findings) => withPastSilences(findings, answer)) };
    },
  };
}
