/**
 * A bulkhead: a limit on concurrent calls, with a bounded queue. However slow one dependency becomes, it can block only
 * that many of the caller's threads, and the rest remain free for other work (Nygard, "Release It!"; resilience4j's
 * Bulkhead and ThreadPoolBulkhead; Hystrix). With an adaptive limit, it is Netflix's concurrency limiter.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  parsePeriod,
  wholeNumber,
  checkMethods,
  type OptionFields,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/index.ts';
import { until } from './chain.ts';
import { fixedLimit, type ConcurrencyLimit } from './concurrency-limit.ts';
import { nodeContext, refused, type Policy, type PolicyHost } from './policy.ts';

export interface BulkheadOptions<S> {
  /**
   * The maximum number of concurrent calls, at least 1, or an adaptive limit such as `aimdLimit()`.
   * @defaultValue `25`
   */
  readonly limit?: number | ConcurrencyLimit<S>;
  /**
   * The number of calls that may wait in a FIFO queue.
   * @defaultValue `0`
   */
  readonly queue?: number;
  /**
   * The maximum time that a call waits in the queue.
   * @defaultValue Until the caller's deadline.
   */
  readonly maxWait?: Duration;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'bulkhead'`
   */
  readonly name?: string;
  /**
   * Makes it a connection pool for these nodes. Its idle connections count towards their `maxConnections`.
   * @defaultValue It keeps no connections.
   */
  readonly connectsTo?: readonly NodeRef[];
}

const BULKHEAD_OPTIONS: OptionFields<BulkheadOptions<never>> = {
  limit: true,
  queue: true,
  maxWait: true,
  name: true,
  connectsTo: true,
};

export interface BulkheadState<S> {
  inFlight: number;
  /** The tickets of the waiting calls, oldest first. */
  queue: number[];
  next: number;
  limit: S;
}

/**
 * Creates a bulkhead, which limits concurrent calls so that one slow dependency cannot exhaust its caller. Counter:
 * `<name> refused`. Gauges: `<name>` for calls in progress, and `<name> limit` if the limit adapts. Error code:
 * `bulkhead-full`.
 * @throws ConfigError if an option is invalid.
 */
export function bulkhead<S = null>(options: BulkheadOptions<S> = {}): Policy<BulkheadState<S>> {
  checkOptions(options, BULKHEAD_OPTIONS, 'bulkhead');
  const { name = 'bulkhead', queue = 0, connectsTo = [] } = options;
  if (!Array.isArray(connectsTo) || connectsTo.some((node: NodeRef | undefined) => typeof node?.index !== 'number'))
    throw new ConfigError(`${name}.connectsTo`, connectsTo, 'a list of nodes');
  const given = options.limit ?? 25;
  const limit = typeof given === 'number' ? (fixedLimit(given) as unknown as ConcurrencyLimit<S>) : given;
  checkMethods(limit, ['init', 'current'], `${name}.limit`, 'an integer of at least 1, or a limit such as aimdLimit()');
  if (queue !== 0) wholeNumber(queue, `${name}.queue`, { max: Infinity });
  const maxWait = options.maxWait === undefined ? Infinity : parsePeriod(options.maxWait, `${name}.maxWait`);
  const compartments = new Compartments(limit, queue, maxWait);
  return {
    name,
    init: () => ({ inFlight: 0, queue: [], next: 0, limit: limit.init() }),
    *around(call, scope, host) {
      const { ctx } = host;
      const ticket = host.update((state) => compartments.enter(state, host));
      if (ticket >= 0) narrateWait(connectsTo[0], name, nodeContext(ctx));
      if (ticket >= 0) yield* compartments.wait(ticket, scope.expires, host);
      if (connectsTo.length > 0) nodeContext(ctx).connections.poolTo(connectsTo, limit.current(host.read().limit));
      const began = ctx.clock.monotonic;
      // Stays undefined if the call is cancelled, which says nothing about the callee.
      let ok: boolean | undefined;
      try {
        const answer = yield* call(scope);
        ok = true;
        return answer;
      } catch (error) {
        ok = false;
        throw error;
      } finally {
        const now = ctx.clock.monotonic;
        host.update((state) => {
          if (ok !== undefined) limit.ended(state.limit, { ok, latency: now - began, now }, state.inFlight);
          compartments.leave(state, host);
        });
      }
    },
  };
}

function narrateWait(callee: NodeRef | undefined, name: string, { narrator }: Context): void {
  narrator?.say(`waits for ${callee ? `a connection to ${narrator.componentOf(callee)}` : `a place in its ${name}`}`);
}

const ENTERED = -1;

/** Manages the slots and the queue of a bulkhead. Holds configuration only, no simulation state. */
class Compartments<S> {
  private readonly limit: ConcurrencyLimit<S>;
  private readonly places: number;
  private readonly maxWait: Micros;

  constructor(limit: ConcurrencyLimit<S>, places: number, maxWait: Micros) {
    this.limit = limit;
    this.places = places;
    this.maxWait = maxWait;
  }

  /** Takes a slot and returns ENTERED, or queues the call and returns its ticket. */
  enter(state: BulkheadState<S>, host: PolicyHost<unknown>): number {
    if (state.queue.length === 0 && state.inFlight < this.limit.current(state.limit)) {
      state.inFlight++;
      this.show(state, host);
      this.meter(state, host).recordWait(0);
      return ENTERED;
    }
    if (state.queue.length >= this.places) throw this.full(state, host);
    const ticket = state.next++;
    state.queue.push(ticket);
    this.meter(state, host).setQueue(state.queue.length);
    return ticket;
  }

  *wait(ticket: number, expires: number, host: PolicyHost<BulkheadState<S>>): Flow {
    const { ctx } = host;
    const arrived = ctx.clock.monotonic;
    const endWait = nodeContext(ctx).beginWait(this.meter(host.read(), host).waitName, ticket);
    let entered = false;
    try {
      yield* ctx.wait(host.named(`turn ${ticket}`), Math.min(this.maxWait, until(expires, ctx.clock.monotonic)));
      entered = true;
    } catch (error) {
      if (error instanceof CallError) throw this.full(host.read(), host);
      throw error;
    } finally {
      endWait();
      this.meter(host.read(), host).recordWait(ctx.clock.monotonic - arrived);
      if (!entered) host.update((state) => this.giveUp(state, ticket, host));
    }
  }

  /**
   * Removes a call that stopped waiting. If it was granted a slot at the same instant, the slot goes to the next call.
   */
  private giveUp(state: BulkheadState<S>, ticket: number, host: PolicyHost<unknown>): void {
    const at = state.queue.indexOf(ticket);
    if (at >= 0) state.queue.splice(at, 1);
    else this.leave(state, host);
    this.meter(state, host).setQueue(state.queue.length);
  }

  leave(state: BulkheadState<S>, host: PolicyHost<unknown>): void {
    state.inFlight--;
    const limit = this.limit.current(state.limit);
    while (state.inFlight < limit && state.queue.length > 0) {
      state.inFlight++;
      host.ctx.signal(host.named(`turn ${state.queue.shift()}`));
    }
    this.show(state, host);
  }

  private meter(state: BulkheadState<S>, { ctx, named }: PolicyHost<unknown>): ReturnType<Context['resource']> {
    return nodeContext(ctx).resource(named(''), this.limit.current(state.limit));
  }

  private show(state: BulkheadState<S>, host: PolicyHost<unknown>): void {
    const { ctx, named } = host;
    const meter = this.meter(state, host);
    ctx.gauge(named(''), state.inFlight);
    if (this.limit.name !== 'fixed') {
      const limit = this.limit.current(state.limit);
      ctx.gauge(named('limit'), limit);
      meter.resize(limit);
    }
    meter.setBusy(state.inFlight);
    meter.setQueue(state.queue.length);
  }

  private full(state: BulkheadState<S>, host: PolicyHost<unknown>): CallError {
    this.meter(state, host).countRejection();
    host.ctx.count(host.named('refused'));
    return refused('bulkhead-full', `the ${host.named('')} of ${host.ctx.self.id} is full`);
  }
}
