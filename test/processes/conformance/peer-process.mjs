/** A peer in its own process, for tests that kill or suspend it. It dials the given address, reports the outcome to the test and echoes every message. */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { openQuicTransport } from '../../../services/network/src/transport/quic-transport.ts';
import { openTcpTransport } from '../../../services/network/src/transport/tcp-transport.ts';

let forcedCollections = 0;
new PerformanceObserver((list) => {
  const isForced = ({ detail }) => (detail.flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0;
  forcedCollections += list.getEntries().filter(isForced).length;
}).observe({ entryTypes: ['gc'] });

process.once('message', async ({ dial, certificates, protocol }) => {
  const transport = await (protocol === 'TCP' ? openTcpTransport : openQuicTransport)({
    quicObstacle: null,
    host: '127.0.0.1',
    port: 0,
    cluster: 'test',
    certificates: () => certificates,
    trustedUntilMs: () => Number.POSITIVE_INFINITY,
    listener: {
      onOpened: () => process.send({ opened: true }),
      onDialFailed: (_connection, _address, reason) => process.send({ failed: reason }),
      onClosed: (_connection, reason) => process.send({ closed: reason }),
      onMessage: (connection, channel, bytes) => transport.send(connection, channel, bytes),
      onSent() {},
    },
  });
  // Each further message asks for the counts.
  process.on('message', () => {
    process.send({ counts: { ...transport.counters(), ...transport.gauges(), forcedCollections } });
  });
  if (dial === undefined) process.send({ address: transport.address });
  else transport.dial(dial);
});
