import { expect, it, vi } from 'vitest';
import { gaugeNamed } from '../history.fixture.ts';
import { dayMs, hourMs, VirtualMachine } from './long-history.fixture.ts';
import { longHistoryFeature } from './node.ts';
import { longKinds, type LongRecap, longSpans } from '../../format/long-recap.ts';
import { contextOf } from '../../../feature/context.fixture.ts';

const metric = 'system.cpu.utilization';
const startMs = Date.UTC(2026, 0, 1);
const monthOfPredecessor: LongRecap = {
  endMs: startMs,
  stepMs: longSpans.month.stepMs,
  series: [{ metric, means: [0.25], maxima: [0.5] }],
};

/** Runs a node without peers for `firstRunMs`, and then starts it again in a network that knows its predecessor. */
async function startAgainAfter(firstRunMs: number) {
  const machine = new VirtualMachine(startMs);
  const firstRun = await machine.start();
  machine.run(firstRunMs, hourMs, () => [{ metric: gaugeNamed(metric), value: 0.5 }]);
  await firstRun.save();
  const recap = { endMs: 0, stepMs: 1, series: [], incidents: [], lag: 0 };
  const network = {
    nodeCount: () => 2,
    predecessor: vi.fn(() => ({ nodeId: 'ab'.repeat(32), recap })),
    record: <Value>(kind: unknown) => (kind === longKinds.month ? monthOfPredecessor : undefined) as Value,
  };
  const clock = { now: () => ({ monotonicMs: 0, wallMs: machine.wallMs }) };
  const context = contextOf({ self: { id: 'cd'.repeat(32) }, network, clock });
  const running = await longHistoryFeature.start({ ...context, storage: () => machine.file, customMetrics: () => [] });
  running.onRecorded?.([], false);
  return { search: network.predecessor, oldestMean: running.offers.ownLongHistory('month').series[0]?.means[0] };
}

it.each([0, dayMs])('a node continues the month of its predecessor after a first run of %i ms', async (firstRunMs) => {
  expect((await startAgainAfter(firstRunMs)).oldestMean).toBeCloseTo(0.25, 2);
});

it('a node with three days of history does not search for a predecessor', async () => {
  expect((await startAgainAfter(3 * dayMs)).search).not.toHaveBeenCalled();
});
