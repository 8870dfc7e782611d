/**
 * An overall timeout, which covers all retries, waits and attempts inside it.
 *
 * It cancels nothing. It shortens `scope.expires`, which every inner wait respects. A caller that propagates deadlines
 * sends it on, so downstream servers stop too.
 */
import { CallError, checkOptions, parsePeriod, type OptionFields, type Duration } from '../../sim/index.ts';
import type { Policy } from './policy.ts';

export interface TimeoutPolicyOptions {
  /** The timeout, on the node's clock. Must be positive. */
  readonly after: Duration;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'timeout'`
   */
  readonly name?: string;
}

const OPTIONS: OptionFields<TimeoutPolicyOptions> = { after: 'a duration such as "250ms"', name: true };

/**
 * Creates a policy that applies an overall timeout to a call and all policies inside it. Counter: `<name>` for calls
 * that timed out.
 * @throws ConfigError if an option is invalid.
 */
export function timeoutPolicy(options: TimeoutPolicyOptions): Policy<null> {
  checkOptions(options, OPTIONS, 'timeout');
  const { after, name = 'timeout' } = options;
  const limit = parsePeriod(after, `${name}.after`);
  return {
    name,
    init: () => null,
    *around(call, scope, { ctx, named }) {
      try {
        return yield* call({ ...scope, expires: Math.min(scope.expires, ctx.clock.monotonic + limit) });
      } catch (error) {
        if (error instanceof CallError && error.kind === 'timeout') ctx.count(named(''));
        throw error;
      }
    },
  };
}
