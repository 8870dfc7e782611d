/** The options of a server, and their validation. */
import {
  ConfigError,
  NEVER,
  compile,
  parseDuration,
  renamedTo,
  checkFraction,
  wholeNumber,
  checkMethods,
  type OptionFields,
} from '../../sim/index.ts';
import type { Distribution, Duration, Micros, NodeRef, RetryPolicy, Sampler } from '../../sim/index.ts';
import type { AsideOptions } from '../cache/cache-aside-core.ts';
import type { Routing } from '../client/routing.ts';
import type { Policy } from '../resilience/policy.ts';
import type { CallFilter } from './call-filter.ts';
import type { QueueDiscipline } from './discipline.ts';
import { slowdownOf, type Scalability } from './scalability.ts';

export const PROPAGATIONS = ['always', 'when-known', 'never'] as const;

/** A downstream call that each request makes after its local work. */
export interface DownstreamCall {
  /** The node to call, or several nodes that are selected by `routing`. Each further attempt uses the next one. */
  readonly target: NodeRef | readonly NodeRef[];
  /**
   * The message to send.
   * @defaultValue The message of the incoming request, `request` or `ask`.
   */
  readonly message?: string;
  /**
   * The payload to send, or a function that builds it from the request. For an `ask`, its fields are merged over those
   * of the request.
   * @defaultValue The request's own payload.
   */
  readonly payload?: unknown;
  /**
   * The timeout for each attempt, which the caller's propagated deadline can shorten.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /** @deprecated Use `timeout`. */
  readonly deadline?: Duration;
  /**
   * The retry policy, such as `fullJitter()`.
   * @defaultValue No retries.
   */
  readonly retry?: RetryPolicy;
  /**
   * Whether the request succeeds even if this call fails.
   * @defaultValue `false`
   */
  readonly optional?: boolean;
  /**
   * The resilience policies that wrap the call, outermost first. Each needs a unique name.
   * @defaultValue None.
   */
  readonly policies?: readonly Policy[];
  /**
   * When to send the remaining time to the callee: `always`, `never`, or only if the request itself has a deadline
   * (`when-known`).
   * @defaultValue `'when-known'`
   */
  readonly propagates?: (typeof PROPAGATIONS)[number];
  /**
   * Whether to send the callee a cancellation for an abandoned call, such as a losing hedge.
   * @defaultValue `false`
   */
  readonly cancels?: boolean;
  /**
   * Whether the call is fire-and-forget, so that the request neither waits for it nor fails with it. Its policies still
   * apply.
   * @defaultValue `false`
   */
  readonly async?: boolean;
  /**
   * The fraction of requests that make this call, from 0 to 1.
   * @defaultValue `1`
   */
  readonly share?: number;
  /**
   * Restricts the call to some requests, by operation or by key.
   * @defaultValue All requests.
   */
  readonly only?: CallFilter;
  /**
   * Uses cache-aside: reads try this cache first, and writes invalidate the key. A `request` with a key counts as a
   * read.
   * @defaultValue No cache.
   */
  readonly cached?: AsideOptions;
  /**
   * A prefix for this call's keys in the cache, so that calls to different stores can share one cache.
   * @defaultValue No prefix.
   */
  readonly cachePrefix?: string;
  /**
   * How to select the first target among several. See `Routing`.
   * @defaultValue `'rotate'`
   */
  readonly routing?: Routing;
}

export const CALL_OPTIONS: OptionFields<DownstreamCall> = {
  target: 'a node, or a list of at least one',
  message: true,
  payload: true,
  timeout: true,
  deadline: renamedTo('timeout'),
  retry: true,
  optional: true,
  policies: true,
  propagates: true,
  cancels: true,
  async: true,
  share: true,
  only: true,
  cached: true,
  cachePrefix: true,
  routing: true,
};

export interface ServerOptions {
  /**
   * The number of workers, at least 1. Unless `discipline`, `threads`, `maxWait`, `maxQueueTime` or `cancellable` is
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
  /** @deprecated Use `serviceTime`. */
  readonly service?: Distribution;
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
  /** @deprecated Use `maxWait`. */
  readonly patience?: Distribution;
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
  service: renamedTo('serviceTime'),
  scalability: true,
  threads: true,
  calls: true,
  parallel: true,
  errorRate: true,
  maxInFlight: true,
  maxQueueTime: true,
  maxWait: true,
  patience: renamedTo('maxWait'),
  cancellable: true,
  admission: true,
  countsKeys: true,
  role: true,
};

/** Validated server options. */
export interface ServerSettings {
  readonly servers: number;
  /** The number of requests that are served concurrently: the threads, or else the workers. */
  readonly capacity: number;
  readonly holdsThread: boolean;
  readonly places: number;
  readonly discipline: QueueDiscipline | undefined;
  readonly service: Sampler;
  /** Returns the slowdown factor for a number of busy workers. */
  readonly slowdown: ((n: number) => number) | undefined;
  readonly errorRate: number;
  readonly maxInFlight: number;
  readonly maxQueueTime: Micros;
  readonly patience: Sampler | undefined;
  readonly cancellable: boolean;
  /** Whether the queue is kept in the actor's state, because the CPU's queue does not support the options. */
  readonly queuesInState: boolean;
}

/**
 * Validates the server options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function settingsOf(options: ServerOptions): ServerSettings {
  const { threads, discipline, maxWait, cancellable = false, maxQueueTime } = options;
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
    service: compile(options.serviceTime ?? '1ms', 'server.serviceTime'),
    slowdown: options.scalability && slowdownOf(options.scalability),
    errorRate: checkFraction(options.errorRate ?? 0, 'server.errorRate'),
    maxInFlight: wholeNumber(options.maxInFlight ?? Infinity, 'server.maxInFlight', { max: Infinity }),
    maxQueueTime: maxQueueTime === undefined ? NEVER : parseDuration(maxQueueTime, 'server.maxQueueTime'),
    patience: maxWait === undefined ? undefined : compile(maxWait, 'server.maxWait'),
    cancellable,
    queuesInState:
      maxQueueTime !== undefined || holdsThread || discipline !== undefined || maxWait !== undefined || cancellable,
  };
}
