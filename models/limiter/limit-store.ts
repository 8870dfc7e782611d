/**
 * A Redis-style store of rate limit counts that several gateways share. It handles one request at a time, so each
 * message is atomic, but a sequence of two is not.
 *
 * The counts are in memory and are lost in a crash. With `afterCrash: 'wait'`, the store rejects requests until all
 * lost counts would have expired, so the limit holds across crashes. Meanwhile, each gateway fails open or closed.
 */
import {
  ConfigError,
  checkOptions,
  copyOf,
  defineModel,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
  checkMethods,
  type OptionFields,
  type Actor,
  type Duration,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import type { CountedRequest } from './counting.ts';
import type { Decision } from './gate.ts';
import type { LimiterPolicy } from './policy.ts';
import { policyTime, type PolicyTimeState } from './policy-time.ts';
import { replicaHandlers, type Counter, type ReplicaState } from './store-failover.ts';

export interface LimitStoreProtocol {
  /** Counts and decides atomically, like a Redis script (EVAL). */
  admit(payload: CountedRequest): Decision;
  /** Returns the key's count and the store's time (GET, TIME). */
  read(payload: { readonly key: string }): { readonly count: unknown; readonly now: Micros };
  /** Replaces the key's count (SET). */
  write(payload: { readonly key: string; readonly count: unknown }): Record<never, never>;
  /**
   * Increments a counter and returns the total. The counter expires `lasts` µs after its first increment (INCRBY,
   * EXPIRE).
   */
  add(payload: { readonly key: string; readonly by: number; readonly lasts: Micros }): { readonly total: number };
}

export interface LimitStoreOptions<S> {
  /** The policy that `admit` applies. Its `memory` is also how long the store waits after a crash. */
  readonly policy: LimiterPolicy<S>;
  /**
   * All nodes of a replicated store, including this one. The primary replicates the counts of `admit` asynchronously.
   * @defaultValue The store is one node.
   */
  readonly nodes?: readonly NodeRef[];
  /**
   * The time for which the primary of `nodes` must be silent before the next node takes over.
   * @defaultValue `'1s'`
   */
  readonly failover?: Duration;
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
   * The clock of the policy and of the counters' expiry. Redis uses the wall clock, so a forward jump resets the
   * counts.
   * @defaultValue `'wall'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The role of the node.
   * @defaultValue `'limit-store'`
   */
  readonly role?: string;
}

const LIMIT_STORE_OPTIONS: OptionFields<LimitStoreOptions<never>> = {
  policy: 'a policy, such as tokenBucket({ rate: 10 })',
  nodes: true,
  failover: true,
  afterCrash: true,
  keys: true,
  clock: true,
  role: true,
};

export interface LimitStoreState<S> extends PolicyTimeState, ReplicaState<S> {
  totals: Map<string, { total: number; until: Micros }>;
  sweepAt: number;
  blindUntil: Micros;
}

/**
 * Creates a Redis-style in-memory store for the counts of a distributed rate limiter.
 * @throws ConfigError if an option is invalid.
 */
export function limitStore<S>(options: LimitStoreOptions<S>): Actor<LimitStoreState<S>, LimitStoreProtocol> {
  checkOptions(options, LIMIT_STORE_OPTIONS, 'limitStore');
  const { policy, nodes, afterCrash = 'fresh', keys = 10_000 } = options;
  checkMethods(policy, ['init', 'admit'], 'limitStore.policy', 'a policy, such as tokenBucket({ rate: 10 })');
  wholeNumber(keys, 'limitStore.keys');
  oneOf(afterCrash, ['fresh', 'wait'], 'limitStore.afterCrash');
  if (nodes !== undefined && afterCrash === 'wait')
    throw new ConfigError('limitStore.afterCrash', afterCrash, 'fresh, because a replica copies the counts of a peer');
  const clock = clockOf(options, 'wall', 'limitStore');
  const boot = (blindUntil: Micros): LimitStoreState<S> => ({
    counts: new Map(),
    totals: new Map(),
    sweepAt: keys,
    blindUntil,
  });

  const counter = counterOf(policy, keys, clock);
  const failover = parsePeriod(options.failover ?? '1s', 'limitStore.failover');
  const replica = nodes && replicaHandlers<S, LimitStoreState<S>>(nodes, counter, failover);
  return defineModel<LimitStoreState<S>, LimitStoreProtocol>({
    role: options.role ?? 'limit-store',
    vocabulary: { hidden: ['sweepAt'], messages: { admit: 'limit check[ for {key}]' } },
    init: () => boot(0),
    recover: (_disk, ctx) => boot(afterCrash === 'wait' ? ctx.clock.monotonic + policy.memory : 0),
    ...(replica && { recover: () => ({ ...boot(0), isLoading: true }), start: replica.start }),
    on: {
      admit: (state, request, ctx) => counter.admit(state, request, counter.time(state, ctx)),
      ...replica?.on,
      read(state, { key }, ctx) {
        const now = counter.time(state, ctx);
        return { count: copyOf(state.counts.get(key)), now };
      },
      write(state, { key, count }, ctx) {
        counter.time(state, ctx);
        state.counts.set(key, copyOf(count) as S);
        return {};
      },
      add(state, { key, by, lasts }, ctx) {
        const now = counter.time(state, ctx);
        const kept = state.totals.get(key);
        const live = kept !== undefined && kept.until > now ? kept : { total: 0, until: now + lasts };
        state.totals.set(key, { total: live.total + by, until: live.until });
        return { total: live.total + by };
      },
    },
  });
}

const counterOf = <S>(policy: LimiterPolicy<S>, keys: number, clock: ClockName): Counter<LimitStoreState<S>> => ({
  /** Also removes idle counts if necessary, and rejects the request while the store waits after a crash. */
  time(state, ctx) {
    if (ctx.clock.monotonic < state.blindUntil) throw reject('counts-lost', `${ctx.self.id} has lost its counts`);
    const now = policyTime(state, clock, ctx);
    if (state.counts.size + state.totals.size >= state.sweepAt) {
      for (const [key, count] of [...state.counts]) if (policy.idle(count, now)) state.counts.delete(key);
      for (const [key, { until }] of [...state.totals]) if (until <= now) state.totals.delete(key);
      state.sweepAt = Math.max(keys, (state.counts.size + state.totals.size) * 2);
    }
    return now;
  },
  admit: ({ counts }, request, now) => admitIn(counts, policy, request, now),
});

/** Decides on a request by the count of its key. */
export function admitIn<S>(
  counts: Map<string, S>,
  policy: LimiterPolicy<S>,
  { key, cost }: CountedRequest,
  now: Micros,
): Decision {
  if (!counts.has(key)) counts.set(key, policy.init(now));
  return { ...policy.admit(counts.get(key) as S, now, cost), limit: policy.limit };
}
