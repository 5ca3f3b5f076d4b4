/** What a transport measures on its connections, and the probes that it offers for the path to a peer. */

/** The numbers of packets and of lost packets in one direction of a link. */
export interface PacketCount {
  readonly packets: number;
  readonly lost: number;
}

/**
 * The packet loss on one connection. `sent` and `received` count only pings, for which every loss is detected.
 * `traffic` counts all outgoing packets, for which some losses go undetected.
 */
export type LossReading = Readonly<Record<'traffic' | 'sent' | 'received', PacketCount>>;

/** What was measured on a connection since the previous reading. */
export interface LinkReading {
  /** The shortest round trip; null if none was measured. */
  readonly roundTripMs: number | null;
  /** The packet loss on the connection. Null for TCP, where loss is not measured. */
  readonly loss: LossReading | null;
}

/**
 * The types of network path probes: a TCP connect, a small or a large UDP packet, and a large TCP frame (PROTOCOL 2.8).
 */
export type ProbeType = 'connect' | 'packet' | 'large-packet' | 'large-frame';
/**
 * The result of a path probe. `stalled` means that TCP connected but no data followed, and `unknown` that the probe was
 * inconclusive.
 */
export type ProbeResult = 'passed' | 'lost' | 'stalled' | 'unknown';
