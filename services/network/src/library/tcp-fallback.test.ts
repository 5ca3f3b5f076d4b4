import { expect, it } from 'vitest';
import type { TcpReason } from '../transport/transport.ts';
import { watchUnansweredUdp } from './tcp-fallback.ts';

/** Opens one connection for each pair of reasons, and returns the errors after the wait. */
function play(...connections: [atFirst: TcpReason | null, later: TcpReason | null][]): string[] {
  const errors: string[] = [];
  const waiting: (() => unknown)[] = [];
  let phase: 0 | 1 = 0;
  const onEvent = watchUnansweredUdp({
    tcpReasonOf: (connection) => connections[connection]?.[phase] ?? null,
    scheduler: {
      after: (_delayMs, task) => {
        waiting.push(task);
        return { cancel: () => undefined };
      },
    },
    onError: ({ message }) => errors.push(message),
  });
  for (const connection of connections.keys())
    onEvent({ type: 'peer-up', connection, peer: 'a', direction: 'dialled', address: `192.0.2.${connection}:9740` });
  expect(errors).toEqual([]);
  phase = 1;
  for (const task of waiting) task();
  return errors;
}

it('a member reports once that its connections stay on TCP because UDP gets no answer', () => {
  expect(play([null, null], ['udp-unanswered', 'udp-unanswered'], ['udp-unanswered', 'udp-unanswered'])).toEqual([
    'This member uses TCP instead of QUIC. UDP gets no answer between this member and 192.0.2.1:9740. Open the port for UDP.',
  ]);
});

it('a member reports neither a connection that has returned to QUIC, nor a peer that has no QUIC', () => {
  expect(play(['udp-unanswered', null], ['no-quic', 'no-quic'], ['setting', 'setting'])).toEqual([]);
});
