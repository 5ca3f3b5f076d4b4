import { expect, it } from 'vitest';
import { MemoryFile } from '../history/history.fixture.js';
import { longHistoryFeature } from './node.js';
import { longKinds, type LongRecap, type LongSpan, longSpans } from './record.js';

it('a reinstalled node continues the month of its predecessor, even if its first run has reached no peer', async () => {
  const wallMs = Date.UTC(2026, 0, 1);
  const series = [{ metric: 'system.cpu.utilization', means: [0.25], maxima: [0.5] }];
  const month: LongRecap = { endMs: wallMs, stepMs: longSpans.month.stepMs, series };
  const file = new MemoryFile();
  /** Runs the node for one measurement, and returns its own month. */
  const run = async (predecessor: { nodeId: string } | null) => {
    let ownRecap: ((span: LongSpan) => LongRecap) | undefined;
    const network = {
      nodeCount: () => 2,
      predecessor: () => predecessor,
      record: (kind: unknown) => (kind === longKinds.month ? month : undefined),
      provideOwnLongHistory: (read: typeof ownRecap) => (ownRecap = read),
    };
    const context = {
      self: { id: 'cd'.repeat(32) },
      network,
      publish: () => undefined,
      storage: () => file,
      clock: { now: () => ({ monotonicMs: 0, wallMs }) },
      policy: () => null,
    };
    const running = await longHistoryFeature.start?.(context as never);
    running?.onReadings?.([], false);
    await running?.stop?.();
    return ownRecap?.('month').series.map(({ means }) => means);
  };
  expect(await run(null)).toEqual([]);
  expect(await run({ nodeId: 'ab'.repeat(32) })).toEqual([[expect.closeTo(0.25, 2)]]);
});
