/** A view of the network whose events, records and clock a test controls. */
import { Findings } from '@starling/monitor/core/findings/findings';
import type { EngineEvent, NodeId } from '@starling/gossip';
import { statusFinders } from '@starling/monitor/status-findings';
import { FakeCore } from './fake-core.ts';
import { NetworkState, type NetworkStateOptions } from '../../services/telemetry/src/view/network-state.ts';
import { recordKinds } from '@starling/monitor/record-kind-list';

export const self: NodeId = 'aa'.repeat(32);
export const other: NodeId = 'bb'.repeat(32);
export const third: NodeId = 'cc'.repeat(32);

export function createView(options: Partial<NetworkStateOptions> = {}) {
  const now = { monotonicMs: 1_000, wallMs: Date.UTC(2026, 5, 1) };
  const core = new FakeCore();
  const view = new NetworkState({
    self,
    name: 'here',
    kinds: recordKinds,
    clock: { now: () => ({ ...now }) },
    sampleIntervalMs: () => 1_500,
    bundlesOf: (id) => core.bundlesOf(id),
    peerStatistics: () => null,
    ...options,
  });
  const apply = (...events: EngineEvent[]) => events.forEach((event) => view.onEvent(event, { ...now }));
  return { now, core, view, apply };
}

/** The findings of a node whose features add nothing to the status of the nodes. */
export function findingsOfView(view: NetworkState): Findings {
  const findings = new Findings(view);
  for (const finder of statusFinders) findings.add({ findings: finder });
  return findings;
}

export type ViewFixture = ReturnType<typeof createView>;
