import { kindNumbers } from '../manifest.ts';
import { withdrawalsKind } from '../core/rules/withdrawals.ts';
import { expect, it } from 'vitest';
import { createView, other } from '../../../../test/support/network-view.ts';
import { commonHandlers } from './common-handlers.ts';

const kinds = Object.entries(kindNumbers).map(([name, number]) => ({ name, number }));
const withdrawals = [{ idHash: 1, reason: 'unmeasured' }] as const;

it.each([
  ['readable', [withdrawalsKind.encode(withdrawals)], withdrawals],
  ['unreadable', [Uint8Array.of(9)], null],
  ['absent', [], null],
])('a node with telemetry only serves a record of the monitor that is %s', async (state, payloads, value) => {
  const { now, core, view, apply } = createView({ kinds });
  const records = payloads.map((payload) => ({ kind: withdrawalsKind.number, payload }));
  const descriptor = { name: 'plover', version: '1', labels: {}, metrics: [], slowMetrics: [] };
  apply(core.merge({ origin: other, via: other, sequence: 1, descriptor, records }, now.monotonicMs));
  const { getDecodedRecord } = commonHandlers(view, () => [], view);
  const answer = await getDecodedRecord({ params: { id: other, kind: withdrawalsKind.name }, query: {} });
  expect(answer).toMatchObject({ state, value });
});
