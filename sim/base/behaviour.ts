/** A run can behave as an earlier release did, so that the repros of that release keep their verdicts. */

/** The releases after which a behaviour has changed, in order. */
export const Behaviour = { v0_2: 2, v0_3: 3, v0_4: 4, v0_5: 5, v0_6: 6, v0_7: 7, v0_8: 8, current: 9 } as const;
export type Behaviour = (typeof Behaviour)[keyof typeof Behaviour];

/** Each change of behaviour, with the last release that lacks it. The comments describe the behaviour with the change. */
const LAST_WITHOUT = {
  /** A program exits when its event loop is empty. */
  processEndsWhenIdle: Behaviour.v0_2,
  /** An exit that a gap of the simulation explains is not the program's fault. */
  exitGaps: Behaviour.v0_2,
  /** `connection-reset` affects the sockets of programs. */
  programConnectionResets: Behaviour.v0_2,
  /** The kernel writes old pages back, so a crash loses only recent data. */
  pageWriteBack: Behaviour.v0_2,
  /** Stack traces have the lines of the source, not those of the compiled file. */
  sourceMappedStacks: Behaviour.v0_2,

  /** The default checks of programs can fail a run. */
  defaultChecksFail: Behaviour.v0_3,
  /** A full or failing disk gives the errors that Linux gives. */
  fileErrors: Behaviour.v0_3,
  /** No two machines share a process id. */
  uniqueProcessIds: Behaviour.v0_3,
  /** Packages with native code are replaced by substitutes. */
  packageSubstitutes: Behaviour.v0_3,
  /** TCP recovers from a loss before its timer expires. */
  tcpFastRetransmit: Behaviour.v0_3,
  /** TCP holds small segments back while data is unacknowledged. */
  tcpNagle: Behaviour.v0_3,
  /** A connection that a late duplicate has opened ignores the peer's old acknowledgement. */
  tcpIgnoresStaleAck: Behaviour.v0_3,
  /** A connection whose keep-alive probes fail sends a reset. */
  tcpKeepAliveReset: Behaviour.v0_3,
  /** A full backlog drops handshakes. */
  tcpBacklog: Behaviour.v0_3,
  /** A WebAssembly program that transfers data or spins is paced by its calls. */
  wasmPacing: Behaviour.v0_3,
  /** A WebAssembly program has its own process id, can be preempted and reports its transfers. */
  wasmHostCalls: Behaviour.v0_3,
  /** The host computes bcrypt and Argon2 for a WebAssembly program. */
  wasmPasswordHashes: Behaviour.v0_3,
  /** Services sometimes give the rare responses that their protocols allow. */
  rareResponses: Behaviour.v0_3,
  /** AWS services verify signatures. */
  awsSignatures: Behaviour.v0_3,
  /** S3 computes a checksum for an object that has none. */
  s3DefaultChecksum: Behaviour.v0_3,
  /** S3 verifies the size of a multipart upload, and drops the upload after a conflict. */
  s3MultipartChecks: Behaviour.v0_3,
  /** The size of an SQS batch includes the attributes of its messages. */
  sqsBatchSize: Behaviour.v0_3,
  /** A Kafka broker closes idle connections. */
  kafkaIdleConnections: Behaviour.v0_3,
  /** The first request for a coordinator does not wait for its topic. */
  kafkaLateCoordinator: Behaviour.v0_3,
  /** A broker gets its producer ids from the controller. */
  kafkaProducerIdBlocks: Behaviour.v0_3,
  /** A restarted broker registers only after its old session has ended. */
  kafkaBrokerSessions: Behaviour.v0_3,
  /** Eligible leader replicas are an option, instead of always on. */
  kafkaOptionalEligibleLeaders: Behaviour.v0_3,
  /** A restarted PostgreSQL server takes time to recover. */
  postgresStartUpTime: Behaviour.v0_3,
  /** A full disk fails the tables of PostgreSQL, instead of its WAL. */
  postgresFullDisk: Behaviour.v0_3,
  /** Redis applies `aof-load-truncated no`. */
  redisTruncatedAof: Behaviour.v0_3,

  /** A retry keeps the cache hits and shares that its first attempt has sampled. */
  stableRetrySamples: Behaviour.v0_4,
  /** With `retryOn: 'read errors'`, a load balancer does not retry the error of a write. */
  balancerSparesWrites: Behaviour.v0_4,
  /** Searches vary the timing of programs. */
  variedTiming: Behaviour.v0_4,
  /** The jobs of a program's thread pool take varying times. */
  threadPoolTiming: Behaviour.v0_4,
  /** The machines of a Compose project have the behaviour of containers. */
  containers: Behaviour.v0_4,
  /** WebSocket messages are steps at which a fault can start. */
  webSocketSteps: Behaviour.v0_4,
  /** The clients of a workload send bursts of concurrent operations. */
  workloadBursts: Behaviour.v0_4,
  /** A load explores a service with sequences of requests. */
  exploration: Behaviour.v0_4,
  /** Experiments find partial writes, instead of a check of each run. */
  partialWriteExperiments: Behaviour.v0_4,
  /** A load looks for an OpenAPI document at the given paths and at rare ones. */
  moreDocumentPaths: Behaviour.v0_4,
  /** Requests follow the `style` and `explode` of their parameters. */
  parameterStyles: Behaviour.v0_4,
  /** Sessions send API keys in cookies, and merge them with their other cookies. */
  cookieKeys: Behaviour.v0_4,
  /** A step with a GraphQL operation is treated as that operation. */
  graphqlSteps: Behaviour.v0_4,
  /** A load that reaches no operation of any service is undecided. */
  unreachedServices: Behaviour.v0_4,
  /** A load in which no write succeeds is undecided. */
  unreachedWrites: Behaviour.v0_4,
  /** The sequence numbers of SQS have gaps. */
  sqsSequenceGaps: Behaviour.v0_4,
  /** A failed entry of a FIFO batch does not fail the later ones. */
  sqsIndependentEntries: Behaviour.v0_4,
  /** A producer with a stale epoch aborts its own ongoing transaction. */
  kafkaEpochFencing: Behaviour.v0_4,
  /** A transaction expires at the coordinator's next sweep. */
  kafkaTransactionSweep: Behaviour.v0_4,
  /** A session on a PostgreSQL standby reports that the server is in recovery. */
  postgresStandbyLogin: Behaviour.v0_4,
  /** The mail server rejects malformed addresses, and commands in the wrong order. */
  smtpReplies: Behaviour.v0_4,

  /** Loads discover routes and fields from the running program. */
  discovery: Behaviour.v0_5,
  /** A listed resource belongs to the user whose request has created it. */
  listedOwners: Behaviour.v0_5,
  /** A replay whose steps a failed login has skipped pauses as one without steps does. */
  pauseAfterFailedLogin: Behaviour.v0_5,
  /** A rejected sign-up or login is tried without its optional fields. */
  accountFieldTrials: Behaviour.v0_5,
  /** Requests can refer to the account of their own session. */
  callerEntity: Behaviour.v0_5,
  /** PostgreSQL accepts TLS. */
  postgresTls: Behaviour.v0_5,

  /** A product's name, such as `kafka`, is a preset, not just another name for a type. */
  designPresets: Behaviour.v0_6,
  /** The fault `kill` of a design differs from `crash`. */
  designKills: Behaviour.v0_6,
  /** The checks of a design treat its independent subsystems separately. */
  subsystemChecks: Behaviour.v0_6,
  /** A cache lets only the holder of a lease fill a key. */
  exclusiveLeases: Behaviour.v0_6,
  /** The ledger counts the writes that a write-back cache has not flushed. */
  unflushedWrites: Behaviour.v0_6,
  /** A log processor has its own cores and the settings of a group member. */
  logProcessorMembers: Behaviour.v0_6,
  /** A partitioned log has controller voters, racks, hosts and producer retries. */
  logController: Behaviour.v0_6,
  /** Scaling a quorum store resizes its ring, and moves its data. */
  ringResize: Behaviour.v0_6,
  /** A Raft store whose first election would outlast the warm-up starts it at once. */
  earlyRaftElection: Behaviour.v0_6,
  /** A rate limiter with `per: user` counts by user, not by key. */
  limitsPerUser: Behaviour.v0_6,
  /** The store of a rate limiter has a node in each of its locations, and `rounding` applies. */
  limitShares: Behaviour.v0_6,
  /** The check of a rate limiter follows the changes of its limit, instead of allowing the highest. */
  limitChanges: Behaviour.v0_6,
  /** `ip hash` and `peak ewma` are policies of their own, not other names. */
  distinctPolicies: Behaviour.v0_6,
  /** `least connections` and `power of two choices` sample by weight. */
  weightedSampling: Behaviour.v0_6,
  /** The instances of a load balancer start their rotation at different backends. */
  balancerPhases: Behaviour.v0_6,
  /** A caller chooses the coordinator of a leaderless store by its routing policy. */
  leaderlessRouting: Behaviour.v0_6,
  /** A proxy does not retry the rejection of a rate limiter. */
  finalRateLimits: Behaviour.v0_6,
  /** A quorum store applies its `read repair` setting. */
  ringReadRepair: Behaviour.v0_6,
  /** A quorum store places replicas by zone and by region. */
  ringPlacement: Behaviour.v0_6,
  /** A quorum store applies its settings for hints and background repair. */
  ringMaintenance: Behaviour.v0_6,
  /** A Cassandra write at level `ANY` succeeds with a hint after a timeout. */
  hintsAtLevelAny: Behaviour.v0_6,
  /** The instances of a client start their rotation at different targets. */
  staggeredInstances: Behaviour.v0_6,
  /** A lock client moves on to the next server after a timeout. */
  lockServerRotation: Behaviour.v0_6,
  /** A queue wakes only as many consumers as it has messages for. */
  selectiveWakeUps: Behaviour.v0_6,
  /** A timeout that a pause has held past the end of its call is not logged. */
  silentLateTimeouts: Behaviour.v0_6,
  /** In a directed run, overdue events come before those that are due now. */
  overdueEventOrder: Behaviour.v0_6,
  /** Segments that a pause has held arrive in the order in which they were sent. */
  releasedSegmentOrder: Behaviour.v0_6,
  /** The backlog of a stream waits for the segments that are still in flight. */
  backlogWaitsForSegments: Behaviour.v0_6,
  /** Later options for zones and regions add to earlier ones. */
  mergedNetworkOptions: Behaviour.v0_6,
  /** Discovery probes mounted handlers, and reports those with unknown routes. */
  mountProbes: Behaviour.v0_6,
  /** Discovery undoes bad guesses, and tries the values that the program names or compares. */
  routeLearningRules: Behaviour.v0_6,
  /** Discovery sends a control request before it trusts status 400 or 500. */
  controlRequests: Behaviour.v0_6,
  /** Discovery observes how a program reads its path parameters. */
  observedPathParameters: Behaviour.v0_6,
  /** An exploration or an experiment takes the time that it needs. */
  openEndedExploration: Behaviour.v0_6,
  /** A login that a CSRF guard rejects is repeated without cookies. */
  originGuardRetry: Behaviour.v0_6,
  /** A denied request whose fields have changed since causes no new login. */
  supersededDenials: Behaviour.v0_6,
  /** A sign-up adopts a required mail domain, and drops a route that registers clients. */
  signUpCorrections: Behaviour.v0_6,
  /** A search recognises writes by their effects, not by their names. */
  observedWrites: Behaviour.v0_6,
  /** A TLS client with its own `ca` trusts a simulated service. */
  trustedServices: Behaviour.v0_6,

  /** `setTimeout` and its like run in actors. */
  hostTimers: Behaviour.v0_7,
  /** The host's monotonic clocks restart with their node. */
  restartingHostClocks: Behaviour.v0_7,
  /** `performance.now()` never returns 0. */
  positivePerformanceNow: Behaviour.v0_7,
  /** The low bits of `Math.random` and `randomInt` are random. */
  randomLowBits: Behaviour.v0_7,
  /** The digest reads a library's object through its `toJSON`. */
  digestOfLibraryObjects: Behaviour.v0_7,
  /** A crashed machine sends nothing, so its callers time out. */
  silentCrashes: Behaviour.v0_7,
  /** An error that a model passes on from its own call is a response to its caller. */
  convertedCallErrors: Behaviour.v0_7,
  /** A restarted `kafka` broker waits for its old session to end. */
  brokerSessionWait: Behaviour.v0_7,
  /** Without a failover manager, a silent synchronous standby blocks the commits of `postgres`. */
  synchronousStandbyBlocks: Behaviour.v0_7,
  /** A rejection that a call expects is not a failure. */
  expectedRejections: Behaviour.v0_7,
  /** Presets have the settings that are marked `isAbsentFromOldRepros`. */
  laterPresetSettings: Behaviour.v0_7,
  /** A replicated store whose first primary would outlast the warm-up starts with one. */
  immediatePrimary: Behaviour.v0_7,
  /** An action that lowers a capacity or a limit is a disturbance, like a fault. */
  reductionsAreDisturbances: Behaviour.v0_7,
  /** A deployment controller withdraws the instance of a machine that stays silent. */
  silentMachinesWithdrawn: Behaviour.v0_7,
  /** An operator keeps a primary that has restarted by the time a failover is due. */
  resumedPrimaries: Behaviour.v0_7,
  /** A write-behind cache never reuses the number of a dirty write after a restart. */
  uniqueWriteNumbers: Behaviour.v0_7,
  /** Discovery reports an application that is mounted in Hono. */
  mountedHonoApps: Behaviour.v0_7,
  /** Sessions send an `Origin` header, as a browser does. */
  browserOrigin: Behaviour.v0_7,

  /** Goodput that misses the default deadline is decided by a longer run. */
  lateRecovery: Behaviour.v0_8,
  /** Deadlines count from the end of a stream's backoff. */
  streamBackoff: Behaviour.v0_8,
  /** With `quorum` failover, replicas reject older terms, and the voters overlap every write quorum. */
  safeMajority: Behaviour.v0_8,
  /** With `naive` failover, no two nodes promote themselves in the same term. */
  ownTerms: Behaviour.v0_8,
  /** After a pause, the seed chooses whether the expired timers come before the messages that have waited. */
  timersFirstAfterPause: Behaviour.v0_8,
  /** A design's load balancer that sets `retries` also retries a read that has timed out. */
  balancerRetriesTimeouts: Behaviour.v0_8,
  /** The `sync` replicas of `mysql` and `mariadb` are semi-synchronous. */
  mysqlSemiSync: Behaviour.v0_8,
} as const;

export type Change = keyof typeof LAST_WITHOUT;

/** Whether a run has a change. No other code compares behaviours. */
export const hasChange = (behaviour: Behaviour, change: Change): boolean => behaviour > LAST_WITHOUT[change];

/** The form of a behaviour in options, results and repros. Each flag implies the later ones. */
export type LegacyOptions = {
  /**
   * Runs Node programs as Orrery 0.2.0 documented, to repeat runs that it recorded: a program keeps running when its
   * event loop is empty, a crash can lose unsynced data of any age, and `connection-reset` does not affect its sockets.
   * @defaultValue `false`
   */
  legacyPrograms?: boolean | undefined;
  /**
   * Gives programs and services the timing and random choices of Orrery 0.3.0, to repeat runs that it recorded. For
   * example, TCP has no Nagle's algorithm or fast retransmit. `legacyPrograms` implies it.
   * @defaultValue `false`
   */
  legacyTiming?: boolean | undefined;
  /**
   * Whether retries behave as up to Orrery 0.4.0, for its repros: each samples its cache hits and shares again, and the
   * load balancer of a design retries the errors of writes. The services of programs also respond as they did then,
   * and their containers are plain machines. `legacyTiming` implies it.
   * @defaultValue `false`
   */
  legacyBehaviour?: boolean | undefined;
  /**
   * Whether loads take their routes and fields only from documents, as up to Orrery 0.5.0, for its repros. Sessions also
   * behave as they did then, and PostgreSQL declines TLS. `legacyBehaviour` implies it.
   * @defaultValue `false`
   */
  legacyRoutes?: boolean | undefined;
  /**
   * Whether YAML designs and library models behave as up to Orrery 0.6.0, for its repros. For example, `kafka` and
   * `cassandra` are then only other names for the neutral types. `legacyRoutes` implies it.
   * @defaultValue `false`
   */
  legacyDesigns?: boolean | undefined;
  /**
   * With `7` or `8`, the run behaves as in Orrery 0.7.0 or 0.8.0, for its repros. With `8`, for example, a late recovery
   * fails the default check. Every `legacy` option implies `7`, which implies `8`.
   * @defaultValue The behaviour of this release.
   */
  behaviour?: 7 | 8 | undefined;
};

export type LegacyFlags<Flag = true> = { [Name in Exclude<keyof LegacyOptions, 'behaviour'>]?: Flag } & {
  /** Set to `7` or `8` if the run behaves as in Orrery 0.7.0 or 0.8.0. */
  behaviour?: 7 | 8 | undefined;
};

/** The values of the option `behaviour`. */
export const NUMBERED_BEHAVIOURS: readonly [7, 8] = [Behaviour.v0_7, Behaviour.v0_8];

const FLAGS = [
  ['legacyPrograms', Behaviour.v0_2],
  ['legacyTiming', Behaviour.v0_3],
  ['legacyBehaviour', Behaviour.v0_4],
  ['legacyRoutes', Behaviour.v0_5],
  ['legacyDesigns', Behaviour.v0_6],
] as const;

export const behaviourOf = (flags: LegacyOptions): Behaviour =>
  FLAGS.find(([name]) => flags[name] === true)?.[1] ?? flags.behaviour ?? Behaviour.current;

/** Returns only the options that are set. */
export const legacyFlagsOf = (flags: LegacyOptions): LegacyFlags => ({
  ...Object.fromEntries(FLAGS.flatMap(([name]) => (flags[name] === true ? [[name, true]] : []))),
  ...(flags.behaviour !== undefined && { behaviour: flags.behaviour }),
});
