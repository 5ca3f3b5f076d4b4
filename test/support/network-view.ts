/** A view of the network whose events, records and clock a test controls. */
import type { EngineEvent, NodeId } from '@starling/gossip';
import { FakeCore } from './fake-core.ts';
import { NetworkState, type NetworkStateOptions } from '../../services/telemetry/src/view/network-state.ts';
import { telemetryKinds } from '../../services/telemetry/src/telemetry-kinds.ts';

export const self: NodeId = 'aa'.repeat(32);
export const other: NodeId = 'bb'.repeat(32);
export const third: NodeId = 'cc'.repeat(32);

export function createView(options: Partial<NetworkStateOptions> = {}) {
  const now = { monotonicMs: 1_000, wallMs: Date.UTC(2026, 5, 1) };
  const core = new FakeCore();
  const view = new NetworkState({
    self,
    name: 'here',
    kinds: telemetryKinds,
    clock: { now: () => ({ ...now }) },
    sampleIntervalMs: () => 1_500,
    bundlesOf: (id) => core.bundlesOf(id),
    peerStatistics: () => null,
    ...options,
  });
  const apply = (...events: EngineEvent[]) => events.forEach((event) => view.onEvent(event, { ...now }));
  return { now, core, view, apply };
}

export type ViewFixture = ReturnType<typeof createView>;
