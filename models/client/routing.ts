/** Client-side selection among several targets. */
import { CallError, type Context, type Flow, type NodeRef } from '../../sim/index.ts';
import type { CallScope } from '../resilience/policy.ts';
import { targetedCall, type TargetedCall } from '../resilience/targeted-call.ts';
import type { ClientState } from './client-state.ts';

/**
 * How a client selects among several targets.
 *
 * - `rotate`: round robin, advancing with each operation and each attempt.
 * - `random`: a random target for each attempt.
 * - `sticky`: the target that responded last, then the next one after each failed attempt.
 * - `in-order`: the first target for each operation, then the next one after each failed attempt.
 * - `failover`: like `sticky`, but a timeout or a reset also moves later operations to the next target, so the client
 *   leaves an unresponsive primary even without retries.
 */
export type Routing = (typeof ROUTINGS)[number];

export const ROUTINGS = ['rotate', 'random', 'sticky', 'in-order', 'failover'] as const;

/**
 * Returns the fraction of a round at which the nth of several callers starts its rotation. Callers that start together
 * stay in step, and load one target at a time. Multiples of the golden ratio keep any number of them apart.
 */
export const phaseOf = (nth: number): number => (nth * 0.618_033_988_75) % 1;

type Caller = Pick<Context, 'self'>;

/** Returns the position of a node among the instances of its component: 2 for `api.3`, and 0 for `api`. */
export function instanceIndex({ self }: Caller): number {
  const suffix = /\.([1-9]\d*)$/.exec(self.id);
  return suffix === null ? 0 : Number(suffix[1]) - 1;
}

/** Returns the index of the target at which a node starts its rotation. */
export const rotationStart = (ctx: Caller, targets: number): number =>
  Math.floor(phaseOf(instanceIndex(ctx)) * targets);

/** Returns the target for an attempt of operation `n`. Attempts are numbered from 1. */
export function chooseTarget<P>(
  routing: Routing = 'rotate',
  targets: readonly NodeRef<P>[],
  ctx: Context<ClientState>,
  n: number,
  attempt: number,
): NodeRef<P> {
  if (targets.length === 1) return targets[0] as NodeRef<P>;
  if (routing === 'random') return ctx.random.pick(targets);
  if (routing === 'failover') return targets[ctx.state.preferred] as NodeRef<P>;
  const first = routing === 'sticky' ? ctx.state.preferred : routing === 'in-order' ? 0 : n;
  return targets[(first + attempt - 1) % targets.length] as NodeRef<P>;
}

/** Records the target that responded, for `sticky` routing. */
export function learnTarget<P>(
  routing: Routing = 'rotate',
  targets: readonly NodeRef<P>[],
  ctx: Context<ClientState>,
  target: NodeRef<P>,
): void {
  if (routing !== 'sticky') return;
  const index = targets.indexOf(target);
  if (index >= 0 && index !== ctx.state.preferred) ctx.update((state) => (state.preferred = index));
}

/** Accessors for the index of a caller's preferred target. */
export interface Preference<S> {
  get(state: S): number;
  set(state: S, index: number): void;
}

/** Makes one attempt and prefers the target if it responds. With `failover`, prefers the next target if the preferred one is unreachable. */
export function* preferringCall<S>(
  ctx: Context<S>,
  call: TargetedCall,
  scope: CallScope,
  routing: 'sticky' | 'failover',
  preference: Preference<S>,
): Flow<unknown> {
  const { length } = call.targets;
  const index = (call.first + scope.attempt) % length;
  try {
    const answer = yield* targetedCall(ctx, call, scope);
    if (preference.get(ctx.state) !== index) ctx.update((state) => preference.set(state, index));
    return answer;
  } catch (error) {
    const isUnreachable = error instanceof CallError && (error.kind === 'timeout' || error.kind === 'reset');
    if (routing === 'failover' && isUnreachable && preference.get(ctx.state) === index)
      ctx.update((state) => preference.set(state, (index + 1) % length));
    throw error;
  }
}

/** Accesses the preferred target in a client's state. */
export const PREFERRED: Preference<ClientState> = {
  get: ({ preferred }) => preferred,
  set: (state, index) => void (state.preferred = index),
};
