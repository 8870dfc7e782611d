/**
 * A load balancer: a proxy for any protocol that spreads requests over backends and avoids those that fail.
 *
 * Guarantee: no request is lost while a healthy backend is reachable. An attempt that failed *definitely* (rejected,
 * refused or never connected) is retried on another backend, unless `retryOn` excludes it. After any other timeout or reset the
 * request may have taken effect, so it is retried only if its message is declared idempotent, or `retryOn` includes
 * timeouts. Otherwise the error goes to the caller. This follows `proxy_next_upstream` of nginx.
 *
 * The backend is selected in steps. If there are pools, the request's content selects one. Pools correspond to Envoy's
 * subsets, but are selected by the request instead of by metadata. With `priorities`, a level is selected next
 * (priority-levels.ts). Then the request goes to its session's backend, or to the policy's choice among the healthy
 * backends (health.ts).
 *
 * If the healthy fraction of the pool is below `panic`, all its backends are used (Envoy's panic mode). The remaining
 * backends could not carry the load, and health checks that fail everywhere are probably wrong.
 *
 * A crash loses all state: health data, counts, sessions and in-flight requests. For redundancy, give clients two load
 * balancers (active-active) or use a virtual IP address (active-passive, see vrrp.ts).
 */
import {
  assert,
  CallError,
  ConfigError,
  checkOptions,
  defineModel,
  definiteIfRefused,
  durationText,
  indefinite,
  isPassedOn,
  parsePeriod,
  reject,
  checkFraction,
  wholeNumber,
  checkMethods,
  byName,
  type Actor,
  type CallOptions,
  type Context,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { resultOf } from '../base/result-of.ts';
import { RetryRules } from '../base/retry-on.ts';
import { succeeds } from '../base/attempt.ts';
import { affinity, type Affinity, type StickTable } from './affinity.ts';
import { activeRules, freshBackend, isUsable, passiveRules } from './health.ts';
import type { ActiveRules, BackendState, PassiveRules } from './health.ts';
import type { BackendIdentity, BackendView } from './policy.ts';
import { poolsOf, type Pool } from './pools.ts';
import { priorityLevels, type PriorityLevels } from './priority-levels.ts';
import { ReplyCache, type KeptReplies } from './reply-cache.ts';
import { turnsToSkip, type StaggerState } from './stagger.ts';
import { slowStart, type SlowStart } from './slow-start.ts';
import { TlsTerminator, type TlsSessions } from './tls.ts';
import { VrrpRouter, type VrrpAdvertisement, type VrrpState } from './vrrp.ts';
import { idempotentOf, LOAD_BALANCER_OPTIONS, type LoadBalancerOptions } from './load-balancer-options.ts';

export type { LoadBalancerOptions } from './load-balancer-options.ts';

export interface LoadBalancerState<S> extends StaggerState {
  backends: BackendState[];
  /** The policy state of each pool. The pool of all backends has the name `''`. */
  policies: Record<string, S>;
  sessions: StickTable;
  vrrp: VrrpState | undefined;
  /**
   * The number of backends that probes report as down. With `outUntil`, the end of the last ejection, it usually avoids
   * scanning all backends.
   */
  down: number;
  outUntil: Micros;
  /** The state of the `tls` and `cached` options, if they are used. */
  tls?: TlsSessions;
  replies?: KeptReplies;
}

/**
 * Creates a load balancer that spreads requests over backends by a policy, runs health checks and retries failed
 * attempts on another backend. Counters: `forwarded`, `retried`, `ejected`, `marked down`, `panic`, `rebound`, `probes`, `takeovers`,
 * `handshakes`, `resumptions`, `cached`.
 * @throws ConfigError if an option is invalid.
 */
export function loadBalancer<P, S>(options: LoadBalancerOptions<P, S>): Actor<LoadBalancerState<S>, P> {
  checkOptions(options, LOAD_BALANCER_OPTIONS, 'balancer');
  const behaviour = new BalancerBehaviour<P, S>(options);
  const { active, passive, router } = behaviour;
  const actor: Actor<LoadBalancerState<S>, { vrrpAdvertisement(payload: VrrpAdvertisement): void }> = {
    role: options.role ?? 'balancer',
    vocabulary: { hidden: ['policies', 'ended', 'contrary', 'outUntil'] },
    init: () => behaviour.initial(),
    start(_state, ctx) {
      if (active !== undefined) ctx.setTimer('probe', active.interval);
      if (passive?.comparesRates === true) ctx.setTimer('compareRates', passive.interval);
      router?.start(ctx as Context<never>);
    },
    on: {
      vrrpAdvertisement(state, payload, ctx) {
        if (state.vrrp !== undefined) router?.heard(state.vrrp, payload, ctx as Context<never>);
      },
    },
    forward: (message, payload, ctx) => behaviour.receive(message, payload, ctx),
    timers: {
      probe(_state, ctx) {
        ctx.setTimer('probe', active?.interval ?? 0);
        for (let index = 0; index < options.backends.length; index++) ctx.spawn(behaviour.probe(index, ctx));
      },
      compareRates(state, ctx) {
        ctx.setTimer('compareRates', passive?.interval ?? 0);
        for (const backend of passive?.outliers(state.backends, ctx.clock.monotonic) ?? [])
          behaviour.eject(state, backend, ctx);
      },
      vrrpAdvertise: (_state, ctx) => router?.advertise(ctx as Context<never>),
      vrrpMasterDown(state, ctx) {
        if (state.vrrp !== undefined) router?.takeOver(state.vrrp, ctx as Context<never>);
      },
    },
    ...(router === undefined ? {} : { phase: ({ vrrp }: LoadBalancerState<S>) => vrrp?.role ?? 'backup' }),
  };
  return defineModel(actor) as unknown as Actor<LoadBalancerState<S>, P>;
}

const WEIGHING =
  'smoothWeightedRoundRobin, leastConnections, randomBackend, powerOfChoices, peakEwma, sourceHash and consistentHash';

/** Implements the load balancer's flows. Holds configuration only, no simulation state. */
class BalancerBehaviour<P, S> {
  readonly active: ActiveRules | undefined;
  readonly passive: PassiveRules | undefined;
  readonly router: VrrpRouter | undefined;
  private readonly options: LoadBalancerOptions<P, S>;
  private readonly identities: readonly BackendIdentity[];
  private readonly pools: readonly Pool[];
  private readonly callOptions: CallOptions & { readonly timeout: Micros };
  private readonly attempts: number;
  private readonly totalTimeout: Micros | undefined;
  private readonly retries: RetryRules;
  private readonly idempotent: ReadonlySet<string>;
  private readonly affinity: Affinity | undefined;
  private readonly slowStart: SlowStart | undefined;
  private readonly priorities: PriorityLevels | undefined;
  private readonly panic: number;
  private readonly tls: TlsTerminator | undefined;
  private readonly cached: ReplyCache | undefined;

  constructor(options: LoadBalancerOptions<P, S>) {
    const { backends, policy, weights, attempts = backends.length, passive = {}, panic = 0 } = options;
    this.options = options;
    checkMethods(policy, ['init', 'pick'], 'balancer.policy', 'a policy, such as roundRobin()');
    const { keyOf } = options;
    if (keyOf !== undefined && typeof keyOf !== 'function')
      throw new ConfigError('balancer.keyOf', keyOf, 'a function of a message and its payload');
    if (!Array.isArray(backends) || backends.length === 0)
      throw new ConfigError('balancer.backends', backends, 'at least one backend');
    if (weights !== undefined && (weights.length !== backends.length || weights.some((w) => !(w > 0 && w < Infinity))))
      throw new ConfigError('balancer.weights', weights, `${backends.length} positive numbers, one for each backend`);
    if (weights !== undefined && policy.ignoresWeights === true)
      throw new ConfigError(
        'balancer.weights',
        weights,
        `no weights with ${policy.name}; the policies that support weights are ${WEIGHING}`,
      );
    checkFraction(panic, 'balancer.panic');
    checkFraction(options.phase ?? 0, 'balancer.phase');
    this.identities = backends.map(({ id }, index) => ({ index, id, weight: weights?.[index] ?? 1 }));
    this.pools = poolsOf(options);
    this.panic = panic;
    const { timeout = '1s', connectTimeout, totalTimeout } = options;
    this.callOptions = {
      timeout: parsePeriod(timeout, 'balancer.timeout'),
      ...(connectTimeout !== undefined && { connectTimeout: parsePeriod(connectTimeout, 'balancer.connectTimeout') }),
    };
    this.attempts = wholeNumber(attempts, 'balancer.attempts');
    this.totalTimeout = totalTimeout === undefined ? undefined : parsePeriod(totalTimeout, 'balancer.totalTimeout');
    this.retries = new RetryRules(options.retryOn ?? 'errors', 'balancer.retryOn');
    this.idempotent = idempotentOf(options);
    if (!Array.isArray(options.finalCodes ?? []))
      throw new ConfigError('balancer.finalCodes', options.finalCodes, 'a list of codes');
    this.passive = passive === false ? undefined : passiveRules(passive);
    this.active = options.active && activeRules(options.active);
    this.affinity = options.affinity && affinity(options.affinity);
    this.slowStart = options.slowStart && slowStart(options.slowStart);
    this.priorities = options.priorities && priorityLevels(options.priorities, backends.length);
    this.tls = options.tls && new TlsTerminator(options.tls);
    this.cached = options.cached && new ReplyCache(options.cached);
    this.router = options.vrrp && new VrrpRouter(options.vrrp);
  }

  initial(): LoadBalancerState<S> {
    const policies: Record<string, S> = byName();
    for (const { name, members } of this.pools)
      policies[name] = this.options.policy.init(members.map((index) => this.identities[index] as BackendIdentity));
    return {
      backends: this.identities.map(freshBackend),
      policies,
      sessions: new Map(),
      vrrp: this.router?.initial(),
      down: 0,
      outUntil: 0,
    };
  }

  receive(message: string, payload: unknown, ctx: Context<LoadBalancerState<S>>): Flow<unknown> {
    // Most load balancers only forward, which needs no enclosing flow.
    const onlyForwards = this.router === undefined && this.tls === undefined && this.cached === undefined;
    return onlyForwards ? this.forward(message, payload, ctx) : this.terminate(message, payload, ctx);
  }

  /** Applies the standby role, TLS and the response cache before forwarding. */
  private *terminate(message: string, payload: unknown, ctx: Context<LoadBalancerState<S>>): Flow<unknown> {
    const { router, tls, cached } = this;
    if (router !== undefined && ctx.state.vrrp?.role !== 'master')
      throw reject('standby', `${ctx.self.id} is on standby`);
    if (tls !== undefined) yield* tls.greet(message, payload, ctx);
    const key = cached?.keyOf(message, payload);
    if (cached === undefined || key === undefined) return yield* this.forward(message, payload, ctx);
    const kept = cached.find(key, ctx);
    if (kept !== undefined) return kept[0];
    const askedAt = ctx.clock.monotonic;
    const reply = yield* this.forward(message, payload, ctx);
    cached.keep(key, reply, askedAt, ctx);
    return reply;
  }

  /** Contains no closure, because its variables would then need a heap-allocated scope for each request. */
  private *forward(message: string, payload: unknown, ctx: Context<LoadBalancerState<S>>): Flow<unknown> {
    const request = this.place(message, payload, ctx);
    for (;;) {
      const chosen = this.beginAttempt(request, ctx);
      const sent = ctx.clock.monotonic;
      try {
        const backend = this.options.backends[chosen] as NodeRef;
        const call = ctx.forward(backend, message, payload, this.optionsAt(request, sent));
        yield call;
        const reply = resultOf(call);
        this.ended(ctx, request.pool, chosen, sent, undefined);
        return this.affinity?.write === undefined ? reply : this.affinity.write(reply, backend.id);
      } catch (thrown) {
        if (!(thrown instanceof CallError)) throw thrown;
        const error = definiteIfRefused(thrown);
        const isFinal = this.options.finalCodes?.includes(error.code) === true;
        this.ended(ctx, request.pool, chosen, sent, isFinal ? undefined : error);
        // An earlier attempt may have taken effect, although this one has not.
        request.error = request.error?.definite === false ? (indefinite(error) as CallError) : error;
        if (isFinal) throw request.error;
        request.tried.push(chosen);
        if (!this.isRetried(error, message, payload) || !this.mayRetry(request, ctx)) throw request.error;
      }
    }
  }

  /** Returns the options of an attempt, which ends with the request's `totalTimeout` at the latest. */
  private optionsAt({ deadline }: Placed, now: Micros): CallOptions {
    const { callOptions } = this;
    if (deadline === undefined || deadline - now >= callOptions.timeout) return callOptions;
    return { ...callOptions, timeout: deadline - now };
  }

  private isRetried(error: CallError, message: string, payload: unknown): boolean {
    const { retries, idempotent } = this;
    if (idempotent.has(message)) return retries.coversListed(error);
    if (idempotent.size === 0) retries.requireOp(error, message, payload);
    return retries.covers(error, message, payload);
  }

  private place(message: string, payload: unknown, ctx: Context<LoadBalancerState<S>>): Placed {
    const { keyOf, poolOf } = this.options;
    const pool = this.poolNamed(poolOf === undefined ? '' : poolOf(message, payload)) ?? this.poolNamed('');
    if (pool === undefined) throw reject('no-route', `${ctx.self.id} has no pool for this request`);
    return {
      pool,
      key: keyOf?.(message, payload) ?? '',
      session: this.affinity?.sessionOf?.(message, payload) ?? '',
      cookie: this.affinity?.cookie?.(message, payload),
      deadline: this.totalTimeout === undefined ? undefined : ctx.clock.monotonic + this.totalTimeout,
      tried: [],
      error: undefined,
    };
  }

  /** Counts an attempt and returns the index of its backend. */
  private beginAttempt(request: Placed, ctx: Context<LoadBalancerState<S>>): number {
    const chosen = ctx.update((state) => this.choose(state, request, ctx));
    ctx.count(request.tried.length === 0 ? 'forwarded' : 'retried');
    if (request.tried.length > 0) ctx.narrator?.say(`retries a request on ${this.options.backends[chosen]?.id}`);
    return chosen;
  }

  private mayRetry({ pool, tried, deadline }: Placed, ctx: Context<LoadBalancerState<S>>): boolean {
    if (deadline !== undefined && ctx.clock.monotonic >= deadline) return false;
    if (tried.length >= Math.min(this.attempts, pool.members.length)) return false;
    const { backends, discovery } = this.options;
    const isUntried = (index: number): boolean => !tried.includes(index) && ctx.isEndpoint(backends[index] as NodeRef);
    return discovery !== true || pool.members.some(isUntried);
  }

  private poolNamed(name: string | undefined): Pool | undefined {
    for (const pool of this.pools) if (pool.name === name) return pool;
    return undefined;
  }

  /**
   * Selects a backend that this request has not tried: the session's backend if possible, or else the policy's choice.
   */
  private choose(state: LoadBalancerState<S>, request: Placed, ctx: Context<LoadBalancerState<S>>): number {
    const now = ctx.clock.monotonic;
    const { policy, phase } = this.options;
    const candidates = this.isUnrestricted(state, request, now)
      ? state.backends
      : this.candidates(state, request, now, ctx);
    const stuck = this.stuckTo(state, request, now);
    let chosen = stuck === undefined ? undefined : indexAmong(candidates, stuck);
    if (chosen === undefined) {
      if (stuck !== undefined) ctx.count('rebound');
      if (stuck !== undefined) ctx.narrator?.say('moves a sticky session to another backend');
      const placing = { key: request.key, now, random: ctx.random };
      const { name } = request.pool;
      const isStaggered = phase !== undefined && request.tried.length === 0;
      const skipped = isStaggered ? turnsToSkip(state, name, candidates, phase, ctx.random) : 0;
      for (let turn = 0; turn < skipped; turn++) policy.pick(state.policies[name] as S, candidates, placing);
      chosen = policy.pick(state.policies[name] as S, candidates, placing);
    }
    const backend = state.backends[chosen];
    if (backend === undefined)
      throw new ConfigError(`balancer.policy ${policy.name}`, chosen, 'the index of a candidate');
    backend.inFlight++;
    if (request.session !== '') this.affinity?.stick(state.sessions, request.session, chosen, now);
    return chosen;
  }

  /** Returns true if every backend is a candidate with its full weight, which is the common case. */
  private isUnrestricted(state: LoadBalancerState<S>, { pool, tried }: Placed, now: Micros): boolean {
    const isFixed = this.options.discovery !== true && this.priorities === undefined && this.slowStart === undefined;
    const isHealthy = state.down === 0 && state.outUntil <= now;
    return isFixed && isHealthy && tried.length === 0 && pool.members.length === state.backends.length;
  }

  /**
   * Returns the untried healthy backends of the pool. In panic mode, or if there are none and it fails open, returns
   * all untried backends.
   */
  private candidates(
    { backends, down, outUntil }: LoadBalancerState<S>,
    { pool, tried, error }: Placed,
    now: Micros,
    ctx: Context<LoadBalancerState<S>>,
  ): readonly BackendView[] {
    const { members } = pool;
    const inPool =
      members.length === backends.length ? backends : members.map((index) => backends[index] as BackendState);
    const all = this.options.discovery === true ? this.discovered(inPool, now, ctx) : inPool;
    const level = this.priorities?.choose(
      all,
      (one) => isUsable(one, now),
      ({ index }) => tried.includes(index),
      ctx.random,
    );
    const whole = level?.members ?? all;
    const healthy = down === 0 && outUntil <= now ? whole.length : whole.filter((one) => isUsable(one, now)).length;
    const panics = level?.mayPanic !== false && healthy < this.panic * whole.length;
    const untried = tried.length === 0 ? whole : whole.filter(({ index }) => !tried.includes(index));
    assert(untried.length > 0, 'a request is retried only while a backend is untried');
    const usable = panics || healthy === whole.length ? untried : untried.filter((one) => isUsable(one, now));
    if (usable.length === 0 && this.options.failOpen === false)
      throw error ?? reject('no-healthy-backend', `${ctx.self.id} has no healthy backend`);
    if (panics || usable.length === 0) ctx.count('panic');
    if (panics || usable.length === 0) ctx.narrator?.say('ignores health, because too few backends are healthy');
    return this.starting(usable.length === 0 ? untried : usable, now);
  }

  /** Returns the backends that are published as ready. One that has just joined begins its slow start. */
  private discovered(
    backends: readonly BackendState[],
    now: Micros,
    ctx: Context<LoadBalancerState<S>>,
  ): readonly BackendState[] {
    const listed = backends.filter((backend) => {
      const isListed = ctx.isEndpoint(this.options.backends[backend.index] as NodeRef);
      if (isListed && backend.isWithdrawn === true) backend.backAt = now;
      backend.isWithdrawn = !isListed;
      return isListed;
    });
    if (listed.length === 0) throw reject('no-endpoints', `${ctx.self.id} has no ready backend`);
    return listed;
  }

  /** Returns the backends with reduced weights for those that are in slow start. */
  private starting(backends: readonly BackendState[], now: Micros): readonly BackendView[] {
    const { slowStart: start } = this;
    if (start === undefined) return backends;
    const starts = ({ backAt }: BackendState): boolean => backAt !== undefined && now - backAt < start.window;
    if (!backends.some(starts)) return backends;
    return backends.map((one) => {
      const { index, id, inFlight, weight, backAt } = one;
      return { index, id, inFlight, weight: starts(one) ? weight * start.share(now - (backAt as Micros)) : weight };
    });
  }

  private stuckTo(state: LoadBalancerState<S>, { session, cookie }: Placed, now: Micros): number | undefined {
    if (cookie !== undefined) return indexOfId(this.identities, cookie);
    return session === '' ? undefined : this.affinity?.find(state.sessions, session, now);
  }

  private ended(
    ctx: Context<LoadBalancerState<S>>,
    pool: Pool,
    chosen: number,
    sent: Micros,
    error: CallError | undefined,
  ): void {
    const now = ctx.clock.monotonic;
    ctx.update((state) => {
      const backend = state.backends[chosen] as BackendState;
      assert(backend.inFlight > 0, 'an attempt ends only once');
      backend.inFlight--;
      // A backend that accepts no connection has not rejected the request.
      const refused = error?.definite === true && error.kind !== 'timeout' && error.kind !== 'reset';
      const { passive } = this;
      const { policy } = this.options;
      if (policy.ended !== undefined) {
        const ending = { ok: error === undefined, refused, latency: now - sent, now };
        policy.ended(state.policies[pool.name] as S, chosen, ending);
      }
      if (passive === undefined) return;
      if (error === undefined) passive.succeeded(backend);
      else if ((passive.refusals || !(refused || isPassedOn(error))) && passive.failed(backend, now))
        this.eject(state, backend, ctx);
    });
  }

  eject(state: LoadBalancerState<S>, backend: BackendState, ctx: Context<LoadBalancerState<S>>): void {
    if (this.passive?.eject(backend, state.backends, ctx.clock.monotonic) !== true) return;
    state.outUntil = Math.max(state.outUntil, backend.ejectedUntil);
    ctx.count('ejected');
    const length = Math.round((backend.ejectedUntil - ctx.clock.monotonic) / 1_000) * 1_000;
    ctx.note(`ejects ${backend.id} for ${durationText(length)}`);
  }

  /** Runs one active health check of a backend. */
  *probe(index: number, ctx: Context<LoadBalancerState<S>>): Flow {
    const { active } = this;
    if (active === undefined) return;
    if (this.options.discovery === true && !ctx.isEndpoint(this.options.backends[index] as NodeRef)) return;
    const healthy = yield* succeeds(
      ctx.forward(this.options.backends[index] as NodeRef, active.message, {}, { timeout: active.timeout }),
    );
    ctx.count('probes');
    ctx.update((state) => {
      const backend = state.backends[index] as BackendState;
      if (!active.probed(backend, healthy, ctx.clock.monotonic)) {
        if (backend.up && !healthy)
          ctx.narrator?.say(
            `has seen ${backend.contrary} of ${active.down} failed checks of ${backend.id}, which stays in use`,
          );
        return;
      }
      state.down += healthy ? -1 : 1;
      assert(state.down >= 0 && state.down <= state.backends.length, '`down` counts the backends that are down');
      if (!healthy) ctx.count('marked down');
      ctx.note(`${backend.id} is ${healthy ? 'up' : 'down'}`);
    });
  }
}

/** The routing data of a request in progress. */
interface Placed {
  readonly pool: Pool;
  readonly key: string;
  /** The session id, or `''` if there is none. */
  readonly session: string;
  readonly cookie: string | undefined;
  /** The end of its `totalTimeout`, on the monotonic clock. */
  readonly deadline: Micros | undefined;
  /** The backends on which this request has already failed. */
  readonly tried: number[];
  /** The failure of the last attempt. It is definite only if all were. */
  error: CallError | undefined;
}

const indexAmong = (candidates: readonly BackendView[], wanted: number): number | undefined =>
  candidates.find(({ index }) => index === wanted)?.index;

const indexOfId = (identities: readonly BackendIdentity[], wanted: string): number =>
  identities.findIndex(({ id }) => id === wanted);
