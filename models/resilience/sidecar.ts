/**
 * A sidecar: a proxy for any protocol that applies resilience policies to every request, like Envoy in a service mesh.
 *
 * Every request ends exactly once, with a response or an error. A request that carries `within` (its caller's remaining
 * time) is abandoned when that has elapsed. A crash loses the state of all policies.
 */
import { ConfigError, checkOptions, defineModel, parsePeriod, type OptionFields } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef } from '../../sim/index.ts';
import { PolicyChain, type PolicyStates } from './chain.ts';
import type { CallScope, Policy } from './policy.ts';
import { targetedCall } from './targeted-call.ts';

export interface SidecarOptions<P> {
  /** The upstream nodes. Requests use round robin, and each further attempt goes to the next node. */
  readonly targets: readonly NodeRef<P>[];
  /** The resilience policies, outermost first. */
  readonly policies: readonly Policy[];
  /**
   * The timeout for each attempt.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * Whether to send the remaining time as `within` (deadline propagation).
   * @defaultValue `false`
   */
  readonly propagates?: boolean;
  /**
   * Whether to send the server a `cancel` message when a request is abandoned.
   * @defaultValue `false`
   */
  readonly cancels?: boolean;
  /**
   * Returns the key of a request, which a cached fallback uses.
   * @defaultValue The message name.
   */
  readonly keyOf?: (message: string, payload: unknown) => string;
  /**
   * Returns the priority of a request, where 0 is the most important.
   * @defaultValue The payload's `priority`, or 0.
   */
  readonly priorityOf?: (message: string, payload: unknown) => number;
  /**
   * The role of the node.
   * @defaultValue `'sidecar'`
   */
  readonly role?: string;
}

const SIDECAR_OPTIONS: OptionFields<SidecarOptions<never>> = {
  targets: 'a list of nodes',
  policies: 'a list of policies',
  timeout: true,
  propagates: true,
  cancels: true,
  keyOf: true,
  priorityOf: true,
  role: true,
};

export interface SidecarState {
  /** The number of the next request. */
  next: number;
  /** The boot time, which keeps request ids unique across restarts. */
  booted: Micros;
  inFlight: number;
  policies: PolicyStates;
}

/**
 * Creates a service mesh sidecar: a proxy that applies resilience policies to every request that it forwards. Counters:
 * `forwarded`, `ok`, `failed`, and those of its policies.
 * @throws ConfigError if an option is invalid.
 */
export function sidecar<P>(options: SidecarOptions<P>): Actor<SidecarState, P> {
  checkOptions(options, SIDECAR_OPTIONS, 'sidecar');
  const { targets } = options;
  if (targets.length === 0) throw new ConfigError('sidecar.targets', targets, 'at least one target');
  const chain = new PolicyChain(options.policies, 'sidecar.policies');
  const timeout = parsePeriod(options.timeout ?? '1s', 'sidecar.timeout');
  const { propagates = false, keyOf = (message) => message } = options;
  const priorityOf =
    options.priorityOf ?? ((_, payload) => (payload as { priority?: number } | undefined)?.priority ?? 0);

  function* forward(message: string, payload: unknown, ctx: Context<SidecarState>): Flow<unknown> {
    const within = (payload as { readonly within?: Micros } | undefined)?.within ?? Infinity;
    const scope: CallScope = {
      expires: ctx.clock.monotonic + within,
      attempt: 0,
      priority: priorityOf(message, payload),
      key: keyOf(message, payload),
    };
    const n = ctx.update((state) => {
      state.inFlight++;
      return state.next++;
    });
    const first = n % targets.length;
    const id = options.cancels === true ? { id: `${ctx.self.id}/${ctx.state.booted}/${n}` } : {};
    const call = { targets: targets as readonly NodeRef[], first, message, payload, timeout, propagates, ...id };
    ctx.count('forwarded');
    let ok = false;
    try {
      const answer = yield* chain.run(
        (now) => targetedCall(ctx, call, now),
        scope,
        ctx,
        (state) => state.policies,
      );
      ok = true;
      return answer;
    } finally {
      ctx.count(ok ? 'ok' : 'failed');
      ctx.update((state) => state.inFlight--);
    }
  }

  const actor: Actor<SidecarState, Record<never, never>> = {
    role: options.role ?? 'sidecar',
    vocabulary: { activities: ['forwarding'] },
    init: (ctx) => ({ next: 0, booted: ctx.clock.monotonic, inFlight: 0, policies: chain.init() }),
    forward,
    phase: ({ inFlight }) => (inFlight > 0 ? 'forwarding' : 'idle'),
  };
  return defineModel(actor) as unknown as Actor<SidecarState, P>;
}
