import type { EngineEvent, RejectionReason } from '@starling/gossip';
import { expect, it } from 'vitest';
import { startMembership } from './node.fixture.ts';
import { finderViewOf } from '../../core/findings/finder.ts';
import { rejectionMemoryMs } from './rejections.ts';

it('rejections that a healthy network never has are a finding until ten minutes after the last one', async () => {
  const now = { monotonicMs: 0, wallMs: Date.UTC(2026, 0, 1) };
  const feature = await startMembership({ self: { id: 'a' }, clock: { now: () => now } });
  const reject = (reason: RejectionReason) =>
    feature.onEvent?.({ type: 'bundle-rejected', reason } as EngineEvent, now);
  const view = finderViewOf({ asOf: { node: 'a', name: 'a', time: '' }, nodes: [] });
  for (const reason of ['leaf-reused', 'superseded', 'credential-missing', 'equivocation'] as const) reject(reason);
  now.monotonicMs += rejectionMemoryMs - 1;
  reject('leaf-reused');
  now.monotonicMs += rejectionMemoryMs - 1;
  expect(feature.findings?.(view)).toMatchObject([
    { id: 'records-rejected:leaf-reused', evidence: { count: 2 }, since: '2026-01-01T00:00:00.000Z', isQuiet: true },
  ]);
  now.monotonicMs += 1;
  expect(feature.findings?.(view)).toEqual([]);
});
