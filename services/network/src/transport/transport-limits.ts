/** Limits and durations of both transports. test/processes/conformance tests the limits that security depends on. */
export const transportLimits = {
  /** Largest UDP payload, sent or received, bytes. Every path carries it, so that no path needs to be probed (RFC 9000, 14). */
  payloadBytes: 1_200,
  /** The part of it that the headers of the packet and of a DATAGRAM frame take. */
  datagramOverheadBytes: 44,
  /** Requested from the kernel; a metric shows what it granted. */
  receiveBufferBytes: 4 * 1_048_576,
  /** A connection that received nothing for this long is dead. The time covers a long stall of each end. */
  idleMs: 60_000,
  /** A process that was suspended for this long closes its connections, unless the process is starved. */
  suspendedMs: 15_000,
  /**
   * The path is dead when nothing arrived for this long after data was sent, milliseconds: a NAT may have forgotten its
   * mapping, or the network is gone. Peers that notice this are how a failure is detected (spec/PROTOCOL.md 8.12).
   */
  unansweredMs: 4_000,
  /** Stalls of this process postpone the deadline of an unanswered connection until they add up to this time. */
  stallBudgetMs: 15_000,
  /** A starved process waits at least this long for an answer, which covers a stall of twenty seconds at the peer. */
  starvedUnansweredMs: 25_000,
  /**
   * An end that sent nothing for this long sends a PING. The end that dialled does so sooner, on the ticks of the wall clock
   * (`limits.tickMs`), so its peer only answers.
   */
  keepAliveMs: 2_700,
  maxDiallerKeepAliveMs: 2_600,
  /** Replaces `unansweredMs` for a PING, so that a dead peer is noticed after about 6 s. As many repetitions fit into this time. */
  unansweredPingMs: 3_400,
  /** How long a test of a peer's port waits for a refusal. */
  portTestMs: 1_000,
  /** TCP: the interval of pings. */
  tcpPingMs: 2_000,
  /** From the first packet until both certificates are verified. */
  handshakeMs: 4_000,
  /** A closed connection is kept this long to tell the peer. */
  lingerMs: 1_000,
  /** Shutdown waits this long for peers to acknowledge the close. */
  shutdownMs: 300,
  /** A connection is closed at this age, plus or minus a tenth, so that certificates are verified again. */
  maxAgeMs: 12 * 3_600_000,
  /**
   * A QUIC connection is closed after this many streams in both directions, plus or minus a tenth. The library keeps the
   * id of every finished stream, in a hash table that has grown to 2.4 MB by then.
   */
  maxLifetimeStreams: 200_000,
  /** What a connection may receive before its peer is authenticated. */
  handshakeBytes: 10_000,
  handshakePackets: 9,
  /** Native memory is collected after this many handshakes that did not complete. */
  collectAfterHandshakes: 4,
  /**
   * What a connection may have received without delivering it, bytes: a full connection window, since a lost packet holds
   * back what follows it, and 64 KiB for frames that carry no data. Beyond it the peer fills memory with frames that the
   * library buffers without a limit (CVE-2024-1765).
   */
  maxUndeliveredBytes: 327_680,
  /** The part of a packet that is not counted as data: headers and acknowledgements. */
  packetOverheadBytes: 100,
  /**
   * Only the statistics of the library tell whether it ignored a packet, and to read them takes as long as to receive the
   * packet. So they are read this long after a packet was found to be accepted, and for every packet while this many
   * bytes are undelivered. Forged packets thus never add more than that to `maxUndeliveredBytes`.
   */
  acceptanceCheckMs: 1_000,
  acceptanceCheckBytes: 32_768,
  /** Duplicate data from unneeded retransmissions is tolerated up to this fraction (one part in 16) of the delivered bytes. */
  deliveredPerDuplicate: 16,
  /** How often the resident size is compared with `maxResidentBytes`. */
  memoryCheckMs: 1_000,
  /** With less undelivered data than this, closing a connection would free nothing. */
  minFreedBytes: 65_536,
  /** Resident size at which the connection with the most undelivered bytes is closed; 80 % of a container's limit if that is less. */
  maxResidentBytes: 1_073_741_824,
  /** Accepted connections that are not yet authenticated. One more evicts the oldest of the largest source (`selectVictim`), so that no source can block the others. */
  maxHalfOpen: 64,
  /**
   * Maximum number of half-open connections from one source (`ipPrefixOf`). A source evicts its own oldest connection.
   */
  maxHalfOpenPerSource: 32,
  /** Connections in any phase. */
  maxConnections: 512,
  /** Initial packets answered by Retry, and connections accepted: per second, for each source and in total. */
  retriesPerSource: 100,
  /** High, since senders with spoofed addresses share it with honest clients. A Retry keeps no state and takes about 20 µs. */
  retries: 5_000,
  acceptsPerSource: 50,
  accepts: 200,
  /** Sources whose rate is tracked. */
  maxSources: 4_096,
  /** Lifetime of a Retry token. */
  tokenMs: 10_000,
  /** Minima of RFC 9000 for what a client sends. */
  minInitialBytes: 1_200,
  minDestinationIdBytes: 8,
  /**
   * Every packet carries this id, and most packets of an idle node carry little else. Each end chooses the length of its own
   * ids. The id of a Retry must have at least `minDestinationIdBytes`.
   */
  connectionIdBytes: 8,
  /** Flow control windows. */
  connectionWindowBytes: 262_144,
  streamWindowBytes: 131_072,
  /** Streams open at a time, in each direction; each carries one message. */
  maxStreams: 128,
  /**
   * Flow control credit that a sender holds back, in streams and bytes. The library does not repeat a lost MAX_DATA or
   * MAX_STREAMS frame until it receives more, so a sender without credit may wait forever. When a message still waits
   * `useReserveAfterMs` after a packet from the peer, the sender spends one stream or byte of the reserve, and the peer's library
   * repeats the frame. The bytes are fewer than the headers of a packet, or else the library sees an idle sender and does not
   * let the congestion window grow.
   */
  reserveStreams: 8,
  reserveBytes: 32,
  useReserveAfterMs: 200,
  /** Datagrams queued in the library, in each direction. */
  datagramQueue: 512,
  /** Messages queued here for one connection. Beyond it a datagram is dropped, and one more stream message closes the connection. */
  maxQueued: 2_048,
  /** Work for one connection in one turn of the event loop. */
  datagramsPerTurn: 128,
  packetsPerTurn: 32,
  /**
   * An acknowledgement waits for data that it can travel with: until 8 packets arrived, or 100 ms passed. Once a full packet's
   * worth of bytes arrived, it waits only 10 ms, since the peer may send no more than two full packets until it arrives.
   */
  acknowledgeAfterPackets: 8,
  acknowledgeAfterMs: 10,
  acknowledgeSmallAfterMs: 100,
  /** What peers are told to expect (RFC 9000, 18.2): longer, so that they do not repeat packets while this process is busy. */
  maxAcknowledgeDelayMs: 150,
  /** TCP: connections of `maxConnections` that are left for dials. */
  tcpReservedDials: 16,
  /** TCP: fewer than with QUIC, since OpenSSL verifies whole chains of strangers. */
  tcpAcceptsPerSource: 10,
  /** TCP: how often deadlines are checked. */
  tcpCheckMs: 250,
  /** A dial also tries TCP when QUIC has not opened after this time; sooner where UDP got no answer before. */
  tcpFallbackMs: 2_000,
  tcpKnownFallbackMs: 250,
  /** When a connection over TCP tries to return to QUIC: the first wait, which doubles up to the longest. */
  minQuicRetryMs: 15_000,
  maxQuicRetryMs: 300_000,
  /** TCP: written to the socket in one turn of the event loop, bytes. */
  tcpTurnBytes: 131_072,
  /** The longest time of a probe. TCP repeats a lost SYN twice in it, and the other node waits longer for a `hello`. */
  probeMs: 3_600,
  /** More than a jumbo frame. */
  probeFrameBytes: 10_000,
} as const;
