/** Which of several targets a client turns to. */
import { CallError, type Context, type Flow, type NodeRef } from '../../sim/index.ts';
import type { CallScope } from '../resilience/policy.ts';
import { targetedCall, type TargetedCall } from '../resilience/targeted-call.ts';
import type { ClientState } from './client-state.ts';

/**
 * `rotate`: the next target for each operation and each attempt. `random`: any. `sticky`: the one that answered last, and the
 * next one after each failed attempt. `in-order`: the first one for each operation, and the next one after each failed attempt.
 * `failover`: like `sticky`, but a timeout also moves later operations to the next target, so that a silent primary is left without retries.
 */
export type Routing = (typeof ROUTINGS)[number];

export const ROUTINGS = ['rotate', 'random', 'sticky', 'in-order', 'failover'] as const;

/** The target of attempt `attempt` (1, 2, …) of operation `n`. */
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

/** Remembers who answered. */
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

/** Where a caller keeps the index of its preferred target. */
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

/** The preference of a client. */
export const PREFERRED: Preference<ClientState> = {
  get: ({ preferred }) => preferred,
  set: (state, index) => void (state.preferred = index),
};
