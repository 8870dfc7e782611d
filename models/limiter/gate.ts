/**
 * The request handling shared by all rate limiters, wherever their counts are kept: decide, then forward, delay, queue
 * or reject.
 *
 * Rejections are definite, so the request has had no effect. Queued requests are served in FIFO order per key. A
 * request that would wait too long is rejected immediately or when its wait expires.
 */
import {
  assert,
  CallError,
  ConfigError,
  NEVER,
  checkOptions,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  wholeNumber,
  type OptionFields,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { preferringCall, rotationStart } from '../client/routing.ts';
import type { Admission } from './policy.ts';

export interface GateOptions<P> {
  /** The service to protect: one node, or several that are selected by `routing`. */
  readonly target: NodeRef<P> | readonly NodeRef<P>[];
  /**
   * How to select among several targets. `rotate` is round robin. `failover` stays with one target, such as a primary,
   * until it is unreachable.
   * @defaultValue `'rotate'`
   */
  readonly routing?: 'rotate' | 'failover';
  /**
   * Returns the key that a request is counted under, such as a user, an IP address or a route.
   * @defaultValue One global count.
   */
  readonly keyOf?: (message: string, payload: unknown) => string;
  /**
   * Returns the cost of a request, as an integer of at least 1.
   * @defaultValue 1 for every request.
   */
  readonly costOf?: (message: string, payload: unknown) => number;
  /**
   * The messages that are forwarded without being counted.
   * @defaultValue `['health']`
   */
  readonly exempt?: readonly string[];
  /**
   * The timeout for the call to the service.
   * @defaultValue `'30s'`, so that the caller's timeout normally applies first.
   */
  readonly timeout?: Duration;
  /**
   * Makes the limit soft: requests over the limit are counted but still forwarded. `true` always allows them, and
   * cannot be combined with `enqueue`. A duration allows them for that grace period, which resets after the same time
   * without excess.
   * @defaultValue `false`
   */
  readonly soft?: boolean | Duration;
  /**
   * Queues requests that are over the limit instead of rejecting them.
   * @defaultValue No queue.
   */
  readonly enqueue?: EnqueueOptions;
  /**
   * Whether to add `rateLimit: { limit, remaining, resetAfter }` to responses that are objects.
   * @defaultValue `false`
   */
  readonly headers?: boolean;
  /**
   * The role of the node.
   * @defaultValue `'limiter'`
   */
  readonly role?: string;
}

export const GATE_OPTIONS: OptionFields<GateOptions<never>> = {
  target: 'a node, or a list of at least one',
  routing: true,
  keyOf: true,
  costOf: true,
  exempt: true,
  timeout: true,
  soft: true,
  enqueue: true,
  headers: 'true or false',
  role: true,
};

export interface EnqueueOptions {
  /** The maximum number of queued requests per key, as an integer of at least 1. */
  readonly capacity: number;
  /**
   * The maximum time that a request waits in the queue.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
}

const ENQUEUE_OPTIONS: OptionFields<EnqueueOptions> = {
  capacity: 'an integer of at least 1',
  maxWait: true,
};

/**
 * The equivalents of X-RateLimit-Limit, -Remaining and -Reset, which `headers` adds to responses. The reset time is a
 * duration, so clocks need not agree.
 */
export interface RateLimitHeaders {
  readonly limit: number;
  readonly remaining: number;
  readonly resetAfter: Micros;
}

/** The detail of a `rate-limited` rejection, including Retry-After. */
export interface RateLimited extends RateLimitHeaders {
  readonly retryAfter: Micros;
}

/** A policy's decision together with the limit that applied. */
export interface Decision extends Admission {
  /** The limit that applied, or `NEVER` if there is none. */
  readonly limit: number;
}

/** A request that has arrived at the rate limiter. */
export interface Arrival {
  readonly message: string;
  readonly payload: unknown;
  readonly key: string;
  readonly cost: number;
}

/** The queued requests of one key, and the latest rejection of the first of them. */
interface Line {
  tickets: number[];
  refusal: Decision;
}

interface Excess {
  /** The time at which the key first exceeded the limit. */
  since: Micros;
  last: Micros;
}

export interface GateState {
  lines: Map<string, Line>;
  nextTicket: number;
  /** The grace periods of a soft limit, by key. */
  excesses: Map<string, Excess>;
  /** The number of requests forwarded so far, for round robin over several targets. */
  passed?: number;
  /** With `failover`: the index of the target in use. */
  preferred?: number;
}

export const openGate = (): GateState => ({ lines: new Map(), nextTicket: 1, excesses: new Map() });

/** The number of grace periods at which expired ones are removed. */
const MAX_EXCESSES = 10_000;

/** Decides whether to admit a request, either immediately or after calling a store. */
export type Decide<S> = (arrival: Arrival, ctx: Context<S>) => Decision | Flow<Decision>;

/** Holds configuration only, no simulation state. Counters: `admitted`, `limited`, `enqueued`. */
export class Gate<S extends GateState> {
  private readonly options: GateOptions<unknown>;
  private readonly decide: Decide<S>;
  private readonly exempt: ReadonlySet<string>;
  private readonly targets: readonly NodeRef[];
  private readonly timeout: Micros;
  private readonly grace: Micros;
  private readonly capacity: number;
  private readonly maxWait: Micros;

  constructor(options: GateOptions<unknown>, decide: Decide<S>) {
    const { soft = false, exempt = ['health'] } = options;
    if (!Array.isArray(exempt)) throw new ConfigError('limiter.exempt', exempt, 'a list of messages');
    for (const field of ['keyOf', 'costOf'] as const) {
      const given = options[field];
      if (given !== undefined && typeof given !== 'function')
        throw new ConfigError(`limiter.${field}`, given, 'a function of a message and its payload');
    }
    const enqueue =
      options.enqueue === undefined ? undefined : checkOptions(options.enqueue, ENQUEUE_OPTIONS, 'limiter.enqueue');
    if (soft === true && enqueue !== undefined)
      throw new ConfigError('limiter.enqueue', enqueue, 'no queue with soft: true, which never makes a request wait');
    oneOf(options.routing ?? 'rotate', ['rotate', 'failover'], 'limiter.routing');
    this.options = options;
    this.decide = decide;
    this.targets = (Array.isArray(options.target) ? options.target : [options.target]) as readonly NodeRef[];
    if (this.targets.length === 0 || this.targets.some((one) => typeof one?.id !== 'string'))
      throw new ConfigError('limiter.target', options.target, 'a node, or a list of at least one');
    this.exempt = new Set(exempt as readonly string[]);
    this.timeout = parsePeriod(options.timeout ?? '30s', 'limiter.timeout');
    this.grace = typeof soft === 'boolean' ? (soft ? Infinity : 0) : parseDuration(soft, 'limiter.soft');
    this.capacity = enqueue?.capacity ?? 0;
    if (enqueue !== undefined) wholeNumber(this.capacity, 'limiter.enqueue.capacity');
    this.maxWait = parseDuration(enqueue?.maxWait ?? '1s', 'limiter.enqueue.maxWait');
  }

  *forward(message: string, payload: unknown, ctx: Context<S>): Flow<unknown> {
    const { headers } = this.options;
    const target = this.targets.length === 1 ? (this.targets[0] as NodeRef) : this.nextTarget(ctx);
    const { timeout } = this;
    if (this.exempt.has(message)) return yield* ctx.forward(target, message, payload, { timeout });
    const key = this.options.keyOf?.(message, payload) ?? '';
    const cost = this.options.costOf?.(message, payload) ?? 1;
    if (!Number.isInteger(cost) || cost < 1) throw new ConfigError('limiter.costOf', cost, 'an integer of at least 1');
    const decision = yield* this.pass({ message, payload, key, cost }, ctx);
    if (decision.delay > 0) yield* ctx.sleep(decision.delay);
    const reply = yield* this.options.routing === 'failover'
      ? this.toPrimary(message, payload, ctx)
      : ctx.forward(target, message, payload, { timeout });
    return headers === true ? withHeaders(reply, decision) : reply;
  }

  private toPrimary(message: string, payload: unknown, ctx: Context<S>): Flow<unknown> {
    const { targets, timeout } = this;
    const call = { targets, first: ctx.state.preferred ?? 0, message, payload, timeout, propagates: false };
    return preferringCall(ctx, call, { expires: Infinity, attempt: 0, priority: 0, key: '' }, 'failover', {
      get: ({ preferred = 0 }) => preferred,
      set: (state, index) => void (state.preferred = index),
    });
  }

  private nextTarget(ctx: Context<S>): NodeRef {
    const passed = ctx.update((state) => (state.passed = (state.passed ?? 0) + 1));
    const { length } = this.targets;
    return this.targets[(rotationStart(ctx, length) + passed - 1) % length] as NodeRef;
  }

  /** Returns the decision that let the request through, or throws the rejection. */
  private *pass(arrival: Arrival, ctx: Context<S>): Flow<Decision> {
    const behind = this.capacity > 0 ? ctx.state.lines.get(arrival.key) : undefined;
    let decision = behind === undefined ? yield* this.ask(arrival, ctx) : { ...behind.refusal };
    if (behind === undefined && decision.admitted) {
      ctx.count('admitted');
      ctx.narrator?.say(decisionSentence(arrival, decision));
      return decision;
    }
    if (this.grace > 0 && this.tolerates(arrival.key, ctx)) {
      ctx.count('limited');
      ctx.narrator?.say('admits a request over its soft limit');
      return { ...decision, delay: 0 };
    }
    if (this.capacity > 0) decision = yield* this.wait(arrival, decision, ctx);
    ctx.count(decision.admitted ? 'admitted' : 'limited');
    ctx.narrator?.say(decisionSentence(arrival, decision));
    if (decision.admitted) return decision;
    const { limit, remaining, resetAfter, retryAfter } = decision;
    const detail: RateLimited = { limit, remaining, resetAfter, retryAfter };
    throw reject('rate-limited', `${ctx.self.id} is over its limit of ${limit}`, detail);
  }

  private *ask(arrival: Arrival, ctx: Context<S>): Flow<Decision> {
    const decided = this.decide(arrival, ctx);
    return 'admitted' in decided ? decided : yield* decided;
  }

  private tolerates(key: string, ctx: Context<S>): boolean {
    const { grace } = this;
    if (grace === Infinity) return true;
    const now = ctx.clock.monotonic;
    return ctx.update(({ excesses }) => {
      const excess = excesses.get(key);
      if (excess === undefined || now - excess.last >= grace) {
        if (excesses.size >= MAX_EXCESSES) {
          for (const [other, { last }] of [...excesses]) if (now - last >= grace) excesses.delete(other);
        }
        excesses.set(key, { since: now, last: now });
        return true;
      }
      excess.last = now;
      return now - excess.since < grace;
    });
  }

  /** Queues the request until it is admitted or can no longer be admitted in time. */
  private *wait(arrival: Arrival, refusal: Decision, ctx: Context<S>): Flow<Decision> {
    const { key } = arrival;
    const until = ctx.clock.monotonic + this.maxWait;
    const ticket = ctx.update((state) => enter(state, key, refusal, this.capacity));
    if (ticket === 0) return refusal;
    ctx.count('enqueued');
    ctx.narrator?.say(`queues a request${key && ` of ${key}`} that is over the limit`);
    try {
      while (lineOf(ctx.state, key).tickets[0] !== ticket)
        yield* ctx.wait(turn(ticket), Math.max(0, until - ctx.clock.monotonic));
      for (;;) {
        const decision = yield* this.ask(arrival, ctx);
        if (decision.admitted) return decision;
        ctx.update((state) => refused(state, key, decision));
        if (decision.retryAfter > until - ctx.clock.monotonic) return decision;
        yield* ctx.sleep(Math.max(1, decision.retryAfter));
      }
    } catch (error) {
      if (!(error instanceof CallError && error.kind === 'timeout')) throw error;
      const { limit, remaining, resetAfter, retryAfter } = lineOf(ctx.state, key).refusal;
      return { admitted: false, delay: 0, limit, remaining, resetAfter, retryAfter };
    } finally {
      const next = ctx.update((state) => leave(state, key, ticket));
      if (next !== undefined) ctx.signal(turn(next));
    }
  }
}

function decisionSentence({ key }: Arrival, { admitted, limit, remaining }: Decision): string {
  const decision = `${admitted ? 'admits' : 'rejects'} a request${key && ` of ${key}`}`;
  return limit === NEVER ? `${decision} without counting it` : `${decision}, with ${remaining} of ${limit} left`;
}

const turn = (ticket: number): string => `turn ${ticket}`;

/** Adds a request to its key's queue. Returns its ticket, or 0 if the queue is full. */
function enter(state: GateState, key: string, refusal: Decision, places: number): number {
  const line = state.lines.get(key) ?? { tickets: [], refusal: { ...refusal } };
  if (line.tickets.length >= places) return 0;
  state.lines.set(key, line);
  line.tickets.push(state.nextTicket);
  return state.nextTicket++;
}

function lineOf(state: GateState, key: string): Line {
  const line = state.lines.get(key);
  assert(line !== undefined, 'a queue exists while a request waits in it');
  return line;
}

function refused(state: GateState, key: string, decision: Decision): void {
  lineOf(state, key).refusal = { ...decision };
}

/** Removes a ticket from the queue. Returns the new first ticket if that changed. */
function leave(state: GateState, key: string, ticket: number): number | undefined {
  const line = lineOf(state, key);
  const place = line.tickets.indexOf(ticket);
  assert(place >= 0, 'a request leaves its queue only once');
  line.tickets.splice(place, 1);
  if (line.tickets.length === 0) state.lines.delete(key);
  return place === 0 ? line.tickets[0] : undefined;
}

function withHeaders(reply: unknown, { limit, remaining, resetAfter }: Decision): unknown {
  if (limit === NEVER || typeof reply !== 'object' || reply === null || Array.isArray(reply)) return reply;
  const rateLimit: RateLimitHeaders = { limit, remaining, resetAfter };
  return { ...reply, rateLimit };
}
