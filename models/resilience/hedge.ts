/**
 * Hedged requests (J. Dean, L. A. Barroso, "The Tail at Scale", CACM 2013): if a response takes longer than usual, the
 * same request goes to another replica and the first response wins. Hedging at p95 adds about 5% of load, and the tail
 * becomes that of the better of two servers. It helps when a server is slow, not when the request itself is expensive.
 *
 * Use it only for idempotent requests. The losing request is cancelled, which releases its local resources and notifies
 * its server if the caller sends cancellations. A request that fails is hedged immediately. A budget stops hedges from
 * doubling the load when everything is slow, which is when they help least.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  parseDuration,
  wholeNumber,
  type OptionFields,
  type Duration,
  type Flow,
  type Micros,
} from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import { retryBudget, type RetryBudgetOptions } from './retry-budget.ts';
import { latencyQuantile, noteLatency, type LatencyBuckets } from './latency-quantile.ts';
import { expired, type Attempt, type CallScope, type Policy, type PolicyHost } from './policy.ts';

export interface HedgeOptions {
  /**
   * The delay before the hedge: a fixed duration, or a quantile (between 0 and 1) of the observed latencies.
   * @defaultValue `{ quantile: 0.95 }`
   */
  readonly after?: Duration | { readonly quantile: number };
  /**
   * With a quantile, the number of latencies to observe before hedging starts, at least 1.
   * @defaultValue `100`
   */
  readonly learnFrom?: number;
  /**
   * Limits hedges to a fraction of the calls.
   * @defaultValue `{ share: 0.1, initial: 10 }`
   */
  readonly budget?: RetryBudgetOptions;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'hedge'`
   */
  readonly name?: string;
}

const HEDGE_OPTIONS: OptionFields<HedgeOptions> = { after: true, learnFrom: true, budget: true, name: true };

export interface HedgeState {
  /** The number of the next call. */
  next: number;
  /** The balance of the hedge budget, in thousandths of a token. */
  budget: number;
  latencies: LatencyBuckets;
}

/**
 * Creates a hedged requests policy, which cuts tail latency by sending a slow request to a second replica. Counters:
 * `<name>` for hedges sent, and `<name> won` for hedges that responded first.
 * @throws ConfigError if an option is invalid.
 */
export function hedge(options: HedgeOptions = {}): Policy<HedgeState> {
  checkOptions(options, HEDGE_OPTIONS, 'hedge');
  const { after = { quantile: 0.95 }, learnFrom = 100, name = 'hedge' } = options;
  const quantile = typeof after === 'object' ? after.quantile : undefined;
  const fixed = typeof after === 'object' ? undefined : parseDuration(after, `${name}.after`);
  if (fixed === undefined && !(quantile !== undefined && quantile > 0 && quantile < 1))
    throw new ConfigError(`${name}.after.quantile`, quantile, 'a fraction above 0, below 1');
  wholeNumber(learnFrom, `${name}.learnFrom`);
  const budget = retryBudget(options.budget ?? {});
  const delayOf = ({ latencies }: HedgeState): Micros | undefined =>
    quantile === undefined ? fixed : latencyQuantile(latencies, quantile, learnFrom);
  const paid = (state: HedgeState): boolean => {
    const level = budget.withdraw(state.budget);
    if (level !== undefined) state.budget = level;
    return level !== undefined;
  };
  return {
    name,
    init: () => ({ next: 0, budget: budget.initial, latencies: { counts: [], total: 0 } }),
    *around<T>(call: Attempt<T>, scope: CallScope, host: PolicyHost<HedgeState>): Flow<T> {
      const id = host.update((state) => {
        state.budget = budget.deposit(state.budget);
        return state.next++;
      });
      const delay = delayOf(host.read());
      const pair = new HedgedCall(call, scope, host, host.named(`hurry ${id}`), paid);
      if (delay === undefined) return yield* pair.measured();
      try {
        return yield* host.ctx.any<T>([pair.first(), pair.second(delay)]);
      } catch (error) {
        // If no hedge was sent, report the error of the first request.
        throw pair.sent ? error : (pair.failure ?? error);
      }
    },
  };
}

/** One call and its hedge. The object lives only as long as the call. */
class HedgedCall<T> {
  private readonly call: Attempt<T>;
  private readonly scope: CallScope;
  private readonly host: PolicyHost<HedgeState>;
  private readonly hurry: string;
  private readonly paid: (state: HedgeState) => boolean;
  private readonly began: Micros;
  sent = false;
  /** The error of the first request. */
  failure: unknown = undefined;

  constructor(
    call: Attempt<T>,
    scope: CallScope,
    host: PolicyHost<HedgeState>,
    hurry: string,
    paid: (state: HedgeState) => boolean,
  ) {
    this.call = call;
    this.scope = scope;
    this.host = host;
    this.hurry = hurry;
    this.paid = paid;
    this.began = host.ctx.clock.monotonic;
  }

  /** Makes the first request and records its latency. An abandoned request is recorded too, as a lower bound. */
  *measured(): Flow<T> {
    let counts = true;
    try {
      return yield* this.call(this.scope);
    } catch (error) {
      counts = !(error instanceof CallError && error.definite);
      throw error;
    } finally {
      const { ctx, update } = this.host;
      if (counts) update((state) => noteLatency(state.latencies, ctx.clock.monotonic - this.began));
    }
  }

  *first(): Flow<T> {
    try {
      return yield* this.measured();
    } catch (error) {
      this.failure = error;
      this.host.ctx.signal(this.hurry);
      throw error;
    }
  }

  *second(delay: Micros): Flow<T> {
    const { ctx, update, named } = this.host;
    if (this.failure === undefined) {
      // The timeout is the expected trigger for the hedge.
      yield* attempt(ctx.wait(this.hurry, Math.min(delay, Math.max(0, this.scope.expires - this.began))));
    }
    if (ctx.clock.monotonic >= this.scope.expires) throw expired('no time is left for a hedge');
    if (!update(this.paid)) throw expired('the hedge budget is exhausted');
    ctx.count(named(''));
    this.sent = true;
    const answer = yield* this.call({ ...this.scope, attempt: this.scope.attempt + 1 });
    ctx.count(named('won'));
    return answer;
  }
}
