/** What a server can be told, checked. */
import {
  ConfigError,
  NEVER,
  compile,
  parseDuration,
  shareOf,
  wholeNumber,
  withFunctions,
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

/** A call that each request makes further down, when its own work is done. */
export interface DownstreamCall {
  /** One, or several that are asked in turn, each attempt more the next. */
  readonly target: NodeRef | readonly NodeRef[];
  /** Default: as the request came, `request` or `ask`. */
  readonly message?: string;
  /** Default: the request's own payload. Of what came as `ask` its fields replace those of the request, and the others stay. A function makes it of the request. */
  readonly payload?: unknown;
  /** For each attempt. Default 1 s; never more than the request's caller still has. */
  readonly deadline?: Duration;
  readonly retry?: RetryPolicy;
  /** True: the request succeeds without its answer. Default false. */
  readonly optional?: boolean;
  /** Around the call, the first outermost; each needs a name of its own in the chain. Default none. */
  readonly policies?: readonly Policy[];
  /** Tells the callee how much time is left: `always`, or only when the request itself says it. Default `when-known`. */
  readonly propagates?: (typeof PROPAGATIONS)[number];
  /** Tells the server of a call that was given up (a hedge that lost) to forget it. Default false. */
  readonly cancels?: boolean;
  /** True: the request does not wait for it; what becomes of it is nobody's business but the policies'. Default false. */
  readonly async?: boolean;
  /** Share of the requests that make it, 0…1. Default 1. */
  readonly share?: number;
  /** Which requests make it: by what they ask for, or by their key. Default: all. */
  readonly only?: CallFilter;
  /** Cache-aside: reads ask this cache first, writes drop the key there. A `request` with a key counts as a read. Default: no cache. */
  readonly cached?: AsideOptions;
  /**
   * A prefix for this call's keys in the cache, so that calls to different stores can share one cache.
   * @defaultValue no prefix
   */
  readonly cachePrefix?: string;
  /** Which of several targets is asked first: the next one each time, any, or the one that last answered. Default `rotate`. */
  readonly routing?: Routing;
}

export const CALL_OPTIONS: OptionFields<DownstreamCall> = {
  target: 'a node, or a list of at least one',
  message: true,
  payload: true,
  deadline: true,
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
   * Workers, at least 1. Default 1. Without `discipline`, `threads`, `patience`, `maxQueueTime` and `cancellable` they are the node's CPU:
   * `serverNode` sizes it, and the actor `server` by itself takes the CPU that its node has, whatever is said here.
   */
  readonly servers?: number;
  /** Places in the queue, not counting the requests in service. Default: no limit. The CPU's, as the workers. */
  readonly queue?: number;
  /** Who is served next. Default: first come, first served. */
  readonly discipline?: QueueDiscipline;
  /** Work of one request. Default 1 ms. */
  readonly service?: Distribution;
  /** How workers hinder one another: the work of a request grows with those that are at work when it comes. Default: not at all. */
  readonly scalability?: Scalability;
  /**
   * Requests that may be in progress at the same time, each holding its thread until the last answer from further down is there; the
   * workers are the cores that they run on. At least 1. Default: no threads, a request holds a worker while it works and nothing
   * while it waits for answers.
   */
  readonly threads?: number;
  /** Calls further down, one after the other unless `parallel`. Default none. */
  readonly calls?: readonly DownstreamCall[];
  readonly parallel?: boolean;
  /** Share of the requests that fail when their work is done, 0…1. Default 0. */
  readonly errorRate?: number;
  /** Refuse at the door while this many requests are in progress, queue and calls further down included. Default: no limit. */
  readonly maxInFlight?: number;
  /** Refuse a request that has queued for this long. Default: never. */
  readonly maxQueueTime?: Duration;
  /** How long each request's caller is willing to queue (reneging). Default: without end. */
  readonly patience?: Distribution;
  /** Requests with an id can be taken back while they queue. Default false. */
  readonly cancellable?: boolean;
  /** Around the serving of each request: bulkheads, shedders. Default none. */
  readonly admission?: readonly Policy[];
  /** Counts what it has served by key as well: monitors see a series `served_by_key_total` for each key. Default false. */
  readonly countsKeys?: boolean;
  /** Default `server`. */
  readonly role?: string;
}

export const SERVER_OPTIONS: OptionFields<ServerOptions> = {
  servers: true,
  queue: true,
  discipline: true,
  service: true,
  scalability: true,
  threads: true,
  calls: true,
  parallel: true,
  errorRate: true,
  maxInFlight: true,
  maxQueueTime: true,
  patience: true,
  cancellable: true,
  admission: true,
  countsKeys: true,
  role: true,
};

/** Checked options. */
export interface ServerSettings {
  readonly servers: number;
  /** Requests that are served at the same time: threads, or workers. */
  readonly capacity: number;
  readonly holdsThread: boolean;
  readonly places: number;
  readonly discipline: QueueDiscipline | undefined;
  readonly service: Sampler;
  /** By how many are at work. */
  readonly slowdown: ((n: number) => number) | undefined;
  readonly errorRate: number;
  readonly maxInFlight: number;
  readonly maxQueueTime: Micros;
  readonly patience: Sampler | undefined;
  readonly cancellable: boolean;
  /** The queue is in the actor's state, since a CPU's cannot do what is asked. */
  readonly queuesInState: boolean;
}

/** Throws ConfigError. */
export function settingsOf(options: ServerOptions): ServerSettings {
  const { threads, discipline, patience, cancellable = false, maxQueueTime } = options;
  const servers = wholeNumber(options.servers ?? 1, 'server.servers', { most: Infinity });
  if (discipline !== undefined)
    withFunctions(discipline, ['init', 'next'], 'server.discipline', 'one such as lastComeFirstServed()');
  const holdsThread = threads !== undefined;
  if (holdsThread && (discipline?.shares === true || discipline?.preempts !== undefined)) {
    throw new ConfigError('server.discipline', discipline.name, 'one that does not share or pre-empt, with threads');
  }
  return {
    servers,
    capacity: holdsThread ? wholeNumber(threads, 'server.threads', { most: Infinity }) : servers,
    holdsThread,
    places: wholeNumber(options.queue ?? Infinity, 'server.queue', { least: 0, most: Infinity }),
    discipline,
    service: compile(options.service ?? '1ms', 'server.service'),
    slowdown: options.scalability && slowdownOf(options.scalability),
    errorRate: shareOf(options.errorRate ?? 0, 'server.errorRate'),
    maxInFlight: wholeNumber(options.maxInFlight ?? Infinity, 'server.maxInFlight', { most: Infinity }),
    maxQueueTime: maxQueueTime === undefined ? NEVER : parseDuration(maxQueueTime, 'server.maxQueueTime'),
    patience: patience === undefined ? undefined : compile(patience, 'server.patience'),
    cancellable,
    queuesInState:
      maxQueueTime !== undefined || holdsThread || discipline !== undefined || patience !== undefined || cancellable,
  };
}
