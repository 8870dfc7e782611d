/**
 * A rate limiter with local counts, as a proxy for any protocol. Each request is either forwarded, or rejected with
 * `rate-limited` and a retry-after time. There is one limit (global, or per key with `keyOf`), or a set of rules. With
 * rules, a request passes only if all matching limits admit it, and a rejected request counts against none.
 *
 * By default it uses the monotonic clock, so wall-clock jumps have no effect, but a fast clock admits too much. A
 * crash loses all counts. With `afterCrash: 'fresh'`, a full limit is then available immediately. With `'wait'`, all
 * requests are rejected until the lost counts would have expired, so the policy's guarantee holds across crashes.
 *
 * Gateways with separate limiters admit the sum of their limits. For a shared limit, see central-limiter.ts and
 * synced-limiter.ts.
 */
import {
  ConfigError,
  NEVER,
  checkOptions,
  copyOf,
  defineModel,
  durationText,
  oneOf,
  wholeNumber,
  checkMethods,
  type OptionFields,
  type Actor,
  type Context,
  type Micros,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import { fixedWindow } from './fixed-window.ts';
import { GATE_OPTIONS, Gate, openGate, type Arrival, type Decision, type GateOptions, type GateState } from './gate.ts';
import type { LimiterPolicy } from './policy.ts';
import { policyTime, type PolicyTimeState } from './policy-time.ts';
import { rejectAll } from './reject-all.ts';
import { RuleUpdates, type RuleUpdateOptions } from './rule-updates.ts';
import { parseLimitRules, type Descriptor, type LimitRules, type RuleLimit } from './rules.ts';

interface CommonOptions<P> extends GateOptions<P> {
  /**
   * How to handle the counts lost in a crash: start from zero (`fresh`), or reject requests until they would have
   * expired (`wait`).
   * @defaultValue `'fresh'`
   */
  readonly afterCrash?: 'fresh' | 'wait';
  /**
   * The number of stored counts at which idle ones are removed.
   * @defaultValue `10_000`
   */
  readonly keys?: number;
  /**
   * The clock of the policy. With `wall`, as in limiters that call `Date.now()`, a forward jump resets the counts.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
}

const COMMON_OPTIONS: OptionFields<CommonOptions<never>> = {
  ...GATE_OPTIONS,
  afterCrash: true,
  keys: true,
  clock: true,
};

/** The options of a rate limiter with one limit, either global or per key. */
export interface LimiterOptions<P, S> extends CommonOptions<P> {
  /** The rate limiting algorithm, such as `tokenBucket({ rate: 10 })`. */
  readonly policy: LimiterPolicy<S>;
}

const LIMITER_OPTIONS: OptionFields<LimiterOptions<never, never>> = {
  ...COMMON_OPTIONS,
  policy: 'a policy, such as tokenBucket({ rate: 10 })',
};

/** The options of a rule-based rate limiter. Here, `keyOf` only selects the queue that a request waits in. */
export interface RuleLimiterOptions<P> extends CommonOptions<P> {
  /** The rules, as returned by `parseLimitRules`. */
  readonly rules: LimitRules;
  /** Returns the descriptors of a request, such as its user or path. Each descriptor matches at most one rule. */
  readonly descriptorsOf: (message: string, payload: unknown) => readonly Descriptor[];
  /**
   * Creates the policy for a rule with a non-zero limit.
   * @defaultValue A fixed window of the rule's unit.
   */
  readonly policyOf?: (limit: RuleLimit) => LimiterPolicy<unknown>;
  /**
   * The store to poll for updated rules.
   * @defaultValue The rules never change.
   */
  readonly updates?: RuleUpdateOptions;
}

const RULE_LIMITER_OPTIONS: OptionFields<RuleLimiterOptions<never>> = {
  ...COMMON_OPTIONS,
  rules: 'the result of parseLimitRules(…)',
  descriptorsOf: 'a function of a message and its payload',
  policyOf: true,
  updates: true,
};

export interface LimiterState<S> extends GateState, PolicyTimeState {
  counts: Map<string, Counted<S>>;
  /** The number of requests admitted since boot, across all keys. */
  admitted: number;
  /** The number of counts at which idle ones are next removed. */
  sweepAt: number;
  /** The time until which all requests are rejected because a crash lost the counts. */
  blindUntil: Micros;
  /** The text of the current rules, if they have replaced those in the options. */
  rules?: string;
}

interface Counted<S> {
  /** The index of the count's policy. */
  policy: number;
  count: S;
}

/** A limit that applies to a request. */
interface Claim {
  /** The key of the count. */
  readonly count: string;
  /** The index of the limit's policy. */
  readonly policy: number;
  readonly shadow: boolean;
}

/** The policies of a limiter, and the function that finds the limits for a request. */
interface ActiveRules<S> {
  readonly policies: readonly LimiterPolicy<S>[];
  readonly claimsOf: (arrival: Arrival) => readonly Claim[];
}

/**
 * Creates a rate limiter that is a proxy in front of any service and keeps its counts in memory. Counters: `admitted`,
 * `limited`, `enqueued`.
 *
 * Other names: throttle, rateLimiter.
 * @throws ConfigError if an option is invalid.
 */
export function limiter<P, S>(options: LimiterOptions<P, S>): Actor<LimiterState<S>, P> {
  checkOptions(options, LIMITER_OPTIONS, 'limiter');
  const policy = checkMethods(
    options.policy,
    ['init', 'admit'],
    'limiter.policy',
    'a policy, such as tokenBucket({ rate: 10 })',
  );
  const claimsOf = ({ key }: Arrival): readonly Claim[] => [{ count: key, policy: 0, shadow: false }];
  const actor = new LocalCounts(options, { policies: [policy], claimsOf }).actor();
  // Limits for each key, or on costs, are no bound on the number of requests.
  const rate = (options.keyOf ?? options.costOf) === undefined ? policy.ratePerSecond : undefined;
  if (rate === undefined) return actor;
  return defineModel<LimiterState<S>, P>({
    ...actor,
    init(ctx) {
      ctx.resource('rate limit', rate).resize(rate);
      return actor.init(ctx);
    },
  });
}

/**
 * Creates a rate limiter that applies Envoy-style rules, so that several limits (per user, per IP address) can apply to
 * one request. Counters: `admitted`, `limited`, `enqueued`, `shadowed`, and `changes` and `unreadable` for rule
 * updates.
 * @throws ConfigError if an option is invalid.
 */
export function ruleLimiter<P>(options: RuleLimiterOptions<P>): Actor<LimiterState<unknown>, P> {
  checkOptions(options, RULE_LIMITER_OPTIONS, 'limiter');
  const { rules, descriptorsOf, policyOf = countInWindows, updates } = options;
  checkMethods(rules, ['match'], 'limiter.rules', 'the result of parseLimitRules(…)');
  const compile = (some: LimitRules): ActiveRules<unknown> => compileRules(some, descriptorsOf, policyOf);
  const changing = updates && new RuleUpdates(updates, (text) => compile(parseLimitRules(text)));
  return new LocalCounts(options, compile(rules), changing).actor();
}

function compileRules(
  rules: LimitRules,
  descriptorsOf: RuleLimiterOptions<never>['descriptorsOf'],
  policyOf: (limit: RuleLimit) => LimiterPolicy<unknown>,
): ActiveRules<unknown> {
  const policies = rules.limits.map((limit) => policyFor(limit, policyOf));
  const places = new Map(rules.limits.map((limit, place) => [limit, place]));
  const claimsOf = ({ message, payload }: Arrival): readonly Claim[] => {
    const claims = new Map<string, Claim>();
    for (const descriptor of descriptorsOf(message, payload)) {
      if (!Array.isArray(descriptor))
        throw new ConfigError('limiter.descriptorsOf', descriptor, 'a list of descriptors, each a list of entries');
      const matched = rules.match(descriptor);
      if (matched === undefined) continue;
      const { count, limit } = matched;
      claims.set(count, { count, policy: places.get(limit) as number, shadow: limit.shadow });
    }
    return [...claims.values()];
  };
  return { policies, claimsOf };
}

/**
 * Creates the policy for a rule.
 * @throws ConfigError with the rule's name if `policyOf` rejects it.
 */
function policyFor(limit: RuleLimit, policyOf: (limit: RuleLimit) => LimiterPolicy<unknown>): LimiterPolicy<unknown> {
  if (limit.requests === 0) return rejectAll;
  try {
    return policyOf(limit);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const { name, requests, per } = limit;
    const expected = `a limit that policyOf supports (${error.message})`;
    throw new ConfigError(`limiter.rules ${name}`, { requests, per: durationText(per) }, expected);
  }
}

const countInWindows = ({ requests, per }: RuleLimit): LimiterPolicy<unknown> =>
  fixedWindow({ limit: requests, window: per }) as LimiterPolicy<unknown>;

/** A rate limiter that keeps the counts in its own node's state. Holds configuration only. */
class LocalCounts<P, S> {
  private readonly options: CommonOptions<P>;
  private readonly first: ActiveRules<S>;
  private readonly updates: RuleUpdates<ActiveRules<S>> | undefined;
  private readonly keys: number;
  private readonly clock: ClockName;
  private readonly blindFor: Micros;

  constructor(options: CommonOptions<P>, first: ActiveRules<S>, updates?: RuleUpdates<ActiveRules<S>>) {
    const { keys = 10_000, afterCrash = 'fresh' } = options;
    wholeNumber(keys, 'limiter.keys');
    oneOf(afterCrash, ['fresh', 'wait'], 'limiter.afterCrash');
    this.options = options;
    this.first = first;
    this.updates = updates;
    this.keys = keys;
    this.clock = clockOf(options, 'monotonic', 'limiter');
    this.blindFor = afterCrash === 'wait' ? Math.max(0, ...first.policies.map(({ memory }) => memory)) : 0;
  }

  actor(): Actor<LimiterState<S>, P> {
    const gate = new Gate<LimiterState<S>>(this.options, (arrival, ctx) => this.decide(arrival, ctx));
    const { updates } = this;
    const boot = (blindUntil: Micros): LimiterState<S> => ({
      ...openGate(),
      counts: new Map(),
      admitted: 0,
      sweepAt: this.keys,
      blindUntil,
    });
    const actor: Actor<LimiterState<S>, Record<never, never>> = {
      role: this.options.role ?? 'limiter',
      init: () => boot(0),
      recover: (_disk, ctx) => boot(this.blindFor === 0 ? 0 : ctx.clock.monotonic + this.blindFor),
      forward: (message, payload, ctx) => gate.forward(message, payload, ctx),
      ...(updates === undefined
        ? {}
        : { start: (_state: LimiterState<S>, ctx: Context<LimiterState<S>>) => void ctx.spawn(updates.follow(ctx)) }),
    };
    return defineModel(actor) as unknown as Actor<LimiterState<S>, P>;
  }

  private decide(arrival: Arrival, ctx: Context<LimiterState<S>>): Decision {
    const activeRules = this.updates?.inForce(ctx.state.rules) ?? this.first;
    const claims = activeRules.claimsOf(arrival);
    const [only] = claims;
    if (only === undefined) return UNLIMITED;
    const blindFor = ctx.state.blindUntil - ctx.clock.monotonic;
    return ctx.update((state) => {
      if (blindFor > 0) return blind(policyOf(activeRules, only).limit, blindFor);
      const now = policyTime(state, this.clock, ctx);
      if (state.counts.size + claims.length > state.sweepAt) sweep(state, activeRules, this.keys, now);
      for (const { count, policy } of claims) {
        if (!state.counts.has(count))
          state.counts.set(count, { policy, count: policyOf(activeRules, { policy }).init(now) });
      }
      const decision =
        claims.length === 1 && !only.shadow
          ? ask(activeRules, only, (state.counts.get(only.count) as Counted<S>).count, now, arrival.cost)
          : jointly(state, activeRules, claims, now, arrival.cost, ctx);
      if (decision.admitted) state.admitted++;
      return decision;
    });
  }
}

const policyOf = <S>({ policies }: ActiveRules<S>, { policy }: Pick<Claim, 'policy'>): LimiterPolicy<S> =>
  policies[policy] as LimiterPolicy<S>;

function ask<S>(activeRules: ActiveRules<S>, claim: Claim, count: S, now: Micros, cost: number): Decision {
  const policy = policyOf(activeRules, claim);
  const { admitted, remaining, retryAfter, delay, resetAfter } = policy.admit(count, now, cost);
  return { admitted, remaining, retryAfter, delay, resetAfter, limit: policy.limit };
}

/**
 * Applies several limits atomically: tests copies of the counts first, and commits only if all admit. Limits in shadow
 * mode count but never reject.
 */
function jointly<S>(
  state: LimiterState<S>,
  activeRules: ActiveRules<S>,
  claims: readonly Claim[],
  now: Micros,
  cost: number,
  ctx: Context<LimiterState<S>>,
): Decision {
  const countOf = ({ count }: Claim): S => (state.counts.get(count) as Counted<S>).count;
  const refusals = claims
    .filter(({ shadow }) => !shadow)
    .map((claim) => ask(activeRules, claim, copyOf(countOf(claim)), now, cost))
    .filter(({ admitted }) => !admitted);
  if (refusals.length > 0) return refusals.reduce((worst, one) => (one.retryAfter > worst.retryAfter ? one : worst));
  let tightest = UNLIMITED;
  let delay = 0;
  for (const claim of claims) {
    const decision = ask(activeRules, claim, countOf(claim), now, cost);
    if (claim.shadow) {
      if (!decision.admitted) ctx.count('shadowed');
      continue;
    }
    if (decision.remaining < tightest.remaining) tightest = decision;
    delay = Math.max(delay, decision.delay);
  }
  return { ...tightest, delay };
}

/**
 * Removes idle counts. The next sweep happens when the remainder has doubled, so the amortised cost per request is
 * constant.
 */
function sweep<S>(state: LimiterState<S>, activeRules: ActiveRules<S>, keys: number, now: Micros): void {
  for (const [key, counted] of [...state.counts]) {
    if (policyOf(activeRules, counted).idle(counted.count, now)) state.counts.delete(key);
  }
  state.sweepAt = Math.max(keys, state.counts.size * 2);
}

/** The decision for a request that matches no limit. */
const UNLIMITED: Decision = {
  admitted: true,
  limit: NEVER,
  remaining: NEVER,
  retryAfter: 0,
  delay: 0,
  resetAfter: 0,
};

const blind = (limit: number, wait: Micros): Decision => ({
  admitted: false,
  limit,
  remaining: 0,
  retryAfter: wait,
  delay: 0,
  resetAfter: wait,
});
