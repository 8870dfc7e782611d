/** The options of a server, and their validation. */
import {
  ConfigError,
  NEVER,
  checkOptions,
  compile,
  parseDuration,
  checkFraction,
  wholeNumber,
  checkMethods,
  type OptionFields,
  type Distribution,
  type Duration,
  type Micros,
  type Sampler,
} from '../../sim/internal.ts';
import type { Policy } from '../resilience/policy.ts';
import type { DownstreamCall } from './call-options.ts';
import type { QueueDiscipline } from './discipline.ts';
import { slowdownOf, type Scalability } from './scalability.ts';

export type { DownstreamCall } from './call-options.ts';

/** The cost of the requests for one endpoint. An option that is omitted has the server's value. */
export type EndpointOptions = Pick<ServerOptions, 'serviceTime' | 'latency' | 'errorRate' | 'declineRate'>;

const ENDPOINT_OPTIONS: OptionFields<EndpointOptions> = {
  serviceTime: true,
  latency: true,
  errorRate: true,
  declineRate: true,
};

export interface ServerOptions {
  /**
   * The number of workers, at least 1. Unless `discipline`, `threads`, `maxWait`, `maxQueueTime`, `dropsLateRequests` or `cancellable` is
   * set, the workers are the node's CPU cores. `serverNode` then sizes the CPU, whereas `server` alone ignores this
   * option and uses the node's CPU as it is.
   * @defaultValue `1`
   */
  readonly servers?: number;
  /**
   * The maximum queue length, excluding requests in service. Further requests are rejected. If the workers are the
   * CPU's cores, this is the CPU's queue.
   * @defaultValue No limit.
   */
  readonly queue?: number;
  /**
   * The queue discipline, which decides the order of service.
   * @defaultValue FIFO.
   */
  readonly discipline?: QueueDiscipline;
  /**
   * The CPU time per request.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The time that each request waits after its CPU work, as for I/O. It uses no core, but holds a thread. A fault that
   * slows the CPU by a factor stretches it too.
   * @defaultValue No wait.
   */
  readonly latency?: Distribution;
  /**
   * The endpoints that have their own cost, by name. A request selects one with its `endpoint` field.
   * @defaultValue All requests cost the same.
   */
  readonly endpoints?: Readonly<Record<string, EndpointOptions>>;
  /**
   * The number of requests in progress, including queued ones, that fit in memory. With one more, the process exits.
   * Give the node a `supervisor` to restart it.
   * @defaultValue No limit.
   */
  readonly maxInMemory?: number;
  /**
   * Whether a request leaves the queue as soon as the time until its deadline is less than its mean cost. Otherwise an
   * overloaded FIFO server starts each request just before its deadline, and finishes almost none in time.
   * @defaultValue `false`
   */
  readonly dropsLateRequests?: boolean;
  /**
   * Whether a request stops at its caller's deadline, even if its work or its calls have started.
   * @defaultValue `false`
   */
  readonly abortsAtDeadline?: boolean;
  /**
   * Contention between workers, by the Universal Scalability Law. A request's service time grows with the number of
   * busy workers when it arrives.
   * @defaultValue Linear scaling.
   */
  readonly scalability?: Scalability;
  /**
   * The size of the thread pool, at least 1. A request holds its thread until all its downstream calls have responded,
   * and the workers are the cores that the threads run on.
   * @defaultValue No thread pool: a request holds a worker only during its local work.
   */
  readonly threads?: number;
  /**
   * The downstream calls of each request. They run in sequence unless `parallel` is set.
   * @defaultValue None.
   */
  readonly calls?: readonly DownstreamCall[];
  /**
   * Whether the downstream calls run concurrently instead of in sequence.
   * @defaultValue `false`
   */
  readonly parallel?: boolean;
  /**
   * The fraction of requests that fail after their local work, from 0 to 1.
   * @defaultValue `0`
   */
  readonly errorRate?: number;
  /**
   * The fraction of writes that are answered as `declined`, without their calls. They are not errors.
   * @defaultValue `0`
   */
  readonly declineRate?: number;
  /**
   * The maximum number of requests in progress, including those that are queued or waiting for downstream calls.
   * Further requests are rejected immediately.
   * @defaultValue No limit.
   */
  readonly maxInFlight?: number;
  /**
   * The queue timeout, after which a waiting request is rejected.
   * @defaultValue No limit.
   */
  readonly maxQueueTime?: Duration;
  /**
   * The distribution of how long each caller waits in the queue before it leaves (reneging).
   * @defaultValue No limit.
   */
  readonly maxWait?: Distribution;
  /**
   * Whether queued requests that have an id can be cancelled.
   * @defaultValue `false`
   */
  readonly cancellable?: boolean;
  /**
   * The admission control policies that wrap each request, such as bulkheads and load shedders.
   * @defaultValue None.
   */
  readonly admission?: readonly Policy[];
  /**
   * Whether to count served requests by key, so that monitors see one `served_by_key_total` series per key.
   * @defaultValue `false`
   */
  readonly countsKeys?: boolean;
  /**
   * The role of the node.
   * @defaultValue `'server'`
   */
  readonly role?: string;
}

export const SERVER_OPTIONS: OptionFields<ServerOptions> = {
  servers: true,
  queue: true,
  discipline: true,
  serviceTime: true,
  latency: true,
  endpoints: true,
  maxInMemory: true,
  dropsLateRequests: true,
  abortsAtDeadline: true,
  scalability: true,
  threads: true,
  calls: true,
  parallel: true,
  errorRate: true,
  declineRate: true,
  maxInFlight: true,
  maxQueueTime: true,
  maxWait: true,
  cancellable: true,
  admission: true,
  countsKeys: true,
  role: true,
};

/** The cost of one kind of request. */
export interface RequestCost {
  readonly service: Sampler;
  readonly latency: Sampler | undefined;
  readonly errorRate: number;
  readonly declineRate: number;
}

/** @throws ConfigError if an option is invalid. */
const costOf = (
  { serviceTime = '1ms', latency, errorRate = 0, declineRate = 0 }: EndpointOptions,
  where: string,
): RequestCost => ({
  service: compile(serviceTime, `${where}.serviceTime`),
  latency: latency === undefined ? undefined : compile(latency, `${where}.latency`),
  errorRate: checkFraction(errorRate, `${where}.errorRate`),
  declineRate: checkFraction(declineRate, `${where}.declineRate`),
});

function endpointCosts(options: ServerOptions): ReadonlyMap<string, RequestCost> {
  return new Map(
    Object.entries(options.endpoints ?? {}).map(([name, own]) => {
      const where = `server.endpoints.${name}`;
      return [name, costOf({ ...options, ...checkOptions(own, ENDPOINT_OPTIONS, where) }, where)];
    }),
  );
}

/** Validated server options. */
export interface ServerSettings {
  readonly servers: number;
  /** The number of requests that are served concurrently: the threads, or else the workers. */
  readonly capacity: number;
  readonly holdsThread: boolean;
  readonly places: number;
  readonly discipline: QueueDiscipline | undefined;
  readonly cost: RequestCost;
  readonly endpoints: ReadonlyMap<string, RequestCost>;
  readonly maxInMemory: number;
  readonly dropsLateRequests: boolean;
  readonly abortsAtDeadline: boolean;
  /** Returns the slowdown factor for a number of busy workers. */
  readonly slowdown: ((n: number) => number) | undefined;
  readonly maxInFlight: number;
  readonly maxQueueTime: Micros;
  readonly maxWait: Sampler | undefined;
  readonly cancellable: boolean;
  /** Whether the queue is kept in the actor's state, because the CPU's queue does not support the options. */
  readonly queuesInState: boolean;
}

/**
 * Validates the server options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function settingsOf(options: ServerOptions): ServerSettings {
  const { threads, discipline, maxWait, cancellable = false, dropsLateRequests = false, maxQueueTime } = options;
  const servers = wholeNumber(options.servers ?? 1, 'server.servers', { max: Infinity });
  if (discipline !== undefined)
    checkMethods(discipline, ['init', 'next'], 'server.discipline', 'a discipline, such as lastComeFirstServed()');
  const holdsThread = threads !== undefined;
  if (holdsThread && (discipline?.shares === true || discipline?.preempts !== undefined)) {
    throw new ConfigError(
      'server.discipline',
      discipline.name,
      'a discipline without sharing or pre-emption, because threads is set',
    );
  }
  return {
    servers,
    capacity: holdsThread ? wholeNumber(threads, 'server.threads', { max: Infinity }) : servers,
    holdsThread,
    places: wholeNumber(options.queue ?? Infinity, 'server.queue', { min: 0, max: Infinity }),
    discipline,
    cost: costOf(options, 'server'),
    endpoints: endpointCosts(options),
    maxInMemory: wholeNumber(options.maxInMemory ?? Infinity, 'server.maxInMemory', { max: Infinity }),
    dropsLateRequests,
    abortsAtDeadline: options.abortsAtDeadline === true,
    slowdown: options.scalability && slowdownOf(options.scalability),
    maxInFlight: wholeNumber(options.maxInFlight ?? Infinity, 'server.maxInFlight', { max: Infinity }),
    maxQueueTime: maxQueueTime === undefined ? NEVER : parseDuration(maxQueueTime, 'server.maxQueueTime'),
    maxWait: maxWait === undefined ? undefined : compile(maxWait, 'server.maxWait'),
    cancellable,
    queuesInState:
      maxQueueTime !== undefined ||
      holdsThread ||
      discipline !== undefined ||
      maxWait !== undefined ||
      cancellable ||
      dropsLateRequests,
  };
}

/** Returns the CPU that a server with these options needs. */
export function cpuFor(options: ServerOptions): { readonly servers: number; readonly queue?: number } {
  const { servers, places, queuesInState, discipline } = settingsOf(options);
  // Processor sharing uses one CPU, which runs at the combined speed of all workers.
  return { servers: discipline?.shares === true ? 1 : servers, ...(queuesInState ? {} : { queue: places }) };
}
