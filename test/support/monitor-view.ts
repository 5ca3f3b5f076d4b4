/** The view of network-view.ts with the kinds of records and the findings of a full node. */
import { Findings } from '../../services/monitor/src/core/findings/findings.ts';
import { recordKinds } from '../../services/monitor/src/record-kind-list.ts';
import { statusFinders } from '../../services/monitor/src/status-findings.ts';
import type { NetworkState, NetworkStateOptions } from '../../services/telemetry/src/view/network-state.ts';
import { createView, type ViewFixture } from './network-view.ts';

export function createMonitorView(options: Partial<NetworkStateOptions> = {}): ViewFixture {
  return createView({ kinds: recordKinds, ...options });
}

/** The findings of a node whose features add nothing to the status of the nodes. */
export function findingsOfView(view: NetworkState): Findings {
  const findings = new Findings(view);
  for (const finder of statusFinders) findings.add({ findings: finder });
  return findings;
}
