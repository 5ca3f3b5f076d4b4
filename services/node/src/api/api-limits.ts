/** Limits of the API. `ConnectionLimiter` enforces the limits on connections. */
export const apiLimits = {
  /** A body can hold as much as a query. A request that announces a larger body is refused before its body is read. */
  maxBodyBytes: 8_192,
  maxHeaderBytes: 8_192,
  /** Connections whose client certificate is verified; with plain HTTP, connections with a stream. */
  maxAdmittedConnections: 256,
  /** All others, such as connections during the TLS handshake. */
  maxPendingConnections: 256,
  requestTimeoutMs: 10_000,
  tlsHandshakeTimeoutMs: 5_000,
  keepAliveTimeoutMs: 60_000,
  idleTimeoutMs: 120_000,

  maxStreams: 32,
  /** A client that lags by this many frames may lose its stream to a new client. */
  slowClientFrames: 4,
  /** Minimum time between two messages of a stream. */
  frameIntervalMs: 250,
  /** Without clients, changes are only recorded for clients that come back. */
  idleFrameIntervalMs: 10_000,
  /** Statistics of peers change constantly, so they are sent at this interval. */
  peerStatisticsIntervalMs: 2_000,
  /** A client with more unsent data than this gets no further messages until it has caught up. */
  maxBufferedBytes: 262_144,
  /** A message about more nodes is written in fragments, between which the node does other work. */
  maxNodesInOnePiece: 500,
  /** See `WebSocketLiveness`. */
  pingIntervalMs: 10_000,
  maxSilenceMs: 30_000,
  minBytesPerSecond: 32_768,
  /** Time for clients to answer the close of their stream. */
  closeDeadlineMs: 300,
  /** Clients have no messages to send; a client that sends a message is disconnected. */
  maxClientMessageBytes: 1_024,

  /** Frames kept for clients that lag behind: half a minute at four frames per second. */
  maxFrames: 128,
  /** Events and forgotten nodes in all frames together. */
  maxFrameEntries: 40_000,
  /** Timeline events per frame; the newest are kept. */
  maxFrameEvents: 500,
} as const;
