import { expect, it } from 'vitest';
import type { NodeId } from '@starling/gossip';
import { FormerNodes } from './former-nodes.ts';

function forgottenAt(forgottenAtMs: number, count: number, isRetired = false): FormerNodes {
  const former = new FormerNodes();
  const outline = {
    name: '',
    version: '',
    labels: {},
    incarnation: 1,
    fromMs: 0,
    forgottenAtMs,
    isRetired,
    outages: [],
  };
  const ids = Array.from({ length: count }, (_, index) => index.toString(16).padStart(64, '0') as NodeId);
  former.add(
    ids.map((id) => ({ ...outline, id })),
    forgottenAtMs,
  );
  return former;
}

it('the list has no room only while it is full of machines that were forgotten at the same moment', () => {
  expect(forgottenAt(1_000, 200).hasRoomAt(1_000.2)).toBe(false);
  expect(forgottenAt(1_000, 200).hasRoomAt(1_001)).toBe(true);
  expect(forgottenAt(1_000, 199).hasRoomAt(1_000)).toBe(true);
  expect(forgottenAt(1_000, 200, true).hasRoomAt(1_000)).toBe(true);
});
