/** The summary of a run as plain data. Durations are in µs, and rates that have no unit in their name are fractions from 0 to 1. */
import type { LedgerRow, Staleness } from '../../sim/run/audit.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { ClientRecovery } from '../../sim/check/client-recovery.ts';

/** A span of virtual time. */
export interface TimeSpan {
  readonly fromUs: Micros;
  readonly toUs: Micros;
}

/** The mean and the maximum are exact. Percentiles are accurate to 0.8 %. */
export interface LatencySummary {
  readonly meanUs: number;
  readonly p50Us: Micros;
  readonly p95Us: Micros;
  readonly p99Us: Micros;
  readonly maxUs: Micros;
}

/** The outcomes of requests or jobs. Each is counted once: `total = ok + errors + open`. */
export interface OutcomeCounts {
  readonly total: number;
  readonly ok: number;
  /** The number that failed or ended with an unknown outcome, such as a timeout. */
  readonly errors: number;
  /**
   * The number that were still in progress when the run ended, or still waiting in the client for a free connection.
   */
  readonly open: number;
  /** The errors by error code, most frequent first. */
  readonly errorsByCause: readonly { readonly cause: string; readonly count: number }[];
}

export interface RecoverySummary extends Pick<ClientRecovery, 'service' | 'longestOutageUs' | 'classes'> {
  readonly status: 'recovered' | 'not recovered' | 'not measured';
  /** The recovery time, or null unless the status is `recovered`. */
  readonly timeUs: Micros | null;
  readonly reason?: string;
}

/** The user requests of one client group. */
export interface ClientSummary {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly requests: OutcomeCounts;
  /** Requests that closed-loop users would have sent if they had not been blocked. This estimate is not part of `requests`. */
  readonly neverBegun: number;
  /** The time during which this group offered load. */
  readonly load: TimeSpan;
  readonly offeredPerSecond: number;
  /** Successful requests per second during `load`. */
  readonly throughputPerSecond: number;
  /** The error rate, which is `requests.errors / requests.total`. */
  readonly errorRate: number;
  /**
   * The open requests that an availability check counts as failed, because they have waited for more than one second and
   * twice as long as the slowest success. Absent if there is none.
   */
  readonly hung?: number;
  /** The latency of successful requests from their intended start. Absent if none succeeded. */
  readonly latency?: LatencySummary;
  /** The mean number of attempts per call (retry amplification). Absent if the client does not count its attempts. */
  readonly attemptsPerCall?: number;
  /** The recovery after the faults. Absent in a run without faults. */
  readonly recovery?: RecoverySummary;
  /** The requests to each endpoint or route, most frequent first. Absent if the requests name none. */
  readonly endpoints?: readonly EndpointSummary[];
}

/** The requests of one client group to one endpoint. */
export type EndpointSummary = Pick<
  ClientSummary,
  'name' | 'requests' | 'throughputPerSecond' | 'errorRate' | 'hung' | 'latency' | 'recovery'
>;

/** The use of a limited resource during the loaded interval. */
export interface ResourceUsage {
  /**
   * The name of the resource: `cpu`, `threads`, `concurrency` (of a worker), `pool`, `bulkhead`, `connection limit`, `rate
   * limit`, `concurrency limit`, `load shedding`, `queue limit`, `memory`, or the name of a custom pool.
   */
  readonly resource: string;
  /** The component to which the calls of a `pool` or a `bulkhead` go. Absent for a client group, which has only one. */
  readonly callee?: string;
  /** The number of cores, connections or requests of one instance, or a rate per second. If it changed, it is the highest. */
  readonly capacity: number;
  readonly utilisation: number;
  /** The part of `utilisation` that is idle connections of pools. */
  readonly idle?: number;
  /** The longest period of at least one second in which the resource was fully used and work queued for it. */
  readonly saturated?: TimeSpan;
}

/** A limited resource of a component or client group. A limit without a capacity, such as a queue timeout, has no utilisation. */
export interface ResourceSummary extends Partial<Omit<ResourceUsage, 'saturated'>> {
  readonly component: string;
  /** The busiest instance, which `capacity` and `utilisation` describe. */
  readonly node: string;
  readonly resource: string;
  /** The wait of the requests at all instances. Absent for a limit that rejects them at once. */
  readonly wait?: NonNullable<QueueSummary['delay']>;
  /** The requests that it rejected at all instances, at once or after they had waited too long. */
  readonly rejected: number;
}

export interface QueueSummary {
  /** The time-weighted mean length during the loaded interval, averaged over the instances that did any work. */
  readonly meanLength: number;
  /** The greatest length at one instance. */
  readonly maxLength: number;
  /** The time from arrival to the start of service. A custom pool has only a mean. Absent if no work was started. */
  readonly delay?: Pick<LatencySummary, 'meanUs'> & Partial<LatencySummary>;
  /** The requests or messages that were still queued when the run ended. */
  readonly waitingAtEnd: number;
  /** The age of the oldest message that had never been delivered when the run ended. Only message queues have it. */
  readonly oldestAgeUs?: Micros;
}

/** The time from the publish of a message to the end of its job, across redeliveries. */
export interface CompletionSummary {
  /** An unfinished job counts with its age. Absent if all jobs were dropped. */
  readonly time?: LatencySummary;
  readonly unfinished: number;
  /** The messages that were dead-lettered, skipped or given up. */
  readonly dropped: number;
}

export interface InstanceSummary {
  readonly node: string;
  /** Absent if the node does not count its requests and the run did not count traffic. */
  readonly throughputPerSecond?: number;
  /** Its fraction of the component's requests, including failed ones, or of its jobs. Absent for a single instance. */
  readonly share?: number;
  readonly resources: readonly ResourceUsage[];
  readonly meanQueueLength: number;
}

/** The instances that were killed. An instance counts each time. */
export interface KillSummary {
  readonly outOfMemory: number;
  /** The kills after a failed liveness probe. */
  readonly liveness: number;
  readonly firstAtUs: Micros;
}

export interface InstanceCount {
  readonly atUs: Micros;
  readonly instances: number;
}

/** An autoscaler that never added an instance. */
export interface IdleAutoscaler {
  /** Whether the component had its maximum number of instances from the start. */
  readonly isAtMaximum: boolean;
  /** Each metric of one instance, with its highest value at an evaluation. Empty if the run had no evaluation. */
  readonly metrics: readonly { readonly metric: 'cpu' | 'load'; readonly peak: number; readonly target: number }[];
}

/** The times have the resolution of the traffic statistics. */
export interface RolloutSummary {
  /** The status when the run ended. */
  readonly status: 'in progress' | 'completed' | 'stuck' | 'rolling back' | 'rolled back';
  readonly startedAtUs: Micros;
  /** The start of the rollback, if there was one. */
  readonly rollbackAtUs?: Micros;
  /** Absent while the rollout or its rollback is in progress. */
  readonly endedAtUs?: Micros;
}

/** One component with all its instances, replicas and shards. A metric that does not apply to it is absent. */
export interface ComponentSummary {
  readonly name: string;
  readonly role: string;
  readonly instances: readonly InstanceSummary[];
  /** Requests or jobs per second during the loaded interval, summed over the instances. */
  readonly throughputPerSecond?: number;
  /** The utilisation of `resource`, averaged over the instances. */
  readonly utilisation?: number;
  /** A saturated CPU, or else the resource that is busiest with work, such as `threads` or `pool to db`. */
  readonly resource?: string;
  /** The instance with the highest utilisation of `resource`, if there are several instances. */
  readonly busiest?: { readonly node: string; readonly utilisation: number };
  readonly queue?: QueueSummary;
  /** Only the queues of a design, and the consumers of its logs and outboxes, have it. */
  readonly completion?: CompletionSummary;
  /** The fraction of lookups that were hits. A lookup that the cache did not answer is a miss. */
  readonly cacheHitRate?: number;
  /** Retry amplification of the outgoing calls that may be retried. */
  readonly attemptsPerCall?: number;
  /**
   * The limit that rejected the most requests: `connection limit`, `rate limit`, `load shedding`, `concurrency limit` or
   * `queue limit`. The count of a server's `queue limit` is a lower bound.
   */
  readonly rejected?: { readonly limit: string; readonly count: number };
  /** Background jobs, which are not user requests. */
  readonly jobs?: OutcomeCounts;
  /** The number of times that a member left its consumer group, because a job outlasted its poll interval. */
  readonly exceededPollIntervals?: number;
  /** The queue from which it takes its jobs. */
  readonly consumes?: string;
  readonly kills?: KillSummary;
  /** The number of times that an instance stopped getting traffic because it failed its readiness probe. */
  readonly readinessFailures?: number;
  /** The first, lowest, highest and last number of instances, in time order. Absent if the number never changed. */
  readonly scaling?: readonly InstanceCount[];
  /** The highest number of instances that ran at once. Absent unless some of `instances` replaced others. */
  readonly peakInstances?: number;
  readonly idleAutoscaler?: IdleAutoscaler;
  /** Set if the `share` of its instances is far from even. */
  readonly isUneven?: true;
  /** The outcome of a rollout that has started. Absent if the run did not count traffic. */
  readonly rollout?: RolloutSummary;
}

/** The resource that causes saturation, or else the one that is closest to saturation. */
export interface Bottleneck extends Partial<ResourceSummary> {
  readonly component: string;
  readonly node: string;
  /**
   * A resource of `ResourceUsage`, the limit that rejected requests, `consumers` if the consumers of `queue` fell behind, or
   * `memory` or `liveness probe` if it caused most of the `kills`.
   */
  readonly resource: string;
  /** The message queue with a backlog. It is also the `component` if none of its consumers started a job. */
  readonly queue?: string;
  /** Absent for a limit without a capacity, for `consumers` and for `kills`. */
  readonly utilisation?: number;
  /** False if the system had spare capacity throughout the run. */
  readonly saturated: boolean;
  /** Present if the resource was saturated for only a part of the loaded interval. */
  readonly during?: TimeSpan;
  /** Present if the kills of the component's instances explain most of the clients' errors. */
  readonly kills?: KillSummary;
}

/** A service of `machines()`, such as `postgres()`, or its replicas. It is measured at the servers. */
export interface ServiceSummary {
  readonly name: string;
  /** The product, such as `redis`. */
  readonly product: string;
  readonly nodes: readonly string[];
  /** The commands, queries and API calls that it received. */
  readonly requests: number;
  /** Responses per second during the loaded interval, including error responses. */
  readonly throughputPerSecond: number;
  /** The responses that were errors, such as a unique violation. They do not indicate an outage. */
  readonly errorResponses: number;
  /** The requests that were still open when their server or the run ended, including long polls. */
  readonly unanswered: number;
  /** It includes waits for locks, but no other waits, such as long polls. Absent if there was no response. */
  readonly latency?: LatencySummary;
  /** Absent if no request waited for a lock. The times leave out the `unfinished` waits, which never ended. */
  readonly lockWaits?: {
    readonly count: number;
    readonly totalUs: Micros;
    readonly maxUs: Micros;
    readonly unfinished: number;
  };
}

export interface RunSummary {
  /** The loaded interval: the time during which any client offered load. The whole run if there are no clients. */
  readonly load: TimeSpan;
  readonly clients: readonly ClientSummary[];
  readonly components: readonly ComponentSummary[];
  /** The limited resources of all client groups and components. Summaries of releases before 0.4.0 lack them. */
  readonly resources?: readonly ResourceSummary[];
  /** Absent in a run without services. They are not among the components. */
  readonly services?: readonly ServiceSummary[];
  /** Absent if no component used a limited resource. */
  readonly bottleneck?: Bottleneck;
  /** What became of the work that acknowledged requests owe. Only YAML designs with writes have it. */
  readonly ledger?: readonly LedgerRow[];
  /** The stale reads and lagging replicas of a design. */
  readonly staleness?: readonly Staleness[];
  /** The number of expected rejections of each component that gave any. */
  readonly declined?: readonly { readonly component: string; readonly count: number }[];
}
