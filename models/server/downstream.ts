/**
 * A server's downstream calls, synchronous or asynchronous, with timeouts, retries, resilience policies and
 * cache-aside.
 */
import { CallError } from '../../sim/index.ts';
import type { CallOptions, Context, Flow, NodeRef, Op, Waitable } from '../../sim/index.ts';
import type { Aside, AsideState } from '../cache/cache-aside-core.ts';
import { instanceIndex, preferringCall, rotationStart, type Preference } from '../client/routing.ts';
import {
  asRead,
  CONFLICT,
  declinedBy,
  identityOf,
  isDeclined,
  type ComponentRequest,
  type ComponentResponse,
} from '../base/component-request.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import { innerContext, type Inner } from '../base/inner-context.ts';
import type { PolicyChain, PolicyStates } from '../resilience/chain.ts';
import type { Attempt, CallScope } from '../resilience/policy.ts';
import { targetedCall, type TargetedCall } from '../resilience/targeted-call.ts';
import type { KvFound } from '../storage/kv-protocol.ts';
import type { CallCandidates } from './call-candidates.ts';
import type { DownstreamCall } from './call-options.ts';
import { compileCalls, type Call, type Pool } from './compiled-calls.ts';
import { isTransaction, transactionOf, updateInTwoCalls } from './read-modify-write.ts';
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

/** Makes the downstream calls of a node with state `S`. Holds configuration only, no simulation state. */
export class Downstream<S extends Guarded> {
  /** Whether any call needs state, for policies or a cache. */
  readonly isGuarded: boolean;
  private readonly calls: readonly Call[];
  private readonly candidates: CallCandidates;
  /** The calls that own policy states, in the order of those states. */
  private readonly stateful: readonly Call[];
  private readonly pools: readonly Pool[];
  /** Each node's views of its cache states, by `place`. A view holds no state, and is costly to create. */
  private readonly views = new WeakMap<Context<S>, Inner<AsideState>[]>();
  private readonly parallel: boolean;
  /** Whether some calls overlap although the node makes its calls in order. */
  private readonly hasStages: boolean;
  /** The same for all nodes that make the same calls, such as the instances of a service. */
  private readonly fingerprint: number;

  /**
   * `firstPlace` is the index of the first call's policy states in the server's state, and `firstPool` that of the first pool.
   * @throws ConfigError if a call is invalid.
   */
  constructor(
    given: readonly DownstreamCall[],
    parallel: boolean,
    firstPlace: number,
    where = 'server.calls',
    firstPool = 0,
  ) {
    this.parallel = parallel;
    ({
      calls: this.calls,
      candidates: this.candidates,
      stateful: this.stateful,
      pools: this.pools,
    } = compileCalls(given, firstPlace, where, firstPool));
    this.fingerprint = murmur3(this.calls.map(({ targets, chance }) => `${targets[0]?.id} ${chance}`).join());
    this.isGuarded = this.calls.some(needsState);
    this.hasStages = !parallel && this.calls.some((call) => call.parallel === true || call.async === 'in-order');
  }

  /** Returns the initial policy states of each call. */
  init(): Pick<Guard, 'states' | 'preferred' | 'pools'> {
    const states = this.stateful.map(({ chain, aside }) => [
      ...(chain?.init() ?? []),
      ...(aside === undefined ? [] : [aside.init()]),
    ]);
    const sticks = this.stateful.some(({ routing }) => isSticky(routing));
    return {
      states,
      ...(sticks ? { preferred: this.stateful.map(() => 0) } : {}),
      ...(this.pools.length === 0 ? {} : { pools: this.pools.map(({ chain }) => chain.init()) }),
    };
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
    const { calls } = this;
    if (calls.length === 0) return undefined;
    let only: Call | undefined;
    let several: Call[] | undefined;
    let isMade = false;
    const candidates = this.candidates(served.payload);
    for (let n = 0; n < candidates.length; n++) {
      const i = candidates[n] as number;
      const call = calls[i] as Call;
      if (call.wants?.(served.payload) === false) continue;
      if (!call.isRepeat) isMade = call.chance === 1 || ctx.chanceFor(this.subjectOf(i, served.payload), call.chance);
      if (isMade && !call.isRepeat && (call.times ?? 1) > 1)
        ctx.narrator?.say(`makes ${call.times} calls to ${calleeOf(call, ctx)}${ctx.narrator.forSender}`);
      if (!isMade || call.ownsKey?.(repeated(call, served).payload) === false) continue;
      // An `in-order` call has nothing to wait for if no call precedes it.
      if (call.async === true || (call.async === 'in-order' && (only === undefined || this.parallel)))
        ctx.spawn(this.alone(call, served, ctx));
      else if (only === undefined) only = call;
      else (several ??= [only]).push(call);
    }
    if (several !== undefined) {
      if (this.hasStages) return this.inStages(several, served, ctx);
      return this.parallel ? this.sideBySide(several, served, ctx) : this.oneByOne(several, served, ctx);
    }
    return only && this.call(only, served, ctx);
  }

  /** Identifies one call of a request, so that a retry has the same `share` and the same cache miss, even at another instance. */
  private subjectOf(call: number | string, payload: ServiceRequest): string | undefined {
    const request = identityOf(payload);
    return request && `${this.fingerprint} ${call} ${request} ${payload.key}`;
  }

  /** Reads from each target through its call, with the call's timeout and policies, but without a cache or a fallback. */
  *probe(targets: readonly NodeRef[], ctx: Context<S>): Flow {
    for (const { id } of targets) {
      const call = this.stateful.find(({ targets: [first] }) => first?.id === id) as Call;
      yield* this.attempts(call, PROBE, ctx);
    }
  }

  private *oneByOne(calls: readonly Call[], served: Served, ctx: Context<S>): Flow<unknown> {
    let last: unknown;
    for (const call of calls) if (!isDeclined(last)) last = (yield* this.call(call, served, ctx)) ?? last;
    return last;
  }

  private *inStages(calls: readonly Call[], served: Served, ctx: Context<S>): Flow<unknown> {
    let last: unknown;
    let awaited: Call[] = [];
    for (const [i, call] of calls.entries()) {
      if (call.async === 'in-order') ctx.spawn(this.alone(call, served, ctx));
      else awaited.push(call);
      const next = calls[i + 1];
      if (awaited.length === 0 || (next?.parallel === true && next.stage === call.stage)) continue;
      const made =
        awaited.length === 1 ? this.call(awaited[0] as Call, served, ctx) : this.sideBySide(awaited, served, ctx);
      last = (yield* made) ?? last;
      if (isDeclined(last)) break;
      awaited = [];
    }
    return last;
  }

  private sideBySide(calls: readonly Call[], served: Served, ctx: Context<S>): Waitable<unknown> {
    const made = ctx.all(calls.map((call) => this.flow(call, served, ctx)));
    return served.asked ? lastOf(made) : made;
  }

  /** Makes an asynchronous call, which can outlive its request and so ignores the request's deadline. */
  private *alone(call: Call, served: Served, ctx: Context<S>): Flow {
    const listeners = call.optional === true ? undefined : announced(call, 'async', repeated(call, served), ctx);
    try {
      yield* this.call(call, { ...served, expires: Infinity }, ctx);
      listeners?.forEach((tell) => tell());
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      listeners?.forEach((tell) => tell(error.code));
      ctx.count('async-failed');
      ctx.narrator?.say(`drops a failed asynchronous call to ${calleeOf(call, ctx)}`);
    }
  }

  private call(call: Call, served: Served, ctx: Context<S>): Waitable<unknown> {
    // Most calls are a single operation, and a wrapper flow would double their cost.
    return call.chain === undefined &&
      call.aside === undefined &&
      call.optional !== true &&
      call.suffix === '' &&
      call.reads !== true &&
      call.substitute === undefined
      ? this.plain(call, served, ctx)
      : this.flow(call, served, ctx);
  }

  /** Makes a call and returns its response, or undefined if the call is optional or is for a derived key. */
  private *flow(call: Call, request: Served, ctx: Context<S>): Flow<unknown> {
    const { aside, optional, substitute, suffix } = call;
    const served = repeated(call, request);
    const listeners = (aside ?? call.chain) && ctx.announceCall(call.targets[0] as NodeRef);
    try {
      const answer: unknown = yield* this.perform(call, served, ctx);
      listeners?.forEach((tell) => tell(messageOf(call, served), passedOn(call, served, served.payload), answer));
      return optional === true || (suffix !== '' && !isDeclined(answer)) ? undefined : answer;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (substitute !== undefined) {
        const answer = yield* this.fallBack(substitute, error, served, ctx);
        return suffix === '' ? answer : undefined;
      }
      if (optional !== true) throw error;
      ctx.narrator?.say(`continues without ${calleeOf(call, ctx)}, whose optional call failed`);
      announced(call, 'optional', served, ctx)?.forEach((tell) => tell(error.code));
      return undefined;
    }
  }

  private perform(call: Call, served: Served, ctx: Context<S>): Waitable<unknown> {
    if (call.update === undefined || isTransaction(call) || !isWrite(served.payload))
      return this.through(call.aside, call, served, ctx);
    // Repeating the write cannot resolve a conflict, so the policies must not see it as a failure.
    const inner = { ...call, expects: [CONFLICT] };
    const make = (payload: ComponentRequest, usesCache: boolean): Waitable<unknown> =>
      this.through(usesCache ? call.aside : undefined, inner, { ...served, payload }, ctx);
    return updateInTwoCalls(call, served.payload as ComponentRequest, make, ctx);
  }

  private through(aside: Aside | undefined, call: Call, served: Served, ctx: Context<S>): Waitable<unknown> {
    const ask = (): Waitable<unknown> =>
      call.held === undefined ? this.attempts(call, served, ctx) : this.holding(call.held, call, served, ctx);
    return aside === undefined ? ask() : this.cached(call, aside, ask, served, ctx);
  }

  private *fallBack(call: Call, first: CallError, served: Served, ctx: Context<S>): Flow<unknown> {
    ctx.count('fallbacks');
    ctx.narrator?.say(`falls back to ${calleeOf(call, ctx)}`);
    try {
      return yield* this.flow(call, served, ctx);
    } catch (error) {
      // The first call may have taken effect, whatever happened to the second.
      throw error instanceof CallError && !first.definite ? first : error;
    }
  }

  private attempts(call: Call, served: Served, ctx: Context<S>): Waitable<unknown> {
    return call.chain === undefined ? this.plain(call, served, ctx) : this.guarded(call, call.chain, served, ctx);
  }

  private holding(pool: Pool, call: Call, served: Served, ctx: Context<S>): Flow<unknown> {
    const attempts = (): Flow<unknown> => this.guarded(call, call.chain as PolicyChain, served, ctx);
    return withConnection(pool, () => whileHolding(pool, call, attempts(), ctx), scopeOf(served), ctx);
  }

  private plain(call: Call, served: Served, ctx: Context<S>): Op<unknown> {
    const left = served.expires - ctx.clock.monotonic;
    const timeout = Math.max(0, Math.min(call.attemptTimeout, left));
    const payload = passedOn(call, served, served.payload);
    const passed = left === Infinity || (call.payload !== undefined && !served.asked);
    const options: CallOptions = call.retry === undefined ? { timeout } : { timeout, retry: call.retry };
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
      first: firstOf(call, call.group === undefined || targets.length === 1 ? n : nextTurn(place, ctx), ctx),
      message: messageOf(call, served),
      payload: passedOn(call, served, own),
      timeout: attemptTimeout,
      propagates: propagates === 'always' || (propagates === 'when-known' && expires !== Infinity),
      ...(call.cancels === true ? { id: `${ctx.self.id}/${ctx.state.guard?.booted}/${n}` } : {}),
    };
    const placeOf = (state: S): PolicyStates => guardOf(state).states[place] as PolicyStates;
    const send = (now: CallScope, to = target): Flow<unknown> => {
      const sent = isSticky(routing)
        ? preferringCall(ctx, to, now, routing, preferenceAt<S>(place))
        : targetedCall(ctx, to, now);
      return call.expects === undefined ? sent : expecting(call.expects, sent, ctx);
    };
    const sendDelayed = (now: CallScope, to = target): Flow<unknown> =>
      call.delay === undefined
        ? send(now, to)
        : delayed(call, now.expires, (timeout) => send(now, { ...to, timeout }), ctx);
    const attempt =
      isTransaction(call) && isWrite(payload) ? transactionOf(call, target, sendDelayed, ctx) : sendDelayed;
    const { connections } = call;
    const pooled = connections && ((now: CallScope): Flow<unknown> => withConnection(connections, attempt, now, ctx));
    return yield* chain.run(pooled ?? attempt, scopeOf(served), ctx, placeOf, call.label);
  }

  /** Makes a call through the cache. Requests without a key bypass it. Stores treat a `do` as a write, and so does the cache. */
  private *cached(
    { place, nth, cachePrefix = '' }: Call,
    aside: Aside,
    ask: () => Waitable<unknown>,
    { payload }: Served,
    ctx: Context<S>,
  ): Flow<unknown> {
    const { key, op = 'read', operation, value = operation } = payload as Partial<ComponentRequest>;
    if (key === undefined) return yield* ask();
    let views = this.views.get(ctx);
    if (views === undefined) this.views.set(ctx, (views = []));
    const inner = (views[place] ??= innerContext(ctx, asideAt<S>(place)));
    if (op !== 'read')
      return yield* aside.writes.write(
        cachePrefix + key,
        ask,
        (reply) => (isDeclined(reply) ? undefined : value),
        inner,
      );
    const read = yield* aside.reads.get(
      cachePrefix + key,
      () => foundIn(ask()),
      inner,
      this.subjectOf(`${place}.${nth}`, payload),
    );
    return { value: read.found ? read.value : null };
  }
}

/** Accesses the cache state of a call, which follows the states of its policies. */
const asideAt =
  <S extends Guarded>(place: number) =>
  (state: S): AsideState =>
    (guardOf(state).states[place] as PolicyStates).at(-1) as AsideState;

/** Turns an expected rejection into a response before retries and circuit breakers see it. */
function* expecting<S>(codes: readonly string[], attempt: Flow<unknown>, ctx: Context<S>): Flow<unknown> {
  try {
    return yield* attempt;
  } catch (error) {
    if (!(error instanceof CallError && codes.includes(error.code))) throw error;
    return declinedBy(ctx.self.id);
  }
}

/** Makes a call while its request holds a connection to another callee, which no other request can use. */
function* whileHolding<S>(
  { targets, size, label }: Pool,
  call: Call,
  attempts: Flow<unknown>,
  ctx: Context<S>,
): Flow<unknown> {
  const pool = ctx.connections.poolTo(targets, size);
  ctx.resource(`${label} pool`, size).countHolding((call.targets[0] as NodeRef).id);
  pool.held++;
  try {
    return yield* attempts;
  } finally {
    pool.held--;
  }
}

/** Waits for the network delay of a call, and then sends it with the rest of its timeout. */
function* delayed<S>(
  { delay, attemptTimeout }: Call,
  expires: number,
  send: (timeout: number) => Waitable<unknown>,
  ctx: Context<S>,
): Flow<unknown> {
  const left = Math.max(0, expires - ctx.clock.monotonic);
  const time = Math.min(delay?.sample(ctx.random) ?? 0, attemptTimeout, left);
  yield* ctx.sleep(time);
  return yield* send(attemptTimeout - time);
}

const announced = <S>(
  call: Call,
  kind: 'async' | 'optional',
  served: Served,
  ctx: Context<S>,
): ReturnType<Context['announceSideCall']> =>
  ctx.announceSideCall(call.targets[0] as NodeRef, kind, passedOn(call, served, served.payload));

const calleeOf = <S>({ targets }: Call, ctx: Context<S>): string | undefined =>
  ctx.narrator?.componentOf(targets[0] as NodeRef);

const needsState = ({ chain, aside, substitute }: Call): boolean =>
  chain !== undefined || aside !== undefined || (substitute !== undefined && needsState(substitute));

/** Returns the policy state, which exists whenever a call needs it. */
const guardOf = (state: Guarded): Guard => state.guard as Guard;

const PROBE: Served = { payload: { op: 'read', key: 'probe' } as ComponentRequest, expires: Infinity, asked: true };

const isWrite = ({ op }: Partial<ComponentRequest>): boolean => op === 'write' || op === 'do';

const scopeOf = ({ payload, expires }: Served): CallScope => ({
  expires,
  attempt: 0,
  priority: payload.priority ?? 0,
  key: payload.key ?? '',
  ...(isWrite(payload) ? { isWrite: true } : { readOnly: true }),
});

const withConnection = <S extends Guarded>(
  { chain, index, label }: Pool,
  call: Attempt<unknown>,
  scope: CallScope,
  ctx: Context<S>,
): Flow<unknown> => chain.run(call, scope, ctx, (state) => guardOf(state).pools?.[index] as PolicyStates, label);

const messageOf = ({ message }: Call, { asked }: Served): string => message ?? (asked ? 'ask' : 'request');

/** Returns the request with the operation, the key and the idempotency key of one repeat of a call. */
function repeated({ suffix, reads }: Call, request: Served): Served {
  const served = reads === true ? { ...request, payload: asRead(request.payload as ComponentRequest) } : request;
  if (suffix === '') return served;
  const payload: { key?: string; operation?: string } = { ...served.payload };
  if (payload.key !== undefined) payload.key += suffix;
  if (payload.operation !== undefined) payload.operation += suffix;
  return { ...served, payload };
}

/** Builds the downstream payload. Each further call to the same target gets a derived idempotency key. */
function passedOn({ payload: given, nth }: Call, { asked }: Served, own: object): unknown {
  const payload: unknown = typeof given === 'function' ? given(own) : given;
  if (!asked) return payload ?? own;
  const { operation } = own as Partial<ComponentRequest>;
  const named = nth > 0 && operation !== undefined ? { operation: `${operation}/${nth}` } : {};
  return payload === undefined && nth === 0 ? own : { ...own, ...named, ...(payload as object) };
}

/** Counts the calls of one group. Calls that share a count could each get the same target every time. */
const nextTurn = <S extends Guarded>(place: number, ctx: Context<S>): number =>
  ctx.update((state) => {
    const turns = (guardOf(state).turns ??= {});
    return (turns[place] = (turns[place] ?? ctx.self.index) + 1);
  });

function firstOf<S extends Guarded>({ routing, targets, place, group }: Call, n: number, ctx: Context<S>): number {
  if (routing === 'random') return ctx.random.int(targets.length);
  if (routing === 'in-order') return 0;
  if (isSticky(routing)) return ctx.state.guard?.preferred?.[placeAmongCalls(ctx.state, place)] ?? 0;
  if (targets.length === 1) return 0;
  // The count of a group starts at the index of its node, which already differs between instances.
  const turn = group === undefined ? n : Math.abs(n - instanceIndex(ctx));
  return (turn + rotationStart(ctx, targets.length)) % targets.length;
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
  return answers.find(isDeclined) ?? answers.findLast((answer) => answer !== undefined);
}

/** Converts a store's `ask` response to the form that a cache stores. */
function* foundIn(asked: Waitable<unknown>): Flow<KvFound> {
  const { value } = ((yield* asked) ?? {}) as Partial<ComponentResponse>;
  return value === undefined || value === null ? { found: false } : { found: true, value };
}
