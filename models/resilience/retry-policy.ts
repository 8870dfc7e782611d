/**
 * Retries with backoff, limited by the retry budget and the call's deadline.
 *
 * With a budget, retries are at most a fraction of the calls in the long run (retry-budget.ts). Without one, r attempts
 * at each of k layers cause r^k calls at the bottom.
 */
import { CallError, checkOptions, checkMethods, type OptionFields } from '../../sim/index.ts';
import type { Flow, Micros, Op, RetryPolicy } from '../../sim/index.ts';
import { retryBudget, type RetryBudgetOptions } from './retry-budget.ts';
import {
  addInProgress,
  retryLimit,
  type RetriesInProgress,
  type RetryConcurrencyOptions,
} from './retry-concurrency.ts';
import { nodeContext, type Policy, type PolicyHost } from './policy.ts';

export interface RetryPolicyOptions {
  /** The number of attempts, the delays and the retryable errors, such as `fullJitter({ attempts: 3 })`. */
  readonly backoff: RetryPolicy;
  /**
   * A retry budget, which limits retries to a fraction of the calls.
   * @defaultValue No limit.
   */
  readonly budget?: RetryBudgetOptions;
  /**
   * Limits the retries in progress, like Envoy's retry budget.
   * @defaultValue No limit.
   */
  readonly retryConcurrency?: RetryConcurrencyOptions;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'retry'`
   */
  readonly name?: string;
}

const OPTIONS: OptionFields<RetryPolicyOptions> = {
  backoff: 'a retry policy, such as fullJitter({ attempts: 3 })',
  budget: true,
  retryConcurrency: true,
  name: true,
};

export interface RetryState extends RetriesInProgress {
  /** The balance of the retry budget, in thousandths of a token. */
  budget: number;
}

/**
 * Creates a policy that retries failed calls with backoff and an optional retry budget. Counters: `<name>` for retries,
 * `<name> budget-exhausted`, and the node-wide totals `retry.calls` and `retry.retries`.
 * @throws ConfigError if an option is invalid.
 */
export function retryPolicy(options: RetryPolicyOptions): Policy<RetryState> {
  checkOptions(options, OPTIONS, 'retry');
  const { backoff, name = 'retry' } = options;
  checkMethods(backoff, ['delay'], `${name}.backoff`, 'a retry policy, such as fullJitter({ attempts: 3 })');
  const budget = options.budget && retryBudget(options.budget);
  const limit = options.retryConcurrency && retryLimit(options.retryConcurrency, `${name}.retryConcurrency`);
  return {
    name,
    init: () => ({ budget: budget?.initial ?? 0 }),
    *around(call, scope, host) {
      const { ctx, update, named } = host;
      if (budget !== undefined) update((state) => (state.budget = budget.deposit(state.budget)));
      ctx.count('retry.calls');
      let wait: Micros = 0;
      let pause: Micros = 0;
      for (let n = 1; ; n++) {
        try {
          const attempt = call({ ...scope, attempt: scope.attempt + n - 1 });
          return yield* limit === undefined ? attempt : inProgress(attempt, host, 1, Number(n > 1));
        } catch (error) {
          if (!(error instanceof CallError) || n >= backoff.attempts || backoff.retryable?.(error) === false)
            throw error;
          if (ctx.clock.monotonic >= scope.expires) throw error;
          const paid =
            limit?.(host.read()) !== false &&
            (budget === undefined || update((state) => withdrawn(state, budget.withdraw(state.budget))));
          if (!paid) {
            ctx.count(named('budget-exhausted'));
            nodeContext(ctx).narrator?.say('does not retry, because its retry budget is used up');
            throw error;
          }
          wait = backoff.delay(n, wait, ctx.random);
          pause = wait + (backoff.told?.(error) ?? 0);
          if (ctx.clock.monotonic + pause >= scope.expires) throw error;
        }
        ctx.count(named(''));
        ctx.count('retry.retries');
        nodeContext(ctx).narrator?.say(`retries a call${scope.key && ` for ${scope.key}`} (attempt ${n + 1})`);
        if (pause > 0) yield* limit === undefined ? ctx.sleep(pause) : inProgress(ctx.sleep(pause), host, 0, 1);
      }
    },
  };
}

/** Counts an attempt or a backoff until it ends or is cancelled. */
function* inProgress<T>(
  work: Flow<T> | Op<T>,
  host: PolicyHost<RetryState>,
  attempts: number,
  retries: number,
): Flow<T> {
  addInProgress(host, attempts, retries);
  try {
    return yield* work;
  } finally {
    addInProgress(host, -attempts, -retries);
  }
}

function withdrawn(state: RetryState, level: number | undefined): boolean {
  if (level === undefined) return false;
  state.budget = level;
  return true;
}
