import { type Registry, addScrapedMetric } from '@starling/http';

interface Family {
  readonly name: string;
  readonly help: string;
  /** Unset for a metric with a single series. */
  readonly label?: string;
  /** The label value of each counter. These series exist from the start, with value 0. */
  readonly counters?: Readonly<Record<string, string>>;
  /** Counters that start with this prefix; the rest of their name is the label value. */
  readonly prefix?: string;
}

const families: readonly Family[] = [
  {
    name: 'starling_transport_packets_total',
    help: 'UDP packets, by direction',
    label: 'direction',
    counters: { packets_received: 'received', packets_sent: 'sent' },
  },
  {
    name: 'starling_transport_bytes_total',
    help: 'Bytes in UDP packets and TCP frames, by direction',
    label: 'direction',
    counters: { bytes_received: 'received', bytes_sent: 'sent' },
  },
  {
    name: 'starling_transport_packets_dropped_total',
    help: 'Received packets that were dropped, by reason',
    label: 'reason',
    prefix: 'packets_dropped_',
  },
  {
    name: 'starling_transport_connections_dropped_total',
    help: 'Accepted TCP connections that were dropped before authentication, by reason',
    label: 'reason',
    prefix: 'connections_dropped_',
  },
  {
    name: 'starling_transport_retries_sent_total',
    help: 'QUIC Retry packets sent to validate the address of a client',
    counters: { retries_sent: '' },
  },
  {
    name: 'starling_transport_connections_total',
    help: 'Connection attempts, by direction',
    label: 'direction',
    counters: { dials: 'dialled', accepts: 'accepted' },
  },
  {
    name: 'starling_transport_handshakes_total',
    help: 'Finished TLS handshakes, by result',
    label: 'result',
    counters: { handshakes: 'completed', handshakes_failed: 'failed' },
  },
  {
    name: 'starling_transport_handshakes_late_total',
    help: 'Failed handshakes that timed out',
    counters: { handshakes_late: '' },
  },
  {
    name: 'starling_transport_handshakes_displaced_total',
    help: 'Failed handshakes that were evicted in favour of a newer one',
    counters: { handshakes_displaced: '' },
  },
  {
    name: 'starling_transport_peers_refused_total',
    help: 'Failed handshakes in which this node rejected the certificate of the peer, by reason',
    label: 'reason',
    prefix: 'peers_refused_',
  },
  {
    name: 'starling_transport_datagrams_dropped_total',
    help: 'Outgoing datagram messages that were dropped, by reason',
    label: 'reason',
    prefix: 'datagrams_dropped_',
  },
];

/**
 * Adds the counters of the transport, which `read` returns by name (`packets_dropped_full`). A counter that belongs to none
 * of the families above counts a failure.
 */
export function addTransportMetrics(registry: Registry, read: () => Readonly<Record<string, number>>): void {
  const sumsBy = (labelOf: (counter: string) => string | undefined) =>
    Object.entries(read()).flatMap(([counter, count]) => {
      const label = labelOf(counter);
      return label === undefined ? [] : [[label, count] as const];
    });
  for (const family of families)
    addScrapedMetric(registry, {
      ...family,
      type: 'counter',
      read: () =>
        Object.fromEntries([
          ...Object.values(family.counters ?? {}).map((label) => [label, 0] as const),
          ...sumsBy((counter) => labelIn(family, counter)),
        ]),
    });
  addScrapedMetric(registry, {
    name: 'starling_transport_failures_total',
    help: 'Failures of the sockets or the QUIC library, by kind',
    type: 'counter',
    label: 'failure',
    read: () =>
      Object.fromEntries(
        sumsBy((counter) => (families.some((family) => labelIn(family, counter) !== undefined) ? undefined : counter)),
      ),
  });
}

/** The label value of a counter, or undefined if the counter belongs to another family. */
function labelIn({ counters = {}, prefix }: Family, counter: string): string | undefined {
  if (prefix !== undefined && counter.startsWith(prefix)) return counter.slice(prefix.length);
  return counters[counter];
}
