/** Composes several policies around one call, and locates their states. */
import { ConfigError, NEVER, checkMethods, type Context, type Flow, type Micros } from '../../sim/index.ts';
import type { Attempt, CallScope, Policy, PolicyContext, PolicyHost } from './policy.ts';

/** The states of one chain, with one entry per policy. */
export type PolicyStates = unknown[];

/** Finds a chain's states in its host's state. */
export type PlaceOf<S> = (state: S) => PolicyStates;

/** A list of nested policies, outermost first. Holds configuration only, no simulation state. */
export class PolicyChain {
  readonly policies: readonly Policy[];

  /** @throws ConfigError if a policy is invalid or two policies have the same name. */
  constructor(policies: readonly Policy[], field: string) {
    this.policies = policies;
    if (!Array.isArray(policies)) throw new ConfigError(field, policies, 'a list of policies');
    for (const [i, policy] of policies.entries()) {
      const { name } = checkMethods(policy, ['init', 'around'], `${field}[${i}]`, 'a policy, such as bulkhead()');
      if (policies.findIndex((other) => other.name === name) < i) {
        throw new ConfigError(`${field}[${i}].name`, name, 'a name that is unique in the chain');
      }
    }
  }

  init(booted?: Micros): PolicyStates {
    return this.policies.map((policy) => policy.init(booted));
  }

  /** Makes the call through all policies. `label` distinguishes the chains of one node. */
  run<S, T>(call: Attempt<T>, scope: CallScope, ctx: Context<S>, placeOf: PlaceOf<S>, label = ''): Flow<T> {
    let inner = call;
    for (let i = this.policies.length - 1; i >= 0; i--) {
      const policy = this.policies[i] as Policy;
      const host = hostOf(ctx, placeOf, i, label === '' ? policy.name : `${label} ${policy.name}`);
      const around = inner;
      inner = (now) => policy.around(around, now, host);
    }
    return inner(scope);
  }
}

function hostOf<S>(ctx: Context<S>, placeOf: PlaceOf<S>, index: number, prefix: string): PolicyHost<unknown> {
  return {
    ctx: ctx as unknown as PolicyContext,
    read: () => placeOf(ctx.state)[index],
    update: (recipe) => ctx.update((state) => recipe(placeOf(state)[index])),
    named: (name) => (name === '' ? prefix : `${prefix} ${name}`),
  };
}

/**
 * Returns the time until `expires`, capped so that `ctx.wait` and `ctx.sleep` accept it even if there is no deadline.
 */
export const until = (expires: number, now: number): number => Math.max(0, Math.min(expires - now, NEVER / 16));
