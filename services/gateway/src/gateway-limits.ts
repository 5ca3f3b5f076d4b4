import { schemas } from '@starling/contract';

/** Pages that can watch at once. Beyond this number, `selectVictim` chooses one to close. */
const maxStreams = 128;

export const gatewayLimits = {
  maxStreams,
  /** Connections without a stream. Beyond this number, `selectVictim` chooses one to close. */
  maxPendingConnections: 256,
  /** Includes pages that were closed and have not answered yet. */
  maxAdmittedConnections: 2 * maxStreams,
  maxHeaderBytes: 16_384,
  maxBodyBytes: 8_192,
  requestTimeoutMs: 10_000,
  keepAliveTimeoutMs: 60_000,
  idleTimeoutMs: 120_000,

  /** Targets of the settings and of the targets file together. */
  maxTargets: schemas.gatewayStatus.properties.targets.maxItems,
  maxTargetsFileBytes: 65_536,
  /** Requests to one target that are under way at once; streams have their own connections. See `ReaderPool`. */
  maxTargetRequests: 64,
  slowReaderGraceMs: 500,
  /** Connections to one target that are kept open for later requests. */
  maxIdleTargetSockets: 16,
  /**
   * Maximum number of streams to one target: one for all pages, one for pages that join, and as many that are closing.
   * Pages that selected the target and pages that show it by default have separate streams.
   */
  maxTargetStreams: 8,
  /**
   * Deadline for the headers of a response from a node, and for its health check, so that a node that counts as reachable
   * can answer. A busy node needs more than the 4.6 s for which it waits for silent machines. The web UI waits 8 s.
   */
  answerTimeoutMs: 7_000,
  /** Timeout of a POST request. A node waits up to 8 s for its disk. The `maxWaitMs` of the route is added. */
  actionTimeoutMs: 12_000,
  /** Deadline for the complete response, which may wait for a slow browser. */
  maxAnswerMs: 60_000,
  streamOpenTimeoutMs: 5_000,
  /** Enough for a snapshot of the largest network. */
  maxUpstreamMessageBytes: 134_217_728,
  /** A stream from a node without any message or ping for this time is dead. */
  upstreamSilenceMs: 25_000,
  /** Back-off before the stream of a node is opened again: first and longest delay. */
  retryMs: 500,
  maxRetryMs: 10_000,

  /** Data buffered for a page at which the gateway stops reading from the node, and at which it continues. */
  maxBufferedBytes: 1_048_576,
  resumeBufferedBytes: 262_144,
  /** See `WebSocketLiveness`. */
  pingIntervalMs: 20_000,
  maxSilenceMs: 40_000,
  minBytesPerSecond: 32_768,
  /** Pages have no messages to send; a page that sends a message is disconnected. */
  maxClientMessageBytes: 1_024,

  certificateIntervalMs: 10_000,
  /** Short, because a person who adds a node to the file expects to see it at once. */
  targetsFileIntervalMs: 1_000,
  /** How often the host name of a target `*` is resolved. */
  discoveryIntervalMs: 10_000,
  /** How often the node that is shown by default is contacted, and how long it may take to answer: another one is shown within 3 s. */
  checkIntervalMs: 1_000,
  checkTimeoutMs: 1_250,
  /** How often that node is contacted while no page is open, and the last request is at least this old. */
  idleCheckIntervalMs: 20_000,
  /** If an answer is this late, the gateway tests whether the machine accepts connections. If so, the node gets `answerTimeoutMs`. */
  lateAnswerMs: 500,
  /** How much later than another node the shown one may answer when it is asked again, before that one takes its place. */
  secondAnswerMs: 250,
  /** How many others are asked at once in its place. */
  maxAskedTargets: 8,
  /** How often the views of targets are compared: by digest, and at least this long apart by node if the digests differ (for up to 1,000 nodes; longer for more). */
  compareIntervalMs: 5_000,
  compareNodesIntervalMs: 15_000,
  /** How many targets are asked for their connections, and how often at most. */
  maxConnectionTargets: 32,
  connectionsIntervalMs: 2_000,
  /** Nodes detect a failure at different moments. */
  minDisagreementMs: 10_000,
  /** How long the designated node must have answered again before it is shown: a node that keeps restarting is not. */
  returnAfterMs: 30_000,
  /** The status of a target is unknown if it was not contacted for this time, which covers several probes. */
  targetStatusMaxAgeMs: 30_000,
  /** How often the sign-outs are read while a session has an open stream, and how old they may be for a request. */
  signOutsIntervalMs: 2_000,
  signOutsMaxAgeMs: 3_000,
  /** Ended sessions in memory. The nodes store about 100. */
  maxSignOuts: 10_000,
  /** Time for pages to answer the close of their stream. */
  closeDeadlineMs: 500,
} as const;
