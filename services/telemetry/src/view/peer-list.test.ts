import { expect, it } from 'vitest';
import { PeerList } from './peer-list.ts';

it('distinguishes a round trip below one millisecond from one that was not measured', () => {
  const now = { monotonicMs: 0, wallMs: 0 };
  const list = new PeerList();
  for (const connection of [1, 2])
    list.onEvent(
      { type: 'peer-up', connection, peer: 'ab'.repeat(32), direction: 'dialled', address: '127.0.0.1:1' },
      now,
    );
  const statisticsOf = (connection: number) => ({
    tcpReason: null,
    roundTripMs: connection === 1 ? 0 : null,
    lossRatio: 0,
    bytesSent: 0,
    bytesReceived: 0,
  });
  expect(list.list(now, () => null, statisticsOf).map(({ roundTripSeconds }) => roundTripSeconds)).toEqual([0, null]);
});
