/**
 * A server's downstream calls, synchronous or asynchronous, with timeouts, retries, resilience policies and
 * cache-aside.
 */
import { CallError, ConfigError, checkOptions, oneOf, parseDuration, checkFraction } from '../../sim/index.ts';
import type { CallOptions, Context, Flow, Micros, NodeRef, Op, Waitable } from '../../sim/index.ts';
import { ASIDE_OPTIONS, Aside, type AsideState } from '../cache/cache-aside-core.ts';
import { preferringCall, ROUTINGS, type Preference } from '../client/routing.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { innerContext } from '../base/inner-context.ts';
import { PolicyChain, type PolicyStates } from '../resilience/chain.ts';
import type { CallScope } from '../resilience/policy.ts';
import { targetedCall, type TargetedCall } from '../resilience/targeted-call.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import { callFilter } from './call-filter.ts';
import { CALL_OPTIONS, PROPAGATIONS, type DownstreamCall } from './server-options.ts';
import type { Guard, Guarded } from './server-state.ts';
import type { ServiceRequest } from '../base/service-protocol.ts';

/** A request whose local work is finished. */
export interface Served {
  readonly payload: ServiceRequest;
  /** The caller's deadline on the node's clock, or `Infinity`. */
  readonly expires: number;
  /** True if the request was an `ask`. Its downstream calls are then `ask` too, and their response is passed back. */
  readonly asked: boolean;
}

interface Call extends DownstreamCall {
  readonly targets: readonly NodeRef[];
  readonly attemptTimeout: Micros;
  readonly chance: number;
  readonly wants: ((request: ServiceRequest) => boolean) | undefined;
  readonly chain: PolicyChain | undefined;
  readonly aside: Aside | undefined;
  /** The index of this call's policy states in the server's state. */
  readonly place: number;
  /** The number of earlier calls to the same target. Each call needs its own idempotency key. */
  readonly nth: number;
}

/** Makes the downstream calls of a node with state `S`. Holds configuration only, no simulation state. */
export class Downstream<S extends Guarded> {
  /** Whether any call needs state, for policies or a cache. */
  readonly isGuarded: boolean;
  private readonly calls: readonly Call[];
  private readonly parallel: boolean;

  /**
   * `firstPlace` is the index of the first call's policy states in the server's state.
   * @throws ConfigError if a call is invalid.
   */
  constructor(given: readonly DownstreamCall[], parallel: boolean, firstPlace: number, where = 'server.calls') {
    if (!Array.isArray(given)) throw new ConfigError(where, given, 'a list of calls');
    const calls = (given as readonly DownstreamCall[]).map((call, i) =>
      checkOptions(call, CALL_OPTIONS, `${where}[${i}]`),
    );
    this.parallel = parallel;
    const targets = calls.map((call, i) => targetsOf(call, `${where}[${i}]`));
    this.calls = calls.map((call, i) => ({
      ...call,
      targets: targets[i] as readonly NodeRef[],
      attemptTimeout: parseDuration(call.timeout ?? '1s', `${where}.timeout`),
      chance: checkFraction(call.share ?? 1, `${where}.share`),
      wants: call.only && callFilter(call.only, `${where}[${i}].only`),
      chain: isPlain(call) ? undefined : new PolicyChain(call.policies ?? [], `${where}[${i}].policies`),
      aside: asideOf(call, `${where}[${i}].cached`),
      place: firstPlace + i,
      nth: targets.slice(0, i).filter(([first]) => first?.id === targets[i]?.[0]?.id).length,
    }));
    this.isGuarded = this.calls.some(({ chain, aside }) => chain !== undefined || aside !== undefined);
  }

  /** Returns the initial policy states of each call. */
  init(): Pick<Guard, 'states' | 'preferred'> {
    const states = this.calls.map(({ chain, aside }) => [
      ...(chain?.init() ?? []),
      ...(aside === undefined ? [] : [aside.init()]),
    ]);
    const sticks = this.calls.some(({ routing }) => isSticky(routing));
    return { states, ...(sticks ? { preferred: this.calls.map(() => 0) } : {}) };
  }

  /** Returns the initial state for a node that has no policies other than those of its calls. */
  initial({ clock }: Pick<Context, 'clock'>): Guarded {
    return this.isGuarded ? { guard: { booted: clock.monotonic, nextCall: 0, ...this.init() } } : {};
  }

  /**
   * Starts the asynchronous calls. Returns a waitable that makes the synchronous ones and yields the response of the
   * last required call, or undefined if there are no synchronous calls.
   */
  make(served: Served, ctx: Context<S>): Waitable<unknown> | undefined {
    let only: Call | undefined;
    let several: Call[] | undefined;
    for (const call of this.calls) {
      if (call.wants?.(served.payload) === false || !ctx.random.chance(call.chance)) continue;
      if (call.async === true) ctx.spawn(this.alone(call, served, ctx));
      else if (only === undefined) only = call;
      else (several ??= [only]).push(call);
    }
    if (several !== undefined) {
      return this.parallel ? this.sideBySide(several, served, ctx) : this.oneByOne(several, served, ctx);
    }
    return only && this.call(only, served, ctx);
  }

  private *oneByOne(calls: readonly Call[], served: Served, ctx: Context<S>): Flow<unknown> {
    let last: unknown;
    for (const call of calls) last = (yield* this.call(call, served, ctx)) ?? last;
    return last;
  }

  private sideBySide(calls: readonly Call[], served: Served, ctx: Context<S>): Waitable<unknown> {
    const made = ctx.all(calls.map((call) => this.flow(call, served, ctx)));
    return served.asked ? lastOf(made) : made;
  }

  /** Makes an asynchronous call, which can outlive its request and so ignores the request's deadline. */
  private *alone(call: Call, served: Served, ctx: Context<S>): Flow {
    try {
      yield* this.call(call, { ...served, expires: Infinity }, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('async-failed');
    }
  }

  private call(call: Call, served: Served, ctx: Context<S>): Waitable<unknown> {
    // Most calls are a single operation, and a wrapper flow would double their cost.
    return call.chain === undefined && call.aside === undefined && call.optional !== true
      ? this.plain(call, served, ctx)
      : this.flow(call, served, ctx);
  }

  /** Makes a call and returns its response, or undefined if the call is optional. */
  private *flow(call: Call, served: Served, ctx: Context<S>): Flow<unknown> {
    const { aside, chain, optional } = call;
    const ask = (): Waitable<unknown> =>
      chain === undefined ? this.plain(call, served, ctx) : this.guarded(call, chain, served, ctx);
    try {
      const answer: unknown = yield* aside === undefined ? ask() : this.cached(call, aside, ask, served, ctx);
      return optional === true ? undefined : answer;
    } catch (error) {
      if (optional === true && error instanceof CallError) return undefined;
      throw error;
    }
  }

  private plain(call: Call, served: Served, ctx: Context<S>): Op<unknown> {
    const left = served.expires - ctx.clock.monotonic;
    const timeout = Math.max(0, Math.min(call.attemptTimeout, left));
    const payload = passedOn(call, served, served.payload);
    const passed = left === Infinity || (call.payload !== undefined && !served.asked);
    const options: CallOptions = { timeout, ...(call.retry === undefined ? {} : { retry: call.retry }) };
    return ctx.forward(
      call.targets[0] as NodeRef,
      messageOf(call, served),
      passed ? payload : { ...(payload as object), within: timeout },
      options,
    );
  }

  private *guarded(call: Call, chain: PolicyChain, served: Served, ctx: Context<S>): Flow<unknown> {
    const { targets, place, attemptTimeout, propagates = 'when-known', routing } = call;
    const { payload, expires } = served;
    // The request's own id and tie apply only between its caller and this server.
    const { id: _id, tie: _tie, within: _within, ...own } = payload;
    const n = ctx.update((state) => guardOf(state).nextCall++);
    const target: TargetedCall = {
      targets,
      first: firstOf(call, n, ctx),
      message: messageOf(call, served),
      payload: passedOn(call, served, own),
      timeout: attemptTimeout,
      propagates: propagates === 'always' || (propagates === 'when-known' && expires !== Infinity),
      ...(call.cancels === true ? { id: `${ctx.self.id}/${ctx.state.guard?.booted}/${n}` } : {}),
    };
    const scope = { expires, attempt: 0, priority: payload.priority ?? 0, key: payload.key ?? '' };
    const label = targets.length === 1 ? (targets[0] as NodeRef).id : `${(targets[0] as NodeRef).id}…`;
    const placeOf = (state: S): PolicyStates => guardOf(state).states[place] as PolicyStates;
    const attempt = (now: CallScope): Flow<unknown> =>
      isSticky(routing)
        ? preferringCall(ctx, target, now, routing, preferenceAt<S>(place))
        : targetedCall(ctx, target, now);
    return yield* chain.run(attempt, scope, ctx, placeOf, label);
  }

  /** Makes a call through the cache. Requests without a key and `do` requests bypass it. */
  private *cached(
    { place, chain, cachePrefix = '' }: Call,
    aside: Aside,
    ask: () => Waitable<unknown>,
    { payload }: Served,
    ctx: Context<S>,
  ): Flow<unknown> {
    const { key, op = 'read', value } = payload as Partial<ComponentRequest>;
    if (key === undefined || op === 'do') return yield* ask();
    const at = chain?.policies.length ?? 0;
    const inner = innerContext(ctx, (state: S) => (guardOf(state).states[place] as PolicyStates)[at] as AsideState);
    if (op === 'write') return yield* aside.writes.write(cachePrefix + key, ask, () => value, inner);
    const read = yield* aside.reads.get(cachePrefix + key, () => foundIn(ask()), inner);
    return { value: read.found ? read.value : null };
  }
}

/** Returns the policy state, which exists whenever a call needs it. */
const guardOf = (state: Guarded): Guard => state.guard as Guard;

const messageOf = ({ message }: Call, { asked }: Served): string => message ?? (asked ? 'ask' : 'request');

/** Builds the downstream payload. Each further call to the same target gets a derived idempotency key. */
function passedOn({ payload: given, nth }: Call, { asked }: Served, own: object): unknown {
  const payload: unknown = typeof given === 'function' ? given(own) : given;
  if (!asked) return payload ?? own;
  const { operation } = own as Partial<ComponentRequest>;
  const named = nth > 0 && operation !== undefined ? { operation: `${operation}/${nth}` } : {};
  return payload === undefined && nth === 0 ? own : { ...own, ...named, ...(payload as object) };
}

function firstOf<S extends Guarded>({ routing, targets, place }: Call, n: number, ctx: Context<S>): number {
  if (routing === 'random') return ctx.random.int(targets.length);
  if (routing === 'in-order') return 0;
  if (isSticky(routing)) return ctx.state.guard?.preferred?.[placeAmongCalls(ctx.state, place)] ?? 0;
  return n % targets.length;
}

/**
 * Converts a policy state index to a call index. Admission states can precede those of the calls, but `preferred` has
 * entries only for calls.
 */
const placeAmongCalls = (state: Guarded, place: number): number => {
  const { states, preferred = [] } = guardOf(state);
  return place - (states.length - preferred.length);
};

const isSticky = (routing: Call['routing']): routing is 'sticky' | 'failover' =>
  routing === 'sticky' || routing === 'failover';

/** Accesses the preferred target of the call with this index. */
const preferenceAt = <S extends Guarded>(place: number): Preference<S> => ({
  get: (state) => guardOf(state).preferred?.[placeAmongCalls(state, place)] ?? 0,
  set(state, index) {
    const { preferred } = guardOf(state);
    if (preferred !== undefined) preferred[placeAmongCalls(state, place)] = index;
  },
});

function* lastOf(made: Op<unknown[]>): Flow<unknown> {
  const answers = yield* made;
  return answers.findLast((answer) => answer !== undefined);
}

/** Converts a store's `ask` response to the form that a cache stores. */
function* foundIn(asked: Waitable<unknown>): Flow<KvFound> {
  const { value } = ((yield* asked) ?? {}) as Partial<ComponentResponse>;
  return value === undefined || value === null ? { found: false } : { found: true, value };
}

/**
 * Returns the targets of a call.
 * @throws ConfigError if an option is invalid.
 */
function targetsOf(call: DownstreamCall, where: string): readonly NodeRef[] {
  const { target, propagates, routing } = call;
  const targets = Array.isArray(target) ? (target as readonly NodeRef[]) : [target as NodeRef];
  if (targets.length === 0 || targets.some((one) => typeof one?.id !== 'string'))
    throw new ConfigError(`${where}.target`, target, 'a node, or a list of at least one');
  if (propagates !== undefined) oneOf(propagates, PROPAGATIONS, `${where}.propagates`);
  if (routing !== undefined) oneOf(routing, ROUTINGS, `${where}.routing`);
  return targets;
}

/**
 * Creates the cache-aside logic of a call, if it has a cache.
 * @throws ConfigError if an option is invalid.
 */
function asideOf({ cached }: DownstreamCall, where: string): Aside | undefined {
  if (cached === undefined) return undefined;
  return new Aside(checkOptions(cached, ASIDE_OPTIONS, where), where);
}

/** Returns whether a call has one target and needs nothing but a timeout and retries. */
const isPlain = ({ target, policies, cancels, propagates }: DownstreamCall): boolean =>
  !Array.isArray(target) && policies === undefined && cancels === undefined && propagates === undefined;
