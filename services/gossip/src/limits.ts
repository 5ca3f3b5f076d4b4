/** Limits and durations of the protocol, with the unit in the name; otherwise they are counts (PROTOCOL 11). */
export const limits = {
  /** Further origins are ignored until others are forgotten. */
  maxOrigins: 20_000,
  /**
   * Maximum sample rate of the whole network. The sample interval grows with the number of members to stay within this
   * rate.
   */
  maxSamplesPerSecond: 100,
  maxBundleBytes: 16_384,
  maxRecordsPerBundle: 64,
  maxKindsPerOrigin: 72,
  /** Current bundles of one origin; must fit in `maxDigestReplyBytes`. */
  maxOriginBytes: 131_072,
  maxMessageBytes: 65_536,
  maxMetrics: 128,
  maxLabels: 32,
  /** A descriptor fits in one bundle with a credential and a sample. */
  maxDescriptorBytes: 8_192,
  /** Names and attributes of all metrics of a descriptor, which may refer to one text many times. */
  maxMetricIdBytes: 32_768,
  /** With the certificate chain. */
  maxCredentialBytes: 6_144,
  maxCertificates: 4,
  /** How far in the future the validity of a certificate or credential may begin. */
  certificateToleranceMs: 120_000,
  /** In a trust record. */
  maxRoots: 16,
  /** Kinds, and names, in a capability record. */
  maxCapabilities: 256,
  /** In a dismissal record. */
  maxDismissals: 128,
  /** In a recap record. */
  maxRecapSeries: 16,

  /** Including handshakes. */
  maxConnections: 256,
  /** Maximum target degree. The remaining connections are reserved for nodes that dial this node. */
  maxTargetConnections: 224,
  /** How many of the sought connections lead to other zones. */
  farConnections: 2,
  /** Connections above the target before some are closed. */
  surplusConnections: 3,
  /** Handshakes at a time with one certificate. */
  maxHandshakesPerLeaf: 4,
  /** How long a node that broke the protocol is refused. */
  banMs: 60_000,
  /** Disconnected nodes whose quota is remembered. */
  maxDisconnectedNodes: 1_024,
  handshakeDeadlineMs: 5_000,
  /** Messages that one connection may deliver before the end of the handshake. */
  maxEarlyMessages: 64,
  maxEarlyBytes: 262_144,

  maxAddressBytes: 64,
  maxDiscoveredAddresses: 32,
  /** Maximum number of remembered addresses of former peers. */
  maxLearnedAddresses: 8,
  /** How long the address of a former peer is kept if the node does not return. */
  learnedAddressMs: 3_600_000,
  /** Maximum number of recent peers whose addresses a node keeps across a restart. */
  maxRememberedPeers: 16,
  /** How long after its start a node dials only its seeds, and not yet its remembered peers. */
  seedHeadStartMs: 2_000,
  /** How long an address is not dialled after the node there claimed our id. */
  ownAddressMs: 600_000,
  /** At a time. */
  maxDials: 3,
  /** Dials at a time above which joins are ignored, so that one dial is left for known addresses. */
  maxJoinDials: 2,
  /** How long a former peer is not dialled again while there are other connections. */
  redialAfterMs: 60_000,
  /** Minimum age of a surplus connection before it is closed. */
  surplusMinAgeMs: 10_000,
  /** Minimum age of a surplus connection when there are more than twice as many connections as sought. */
  crowdedMinAgeMs: 2_000,
  /** Back-off after the first failed dial; doubles up to the maximum. */
  dialBackoffMs: 1_000,
  maxDialBackoffMs: 60_000,
  overlayIntervalMs: 1_000,
  /** Interval of extra dials to known addresses while a partition is suspected. */
  partitionDialIntervalMs: 5_000,
  /** Interval of extra dials to known addresses in a healthy network. */
  extraDialIntervalMs: 60_000,
  /** First interval of discovery queries while peers are missing; doubles up to the maximum. */
  discoverBackoffMs: 1_000,
  maxDiscoverBackoffMs: 60_000,
  /** The interval when there are enough peers. */
  discoverIntervalMs: 300_000,
  /** Maximum back-off between random walks. The wait is 1 to 3 times the back-off. */
  maxJoinWaitMs: 32_000,
  /** Length of a random walk. */
  joinSteps: 3,
  /** Hops of a join that names the member that should dial. */
  maxJoinHops: 12,
  /** The members that may dial one address: at least so many, and so many for each connection that a node seeks. */
  minDiallers: 16,
  diallersPerConnection: 2,
  /** From one peer. */
  maxJoinsPerMinute: 30,

  /** Connections to reachable nodes that a node behind a router seeks. */
  waysOut: 2,
  /** A node needs no way out of its own if this many neighbours with smaller ids are served by a way out. */
  hostsWithWaysOut: 2,
  /** A dependent node with neighbours repeats its role at doubling intervals, up to this interval. */
  maxRoleRepeatMs: 60_000,
  /** A node with a public address counts as behind a router if it lacks connections for this time, and nobody dials it. */
  unansweredJoinsMs: 30_000,
  /** A node with a public address that counts as behind a router asks to be dialled at once, and again after this time. */
  reachabilityTestIntervalMs: 240_000,
  /** Each further test of reachability waits four times as long, up to this interval. */
  maxReachabilityTestIntervalMs: 3_600_000,
  /** After a dial, a router is assumed to admit packets from the dialled address for this time. */
  routerMappingMs: 180_000,
  /** Maximum number of peers behind routers that a node keeps beyond its target. */
  maxDependentPeers: 224,
  /** Connections that dependent peers must leave free, so that a new node can still join. */
  freeConnections: 8,
  /** The number of neighbours to which a node passes the address of one peer behind a router. */
  introducedNeighbours: 3,
  maxLanIdBytes: 8,

  /** Messages for one peer that the transport has not sent yet, and the messages that wait behind them. */
  maxOutstandingMessages: 32,
  maxWaitingMessages: 256,
  /** How long bundles wait to share a message under load. */
  batchMs: 10,
  /** How long a sample waits for others to the same peer, in a network whose size lengthens the sample interval. */
  sampleBatchMs: 50,
  /** Above `datagramBacklogBytes` for one peer, bundles are sent on streams of this size. */
  streamBatchBytes: 32_768,
  datagramBacklogBytes: 12_000,
  /** A push may be compressed if it has a bundle of at least this size, which fills a packet. */
  minCompressedBundleBytes: 1_200,
  /** A compressed message may expand to this many times its size, so that few bytes cannot cause much work. */
  maxCompressionRatio: 32,
  /** Hop counts are capped at this value. */
  maxHops: 64,
  /** Ages are capped at this value. */
  maxAgeMs: 691_200_000,
  /** How much older than its accepted age an urgent bundle may be called when it is relayed. */
  maxCutAgeMs: 2_500,

  /** How often, and to how many peers at a time, IHAVEs are sent. */
  announceIntervalMs: 300,
  announcePeers: 2,
  /** Minimum time from the last IHAVEs until events or changed values cause the next ones, which may go to all peers. */
  dataAnnounceIntervalMs: 1_000,
  /** IHAVEs in one message. */
  maxIHaves: 2_048,
  /** A route must be shorter by this many hops to replace the parent. */
  treeOptimizationHops: 2,
  /** Peers that are asked for the bundles that a lost peer delivered. */
  replacementParents: 2,
  /** How long an announced bundle may take to arrive before it is fetched by a graft. */
  graftDelayMs: 250,
  /** At most one request for a credential to a peer in this time. */
  credentialRequestIntervalMs: 100,
  /** Origins with announced bundles that have not arrived, in all and for one peer. */
  maxMissing: 8_192,
  maxPeerMissing: 2_048,
  /** Peers that get a graft for one missing bundle, one after the other. */
  maxAnnouncers: 4,
  /** How long prunes are collected for one message. */
  pruneDelayMs: 20,

  /** Own bundles that await their signature. */
  maxUnsigned: 16,

  antiEntropyIntervalMs: 1_000,
  /** After this time, a peer that has not answered a digest gets another one. */
  digestReplyDeadlineMs: 5_000,
  maxDigestEntries: 256,
  /** Bundles sent for anti-entropy and grafts: to all peers, to one peer, and in one reply. */
  antiEntropyBytesPerSecond: 4_194_304,
  antiEntropyPeerBytesPerSecond: 1_048_576,
  maxDigestReplyBytes: 262_144,
  /** How often in one round the comparison of a whole store resumes where the peer stopped. */
  maxContinuations: 8,
  /** How long after its first peer a node may begin to catch up with a large network. */
  catchUpStartMs: 60_000,
  /** If that phase lasts longer, the node leaves the broadcast trees until the phase ends. */
  catchUpRelayMs: 5_000,
  /** A node that has left the broadcast trees ends that phase after it has downloaded from this many peers. */
  catchUpPasses: 2,
  /** That phase ends if no origin was admitted for this time. */
  catchUpStallMs: 15_000,
  /** Timeout of the catch-up phase, counted from the first peer connection. */
  maxCatchUpMs: 600_000,
  /** In that phase, the next digest waits while more verifications are pending. */
  catchUpPendingVerifications: 32,
  /** Maximum total size of bundles waiting for their origin's credential. */
  maxHeldBytes: 2_097_152,
  /** A sample younger than this many protocol periods is left to the broadcast tree. */
  inFlightPeriods: 2,
  /** In one graft, prune or digest reply. */
  maxRequestedOrigins: 1_024,

  maxPendingVerifications: 4_096,
  maxPeerPendingVerifications: 1_024,
  /** Rate limit of verified bundles of one origin: in the long run, and at once. */
  maxBundlesPerSecond: 64,
  maxBundleBurst: 128,
  /** Rate limit of rejected credentials from one peer. The burst allows for a peer that trusts other roots during a rotation. */
  maxRejectedCredentialsPerSecond: 16,
  maxRejectedCredentialBurst: 256,
  /** How long a rejected credential is rejected again without verification, and for how many origins. */
  rejectedCredentialMs: 60_000,
  maxRejectedCredentials: 1_024,
  /** How long bundles are admitted after the credential of their origin expired. */
  expiredCredentialGraceMs: 60_000,
  /** An unknown origin is admitted as failed if the measured age of its sample is greater. */
  maxSampleAgeMs: 900_000,
  /** How often a node publishes all its records again. */
  republishIntervalMs: 600_000,
  /** In a large network, that interval is this long for each member. */
  republishPerMemberMs: 3_000,

  /** The protocol period is the configured sample interval, but at most this. The next limits are numbers of periods. */
  maxProtocolPeriodMs: 1_000,
  /** From when the next bundle of an origin was due until the origin is suspect. */
  suspicionPeriods: 3,
  /** From suspect to failed. */
  failurePeriods: 7,
  /** From suspect to failed, if peers reported the loss. Not in periods, since the origin may have a longer interval. */
  refutationTimeoutMs: 4_000,
  /** From suspect to failed at a program, if two peers reported a closed port. With `lossReportGraceMs`, above `refutationPauseMs`. */
  refusalTimeoutMs: 2_000,
  /** Minimum from the first report of a closed port until a node considers the member failed: as long as silence would take. */
  restartGraceMs: 8_000,
  /** From suspect to failed, if an idle origin has not answered a roll call. */
  rollCallTimeoutMs: 3_000,
  /** From when peers have reported an origin lost until it is suspect. */
  lossReportGraceMs: 1_000,
  /** From when this node was reported lost until it refutes that. */
  refutationDelayMs: 500,
  /** Minimum from its last bundle until this refutation. */
  refutationPauseMs: 2_000,
  /** Reporters of one origin that are remembered. */
  maxLossReporters: 8,
  /** Minimum from suspect to failed, if an origin became suspect late, or if this node had no peer. */
  minSuspectPeriods: 3,
  /** How long a replica is kept after its farewell, so that the farewell can spread. */
  leftReplicaMs: 1_000,
  /** How long a program that is a replica is kept after it has failed. */
  failedReplicaMs: 15_000,
  /** Protocol periods before a member counts in the view digest. */
  settledPeriods: 5,
  /** How far a node that is catching up keeps the deadlines of all members ahead. */
  catchUpGracePeriods: 3,
  /** Stalls of this process postpone the deadline of a silent member until they add up to this time. */
  stallBudgetMs: 30_000,
  /** A deadline that a stall has postponed leaves at least this time to read what has arrived meanwhile. */
  readAfterStallMs: 250,
  /** A node lags if its timer fires more than this late. */
  lagMs: 150,
  /** A second lag within this time halves the speed of a node. */
  repeatedLagMs: 5_000,
  /** The largest factor by which a node slows down. */
  maxSlowdown: 8,
  /** A slowed node doubles its speed after this time without a repeated lag. */
  slowdownRecoveryMs: 30_000,
  /** A node slows down only among at least this many members, because a smaller network causes little work. */
  minSlowdownMembers: 13,
  /** A slowed node pushes the first bundle of a new or returning member to this many peers. */
  slowedFloodPeers: 4,
  /** A slowed node answers roll calls at this interval. The resulting lifetime must be below `idleIntervalMs`. */
  slowedAnswerIntervalMs: 12_000,
  /** Nodes that must report the loss of a peer before it is suspect. */
  minLossReports: 2,
  /** Maximum sample rate of all watched nodes together, beside `maxSamplesPerSecond`. */
  maxWatchedSamplesPerSecond: 20,
  /** How long a node is watched after somebody looked at it. */
  watchMs: 60_000,
  /** How long a node stays awake after its rest was ended. */
  awakeMs: 60_000,
  /** How long a node stays awake after its start, its first peer, or the loss of its last peer. */
  joiningMs: 10_000,
  /** How long an idle node reviews its view more often after an event. */
  vigilanceMs: 30_000,
  /** From an event until an idle node reviews its view. Events within this time share one review. */
  reviewDelayMs: 250,
  /** Between two live samples of a node, unless the size of the network lengthens the interval. */
  liveIntervalMs: 1_500,
  /** The shortest and the longest time for which a reader asks for live samples. */
  minLeaseMs: 4_000,
  maxLeaseMs: 30_000,
  /** Reads of the API with at most this gap count as continuous, and lengthen the lease. */
  maxReadGapMs: 12_000,
  /** With more readers, all nodes are awake instead of sending live samples. */
  maxReaders: 4,
  /** Maximum size of the bundle of a live sample. */
  maxLiveSampleBytes: 2_048,
  /** A live sample is dropped after this many connections, since it must be in a loop. */
  maxLiveHops: 16,
  /** Rate limit of live samples from one peer. */
  maxLiveSamplesPerSecond: 500,
  /** Between two records of watched nodes, when a node was added. */
  watchDelayMs: 1_000,
  /** Nodes whose lists of watched nodes are tracked. */
  maxWatchers: 64,
  /** A node that is awake measures itself at least this often, even if it publishes less. */
  maxMeasurementIntervalMs: 10_000,
  /** Interval of samples, measurements and digests while a node is idle. */
  idleIntervalMs: 15_000,
  /** Interval of digests while a node is calm, and of its samples while no value moves notably. */
  calmIntervalMs: 60_000,
  /** How long a node asks for more samples after Prometheus has scraped the other nodes' values from it. */
  scrapeMemoryMs: 600_000,
  /**
   * Keep-alives are sent on the wall clock's multiples of this interval (PROTOCOL 2.5). The interval of all periodic work of
   * an idle node is a multiple of it, so that the work needs no wake-up of its own.
   */
  tickMs: 2_500,
  /** Interval at which an idle node checks its deadlines and connections, unless it is calm. */
  idleCheckMs: 5_000,
  /** No node of a larger network is idle. */
  maxIdleMembers: 500,
  /** No node of a larger network rests, because a node has fewer than two turns a minute there. */
  maxRestingMembers: 3_000,
  /** A resting node lets samples, announcements and grafts wait this many times as long, so that they share packets. */
  restingDelayFactor: 4,
  /** In a record of lost peers. */
  maxLostPeers: 16,
  /** In a record that only names nodes. */
  maxNodeIds: 16,
  /** Between two records of lost peers; and how long losses are collected before the first. */
  lostPeersIntervalMs: 5_000,
  lostPeersDelayMs: 200,
  /** How long retired members are remembered after their farewell, and how long an absence affects the protocol. */
  retentionMs: 600_000,
  /** After the start, how long members that were present in the last life of this node have to appear, in protocol periods. */
  restoreGracePeriods: 60,
  /** Minimum from failed to archived, in protocol periods. */
  minFailedPeriods: 3,
  /** A node that was off for longer restores only the members whose newest bundle is younger than this. */
  failedRetentionMs: 604_800_000,
  /** Members that failed longer than `retentionMs` ago. */
  maxFailedOrigins: 1_024,
  maxTombstones: 4_096,
  /** Leaf certificates that stay bound to their node id for `retentionMs` after it disconnects. */
  maxRecentLeaves: 4_096,
  /** How long a leaving node waits for its farewell to be sent. */
  farewellDeadlineMs: 800,
  /** Minimum time between two reactions to an identity conflict. */
  conflictIntervalMs: 10_000,

  /** Maximum number of members that one question names. */
  maxAskedNodes: 256,
  /** Maximum size of the payload of a question, and of an answer. */
  maxQuestionBytes: 2_048,
  maxAnswerBytes: 32_768,
  /** How long a node remembers the way back of a question. */
  questionLifetimeMs: 5_000,
  /** The asker repeats a question for the silent members if no answer has arrived for this time. */
  questionRepeatMs: 800,
  /** Rate limit of the questions of one asker: in the long run, and at once. */
  maxQuestionsPerSecond: 5,
  maxQuestionBurst: 40,
  /** Questions of this node that wait for its rate limit. The last of them waits 1.5 s. */
  maxWaitingQuestions: 6,
  /** Rate limit of the questions of all askers together: in the long run, and at once. */
  maxRelayedQuestionsPerSecond: 20,
  maxRelayedQuestionBurst: 160,
  /** Rate limit of the answers that a node sends towards one asker: in the long run, and at once. */
  maxAnswerBytesPerSecond: 131_072,
  maxAnswerBurstBytes: 2_097_152,
  /** Maximum number of questions and answers from one peer whose verification is pending. */
  maxPeerPendingExchanges: 512,
  /** Rate limit of the questions and answers to all peers: in the long run, and at once. */
  backgroundBytesPerSecond: 524_288,
  backgroundBurstBytes: 16_384,
  /** Questions and answers wait while the transport has this many unsent messages for their peer. */
  maxBackgroundOutstanding: 4,
  /** Maximum total size of the waiting questions and answers. */
  maxBackgroundBytes: 4_194_304,

  /** The budget for the events and changed values of all programs together. */
  programBundlesPerSecond: 200,
  programBytesPerSecond: 524_288,
  /** The budget is divided into at least this many shares, and a program gets one share. */
  minProgramShares: 2,
  /** A relay accepts this much of the budget in advance, so that it refuses nothing after a short stall. */
  programBufferMs: 4_000,
  /** Rate limit of the other bundles of one program: in the long run, and how much of it is accepted in advance. */
  allowanceBundlesPerSecond: 32,
  allowanceBytesPerSecond: 32_768,
  allowanceBurstMs: 8_000,
  /** A program is reported once it has pushed against its limit for this time. */
  overBudgetMs: 10_000,
  /** Minimum time between two bundles with events or changed values. A relay may keep only the newest of 10 ms. */
  minTurnIntervalMs: 20,
  /** Maximum total size of the events and changed values that wait for one peer. */
  maxProgramQueueBytes: 1_048_576,
  /** How long a member keeps batches of events for its peers, and their maximum total size. */
  eventLogMs: 30_000,
  maxEventLogBytes: 8_388_608,
  /** How long a batch of events may be missing before it is requested. */
  eventReorderMs: 100,
  /** A missing batch counts as a gap after this many requests without progress. */
  maxEventRequests: 12,
  /** Maximum size of the logged batches of one origin in the answer to one graft. */
  maxEventRepairBytes: 65_536,
  /** Maximum requests for the missing farewell of a restarted program. Its new events wait meanwhile, so the limit is lower. */
  maxFarewellRequests: 3,
  /** Maximum number of incarnations of one program whose events a member keeps. */
  maxEventRuns: 64,
  /** Maximum number of wholly missed incarnations that a member fetches when a program returns. */
  maxMissedRuns: 8,
  /** Maximum number of forgotten programs whose last records a member keeps for the sake of their events. */
  maxForgottenSenders: 1_024,
  /** A member announces a run to its peers when the run has had no new batch for this time. */
  runPauseMs: 2_000,
  /** How often a running program asks a peer for a receipt while a bundle is unconfirmed. */
  receiptIntervalMs: 1_000,
  /** For this time after a batch has arrived, a relay confirms the batch only if another of its peers has the batch too. */
  freshBatchMs: 2_000,
  /** Maximum number of bundles in one receipt. */
  maxReceiptSequences: 256,
} as const;

/** How long after its creation a bundle shows that its origin has not failed, milliseconds, if nobody reports a loss (PROTOCOL 8.3). */
export function aliveForMs({ lifetimeMs }: { readonly lifetimeMs: number }, protocolPeriodMs: number): number {
  return lifetimeMs + (limits.suspicionPeriods + limits.failurePeriods) * protocolPeriodMs;
}

/** The longest time until a node publishes all its records again (PROTOCOL 8.8). */
export function republishIntervalMs(members: number): number {
  return Math.max(limits.republishIntervalMs, limits.republishPerMemberMs * members);
}

/** The time until the next multiple of the interval on the wall clock, at least a tenth of it. Work at these moments shares one wake-up. */
export function untilTickMs(wallMs: number, intervalMs: number): number {
  const leastMs = intervalMs / 10;
  return leastMs + intervalMs - ((wallMs + leastMs) % intervalMs);
}

/** Limits that drop data or connections when exceeded; reported as `limit-reached` (PROTOCOL 11.2). */
export const reportedLimits = [
  'maxOrigins',
  'maxFailedOrigins',
  'maxBundleBytes',
  'maxKindsPerOrigin',
  'maxOriginBytes',
  'maxConnections',
  'maxHandshakesPerLeaf',
  'maxEarlyMessages',
  'maxEarlyBytes',
  'maxJoinsPerMinute',
  'maxDependentPeers',
  'maxWaitingMessages',
  'maxMissing',
  'maxPeerMissing',
  'maxUnsigned',
  'antiEntropyBytesPerSecond',
  'antiEntropyPeerBytesPerSecond',
  'maxDigestReplyBytes',
  'maxPendingVerifications',
  'maxPeerPendingVerifications',
  'maxBundlesPerSecond',
  'maxRejectedCredentialsPerSecond',
  'maxRecentLeaves',
  'maxLiveSamplesPerSecond',
  'maxAnswerBytes',
  'maxQuestionsPerSecond',
  'maxRelayedQuestionsPerSecond',
  'maxAnswerBytesPerSecond',
  'maxPeerPendingExchanges',
  'maxBackgroundBytes',
  'maxProgramQueueBytes',
] as const satisfies readonly (keyof typeof limits)[];

export type ReportedLimit = (typeof reportedLimits)[number];
