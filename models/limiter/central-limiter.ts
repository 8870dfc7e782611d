/**
 * A distributed rate limiter: several gateways count in one shared store, which limits their combined traffic at the
 * cost of a store round trip per request. The limit holds with `scripted` and `atomicIncrement` counting.
 * `readThenWrite` has a race condition.
 *
 * If the store does not respond in time, the gateway can *fail open*, which keeps the service available but
 * unprotected, or *fail closed*, which keeps the limit but makes the service unavailable. A late store operation may
 * count a request that was never forwarded, which errs on the safe side. With *local counters* as the fallback, n
 * gateways admit up to n times the limit.
 */
import {
  CallError,
  ConfigError,
  NEVER,
  checkOptions,
  defineModel,
  oneOf,
  parsePeriod,
  reject,
  checkMethods,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type NodeRef,
} from '../../sim/internal.ts';
import type { Counting } from './counting.ts';
import { GATE_OPTIONS, Gate, openGate, type Arrival, type Decision, type GateOptions, type GateState } from './gate.ts';
import { admitIn, type LimitStoreProtocol } from './limit-store.ts';
import type { LimiterPolicy } from './policy.ts';
import { callPrimary, type FailoverState } from './store-failover.ts';

export interface CentralLimiterOptions<P> extends GateOptions<P> {
  /** The `limitStore` node that the gateways share. With `scripted()`, it can be the `nodes` of a replicated store. */
  readonly store: NodeRef<LimitStoreProtocol> | readonly NodeRef<LimitStoreProtocol>[];
  /** How requests are counted in the store: `scripted()`, `atomicIncrement(…)` or `readThenWrite(…)`. */
  readonly counting: Counting;
  /**
   * What to do if the store does not respond: admit the request (`open`), reject it with `limiter-unavailable`
   * (`closed`), or decide with this policy and the gateway's own counts.
   * @defaultValue `'closed'`
   */
  readonly onStoreFailure?: 'open' | 'closed' | LimiterPolicy<unknown>;
  /**
   * The timeout for each call to the store. Must be positive.
   * @defaultValue `'50ms'`
   */
  readonly storeTimeout?: Duration;
}

const CENTRAL_LIMITER_OPTIONS: OptionFields<CentralLimiterOptions<never>> = {
  ...GATE_OPTIONS,
  store: 'a limit store node',
  counting: 'a counting method, such as scripted()',
  onStoreFailure: true,
  storeTimeout: true,
};

interface GatewayState extends FailoverState {
  /** The counts of the requests that the store has not decided on. */
  local?: Map<string, unknown>;
}

/**
 * Creates a distributed rate limiter gateway that counts every request in a shared store. Counters: `admitted`,
 * `limited`, `enqueued`, `failed-open`, `failed-closed`, `counted-locally`.
 * @throws ConfigError if an option is invalid.
 */
export function centralLimiter<P>(options: CentralLimiterOptions<P>): Actor<GateState, P> {
  checkOptions(options, CENTRAL_LIMITER_OPTIONS, 'centralLimiter');
  const { store, counting, onStoreFailure = 'closed' } = options;
  if (typeof onStoreFailure === 'object')
    checkMethods(onStoreFailure, ['init', 'admit'], 'centralLimiter.onStoreFailure', 'open, closed or a policy');
  else oneOf(onStoreFailure, ['open', 'closed'], 'centralLimiter.onStoreFailure');
  checkMethods(counting, ['decide'], 'centralLimiter.counting', 'a counting method, such as scripted()');
  const timeout = parsePeriod(options.storeTimeout ?? '50ms', 'centralLimiter.storeTimeout');
  const stores = [store].flat();
  if (stores.length === 0 || (stores.length > 1 && counting.name !== 'scripted'))
    throw new ConfigError('centralLimiter.store', store, 'one node, or several with scripted() counting');
  const primaryIn = (epoch: number): NodeRef<LimitStoreProtocol> =>
    stores[epoch % stores.length] as NodeRef<LimitStoreProtocol>;

  function* decide({ key, cost }: Arrival, ctx: Context<GatewayState>): Flow<Decision> {
    try {
      if (stores.length === 1) return yield* counting.decide({ key, cost }, primaryIn(0), timeout, ctx);
      const call = (epoch: number): Flow<Decision> =>
        counting.decide({ key, cost, epoch }, primaryIn(epoch), timeout, ctx);
      return yield* callPrimary(stores.length, call, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (typeof onStoreFailure === 'object') {
        ctx.count('counted-locally');
        ctx.narrator?.say('counts a request locally, because the shared counter is unavailable');
        return ctx.update((state) => {
          state.local ??= new Map();
          return admitIn(state.local, onStoreFailure, { key, cost }, ctx.clock.monotonic);
        });
      }
      ctx.count(`failed-${onStoreFailure}`);
      ctx.narrator?.say(`fails ${onStoreFailure}, because the shared counter is unavailable`);
      if (onStoreFailure === 'open') return UNKNOWN;
      throw reject(
        'limiter-unavailable',
        `${ctx.self.id} cannot reach ${stores.map(({ id }) => id).join(' or ')}: ${error.code}`,
      );
    }
  }

  const gate = new Gate<GateState>(options, decide);
  const actor: Actor<GateState, Record<never, never>> = {
    role: options.role ?? 'limiter',
    init: openGate,
    forward: (message, payload, ctx) => gate.forward(message, payload, ctx),
  };
  return defineModel(actor) as unknown as Actor<GateState, P>;
}

/** The decision when failing open. No limit is known, so none is reported. */
const UNKNOWN: Decision = { admitted: true, limit: NEVER, remaining: NEVER, retryAfter: 0, delay: 0, resetAfter: 0 };
