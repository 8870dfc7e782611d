/**
 * Tied requests (J. Dean, L. A. Barroso, "The Tail at Scale", CACM 2013). The same request is queued at two servers,
 * and the first to start it cancels it at the other. The request gets the shorter of two queues without knowing their
 * lengths, at the cost of a small message instead of duplicate work.
 *
 * The second request is sent after `delay`, ideally twice the network latency, so that two idle servers do not both
 * start. The servers must be `cancellable`. Use it only for idempotent requests.
 */
import { checkOptions, parseDuration, type OptionFields, type Duration, type Flow } from '../../sim/index.ts';
import { expired, type Attempt, type CallScope, type Policy, type PolicyHost } from './policy.ts';

export interface TiedRequestsOptions {
  /**
   * The delay between the first and the second request.
   * @defaultValue `'1ms'`
   */
  readonly delay?: Duration;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'tied'`
   */
  readonly name?: string;
}

const TIED_REQUESTS_OPTIONS: OptionFields<TiedRequestsOptions> = { delay: true, name: true };

/**
 * Creates a tied requests policy, which queues a request at two servers and cancels the slower copy. Counter: `<name>`
 * for second requests.
 * @throws ConfigError if an option is invalid.
 */
export function tiedRequests(options: TiedRequestsOptions = {}): Policy<{ next: number }> {
  checkOptions(options, TIED_REQUESTS_OPTIONS, 'tied');
  const { name = 'tied' } = options;
  const delay = parseDuration(options.delay ?? '1ms', `${name}.delay`);
  function* second<T>(call: Attempt<T>, scope: CallScope, { ctx, named }: PolicyHost<unknown>): Flow<T> {
    if (delay > 0) yield* ctx.sleep(delay);
    if (ctx.clock.monotonic >= scope.expires) throw expired('no time is left for a second request');
    ctx.count(named(''));
    return yield* call(scope);
  }
  return {
    name,
    init: () => ({ next: 0 }),
    *around<T>(call: Attempt<T>, scope: CallScope, host: PolicyHost<{ next: number }>): Flow<T> {
      const { ctx } = host;
      const { attempt } = scope;
      const boot = ctx.clock.monotonic;
      const id = `${ctx.self.id}/${host.named('')}/${boot}/${host.update((state) => state.next++)}`;
      return yield* ctx.any<T>([
        call({ ...scope, tie: { id, other: attempt + 1 } }),
        second(call, { ...scope, attempt: attempt + 1, tie: { id, other: attempt } }, host),
      ]);
    },
  };
}
